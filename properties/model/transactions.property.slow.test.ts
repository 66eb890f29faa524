/**
 * Compares transactions with a reference model that appends each committed transaction's values to
 * per-partition lists. The coordinator, a leader or the producer can crash at any step.
 */
import fc from "fast-check";
import { expect, it } from "vitest";
import { TransactionCluster } from "../../src/model/kafka/coordinator/transaction/testing/transaction-cluster.ts";
import type { VariantId } from "../../src/model/variants/registry.ts";
import { ErrorCode } from "../../src/protocol/errors.ts";
import type { InitProducerIdResponse } from "../../src/protocol/messages/transactions.ts";
import { newBatch } from "../../src/protocol/records.ts";

const SEED = { seed: 20_261_223, numRuns: 25 };
const PARTITIONS = 2;
const ID = "x";

interface Crash {
  /** The step within the transaction. A value past the end means the last step. */
  readonly step: number;
  readonly who: "coordinator" | "leader" | "producer" | "none";
  /**
   * The delay from the request to the crash in tenths of a millisecond, or null to crash before the
   * request.
   */
  readonly after: number | null;
}

/** Retriable errors. */
const PASSING: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
]);

/** A minimal transactional producer. It retries with the same sequence numbers. */
class Application {
  readonly #cluster: TransactionCluster;
  readonly #sequences = new Map<number, number>();
  readonly #transactionVersion: number;
  #identity = { transactionalId: ID, producerId: -1, producerEpoch: -1 };
  #crash: Crash | null = null;
  #step = 0;
  /** True if the producer crashed during the current transaction. */
  #died = false;

  constructor(variant: VariantId | null, transactionVersion: number) {
    this.#transactionVersion = transactionVersion;
    const config = { "transaction.version": transactionVersion };
    this.#cluster = new TransactionCluster({ config, ...(variant === null ? {} : { variant }) });
  }

  /** Returns true if the transaction committed. */
  run(records: readonly number[], commits: boolean, crash: Crash, name: string): boolean {
    this.#crash = crash;
    this.#step = 0;
    this.#died = false;
    const partitions = [...new Set(records)];
    const steps = [
      () => this.#add(partitions),
      ...records.map((partition, i) => () => this.#send(partition, `${name}.${i}`)),
    ];
    for (const step of steps) {
      step();
      if (this.#died) return this.#beginAnew();
    }
    this.#end(commits);
    // The coordinator has either decided already or never will.
    if (this.#died) return this.#beginAnew();
    return commits;
  }

  /** A new incarnation takes over the transactional ID, which ends any open transaction [TXN-12]. */
  #beginAnew(): boolean {
    this.#crash = null;
    this.init();
    return false;
  }

  /** Derived from observations, because connections are broken right after a crash. */
  get #coordinator(): number {
    const loaded = this.#cluster.of("TransactionsLoaded");
    return loaded.at(-1)?.broker ?? this.#cluster.coordinator;
  }

  init(): void {
    const response = this.#request(
      () => this.#coordinator,
      "InitProducerId",
      { transactionalId: ID, transactionTimeoutMs: 600_000, producerId: -1, producerEpoch: -1 },
      ({ errorCode }) => errorCode,
    );
    if (response !== null) this.#take(response);
  }

