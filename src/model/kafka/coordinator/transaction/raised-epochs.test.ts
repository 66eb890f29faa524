/** Transaction version 2 (KIP-890, part 2), where ending a transaction bumps the producer epoch. */
import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../protocol/errors.ts";
import { outcomeOfEnd } from "./end-request.ts";
import { type TestProducer, TransactionCluster } from "./testing/transaction-cluster.ts";
import { readTransactionValue, transactionValue } from "./transaction-records.ts";
import { Transaction, type TransactionRecord, type TransactionState } from "./transaction-state.ts";

const { CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, NONE } = ErrorCode;
const { PRODUCER_FENCED } = ErrorCode;

const started = (): [TransactionCluster, TestProducer] => {
  const cluster = new TransactionCluster({ config: { "transaction.version": 2 } });
  const producer = cluster.producer();
  expect([producer.init(), producer.transactionVersion]).toEqual([0, 2]);
  return [cluster, producer];
};

test("[TV2-20] the first record adds its partition, and [TV2-10] the next transaction has a new epoch", () => {
  const [cluster, producer] = started();
  expect([producer.send("a"), producer.send("b", 1), producer.end(true)]).toEqual([0, 0, 0]);
  expect(producer.producerEpoch).toBe(1);
  // The previous transaction is still completing, so the leader retries [TV2-21].
  expect(producer.send("c")).toBe(0);
  expect(producer.end(false)).toBe(0);
  producer.settle();
  expect(cluster.read(0).values).toBe("a|c|");
  expect(cluster.committed(0)).toEqual(["a"]);
  expect(cluster.committed(1)).toEqual(["b"]);
});

test("[TV2-40] late requests cannot affect the next transaction", () => {
  const [cluster, producer] = started();
  producer.send("a");
  const late = cluster.producer();
  Object.assign(late, { transactionVersion: 2 });
  late.take(producer.producerId, producer.producerEpoch);
  producer.end(true);
  producer.settle();
  producer.send("b");
  expect(late.send("late")).toBe(INVALID_PRODUCER_EPOCH);
  expect(late.end(true)).toBe(PRODUCER_FENCED);
  expect(producer.end(false)).toBe(0);
  producer.settle();
  expect(cluster.committed()).toEqual(["a"]);
});

test("[TV2-13] a second instance gets an epoch above the fencing epoch", () => {
  const [cluster, old] = started();
  old.send("a");
  const young = cluster.producer();
  expect(young.init()).toBe(CONCURRENT_TRANSACTIONS);
  while (young.init() !== 0) cluster.run(0.02);
  expect(young.producerEpoch).toBe(2);
  expect([old.send("b"), old.end(true)]).toEqual([INVALID_PRODUCER_EPOCH, PRODUCER_FENCED]);
});

test("a version 0 producer still works alongside version 2 producers [TV2-1]", () => {
  const [cluster, producer] = started();
  producer.transactionVersion = 0;
  expect(producer.send("x")).toBe(ErrorCode.TRANSACTION_ABORTABLE);
  expect([producer.add(0), producer.send("a"), producer.end(true)]).toEqual([0, 0, 0]);
  producer.settle();
  expect([producer.producerEpoch, cluster.read().values]).toEqual([0, "a|"]);
});

const RECORD: TransactionRecord = {
  state: "Ongoing",
  producerId: 7,
  producerEpoch: 5,
  lastProducerId: -1,
  lastProducerEpoch: 4,
  nextProducerId: -1,
  transactionVersion: 2,
  timeoutMs: 60_000,
  topics: [{ name: "t", partitions: [0, 3] }],
  startTimestamp: 1,
  lastUpdateTimestamp: 2,
};

describe("[TV2-12] an EndTxn", () => {
  const outcome = (state: TransactionState, producerEpoch: number, committed: boolean) => {
    const transaction = new Transaction("x", { ...RECORD, state });
    const request = { transactionalId: "x", producerId: 7, transactionVersion: 2 };
    return outcomeOfEnd(transaction, { ...request, producerEpoch, committed }, PRODUCER_FENCED);
  };

  test.each([
    // Columns: commit and abort with the current epoch, then with the previous epoch.
    ["Ongoing", "end", "end", PRODUCER_FENCED, PRODUCER_FENCED],
    ["Empty", INVALID_TXN_STATE, "end", PRODUCER_FENCED, PRODUCER_FENCED],
    ["PrepareCommit", PRODUCER_FENCED, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS, INVALID_TXN_STATE],
    ["PrepareAbort", PRODUCER_FENCED, PRODUCER_FENCED, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS],
    ["CompleteCommit", INVALID_TXN_STATE, "end", NONE, INVALID_TXN_STATE],
    ["CompleteAbort", INVALID_TXN_STATE, "end", INVALID_TXN_STATE, NONE],
  ] as const)("at %s", (state, ...expected) => {
    const requested = [5, 4].flatMap((epoch) =>
      [true, false].map((commit) => [epoch, commit] as const),
    );
    expect(requested.map(([epoch, commit]) => outcome(state, epoch, commit))).toEqual(expected);
  });

  test("is treated as a retry if the lost response carried a new producer id [TV2-11]", () => {
    const after = { state: "CompleteCommit", producerId: 8, producerEpoch: 0 } as const;
    const transaction = new Transaction("x", { ...RECORD, ...after, lastProducerId: 7 });
    const request = { transactionalId: "x", producerId: 7, producerEpoch: 32_766 };
    const commit = { ...request, committed: true, transactionVersion: 2 };
    expect(outcomeOfEnd(transaction, commit, PRODUCER_FENCED)).toBe(NONE);
    expect(outcomeOfEnd(transaction, { ...commit, producerEpoch: 0 }, PRODUCER_FENCED)).toBe(
      ErrorCode.INVALID_PRODUCER_ID_MAPPING,
    );
  });
});

test("a __transaction_state record round-trips in both versions", () => {
  expect(readTransactionValue(transactionValue(RECORD, 1))).toEqual({
    ...RECORD,
    lastProducerEpoch: -1,
  });
  const plain = { ...RECORD, lastProducerEpoch: -1, transactionVersion: 0 };
  expect(readTransactionValue(transactionValue(plain, 0))).toEqual(plain);
  const empty = { ...plain, state: "Empty", topics: [], startTimestamp: -1 } as const;
  expect(readTransactionValue(transactionValue(empty, 0))).toEqual(empty);
});
