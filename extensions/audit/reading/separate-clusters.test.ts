/** Which workloads, nodes and Terraform resources an audit takes for one cluster. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";

const warningsOf = (system) => settingWarnings(system.notes).join("\n");
const remediesOf = (system) => system.notes.flatMap(({ unknown }) => unknown?.remedy ?? []).join();
function shapeIn(files) {
  const { brokers, quorum, config, topics } = systemIn(files, ["."]);
  return { brokers, quorum, config, topics: topics.map(({ name }) => name) };
}

describe("namespaces", () => {
  const resource = (kind, name, namespace, fields) =>
    `---\napiVersion: v1\nkind: ${kind}\nmetadata: ${JSON.stringify({ name, namespace })}\n${Object.entries(
      fields,
    )
      .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
      .join("")}`;
  const workload = (kind, name, namespace, replicas, container) =>
    resource(kind, name, namespace, {
      spec: { replicas, template: { spec: { containers: [container] } } },
    });
  const image = "confluentinc/cp-kafka:7.6.0";
  const brokers = (name, namespace, replicas, variables, more = {}) => {
    const env = Object.entries(variables).map(([key, value]) => ({ name: key, value }));
    return workload("StatefulSet", name, namespace, replicas, { image, env, ...more });
  };
  const job = (namespace, host, topic) =>
    workload("Job", topic, namespace, 1, {
      image,
      command: [`kafka-topics --bootstrap-server ${host}:9092 --create --topic ${topic}`],
    });
  const connect = (host) => ({ KAFKA_ZOOKEEPER_CONNECT: `${host}:2181` });
  const voters = (host) => ({
    KAFKA_PROCESS_ROLES: "broker,controller",
    KAFKA_CONTROLLER_QUORUM_VOTERS: `0@${host}:9093`,
  });
  const deployment = (name, namespace, size, quorum) =>
    [
      brokers(name, namespace, size, quorum, { envFrom: [{ configMapRef: { name: "env" } }] }),
      resource("ConfigMap", "env", namespace, { data: { KAFKA_MIN_INSYNC_REPLICAS: `${size}` } }),
      workload("StatefulSet", "zk", namespace, 2 * size - 1, { image: "zookeeper:3.8" }),
      job(namespace, name, `of-${namespace}`),
    ].join("");

  test.each([
    connect("zk"),
    connect("zk-0.zk-headless"),
    connect("localhost"),
    voters("kafka-0.kafka"),
    voters("kafka-0.kafka.$(NAMESPACE).svc.cluster.local"),
  ])("separate the clusters that each have %j", (quorum) => {
    for (const name of ["kafka", "bus"])
      for (const file of ["a.yaml", "z.yaml"]) {
        const own = { "m.yaml": deployment("kafka", "shop", 2, quorum) };
        const files = { ...own, [file]: deployment(name, "kafka", 1, quorum) };
        expect(shapeIn(files)).toEqual(shapeIn(own));
        const system = systemIn(files, ["."]);
        expect(warningsOf(system)).toContain(`shop/kafka is simulated, and not kafka/${name}`);
        expect(remediesOf(system)).toContain("name the files of one cluster");
      }
  });

  test.each([
    ["zk.infra", "zk.infra"],
    ["zk", "zk.a.svc.cluster.local"],
    ["zk-0.zk", "zk-0.zk.a"],
    ["10.0.0.1", "10.0.0.1"],
  ])("share a cluster if %s and %s are one server", (a, b) => {
    const text = brokers("kafka", "a", 2, connect(a)) + brokers("kafka", "b", 3, connect(b));
    const system = systemIn({ "a.yaml": text }, ["."]);
    expect(system.brokers).toHaveLength(5);
    expect(warningsOf(system)).not.toMatch(/only the cluster|defined twice/);
  });

  test("a patch without one stays merged, and does not join two clusters", () => {
    const [base, patch, other] = [
      ["a", 3],
      [undefined, 5],
      ["b", 2],
    ].map(([namespace, size]) => brokers("kafka", namespace, size, connect("zk")));
    const [one, two] = [base + patch, base + other + patch].map((text) =>
      systemIn({ "a.yaml": text }, ["."]),
    );
    expect([one.brokers.length, two.brokers.length]).toEqual([5, 5]);
    expect(warningsOf(one)).not.toContain("only the cluster");
    expect(warningsOf(two)).toContain("a/kafka is simulated, and not b/kafka");
  });

  test("a job creates its topic in the cluster whose namespace it names", () => {
    const text = [
      brokers("kafka", "a", 3, connect("zk")),
      brokers("kafka", "b", 1, connect("zk")),
      job("a", "kafka.b.svc.cluster.local", "theirs"),
      job("b", "kafka.a", "ours"),
    ].join("");
    expect(shapeIn({ "a.yaml": text }).topics).toEqual(["ours"]);
  });

  test.each([
    ["b", 3],
    [undefined, 5],
  ])("a Helm release with the same name in %s leaves %i brokers", (namespace, count) => {
    const release = (where, replicaCount) =>
      resource("HelmRelease", "kafka", where, {
        spec: { chart: { spec: { chart: "kafka" } }, values: { controller: { replicaCount } } },
      });
    expect(shapeIn({ "a.yaml": release("a", 3) + release(namespace, 5) }).brokers).toHaveLength(
      count,
    );
  });
});

describe("meta.properties", () => {
  const planes = [
    ["broker.id", "zookeeper.connect=localhost:2181"],
    ["node.id", "process.roles=broker\ncontroller.quorum.voters=9@localhost:9093"],
  ];
  test.each([
    ["n#/server.properties", ["n#/data/meta.properties"]],
    ["n#/config/server.properties", ["n#/disk1/meta.properties", "n#/disk2/meta.properties"]],
    ["config/server-#.properties", ["logs/#/meta.properties"]],
  ])("tells the cluster of %s from %j", (server, stored) => {
    for (const [key, quorum] of planes) {
      const choiceBy = (clusterIds) => {
        const files = clusterIds.flatMap((clusterId, i) => [
          [server.replace("#", i), `${key}=${i}\n${quorum}`],
          ...stored.map((path) => [
            path.replace("#", i),
            `version=0\n${key}=${i}\ncluster.id=${clusterId}`,
          ]),
        ]);
        const { readings, notes } = readFiles(["."], memoryDisk(Object.fromEntries(files)));
        const ids = readings.flatMap(({ pools }) => pools.map(({ id }) => id));
        return [ids, warningsOf({ notes }).includes("several clusters")];
      };
      expect(choiceBy(["a", "a", "a"])).toEqual([[0, 1, 2], false]);
      expect(choiceBy(["a", "b", "b"])).toEqual([[1, 2], true]);
      expect(choiceBy(["a", "b", "c"])).toEqual([[0], true]);
    }
  });
});

describe("Terraform", () => {
  const msk = (name, size) =>
    `resource "aws_msk_cluster" "${name}" {\n  kafka_version = "3.6.0"\n  number_of_broker_nodes = ${size}\n}\n`;
  const large = msk("large", 6);

  test.each([
    'resource "aws_msk_serverless_cluster" "other" {}\n',
    'resource "alicloud_alikafka_instance" "other" {}\n',
    'resource "aiven_kafka" "other" {\n  plan = "business-4"\n}\n',
    msk("other", 3),
  ])("the largest cluster wins over %j in any order", (other) => {
    for (const files of [
      { "a.tf": other, "b.tf": large },
      { "a.tf": large, "b.tf": other },
      { "a.tf": other + large },
    ]) {
      const system = systemIn(files, ["."]);
      expect(system.brokers).toHaveLength(6);
      expect(warningsOf(system)).toContain("only the cluster large is simulated, and not other");
      expect(remediesOf(system).includes("a file of its own")).toBe(!("b.tf" in files));
    }
  });

  test("production wins over size", () => {
    expect(shapeIn({ "a.tf": large, "prod.tf": msk("small", 3) }).brokers).toHaveLength(3);
  });
});
