/**
 * The broker's side of a fetch session: one fetcher's partitions, and which of them need attention
 * (KIP-227) [REP-67].
 *
 * Kafka reads all of a session's partitions on each fetch. The model reads only those that are
 * *due*, so a fetch costs only as much as has changed. A partition is not due if the fetcher has
 * all its records and its current high watermark and log start. A fetch then only proves that the
 * follower is still caught up. The session records the time, and the replica's progress is updated
 * before the partition next changes.
 *
 * The order decides which partitions fit in a full response. A partition keeps its place while it is
 * idle, and moves to the end only when an incremental response has records for it.
 */

import type {
  EpochEndOffset,
  FetchTopic,
  ForgottenTopic,
} from "../../../protocol/messages/data.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { FetchPartition } from "../../protocol/fetch-partition.ts";
import { INITIAL_EPOCH, NO_SESSION } from "../../protocol/fetch-session-handler.ts";
import { sortByTurn } from "../../protocol/turns.ts";
import { NO_BATCHES } from "../log/segment.ts";
import { noteFetchAtEnd, type ReplicaProgress } from "./isr.ts";
import type { Partition } from "./partition.ts";
import type { DelayedOperation } from "./waiters.ts";

/**
 * One partition of a session: the request, the last reported offsets, and the result of the last
 * read.
 */
export class SessionPartition {
  readonly session: FetchSession;
  readonly topic: string;
  /** The id that the fetcher sent; not checked if empty. */
  readonly topicId: string;
  requested: FetchPartition;
  /** The hosted partition whose changes make this one due; undefined while it is not hosted. */
  partition: Partition | undefined = undefined;
  /** `partition` belongs to a different topic with the same name. */
  isOfOtherTopic = false;
  /** True if the next fetch must read this partition. */
  due = false;
  /** The session reads its partitions in ascending order of this number. */
  turn = 0;
  /** The last reported offsets; -1 forces them to be reported again. */
  reportedHighWatermark = -1;
  reportedLogStartOffset = -1;

  replica: ReplicaProgress | undefined = undefined;
  errorCode = 0;
  highWatermark = -1;
  logStartOffset = -1;
  diverging: EpochEndOffset | null = null;
  /** The follower to which the leader sends this consumer, or -1. */
  preferredReplica = -1;
  records: readonly RecordBatch[] = NO_BATCHES;
  bytes = 0;
  /** Kafka fills a response up to its limit, so it also sends the start of the batch that does not fit. */
  partialBytes = 0;

  constructor(session: FetchSession, topic: string, topicId: string, requested: FetchPartition) {
    this.session = session;
    this.topic = topic;
    this.topicId = topicId;
    this.requested = requested;
  }

  /** Marks the partition as due. */
  changed(): void {
    if (this.due) return;
    const { session, replica } = this;
    if (replica !== undefined) noteFetchAtEnd(replica, session.lastFetchTime);
    session.makeDue(this);
  }

  /** Subscribes to changes of `partition`. */
  attach(partition: Partition | undefined): void {
    if (this.partition === partition) return;
    const { isFollower } = this.session;
    this.partition?.waiters.removeFetch(this, isFollower);
    this.partition = partition;
    this.isOfOtherTopic = partition !== undefined && !sameTopic(this.topicId, partition.topicId);
    partition?.waiters.addFetch(this, isFollower);
  }

  /** True if the last read has anything new for the fetcher. */
  get hasChanges(): boolean {
    return (
      this.records.length > 0 ||
      this.errorCode !== 0 ||
      this.diverging !== null ||
      this.preferredReplica >= 0 ||
      this.highWatermark !== this.reportedHighWatermark ||
      this.logStartOffset !== this.reportedLogStartOffset
    );
  }

  /**
   * Records what the response reported. After an error or divergence, the offsets are reported
   * again.
   */
  reported(): void {
    const failed = this.errorCode !== 0 || this.diverging !== null;
    this.reportedHighWatermark = failed ? -1 : this.highWatermark;
    this.reportedLogStartOffset = failed ? -1 : this.logStartOffset;
  }

  /** True if the next fetch would find nothing new, unless something changes first. */
  isSettled(visibleEnd: number): boolean {
    const { partition, requested, replica } = this;
    if (partition === undefined || this.errorCode !== 0 || this.diverging !== null) return false;
    const { log } = partition;
    if (log.highWatermark !== this.reportedHighWatermark) return false;
    if (log.logStartOffset !== this.reportedLogStartOffset) return false;
    // Any fetch of a follower can change the choice of a replica.
    if (this.session.rack !== "") return false;
    if (!this.session.isFollower) return requested.fetchOffset === visibleEnd;
    // A follower outside the ISR may join on any fetch [REP-53].
    return (
      requested.fetchOffset === log.logEndOffset &&
      replica !== undefined &&
      replica.inMaximalIsr &&
      replica.logEndOffset === requested.fetchOffset
    );
  }
}

