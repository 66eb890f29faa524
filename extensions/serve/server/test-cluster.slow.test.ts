/** Tests the `startCluster` API. */
import { Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import { readSettingsFile } from "../../settings-files/settings-file.ts";
import { developmentSettings } from "./development.ts";
import type { TestCluster } from "./test-cluster.ts";

let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await startCluster();
  const brokers = cluster.bootstrapServers.split(",");
  kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
});

afterAll(async () => {
  await cluster.stop();
});

test("a group resumes from its offsets after the coordinator moves", async () => {
  const producer = kafka.producer();
  await producer.connect();
  const consumer = kafka.consumer({ groupId: "billing", heartbeatInterval: 300 });
  await consumer.connect();
  const seen: string[] = [];
  await producer.send({ topic: "orders", messages: [{ value: "1" }] });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      seen.push(`${message.value}`);
    },
  });
  await expect.poll(() => seen, { timeout: 30_000 }).toEqual(["1"]);

  const admin = kafka.admin();
  await admin.connect();
  const first = await cluster.moveCoordinator("billing");
  const second = await cluster.moveCoordinator("billing");
  expect(second).not.toBe(first);
  await producer.send({ topic: "orders", messages: [{ value: "2" }] });
  await expect.poll(() => seen, { timeout: 30_000 }).toEqual(["1", "2"]);
  await consumer.disconnect();
  const [offsets] = await admin.fetchOffsets({ groupId: "billing", topics: ["orders"] });
  expect(offsets?.partitions[0]?.offset).toBe("2");
  await Promise.all([admin.disconnect(), producer.disconnect()]);
});

test("delays one request and lengthens round trips", async () => {
  const producer = kafka.producer();
  await producer.connect();
  const took = async () => {
    const from = performance.now();
    await producer.send({ topic: "slow", messages: [{ value: "x" }] });
    return performance.now() - from;
  };
  await took();
  cluster.hold("Produce", "400ms");
  expect(await took()).toBeGreaterThan(390);
  cluster.roundTrip("300ms", "5s");
  expect(await took()).toBeGreaterThan(290);
  await producer.disconnect();
});

test("a KRaft cluster has controllers to target but no ZooKeeper nodes", async () => {
  const other = await startCluster({ mode: "kraft" });
  expect(() => other.kill("zk1")).toThrow(/^no node "zk1" in this cluster/);
  other.kill("zk-leader", "100ms");
  await expect.poll(() => other.controller, { timeout: 10_000 }).toBe("ctl1");
  expect((await other.stop()).verdict).toBe("held");
});

test("a single-broker cluster supports groups and topic auto-creation", async () => {
  const single = await startCluster({ set: { brokers: "1", firstBroker: "0" } });
  const brokers = single.bootstrapServers.split(",");
  const one = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const producer = one.producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "1" }] });
  expect(single.leader("orders", 0)).toBe("b0");
  const consumer = one.consumer({ groupId: "billing" });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const seen: string[] = [];
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(`${message.value}`) });
  await expect.poll(() => seen, { timeout: 30_000 }).toEqual(["1"]);
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
  const { verdict, counts } = await single.stop();
  expect([verdict, counts.acknowledged]).toEqual(["held", 1]);
});

test("a served cluster takes its broker IDs from the config files", () => {
  const read = (text: string) =>
    developmentSettings(
      [],
      readSettingsFile(text, ".env").pools.flatMap(({ id }) => id ?? []),
    );
  const first = { key: "cluster.firstBroker", value: "0" };
  expect(read("KAFKA_BROKER_ID=0\nKAFKA_NUM_PARTITIONS=3")).toContainEqual(first);
  expect(read("KAFKA_NUM_PARTITIONS=3")).not.toContainEqual(first);
});
