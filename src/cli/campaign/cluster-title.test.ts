import { expect, test } from "vitest";
import { describeOverrides, describeServers } from "./cluster-title.ts";

const OVERRIDES = Object.entries({ kafka: "3.9", mode: "zookeeper", fit: "real" }).map(
  ([key, value]) => ({ key, value }),
);

test.each([
  [{ real: "zookeeper", zookeeper: "3.6.3" }, "real ZooKeeper 3.6.3; --mode zookeeper"],
  [
    { real: "zookeeper", zookeeper: "3.8.4", assertions: true, jvmStart: "cold" },
    "real ZooKeeper 3.8.4; --assertions; cold JVMs; --mode zookeeper",
  ],
  [
    { real: "3.9.2", zookeeper: "3.6.3" },
    "real Kafka 3.9.2; --zookeeper 3.6.3; --kafka 3.9 --mode zookeeper",
  ],
])("a campaign on %j is titled %s", (kafka, title) => {
  const parts = [...describeServers(kafka), describeOverrides(OVERRIDES, kafka)];
  expect(parts.filter(Boolean).join("; ")).toBe(title);
});
