/**
 * The voter set according to one node's metadata log [KRA-27]. The latest record applies even if
 * uncommitted, and truncation restores the previous set. With kraft.version 0 the voters are static
 * and come from the configuration [KRA-26].
 */
import type { MetadataBatch, VoterKey } from "../../protocol/metadata-records.ts";

interface KnownSet {
  /** The record's offset, or -1 if the set came from the configuration or from formatting. */
  readonly offset: number;
  readonly voters: readonly VoterKey[];
}

export class VoterSets {
  /** Ascending; never empty. */
  #sets: readonly KnownSet[];
  #ids: readonly number[] = [];

  constructor(first: readonly VoterKey[]) {
    this.#sets = [{ offset: -1, voters: first }];
    this.#changed();
  }

  get #latest(): KnownSet {
    return this.#sets[this.#sets.length - 1] as KnownSet;
  }

  get latest(): readonly VoterKey[] {
    return this.#latest.voters;
  }

  /** The offset of the latest voters record, or -1. */
  get offset(): number {
    return this.#latest.offset;
  }

  get ids(): readonly number[] {
    return this.#ids;
  }

  /** The same id with a different directory is a different replica. */
  has(id: number, directoryId: string): boolean {
    return this.latest.some((one) => one.voterId === id && one.voterDirectoryId === directoryId);
  }

  /** The voter set as of the records below `offset`. */
  before(offset: number): readonly VoterKey[] {
    const found = this.#sets.findLast((set) => set.offset < offset);
    return (found ?? this.#latest).voters;
  }

  read({ baseOffset, records }: MetadataBatch): void {
    for (let i = 0; i < records.length; i++) {
      const record = records[i];
      // Skip records that a snapshot already covers.
      if (record?.type !== "Voters" || baseOffset + i <= this.offset) continue;
      this.#sets = [...this.#sets, { offset: baseOffset + i, voters: record.voters }];
      this.#changed();
    }
  }

  truncateTo(offset: number): void {
    // A snapshot's set is kept even if a quorum that lost metadata truncates the log below it
    // [K-1].
    const kept = this.#sets.filter((set, i) => i === 0 || set.offset < offset);
    if (kept.length === this.#sets.length) return;
    this.#sets = kept;
    this.#changed();
  }

  /** A snapshot replaces everything below its end offset. */
  beginWith(voters: readonly VoterKey[], endOffset: number): void {
    this.#sets = [{ offset: endOffset - 1, voters }];
    this.#changed();
  }

  #changed(): void {
    this.#ids = this.latest.map(({ voterId }) => voterId);
  }
}
