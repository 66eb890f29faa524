import { expect, test } from "vitest";
import { formatCoverage } from "./format-coverage.ts";

test("gives each share of the run that was exempt", () => {
  const exempt = { loss: 0.75, stall: 0.25, duplicate: 0 };
  expect(formatCoverage({ evaluated: ["A"], partial: [], skipped: [], exempt })).toBe(
    "1 of 1 check; a loss would have been waived 75% of the time, a stall 25% of the time",
  );
});
