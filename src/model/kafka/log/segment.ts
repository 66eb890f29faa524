/**
 * One log segment: a file of batches, with the running hash after each batch in memory.
 *
 * The hash below the base offset is stored in a small companion file. Kafka has no such file; it
 * lets the checks compare logs whose start was deleted. Offset and time indexes are not modeled.
 *
 * An entry of the file may be a range of existing data, which reads and truncations divide at any offset.
 */

import {
  bytesBetween,
  chainExisting,
  clipped,
  type ExistingRange,
  existingRange,
  isExisting,
  joined,
} from "../../../protocol/existing-data.ts";
import { damagedBatch, lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import type { AppendFile, Disk } from "../../../sim/index.ts";
import { chainHash, chainRemoved, type TracedBatch } from "../../protocol/traced.ts";
import { isCompacted, NO_LIMIT, type TopicConfig } from "../config.ts";

const EXTENSION = ".log";

/** A follower joins the ranges of existing data in a segment once it has this many. */
const RANGES_PER_SEGMENT = 8;

/** The shared result of an empty read. */
export const NO_BATCHES: readonly RecordBatch[] = Object.freeze([]);

/** Kafka's naming, such as `00000000000000000042.log`, so names sort by offset. */
export function segmentPath(directory: string, baseOffset: number): string {
  return `${directory}${String(baseOffset).padStart(20, "0")}${EXTENSION}`;
}

/** Base offsets of the segments in a directory, ascending. */
export function segmentOffsets(disk: Disk, directory: string): number[] {
  const offsets: number[] = [];
  for (const path of disk.list(directory)) {
    if (!path.endsWith(EXTENSION)) continue;
    offsets.push(Number(path.slice(directory.length, -EXTENSION.length)));
  }
  return offsets.sort((a, b) => a - b);
}

/** The age at which the active segment rolls [LOG-20]. */
export function maxSegmentMs(config: TopicConfig): number {
  const lag = isCompacted(config) ? config["max.compaction.lag.ms"] : NO_LIMIT;
  return Math.min(config["segment.ms"], lag);
}

export class LogSegment {
  readonly baseOffset: number;
  readonly file: AppendFile<TracedBatch>;
  /** Running hash of the log below `baseOffset`. */
  readonly baseHash: number;
  readonly #chain: Chain;
  /** The running hash after each batch in the file. */
  readonly #hashes: number[];
  /** Timestamps are computed lazily. The `Scanned` fields count the batches examined so far. */
  #firstTimestamp = -1;
  #firstScanned = 0;
  #maxTimestamp = -1;
  #maxScanned = 0;

  /** Opens an existing file. `baseHash` continues the hash chain of the earlier segments. */
  constructor(file: AppendFile<TracedBatch>, baseOffset: number, baseHash: number) {
    this.file = file;
    this.baseOffset = baseOffset;
    this.baseHash = baseHash;
    this.#chain = chainOf(file, baseHash, baseOffset);
    this.#hashes = this.#chain.hashes;
  }

  /** Timestamp of the first batch, -1 while empty: segment.ms counts from it [LOG-20]. */
  get firstTimestamp(): number {
    while (this.#firstTimestamp < 0 && this.#firstScanned < this.#hashes.length) {
      const batch = this.file.get(this.#firstScanned++);
      this.#firstTimestamp = isExisting(batch) ? batch.baseTimestamp : batch.maxTimestamp;
    }
    return this.#firstTimestamp;
  }

  /** Largest record timestamp, -1 while empty: retention.ms counts from it [LOG-40]. */
  get maxTimestamp(): number {
    while (this.#maxScanned < this.#hashes.length) {
      const { maxTimestamp } = this.file.get(this.#maxScanned++);
      if (maxTimestamp > this.#maxTimestamp) this.#maxTimestamp = maxTimestamp;
    }
    return this.#maxTimestamp;
  }

  /** Creates the segment's file. Throws DiskError. */
  static create(disk: Disk, directory: string, baseOffset: number, baseHash: number): LogSegment {
    const path = segmentPath(directory, baseOffset);
    if (baseOffset > 0) disk.cell<number>(`${path}.prefix`).write(baseHash);
    return new LogSegment(disk.appendFile<TracedBatch>(path), baseOffset, baseHash);
  }

  /** The stored hash of the log below this base offset. */
  static keptBaseHash(disk: Disk, directory: string, baseOffset: number): number {
    if (baseOffset === 0) return 0;
    return disk.cell<number>(`${segmentPath(directory, baseOffset)}.prefix`).read() ?? 0;
  }

  /** Removes the files. */
  delete(disk: Disk): void {
    disk.delete(this.file.path);
    disk.remove(`${this.file.path}.prefix`);
  }

  get length(): number {
    return this.#hashes.length;
  }

  get bytes(): number {
    return this.file.bytes;
  }

  /** Offset after the last record. */
  get nextOffset(): number {
    const { length } = this.#hashes;
    return length === 0 ? this.baseOffset : lastOffset(this.file.get(length - 1)) + 1;
  }

  /** Running hash after the last batch. */
  get endHash(): number {
    const { length } = this.#hashes;
    return length === 0 ? this.baseHash : (this.#hashes[length - 1] as number);
  }

  /** The number of leading batches that are intact and in offset order. */
  get validLength(): number {
    const chain = this.#chain;
    const { length } = this.#hashes;
    let { ordered } = chain;
    let expected = ordered === 0 ? this.baseOffset : lastOffset(this.file.get(ordered - 1)) + 1;
    for (; ordered < length; ordered++) {
      const batch = this.file.get(ordered);
      if (batch.baseOffset < expected) break;
      expected = lastOffset(batch) + 1;
    }
    chain.ordered = ordered;
    return Math.min(ordered, this.file.intactLength);
  }

  batch(index: number): TracedBatch {
    return this.file.get(index);
  }

  /** True if `batch` needs a new segment [LOG-20]. Relative offsets cannot overflow in the model. */
  mustRollFor(batch: RecordBatch, config: TopicConfig): boolean {
    if (this.length === 0) return false;
    if (this.bytes > config["segment.bytes"] - batch.sizeInBytes) return true;
    // A real log starts with a whole segment, so its copy rolls where it did. Existing data may not.
    if (batch.existing?.activeFrom === batch.baseOffset) return true;
    return batch.maxTimestamp - this.firstTimestamp > maxSegmentMs(config);
  }

  /** Writes to the page cache. On DiskError nothing changes. */
  append(batch: TracedBatch, hash: number): void {
    this.file.append(batch, batch.sizeInBytes);
    this.#hashes.push(hash);
    if (isExisting(batch) && this.length >= RANGES_PER_SEGMENT) this.#joinRanges();
  }

  /**
   * Joins the ranges that a power loss would treat alike. The first entry after a sync stays apart, because
   * the file would count its replacement as synced.
   */
  #joinRanges(): void {
    const { durableLength: durable, claimedLength: claimed, length } = this.file;
    this.#join(claimed + 1, length);
    this.#join(durable + 1, claimed);
    this.#join(0, durable);
  }

  #join(from: number, to: number): void {
    const { file } = this;
    if (to - from < 2 || !file.intact(from)) return;
    let range: TracedBatch | null = file.get(from);
    for (let i = from + 1; i < to && range !== null; i++)
      range = file.intact(i) ? joined(range, file.get(i)) : null;
    if (range !== null) this.#replace(from, to, range);
  }

  #replace(from: number, to: number, range: TracedBatch): void {
    this.file.splice(from, to, [range], ({ sizeInBytes }) => sizeInBytes);
    this.#forgetFrom(from);
    chainOf(this.file, this.baseHash, this.baseOffset);
  }

  /** Index of the first batch that ends at or after `offset`; `length` if there is none. */
  indexAtOrAfter(offset: number): number {
    const { file } = this;
    const { length } = this.#hashes;
    if (length === 0) return 0;
    // Readers are nearly always at the end.
    let low = 0;
    let high = length - 1;
    if (file.get(high).baseOffset <= offset) low = high;
    else {
      // The last batch that starts at or before `offset` is in [low, high).
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if (file.get(middle).baseOffset <= offset) low = middle;
        else high = middle;
      }
    }
    return lastOffset(file.get(low)) >= offset ? low : low + 1;
  }

  /**
   * Reads the batches from `index`, which has `offset`, that end below `bound`. Returns at most
   * `maxBytes`, but always the first batch if `atLeastOne`. Stops before a corrupt batch, and returns
   * null if the first is corrupt. With `unchecked`, corrupt batches are returned too [LOG-16].
   */
  read(
    index: number,
    offset: number,
    bound: number,
    maxBytes: number,
    atLeastOne: boolean,
    unchecked: boolean,
  ): readonly RecordBatch[] | null {
    const { file, length } = this;
    let bytes = 0;
    let batches: RecordBatch[] | null = null;
    for (let i = index; i < length; i++) {
      const stored = file.get(i);
      const batch = isExisting(stored) ? fitting(stored, offset, bound, maxBytes - bytes) : stored;
      if (lastOffset(batch) >= bound) break;
      bytes += batch.sizeInBytes;
      if (bytes > maxBytes && !(atLeastOne && batches === null)) break;
      // Bit rot in a range of existing data hits its first batch.
      const intact = file.intact(i) || (batch.baseOffset > stored.baseOffset && !file.isTorn(i));
      if (!intact && !unchecked) return batches;
      const served = intact ? batch : damagedBatch(batch);
      if (batches === null) batches = [served];
      else batches.push(served);
      if (batch !== stored && lastOffset(batch) < lastOffset(stored)) break;
    }
    return batches ?? NO_BATCHES;
  }

  /** The size of the batches from `offset` that end below `bound`, counted up to `enough`. */
  bytesFrom(offset: number, bound: number, enough: number): number {
    const { file, length } = this;
    let bytes = 0;
    for (let i = this.indexAtOrAfter(offset); i < length && bytes < enough; i++) {
      const stored = file.get(i);
      if (stored.baseOffset >= bound) break;
      const batch = clipped(stored, offset, bound);
      if (lastOffset(batch) >= bound) break;
      bytes += batch.sizeInBytes;
    }
    return bytes;
  }

  /** Running hash of the log up to the batches that end below `offset`. */
  hashBelow(offset: number): number {
    const index = this.indexAtOrAfter(offset);
    const before = index === 0 ? this.baseHash : (this.#hashes[index - 1] as number);
    const head = this.#existingBelow(index, offset);
    if (head !== null) return chainExisting(before, head.baseOffset, offset);
    return chainRemoved(before, this.removedBelow(offset));
  }

  /** The part below `offset` of the entry at `index`, if that is a range of existing data. */
  #existingBelow(index: number, offset: number): TracedBatch | null {
    const batch = index < this.length ? this.file.get(index) : null;
    if (batch === null || !isExisting(batch) || batch.baseOffset >= offset) return null;
    return clipped(batch, 0, offset);
  }

  /** The batches that compaction removed between the last one that ends below `offset` and `offset`. */
  removedBelow(offset: number): readonly RecordBatch[] {
    const index = this.indexAtOrAfter(offset);
    if (index === this.#hashes.length) return NO_BATCHES;
    const { cleaned } = this.file.get(index);
    if (cleaned === null) return NO_BATCHES;
    const from = index === 0 ? this.baseOffset : lastOffset(this.file.get(index - 1)) + 1;
    return cleaned.removedBefore.filter(
      (removed) => removed.baseOffset >= from && lastOffset(removed) < offset,
    );
  }

  /** Keeps the batches that end below `offset`. */
  truncateTo(offset: number): void {
    const index = this.indexAtOrAfter(offset);
    const head = this.#existingBelow(index, offset);
    this.truncate(head === null ? index : index + 1);
    if (head === null) return;
    const wasIntact = this.file.intact(index);
    this.#replace(index, index + 1, head);
    if (!wasIntact) this.file.damage(index);
  }

  /** Keeps the first `length` batches. */
  truncate(length: number): void {
    if (length >= this.#hashes.length) return;
    this.file.truncate(length);
    this.#forgetFrom(length);
  }

  #forgetFrom(index: number): void {
    cut(this.#chain, index);
    this.#firstTimestamp = -1;
    this.#firstScanned = 0;
    this.#maxTimestamp = -1;
    this.#maxScanned = 0;
  }
}

/** The batches of `range` from `offset` that end below `bound` and fit into `maxBytes`, or else the first. */
function fitting(
  range: ExistingRange,
  offset: number,
  bound: number,
  maxBytes: number,
): TracedBatch {
  const { existing } = range;
  const from = Math.max(offset, range.baseOffset);
  const end = Math.min(bound, lastOffset(range) + 1);
  const isWhole = bytesBetween(existing, from, end) <= maxBytes;
  const to = isWhole ? end : from + Math.floor(maxBytes / existing.batchBytes);
  return existingRange(existing, from, Math.max(to, from + 1));
}

/** A file's running hashes, and the base hash from which they were computed. */
interface Chain {
  readonly baseHash: number;
  readonly hashes: number[];
  /** The number of leading batches known to be in offset order. */
  ordered: number;
}

function cut(chain: Chain, length: number): void {
  chain.hashes.length = length;
  chain.ordered = Math.min(chain.ordered, length);
}

/**
 * Cached by file across restarts, since batches never change. Recomputing the hashes on each start
 * took 3% of a trial with many restarts.
 */
const CHAINS = new WeakMap<AppendFile<TracedBatch>, Chain>();

function chainOf(file: AppendFile<TracedBatch>, baseHash: number, baseOffset: number): Chain {
  let chain = CHAINS.get(file);
  if (chain?.baseHash !== baseHash) {
    chain = { baseHash, hashes: [], ordered: 0 };
    CHAINS.set(file, chain);
  }
  const { hashes } = chain;
  if (hashes.length > file.length) cut(chain, file.length);
  let hash = hashes[hashes.length - 1] ?? baseHash;
  for (let i = hashes.length; i < file.length; i++) {
    const end = i === 0 ? baseOffset : lastOffset(file.get(i - 1)) + 1;
    hash = chainHash(hash, file.get(i), end);
    hashes.push(hash);
  }
  return chain;
}

/** Visits the batches with a base offset in [from, to), in order. */
export function scanSegments(
  segments: readonly LogSegment[],
  from: number,
  to: number,
  visit: (batch: RecordBatch) => void,
): void {
  for (const segment of segments) {
    if (segment.nextOffset <= from) continue;
    for (let i = segment.indexAtOrAfter(from); i < segment.length; i++) {
      const batch = segment.batch(i);
      if (batch.baseOffset >= to) return;
      visit(batch);
    }
  }
}
