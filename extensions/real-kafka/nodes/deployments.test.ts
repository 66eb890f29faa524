import { expect, test } from "vitest";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { Deployments } from "./deployments.ts";

/** Kafka 3.9.2 with ZooKeeper, before its first node has started. Only broker 2 has the protocol. */
function withProtocol(protocol: string) {
  const file = parseScenarioFile(
    'kafka: "3.9"\nmode: zookeeper\ntopics: [{ name: orders }]',
    "old",
  );
  const { scenario } = resolveScenario(file, "1");
  const brokerProperties = { 2: { "inter.broker.protocol.version": protocol } };
  const deployments = new Deployments(
    { ...scenario, cluster: { ...scenario.cluster, brokerProperties } },
    { planes: { inCharge: null } },
    { release: "3.9", version: "3.9.2" },
  );
  const reported = [];
  deployments.onChange((features) => reported.push(features));
  return { deployments, reported };
}

test.each([
  ["3.9", undefined],
  ["2.7", undefined],
  ["2.7-IV1", false],
  ["2.6.3", false],
  ["1.0", false],
])("with the protocol %s, feature.alterPartition becomes %s", (protocol, expected) => {
  const { deployments } = withProtocol(protocol);
  expect(deployments.changesOn("b2")["feature.alterPartition"]).toBe(expected);
  expect(deployments.changesOn("b1")).toEqual({});
});

test.each([
  ["2.1", null],
  ["2.1-IV1", "epoch"],
  ["2.0", "epoch"],
  ["0.11.0", "epoch"],
  ["0.11.0-IV1", "hw"],
  ["0.10.2", "hw"],
])("the checks learn at once what the protocol %s lacks", (protocol, truncation) => {
  const expected = truncation ? [{ truncation, fetchesWithoutEpoch: true, kraft: false }] : [];
  expect(withProtocol(protocol).reported).toMatchObject(expected);
});
