/**
 * The committed log of a partition: every record that was ever below a leader's high watermark or
 * acknowledged with acks=all.
 *
 * A record stays until a leader takes over without it. The loss is then recorded and the log
 * follows the new leader, so each loss produces one finding.
 */
import { clipped } from "../../../protocol/existing-data.ts";
import { identityOf, type RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import type { BatchArchive } from "../shadow/batch-archive.ts";
import { endOf, ReplicaLog } from "../shadow/replica-log.ts";

/** Committed records that a new leader lacked. */
export interface Loss {
  readonly at: Micros;
  readonly leader: number;
  readonly leaderEpoch: number;
  /**
   * The deposed leader that acknowledged the records after `leader` took over, or null for an
   * ordinary election.
   */
  readonly deposed: number | null;
  /**
   * True if the records had been deleted on purpose. No data is lost then, but `leader` reuses
   * their offsets or serves different records at them.
   */
  readonly deleted: boolean;
  /** The lost offsets: [from, to). */
  readonly from: number;
  readonly to: number;
  /**
   * The first offset that `leader` had to have. It is above `from` if DeleteRecords has moved the log
   * start into the first batch. `from` still includes that whole batch, which a retry writes again.
   */
  readonly retainedFrom: number;
  /** True if the leader has different records at `retainedFrom`, false if it has none. */
  readonly replaced: boolean;
  readonly batches: readonly RecordBatch[];
  /**
   * The first lost offset that was below a high watermark, and the first that was acknowledged with
   * acks=all; null if none.
   */
  readonly committedFrom: number | null;
  readonly acknowledgedFrom: number | null;
  /** For each of `batches`, how many replicas had it when it was committed. */
  readonly copies: readonly number[];
}

interface NewLeader {
  readonly at: Micros;
  readonly broker: number;
  readonly leaderEpoch: number;
  /** Records below this offset were deleted on purpose. */
  readonly deletedBelow: number;
  readonly logStartOffset: number;
}

export class CommittedLog {
  readonly log = new ReplicaLog();
  /** The highest high watermark of any leader so far; at most `log.end`. */
  highWatermark = 0;
  /** For each batch, how many replicas had it when it was committed. */
  readonly copies: number[] = [];
  /** For each batch, whether it was acknowledged with acks=all. */
  readonly acknowledged: boolean[] = [];
  /** Batches that were deleted on purpose and lie below the log start of a later leader. */
  readonly deleted: RecordBatch[] = [];
  /** Archived batches; null until the first are archived. */
  archive: BatchArchive | null = null;

  get end(): number {
    return this.log.end;
  }

  /** Copies the leader's batches up to `to`. Returns false if the two logs disagree. */
  extend(leader: ReplicaLog, to: number, copies: number): boolean {
    const { log } = this;
    if (to <= log.end) return true;
    if (log.batches.length === 0 && leader.start > log.end) {
      log.reset(leader.start, leader.prefixKnown ? leader.hashAt(leader.start) : null);
    }
    if (!leader.sharedBelow(log.end, log)) return false;
    for (let i = leader.indexOf(log.end); i < leader.batches.length; i++) {
      const whole = leader.batches[i] as RecordBatch;
      if (whole.baseOffset >= to) break;
      const batch = clipped(whole, log.end, to);
      const hash = batch === whole ? leader.hashes[i] : leader.hashAt(endOf(batch));
      // The leader may have deleted the batches in between, so adopt its hashes from here on.
      if (leader.prefixKnown) log.adopt(batch, hash as number);
      else log.append(batch);
      this.copies.push(copies);
      this.acknowledged.push(false);
    }
    return true;
  }

  /** Divides the range of existing data that spans `offset`, so that its parts can have different fates. */
  splitAt(offset: number): void {
    const index = this.log.splitAt(offset);
    if (index < 0) return;
    this.copies.splice(index, 0, this.copies[index] as number);
    this.acknowledged.splice(index, 0, this.acknowledged[index] as boolean);
  }

  /** Moves the first `count` batches into the archive, which must exist. */
  fold(count: number): void {
    const { log, copies, acknowledged } = this;
    const archive = this.archive as BatchArchive;
    for (let i = 0; i < count; i++) {
      archive.add(log.batches[i] as RecordBatch, {
        copies: copies[i] ?? 1,
        acknowledged: acknowledged[i] ?? false,
        hash: log.hashes[i] as number,
      });
    }
    log.fold((log.batches[count] as RecordBatch).baseOffset, archive);
    copies.splice(0, count);
    acknowledged.splice(0, count);
  }

  /** Hash of the log up to this batch, or undefined if the log does not contain it. */
  hashOf(baseOffset: number, epoch: number): number | undefined {
    const batch = this.log.batchAt(baseOffset);
    if (batch?.baseOffset !== baseOffset || batch.partitionLeaderEpoch !== epoch) return undefined;
    return this.log.hashAt(endOf(batch)) ?? undefined;
  }

  /** How many replicas had the batch at `offset` when it was committed, if known. */
  copiesAt(offset: number): number | undefined {
    if (offset >= this.log.start) return this.copies[this.log.indexOf(offset)];
    const index = this.archive?.indexOf(offset) ?? -1;
    return index < 0 ? undefined : this.archive?.copiesAt(index);
  }

  /** Restores the archived batches. Other logs keep using the shared archive. */
  #unfold(): void {
    const { archive } = this;
    if (archive === null || this.log.unfold() === 0) return;
    const copies = this.copies.splice(0);
    const acknowledged = this.acknowledged.splice(0);
    for (let i = 0; i < archive.length; i++) {
      this.copies.push(archive.copiesAt(i));
      this.acknowledged.push(archive.acknowledgedAt(i));
    }
    for (const known of copies) this.copies.push(known);
    for (const known of acknowledged) this.acknowledged.push(known);
    this.archive = null;
  }

  acknowledge(baseOffset: number, lastOffset: number): void {
    const { batches } = this.log;
    for (let i = this.log.indexOf(baseOffset); i < batches.length; i++) {
      if ((batches[i] as RecordBatch).baseOffset > lastOffset) break;
      this.acknowledged[i] = true;
    }
  }

  /**
   * Switches to a new leader's log and returns the committed records that it lacks. A record that
   * the leader has at the same offset and epoch is not lost, even if earlier records differ. A
   * record below `deletedBelow` is reported only if its offset is free again or holds a different
   * record.
   */
  follow(leader: ReplicaLog, who: NewLeader): readonly Loss[] {
    const { log, highWatermark } = this;
    const { end } = log;
    if (log.sharedBelow(end, leader)) return [];
    const agreed = log.agreedEnd(leader);
    if (agreed < log.start) this.#unfold();
    for (const offset of [agreed, who.deletedBelow, who.logStartOffset]) this.splitAt(offset);
    const first = log.indexOf(agreed);
    const batches = log.batches.slice(first);
    const copies = this.copies.slice(first);
    const acknowledged = this.acknowledged.slice(first);
    const isDeleted = (batch: RecordBatch) => endOf(batch) <= who.deletedBelow;
    const lacks = (batch: RecordBatch) => !isDeleted(batch) && !leader.has(batch);
    // The leader's log may start or end within a batch of another history.
    const leaderStart = Math.min(leader.end, who.logStartOffset);
    const offered = (batch: RecordBatch) => endOf(batch) > leaderStart;
    const freed = (batch: RecordBatch) => isDeleted(batch) && offered(batch) && !leader.has(batch);
    const deleted = lossOf({ batches, copies }, freed, who);
    const lost = lossOf({ batches, copies }, lacks, who);
    for (const batch of batches) {
      if (isDeleted(batch) && !offered(batch) && !leader.has(batch)) this.deleted.push(batch);
    }
    this.#cut(agreed);
    if (lost === null) {
      this.#keep(leader, { batches, copies, acknowledged });
      this.highWatermark = Math.min(highWatermark, log.end);
      return deleted === null ? [] : [{ ...deleted, deleted: true }];
    }
    // Records after a hole are still committed.
    if (leader.has(batches.at(-1) as RecordBatch))
      this.#keep(leader, { batches, copies, acknowledged });
    const start = Math.min(who.deletedBelow, leaderStart);
    const from = Math.max(lost.from, start);
    const acknowledgedBatch = batches.find((batch, i) => acknowledged[i] && lacks(batch));
    this.highWatermark = Math.min(highWatermark, agreed);
    const loss: Loss = {
      ...lost,
      retainedFrom: from,
      replaced: leader.batchAt(from) !== null,
      committedFrom: from < highWatermark ? from : null,
      acknowledgedFrom: acknowledgedBatch ? Math.max(acknowledgedBatch.baseOffset, start) : null,
    };
    return deleted === null ? [loss] : [{ ...deleted, deleted: true }, loss];
  }

  #cut(to: number): void {
    this.log.truncate(to);
    this.copies.length = this.log.batches.length;
    this.acknowledged.length = this.log.batches.length;
  }

  /** Adopts the leader's log, keeping what was known about the batches that were just truncated. */
  #keep(
    leader: ReplicaLog,
    known: { batches: RecordBatch[]; copies: number[]; acknowledged: boolean[] },
  ): void {
    const last = known.batches.at(-1);
    // The truncated range may have contained no batches.
    if (last === undefined) return;
    this.extend(leader, endOf(last), 1);
    for (const [i, batch] of known.batches.entries()) {
      const index = this.log.indexOf(batch.baseOffset);
      // The leader may lack deleted batches.
      if (this.log.batches[index]?.baseOffset !== batch.baseOffset) continue;
      this.copies[index] = known.copies[i] ?? 1;
      this.acknowledged[index] = known.acknowledged[i] ?? false;
    }
  }
}

