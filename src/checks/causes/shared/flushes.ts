/**
 * Tracks which records are known to be on disk in topics with `flush.messages=1` [C-11].
 *
 * Even there, a record is in the log, and can be fetched, while its fsync is still running. It is certain to
 * be durable only once the leader has acknowledged it, or the follower has fetched again.
 */
import { getOrCreate } from "../../../util/maps.ts";
import type { ClusterFacts, Micros, Observers, OfReplica } from "../cause.ts";

interface Progress {
  /** Everything below this offset has been flushed. */
  flushed: number;
  /** When the current fetcher last appended, or Infinity if it has not. */
  fetchedAt: Micros;
}

export class Flushes {
  readonly #facts: ClusterFacts;
  /** By topic, then by broker and partition. Topics that do not flush every record map to null. */
  readonly #topics = new Map<string, Map<number, Progress> | null>();

  constructor(observers: Observers, facts: ClusterFacts) {
    this.#facts = facts;
    observers.on("LogAppended", (o, _node, at) => {
      const progress = o.asLeader ? null : this.#of(o);
      if (progress === null) return;
      if (at > progress.fetchedAt) progress.flushed = o.batch.baseOffset;
      progress.fetchedAt = at;
    });
    observers.on("ProduceAnswered", (o) => {
      const progress = o.errorCode === 0 ? this.#of(o) : null;
      if (progress !== null) progress.flushed = Math.max(progress.flushed, o.lastOffset + 1);
    });
    observers.on("BecameFollower", (o) => this.restart(o, o.logEndOffset));
    observers.on("LogTruncated", (o) => this.restart(o, o.to));
  }

  /** Notes that a replica continues from `end`. For a reloaded log, call it after `hasFlushed`. */
  restart(replica: OfReplica, end: number): void {
    const progress = this.#of(replica);
    if (progress === null) return;
    progress.flushed = Math.min(progress.flushed, end);
    progress.fetchedAt = Number.POSITIVE_INFINITY;
  }

  /** True if a replica must have flushed the record at `offset`. */
  hasFlushed(replica: OfReplica, offset: number): boolean {
    return offset < (this.#of(replica)?.flushed ?? 0);
  }

  #of({ broker, topic, partition }: OfReplica): Progress | null {
    let replicas = this.#topics.get(topic);
    if (replicas === undefined) {
      const flushes = this.#facts.topics.find(({ name }) => name === topic)?.flushMessages === 1;
      replicas = flushes ? new Map() : null;
      this.#topics.set(topic, replicas);
    }
    if (replicas === null) return null;
    const key = broker * 1_000_000 + partition;
    return getOrCreate(replicas, key, () => ({ flushed: 0, fetchedAt: Number.POSITIVE_INFINITY }));
  }
}
