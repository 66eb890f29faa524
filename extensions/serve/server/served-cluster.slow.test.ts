/** Tests an unmodified third-party client against a served cluster. */
import { type Consumer, Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseSource, recordedTrial } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../../src/analysis/replay/failure-file.ts";
import { MODES } from "../../../src/scenario/cluster/mode.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { serveControl } from "./control.ts";
import { DEVELOPMENT } from "./development.ts";
import { readFaultText } from "./fault-text.ts";
import { readRefusal } from "./refusal-text.ts";
import { ServedCluster } from "./served-cluster.ts";

/** Short session timeouts in both modes, so that a killed leader is replaced quickly. */
const SETTINGS = {
  zookeeper: { "zookeeper.session.timeout.ms": "1500" },
  kraft: { "broker.session.timeout.ms": "1500", "broker.heartbeat.interval.ms": "300" },
} as const;

/** Reads `count` values in arrival order. */
async function read(consumer: Consumer, count: number): Promise<string[]> {
  const values: string[] = [];
  await new Promise<void>((done) => {
    void consumer.run({
      eachMessage: async ({ message }) => {
        values.push(`${message.value}`);
        if (values.length === count) done();
      },
    });
  });
  return values;
}

describe.each(MODES)("with %s", (mode) => {
  let cluster: ServedCluster;
  let kafka: Kafka;

  beforeAll(async () => {
    const settings = Object.entries({ mode, ...SETTINGS[mode] });
    const changes = settings.map(([key, value]) => ({ key, value }));
    const scenario = resolveScenario(parseSource(DEVELOPMENT), "1", changes);
    cluster = await ServedCluster.start({ scenario, seed: "1", host: "127.0.0.1", port: 0 });
    const brokers = cluster.bootstrapServers.split(",");
    kafka = new Kafka({ clientId: "test", brokers, logLevel: logLevel.NOTHING });
  });

  afterAll(() => cluster.close());

  test("kafkajs creates a topic, produces and consumes in a group through a leader failure", async () => {
    const admin = kafka.admin();
    await admin.connect();
    await admin.createTopics({ topics: [{ topic: "orders", numPartitions: 1 }] });
    const producer = kafka.producer();
    await producer.connect();
    const send = (value: string) =>
      producer.send({ topic: "orders", messages: [{ key: "k", value, headers: { h: "1" } }] });
    await send("before");
    cluster.inject(readFaultText("kill leader(orders-0)", "5s"));
    await send("after");
    await producer.disconnect();

    const consumer = kafka.consumer({ groupId: "billing" });
    await consumer.connect();
    await consumer.subscribe({ topic: "orders", fromBeginning: true });
    expect(await read(consumer, 2)).toEqual(["before", "after"]);
    await consumer.disconnect();
    const [offsets] = await admin.fetchOffsets({ groupId: "billing", topics: ["orders"] });
    expect(offsets?.partitions[0]?.offset).toBe("2");
    await admin.disconnect();
  });

  test("the cluster reports an ID, live brokers and one of them as controller", async () => {
    const admin = kafka.admin();
    await admin.connect();
    const { brokers, controller, clusterId } = await admin.describeCluster();
    expect(brokers.map(({ nodeId }) => nodeId)).toContain(controller);
    expect(clusterId).toBe("kafka-trial-1");
    await admin.disconnect();
  });
});

test("replays the recorded client traffic exactly, without the clients", async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "2");
  const where = { host: "127.0.0.1", advertisedHost: "localhost", port: 0 };
  const served = await ServedCluster.start({ scenario, seed: "2", ...where });
  const brokers = served.bootstrapServers.split(",");
  expect(brokers[0]).toMatch(/^localhost:\d+$/);
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: "t", messages: [{ value: "1" }] });
  served.inject(readFaultText("pause b2", "1s"));
  served.refuse(readRefusal("produce", "NOT_ENOUGH_REPLICAS"));
  await producer.send({ topic: "t", messages: [{ value: "1" }] });
  await producer.disconnect();
  const result = await served.finish();
  // A record that the client sent twice appears twice, which is not a violation.
  expect([result.verdict, result.violations]).toEqual(["held", []]);
  const text = formatFailureFile(failureFile(result, { version: "0", build: "test" }));
  const again = runTrial(recordedTrial(parseFailureFile(text, "served.json")));
  expect(result.inputs?.length).toBeGreaterThan(5);
  // The replay uses the same start date as the served run.
  expect(again.startDate).toBe(result.startDate);
  expect(result.startDate).toBeGreaterThan(Date.now() - 3_600_000);
  expect([again.fingerprint, again.events]).toEqual([result.fingerprint, result.events]);
});

test("the control port accepts programs and rejects web pages", async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "3");
  const cluster = await ServedCluster.start({ scenario, seed: "3", host: "127.0.0.1", port: 0 });
  const control = await serveControl(cluster, "127.0.0.1", 0);
  const { port } = control.address() as { port: number };
  const ask = (init: RequestInit) => fetch(`http://127.0.0.1:${port}/faults`, init);
  const fault = JSON.stringify({ latency: "b1", delay: "1ms", for: "1ms" });
  expect((await ask({ method: "POST", body: fault, headers: { origin: "http://a" } })).status).toBe(
    403,
  );
  const wrong = await ask({ method: "POST", body: '{"kil":"b1"}' });
  const { error } = (await wrong.json()) as { error: string };
  expect([wrong.status, error]).toEqual([400, expect.stringContaining("kill")]);
  control.close();
  await cluster.close();
});

test("reports the verdict and record count even past the recording limit", async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "1");
  const options = { scenario, seed: "1", host: "127.0.0.1", port: 0, mostRecorded: 50_000 };
  const served = await ServedCluster.start(options);
  const brokers = served.bootstrapServers.split(",");
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: "large", messages: [{ value: "x" }] });
  expect(served.isRecorded).toBe(true);
  await producer.send({ topic: "large", messages: [{ value: "x".repeat(60_000) }] });
  await producer.disconnect();
  expect(served.isRecorded).toBe(false);
  expect(await served.finish()).toMatchObject({ verdict: "held", counts: { acknowledged: 2 } });
});

test("with a separate SASL listener, advertises the listener that the client used", async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "1");
  const users = new Map([["app", "secret"]]);
  const served = await ServedCluster.start({
    scenario,
    seed: "1",
    host: "127.0.0.1",
    port: [0, 0],
    saslPort: 0,
    users,
  });
  const advertised = async (servers: string, login = {}) => {
    const options = {
      brokers: servers.split(","),
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    };
    const admin = new Kafka({ ...options, ...login }).admin();
    await admin.connect();
    const { brokers } = await admin.describeCluster().finally(() => admin.disconnect());
    return brokers
      .sort((a, b) => a.nodeId - b.nodeId)
      .map(({ host, port }) => `${host}:${port}`)
      .join();
  };
  const sasl = { mechanism: "scram-sha-256", username: "app", password: "secret" };
  try {
    expect(await advertised(served.bootstrapServers)).toBe(served.bootstrapServers);
    expect(await advertised(served.saslServers, { sasl })).toBe(served.saslServers);
    await expect(advertised(served.saslServers)).rejects.toThrow(/Closed connection/);
  } finally {
    await served.close();
  }
});
