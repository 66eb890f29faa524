/**
 * Follows the files of a real log and reports what is appended, truncated, lost or compacted. Like
 * the shadow state of the checks, it remembers the records that retention and compaction have
 * removed.
 */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import type { LogCleaned } from "../../../src/model/kafka/observations.ts";
import {
  behindRemoved,
  chainHash,
  type TracedBatch,
  traced,
} from "../../../src/model/protocol/traced.ts";
import type { RecordBatch } from "../../../src/protocol/records.ts";
import { damagedOffsets, readStoredBatches, repairLengths } from "./stored-batches.ts";

/** A batch, with the running hash of the log before and after it. */
export interface Appended {
  readonly batch: TracedBatch;
  readonly before: number;
  readonly after: number;
}

export interface LogChanges {
  /** True if the log was deleted. */
  readonly isGone: boolean;
  /** The log end offset before a truncation, or null if there was none. */
  readonly cutFrom: number | null;
  /** Greater than `cutFrom` if the log restarts at a later offset. */
  readonly cutTo: number;
  readonly appended: readonly Appended[];
}

interface Known {
  /** The batch as it was first written. */
  readonly batch: RecordBatch;
  readonly hash: number;
  /** The positions of its remaining records, or null if the whole batch was removed. */
  kept: readonly number[] | null;
  /** The value of `kept` at the last call of `cleaned`. */
  reportedKept: readonly number[] | null;
}

interface Segment {
  /** The base offset, which is also the file name. */
  readonly base: number;
  readonly inode: number;
  /** How many bytes have been read. */
  length: number;
  /** The end of each batch, as a file position and as an offset. */
  readonly ends: { readonly at: number; readonly offset: number }[];
}

const FIRST_HASH = 0;

export class LogFile {
  #folder: string;
  readonly #peers: () => readonly LogFile[];
  #active: Segment | null = null;
  #known: Known[] = [];
  /** The base offsets of the unreadable batches in the files. */
  readonly #damaged = new Set<number>();
  /** The base offsets of the batches that have ever been missing from the middle of the files. */
  readonly #removed = new Set<number>();
  /** By producer ID: the offset of its last marker, even if that has been lost since. */
  readonly #markers = new Map<number, number>();
  #firstBase = 0;
  #endOffset = 0;
  /** The target of the last truncation, while the files end below it. Otherwise 0. */
  #truncationOffset = 0;
  #hasRolled = false;
  #isStale = true;
  #activePath = "";
  /** True from a load until the files have been read. */
  #isReloaded = false;
  /** True once a fault has flipped bits on its disk. */
  mayBeCorrupt = false;
  /** Called when the first segment has a new base offset, before its batches are read. */
  onNewStart: (offset: number) => void = () => {};
  /** Called when the folder has gone. Returns the one to which the log has moved, or null. */
  relocate: () => string | null = () => null;

