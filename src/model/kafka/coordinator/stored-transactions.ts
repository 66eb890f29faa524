/**
 * Buffers transactional offsets until their marker while a partition of `__consumer_offsets` is
 * loaded.
 */
import type { RecordBatch } from "../../../protocol/records.ts";
import { readMarker } from "../../protocol/transaction-marker.ts";
import type { OffsetEntry } from "./offset-entry.ts";

export interface StoredOffset extends OffsetEntry {
  readonly group: string;
  /** The record's key. */
  readonly key: string;
}

export class StoredTransactions {
  /** By producer, then by key. */
  readonly #open = new Map<number, Map<string, StoredOffset>>();

  add(producerId: number, offset: StoredOffset): void {
    const offsets = this.#open.get(producerId) ?? new Map<string, StoredOffset>();
    this.#open.set(producerId, offsets);
    offsets.set(offset.key, offset);
  }

  /** Returns the offsets that the marker commits. */
  end(marker: RecordBatch): readonly StoredOffset[] {
    const offsets = this.#open.get(marker.producerId);
    this.#open.delete(marker.producerId);
    const committed = readMarker(marker)?.committed === true;
    return committed && offsets !== undefined ? [...offsets.values()] : [];
  }

  /** The offsets that have no marker yet, with their producer ids. */
  *open(): Generator<readonly [number, StoredOffset]> {
    for (const [producerId, offsets] of this.#open) {
      for (const offset of offsets.values()) yield [producerId, offset];
    }
  }
}
