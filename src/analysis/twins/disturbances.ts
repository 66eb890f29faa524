/** The faults and operations of a finished trial, in a form in which a twin can leave any of them out. */
import type { Fault } from "../../faults/plan.ts";
import { waitOf } from "../../faults/waits.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import type { Micros } from "../../sim/index.ts";
import { unlinkedAction, unlinkedFault } from "../../trial/procedures/unlinked.ts";
import { describeFault } from "../../trial/story/format-fault.ts";
import type { Trial } from "../../trial/trial.ts";
import { describeOperation } from "../../workloads/admin.ts";
import { operationTime } from "../shrink/operations.ts";

/** One entry of `faults:` or `admin:`, or one fault of the nemesis. */
export interface Disturbance extends Pick<Scenario, "faults" | "admin"> {
  /** When it first happened in the trial. The times in `faults` and `admin` count from the load's start. */
  readonly at: Micros;
  readonly description: string;
  /** The fault as the injector scheduled it, or the entry of `admin`. */
  readonly origin: Fault | AdminEntry;
  /** Its faults for a cluster of another size, if they hit a majority of some nodes. */
  readonly resized?: Scenario["faults"];
}

const MAJORITY = /\bmajority\(/;

/**
 * Returns them in time order. A fault keeps its role and its trigger, so that it means the same under
 * another timing. One that chose its nodes at random keeps those nodes.
 */
export function disturbancesOf({ injector, scenario, phases, world }: Trial): Disturbance[] {
  const loadFrom = phases[0]?.to ?? 0;
  const relative = (fault: Fault): Fault => ({ ...fault, at: fault.at - loadFrom });
  const faults = injector.scheduled.flatMap((progress): Disturbance[] => {
    const { applied, isRandom, fault: origin } = progress;
    const [first] = applied;
    const fault = unlinkedFault(world, progress);
    if (fault === null) return [];
    // One that never got to begin may have failed the trial by giving up.
    if (first === undefined && waitOf(fault) !== null)
      return [
        {
          at: fault.at,
          description: describeFault(fault),
          origin,
          faults: [relative(fault)],
          admin: [],
        },
      ];
    if (first === undefined) return [];
    const target = [...new Set(applied.flatMap(({ targets }) => targets))].join(", ");
    const shown = applied.length === 1 && !progress.rest ? first.fault : { ...fault, target };
    const steps = [...applied.map((step) => step.fault), ...(progress.rest ? [progress.rest] : [])];
    const kept = isRandom ? steps : [fault];
    const resized = MAJORITY.test(JSON.stringify(fault)) && { resized: [relative(fault)] };
    const description = describeFault(shown);
    return [
      { at: first.at, description, origin, faults: kept.map(relative), admin: [], ...resized },
    ];
  });
  const operations = scenario.admin.flatMap((origin, i): Disturbance[] => {
    const entry = unlinkedAction(world, origin, i, loadFrom);
    if (entry === null) return [];
    const description = adminOperations([entry]).map(describeOperation).join();
    return [
      { at: loadFrom + operationTime(entry), description, origin, faults: [], admin: [entry] },
    ];
  });
  return [...faults, ...operations].sort((a, b) => a.at - b.at);
}

/** Returns the scenario with only these faults and operations. */
export function withDisturbances(
  { nemesis: _, ...scenario }: Scenario,
  kept: readonly Disturbance[],
): Scenario {
  return {
    ...scenario,
    faults: kept.flatMap(({ faults }) => faults),
    admin: kept.flatMap(({ admin }) => admin),
  };
}
