/**
 * One node's metadata log, `__cluster_metadata-0`: its batches, epoch start offsets and snapshots.
 *
 * Segments are not modeled. They are 1 GB by default, so records below a snapshot stay in the file
 * but are no longer read [KRA-24]. Only a fetched snapshot starts a new file.
 */
import { type AppendFile, AssertionFailed, type Disk, finish, mix } from "../../../sim/index.ts";
import {
  endOfBatch,
  type MetadataBatch,
  type MetadataRecord,
  type MetadataSnapshot,
  type VoterKey,
} from "../../protocol/metadata-records.ts";
import { digestValue } from "../../protocol/service.ts";
import {
  assignEpoch,
  type EpochEntry,
  truncateEpochsFromEnd,
  truncateEpochsFromStart,
} from "../log/leader-epoch-cache.ts";
import { Snapshots } from "./snapshots.ts";
import { VoterSets } from "./voter-sets.ts";

const BYTES_PER_RECORD = 100;

/** The state before the log's first record. */
type Beginning = Pick<MetadataSnapshot, "endOffset" | "epoch" | "prefixHash">;
const EMPTY: Beginning = { endOffset: 0, epoch: 0, prefixHash: 0 };

/** Snapshot retention [KRA-24]. A negative value means no limit. */
export interface MetadataRetention {
  readonly bytes: number;
  readonly ms: number;
}

export class MetadataLog {
  readonly file: AppendFile<MetadataBatch>;
  readonly snapshots: Snapshots;
  readonly voters: VoterSets;
  readonly #disk: Disk;
  #epochs: readonly EpochEntry[] = [];
  #beginning = EMPTY;
  /** A fetch below this offset gets a snapshot. */
  #startOffset = 0;
  #endOffset = 0;
  #prefixHash = 0;

  /** Scans the whole log and drops the corrupt tail [KRA-4]. */
  constructor(disk: Disk, directory: string, firstVoters: readonly VoterKey[]) {
    this.#disk = disk;
    this.voters = new VoterSets(firstVoters);
    this.snapshots = new Snapshots(disk, directory);
    this.file = disk.appendFile<MetadataBatch>(`${directory}log`);
    this.#truncateFile(this.file.intactLength);
    const base = this.file.length === 0 ? 0 : this.file.get(0).baseOffset;
    if (base > 0) this.#beginAt(this.snapshots.find(base) ?? { ...EMPTY, endOffset: base });
    const { oldest } = this;
    if (oldest?.voters !== undefined) this.voters.beginWith(oldest.voters, oldest.endOffset);
    for (let i = 0; i < this.file.length; i++) this.#note(this.file.get(i));
    this.beginAtLatestSnapshot();
  }

  get startOffset(): number {
    return this.#startOffset;
  }

  /** Offset of the next record. */
  get endOffset(): number {
    return this.#endOffset;
  }

  /** Epoch of the last record; 0 in an empty log. */
  get lastEpoch(): number {
    return this.#epochs[this.#epochs.length - 1]?.epoch ?? this.#beginning.epoch;
  }

  get epochs(): readonly EpochEntry[] {
    return this.#epochs;
  }

  /** The running hash of the whole log. */
  get prefixHash(): number {
    return this.#prefixHash;
  }

  /** Throws DiskError. */
  append(batch: MetadataBatch): void {
    if (batch.baseOffset !== this.#endOffset) {
      throw new AssertionFailed("metadata batches are appended at the log end offset");
    }
    this.file.append(batch, BYTES_PER_RECORD * batch.records.length);
    this.#note(batch);
  }

