/** OffsetCommit and OffsetFetch at the coordinator [GRP-50..53]. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  OffsetCommitPartition,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetFetchPartition,
  OffsetFetchRequest,
  OffsetFetchResponse,
  PartitionErrors,
} from "../../../protocol/messages/groups.ts";
import { commitError } from "./consumer/commits.ts";
import { fetchError } from "./consumer/fencing.ts";
import type { Group } from "./group.ts";
import type { GroupOffsets } from "./group-offsets.ts";
import type { CoordinatorParts, GroupTable } from "./group-table.ts";
import { memberError } from "./membership.ts";
import { type CommittedOffset, offsetKey, offsetValue } from "./offset-records.ts";
import type { Rebalances } from "./rebalances.ts";

/** One validated partition of a commit. */
export interface Accepted {
  readonly topic: string;
  readonly partition: number;
  readonly committed: CommittedOffset;
}

/** The data reported in `OffsetCommitAnswered`. */
interface CommitOutcome {
  readonly client: string;
  /** The group's generation when the request arrived. It may change before the response. */
  readonly admittedIn: number;
  readonly errorOf: (partition: OffsetCommitPartition) => number;
  readonly appendedAt: (partition: OffsetCommitPartition) => number;
}

interface Reading {
  readonly requireStable: boolean;
  readonly client: string;
  /** Records at or after this offset of `__consumer_offsets` are ignored. */
  readonly end: number | undefined;
}

export class OffsetRequests {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #rebalances: Rebalances;

  constructor(parts: CoordinatorParts, table: GroupTable, rebalances: Rebalances) {
    this.#parts = parts;
    this.#table = table;
    this.#rebalances = rebalances;
  }

  // --- commit ---------------------------------------------------------------------------------------

