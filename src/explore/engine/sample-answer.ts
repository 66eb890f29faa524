/** Joins the ordinary trials of an inquiry into the part of its answer that tells of them. */
import {
  type AnswerRow,
  isOfCondition,
  isOutage,
  type Sample,
  type SampledHarm,
} from "./answer.ts";
import type { Results } from "./inquiry.ts";
import type { SampleReport } from "./sought.ts";

/** Worst first. */
const HARMS: readonly string[] = ["loss", "divergence", "reorder", "duplicate"];

export function isWorse(harm: string, other: string): boolean {
  const rankOf = (name: string): number => (HARMS.includes(name) ? HARMS.indexOf(name) : Infinity);
  return rankOf(harm) < rankOf(other);
}

/** `bound` is the number of faults that the answer speaks of. */
export function joinedSample(
  reports: readonly SampleReport[],
  bound: number,
  outages: Pick<AnswerRow, "decides"> | undefined,
  save: Results["save"],
): Sample | null {
  if (reports.length === 0) return null;
  const harms = reports
    .flatMap(({ findings }) => findings)
    .map(({ failure, ...found }): SampledHarm => {
      const isAsked = !isOutage(found) || (outages?.decides ?? true);
      const decides =
        (found.faults <= bound || isOfCondition(found)) && isAsked && !found.isTolerated;
      return { ...found, decides, file: save(failure) };
    })
    .sort(
      (a, b) =>
        Number(b.decides) - Number(a.decides) ||
        Number(isWorse(b.harm, a.harm)) - Number(isWorse(a.harm, b.harm)) ||
        a.faults - b.faults,
    );
  return {
    trials: reports.reduce((sum, { trials }) => sum + trials, 0),
    tried: reports.flatMap(({ tried }) => tried),
    found: harms[0] ?? null,
    harms,
    reductions: reports.flatMap(({ reductions }) => reductions),
  };
}
