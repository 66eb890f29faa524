import { expectTrial } from "kafka-trial/testing";
import { expect, test } from "vitest";

test("trusting an expiring lock issues a number twice after a pause", () => {
  const { violations } = expectTrial("examples/lock/trusts.yaml").toViolate("numbered-once");
  expect(violations[0]?.observed).toMatch(
    /^invoice-\d+ was written twice, by office\d and office\d$/,
  );
}, 120_000);

test("incrementing atomically issues each number once", () => {
  expectTrial("examples/lock/fixed.yaml").toHold();
}, 120_000);
