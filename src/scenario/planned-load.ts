/** How long the load lasts at least, as far as the file shows it. */
import { type Fault, KINDS } from "../faults/plan.ts";
import { namesIn, parseTarget } from "../faults/targets.ts";
import { waitNamed, waitOf } from "../faults/waits.ts";
import { formatDuration, type Micros, parseDuration } from "../sim/index.ts";
import type { ParsedScenario } from "./schema/scenario-schema.ts";
import { type Input, isOpenEnded, plannedActions, plannedFaults } from "./written-input.ts";

type Plan = Pick<ParsedScenario, "faults" | "admin" | "cluster">;

/** When the faults and actions end at the earliest, from the start of the load. */
export function plannedEnd({ faults, admin, cluster }: Plan): Micros {
  const timeOf = (text = "0s"): Micros => parseDuration(text) as Micros;
  let [latest, previous] = [0, 0];
  const add = (at: Micros, follows: boolean | undefined, length: Micros): void => {
    previous = Math.max(at, follows ? previous : 0) + length;
    latest = Math.max(latest, previous);
  };
  for (const fault of faults)
    add(
      fault.at,
      waitOf(fault)?.followsPrevious,
      (fault.when?.after ?? 0) + lengthOf(fault, cluster),
    );
  for (const { at, when, after } of admin)
    add(timeOf(at), waitNamed(when)?.followsPrevious, timeOf(after));
  return latest;
}

/** The scenario with the `duration` that its load has at least, for estimates of its cost. */
export function withPlannedLoad(input: Input): ParsedScenario {
  const { scenario } = input;
  if (!isOpenEnded(input)) return scenario;
  const faults = plannedFaults(input).map(({ entry }) => entry);
  const admin = plannedActions(input).map(({ entry }) => entry);
  const end = plannedEnd({ ...scenario, faults, admin });
  const isLonger = end > (parseDuration(scenario.duration) as Micros);
  return isLonger ? { ...scenario, duration: formatDuration(end) } : scenario;
}

function lengthOf(fault: Fault, cluster: Plan["cluster"]): Micros {
  const pause = KINDS[fault.kind].pauseAfterStep?.(fault);
  const steps = pause === undefined ? 1 : fewestTargets(fault.target, cluster);
  return steps * (fault.duration ?? 0) + (steps - 1) * (pause ?? 0);
}

function fewestTargets(target: string, cluster: Plan["cluster"]): number {
  const { brokers, zookeeper, controllers = 0 } = cluster;
  const groups = new Map(
    Object.entries({ brokers, zookeeper, controllers, servers: brokers, all: brokers }),
  );
  return Math.max(1, groups.get(target) ?? namesIn(parseTarget(target)).length);
}
