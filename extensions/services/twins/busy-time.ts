/**
 * Finds out by experiment whether a total may measure how long inputs took, to which a repeat rightly adds.
 * A pause during an input raises such a total by its own length, once for each timer that is running. An
 * amount from the time of day may grow too, but it also changes with an earlier pause and with another date.
 */
import { MILLISECOND, type Micros, SECOND } from "../../../src/sim/index.ts";
import { allValuesIn, type Difference, sumOf } from "../host/comparison/differences.ts";
import { endStateOf } from "../host/comparison/end-state.ts";
import { UNITS } from "../host/comparison/quantities.ts";
import type { TakenStep } from "../host/steps/step-log.ts";
import { POSTPONED_MS } from "./measurements.ts";
import { exchangesIn } from "./run-inputs.ts";
import type { ServiceRun } from "./service-run.ts";
import { lastWritesTo } from "./single-attempts.ts";
import type { Evidence } from "./suspicion.ts";
import { NotComparable } from "./witnesses.ts";

/** A random amount may match one pause by chance. Both are shorter than the shortest session timeout. */
const PAUSES = [3.25 * SECOND, 1.75 * SECOND] as const;
/** The end of the load would cut a pause short. */
const HEAL_AFTER = "10s";
/** A pause also changes the latencies and random delays that follow it. */
const TOLERANCE = 400 * MILLISECOND;
const MOST_WAITS = 6;

/** An instance waits in this interval, before it takes its next step. */
interface Wait {
  readonly from: Micros;
  readonly to: Micros;
}

/** Splits the time from the arrival of an input to one of its steps at the steps in between. */
function waitsBefore({ instance, began }: TakenStep, run: ServiceRun): Wait[] {
  const steps = run.applications.steps.taken.filter(
    (step) => step.instance === instance && step.began <= began,
  );
  const requests = [...exchangesIn(run).values()].flatMap((exchange) =>
    exchange?.to === instance && exchange.at <= began ? exchange.at : [],
  );
  const fetched = steps.findLast(({ kind }) => kind === "fetch")?.began ?? 0;
  const arrival = Math.max(fetched, ...requests);
  const ends = steps.flatMap((step) => (step.began > arrival ? step.began : []));
  return ends.sort((a, b) => a - b).map((to, i) => ({ from: ends[i - 1] ?? arrival, to }));
}

/** `additions` is their number without faults. */
export function mayMeasureTime(
  field: Difference,
  additions: number,
  { witness, witnesses }: Evidence,
): boolean {
  const totalIn = (run: ServiceRun): number =>
    sumOf(allValuesIn(endStateOf(witnesses.entriesIn(run)), field));
  const usual = totalIn(witness.twin);
  const addition = lastWritesTo(field, witness).at(-1);
  if (addition === undefined || Number.isNaN(usual)) return false;
  const scenario = { ...witness.twin.result.scenario, healAfter: HEAL_AFTER };
  const growthBy = (at: Micros, duration: Micros): number => {
    const faults = [{ kind: "pause", target: addition.instance, at, duration } as const];
    return totalIn(witness.vary({ scenario, plan: { faults } })) - usual;
  };
  const waits = waitsBefore(addition, witness.twin);
  const arrival = waits[0]?.from ?? 0;
  const startDate = (witness.twin.result.startDate ?? 0) + POSTPONED_MS;
  const mostTimers = Math.ceil(additions / witness.inputs.length);
  const isMeasured = ({ from, to }: Wait, unit: number): boolean => {
    const timeOf = (growth: number): Micros => growth * unit * MILLISECOND;
    const isAbout = (growth: number, time: Micros): boolean =>
      Math.abs(timeOf(growth) - time) < TOLERANCE;
    // The instance would have waited for the second half anyway.
    const half = Math.ceil((to - from) / 2);
    const growthDuring = (pause: Micros): number => growthBy(to - half, half + pause);
    const timers = Math.round(timeOf(growthDuring(PAUSES[0])) / PAUSES[0]);
    if (timers < 1 || timers > mostTimers) return false;
    if (!PAUSES.every((pause) => isAbout(growthDuring(pause) / timers, pause))) return false;
    return (
      isAbout(totalIn(witness.vary({ startDate })) - usual, 0) ||
      PAUSES.every((pause) => isAbout(growthBy(arrival - 1, pause), 0))
    );
  };
  try {
    return waits.slice(-MOST_WAITS).some((wait) => UNITS.some((unit) => isMeasured(wait, unit)));
  } catch (error) {
    if (error instanceof NotComparable) return false;
    throw error;
  }
}