/**
 * Describes the batches selected by `which` as a loss with no committed or acknowledged range; null
 * if there are none.
 */
function lossOf(
  known: { batches: readonly RecordBatch[]; copies: readonly number[] },
  which: (batch: RecordBatch) => boolean,
  who: NewLeader,
): Loss | null {
  const batches: RecordBatch[] = [];
  const copies: number[] = [];
  for (const [i, batch] of known.batches.entries()) {
    if (!which(batch)) continue;
    batches.push(batch);
    copies.push(known.copies[i] ?? 1);
  }
  const first = batches[0];
  if (first === undefined) return null;
  return {
    at: who.at,
    leader: who.broker,
    leaderEpoch: who.leaderEpoch,
    deposed: null,
    deleted: false,
    from: first.baseOffset,
    to: endOf(batches[batches.length - 1] as RecordBatch),
    retainedFrom: first.baseOffset,
    replaced: false,
    batches,
    committedFrom: null,
    acknowledgedFrom: null,
    copies,
  };
}

/** The lost batch that contains `offset`. */
export function batchOf({ batches }: Loss, offset: number): RecordBatch | undefined {
  return batches.find((batch) => offset >= batch.baseOffset && offset < endOf(batch));
}

/** The value of a lost record. */
export function lostValue(loss: Loss, offset: number): string | null {
  const batch = batchOf(loss, offset);
  return identityOf(batch?.records[offset - batch.baseOffset]);
}
