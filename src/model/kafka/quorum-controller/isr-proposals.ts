/** How the KRaft controller validates a proposed ISR. */
import type { RequestBody } from "../../../protocol/apis.ts";
import { RECOVERED, RECOVERING } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { PartitionImage } from "../metadata/image.ts";
import type { QuorumControllerDecisions } from "./decisions.ts";

type Proposal = RequestBody["AlterPartition"]["topics"][number]["partitions"][number];

/** What the controller knows about a registered broker. */
export interface Registration {
  /** True if it is neither fenced nor shutting down. */
  readonly isActive: boolean;
  readonly epoch: number;
}

/**
 * Returns NONE or the error that rejects an ISR proposal [QCT-38].
 *
 * The leader and partition epochs show that the proposal is based on the current state. They
 * cannot show that a new member still has what it fetched, so each member also comes with the
 * broker epoch of its last fetch (KIP-903):
 *
 * 1. Broker 3 has broker epoch 40, and catches up to offset 10. Broker 1 proposes the ISR [1, 3],
 *    and the request is delayed.
 * 2. Broker 3 loses its disk, restarts, and registers with broker epoch 55. It was not in the
 *    ISR, so the partition's epochs do not change.
 * 3. The request arrives. Broker 3 is active, but was proposed with epoch 40.
 *
 * INELIGIBLE_REPLICA prevents an empty replica from entering the ISR (variant
 * `isr-joins-in-any-life`). An epoch of -1 is not checked, which leaves the race open for a
 * follower that fetched before it had registered (story `77-follower-without-broker-epoch`).
 * Story `08-kip-903` shows it with ZooKeeper, where proposals have no such epochs.
 */
export function rejectionOf(
  broker: number,
  partition: PartitionImage,
  requested: Omit<Proposal, "partitionIndex">,
  registrationOf: (broker: number) => Registration | undefined,
  decisions: QuorumControllerDecisions,
): number {
  const { newIsr, leaderEpoch, partitionEpoch, leaderRecoveryState } = requested;
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) {
    return decisions.errorOfNewerLeader();
  }
  if (leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (broker !== partition.leader) return ErrorCode.INVALID_REQUEST;
  if (partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION;
  const strange =
    new Set(newIsr).size !== newIsr.length ||
    !newIsr.includes(broker) ||
    newIsr.some((id) => !partition.replicas.includes(id)) ||
    (leaderRecoveryState === RECOVERING &&
      (newIsr.length > 1 || partition.leaderRecoveryState === RECOVERED));
  if (strange) return ErrorCode.INVALID_REQUEST;
  const isEligible = (id: number, index: number) => {
    const member = registrationOf(id);
    const epoch = requested.isrEpochs?.[index] ?? -1;
    return decisions.mayJoinIsr(member?.isActive === true, epoch === -1 || epoch === member?.epoch);
  };
  return newIsr.every(isEligible) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
}
