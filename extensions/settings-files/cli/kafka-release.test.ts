/** Tests that `kafka:` selects a release's control plane, feature levels and defaults. */
import { describe, expect, test } from "vitest";
import type { Override } from "../../../src/scenario/overrides.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { readSettingsFile } from "../settings-file.ts";

const resolve = (text: string, overrides: readonly Override[] = []) => {
  const file = parseScenarioFile(
    `name: t\ndescription: x\ntopics: [{ name: t }]\n${text}`,
    "t.yaml",
  );
  return resolveScenario(file, "1", overrides).scenario;
};
const on = (value: string) => [{ key: "kafka", value }];

test("--set nemesis.kinds takes a list with commas", () => {
  const { nemesis } = resolve("nemesis: {}", [{ key: "nemesis.kinds", value: "kill, pause" }]);
  expect(nemesis?.kinds).toEqual(["kill", "pause"]);
});

describe("kafka: 4.4", () => {
  test("accepts by_duration, and shows its format in errors", () => {
    const reset = (word: string) =>
      resolve(`kafka: 4.4\nconsumers: [{ config: { auto.offset.reset: "${word}" } }]`).consumers[0];
    expect(reset("by_duration:PT1H")?.config["auto.offset.reset"]).toBe("by_duration:PT1H");
    expect(() => reset("by_duration:1h")).toThrow("by_duration:PT1H");
  });

  test("uses KRaft and the release's levels and defaults, unless the file overrides them", () => {
    const { kafka, cluster, producers } = resolve(
      "kafka: 4.4\nproducers: [{ rate: 1 }, { rate: 1, config: { linger.ms: 0 } }]",
    );
    expect(kafka).toBe("4.4");
    expect(cluster).toMatchObject({ controllers: 3, zookeeper: 0 });
    expect(cluster.config).toMatchObject({
      "eligible.leader.replicas.enable": true,
      "feature.preVote": true,
      "log.message.timestamp.after.max.ms": 3_600_000,
    });
    expect(producers.map(({ config }) => config["linger.ms"])).toEqual([5, 0]);
  });

  test("an upgraded cluster keeps its levels", () => {
    const { cluster, kafka } = resolve("kafka: { version: 4.4, from: 3.9 }");
    expect(kafka).toEqual({ version: "4.4", from: "3.9" });
    expect(cluster.config["eligible.leader.replicas.enable"]).toBeUndefined();
    expect(cluster.config["feature.preVote"]).toBe(true);
  });

  test("accepts YAML's 4 as 4.0, which has no eligible leader replicas", () => {
    const { kafka, cluster } = resolve("kafka: 4.0");
    expect(kafka).toBe("4.0");
    expect(cluster.config["eligible.leader.replicas.enable"]).toBeUndefined();
  });
});

test("3.9 supports both control planes, and the release is optional", () => {
  expect(resolve("kafka: 3.9").cluster).toMatchObject({ zookeeper: 3, config: {} });
  expect(resolve("kafka: 3.9\nmode: kraft").cluster.controllers).toBe(3);
  expect(resolve("").kafka).toBeUndefined();
});

test("--kafka overrides the file, and unknown releases are rejected", () => {
  expect(resolve("kafka: 3.9", on("4.4")).kafka).toBe("4.4");
  expect(() => resolve("", on("4.5"))).toThrow("--kafka: 4.5: unknown Kafka release. Did you");
  expect(() => resolve("kafka: new")).toThrow("kafka: new: unknown Kafka release");
  expect(() => resolve("kafka: 4.4", [{ key: "mode", value: "zookeeper" }])).toThrow(
    "--mode: zookeeper: Kafka 4.4 is simulated in KRaft mode only",
  );
});

test("a settings file selects Kafka 4 unless it indicates an older release", () => {
  const cluster = (text: string) => {
    const { overrides } = readSettingsFile(`process.roles=broker\n${text}`, "server.properties");
    return resolve("", overrides).kafka;
  };
  expect(cluster("num.partitions=1")).toBe("4.4");
  expect(cluster("inter.broker.protocol.version=3.9-IV0")).toBe("3.9");
});

test.each([
  ["2.8", { acks: "1", "enable.idempotence": false, "retry.backoff.max.ms": 100 }],
  ["3.6", { "retry.backoff.max.ms": 100 }],
  ["3.8", {}],
])("KRaft on %s runs as 3.9, with its own defaults for clients", (version, config) => {
  const text = `kind: Kafka
metadata: { name: k, annotations: { strimzi.io/kraft: enabled } }
spec: { kafka: { version: ${version}.0, replicas: 3 } }`;
  const { overrides } = readSettingsFile(text, "kafka.yaml");
  const { kafka, producers } = resolve("producers: [{}]", overrides);
  expect([kafka, producers[0].config]).toEqual(["3.9", config]);
  expect(resolve("producers: [{}]", [...overrides, ...on("3.9")]).producers[0].config).toEqual({});
});

test("older releases use their own client defaults", () => {
  const { producers, cluster } = resolve("producers: [{ rate: 1 }]", on("2.8"));
  expect(producers[0]?.config).toMatchObject({ acks: "1", "enable.idempotence": false });
  expect(cluster.config["feature.isrEligibilityByLiveness"]).toBe(false);
});

test("--kafka drops randomized feature flags but keeps explicit ones", () => {
  const text = `cluster:
  config:
    feature.alterPartition: { pick: [false] }
    eligible.leader.replicas.enable: { pick: [false] }
    feature.truncationOnFetch: false
    kraft.version: { pick: [0] }`;
  const { cluster } = resolve(text, on("4.4"));
  expect(cluster.config).toMatchObject({
    "eligible.leader.replicas.enable": true,
    "feature.truncationOnFetch": false,
    "kraft.version": 0,
  });
  expect(cluster.config["feature.alterPartition"]).toBeUndefined();
  expect(resolve(text).cluster.config["feature.alterPartition"]).toBe(false);
});
