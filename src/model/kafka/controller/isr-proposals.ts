/** How the ZooKeeper-based controller validates a proposed ISR [ISR-3]. */
import { RECOVERED, RECOVERING } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { ControllerDecisions } from "./decisions.ts";

interface Epochs {
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly leaderRecoveryState: number;
}

/** Returns what to do with a proposal, or the error that rejects it. */
export function checkProposal(
  current: Epochs & { readonly isr: readonly number[] },
  proposal: Epochs & { readonly newIsr: readonly number[] },
  isLive: (broker: number) => boolean,
  decisions: ControllerDecisions,
): "write" | "unchanged" | number {
  const { leaderEpoch, partitionEpoch, leaderRecoveryState, newIsr } = proposal;
  if (partitionEpoch > current.partitionEpoch || leaderEpoch > current.leaderEpoch) {
    return decisions.errorOfNewerLeader();
  }
  if (leaderEpoch < current.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (leaderRecoveryState === current.leaderRecoveryState && sameMembers(newIsr, current.isr)) {
    return "unchanged";
  }
  if (decisions.isOutdatedProposal(partitionEpoch, current.partitionEpoch)) {
    return ErrorCode.INVALID_UPDATE_VERSION;
  }
  const recoveringMany = leaderRecoveryState === RECOVERING && newIsr.length > 1;
  const relapse = leaderRecoveryState === RECOVERING && current.leaderRecoveryState === RECOVERED;
  if (recoveringMany || relapse) return ErrorCode.INVALID_REQUEST;
  const areEligible = newIsr.every((broker) => decisions.isEligible(isLive(broker)));
  return areEligible ? "write" : ErrorCode.INELIGIBLE_REPLICA;
}

function sameMembers(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}
