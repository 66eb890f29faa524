/** A cluster that cannot work as configured is expected or rejected, and the setting is named. */
import { describe, expect, test } from "vitest";
import { headlineOf } from "../analysis/summary/headline.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial, Trial } from "./trial.ts";

function resolved(fields: object) {
  const base = { name: "x", description: "x", timeouts: "fast", duration: "2s", converge: "30s" };
  const text = JSON.stringify({ ...base, topics: [{ name: "a" }], ...fields });
  return resolveScenario(parseScenarioFile(text, "x.yaml"), "1");
}

function run(fields: object) {
  const result = runTrial({ scenario: resolved(fields), seed: "1" });
  return { ...result, headline: headlineOf(result) };
}

const RECORDS = { producers: [{ rate: 3 }] };
const GROUP = { ...RECORDS, consumers: [{ group: "g" }] };
const TRANSFERS = { transfers: { count: 1 } };
const STREAMS = {
  topics: [{ name: "a" }, { name: "b" }],
  producers: [{ rate: 3, topics: ["a"] }],
  streams: { count: 1, from: "a", to: "b", config: { "processing.guarantee": "exactly_once_v2" } },
};
const ONE_OFFSETS_REPLICA = { "min.insync.replicas": 2, "offsets.topic.replication.factor": 1 };

describe.each(["3.9", "4.4"])("on Kafka %s", (kafka) => {
  test.each([
    ["offsets.topic.replication.factor", 4, STREAMS],
    ["transaction.state.log.replication.factor", 4, TRANSFERS],
    ["transaction.state.log.replication.factor", 4, STREAMS],
    ["transaction.max.timeout.ms", 100, TRANSFERS],
    ["transaction.max.timeout.ms", 100, STREAMS],
    ["group.min.session.timeout.ms", 100_000, STREAMS],
  ])("%s=%i is expected, and named", (key, value, workload) => {
    const others = {
      topics: [{ name: "a" }, { name: "b" }],
      producers: [{ rate: 3, topics: ["a"] }],
    };
    const scenario = resolved({
      kafka,
      cluster: { config: { [key]: value } },
      ...others,
      ...workload,
    });
    const result = runTrial({ scenario, seed: "1" });
    expect([result.status, headlineOf(result)]).toEqual(["expected", expect.stringContaining(key)]);
  });

  test.each([
    ["offsets.topic.replication.factor", 4],
    ["group.min.session.timeout.ms", 100_000],
  ])("%s=%i is rejected at once for a group", (key, value) => {
    expect(() => resolved({ kafka, cluster: { config: { [key]: value } }, ...GROUP })).toThrow(key);
  });

  test.each([
    ["max.message.bytes=20", { ...RECORDS, cluster: { config: { "message.max.bytes": 20 } } }],
    ["buffer.memory=16383", { producers: [{ rate: 3, config: { "buffer.memory": 16_383 } }] }],
    ["max.request.size=10", { producers: [{ rate: 3, config: { "max.request.size": 10 } }] }],
    [
      "cleanup.policy=compact",
      {
        topics: [{ name: "a", config: { "cleanup.policy": "compact" } }],
        producers: [{ keys: 0 }],
      },
    ],
  ])("%s is expected to reject every record", (setting, fields) => {
    const { status, headline } = run({ kafka, ...fields });
    expect([status, headline]).toEqual(["expected", expect.stringContaining(setting)]);
  });

  test("a buffer of one batch does no harm", () => {
    const producers = [{ rate: 3, config: { "buffer.memory": 16_384 } }];
    expect(run({ kafka, producers }).status).toBe("passed");
  });

  test("a group whose metadata is too large is expected to stall", () => {
    const cluster = { config: { "message.max.bytes": 300 } };
    const consumers = [{ group: "g", count: 3 }];
    const { status, headline } = run({ kafka, cluster, ...RECORDS, consumers, converge: "10s" });
    expect([status, headline]).toEqual(["expected", expect.stringContaining("message.max.bytes")]);
  });

  test("fewer replicas than min.insync.replicas do no harm", () => {
    expect(run({ kafka, cluster: { config: ONE_OFFSETS_REPLICA }, ...GROUP }).status).toBe(
      "passed",
    );
  });

  test("the only broker losing power is not a Kafka bug", () => {
    const { status, outcome, outside } = run({
      kafka,
      duration: "6s",
      cluster: { brokers: 1, controllers: 1, combined: true },
      topics: [{ name: "a", replicationFactor: 1 }],
      ...RECORDS,
      faults: [{ "power-off": "b1", at: "2s", for: "1s", unsynced: "lost" }],
    });
    expect(outcome.lost).toBeGreaterThan(0);
    expect([status, outside.filter(({ bug }) => bug)]).toEqual(["expected", []]);
  });
});

describe("before Kafka 3.7, fewer replicas than min.insync.replicas", () => {
  const kafka = "3.6";
  const cluster = { config: { "min.insync.replicas": 2 } };
  const single = { name: "single", replicationFactor: 1 };

  test.each([
    ["the offsets topic", { cluster: { config: ONE_OFFSETS_REPLICA }, ...GROUP }],
    ["the only topic", { cluster, topics: [single], ...RECORDS }],
    ["one of two topics", { cluster, topics: [{ name: "a" }, single], ...RECORDS }],
    ["the topic of transactions", { cluster, topics: [single], ...TRANSFERS }],
  ])("are expected to block %s", (_, fields) => {
    const { status, headline } = run({ kafka, ...fields });
    expect([status, headline]).toEqual([
      "expected",
      expect.stringContaining("min.insync.replicas=2"),
    ]);
  });

  test("do not affect acks=1", () => {
    const producers = [{ rate: 3, config: { acks: 1 } }];
    expect(run({ kafka, cluster, topics: [single], producers }).status).toBe("passed");
  });

  test("are named for the transaction log", () => {
    const config = { "transaction.state.log.replication.factor": 1 };
    const { outside } = runTrial({
      scenario: resolved({ kafka, cluster: { config }, ...TRANSFERS }),
      seed: "1",
    });
    expect(JSON.stringify(outside)).toContain("min.isr=2");
  });

  test("do not waive a stall that has nothing to do with groups", () => {
    const scenario = resolved({ kafka, cluster: { config: ONE_OFFSETS_REPLICA }, ...GROUP });
    const trial = new Trial({ scenario, seed: "1" });
    trial.run();
    const stall = {
      check: "Convergence",
      at: 1,
      description: "",
      observed: "b2 is not registered",
    };
    expect(trial.cluster.waivers.outside(stall)).toBeNull();
  });
});

test.each([
  ["cleanup.policy=compact", { "cleanup.policy": "compact" }],
  ["max.message.bytes=20", { "max.message.bytes": 20 }],
])("with acks=0, the records that %s rejects are lost as expected", (setting, config) => {
  const producers = [{ rate: 30, keys: 0, config: { acks: 0 } }];
  const { status, outcome, outside } = run({ topics: [{ name: "a", config }], producers });
  expect(status).toBe("expected");
  expect(outcome.lost).toBe(outcome.acknowledged);
  expect(outside[0]).toMatchObject({ waiver: "acks-0", because: expect.stringContaining(setting) });
});
