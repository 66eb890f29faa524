import { expect, test } from "vitest";
import { knownBug } from "../../checks/bugs/catalog.ts";
import { onReleaseOf } from "./findings.ts";

test.each([
  [undefined, "3.9"],
  ["3.9", "3.9"],
  ["4.4", undefined],
])("with the release %s, a bug that only Kafka 4.4 has shown is suspected on %s", (kafka, on) => {
  const outside = [{ bug: knownBug("reordered-without-retries") }];
  const [{ bug }] = onReleaseOf({ scenario: { kafka }, cluster: {} }, outside);
  expect(bug.onlyInModelOf).toBe(on);
});
