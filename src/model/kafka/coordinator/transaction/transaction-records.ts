/**
 * Keys and values of `__transaction_state`, byte for byte as Kafka writes them. Kafka 3.9 uses
 * value version 0, and clusters with `transaction.version` 1 or 2 use version 1.
 *
 * The previous epoch is never stored, and the previous producer id only in version 1. So if the
 * response to an epoch bump is lost and the coordinator fails, the producer's retry is fenced
 * (known weakness) [TXN-2].
 */
import { bytesToText, textToBytes } from "../../../../protocol/bytes.ts";
import { Reader } from "../../../../protocol/reader.ts";
import type { Bytes } from "../../../../protocol/records.ts";
import {
  array,
  int8,
  int16,
  int32,
  int64,
  string,
  struct,
  type ValueOf,
} from "../../../../protocol/schema.ts";
import { Writer } from "../../../../protocol/writer.ts";
import { ByteReader, ByteWriter } from "../../../protocol/byte-format.ts";
import {
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  STATES,
  type TransactionRecord,
} from "./transaction-state.ts";

const KEY_VERSION = 0;
const FIRST_FLEXIBLE = 1;

const partitions = struct({ topic: string, partitionIds: array(int32) });

const VALUE = struct({
  producerId: int64,
  previousProducerId: int64.since(1).tagged(0).or(NO_PRODUCER_ID),
  nextProducerId: int64.since(1).tagged(1).or(NO_PRODUCER_ID),
  producerEpoch: int16,
  transactionTimeoutMs: int32,
  transactionStatus: int8,
  /** Null in the Empty state. A completed transaction has an empty list. */
  transactionPartitions: array(partitions).nullable(),
  transactionLastUpdateTimestampMs: int64,
  transactionStartTimestampMs: int64,
  clientTransactionVersion: int16.since(1).tagged(2),
});

export function transactionKey(transactionalId: string): Bytes {
  return new ByteWriter().int16(KEY_VERSION).string(transactionalId).bytes;
}

/** `version` is the record format version. */
export function transactionValue(record: TransactionRecord, version: number): Bytes {
  const value: ValueOf<typeof VALUE> = {
    producerId: record.producerId,
    previousProducerId: record.lastProducerId,
    nextProducerId: record.nextProducerId,
    producerEpoch: record.producerEpoch,
    transactionTimeoutMs: record.timeoutMs,
    transactionStatus: STATES.indexOf(record.state),
    transactionPartitions:
      record.state === "Empty"
        ? null
        : record.topics.map(({ name: topic, partitions: partitionIds }) => {
            return { topic, partitionIds };
          }),
    transactionLastUpdateTimestampMs: record.lastUpdateTimestamp,
    transactionStartTimestampMs: record.startTimestamp,
    clientTransactionVersion: record.transactionVersion,
  };
  const writer = new Writer();
  writer.int16(version);
  VALUE.codec.write(writer, value, { number: version, flexible: version >= FIRST_FLEXIBLE });
  return bytesToText(writer.written());
}

/** Throws RangeError on malformed bytes. */
export function readTransactionKey(key: Bytes): string {
  const reader = new ByteReader(key);
  reader.int16();
  return reader.string() ?? "";
}

export function readTransactionValue(bytes: Bytes): TransactionRecord {
  const reader = new Reader(textToBytes(bytes));
  const version = reader.int16();
  const value = VALUE.codec.read(reader, {
    number: version,
    flexible: version >= FIRST_FLEXIBLE,
  });
  const state = STATES[value.transactionStatus];
  if (state === undefined) throw new RangeError("unknown transaction state");
  return {
    state,
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    lastProducerId: value.previousProducerId,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    nextProducerId: value.nextProducerId,
    transactionVersion: value.clientTransactionVersion,
    timeoutMs: value.transactionTimeoutMs,
    topics: (value.transactionPartitions ?? []).map(({ topic, partitionIds }) => {
      return { name: topic, partitions: partitionIds };
    }),
    startTimestamp: value.transactionStartTimestampMs,
    lastUpdateTimestamp: value.transactionLastUpdateTimestampMs,
  };
}
