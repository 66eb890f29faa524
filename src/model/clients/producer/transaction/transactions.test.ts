/** Tests the transactional producer and transaction admin calls in a simulated cluster. */
import { expect, test } from "vitest";
import type { Flow, ProcessContext } from "../../../../sim/index.ts";
import type { BrokerConfig } from "../../../kafka/config.ts";
import { TestCluster } from "../../../kafka/testing/test-cluster.ts";
import { createAdmin } from "../../admin/admin.ts";
import { type Consumer, KafkaClientError, type Producer } from "../../api.ts";
import type { ProducerConfig } from "../../config.ts";
import { createConsumer } from "../../consumer/consumer.ts";
import { stringDeserializer, stringSerializer } from "../../serializers.ts";
import { createProducer } from "../producer.ts";

const PARTITION = { topic: "t", partition: 0 };
const GROUP = { groupId: "g", generation: -1, memberId: "", groupInstanceId: null };

class Clients extends TestCluster {
  #count = 0;

  constructor(transactionVersion = 0, config: Partial<BrokerConfig> = {}) {
    super({
      config: {
        "transaction.state.log.num.partitions": 1,
        "offsets.topic.num.partitions": 1,
        "transaction.version": transactionVersion,
        ...config,
      },
    });
    this.boot();
    this.createTopic({ name: "t", numPartitions: 2, replicationFactor: 3 });
  }

  get addresses() {
    const { brokers } = this;
    return { nodeOf: (id: number) => brokers[id - 1]?.id, bootstrap: brokers.map(({ id }) => id) };
  }

  /** Runs `main` to completion on its own node. */
  client<T>(main: (context: ProcessContext) => Flow<T>): T {
    let result: { readonly value: T } | null = null;
    const factory = (context: ProcessContext) => {
      context.spawn(
        "client",
        (function* (): Flow<void> {
          result = { value: yield* main(context) };
        })(),
      );
      return {};
    };
    const name = `client${this.#count++}`;
    this.world.start(this.world.addNode({ name, group: "client", factory }));
    this.until(() => result !== null, 200);
    return (result as unknown as { readonly value: T }).value;
  }

  producer(
    context: ProcessContext,
    config: Partial<ProducerConfig> = {},
  ): Producer<string, string> {
    return createProducer({
      context,
      clientId: "p",
      addresses: this.addresses,
      config: { "transactional.id": "x", ...config },
      keySerializer: stringSerializer,
      valueSerializer: stringSerializer,
    });
  }

  consumer(context: ProcessContext, group = ""): Consumer<string | null, string | null> {
    return createConsumer<string | null, string | null>({
      context,
      clientId: "c",
      addresses: this.addresses,
      config: {
        "auto.offset.reset": "earliest",
        "isolation.level": "read_committed",
        "group.id": group,
        "enable.auto.commit": false,
      },
      keyDeserializer: stringDeserializer,
      valueDeserializer: stringDeserializer,
    });
  }
}

/** The code of the error that a flow throws, or null. */
function* codeOf(flow: Flow<unknown>): Flow<string | null> {
  try {
    yield* flow;
    return null;
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return error.code;
  }
}

test.each([0, 2])(
  "[TXN-60] [TXN-62] [TXN-63] a transaction's records and offsets commit atomically: version %i",
  (version) => {
    const cluster = new Clients(version);
    // The test commits offsets that it has not read, and then seeks back.
    cluster.allow("CommitsFollowReading");
    const seen = cluster.client(function* (context) {
      const producer = cluster.producer(context);
      const consumer = cluster.consumer(context, "g");
      yield* producer.initTransactions();
      const committed: (number | null)[] = [];
      const offset = { ...PARTITION, leaderEpoch: -1, metadata: "" };
      for (const [value, next, commits] of [
        ["a", 5, false],
        ["b", 7, true],
      ] as const) {
        producer.beginTransaction();
        producer.send({ ...PARTITION, key: "k", value });
        yield* producer.sendOffsetsToTransaction([{ ...offset, offset: next }], GROUP);
        if (commits) yield* producer.commitTransaction();
        else yield* producer.abortTransaction();
        const [found] = yield* consumer.committed([PARTITION]);
        committed.push(found?.offset ?? null);
      }
      consumer.assign([PARTITION]);
      consumer.seekToBeginning([PARTITION]);
      const values: (string | null)[] = [];
      while (values.length === 0) {
        for (const { value } of yield* consumer.poll(1_000)) values.push(value);
      }
      return { committed, values };
    });
    expect(seen).toEqual({ committed: [null, 7], values: ["b"] });
  },
);

