/** Test fixture: a cluster with transactional producers that send raw requests. */

import { ErrorCode } from "../../../../../protocol/errors.ts";
import type { InitProducerIdRequest } from "../../../../../protocol/messages/transactions.ts";
import { newBatch } from "../../../../../protocol/records.ts";
import { CommittedReads } from "../../../../clients/consumer/committed-reads.ts";
import { FetchPartition } from "../../../../protocol/fetch-partition.ts";
import { TestCluster, type TestClusterOptions } from "../../../testing/test-cluster.ts";

export class TransactionCluster extends TestCluster {
  constructor(options: TestClusterOptions = {}) {
    const config = {
      "transaction.state.log.num.partitions": 1,
      "offsets.topic.num.partitions": 1,
      ...options.config,
    };
    super({ ...options, config });
    this.boot();
    this.createTopic({ name: "t", numPartitions: 2, replicationFactor: 3 });
  }

  leaderOf(topic: string, partition = 0): number {
    const led = this.of("BecameLeader").filter((fact) => fact.topic === topic);
    return led.findLast((fact) => fact.partition === partition)?.broker ?? 0;
  }

  /** The broker that has loaded the transactions. */
  get coordinator(): number {
    const named = () => {
      const response = this.ask(1, "FindCoordinator", { key: "x", keyType: 1 });
      if (response.errorCode !== 0) this.run(0.2);
      return response.errorCode === 0 ? response.nodeId : 0;
    };
    let found = named();
    while (found === 0) found = named();
    this.until(() => this.of("TransactionsLoaded").at(-1)?.broker === found, 30);
    return found;
  }

  producer(transactionalId = "x"): TestProducer {
    return new TestProducer(this, transactionalId);
  }

  /** Fetches a partition's values and its aborted transactions. */
  read(partition = 0, isolationLevel = 1) {
    const response = this.#fetch(partition, isolationLevel);
    const batches = response?.records ?? [];
    return {
      values: batches
        .map(({ isControl, records }) =>
          isControl ? "|" : records.map(({ value }) => value).join(""),
        )
        .join(""),
      aborted: response?.abortedTransactions ?? null,
      lastStableOffset: response?.lastStableOffset ?? -1,
    };
  }

  /** The values that a read_committed consumer returns. */
  committed(partition = 0): (string | null)[] {
    const response = this.#fetch(partition, 1);
    const reads = new CommittedReads(response?.abortedTransactions ?? []);
    const shown = (response?.records ?? []).filter((batch) => !reads.skips(batch));
    return shown.flatMap(({ records }) => records.map(({ value }) => value));
  }

  #fetch(partition: number, isolationLevel: number) {
    const leader = this.leaderOf("t", partition);
    const requested = new FetchPartition(partition, -1, 0, -1, -1, 1_000_000);
    const response = this.ask(leader, "Fetch", {
      replicaState: { replicaId: -1, replicaEpoch: -1 },
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1_000_000,
      isolationLevel,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: "t", topicId: "", partitions: [requested] }],
      forgottenTopicsData: [],
    });
    return response.responses[0]?.partitions[0];
  }
}

export class TestProducer {
  readonly #cluster: TransactionCluster;
  readonly id: string;
  producerId = -1;
  producerEpoch = -1;
  /** Set by the coordinator. A test can lower it to simulate an older producer. */
  transactionVersion = 0;
  readonly #sequences = new Map<number, number>();

  constructor(cluster: TransactionCluster, id: string) {
    this.#cluster = cluster;
    this.id = id;
  }

  get #identity() {
    const { id: transactionalId, producerId, producerEpoch, transactionVersion } = this;
    return { transactionalId, producerId, producerEpoch, transactionVersion };
  }

  /** Sends InitProducerId and returns the error code. Retries until the broker has producer ids. */
  init(options: Partial<InitProducerIdRequest> = {}): number {
    const response = this.#cluster.ask(this.#cluster.coordinator, "InitProducerId", {
      transactionalId: this.id,
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1,
      ...options,
    });
    const { errorCode, producerId, producerEpoch } = response;
    if (errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
      this.#cluster.run(0.1);
      return this.init(options);
    }
    if (errorCode === ErrorCode.NONE) {
      this.transactionVersion = response.transactionVersion;
      this.take(producerId, producerEpoch);
    }
    return errorCode;
  }

  take(producerId: number, producerEpoch: number): void {
    if (producerId !== this.producerId || producerEpoch !== this.producerEpoch) {
      this.#sequences.clear();
    }
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
  }

  /** Sends AddPartitionsToTxn, as version 0 producers do. */
  add(...partitions: number[]): number {
    const topics = [{ name: "t", partitions }];
    const response = this.#cluster.ask(this.#cluster.coordinator, "AddPartitionsToTxn", {
      transactions: [{ ...this.#identity, transactionVersion: 0, verifyOnly: false, topics }],
    });
    const of = response.resultsByTransaction[0]?.topicResults[0];
    return of?.resultsByPartition[0]?.partitionErrorCode ?? -2;
  }

  /** Produces one record and returns the error code. */
  send(value: string, partition = 0): number {
    const baseSequence = this.#sequences.get(partition) ?? 0;
    const { producerId, producerEpoch, transactionVersion } = this;
    const records = newBatch({
      records: [{ timestamp: 1, key: null, value, headers: [] }],
      producerId,
      producerEpoch,
      baseSequence,
      isTransactional: true,
    });
    const leader = this.#cluster.leaderOf("t", partition);
    const response = this.#cluster.ask(leader, "Produce", {
      transactionalId: this.id,
      acks: -1,
      timeoutMs: 30_000,
      transactionVersion,
      topicData: [{ name: "t", partitionData: [{ index: partition, records }] }],
    });
    const errorCode = response.responses[0]?.partitionResponses[0]?.errorCode ?? -2;
    if (errorCode === 0) this.#sequences.set(partition, baseSequence + 1);
    return errorCode;
  }

  /** Sends EndTxn and returns the error code. Adopts the new epoch unless the response is `lost`. */
  end(committed: boolean, lost = false): number {
    const { coordinator } = this.#cluster;
    const response = this.#cluster.ask(coordinator, "EndTxn", { ...this.#identity, committed });
    if (response.producerId >= 0 && !lost) this.take(response.producerId, response.producerEpoch);
    return response.errorCode;
  }

  get state(): string {
    const { coordinator } = this.#cluster;
    const transactionalIds = [this.id];
    const response = this.#cluster.ask(coordinator, "DescribeTransactions", { transactionalIds });
    return response.transactionStates[0]?.transactionState ?? "";
  }

  /** Waits until the transaction is complete. */
  settle(): void {
    while (!this.state.startsWith("Complete")) this.#cluster.run(0.01);
  }
}
