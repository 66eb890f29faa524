/** Distinguishes measurements of time from amounts, by how they respond to other noise. */
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import { allValuesIn, type Difference } from "../host/comparison/differences.ts";
import { endStateOf, SHARED } from "../host/comparison/end-state.ts";
import { isLaterBy, isLaterInDayBy, UNITS } from "../host/comparison/quantities.ts";
import { AHEAD_MS } from "./other-noise.ts";
import type { ServiceRun } from "./service-run.ts";
import type { Evidence } from "./suspicion.ts";

/** 17 days, hours, minutes and seconds, so that no part of a time moves as far as a latency does. */
export const POSTPONED_MS = 1_531_037_000;
/** How far those clocks move a latency, a time from the input, and a time of the service. */
const SHIFTS_OF_TIMES = [AHEAD_MS, POSTPONED_MS, AHEAD_MS + POSTPONED_MS];

/** An amount follows the time this closely in so many samples only by rare chance. */
const UNEXPLAINED_SPREAD = 1 / 3;
const FEWEST_SAMPLES = 12;

/** Takes sorted texts. Those that are no numbers keep their order. */
function ascending(values: readonly string[]): string[] {
  return values.toSorted((a, b) => Number(a) - Number(b) || 0);
}

/** True if each value of a field has a match in a twin with the same timing and other noise. */
function matchesWithOtherNoise(
  { name }: Difference,
  { trial, witness, witnesses }: Evidence,
  isMatch: (value: string, other: string) => boolean,
): boolean {
  const startDate = (trial.result.startDate ?? 0) + POSTPONED_MS;
  const run = witness.vary({ startDate, hasOtherNoise: true, advancesSequences: true });
  const others = endStateOf(witnesses.entriesIn(run)).get(name)?.values;
  return [...(witness.expected.get(name)?.values ?? [])].every(([owner, values]) => {
    const candidates = others?.get(owner) ?? [];
    if (owner !== SHARED)
      return values.every((value) => candidates.some((other) => isMatch(value, other)));
    // Among the values of all inputs, any number would find one that is close to it.
    const sorted = ascending(candidates);
    return ascending(values).every(
      (value, i) => i < sorted.length && isMatch(value, sorted[i] as string),
    );
  });
}

/** True if a twin with other latencies has the same values, as if a generator was seeded at startup. */
function isFixedBeforeLoad(field: Difference, { witness, witnesses }: Evidence): boolean {
  const twin = witness.vary({ branchesAtLoad: true });
  const states = [witness.expected, endStateOf(witnesses.entriesIn(twin))];
  // The inputs may come in another order, and then get each other's random numbers.
  const [usual, other] = states.map((state) => allValuesIn(state, field).toSorted().join());
  return usual === other;
}

export function isDuration(field: Difference, evidence: Evidence): boolean {
  // An external program seeds its generators before the load, so other noise does not change their numbers.
  if (evidence.trial.applications.areExternal && isFixedBeforeLoad(field, evidence)) return false;
  // Other numbers make a message longer or shorter, which changes its latency slightly.
  const tolerance = spreadOf(allValuesIn(evidence.witness.expected, field).map(Number)) / 10;
  return matchesWithOtherNoise(
    field,
    evidence,
    (value, other) => value === other || Math.abs(Number(value) - Number(other)) < tolerance,
  );
}

/** True for a latency, or for a time in any unit and from any origin. */
export function followsClock(field: Difference, evidence: Evidence): boolean {
  return matchesWithOtherNoise(
    field,
    evidence,
    (value, other) =>
      value !== other &&
      [isLaterBy, isLaterInDayBy].some((isLater) => isLater(other, value, SHIFTS_OF_TIMES)),
  );
}

/** The time from an instance's previous fetch, send or commit to each message that names one input. */
function workTimesIn({ applications }: ServiceRun): Map<string, Micros> {
  const times = new Map<string, Micros>();
  const idleSince = new Map<string, Micros>();
  for (const { kind, instance, began, tookEffect, inputs = [] } of applications.steps.taken) {
    const owners = new Set(inputs.map(({ ids }) => ids[0]));
    const [owner] = owners;
    if (owner !== undefined && owners.size === 1 && !times.has(owner) && kind !== "write")
      times.set(owner, began - (idleSince.get(instance) ?? 0));
    if (kind !== "write" && kind !== "call")
      idleSince.set(instance, Math.max(idleSince.get(instance) ?? 0, tookEffect ?? began));
  }
  return times;
}

/** True if a number is the time that each input really took, in any unit, whatever made that time vary. */
export function followsWork({ name }: Difference, { witness, witnesses }: Evidence): boolean {
  const samples = [witness.twin, ...witness.controls()].flatMap((run) => {
    const values = endStateOf(witnesses.entriesIn(run)).get(name)?.values;
    return [...workTimesIn(run)].flatMap(([owner, time]) =>
      (values?.get(owner) ?? []).map((text) => ({
        millis: time / MILLISECOND,
        value: Number.parseFloat(text),
      })),
    );
  });
  if (samples.length < FEWEST_SAMPLES || samples.some(({ value }) => Number.isNaN(value)))
    return false;
  const spread = spreadOf(samples.map(({ value }) => value));
  return UNITS.some(
    (unit) =>
      spreadOf(samples.map(({ millis, value }) => millis / unit - value)) <
      spread * UNEXPLAINED_SPREAD,
  );
}

/** The interquartile range, which ignores outliers such as the input that opens a connection. */
function spreadOf(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  const quarter = sorted.length >> 2;
  return (sorted.at(-1 - quarter) ?? 0) - (sorted[quarter] ?? 0);
}