test.each([0, 2])(
  "[TXN-61] [TXN-65] a producer is fenced when another takes its transactional id: version %i",
  (version) => {
    const cluster = new Clients(version);
    const codes = cluster.client(function* (context) {
      const [old, young] = [cluster.producer(context), cluster.producer(context)];
      const early = yield* codeOf(old.commitTransaction());
      yield* old.initTransactions();
      old.beginTransaction();
      old.send({ ...PARTITION, key: "k", value: "zombie" });
      yield* old.flush();
      yield* young.initTransactions();
      const commit = yield* codeOf(old.commitTransaction());
      const abort = yield* codeOf(old.abortTransaction());
      young.beginTransaction();
      young.send({ ...PARTITION, key: "k", value: "young" });
      return [early, commit, abort, yield* codeOf(young.commitTransaction())];
    });
    expect(codes).toEqual(["INVALID_STATE", "PRODUCER_FENCED", "PRODUCER_FENCED", null]);
  },
);

test.each([0, 2])(
  "[TXN-61] [TXN-66] a failed record forces an abort, and the next transaction succeeds: version %i",
  (version) => {
    const cluster = new Clients(version);
    const codes = cluster.client(function* (context) {
      const producer = cluster.producer(context, { "max.request.size": 2_000_000 });
      yield* producer.initTransactions();
      producer.beginTransaction();
      producer.send({ ...PARTITION, key: "k", value: "x".repeat(1_500_000) });
      const commit = yield* codeOf(producer.commitTransaction());
      const abort = yield* codeOf(producer.abortTransaction());
      producer.beginTransaction();
      producer.send({ ...PARTITION, key: "k", value: "small" });
      return [commit, abort, yield* codeOf(producer.commitTransaction())];
    });
    expect(codes).toEqual(["MESSAGE_TOO_LARGE", null, null]);
  },
);

test("[TXN-40] an administrator finds and aborts a hanging transaction", () => {
  const cluster = new Clients();
  const seen = cluster.client(function* (context) {
    const producer = cluster.producer(context);
    const admin = createAdmin({ context, clientId: "a", addresses: cluster.addresses, config: {} });
    yield* producer.initTransactions();
    producer.beginTransaction();
    producer.send({ ...PARTITION, key: "k", value: "open" });
    yield* producer.flush();
    const [listed] = yield* admin.transactions.list();
    const { state, partitions } = yield* admin.transactions.describe("x");
    const [open] = yield* admin.transactions.producers(PARTITION);
    if (open === undefined) throw new Error("no active producer");
    yield* admin.transactions.abort(PARTITION, open);
    const [ended] = yield* admin.transactions.producers(PARTITION);
    const unknown = yield* codeOf(admin.transactions.describe("nobody"));
    const starts = [open.currentTxnStartOffset, ended?.currentTxnStartOffset];
    return { listed: listed?.transactionalId, state, partitions, starts, unknown };
  });
  expect(seen).toEqual({
    listed: "x",
    state: "Ongoing",
    partitions: [PARTITION],
    starts: [0, -1],
    unknown: "TRANSACTIONAL_ID_NOT_FOUND",
  });
});

test("a graceful close sends buffered records and aborts the open transaction", () => {
  const cluster = new Clients();
  const offset = cluster.client(function* (context) {
    const producer = cluster.producer(context, { "linger.ms": 10_000 });
    yield* producer.initTransactions();
    producer.beginTransaction();
    const sent = producer.send({ ...PARTITION, key: null, value: "a" });
    yield* producer.leave();
    return sent.value?.offset;
  });
  expect(offset).toBe(0);
  expect(cluster.of("TransactionChanged").map(({ to }) => to)).toContain("PrepareAbort");
});

test("[TXN-61] a producer whose ID has expired fails its commit, aborts, and continues with a new ID", () => {
  const cluster = new Clients(0, {
    "transactional.id.expiration.ms": 1_000,
    "transaction.remove.expired.transaction.cleanup.interval.ms": 1_000,
  });
  const codes = cluster.client(function* (context) {
    const producer = cluster.producer(context);
    const commit = () => {
      producer.beginTransaction();
      producer.send({ ...PARTITION, key: "k", value: "a" });
      return codeOf(producer.commitTransaction());
    };
    yield* producer.initTransactions();
    const first = yield* commit();
    yield* context.sleep(5_000_000);
    return [first, yield* commit(), yield* codeOf(producer.abortTransaction()), yield* commit()];
  });
  expect(codes).toEqual([null, "INVALID_PRODUCER_ID_MAPPING", null, null]);
});
