/**
 * Transactions in the metadata log (KIP-868), which only real Kafka writes. A migration's copy is one. It
 * takes in all records that are appended meanwhile, including those that have nothing to do with the copy.
 */
import type {
  MetadataBatch,
  MetadataRecord,
  NoOpRecord,
} from "../../model/protocol/metadata-records.ts";

export function markerOf(record: MetadataRecord): NoOpRecord["transaction"] {
  return record.type === "NoOp" ? record.transaction : undefined;
}

interface Replay {
  /** The records that are in force, including those of an open transaction. */
  readonly records: readonly MetadataRecord[];
  /** The offset at which the open transaction began, or null if there is none. */
  readonly openSince: number | null;
}

/** Reads a log up to the offset `end`, and leaves out its aborted transactions. */
export function replayMetadata(log: readonly MetadataBatch[], end = Infinity): Replay {
  const records: MetadataRecord[] = [];
  let open: { readonly offset: number; readonly kept: number } | null = null;
  for (const batch of log) {
    for (const [i, record] of batch.records.entries()) {
      const offset = batch.baseOffset + i;
      if (offset >= end) break;
      const marker = markerOf(record);
      if (marker === "abort" && open !== null) records.length = open.kept;
      if (marker === undefined) records.push(record);
      else open = marker === "begin" ? { offset, kept: records.length } : null;
    }
  }
  return { records, openSince: open?.offset ?? null };
}
