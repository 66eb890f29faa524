/** An outage that lasts while the failed brokers stay down, as a kind of harm. */

import { RECOVERY_CHECKS } from "../../../trial/steps/checks/step-check.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { State } from "../../engine/search.ts";
import { isSeparated } from "../rules/lasting-faults.ts";
import { NONE } from "../rules/messages.ts";
import type { Parts } from "../rules/parts.ts";
import { brokerRacksOf } from "../rules/reassignments.ts";
import { isRunning } from "../rules/replica.ts";
import type { StateHarmRule } from "./harm-rule.ts";
import { type Access, Recovery } from "./recovery.ts";

export const OUTAGES = {
  writes: { name: "write-outage", noun: "an outage of writes" },
  reads: { name: "read-outage", noun: "an outage of reads" },
} as const;

/**
 * One for writes and one for reads. `mostDown` counts racks if the premise lets those fail, and else
 * brokers.
 */
export function outageHarms(mostDown: number): StateHarmRule[] {
  return (Object.keys(OUTAGES) as Access[]).map((access) => {
    const recoveries = new Map<Parts, Recovery>();
    return {
      ...OUTAGES[access],
      checks: [],
      failOn: [],
      stepCheck: RECOVERY_CHECKS[access],
      // Two producers can give the replicas the same logs as one that retries.
      ignores: ["write-two", "next-batch", "retry", "lose-response"],
      preservedBy: ["untracked-disks", "broker-epochs", "partition-epochs", "leader-epochs"],
      isInState: (parts, state) =>
        downIn(parts, state) <= mostDown &&
        !getOrCreate(recoveries, parts, () => new Recovery(parts, access)).isPossible(state),
      reason: reasonOf,
      describe: ({ observed }) => observed,
    };
  });
}

/** A broker with a lasting fault counts as down. */
function downIn(parts: Parts, state: State): number {
  const { claim } = parts;
  const down = parts.brokers.filter((id) => !isWorking(parts, state, id));
  return claim.premise.added.includes("rack")
    ? new Set(down.map((id) => brokerRacksOf(claim)[id - 1])).size
    : down.length;
}

function isWorking(parts: Parts, state: State, broker: number): boolean {
  return (
    isRunning(parts.summaryIn(state, broker)) && !isSeparated(parts.controllerIn(state), broker)
  );
}

/** It names no broker, so it is the same for a variant that only chooses other leaders. */
function reasonOf(parts: Parts, state: State): string {
  const { leader, isr, elr, assignment, cutOff, hung } = parts.controllerIn(state);
  const running = assignment.replicas.filter((id) => isWorking(parts, state, id));
  const hasCandidate = running.some((id) => isr.includes(id) || elr.includes(id));
  const kindOfLeader = hung.includes(leader)
    ? "a hung"
    : cutOff.includes(leader)
      ? "a cut-off"
      : "a";
  return `${running.length} running, ${leader === NONE ? "no" : kindOfLeader} leader, ${hasCandidate ? "a" : "no"} candidate`;
}
