import { describe, expect, it } from "vitest";
import { scenarioText } from "../../analysis/shrink/regression.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const resolved = (text) => resolveScenario(parseScenarioFile(text, "load.yaml"), "1");

function producerOf({ producer = {}, topic = {}, ...fields }) {
  const producers = [{ throughput: "60MB/s", ...producer }];
  const text = JSON.stringify({ topics: [{ name: "logs", ...topic }], producers, ...fields });
  return resolved(text).scenario.producers[0];
}

describe("the size of a throughput's records", () => {
  const lowered = { "message.max.bytes": 50_000 };
  it.each([
    ["Kafka's defaults", {}, 524_000],
    ["max.request.size", { producer: { config: { "max.request.size": 50_000 } } }, 49_000],
    ["buffer.memory", { producer: { config: { "buffer.memory": 400_000 } } }, 49_700],
    ["message.max.bytes", { cluster: { config: lowered } }, 49_000],
    ["one broker's limit", { cluster: { brokerConfig: { 2: lowered } } }, 49_000],
    ["a restart's limit", { admin: [{ at: "1s", reconfigure: "b2", set: lowered }] }, 49_000],
    ["the topic's limit", { topic: { config: { "max.message.bytes": 50_000 } } }, 49_000],
    ["segment.bytes", { topic: { config: { "segment.bytes": 50_000 } } }, 49_000],
    [
      "a later limit",
      { admin: [{ at: "1s", configure: "logs", set: { "max.message.bytes": 50_000 } }] },
      49_000,
    ],
    [
      "a limit that returns",
      {
        cluster: { config: lowered },
        topic: { config: { "max.message.bytes": 2_000_000 } },
        admin: [{ at: "1s", configure: "logs", unset: ["max.message.bytes"] }],
      },
      49_000,
    ],
    ["20 ms of a network", { capacity: { b3: { out: "10MB/s" } } }, 174_000],
    ["20 ms of a reader's network", { consumers: [{}], capacity: { c1: { in: "5MB/s" } } }, 95_100],
    ["no network that it avoids", { capacity: { zk1: { in: "1MB/s" } } }, 524_000],
    ["a capacity fault", { faults: [{ capacity: "b1", at: "1s", bytesPerSecond: 1e6 }] }, 20_000],
    ["a bandwidth fault", { faults: [{ bandwidth: "b1", at: "1s", bytesPerSecond: 1e6 }] }, 20_000],
    ["four rounds", { duration: "8s", topic: { partitions: 600 } }, 174_000],
    ["a round in ten seconds", { duration: "10m", topic: { partitions: 2_000 } }, 261_000],
    [
      "added partitions",
      { duration: "8s", admin: [{ at: "1s", "add-partitions": "logs", count: 600 }] },
      174_000,
    ],
    [
      "five records per leader",
      { producer: { throughput: 3e5 }, topic: { partitions: 6 } },
      20_000,
    ],
    ["a larger fetch", { cluster: { config: { "replica.fetch.max.bytes": 4_500_000 } } }, 899_000],
    ["a smaller fetch", { cluster: { config: { "replica.fetch.max.bytes": 65_536 } } }, 65_000],
    ["padding", { producer: { padding: "30KB" } }, 30_000],
  ])("follows %s", (_, fields, size) => {
    const { throughput, rate, padding } = producerOf(fields);
    expect(padding).toBe(size);
    expect(rate * padding).toBeCloseTo(throughput);
  });

  it("stays when the scenario is written down without its limit", () => {
    const { capacity: _, ...scenario } = resolved(`capacity: { brokers: { in: 7MB/s } }
topics: [{ name: logs }]
producers: [{ throughput: 3MB/s, keys: 10 }]`).scenario;
    const again = resolved(scenarioText(scenario));
    expect(again.scenario.producers).toEqual(scenario.producers);
    expect(again.notes).toEqual([]);
  });
});

describe("a throughput", () => {
  it("has keys only for a compacted topic, or if they are given", () => {
    expect(producerOf({}).keys).toBe(0);
    expect(producerOf({ producer: { keys: 7 } }).keys).toBe(7);
    expect(producerOf({ topic: { config: { "cleanup.policy": "compact" } } }).keys).toBe(1e6);
  });

  it("is multiplied by load", () => {
    expect(producerOf({ load: 0.5 }).throughput).toBe(30e6);
  });

  it("leaves a rate beside it without effect, and says so", () => {
    const { notes } = resolved(
      "topics: [{ name: a }]\nproducers: [{ throughput: 1MB/s, rate: 9 }]",
    );
    expect(notes[0].warning).toBe("producers[0].rate has no effect: throughput gives the load");
  });

  it.each([
    [{ producer: { throughput: "50MB" } }, /write 50MB\/s/],
    [{ producer: { value: "{{id}}" } }, /producers\[0\].value.*expected no value/],
    [{ producer: { sends: [] } }, /either throughput or sends/],
    [{ clients: "java" }, /real client library/],
    [{ topic: { properties: { "compression.type": "lz4" } } }, /would compress/],
    [{ topic: { config: { "max.message.bytes": 150 } } }, /max.message.bytes of logs to allow/],
    [
      { producer: { throughput: "1GB/s" }, capacity: { b1: { in: "100KB/s" } } },
      /load.yaml:1.*throughput.*at most 200 MB\/s: because of the slowest network/,
    ],
  ])("is rejected with %j", (fields, message) => {
    expect(() => producerOf(fields)).toThrow(message);
  });
});