  #note(batch: MetadataBatch): void {
    this.#epochs = assignEpoch(this.#epochs, batch.epoch, batch.baseOffset);
    this.voters.read(batch);
    this.#endOffset = endOfBatch(batch);
    this.#prefixHash = batch.prefixHash;
  }

  /** Starts a new epoch before it has any records [KRA-14]. */
  beginEpoch(epoch: number): void {
    this.#epochs = assignEpoch(this.#epochs, epoch, this.#endOffset);
  }

  #truncateFile(length: number): void {
    if (length < this.file.length) this.#disk.step("truncate");
    this.file.truncate(length);
  }

  truncateTo(offset: number): void {
    const kept = this.#indexOf(offset);
    this.#truncateFile(kept);
    const last = kept === 0 ? null : this.file.get(kept - 1);
    this.#endOffset = last === null ? this.#beginning.endOffset : endOfBatch(last);
    this.#prefixHash = last?.prefixHash ?? this.#beginning.prefixHash;
    this.#epochs = truncateEpochsFromEnd(this.#epochs, this.#endOffset);
    this.voters.truncateTo(this.#endOffset);
  }

  // --- snapshots --------------------------------------------------------------------------------------

  get oldest(): MetadataSnapshot | null {
    return this.snapshots.oldest;
  }

  /**
   * Replaces the log with the latest snapshot if that is ahead, comparing epochs first [KRA-4,
   * KRA-25]. Returns false otherwise.
   */
  beginAtLatestSnapshot(): boolean {
    const { latest } = this.snapshots;
    if (latest === null || latest.epoch < this.lastEpoch) return false;
    if (latest.epoch === this.lastEpoch && latest.endOffset <= this.#endOffset) return false;
    if (this.file.length > 0) this.#disk.step("delete");
    this.file.truncate(0);
    this.#epochs = [];
    this.#beginAt(latest);
    if (latest.voters !== undefined) this.voters.beginWith(latest.voters, latest.endOffset);
    this.snapshots.removeBelow(latest.endOffset);
    return true;
  }

  #beginAt(beginning: Beginning): void {
    this.#beginning = beginning;
    this.#startOffset = beginning.endOffset;
    this.#endOffset = beginning.endOffset;
    this.#prefixHash = beginning.prefixHash;
  }

  /** Deletes old snapshots and advances the log start offset. Returns the new start offset, or null. */
  clean({ bytes: mostBytes, ms }: MetadataRetention, wallMillis: number): number | null {
    const isTooMuch = (bytes: number) => mostBytes >= 0 && this.file.bytes + bytes > mostBytes;
    const isOld = (timestamp: number) => ms >= 0 && wallMillis - timestamp > ms;
    const isDue = ({ timestamp }: MetadataSnapshot, bytes: number) =>
      isTooMuch(bytes) || isOld(timestamp);
    if (!this.snapshots.removeWhile(isDue)) return null;
    // A truncation may leave no record above the start, and the last epoch is then the snapshot's.
    this.#beginning = this.snapshots.oldest ?? EMPTY;
    const start = this.#beginning.endOffset;
    this.#startOffset = start;
    this.#epochs = truncateEpochsFromStart(this.#epochs, start);
    return start;
  }

  // --- reading ----------------------------------------------------------------------------------------

  /** The batches between two offsets, which must be batch boundaries. */
  read(from: number, to: number): MetadataBatch[] {
    const batches: MetadataBatch[] = [];
    for (let i = this.#indexOf(from); i < this.file.length; i++) {
      const batch = this.file.get(i);
      if (batch.baseOffset >= to) break;
      batches.push(batch);
    }
    return batches;
  }

  /** The index of the first batch that starts at or after `offset`. */
  #indexOf(offset: number): number {
    let low = 0;
    let high = this.file.length;
    // Most lookups are for the last few batches.
    if (high > 4 && this.file.get(high - 4).baseOffset < offset) low = high - 3;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.file.get(middle).baseOffset < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Builds the next batch of a log that ends at `baseOffset` with `prefixHash`. */
export function metadataBatch(
  { baseOffset, prefixHash }: { readonly baseOffset: number; readonly prefixHash: number },
  epoch: number,
  records: readonly MetadataRecord[],
): MetadataBatch {
  const hash = finish(digestValue(mix(prefixHash, epoch), records));
  return { baseOffset, epoch, records, prefixHash: hash };
}
