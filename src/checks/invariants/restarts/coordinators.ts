/** Compares the classic groups and the transactions that a coordinator loads with its log. */

import type { OffsetsLoaded } from "../../../model/kafka/coordinator/steps.ts";
import type { TransactionsLoaded } from "../../../model/kafka/coordinator/transaction/observations.ts";
import { decodeGroupRecord } from "../../../observe/state/group-records.ts";
import { textToBytes } from "../../../protocol/bytes.ts";
import { Reader } from "../../../protocol/reader.ts";
import type { Bytes, RecordBatch } from "../../../protocol/records.ts";
import { array, int32, string, struct } from "../../../protocol/schema.ts";
import { plural } from "../../../util/numbers.ts";
import { firstDifference } from "./difference.ts";

export function groupDifference(
  groups: OffsetsLoaded["classicGroups"],
  batches: readonly RecordBatch[],
): string | null {
  const note = (states: Map<string, string>, id: string, generation = 0, size = 0): void => {
    // A group that only stores offsets has generation 0, and needs no record.
    if (generation === 0 && size === 0) states.delete(`group ${id}`);
    else states.set(`group ${id}`, `generation ${generation} with ${plural(size, "member")}`);
  };
  const logged = new Map<string, string>();
  for (const batch of batches) {
    for (const record of batch.records) {
      const decoded = decodeGroupRecord(record, batch);
      if (decoded?.type === "epoch") note(logged, decoded.group);
      if (decoded?.type === "classicGroup")
        note(logged, decoded.group, decoded.value?.generation, decoded.value?.readSize());
    }
  }
  const loaded = new Map<string, string>();
  for (const { id, generation, size } of groups) note(loaded, id, generation, size);
  return firstDifference(loaded, logged);
}

type Transactions = TransactionsLoaded["transactions"];
type Transaction = Pick<Transactions[number], "producerId" | "producerEpoch" | "topics"> & {
  readonly state: string;
};

/** By their codes in `TransactionLogValue`. */
const STATES = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
];
const TOPICS = array(struct({ name: string, partitions: array(int32) })).nullable();

export function transactionDifference(
  transactions: Transactions,
  batches: readonly RecordBatch[],
): string | null {
  const latest = new Map(
    batches.flatMap(({ records }) => records.map(({ key, value }) => [key, value] as const)),
  );
  const logged = new Map<string, string>();
  for (const [key, value] of latest) {
    if (key === null || value === null) continue;
    // The transactional ID follows the version of the key.
    const reader = new Reader(textToBytes(key.slice(2)));
    const id = string.codec.read(reader, { number: 0, flexible: false });
    logged.set(id, describe(decodeTransaction(value)));
  }
  const loaded = new Map(
    transactions.map((transaction) => [transaction.transactionalId, describe(transaction)]),
  );
  return firstDifference(loaded, logged);
}

function decodeTransaction(value: Bytes): Transaction {
  const reader = new Reader(textToBytes(value));
  const version = reader.int16();
  const producerId = reader.int64();
  const producerEpoch = reader.int16();
  // Skip the timeout.
  reader.skip(4);
  const state = STATES[reader.int8()] ?? "an unknown state";
  const topics = TOPICS.codec.read(reader, { number: version, flexible: version >= 1 }) ?? [];
  return { producerId, producerEpoch, state, topics };
}

function describe({ state, producerId, producerEpoch, topics }: Transaction): string {
  const names = topics.flatMap(({ name, partitions }) =>
    partitions.map((index) => `${name}-${index}`),
  );
  return `${state} of producer ${producerId} in epoch ${producerEpoch} on [${names.sort().join(", ")}]`;
}
