import { expect, test } from "vitest";
import { whyDecisionUnreached } from "./recorded-situation.ts";

const decisions = [
  { decision: "flush", calls: 9, differed: 9 },
  { decision: "electLeader", calls: 0, differed: 0 },
];

test.each([
  [["flush", "electLeader"], "your variant was never called for electLeader"],
  [["flush", "joinIsr"], null],
  [[], null],
])("a replay must reach those of %j that the variant still replaces", (recorded, expected) => {
  expect(whyDecisionUnreached(recorded, { variantReport: { decisions } })).toBe(expected);
});
