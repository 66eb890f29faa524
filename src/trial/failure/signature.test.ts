import { expect, test } from "vitest";
import { toPublic } from "../../checks/finding.ts";
import { messageShape } from "../../util/message-shape.ts";
import { signatureOf } from "./signature.ts";

const of = (check, observed, waiver = null) =>
  signatureOf(toPublic({ check, detail: messageShape(observed) }), waiver);

test.each([
  ["order-399ecfa4 was never charged", "order-deadbeef was never charged", true],
  ["k1 was charged 3 times", "k20 was charged 2 times", true],
  ['"a" is missing from 1 table', '"b c" is missing from 2 tables', true],
  ["offsets 1, 2 and 3 are gone", "offsets 7 are gone", true],
  ["order-399ecfa4 was never charged", "null was never charged", false],
  ["k1 was never charged", "k1 was charged 2 times", false],
])("an application's check: %s, and %s", (first, second, isSame) => {
  for (const check of ["charged-once", "application-assertion"]) {
    expect(of(check, first) === of(check, second)).toBe(isSame);
  }
});

test("a built-in check is the same failure unless its waiver changes", () => {
  const first = of("NoAcknowledgedWriteLost", "offsets 1 to 3 are gone", "unclean-election");
  expect(of("NoAcknowledgedWriteLost", "offset 1 is gone", "unclean-election")).toBe(first);
  expect(of("NoAcknowledgedWriteLost", "offsets 1 to 3 are gone", "another")).not.toBe(first);
});

test.each([
  { check: "OwedOutcome", detail: "stale-epoch" },
  { check: "LogMatching", detail: "# is missing", isCustom: true },
])("a copy of a finding of $check keeps its signature", (finding) => {
  const copy = JSON.parse(JSON.stringify(toPublic(finding)));
  expect(signatureOf(copy, null)).toBe(signatureOf(toPublic(finding), null));
  expect(signatureOf(copy, null)).not.toBe(signatureOf({ ...copy, detail: "another" }, null));
});
