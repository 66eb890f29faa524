/** Tests an unmodified third-party transactional producer against a served cluster. */
import { Kafka, logLevel } from "kafkajs";
import { expect, test } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { DEVELOPMENT } from "./development.ts";
import { ServedCluster } from "./served-cluster.ts";

test("kafkajs commits and aborts, and its consumer reads only committed records", async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "1");
  const cluster = await ServedCluster.start({ scenario, seed: "1", host: "127.0.0.1", port: 0 });
  const brokers = cluster.bootstrapServers.split(",");
  const kafka = new Kafka({ clientId: "test", brokers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "accounts", numPartitions: 1 }] });
  await admin.disconnect();

  const producer = kafka.producer({
    transactionalId: "x",
    idempotent: true,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  for (const [value, commits] of [
    ["aborted", false],
    ["committed", true],
  ] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: "accounts", messages: [{ value }] });
    const partitions = [{ partition: 0, offset: commits ? "7" : "5" }];
    const topics = [{ topic: "accounts", partitions }];
    await transaction.sendOffsets({ consumerGroupId: "billing", topics });
    await (commits ? transaction.commit() : transaction.abort());
  }
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: "readers", readUncommitted: false });
  await consumer.connect();
  await consumer.subscribe({ topic: "accounts", fromBeginning: true });
  const first = await new Promise<string>((done) => {
    void consumer.run({ eachMessage: async ({ message }) => done(`${message.value}`) });
  });
  expect(first).toBe("committed");
  await consumer.disconnect();

  await admin.connect();
  const [offsets] = await admin.fetchOffsets({ groupId: "billing", topics: ["accounts"] });
  expect(offsets?.partitions[0]?.offset).toBe("7");
  await admin.disconnect();
  const { phases } = await cluster.finish();
  const { name, from = 0, to = 0 } = phases.at(-1) ?? {};
  // The final reader skips transaction markers instead of waiting for records after them.
  expect([name, to - from < 10 * SECOND]).toEqual(["final reads", true]);
});