  /**
   * `peers` returns the other replicas. They know the original contents of compacted batches that
   * this one copies.
   */
  constructor(folder: string, peers: () => readonly LogFile[] = () => []) {
    this.#folder = folder;
    this.#peers = peers;
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  /** The base offset of the first segment, as of the last `readAll`. */
  get startOffset(): number {
    return this.#firstBase;
  }

  get prefixHash(): number {
    return this.#known.at(-1)?.hash ?? FIRST_HASH;
  }

  /**
   * The log end offset within the first `length` bytes of a file, or null if that file is not the
   * active segment.
   */
  endAt(inode: number, length: number): number | null {
    if (inode !== this.#active?.inode) return null;
    return this.#active.ends.findLast(({ at }) => at <= length)?.offset ?? this.#active.base;
  }

  /** True if a batch begins below this offset and contains it. */
  spans(offset: number): boolean {
    return this.#known.some(({ batch }) => batch.baseOffset < offset && offset < endOf(batch));
  }

  /** Follows the log to another folder. */
  moveTo(folder: string): void {
    this.#folder = folder;
    if (this.#active !== null) this.#activePath = this.#pathOf(this.#active.base);
  }

  /** True if the files may have changed since the last read. */
  get isStale(): boolean {
    return this.#isStale || this.#hasRolled;
  }

  markStale(): void {
    this.#isStale = true;
  }

  /** Called when the log has a new segment, which may begin beyond the end of a compacted one. */
  rolled(): void {
    this.#hasRolled = true;
  }

  /**
   * Called when the broker has lowered its log end offset. A truncation inside a batch removes the
   * whole batch, but the log still ends at the target [REP-87].
   */
  truncatedTo(offset: number): void {
    this.#truncationOffset = offset;
  }

  /** Called when a process loads the log, which then ends where its files do [LOG-30]. */
  reloaded(): void {
    this.#isReloaded = true;
    this.#truncationOffset = 0;
  }

  /** Called when a snapshot has replaced the log. It stands for the batches of `source` below `offset`. */
  restartAt(offset: number, source: LogFile): void {
    this.#known = source.#known.flatMap((one) => (endOf(one.batch) <= offset ? { ...one } : []));
    this.#endOffset = offset;
  }

  /** Returns the changes at the end of the log since the last call, or null if there are none. */
  read(): LogChanges | null {
    const active = this.#active;
    this.#isStale = false;
    const file = active && statSync(this.#activePath, { throwIfNoEntry: false });
    if (!file || file.ino !== active.inode || file.size < active.length) return this.readAll();
    const cutTo = this.#endOffset;
    const appended = this.#readOn(active, file.size).map((batch) => this.#append(batch));
    for (const base of this.#hasRolled ? segmentsIn(this.#folder) : []) {
      if (base > active.base)
        appended.push(...this.#open(base).map((batch) => this.#append(batch)));
    }
    this.#hasRolled = false;
    return appended.length === 0 ? null : { isGone: false, cutFrom: null, cutTo, appended };
  }

  /** Like `read`, but examines all segments. */
  readAll(): LogChanges | null {
    const active = this.#active;
    if (active === null || this.#isReloaded) return this.#readSegments();
    // A follower can copy expired batches and delete their segment in the same turn.
    const path = `${this.#activePath}.deleted`;
    const file = statSync(path, { throwIfNoEntry: false });
    if (file?.ino !== active.inode || file.size <= active.length) return this.#readSegments();
    const cutTo = this.#endOffset;
    this.#activePath = path;
    const appended = this.#readOn(active, file.size).map((batch) => this.#append(batch));
    const later = this.#readSegments();
    if (later !== null && later.cutFrom !== null) return { ...later, cutFrom: cutTo };
    appended.push(...(later?.appended ?? []));
    return { isGone: false, cutFrom: null, cutTo, appended };
  }

  #readSegments(): LogChanges | null {
    if (!existsSync(this.#folder)) this.moveTo(this.relocate() ?? this.#folder);
    const bases = segmentsIn(this.#folder);
    if (bases.length === 0) return this.#gone();
    if (bases[0] !== this.#firstBase) this.onNewStart(bases[0] as number);
    const before = this.#endOffset;
    this.#damaged.clear();
    const known = new Map(this.#known.map((one) => [one.batch.baseOffset, one]));
    // A running broker keeps appending after a damaged length, which would hide the new batches.
    const repaired = this.mayBeCorrupt && !this.#isReloaded ? this.#active?.base : undefined;
    this.#isReloaded = false;
    const found = this.#withoutCorrupt(
      bases.flatMap((base) => this.#open(base, base === repaired ? known : undefined)),
      known,
    );
    this.#firstBase = bases[0] as number;
    const last = [...found.slice(-1), ...this.#rotted(known)];
    const storedEnd = Math.max(bases.at(-1) as number, ...last.map(endOf));
    if (storedEnd >= this.#truncationOffset) this.#truncationOffset = 0;
    const end = Math.max(storedEnd, this.#truncationOffset);
    const other = found.find((batch) => !this.#isCopy(known.get(batch.baseOffset)?.batch, batch));
    // A follower that has fallen behind the leader's log start offset restarts its log there.
    const hasRestarted = this.#firstBase > before;
    const cutTo = hasRestarted ? this.#firstBase : Math.min(before, end, other?.baseOffset ?? end);
    this.#known = hasRestarted ? [] : this.#known.filter(({ batch }) => endOf(batch) <= cutTo);
    this.#endOffset = cutTo;
    const left = new Map(found.map((batch) => [batch.baseOffset, keptOf(batch)]));
    for (const entry of this.#stored) {
      entry.kept = left.get(entry.batch.baseOffset) ?? null;
      if (entry.kept === null) this.#removed.add(entry.batch.baseOffset);
    }
    const fresh = found.filter(({ baseOffset }) => baseOffset >= cutTo);
    const appended = fresh.map((batch) => this.#append(batch));
    if (cutTo === before && appended.length === 0) return null;
    return { isGone: false, cutFrom: cutTo === before ? null : before, cutTo, appended };
  }

  /** A batch with a wrong checksum still counts for the log end offset, unless its length is damaged. */
  #rotted(known: ReadonlyMap<number, Known>): RecordBatch[] {
    if (!this.mayBeCorrupt || statSync(this.#activePath).size !== this.#active?.length) return [];
    return [...this.#damaged].flatMap((offset) => known.get(offset)?.batch ?? []);
  }

  /** The cleaner does not verify a batch that it rewrites, so a corrupt one can get a valid checksum. */
  #withoutCorrupt(stored: RecordBatch[], known: ReadonlyMap<number, Known>): RecordBatch[] {
    if (!this.mayBeCorrupt) return stored;
    return stored.filter((batch) => {
      const original = known.get(batch.baseOffset)?.batch;
      const isCorrupt =
        original?.partitionLeaderEpoch === batch.partitionLeaderEpoch && !isSame(original, batch);
      if (isCorrupt) this.#damaged.add(batch.baseOffset);
      return !isCorrupt;
    });
  }

  /**
   * Returns the records that have disappeared from the middle of the log since the last call,
   * attributing them to compaction.
   */
  cleaned(): LogCleaned["removed"] {
    let isUnreadable = false;
    return this.#stored.flatMap((one) => {
      const { batch, kept, reportedKept } = one;
      // A damaged length also hides the batches that follow.
      isUnreadable = kept === null && (isUnreadable || this.#damaged.has(batch.baseOffset));
      if (isUnreadable) return [];
      if (reportedKept === null || kept?.length === reportedKept.length) return [];
      one.reportedKept = kept;
      return {
        batch: { ...batch, cleaned: { kept: reportedKept, deleteHorizonMs: -1 } },
        positions: reportedKept.filter((position) => !kept?.includes(position)),
        whole: kept === null,
        // The check reads the marker. Without one, the transaction is open and must be kept.
        aborted:
          batch.isTransactional && (this.#markers.get(batch.producerId) ?? -1) >= batch.baseOffset,
      };
    });
  }

  /**
   * Reads all segments and reports the batches that are newly missing from the middle as lost. The disk has
   * lost nothing below `from`, but a pass of the cleaner may have been interrupted there.
   */
  findHoles(from = 0): { holes: { from: number; to: number }[]; changes: LogChanges | null } {
    const had = new Set(this.#known.filter(({ kept }) => kept !== null));
    const changes = this.readAll();
    // A batch that has rotted is still on the disk.
    const first = this.mayBeCorrupt ? from : Math.min(from, ...this.#damaged);
    const exposed = this.#stored.filter(({ batch }) => batch.baseOffset >= first);
    const lost = new Set(exposed.filter((one) => one.kept === null && had.has(one)));
    this.#known = this.#known.filter((one) => !lost.has(one));
    const holes: { from: number; to: number }[] = [];
    for (const { batch } of lost) {
      const last = holes.at(-1);
      if (last?.to === batch.baseOffset) last.to = endOf(batch);
      else holes.push({ from: batch.baseOffset, to: endOf(batch) });
    }
    return { holes, changes };
  }

  /** The batches that retention has not deleted. */
  get #stored(): Known[] {
    return this.#known.filter(({ batch }) => batch.baseOffset >= this.#firstBase);
  }

  #gone(): LogChanges | null {
    if (this.#active === null) return null;
    const cutFrom = this.#endOffset;
    this.#active = null;
    this.#known = [];
    this.#firstBase = 0;
    this.#endOffset = 0;
    return { isGone: true, cutFrom, cutTo: 0, appended: [] };
  }

  #pathOf(base: number): string {
    return segmentPath(this.#folder, base);
  }

  /** With `known`, the lengths of those batches are repaired. */
  #open(base: number, known?: ReadonlyMap<number, Known>): readonly RecordBatch[] {
    this.#activePath = this.#pathOf(base);
    const { ino: inode, size } = statSync(this.#activePath);
    this.#active = { base, inode, length: 0, ends: [] };
    return this.#readOn(this.#active, size, known);
  }

  #readOn(
    segment: Segment,
    size: number,
    known?: ReadonlyMap<number, Known>,
  ): readonly RecordBatch[] {
    if (size === segment.length) return [];
    const bytes = Buffer.allocUnsafe(size - segment.length);
    const file = openSync(this.#activePath, "r");
    const count = readSync(file, bytes, 0, bytes.length, segment.length);
    closeSync(file);
    bytes.fill(0, count);
    if (known !== undefined) repairLengths(bytes, (offset) => known.get(offset)?.batch.sizeInBytes);
    const { batches, length } = readStoredBatches(bytes, { skipsDamaged: true });
    let at = segment.length;
    for (const batch of batches) {
      at += batch.sizeInBytes;
      segment.ends.push({ at, offset: endOf(batch) });
    }
    if (at < size) for (const offset of damagedOffsets(bytes)) this.#damaged.add(offset);
    segment.length += length;
    return batches;
  }

  #append(stored: RecordBatch): Appended {
    const before = this.prefixHash;
    const isWhole = stored.cleaned === null && stored.baseOffset === this.#endOffset;
    const removed = isWhole ? [] : this.#originals(stored);
    const original = removed.pop() ?? stored;
    for (const batch of removed) this.#keep(batch, null);
    this.#keep(original, keptOf(stored));
    const batch = isWhole
      ? traced(stored)
      : behindRemoved(traced({ ...original, cleaned: stored.cleaned }), removed);
    return { batch, before, after: this.prefixHash };
  }

  #keep(batch: RecordBatch, kept: Known["kept"]): void {
    const hash = chainHash(this.prefixHash, traced({ ...batch, cleaned: null }), this.#endOffset);
    this.#known.push({ batch, hash, kept, reportedKept: kept });
    if (batch.isControl) this.#markers.set(batch.producerId, batch.baseOffset);
    this.#endOffset = endOf(batch);
    this.#truncationOffset = 0;
  }

  /**
   * The original batches from the end of this log up to `stored`, taken from the first peer that
   * has it. A batch that no replica has removed is left out, because this one has skipped it.
   */
  #originals(stored: RecordBatch): RecordBatch[] {
    for (const peer of this.#peers()) {
      const batches = peer.#known
        .map(({ batch }) => batch)
        .filter(
          ({ baseOffset }) => baseOffset >= this.#endOffset && baseOffset <= stored.baseOffset,
        );
      if (!this.#isCopy(batches.at(-1), stored)) continue;
      return batches.filter(
        ({ baseOffset }) => baseOffset === stored.baseOffset || this.#isRemoved(baseOffset),
      );
    }
    return [];
  }

  #isRemoved(baseOffset: number): boolean {
    const peers = this.#peers();
    if (this.mayBeCorrupt || peers.some((peer) => peer.#removed.has(baseOffset))) return true;
    // A pass of the cleaner is reported only when it has ended.
    return peers.some(
      (peer) => peer.#endOffset > baseOffset && !isServedFrom(peer.#folder, baseOffset),
    );
  }

  /** After bit rot, a cleaner can give changed records a valid checksum, and followers copy them. */
  #isCopy(original: RecordBatch | undefined, stored: RecordBatch): boolean {
    if (original === undefined || !isSame(original, stored)) return false;
    if (stored.cleaned === null || hasRecordsOf(original, stored)) return true;
    return [this, ...this.#peers()].some(({ mayBeCorrupt }) => mayBeCorrupt);
  }
}

function endOf({ baseOffset, lastOffsetDelta }: RecordBatch): number {
  return baseOffset + lastOffsetDelta + 1;
}

function keptOf({ cleaned, records }: RecordBatch): readonly number[] {
  return cleaned?.kept ?? records.map((_, position) => position);
}

/** The cleaner rewrites batches, so their checksums cannot be compared. */
function isSame(original: RecordBatch | undefined, stored: RecordBatch): boolean {
  return (
    original?.baseOffset === stored.baseOffset &&
    original.partitionLeaderEpoch === stored.partitionLeaderEpoch &&
    (stored.cleaned === null ? original.crc === stored.crc : endOf(original) === endOf(stored))
  );
}

/** True if the cleaner has left the remaining records as they were. */
function hasRecordsOf(original: RecordBatch, stored: RecordBatch): boolean {
  const known = new Set(keptOf(original));
  return keptOf(stored).every((position) => {
    const before = original.records[position];
    const after = stored.records[position];
    return !known.has(position) || (before?.key === after?.key && before?.value === after?.value);
  });
}

/** True if a segment has a batch with this base offset, and the cleaner is not replacing any. */
function isServedFrom(folder: string, baseOffset: number): boolean {
  const base = segmentsIn(folder).findLast((segment) => segment <= baseOffset);
  if (base === undefined || readdirSync(folder).some((name) => name.endsWith(".log.swap")))
    return false;
  const { batches } = readStoredBatches(readFileSync(segmentPath(folder, base)), {
    skipsDamaged: true,
  });
  return batches.some((batch) => batch.baseOffset === baseOffset);
}

export function segmentPath(folder: string, base: number): string {
  return join(folder, `${String(base).padStart(20, "0")}.log`);
}

/** The base offsets of the segments, in ascending order. */
export function segmentsIn(folder: string): number[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => /^\d{20}\.log$/.test(name));
  return names.sort().map((name) => Number(name.slice(0, 20)));
}
