/** Tests that the built-in defaults and Kafka's "no limit" value are within the valid ranges. */
import { describe, expect, test } from "vitest";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { BROKER_DEFAULTS, NO_LIMIT } from "../../model/kafka/config.ts";
import { ZOOKEEPER_DEFAULTS } from "../../model/zookeeper/config.ts";
import { TIMEOUT_NAMES, TIMEOUTS } from "../cluster/timeouts.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";
import {
  BROKER_RANGES,
  CLIENT_RANGES,
  type Range,
  ZOOKEEPER_RANGES,
} from "../settings/setting-ranges.ts";

const HEAD = "name: t\ndescription: x\n";

function resolve(text: string) {
  return resolveScenario(parseScenarioFile(HEAD + text, "t.yaml"), "1").scenario;
}

/** Returns the numeric settings that have no range or are out of range. */
function outside(settings: object, ranges: { readonly [key: string]: Range }): string[] {
  const bad = ([key, value]: [string, unknown]) => {
    const range = ranges[key];
    if (typeof value !== "number") return range !== undefined;
    if (range === undefined || value < range.least || value > range.most) return true;
    return range.whole && !Number.isInteger(value);
  };
  return Object.entries(settings)
    .filter(bad)
    .map(([key]) => key);
}

test("every numeric default has a range and is in it", () => {
  expect(outside(BROKER_DEFAULTS, BROKER_RANGES)).toEqual([]);
  expect(outside(PRODUCER_DEFAULTS, CLIENT_RANGES)).toEqual([]);
  expect(outside(CONSUMER_DEFAULTS, CLIENT_RANGES)).toEqual([]);
  expect(outside(ZOOKEEPER_DEFAULTS, ZOOKEEPER_RANGES)).toEqual([]);
});

test.each(TIMEOUT_NAMES)("the %s timeouts are in range and consistent", (name) => {
  const { broker, producer, consumer, zookeeper } = TIMEOUTS[name];
  expect(outside(broker, BROKER_RANGES)).toEqual([]);
  expect(outside({ ...producer, ...consumer }, CLIENT_RANGES)).toEqual([]);
  expect(outside(zookeeper, ZOOKEEPER_RANGES)).toEqual([]);
  resolve(`timeouts: ${name}\ntopics: [{ name: orders }]\nproducers: [{}]`);
});

test("Kafka's 2^63 - 1 is read as no limit", () => {
  const { topics } = resolve(
    "topics: [{ name: orders, config: { flush.ms: 9223372036854775807 } }]",
  );
  expect(topics[0]?.config).toEqual({ "flush.ms": NO_LIMIT });
});

test("--set has the same ranges", () => {
  const file = parseScenarioFile(`${HEAD}topics: [{ name: orders }]`, "t.yaml");
  expect(() => resolveScenario(file, "1", [{ key: "segment.bytes", value: "1" }])).toThrow(
    "--set: segment.bytes: expected at least 14, found 1.",
  );
});

describe("settings that contradict each other", () => {
  test.each([
    [
      "cluster: { config: { replica.fetch.wait.max.ms: 40000 } }",
      "t.yaml:3: cluster.config: replica.socket.timeout.ms (30000) must be at least",
    ],
    [
      "cluster: { brokerConfig: { 2: { log.retention.ms: 0 } } }",
      "t.yaml:3: cluster.brokerConfig.2: log.retention.ms must be at least 1, or -1 for no limit",
    ],
    [
      "cluster: { config: { eligible.leader.replicas.enable: true, feature.hwGatedByMinIsr: false } }",
      "t.yaml:3: cluster.config: eligible.leader.replicas.enable needs feature.hwGatedByMinIsr",
    ],
    [
      "cluster: { zookeeperConfig: { minSessionTimeoutTicks: 30 } }",
      "t.yaml:3: cluster.zookeeperConfig: maxSessionTimeoutTicks (20) must be at least",
    ],
    [
      "producers: [{ config: { delivery.timeout.ms: 1000 } }]",
      "t.yaml:3: producers[0].config: delivery.timeout.ms must be at least linger.ms + request",
    ],
  ])("%s", (text, message) => {
    expect(() => resolve(`${text}\ntopics: [{ name: orders }]`)).toThrow(message);
  });

  test("in a topic's configuration", () => {
    const config = "{ min.compaction.lag.ms: 9, max.compaction.lag.ms: 8 }";
    expect(() => resolve(`topics: [{ name: orders, config: ${config} }]`)).toThrow(
      "t.yaml:3: topics[0].config: max.compaction.lag.ms (8) must be at least min.compaction.lag.ms (9)",
    );
  });
});