  /** Returns the response, or null if it is sent later through `respond`. */
  commit(
    request: OffsetCommitRequest,
    client: string,
    respond: (response: OffsetCommitResponse) => void,
  ): OffsetCommitResponse | null {
    const { groupId, generationIdOrMemberEpoch: generation, topics } = request;
    const rejected = this.#table.admit(groupId, true);
    if (rejected !== ErrorCode.NONE) return responseOf(request, () => rejected);
    let group = this.#table.get(groupId);
    if (group === undefined) {
      const { GROUP_ID_NOT_FOUND, ILLEGAL_GENERATION } = ErrorCode;
      const unknown = request.knowsMemberEpochs ? GROUP_ID_NOT_FOUND : ILLEGAL_GENERATION;
      if (generation >= 0) return responseOf(request, () => unknown);
      group = this.#table.getOrCreate(groupId);
    }
    const invalid = this.#invalid(group, request);
    const accepted: Accepted[] = [];
    const errors = new Map<OffsetCommitPartition, number>();
    /** The index in the batch of each accepted partition's record. */
    const places = new Map<OffsetCommitPartition, number>();
    for (const { name, partitions } of topics) {
      for (const partition of partitions) {
        const errorCode =
          invalid !== ErrorCode.NONE ? invalid : unfit(this.#parts, name, partition);
        errors.set(partition, errorCode);
        if (errorCode !== ErrorCode.NONE) continue;
        places.set(partition, accepted.length);
        accepted.push(accept(this.#parts, name, partition));
      }
    }
    const to = group;
    const admittedIn = group.generation;
    const finish = (appended: number, baseOffset: number) => {
      const errorOf = (partition: OffsetCommitPartition) => {
        const own = errors.get(partition) ?? ErrorCode.NONE;
        return own === ErrorCode.NONE ? appended : own;
      };
      const appendedAt = (partition: OffsetCommitPartition) =>
        errorOf(partition) === ErrorCode.NONE ? baseOffset + (places.get(partition) ?? 0) : -1;
      this.#state(to, request, { client, admittedIn, errorOf, appendedAt });
      return responseOf(request, errorOf);
    };
    if (accepted.length === 0) return finish(ErrorCode.NONE, -1);
    this.#table.reportAccepted(group, "OffsetCommit", request.memberId, generation);
    this.#append(group, accepted, (appended, base) => respond(finish(appended, base)));
    return null;
  }

  /**
   * Returns NONE or the error that rejects the commit. The order of the checks matters [GRP-50].
   *
   * The coordinator does not check who owns a partition in a classic group. The member ID and the
   * generation stand in for that:
   *
   * 1. Member A owns a partition in generation 4. It has processed offsets up to 100, and is paused
   *    before it commits.
   * 2. A's session expires. In generation 5, member B takes the partition and commits 180.
   * 3. A resumes and commits 100.
   *
   * Rejecting an unknown member or an old generation prevents the committed offset from moving
   * back, after which the next owner would process 80 records again (variant
   * `offset-commit-unfenced`). Between JoinGroup and SyncGroup, a member has the new generation but
   * not yet its new partitions, so its commits are rejected then too.
   */
  #invalid(group: Group, request: OffsetCommitRequest): number {
    const { generationIdOrMemberEpoch: generation, memberId, groupInstanceId } = request;
    if (group.is("Dead")) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    if (generation < 0 && group.isEmpty) return ErrorCode.NONE;
    if (group.consumer !== null) {
      return commitError(this.#parts, this.#table, group.consumer, request, generation);
    }
    if (generation < 0 && memberId === "" && groupInstanceId === null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    if (!this.#parts.decisions.fencesCommits()) return ErrorCode.NONE;
    const invalid = memberError(group, memberId, groupInstanceId);
    if (invalid !== ErrorCode.NONE) return invalid;
    if (generation !== group.generation) return ErrorCode.ILLEGAL_GENERATION;
    if (group.is("CompletingRebalance")) return ErrorCode.REBALANCE_IN_PROGRESS;
    if (!group.is("Empty")) this.#rebalances.renewSession(group, group.member(memberId));
    return ErrorCode.NONE;
  }

  #append(
    group: Group,
    accepted: readonly Accepted[],
    finish: (errorCode: number, baseOffset: number) => void,
  ): void {
    const { topic: log, decisions } = this.#parts;
    const home = log.partitionOf(group.id);
    const { offsets } = group;
    const countsWhenWritten = decisions.countsWhenWritten();
    const entries = accepted.map(({ topic, partition, committed }) => {
      if (!countsWhenWritten) offsets.prepare(topic, partition, committed);
      return { key: offsetKey(group.id, topic, partition), value: offsetValue(committed) };
    });
    log.append(home, entries, {
      written: (baseOffset) => {
        if (!countsWhenWritten) return;
        const end = log.replicatedEnd(home);
        for (const [i, entry] of accepted.entries()) {
          offsets.written({ ...entry, appendedAt: baseOffset + i }, end);
        }
      },
      appended: (errorCode, baseOffset) => {
        if (!countsWhenWritten && !group.is("Dead")) {
          this.#settle(offsets, accepted, errorCode, baseOffset);
        }
        finish(decisions.errorOfCommit(errorCode), baseOffset);
      },
    });
  }

  #state(group: Group, request: OffsetCommitRequest, outcome: CommitOutcome): void {
    const { client, admittedIn, errorOf, appendedAt } = outcome;
    const { memberId, generationIdOrMemberEpoch: memberGeneration } = request;
    for (const { name: topic, partitions } of request.topics) {
      for (const partition of partitions) {
        this.#table.state(group, {
          kind: "OffsetCommitAnswered",
          memberId,
          memberGeneration,
          client,
          topic,
          partition: partition.partitionIndex,
          offset: partition.committedOffset,
          admittedIn,
          appendedAt: appendedAt(partition),
          errorCode: errorOf(partition),
        });
      }
    }
  }

  #settle(
    offsets: GroupOffsets,
    accepted: readonly Accepted[],
    errorCode: number,
    baseOffset: number,
  ): void {
    for (const [i, { topic, partition, committed }] of accepted.entries()) {
      if (errorCode === ErrorCode.NONE) {
        offsets.complete({ topic, partition, committed, appendedAt: baseOffset + i });
      } else if (this.#parts.decisions.endsFailedCommits()) {
        offsets.fail(topic, partition, committed);
      }
    }
  }

  // --- fetch ----------------------------------------------------------------------------------------

