/** One group's committed and pending offsets in the coordinator's memory [GRP-51, GRP-52]. */
import type { OffsetEntry } from "./offset-entry.ts";
import type { CommittedOffset } from "./offset-records.ts";
import { TransactionalOffsets } from "./transactional-offsets.ts";

export type { OffsetEntry };

function same(a: CommittedOffset, b: CommittedOffset): boolean {
  return (
    a.offset === b.offset &&
    a.leaderEpoch === b.leaderEpoch &&
    a.metadata === b.metadata &&
    a.commitTimestamp === b.commitTimestamp
  );
}

function newestBelow(end: number, entry: OffsetEntry | undefined): OffsetEntry | undefined {
  let newest = entry;
  while (newest !== undefined && newest.appendedAt >= end) newest = newest.before;
  return newest;
}

/** Drops versions older than the newest replicated one. */
function trimmed(replicatedEnd: number, entry: OffsetEntry | undefined): OffsetEntry | undefined {
  if (entry?.before === undefined) return entry;
  const isReplicated = entry.appendedAt < replicatedEnd;
  return { ...entry, before: isReplicated ? undefined : trimmed(replicatedEnd, entry.before) };
}

export class GroupOffsets {
  /** By `topic-partition`, in the order of the first commit. */
  readonly #committed = new Map<string, OffsetEntry>();
  /** Each partition's latest commit whose append is still in flight. */
  readonly #pending = new Map<string, CommittedOffset>();
  readonly transactional = new TransactionalOffsets();

  get isEmpty(): boolean {
    const none = this.#committed.size === 0 && this.#pending.size === 0;
    return none && this.transactional.isEmpty;
  }

  get entries(): IterableIterator<OffsetEntry> {
    return this.#committed.values();
  }

  /** Returns the newest commit whose record is below offset `end`. */
  get(topic: string, partition: number, end = Number.POSITIVE_INFINITY): OffsetEntry | null {
    return newestBelow(end, this.#committed.get(`${topic}-${partition}`)) ?? null;
  }

  isPending(topic: string, partition: number): boolean {
    return this.#pending.has(`${topic}-${partition}`);
  }

  /** True if a commit is pending, in which case a stable read has to wait [GRP-52]. */
  isUnstable(topic: string, partition: number): boolean {
    return this.isPending(topic, partition) || this.transactional.has(topic, partition);
  }

  /** A commit is being appended. */
  prepare(topic: string, partition: number, committed: CommittedOffset): void {
    this.#pending.set(`${topic}-${partition}`, committed);
  }

  /** The commit was replicated. It is ignored if a newer one is known. */
  complete(entry: OffsetEntry): void {
    const key = `${entry.topic}-${entry.partition}`;
    // The partition's offsets were deleted in the meantime.
    if (!this.#pending.has(key)) return;
    this.apply(entry);
    this.#settle(key, entry.committed);
  }

  /** Applies the commit unless a later one is known. */
  apply(entry: OffsetEntry): void {
    const key = `${entry.topic}-${entry.partition}`;
    const known = this.#committed.get(key);
    if (known === undefined || known.appendedAt < entry.appendedAt) this.#committed.set(key, entry);
  }

  /**
   * Records a commit that was appended but may not be replicated. The log is replicated up to
   * `replicatedEnd`.
   */
  written(entry: OffsetEntry, replicatedEnd: number): void {
    const key = `${entry.topic}-${entry.partition}`;
    this.#committed.set(key, {
      ...entry,
      before: trimmed(replicatedEnd, this.#committed.get(key)),
    });
  }

  /**
   * The append failed or its outcome is unknown. The cached offset is kept either way (known
   * weakness) [GRP-51].
   */
  fail(topic: string, partition: number, committed: CommittedOffset): void {
    this.#settle(`${topic}-${partition}`, committed);
  }

  #settle(key: string, committed: CommittedOffset): void {
    const pending = this.#pending.get(key);
    if (pending !== undefined && same(pending, committed)) this.#pending.delete(key);
  }

  /** Adds an offset read from the log. */
  load(entry: OffsetEntry): void {
    this.#committed.set(`${entry.topic}-${entry.partition}`, entry);
  }

  /** Removes matching offsets and their pending commits. Returns the removed offsets. */
  remove(which: (entry: OffsetEntry) => boolean): OffsetEntry[] {
    const removed: OffsetEntry[] = [];
    for (const [key, entry] of this.#committed) {
      if (!which(entry)) continue;
      this.#committed.delete(key);
      this.#pending.delete(key);
      removed.push(entry);
    }
    return removed;
  }
}
