/** Replays, twins and shrinking do not wait for a plan, so they get the limits that the trial has found. */
import type { Fault } from "../../faults/plan.ts";
import { withPatience } from "../../faults/waits.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, type Micros, type World } from "../../sim/index.ts";
import { proceduresIn } from "./procedures.ts";

/** The scenario with the `duration` and the `patience` that its plan needed. */
export function scenarioAsRun(world: World, scenario: Scenario, load: Micros | null): Scenario {
  const procedures = proceduresIn(world);
  const timed = load === null ? scenario : { ...scenario, duration: formatDuration(load) };
  if (procedures === undefined || procedures.patiences.size === 0) return timed;
  const faults = scenario.faults.map((fault) => {
    const procedure = procedures.faults.find((one) => procedures.isOf(one, fault));
    const patience = procedure && procedures.patiences.get(procedure);
    return patience === undefined ? fault : withPatience(fault, patience);
  });
  return {
    ...timed,
    faults,
    admin: scenario.admin.map((entry, i) => actionAsRun(world, entry, i)),
  };
}

/** `fault` is as it was scheduled. */
export function faultAsRun(world: World, fault: Fault): Fault {
  const procedures = proceduresIn(world);
  const procedure = procedures?.faults.find(({ progress }) => progress.fault === fault);
  const patience = procedure && procedures?.patiences.get(procedure);
  return patience === undefined ? fault : withPatience(fault, patience);
}

/** `index` is the entry's position in `admin`. */
export function actionAsRun(world: World, entry: AdminEntry, index: number): AdminEntry {
  const procedures = proceduresIn(world);
  const procedure = procedures?.actions.get(index);
  const patience = procedure && procedures?.patiences.get(procedure);
  return patience === undefined ? entry : { ...entry, patience: formatDuration(patience) };
}
