/** What must be true of a consumer's positions. These hold whatever the brokers respond. */
import type { ResponseBody } from "../../../protocol/apis.ts";
import type { Micros, ProcessContext } from "../../../sim/index.ts";
import type { KafkaClientError } from "../api.ts";
import { type AssignedPartition, Phase } from "./subscription.ts";

export function assertMayFetch(context: ProcessContext, assigned: AssignedPartition): void {
  context.assert(
    assigned.phase === Phase.Fetching,
    "a partition is fetched only from a valid position",
  );
  context.assert(assigned.leaderId >= 0, "a partition is fetched only from a known leader");
  context.assert(!assigned.pending, "a partition is not fetched while its position is looked up");
}

/** A response for the partition is about to be buffered. */
export function assertMayBuffer(context: ProcessContext, assigned: AssignedPartition): void {
  context.assert(
    assigned.assigned && assigned.phase === Phase.Fetching,
    "only an assigned partition with a valid position buffers records",
  );
  context.assert(assigned.buffered === null, "a response does not replace buffered records");
}

/** `poll` takes the records at `offsets`. `before` was the position until then. */
export function assertDrained(
  context: ProcessContext,
  { position }: AssignedPartition,
  before: number,
  offsets: readonly number[],
): void {
  context.assert(position >= before, "returning records does not move the position back");
  if (offsets.length === 0) return;
  context.assert((offsets[0] as number) >= before, "no record below the position is returned");
  context.assert(
    (offsets[offsets.length - 1] as number) < position,
    "the position is above every returned record",
  );
}

export function assertMayLookUp(context: ProcessContext, assigned: AssignedPartition): void {
  const { phase, offsetEpoch } = assigned;
  context.assert(!assigned.pending, "a position has one current lookup at a time");
  context.assert(
    phase === Phase.Resetting || phase === Phase.Validating,
    "only a missing or doubtful position is looked up",
  );
  context.assert(
    phase !== Phase.Validating || offsetEpoch >= 0,
    "a position is validated only with the epoch of its last record",
  );
}

/** A validation has ended. `before` was the position, and the leader's epoch ends at `endOffset`. */
export function assertValidated(
  context: ProcessContext,
  { phase, position }: AssignedPartition,
  before: number,
  endOffset: number,
): void {
  if (phase !== Phase.Fetching) return;
  context.assert(
    position === Math.min(before, endOffset),
    "a validation moves the position only back to the end of its epoch",
  );
}

export function assertLeaderChanged(context: ProcessContext, assigned: AssignedPartition): void {
  const { phase, offsetEpoch, leaderEpoch } = assigned;
  context.assert(
    phase !== Phase.Fetching || offsetEpoch === -1 || leaderEpoch === -1,
    "a position that has an epoch is validated with each new leader",
  );
}

/** The application is about to get `error`. `response` is null if the connection was lost. */
export function assertCommitReported(
  context: ProcessContext,
  response: ResponseBody["OffsetCommit"] | null,
  error: KafkaClientError | null,
): void {
  const isAccepted = response?.topics.every(({ partitions }) =>
    partitions.every((one) => !one.errorCode),
  );
  context.assert(
    (error === null) === (isAccepted === true),
    "a commit succeeds exactly if the coordinator has accepted all its offsets",
  );
  context.assert(
    response !== null || error?.definite === false,
    "a commit without a response may be written",
  );
}

/** A consumer with a rack is about to fetch from `broker`. A stale follower would only return old records. */
export function assertMayFetchFrom(
  context: ProcessContext,
  partitions: readonly AssignedPartition[],
  broker: number,
  maxAge: Micros,
): void {
  for (const { fetchedFrom, leaderId, preferredReplica } of partitions) {
    if (fetchedFrom !== broker) continue;
    context.assert(
      broker === (preferredReplica?.broker ?? leaderId),
      "a partition is fetched from the follower that its leader named, or else from the leader",
    );
    const left = (preferredReplica?.expiresAt ?? context.now()) - context.now();
    context.assert(
      left >= 0 && left <= maxAge,
      "a consumer returns to the leader after metadata.max.age.ms",
    );
  }
}

/** A follower has responded that the position is out of range. It may only be behind. */
export function assertLeftFollower(
  context: ProcessContext,
  { phase, preferredReplica }: AssignedPartition,
): void {
  context.assert(
    phase === Phase.Fetching && preferredReplica === null,
    "a consumer takes a position that a follower lacks to the leader",
  );
}
