/** Tests requests that our own client does not send: older API versions and common topic configs. */
import { Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import {
  CONFIG_APPEND,
  CONFIG_DELETE,
  CONFIG_SET,
  CONFIG_SUBTRACT,
} from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";
import { KafkaClient } from "../client/client.ts";
import type { TestCluster } from "./test-cluster.ts";
import { ask } from "./testing/version-client.ts";

const TOPIC = 2;

describe.each(["zookeeper", "kraft"] as const)("with %s", (mode) => {
  let cluster: TestCluster;
  let kafka: Kafka;
  let client: KafkaClient;

  beforeAll(async () => {
    const set = {
      "log.cleaner.backoff.ms": "200",
      "log.initial.task.delay.ms": "100",
      "log.retention.check.interval.ms": "200",
    };
    cluster = await startCluster({ mode, set });
    const brokers = cluster.bootstrapServers.split(",");
    kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
    client = new KafkaClient({ bootstrapServers: cluster.bootstrapServers });
  });

  afterAll(async () => {
    await client.close();
    await cluster.stop();
  });

  const server = (id: number) => cluster.bootstrapServers.split(",")[id - 1] as string;

  /** Creates a topic the way applications do. */
  async function create(topic: string, settings: { readonly [name: string]: string }) {
    const admin = kafka.admin();
    await admin.connect();
    const configEntries = Object.entries(settings).map(([name, value]) => ({ name, value }));
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }] });
    await admin.disconnect();
  }

  test("below version 4 a member joins with its first JoinGroup", async () => {
    const coordinator = await client.retrying(() => client.findCoordinator("old"));
    const join = {
      groupId: "old",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      protocolType: "consumer",
      protocols: [{ name: "range", metadata: "x" }],
    };
    const answer = await ask(server(coordinator), "JoinGroup", 2, join);
    expect(answer).toMatchObject({ errorCode: 0, generationId: 1, leader: answer.memberId });
    const newer = await ask(server(coordinator), "JoinGroup", 4, { ...join, groupId: "new" });
    expect(newer.errorCode).toBe(ErrorCode.MEMBER_ID_REQUIRED);
  });

  test("accepts, stores and describes common topic configs", async () => {
    const settings = {
      "compression.type": "zstd",
      "file.delete.delay.ms": "1000",
      "leader.replication.throttled.replicas": "*",
      "flush.messages": "9223372036854775807",
    };
    await create("settings", settings);
    const resources = [{ resourceType: TOPIC, resourceName: "settings", configurationKeys: null }];
    const { results } = await ask(server(1), "DescribeConfigs", 4, {
      resources,
      includeSynonyms: true,
    });
    const configs = results[0]?.configs ?? [];
    const own = configs.filter(({ configSource }) => configSource === 1);
    expect(Object.fromEntries(own.map(({ name, value }) => [name, value]))).toEqual(settings);
    expect(configs).toHaveLength(36);
    expect(configs.every(({ configType }) => configType > 0)).toBe(true);
    for (const [name, value] of [
      ["retention.ms", "-5"],
      ["compression.type", "rar"],
      ["no.such.setting", "1"],
    ] as const) {
      await expect(create("refused", { [name]: value })).rejects.toThrow();
    }
  });

  test("replaces configs as a whole, and appends to and subtracts from lists", async () => {
    await create("changed", { "retention.ms": "1000", "compression.type": "gzip" });
    const own = async () => {
      const resources = [{ resourceType: TOPIC, resourceName: "changed", configurationKeys: null }];
      const { results } = await ask(server(1), "DescribeConfigs", 4, { resources });
      const configs = results[0]?.configs.filter(({ configSource }) => configSource === 1) ?? [];
      return Object.fromEntries(configs.map(({ name, value }) => [name, value]));
    };
    const admin = kafka.admin();
    await admin.connect();
    const configEntries = [{ name: "segment.bytes", value: "1000" }];
    const resources = [{ type: TOPIC, name: "changed", configEntries }];
    await admin.alterConfigs({ validateOnly: false, resources });
    await admin.disconnect();
    await expect.poll(own).toEqual({ "segment.bytes": "1000" });

    const change = async (name: string, configOperation: number, value: string) => {
      const configs = [{ name, configOperation, value }];
      const answer = await client.controller("IncrementalAlterConfigs", {
        resources: [{ resourceType: TOPIC, resourceName: "changed", configs }],
      });
      return answer.responses[0]?.errorCode;
    };
    expect(await change("cleanup.policy", CONFIG_APPEND, "compact")).toBe(0);
    await expect.poll(own).toMatchObject({ "cleanup.policy": "delete,compact" });
    expect(await change("cleanup.policy", CONFIG_SUBTRACT, "delete")).toBe(0);
    await expect.poll(own).toMatchObject({ "cleanup.policy": "compact" });
    expect(await change("segment.bytes", CONFIG_APPEND, "1")).toBe(ErrorCode.INVALID_CONFIG);
  });

  test("reconfigures one or all brokers at runtime", async () => {
    const BROKER = 4;
    await create("by-brokers", {});
    const change = async (
      broker: number,
      resourceName: string,
      name: string,
      value: string | null,
    ) => {
      const configs = [
        { name, configOperation: value === null ? CONFIG_DELETE : CONFIG_SET, value },
      ];
      const resources = [{ resourceType: BROKER, resourceName, configs }];
      const { responses } = await ask(server(broker), "IncrementalAlterConfigs", 1, { resources });
      return responses[0];
    };
    const described = async (resourceType: number, resourceName: string, name: string) => {
      const resources = [{ resourceType, resourceName, configurationKeys: [name] }];
      const question = { resources, includeSynonyms: true };
      const { results } = await ask(server(1), "DescribeConfigs", 4, question);
      return results[0]?.configs[0];
    };
    expect(await change(2, "", "message.max.bytes", "500")).toMatchObject({ errorCode: 0 });
    const ofTopic = () => described(TOPIC, "by-brokers", "max.message.bytes");
    await expect.poll(ofTopic).toMatchObject({ value: "500", configSource: 3, configType: 3 });
    expect((await ofTopic())?.synonyms).toEqual([
      { name: "message.max.bytes", value: "500", source: 3 },
      { name: "message.max.bytes", value: "1048588", source: 5 },
    ]);
    const producer = kafka.producer({ retry: { retries: 0 } });
    await producer.connect();
    const send = () =>
      producer.send({ topic: "by-brokers", messages: [{ value: "x".repeat(1_000) }] });
    await expect.poll(() => send().catch(({ type }) => type)).toBe("MESSAGE_TOO_LARGE");
    await change(3, "", "message.max.bytes", null);
    await expect.poll(async () => (await ofTopic())?.value).toBe("1048588");
    await expect.poll(() => send().catch(({ type }) => type)).toHaveLength(1);
    await producer.disconnect();

    const admin = kafka.admin();
    await admin.connect();
    const configEntries = [{ name: "log.cleaner.threads", value: "2" }];
    await admin.alterConfigs({
      validateOnly: false,
      resources: [{ type: BROKER, name: "1", configEntries }],
    });
    await admin.disconnect();
    const own = () => described(BROKER, "1", "log.cleaner.threads");
    await expect.poll(own).toMatchObject({ value: "2", configSource: 2 });
    const isKRaft = mode === "kraft";
    expect(await described(BROKER, "1", "advertised.listeners")).toMatchObject({
      configSource: isKRaft ? 4 : 5,
      readOnly: isKRaft,
    });

    const refused = { errorCode: ErrorCode.INVALID_REQUEST };
    expect(await change(1, "2", "message.max.bytes", "500")).toMatchObject(refused);
    expect(await change(1, "1", "num.partitions", "5")).toMatchObject(refused);
  });

  test("supports the earliest versions of the offset requests", async () => {
    await create("first", {});
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: "first", messages: [{ value: "x" }, { value: "y" }] });
    await producer.disconnect();
    const { leaderId = 0 } = (await client.metadata(["first"])).topics[0]?.partitions[0] ?? {};
    const partitions = [{ partitionIndex: 0, timestamp: -1, maxNumOffsets: 1 }];
    const topics = [{ name: "first", partitions }];
    const ends = await ask(server(leaderId), "ListOffsets", 0, { replicaId: -1, topics });
    expect(ends.topics[0]?.partitions[0]?.oldStyleOffsets).toEqual([2]);

    const coordinator = server(await client.retrying(() => client.findCoordinator("first")));
    const asked = { groupId: "first", topics: [{ name: "first", partitionIndexes: [0] }] };
    const fetched = async () =>
      (await ask(coordinator, "OffsetFetch", 0, asked)).topics[0]?.partitions[0];
    const nothing = { committedOffset: -1, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
    expect(await fetched()).toMatchObject(nothing);
    const places = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: "here" }];
    const commit = { groupId: "first", topics: [{ name: "first", partitions: places }] };
    const done = await ask(coordinator, "OffsetCommit", 0, commit);
    expect(done.topics[0]?.partitions[0]?.errorCode).toBe(0);
    expect(await fetched()).toMatchObject({ committedOffset: 1, metadata: "here", errorCode: 0 });
  });

  test("describes a broker's log directories", async () => {
    await create("sized", {});
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: "sized", messages: [{ value: "x".repeat(1_000) }] });
    await producer.disconnect();
    const { leaderId = 0 } = (await client.metadata(["sized"])).topics[0]?.partitions[0] ?? {};
    const asked = { topics: [{ topic: "sized", partitions: [0] }] };
    const { results } = await ask(server(leaderId), "DescribeLogDirs", 4, asked);
    expect(results).toMatchObject([{ errorCode: 0, logDir: "/logs", topics: [{ name: "sized" }] }]);
    expect(results[0]?.topics[0]?.partitions[0]?.partitionSize).toBeGreaterThan(1_000);
    const all = await ask(server(leaderId), "DescribeLogDirs", 1, { topics: null });
    expect(all.results[0]?.topics.length).toBeGreaterThan(1);
    const placed = async (path: string, partition: number) => {
      const dirs = [{ path, topics: [{ name: "sized", partitions: [partition] }] }];
      const answer = await ask(server(leaderId), "AlterReplicaLogDirs", 2, { dirs });
      return answer.results[0]?.partitions[0]?.errorCode;
    };
    expect(await placed("/logs", 0)).toBe(ErrorCode.NONE);
    expect(await placed("/logs", 7)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(await placed("/elsewhere", 0)).toBe(ErrorCode.LOG_DIR_NOT_FOUND);
  });

  test("followers also describe a partition's producers", async () => {
    await create("hanging", {});
    const topics = [{ name: "hanging", partitionIndexes: [0] }];
    for (const id of [1, 2, 3]) {
      await expect
        .poll(() => ask(server(id), "DescribeProducers", 0, { topics }), { timeout: 30_000 })
        .toMatchObject({ topics: [{ partitions: [{ errorCode: ErrorCode.NONE }] }] });
    }
  });

  test("lists groups by type", async () => {
    const coordinator = await client.retrying(() => client.findCoordinator("typed"));
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: "" }];
    const commit = {
      groupId: "typed",
      generationIdOrMemberEpoch: -1,
      topics: [{ name: "sized", partitions }],
    };
    await client.coordinator("typed", "OffsetCommit", commit);
    const listed = async (typesFilter: readonly string[]) => {
      const answer = await ask(server(coordinator), "ListGroups", 5, { typesFilter });
      return answer.groups.some(({ groupId }) => groupId === "typed");
    };
    expect([await listed([]), await listed(["Classic"])]).toEqual([true, true]);
    expect([await listed(["consumer"]), await listed(["share"])]).toEqual([false, false]);
  });

  test("a fenced producer gets the error code for its version", async () => {
    const find = () => client.any("FindCoordinator", { keyType: 1, coordinatorKeys: ["tx"] });
    await expect.poll(async () => (await find()).coordinators[0]?.errorCode).toBe(0);
    const coordinator = server((await find()).coordinators[0]?.nodeId ?? 1);
    const init = { transactionalId: "tx", transactionTimeoutMs: 10_000 };
    const start = () => ask(coordinator, "InitProducerId", 1, init);
    await expect.poll(async () => (await start()).errorCode, { timeout: 10_000 }).toBe(0);
    const { producerId, producerEpoch } = await start();
    const end = (version: number) =>
      ask(coordinator, "EndTxn", version, {
        transactionalId: "tx",
        producerId,
        producerEpoch: producerEpoch - 1,
        committed: true,
      });
    expect((await end(1)).errorCode).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
    expect((await end(2)).errorCode).toBe(ErrorCode.PRODUCER_FENCED);
  });

  test("advertises features with a minimum of 0 only to clients that accept them", async () => {
    const features = async (version: number) => {
      const { supportedFeatures } = await ask(server(1), "ApiVersions", version, {});
      return supportedFeatures.map(({ name }) => name);
    };
    const newest = mode === "kraft" ? ["kraft.version", "metadata.version"] : [];
    expect(await features(4)).toEqual(newest);
    expect(await features(3)).toEqual(newest.slice(1));
  });

  test("brokers use the current date for append time, timestamp limits and retention", async () => {
    const producer = kafka.producer();
    await producer.connect();
    const log = { "message.timestamp.type": "LogAppendTime" };
    await create("stamped", log);
    const [sent] = await producer.send({ topic: "stamped", messages: [{ value: "x" }] });
    expect(Math.abs(Number(sent?.logAppendTime) - Date.now())).toBeLessThan(60_000);

    await create("limited", { "message.timestamp.after.max.ms": "3600000" });
    await producer.send({ topic: "limited", messages: [{ value: "x" }] });
    const timestamp = `${Date.now() + 7_200_000}`;
    const tooNew = { topic: "limited", messages: [{ value: "x", timestamp }] };
    await expect(producer.send(tooNew)).rejects.toThrow();

    await create("short", { "retention.ms": "500" });
    await producer.send({ topic: "short", messages: [{ value: "x" }] });
    await producer.disconnect();
    const admin = kafka.admin();
    await admin.connect();
    const low = async () => (await admin.fetchTopicOffsets("short"))[0]?.low;
    await expect.poll(low, { timeout: 20_000 }).toBe("1");
    await admin.disconnect();
  });

  test("a compacted topic reports which records have no key", async () => {
    await create("keyed", { "cleanup.policy": "compact" });
    const { partitions = [] } = (await client.metadata(["keyed"])).topics[0] ?? {};
    const records = ["a", null, "b", null].map((key) => {
      return { key, value: "x", timestamp: Date.now(), headers: [] };
    });
    const partitionData = [{ index: 0, records: writeBatches([newBatch({ records })]) }];
    const topicData = [{ name: "keyed", partitionData }];
    const asked = { acks: -1, timeoutMs: 5_000, topicData };
    const answer = await ask(server(partitions[0]?.leaderId ?? 1), "Produce", 9, asked);
    const told = answer.responses[0]?.partitionResponses[0];
    expect(told?.errorCode).toBe(ErrorCode.INVALID_RECORD);
    expect(told?.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([1, 3]);
  });

  test("consumers skip batches emptied by compaction", { timeout: 60_000 }, async () => {
    await create("compacted", { "cleanup.policy": "compact", "segment.bytes": "200" });
    const producer = kafka.producer();
    await producer.connect();
    const send = (key: string) =>
      producer.send({ topic: "compacted", messages: [{ key, value: "x" }] });
    for (let i = 0; i < 12; i++) await send("same");
    await send("end");
    await producer.disconnect();
    const fetched = async () => {
      const { partitions = [] } = (await client.metadata(["compacted"])).topics[0] ?? {};
      const topics = [
        { topic: "compacted", partitions: [{ partition: 0, partitionMaxBytes: 1_000_000 }] },
      ];
      const leader = server(partitions[0]?.leaderId ?? 1);
      const answer = await ask(leader, "Fetch", 11, { maxBytes: 1_000_000, topics });
      return answer.responses[0]?.partitions[0]?.records ?? new Uint8Array(0);
    };
    // The first remaining batch contains a record.
    const first = async () => Buffer.from(await fetched()).subarray(0, 61);
    await expect
      .poll(async () => (await first()).readBigInt64BE(0) > 0n, { timeout: 20_000 })
      .toBe(true);
    expect((await first()).readInt32BE(57)).toBeGreaterThan(0);
    const consumer = kafka.consumer({ groupId: "compacted" });
    const keys: string[] = [];
    await consumer.connect();
    await consumer.subscribe({ topic: "compacted", fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void keys.push(`${message.key}`) });
    await expect.poll(() => keys.at(-1), { timeout: 20_000 }).toBe("end");
    await consumer.disconnect();
  });
});

test("AlterConfigs configures a Kafka 4 broker except for min.insync.replicas", async () => {
  const cluster = await startCluster({ set: { kafka: "4.4" } });
  const [server = ""] = cluster.bootstrapServers.split(",");
  const alter = async (name: string, value: string) => {
    const resources = [{ resourceType: 4, resourceName: "1", configs: [{ name, value }] }];
    return (await ask(server, "AlterConfigs", 1, { resources })).responses[0]?.errorCode;
  };
  try {
    expect(await alter("log.retention.ms", "9000000")).toBe(ErrorCode.NONE);
    expect(await alter("min.insync.replicas", "2")).toBe(ErrorCode.INVALID_CONFIG);
  } finally {
    await cluster.stop();
  }
});