  /**
   * Returns a group's committed offsets, except those with a pending commit [GRP-52]. Returns null
   * if the response is sent later through `respond`: since Kafka 4.0, a stable read waits until the
   * newest commit is replicated [CRT-2].
   */
  fetch(
    request: OffsetFetchRequest,
    client: string,
    respond: (response: OffsetFetchResponse) => void,
  ): OffsetFetchResponse | null {
    const { groupId, requireStable } = request;
    const rejected = this.#table.admit(groupId, true);
    if (rejected !== ErrorCode.NONE) return { errorCode: rejected, topics: [] };
    const consumer = this.#table.get(groupId)?.consumer;
    const fenced =
      consumer && fetchError(consumer, request.memberId ?? null, request.memberEpoch ?? -1);
    if (fenced) return { errorCode: fenced, topics: [] };
    const { topic: log, decisions } = this.#parts;
    const home = log.partitionOf(groupId);
    if (!decisions.countsWhenWritten()) return this.#read(request, client);
    if (!requireStable) return this.#read(request, client, log.replicatedEnd(home));
    const end = log.writtenEnd(home);
    log.whenReplicated(home, (code) => {
      const errorCode = decisions.errorOfCommit(code);
      if (errorCode === ErrorCode.NONE) respond(this.#read(request, client, end));
      // Older clients rediscover the coordinator only after this error.
      else respond({ errorCode: ErrorCode.NOT_COORDINATOR, topics: [] });
    });
    return null;
  }

  #read(request: OffsetFetchRequest, client: string, end?: number): OffsetFetchResponse {
    const { groupId, requireStable } = request;
    const isReplicated = !requireStable && end !== undefined;
    const group = isReplicated ? this.#table.getReplicated(groupId, end) : this.#table.get(groupId);
    const topics = request.topics ?? (group === undefined ? [] : allOf(group));
    const how = { requireStable, client, end };
    return {
      errorCode: ErrorCode.NONE,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partition) =>
          this.#committed(group, name, partition, how),
        ),
      })),
    };
  }

  #committed(
    group: Group | undefined,
    topic: string,
    partitionIndex: number,
    { requireStable, client, end }: Reading,
  ): OffsetFetchPartition {
    const none = { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: "" };
    if (group === undefined || group.is("Dead")) return { ...none, errorCode: ErrorCode.NONE };
    if (requireStable && group.offsets.isUnstable(topic, partitionIndex)) {
      const producerId = group.offsets.transactional.producerOf(topic, partitionIndex);
      const what = { client, topic, partition: partitionIndex, producerId };
      this.#table.state(group, { kind: "OffsetsWithheld", ...what });
      return { ...none, errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
    }
    if (requireStable) this.#table.reportStability(group, topic, partitionIndex, null);
    const entry = group.offsets.get(topic, partitionIndex, end);
    const offset = entry?.committed.offset ?? -1;
    this.#table.state(group, {
      kind: "OffsetsServed",
      client,
      topic,
      partition: partitionIndex,
      offset,
      appendedAt: entry?.appendedAt ?? -1,
      ...(!requireStable && end !== undefined && { readsReplicated: true }),
    });
    if (entry === null) return { ...none, errorCode: ErrorCode.NONE };
    return {
      partitionIndex,
      committedOffset: offset,
      committedLeaderEpoch: entry.committed.leaderEpoch,
      metadata: entry.committed.metadata,
      errorCode: ErrorCode.NONE,
    };
  }
}

function allOf(group: Group) {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of group.offsets.entries) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  }
  return [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
}

/** Builds the per-partition response to OffsetCommit or TxnOffsetCommit. */
export function responseOf<P extends { readonly partitionIndex: number }>(
  { topics }: { readonly topics: readonly { name: string; partitions: readonly P[] }[] },
  errorOf: (partition: P) => number,
): { readonly topics: readonly PartitionErrors[] } {
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: errorOf(partition),
      })),
    })),
  };
}

/** Returns NONE or the error that rejects one partition of a commit [GRP-50]. */
export function unfit(
  { metadata, config }: CoordinatorParts,
  topic: string,
  { partitionIndex, committedMetadata }: OffsetCommitPartition,
): number {
  if (!metadata.contains(topic, partitionIndex)) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const tooLong = committedMetadata.length > config["offset.metadata.max.bytes"];
  return tooLong ? ErrorCode.OFFSET_METADATA_TOO_LARGE : ErrorCode.NONE;
}

export function accept(
  { context }: CoordinatorParts,
  topic: string,
  partition: OffsetCommitPartition,
): Accepted {
  const committed = {
    offset: partition.committedOffset,
    leaderEpoch: partition.committedLeaderEpoch,
    metadata: partition.committedMetadata,
    commitTimestamp: context.wallMillis(),
  };
  return { topic, partition: partition.partitionIndex, committed };
}
