/** A brief screen shows only the exempt shares that undermine a pass. */
import { expect, test } from "vitest";
import { formatCoverage } from "./format-coverage.ts";

const coverage = {
  evaluated: ["A"],
  partial: [],
  skipped: [],
  exempt: { loss: 0.75, stall: 0.25, duplicate: 0 },
};

test.each([
  ["passed", "; a loss would have been waived 75% of the time"],
  ["expected", ""],
  [undefined, "; a loss would have been waived 75% of the time, a stall 25% of the time"],
])("with the status %s", (status, shares) => {
  expect(formatCoverage(coverage, status)).toBe(`1 of 1 check${shares}`);
});
