/** Tests the transaction coordinator in a simulated cluster with raw requests, one test per rule. */
import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../protocol/errors.ts";
import { TransactionCluster } from "./testing/transaction-cluster.ts";

const { CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE } = ErrorCode;
const { PRODUCER_FENCED, TRANSACTION_ABORTABLE } = ErrorCode;

describe("sequential transactions", () => {
  test("[TXN-15] [TXN-21] [TXN-41] committed and aborted records at both isolation levels", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    expect([producer.init(), producer.producerEpoch]).toEqual([0, 0]);
    expect(producer.end(true)).toBe(INVALID_TXN_STATE);
    expect([producer.add(0, 1), producer.send("a"), producer.send("b", 1)]).toEqual([0, 0, 0]);
    expect(cluster.read()).toMatchObject({ values: "", lastStableOffset: 0 });
    expect(cluster.read(0, 0).values).toBe("a");
    expect(producer.end(true)).toBe(0);
    producer.settle();
    expect([cluster.read(0).values, cluster.read(1).values]).toEqual(["a|", "b|"]);
    expect([producer.add(0), producer.send("c"), producer.end(false)]).toEqual([0, 0, 0]);
    producer.settle();
    const aborted = [{ producerId: producer.producerId, firstOffset: 2 }];
    expect(cluster.read()).toEqual({ values: "a|c|", aborted, lastStableOffset: 4 });
    expect([producer.end(false), producer.end(true)]).toEqual([0, INVALID_TXN_STATE]);
  });

  test("[TXN-50] [TXN-51] a partition that is not in the transaction rejects its records", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    producer.init();
    producer.add(0);
    expect(producer.send("x", 1)).toBe(TRANSACTION_ABORTABLE);
    expect([producer.add(1), producer.send("x", 1)]).toEqual([0, 0]);
  });
});

describe("fencing", () => {
  test("[TXN-12] a second instance aborts the open transaction and fences the first", () => {
    const cluster = new TransactionCluster();
    const [old, young] = [cluster.producer(), cluster.producer()];
    old.init();
    old.add(0);
    old.send("a");
    expect(young.init()).toBe(CONCURRENT_TRANSACTIONS);
    expect(old.end(true)).toBe(PRODUCER_FENCED);
    while (young.init() !== 0) cluster.run(0.02);
    expect(young.producerEpoch).toBe(2);
    expect([old.send("b"), old.add(0)]).toEqual([INVALID_PRODUCER_EPOCH, PRODUCER_FENCED]);
    expect(cluster.read().aborted).toHaveLength(1);
  });

  test("[TXN-30] a transaction that takes too long is aborted, and its producer fenced", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    producer.init({ transactionTimeoutMs: 5_000 });
    producer.add(0);
    producer.send("a");
    cluster.run(16);
    expect(producer.end(true)).toBe(PRODUCER_FENCED);
    expect(cluster.read()).toMatchObject({ values: "a|", lastStableOffset: 2 });
  });

  test("[TXN-12] a retry after a lost response gets the same result, and an unknown producer is fenced", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    producer.init();
    const { producerId } = producer;
    expect([producer.init({ producerId, producerEpoch: 0 }), producer.producerEpoch]).toEqual([
      0, 1,
    ]);
    expect([producer.init({ producerId, producerEpoch: 0 }), producer.producerEpoch]).toEqual([
      0, 1,
    ]);
    producer.init();
    expect(producer.init({ producerId, producerEpoch: 0 })).toBe(PRODUCER_FENCED);
  });
});

describe("failures", () => {
  test("[TXN-32] a new coordinator continues an open transaction", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    producer.init();
    producer.add(0, 1);
    producer.send("a");
    const first = cluster.coordinator;
    cluster.world.kill(cluster.broker(first));
    cluster.until(() => cluster.of("TransactionsLoaded").at(-1)?.broker !== first, 60);
    cluster.world.start(cluster.broker(first));
    cluster.run(5);
    expect(producer.state).toBe("Ongoing");
    expect([producer.send("b"), producer.end(true)]).toEqual([0, 0]);
    producer.settle();
    expect(cluster.read().values).toBe("ab|");
  });

  test("[TXN-32] a new coordinator writes the markers of a prepared transaction", () => {
    const cluster = new TransactionCluster();
    const producer = cluster.producer();
    producer.init();
    producer.add(0, 1);
    producer.send("a");
    producer.send("b", 1);
    const first = cluster.coordinator;
    const decided = () => cluster.of("TransactionChanged").some(({ to }) => to === "PrepareCommit");
    expect(producer.end(true)).toBe(0);
    expect(decided()).toBe(true);
    cluster.world.kill(cluster.broker(first));
    cluster.run(30);
    cluster.world.start(cluster.broker(first));
    cluster.run(10);
    producer.settle();
    // A partition that already got the first coordinator's marker has two.
    expect(cluster.read(0).values).toMatch(/^a[|]+$/);
    expect(cluster.read(1).values).toMatch(/^b[|]+$/);
  });
});
