/** Adds the result of a comparison to the stored ones. */
import type { AllCompared, Compared } from "../../../src/validate/claims/compared.ts";
import type { Comparison } from "./compare.ts";

export function withComparison(all: AllCompared, comparison: Comparison): AllCompared {
  const { kafka, story, lines, differences, violations, modelOnly } = comparison;
  const why = [...new Set(modelOnly.map((one) => one.why))];
  const violated = violations.filter(({ alsoInModel }) => !alsoInModel).map(({ check }) => check);
  const compared: Compared = {
    lines,
    differing: differences.length,
    ...(violated.length > 0 && { violated }),
    modelOnly: why.join("; "),
  };
  return { ...all, [kafka]: { ...all[kafka], [story]: compared } };
}
