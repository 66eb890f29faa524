/** Builds the steps that report a replica's decisions to the invariants. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { StopReplicaFenced } from "../controller/steps.ts";
import type {
  CoordinatorLogRead,
  CoordinatorWriteCompleted,
  OffsetsLoaded,
} from "../coordinator/steps.ts";
import type { Log } from "../log/log.ts";
import type {
  AssignmentApplied,
  EpochEndReceived,
  EpochEndServed,
  FetchRead,
  FetchResponseApplied,
  IsrProposalFailed,
  LeaderRangeReceived,
  OffsetListed,
  ReplicaStep,
  WriteAdmitted,
} from "../steps.ts";
import type { SessionPartition } from "./fetch-session.ts";

type RareStep =
  | CoordinatorLogRead
  | CoordinatorWriteCompleted
  | OffsetsLoaded
  | AssignmentApplied
  | EpochEndReceived
  | EpochEndServed
  | IsrProposalFailed
  | LeaderRangeReceived
  | OffsetListed
  | StopReplicaFenced;

type WithoutReplica<S> = S extends ReplicaStep ? Omit<S, keyof ReplicaStep> : never;

/** Reports a step of the replica that owns `log`. The frequent steps below avoid the spread. */
export function reportStep({ identity }: Log, step: WithoutReplica<RareStep>): void {
  const { context, brokerId: broker, topic, partition } = identity;
  context.observeStep({ broker, topic, partition, ...step });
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

export function reportFetchRead(
  read: SessionPartition,
  replicaId: number,
  isArrival: boolean,
): void {
  const { asked, errorCode } = read;
  const isOutOfRange = errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
  if (read.partition === undefined || (errorCode !== ErrorCode.NONE && !isOutOfRange)) return;
  const { identity, epochs } = read.partition.log;
  identity.context.observeStep<FetchRead>({
    kind: "FetchRead",
    broker: identity.brokerId,
    topic: identity.topic,
    partition: identity.partition,
    replicaId,
    currentLeaderEpoch: asked.currentLeaderEpoch,
    fetchOffset: asked.fetchOffset,
    lastFetchedEpoch: asked.lastFetchedEpoch,
    isArrival,
    isOutOfRange,
    diverging: read.diverging,
    epochs: epochs.entries,
  });
}

export function reportFetchResponse(
  { identity, epochs }: Log,
  fetcher: { readonly leaderId: number; readonly fencesResponses: boolean },
  request: SessionPartition["asked"],
  response: { highWatermark: number; logStartOffset: number; divergingEpoch: object | null },
): void {
  identity.context.observeStep<FetchResponseApplied>({
    kind: "FetchResponseApplied",
    broker: identity.brokerId,
    topic: identity.topic,
    partition: identity.partition,
    leader: fetcher.leaderId,
    currentLeaderEpoch: request.currentLeaderEpoch,
    fetchOffset: request.fetchOffset,
    lastFetchedEpoch: request.lastFetchedEpoch,
    isDiverging: response.divergingEpoch !== null,
    highWatermark: response.highWatermark,
    logStartOffset: response.logStartOffset,
    epochs: epochs.entries,
    fencesResponses: fetcher.fencesResponses,
  });
}
