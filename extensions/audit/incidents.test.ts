/** Tests the targets and scenarios of an audit's incidents, and the changes that it would try. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { applyChanges, CHANGES } from "./changes.ts";
import { attacksOf, INCIDENTS } from "./incidents.ts";
import { systemIn } from "./testing/memory-disk.ts";
import { timingOf } from "./timing.ts";
import { scenarioText } from "./trials.ts";

function attacks(name, files) {
  const system = systemIn(files);
  const incident = INCIDENTS.find((one) => one.name === name);
  return attacksOf(incident, system, timingOf(system)).map((attack) => ({
    ...attack,
    ...resolveScenario(parseScenarioFile(scenarioText(attack), name), "1").scenario,
  }));
}

const topic = (name, factor, configs = "min.insync.replicas=2") =>
  `Topic: ${name}\tPartitionCount: 50\tReplicationFactor: ${factor}\tConfigs: ${configs}\n`;
const strimzi = (fields) => ({
  "k.yaml": `kind: Kafka\nspec: { zookeeper: { replicas: 3 }, kafka: { ${fields} } }`,
});

test("each kind of topic is attacked once, and so is a coordinator without a spare replica", () => {
  const safe = Array.from({ length: 9 }, (_, i) =>
    topic(`t${i}`, 3, `min.insync.replicas=2,retention.ms=${i + 1}0000000`),
  );
  const text = [
    ...safe,
    topic("weak", 3, "min.insync.replicas=1"),
    topic("__consumer_offsets", 1),
  ].join("");
  expect(attacks("broker-crash", { "topics.txt": text }).map(({ target }) => target)).toEqual([
    "topic weak",
    "topic t0 and 8 like it",
    "the coordinator of the group app",
  ]);
});

test("a large cluster is tested in small, and without racks a zone may have every replica", () => {
  const zoneOf = (fields) =>
    attacks(
      "lost-zone",
      strimzi(`replicas: 60, config: { default.replication.factor: 3 }, ${fields}`),
    );
  expect(zoneOf("")).toMatchObject([
    { target: "topic events, with 3 of 3 replicas in zone a", cluster: { brokers: 5 } },
  ]);
  expect(zoneOf("rack: {}")).toMatchObject([
    { target: "topic events, with 1 of 3 replicas in zone a", cluster: { brokers: 3 } },
  ]);
});

test("a machine is away for longer than the clients wait for it", () => {
  const [{ repairAfter }] = attacks("power-loss", {
    "p.properties": "acks=all\nrequest.timeout.ms=100000",
  });
  expect(repairAfter).toBe(200);
});

test("storage and the grace period shape a rolling restart", () => {
  const fields =
    "replicas: 3, storage: { type: ephemeral }, template: { pod: { terminationGracePeriodSeconds: 10 } }";
  const [{ cluster, faults }] = attacks("rolling-restart", strimzi(fields));
  expect(cluster.ephemeral).toBe("brokers");
  expect(faults.slice(0, 2)).toMatchObject([
    { kind: "stop", target: "b3", at: 22e6 },
    { kind: "kill", target: "b3", at: 32e6 },
  ]);
});

test.each([
  ["delete", 0],
  ["compact", 1_000_000],
])("with cleanup.policy=%s, records have %i keys", (policy, keys) => {
  const [{ producers }] = attacks("broker-crash", {
    "server.properties": `log.cleanup.policy=${policy}`,
  });
  expect(producers[0].keys).toBe(keys);
});

test("a single server has no network partition and no followers", () => {
  const files = {
    "server.properties":
      "process.roles=broker,controller\ncontroller.quorum.voters=1@localhost:9093",
  };
  expect([...attacks("network-partition", files), ...attacks("double-failure", files)]).toEqual([]);
});

test("a provider's third broker needs a third zone", () => {
  const cluster = 'resource "aws_msk_cluster" "a" { number_of_broker_nodes = 2 }';
  const { edits, needs } = applyChanges(systemIn({ "a.tf": cluster }), CHANGES);
  expect(needs.slice(0, 2)).toEqual(["1 more broker", "1 more zone"]);
  expect(edits).toContainEqual(expect.objectContaining({ setting: "racks", value: "a,b,c" }));
});

test("a change names the line that holds its setting, or else the file that should get it", () => {
  const system = systemIn({
    ...strimzi("replicas: 2, config: { num.partitions: 1 }"),
    "topics.txt": topic("a", 2) + topic("b", 2, "min.insync.replicas=1"),
    "app.conf": "linger.ms=1\nrequest.required.acks=1",
  });
  const { edits, needs } = applyChanges(system, CHANGES);
  expect(edits.map(({ setting, file, line }) => `${setting} ${file}:${line}`)).toEqual([
    "brokers k.yaml:2",
    "racks k.yaml:null",
    "replicationFactor topics.txt:1",
    "offsets.topic.replication.factor k.yaml:null",
    "min.insync.replicas topics.txt:2",
    "acks app.conf:2",
    "enable.idempotence app.conf:null",
  ]);
  expect(needs[0]).toBe("1 more broker");
});
