/** Builds the steps that report a replica's decisions to the invariants. */

import type { StopReplicaFenced } from "../controller/steps.ts";
import type {
  CoordinatorLogRead,
  CoordinatorWriteCompleted,
  OffsetsLoaded,
} from "../coordinator/steps.ts";
import type { Log } from "../log/log.ts";
import type {
  AssignmentApplied,
  BatchRejected,
  CorruptBatchFetched,
  EpochEndReceived,
  EpochEndServed,
  FetchedBeyondLimit,
  FollowersReviewed,
  HeldWriteAcknowledged,
  IsrProposalFailed,
  LeaderRangeReceived,
  LeadsUnregistered,
  OffsetListed,
  ReplicaStep,
  WriteAdmitted,
} from "../steps.ts";

type RareStep =
  | CoordinatorLogRead
  | CoordinatorWriteCompleted
  | OffsetsLoaded
  | AssignmentApplied
  | BatchRejected
  | HeldWriteAcknowledged
  | CorruptBatchFetched
  | FetchedBeyondLimit
  | EpochEndReceived
  | EpochEndServed
  | IsrProposalFailed
  | LeaderRangeReceived
  | LeadsUnregistered
  | OffsetListed
  | StopReplicaFenced;

type WithoutReplica<S> = S extends ReplicaStep ? Omit<S, keyof ReplicaStep> : never;

/** Reports a step of the replica that owns `log`. Frequent steps have their own functions. */
export function reportStep({ identity }: Log, step: WithoutReplica<RareStep>): void {
  const { context, brokerId: broker, topic, partition } = identity;
  context.observeStep({ broker, topic, partition, ...step });
}

interface Leader extends Pick<FollowersReviewed, "isr" | "minIsr" | "lagTimeMax"> {
  readonly log: Log;
  readonly replicas: FollowersReviewed["followers"];
}

export function reportFollowers(
  { log, isr, replicas, minIsr, lagTimeMax }: Leader,
  after: FollowersReviewed["after"],
  leaving: readonly number[],
  now: number,
): void {
  const { context, brokerId: broker, topic, partition } = log.identity;
  context.observeStep<FollowersReviewed>({
    kind: "FollowersReviewed",
    broker,
    topic,
    partition,
    after,
    isr,
    leaving,
    followers: replicas,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    minIsr,
    now,
    lagTimeMax,
  });
}

export function reportWrite(log: Log, acks: number): void {
  const { context, brokerId: broker, topic, partition } = log.identity;
  context.observeStep<WriteAdmitted>({
    kind: "WriteAdmitted",
    broker,
    topic,
    partition,
    acks,
    minInsyncReplicas: log.config["min.insync.replicas"],
  });
}
