/** Tests the system and the incidents that an audit builds from settings files. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { settingWarnings } from "../scenario/settings/relevance.ts";
import { readSettingsFile } from "../scenario/settings/settings-file.ts";
import { incidentsOf } from "./incidents.ts";
import { systemOf } from "./system.ts";

function audited(files: { readonly [name: string]: string }) {
  const read = Object.entries(files).map(([name, text]) => readSettingsFile(text, name));
  const system = systemOf({
    files: Object.keys(files),
    overrides: read.flatMap(({ overrides }) => overrides),
    notes: read.flatMap(({ notes }) => notes),
    brokerIds: read.flatMap(({ brokerIds }) => brokerIds),
    deployments: read.map(({ deployment }) => deployment),
  });
  const scenarios = incidentsOf(system).flatMap(({ name, text }) =>
    text === null ? [] : resolveScenario(parseScenarioFile(text, name), "1").scenario,
  );
  // Each written scenario must describe the same system.
  const { cluster, topics, producers, consumers, zones } = system.scenario;
  for (const one of scenarios)
    expect(one).toMatchObject({ cluster, topics, producers, consumers, zones });
  const faultsOf = (name: string) => scenarios.find((one) => one.name === name)?.faults ?? [];
  return { ...system, ...system.scenario, faultsOf, warnings: settingWarnings(system.notes) };
}

test("the files of single brokers add up to one cluster, with their racks as zones", () => {
  const broker = (id: number, rack: string, minIsr = 2) =>
    `broker.id=${id}\nbroker.rack=${rack}\nzookeeper.connect=z1:2181,z2:2181\nmin.insync.replicas=${minIsr}`;
  const files = {
    a: broker(0, "east", 1),
    b: broker(1, "east"),
    c: broker(2, "west"),
    d: broker(3, "west"),
  };
  const { cluster, zones, warnings } = audited(files);
  expect(cluster).toMatchObject({
    brokers: 4,
    zookeeper: 2,
    racks: ["east", "east", "west", "west"],
  });
  expect(zones).toMatchObject({ names: ["east", "west"], nodes: { b2: "east", b3: "west" } });
  expect(warnings).toEqual(["min.insync.replicas=1 in a is overridden: d has 2"]);
});

test("a client's file gets a usual cluster, and every guess is listed", () => {
  const { assumptions, consumers } = audited({
    "c.properties": "group.id=billing\ngroup.instance.id=host-1",
  });
  expect(assumptions).toEqual(
    expect.arrayContaining(["Kafka 4.4", "3 brokers", "min.insync.replicas=2"]),
  );
  expect(consumers).toMatchObject([{ group: "billing", static: true, count: 2 }]);
});

test("Strimzi's storage, racks and grace period shape the incidents", () => {
  const { cluster, kafka, faultsOf, warnings } = audited({
    "kafka.yaml": `kind: Kafka
spec:
  kafka:
    version: 3.9.0
    replicas: 4
    storage: { type: ephemeral }
    rack: { topologyKey: topology.kubernetes.io/zone }
    template: { pod: { terminationGracePeriodSeconds: 10 } }
  zookeeper: { replicas: 5 }`,
  });
  expect({ kafka, cluster }).toMatchObject({
    kafka: "3.9",
    cluster: { brokers: 4, zookeeper: 5, racks: ["a", "b", "c"] },
  });
  expect(faultsOf("rolling-restart").slice(0, 3)).toMatchObject([
    { kind: "stop", target: "b4", at: 22e6 },
    { kind: "kill", target: "b4", at: 32e6 },
    { kind: "wipe-disk", target: "b4" },
  ]);
  expect(warnings).toEqual([]);
});

test("of many topics, the weakest are audited and the incidents hit the weakest", () => {
  const line = (name: string, factor: number) =>
    `Topic: ${name}\tPartitionCount: 50\tReplicationFactor: ${factor}\tConfigs: min.insync.replicas=2`;
  const strong = Array.from({ length: 9 }, (_, i) => line(`t${i}`, 3));
  const text = [...strong, line("weak", 2), line("__consumer_offsets", 1)].join("\n");
  const { topics, cluster, faultsOf, assumptions } = audited({ "topics.txt": text });
  expect(topics.map(({ name }) => name)).toEqual(["weak", "t0", "t1", "t2"]);
  expect(cluster.config["offsets.topic.replication.factor"]).toBe(1);
  expect(faultsOf("broker-crash")).toMatchObject([{ target: "leader(weak-0)" }]);
  expect(assumptions).toContain("6 other topics no weaker than these");
});

test("records have keys if a topic is compacted", () => {
  const keysOf = (policy: string) =>
    audited({ "server.properties": `log.cleanup.policy=${policy}` }).producers[0]?.keys;
  expect(keysOf("delete")).toBe(0);
  expect(keysOf("compact")).toBeGreaterThan(1_000);
});

test("a single server has no network partition and no followers", () => {
  const { faultsOf, topics } = audited({
    "server.properties":
      "process.roles=broker,controller\ncontroller.quorum.voters=1@localhost:9093",
  });
  expect(topics).toMatchObject([{ replicationFactor: 1 }]);
  expect([...faultsOf("network-partition"), ...faultsOf("double-failure")]).toEqual([]);
});

test("an impossible cluster is an error in the user's file", () => {
  const compose =
    "services: { k: { image: apache/kafka, environment: { KAFKA_DEFAULT_REPLICATION_FACTOR: 3 } } }";
  expect(() => audited({ "compose.yaml": compose })).toThrow(
    /^compose.yaml: .*exceeds the number of brokers/,
  );
});

test.each([
  ["", "latest"],
  ["auto.offset.reset=earliest", "earliest"],
])("a consumer with %j resets to the %s offset, as in Java", (line, reset) => {
  const { consumers } = audited({ "consumer.properties": `group.id=billing\n${line}` });
  expect(consumers.map(({ config }) => config["auto.offset.reset"])).toEqual([reset]);
});

test("a YAML merge of something other than a map names its line", () => {
  const text =
    "services:\n  kafka:\n    image: apache/kafka\n    environment:\n      <<: defaults\n";
  expect(() => audited({ "compose.yaml": text })).toThrow(
    /compose.yaml:5.*expected a map to merge/,
  );
});
