import { expect, test } from "vitest";
import { areOfOneCluster, UnknownClusters } from "./unknown-clusters.ts";

test.each([
  ["east", "west", ["east:9092", "west:9092"], false],
  ["kafka1", "kafka2", ['a({ brokers: ["kafka1:9092"] }); b({ brokers: ["kafka2:9092"] })'], false],
  ["kafka-1.dc1", "kafka-1.dc2", [], false],
  ["10.0.0.1", "10.0.1.1", [], false],
  ["east", "west", ["--servers=PLAINTEXT://east:9092,PLAINTEXT://west:9093"], true],
  ["ka", "kc", ["brokers: ['ka:9092',\n  'kb:9092', 'kc:9092']"], true],
  ["broker-0.kafka", "broker-1.kafka", [], true],
])("%s and %s in %j are one cluster: %s", (one, other, texts, expected) => {
  expect(areOfOneCluster(one, other, texts)).toBe(expected);
});

test("each machine may have its own name for the cluster", () => {
  const clusters = new UnknownClusters();
  const connect = (machine: string, host: string) =>
    clusters.connect(machine, host, 9092, () => []);
  expect([connect("a", "localhost"), connect("a", "127.0.0.1"), connect("b", "kafka")]).toEqual([
    null,
    null,
    null,
  ]);
  expect(connect("b", "archive")).toMatch(
    /^b connects to Kafka at both kafka:9092 and archive:9092/,
  );
});
