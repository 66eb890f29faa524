/** Distinguishes measurements of time from amounts, by how they respond to other noise. */
import type { Difference } from "../host/comparison/differences.ts";
import { endStateOf } from "../host/comparison/end-state.ts";
import { isLaterBy } from "../host/comparison/quantities.ts";
import { AHEAD_MS } from "./other-noise.ts";
import type { Evidence } from "./suspicion.ts";

/** 17 days, hours, minutes and seconds, so that no part of a time moves as far as a latency does. */
const POSTPONED_MS = 1_531_037_000;
/** How far those clocks move a latency, a time from the input, and a time of the service. */
const SHIFTS_OF_TIMES = [AHEAD_MS, POSTPONED_MS, AHEAD_MS + POSTPONED_MS];

/** True if each value of a field has a match in a twin with the same timing and other noise. */
function matchesWithOtherNoise(
  { name }: Difference,
  { trial, witness, witnesses }: Evidence,
  isMatch: (value: string, other: string) => boolean,
): boolean {
  const startDate = (trial.result.startDate ?? 0) + POSTPONED_MS;
  const run = witness.vary({ startDate, hasOtherNoise: true, advancesSequences: true });
  const others = endStateOf(witnesses.entriesIn(run)).get(name)?.values;
  return [...(witness.expected.get(name)?.values ?? [])].every(([owner, values]) =>
    values.every((value) => others?.get(owner)?.some((other) => isMatch(value, other))),
  );
}

/** An external program seeds its generators before the load, so its random numbers look like durations. */
export function isDuration(field: Difference, evidence: Evidence): boolean {
  if (evidence.trial.applications.areExternal) return false;
  return matchesWithOtherNoise(field, evidence, (value, other) => value === other);
}

/** True for a latency, or for a time in any unit and from any origin. */
export function followsClock(field: Difference, evidence: Evidence): boolean {
  return matchesWithOtherNoise(
    field,
    evidence,
    (value, other) => value !== other && isLaterBy(other, value, SHIFTS_OF_TIMES),
  );
}