  #take({
    producerId,
    producerEpoch,
  }: Pick<InitProducerIdResponse, "producerId" | "producerEpoch">) {
    this.#identity = { transactionalId: ID, producerId, producerEpoch };
    this.#sequences.clear();
  }

  #add(partitions: readonly number[]): void {
    // In version 2, a partition joins the transaction with its first record.
    if (this.#transactionVersion === 2) return;
    const topics = [{ name: "t", partitions }];
    const transactions = [{ ...this.#identity, verifyOnly: false, transactionVersion: 0, topics }];
    this.#request(
      () => this.#coordinator,
      "AddPartitionsToTxn",
      { transactions },
      ({ resultsByTransaction: [result] }) =>
        result?.topicResults[0]?.resultsByPartition[0]?.partitionErrorCode ?? -1,
    );
  }

  #send(index: number, value: string): void {
    const baseSequence = this.#sequences.get(index) ?? 0;
    const { producerId, producerEpoch } = this.#identity;
    const records = newBatch({
      records: [{ timestamp: 1, key: null, value, headers: [] }],
      ...{ producerId, producerEpoch, baseSequence, isTransactional: true },
    });
    const topicData = [{ name: "t", partitionData: [{ index, records }] }];
    const transactionVersion = this.#transactionVersion;
    this.#request(
      () => this.#cluster.leaderOf("t", index),
      "Produce",
      { transactionalId: ID, acks: -1, timeoutMs: 5_000, transactionVersion, topicData },
      ({ responses: [of] }) => of?.partitionResponses[0]?.errorCode ?? -1,
    );
    this.#sequences.set(index, baseSequence + 1);
  }

  #end(committed: boolean): void {
    const body = { ...this.#identity, committed, transactionVersion: this.#transactionVersion };
    const response = this.#request(
      () => this.#coordinator,
      "EndTxn",
      body,
      ({ errorCode }) => errorCode,
    );
    if (response !== null && response.producerId >= 0) this.#take(response);
  }

  /** Returns null if the producer crashed. */
  #request<A extends Parameters<TransactionCluster["ask"]>[1]>(
    broker: () => number,
    api: A,
    body: Parameters<typeof TransactionCluster.prototype.ask<A>>[2],
    errorOf: (response: ReturnType<typeof TransactionCluster.prototype.ask<A>>) => number,
  ): ReturnType<typeof TransactionCluster.prototype.ask<A>> | null {
    const cluster = this.#cluster;
    const crash = this.#crash?.step === this.#step++ ? this.#crash : null;
    if (crash?.after === null && this.#strike(crash, broker())) return null;
    for (let attempt = 0; attempt < 500; attempt++) {
      const outcome = cluster.send(broker(), api, body, 5_000);
      if (attempt === 0 && crash !== null && crash.after !== null) {
        cluster.run(crash.after / 10_000);
        if (this.#strike(crash, broker())) return null;
      }
      cluster.until(() => outcome.response !== undefined, 20);
      const { response } = outcome;
      if (response != null) {
        const errorCode = errorOf(response);
        if (errorCode === ErrorCode.NONE) return response;
        if (!PASSING.has(errorCode)) throw new Error(`${api}: error ${errorCode}`);
      }
      cluster.run(0.1);
    }
    throw new Error(`${api}: no success`);
  }

  /** Returns true if the producer was the one that crashed. */
  #strike({ who }: Crash, requested: number): boolean {
    if (who === "none") return false;
    if (who === "producer") {
      this.#died = true;
      return true;
    }
    const cluster = this.#cluster;
    const broker = who === "leader" ? requested : this.#coordinator;
    const leads = () =>
      cluster.leaderOf("__transaction_state") === broker ||
      Array.from({ length: PARTITIONS }, (_, i) => i).some(
        (i) => cluster.leaderOf("t", i) === broker,
      );
    cluster.world.kill(cluster.broker(broker));
    cluster.until(() => !leads(), 60);
    cluster.world.start(cluster.broker(broker));
    return false;
  }

  /** Waits for all transactions to complete, then reads the committed values. */
  read(): (string | null)[][] {
    const cluster = this.#cluster;
    this.#crash = null;
    const transactionalIds = [ID];
    const isOver = () => {
      const none = () => ErrorCode.NONE;
      const requested = { transactionalIds };
      const response = this.#request(
        () => this.#coordinator,
        "DescribeTransactions",
        requested,
        none,
      );
      return /Complete|Empty/.test(response?.transactionStates[0]?.transactionState ?? "");
    };
    while (!isOver()) cluster.run(0.1);
    cluster.run(2);
    return Array.from({ length: PARTITIONS }, (_, partition) => cluster.committed(partition));
  }
}

const crash: fc.Arbitrary<Crash> = fc.record({
  step: fc.nat(6),
  who: fc.constantFrom("coordinator", "leader", "producer", "none"),
  after: fc.option(fc.nat(40), { nil: null }),
});
const transaction = fc.record({
  records: fc.array(fc.nat(PARTITIONS - 1), { minLength: 1, maxLength: 4 }),
  commits: fc.boolean(),
  crash,
});

/** Throws with the smallest counterexample. */
function compare(variant: VariantId | null, transactionVersion = 0): void {
  fc.assert(
    fc.property(fc.array(transaction, { minLength: 1, maxLength: 4 }), (transactions) => {
      const application = new Application(variant, transactionVersion);
      application.init();
      const model: string[][] = Array.from({ length: PARTITIONS }, () => []);
      for (const [i, { records, commits, crash: when }] of transactions.entries()) {
        const last = records.length + (transactionVersion === 2 ? 0 : 1);
        const step = Math.min(when.step, last);
        // A producer that crashes after its last request cannot know the outcome.
        const after = step === last && when.who === "producer" ? null : when.after;
        const known = { ...when, step, after };
        if (!application.run(records, commits, known, `${i}`)) continue;
        for (const [j, partition] of records.entries()) model[partition]?.push(`${i}.${j}`);
      }
      expect(application.read()).toEqual(model);
    }),
    variant === null ? SEED : { ...SEED, endOnFailure: true },
  );
}

it.each([0, 2])(
  "read_committed returns exactly the committed transactions in version %i",
  (version) => {
    compare(null, version);
  },
);

it.each([
  "decided-commit-aborted-at-failover",
  "open-transaction-inherited",
  "aborted-transactions-not-rebuilt",
] as const)("catches %s", (variant) => {
  expect(() => compare(variant)).toThrow("Property failed");
});
