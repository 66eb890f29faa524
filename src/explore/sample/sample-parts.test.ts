import { expect, test } from "vitest";
import { SampleParts } from "./sample-parts.ts";

const loss = { harm: "loss", cause: null, faults: 1, failure: { label: "trial-loss" } };
const part = (trials, findings = []) => ({
  reports: [{ trials, tried: [], reductions: [], doubts: [], findings }],
  conditions: { inquiry: 0, broken: [null], untested: null },
  refutesAll: findings.length > 0,
});

test("there is no report until every part of the cover has run", () => {
  const parts = new SampleParts(2);
  parts.note(1, part(5));
  expect(parts.reports).toBeNull();
  parts.note(0, part(16));
  expect(parts.reports).toMatchObject([{ trials: 21 }]);
});

test.each([[[0, 1, 2]], [[2, 1, 0]]])(
  "the parts after one that refutes every answer do not count, in the order %j",
  (order) => {
    const results = [part(16), part(3, [loss]), part(7, [{ ...loss, cause: "other" }])];
    const parts = new SampleParts(4);
    for (const index of order) parts.note(index, results[index]);
    expect(parts.isNeeded(3)).toBe(false);
    expect(parts.reports).toMatchObject([{ trials: 19, findings: [loss] }]);
  },
);
