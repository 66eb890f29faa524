/** Control batches that end a transaction on a partition [LOG-2], byte for byte as Kafka writes them. */

import { newBatch, type RecordBatch, recordAt, type WholeBatch } from "../../protocol/records.ts";
import { ByteReader, ByteWriter } from "./byte-format.ts";

export interface TransactionMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly committed: boolean;
  /** The leader epoch in which the coordinator loaded the transaction. */
  readonly coordinatorEpoch: number;
}

const VERSION = 0;
const ABORT = 0;
const COMMIT = 1;

export function markerBatch(marker: TransactionMarker, timestamp: number): WholeBatch {
  const { producerId, producerEpoch, committed, coordinatorEpoch } = marker;
  const key = new ByteWriter().int16(VERSION).int16(committed ? COMMIT : ABORT).bytes;
  const value = new ByteWriter().int16(VERSION).int32(coordinatorEpoch).bytes;
  const records = [{ timestamp, key, value, headers: [] }];
  return newBatch({ records, producerId, producerEpoch, isTransactional: true, isControl: true });
}

/** Returns null if compaction removed the marker's record [LOG-53]. */
export function readMarker(batch: RecordBatch): TransactionMarker | null {
  const record = recordAt(batch, 0);
  if (record === null) return null;
  const key = new ByteReader(record.key ?? "");
  key.int16();
  const value = new ByteReader(record.value ?? "");
  value.int16();
  const { producerId, producerEpoch } = batch;
  const committed = key.int16() === COMMIT;
  return { producerId, producerEpoch, committed, coordinatorEpoch: value.int32() };
}