export class FetchSession {
  /** NO_SESSION while it is not in the cache. */
  id: number = NO_SESSION;
  /** The next request's expected epoch; INITIAL_EPOCH before the first response. */
  epoch: number = INITIAL_EPOCH;
  readonly isFollower: boolean;
  /** From the last request; 1 is read_committed. */
  isolationLevel = 0;
  /** The consumer's rack. It is empty unless the broker selects replicas by rack. */
  rack = "";
  /** True if the request asked for a session. */
  readonly wanted: boolean;
  /** Broker time in microseconds. */
  readonly createdAt: number;
  lastUsedAt: number;
  /** When the last fetch arrived. Applies to all partitions, due or not. */
  lastFetchTime = 0;
  /** The waiting fetch, if any. */
  parked: DelayedOperation | null = null;
  /** Of two waiting fetches, the one with the lower number was parked first. */
  parkedTurn = 0;
  size = 0;
  /** The first `dueCount` entries are the due partitions. `sortDue` puts them in the session's order. */
  readonly due: SessionPartition[] = [];
  dueCount = 0;
  #lastTurn = 0;
  /** By topic, then by partition. */
  readonly #topics = new Map<string, (SessionPartition | undefined)[]>();

  constructor(isFollower: boolean, wanted: boolean, now: number) {
    this.isFollower = isFollower;
    this.wanted = wanted;
    this.createdAt = now;
    this.lastUsedAt = now;
  }

  makeDue(entry: SessionPartition): void {
    entry.due = true;
    this.due[this.dueCount++] = entry;
  }

  /** Takes effect with the next `sortDue`. */
  moveToEnd(entry: SessionPartition): void {
    entry.turn = ++this.#lastTurn;
  }

  sortDue(): void {
    sortByTurn(this.due, this.dueCount);
  }

  /** Applies a request's added, changed and forgotten partitions. */
  update(topics: readonly FetchTopic[], forgotten: readonly ForgottenTopic[]): void {
    for (let t = 0; t < topics.length; t++) {
      const { topic, topicId, partitions } = topics[t] as FetchTopic;
      let entries = this.#topics.get(topic);
      if (entries === undefined) {
        entries = [];
        this.#topics.set(topic, entries);
      }
      for (let p = 0; p < partitions.length; p++) {
        const requested = partitions[p] as FetchPartition;
        let entry = entries[requested.partition];
        if (entry !== undefined && entry.topicId !== topicId) {
          // The fetcher also forgets it under the old id, which then matches nothing.
          this.#forget(topic, entry.topicId, requested.partition);
          entry = undefined;
        }
        if (entry === undefined) {
          const added = new SessionPartition(this, topic, topicId, requested);
          entries[requested.partition] = added;
          this.size++;
          this.moveToEnd(added);
          this.makeDue(added);
        } else {
          entry.changed();
          entry.requested = requested;
        }
      }
    }
    for (let t = 0; t < forgotten.length; t++) {
      const { topic, topicId, partitions } = forgotten[t] as ForgottenTopic;
      for (let p = 0; p < partitions.length; p++) {
        this.#forget(topic, topicId, partitions[p] as number);
      }
    }
  }

  #forget(topic: string, topicId: string, index: number): void {
    const entries = this.#topics.get(topic);
    const entry = entries?.[index];
    if (entries === undefined || entry === undefined || entry.topicId !== topicId) return;
    entries[index] = undefined;
    this.size--;
    entry.changed();
    entry.attach(undefined);
    let to = 0;
    for (let i = 0; i < this.dueCount; i++) {
      const other = this.due[i] as SessionPartition;
      if (other !== entry) this.due[to++] = other;
    }
    this.dueCount = to;
  }

  /** Drops settled partitions from the due list. */
  settle(visibleEnd: (partition: Partition, isolationLevel: number) => number): void {
    const { due, isolationLevel } = this;
    const count = this.dueCount;
    let to = 0;
    for (let i = 0; i < count; i++) {
      const entry = due[i] as SessionPartition;
      const { partition } = entry;
      if (partition !== undefined && entry.isSettled(visibleEnd(partition, isolationLevel)))
        entry.due = false;
      else due[to++] = entry;
    }
    this.dueCount = to;
  }

  /** Unsubscribes from all partitions. */
  detach(): void {
    for (const entries of this.#topics.values()) {
      for (const entry of entries) {
        if (entry === undefined) continue;
        entry.changed();
        entry.attach(undefined);
      }
    }
  }
}

/** An empty id, from the fetcher or an old log, matches any topic. */
function sameTopic(requested: string, hosted: string): boolean {
  return requested === hosted || requested === "" || hosted === "";
}
