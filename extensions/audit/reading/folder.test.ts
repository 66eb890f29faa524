/** What an audit takes from a folder that has several deployments, files that settle a default, and much else. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";
import { readFiles } from "./files.ts";

const resources = (...all: object[]) => all.map((one) => `---\n${yamlOf(one)}`).join("");
const yamlOf = (fields: object) =>
  Object.entries(fields)
    .map(([key, value]) => `${key}: ${typeof value === "string" ? value : JSON.stringify(value)}\n`)
    .join("");
const warningsOf = (system) => settingWarnings(system.notes).join("\n");

const BROKER = "broker.id=1\ndefault.replication.factor=3\nmin.insync.replicas=2\n";
const LAPTOP = { "compose.yaml": "services:\n  kafka:\n    image: apache/kafka:4.0.0\n" };
const TOPIC = 'resource "kafka_topic" "a" {\n  name = "a"\n  replication_factor = 3\n}\n';
const STRIMZI = {
  apiVersion: "kafka.strimzi.io/v1beta2",
  kind: "Kafka",
  metadata: { name: "main" },
  spec: {
    kafka: { replicas: 3, config: { "min.insync.replicas": 2 } },
    zookeeper: { replicas: 3 },
  },
};
const KOPERATOR = {
  apiVersion: "kafka.banzaicloud.io/v1beta1",
  kind: "KafkaCluster",
  spec: { readOnlyConfig: "min.insync.replicas=1" },
};

describe("separate deployments", () => {
  test.each([
    ["a.tf", `resource "aws_msk_serverless_cluster" "a" {}\n${TOPIC}`],
    ["a.tf", 'resource "aiven_kafka" "a" {\n  plan = var.plan\n}'],
    ["a.tf", `resource "helm_release" "a" {\n  chart = "kafka"\n}\n${TOPIC}`],
    ["a.tf", `module "a" {\n  source = "corp/msk/aws"\n}\n${TOPIC}`],
    ["a.yaml", yamlOf({ ...STRIMZI, apiVersion: "platform.confluent.io/v1beta1", spec: { a: 1 } })],
    ["a.yaml", yamlOf(KOPERATOR)],
    ["server.properties", "min.insync.replicas={{ isr }}"],
  ])("%s with %j is another cluster", (name, text) => {
    const system = systemIn({ ...LAPTOP, [`cloud/${name}`]: text }, ["."]);
    const { config, topics, brokers } = systemIn(LAPTOP, ["."]);
    expect(system).toMatchObject({ config, topics, brokers });
    expect(system.guesses.filter(({ key }) => key !== null)).toEqual([]);
    expect(warningsOf(system)).toContain(
      `several clusters. This audit reads compose.yaml, and not cloud/${name}`,
    );
  });

  const workload = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "old" },
    spec: {
      replicas: 5,
      template: {
        spec: {
          containers: [
            { image: "apache/kafka:3.9.0", envFrom: [{ configMapRef: { name: "old" } }] },
          ],
        },
      },
    },
  };
  const variables = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "old" },
    data: { KAFKA_MIN_INSYNC_REPLICAS: "1" },
  };
  const release = {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    spec: { chart: { spec: { chart: "kafka" } }, values: { controller: { replicaCount: 5 } } },
  };

  test.each([[workload, variables], [release], [KOPERATOR]])(
    "a $kind is not a part of an operator's cluster",
    (...other) => {
      const alone = systemIn({ "a.yaml": yamlOf(STRIMZI) }, ["."]);
      const system = systemIn({ "a.yaml": yamlOf(STRIMZI), "b.yaml": resources(...other) }, ["."]);
      expect(system).toMatchObject({ config: alone.config, brokers: alone.brokers });
      expect(system.guesses.filter(({ key }) => key?.includes("insync"))).toEqual([]);
      expect(warningsOf(system)).toContain("only the cluster main");
    },
  );

  test("brokers in two folders are two clusters if their ensembles have no server in common", () => {
    const brokersWith = (connect: string) => {
      const first = "broker.id=1\nzookeeper.connect=a:2181,b:2181";
      const files = {
        "x/a.properties": first,
        "y/a.properties": `broker.id=2\nzookeeper.connect=${connect}`,
      };
      return readFiles(["."], memoryDisk(files)).readings.length;
    };
    expect([brokersWith("c:2181,d:2181"), brokersWith("b:2181,c:2181")]).toEqual([1, 2]);
  });

  test("a release and the values that it names stay one cluster", () => {
    const files = {
      "tf/a.tf": `resource "helm_release" "a" {\n  chart = "kafka"\n  values = [file("../helm/values.yaml")]\n}\n${TOPIC}`,
      "helm/values.yaml": "controller:\n  replicaCount: 5\nkraft:\n  enabled: true\n",
    };
    const { brokers, topics } = systemIn(files, ["."]);
    expect([brokers.length, topics[0].name]).toEqual([5, "a"]);
  });

  test("named deployments add up, with a warning", () => {
    const system = systemIn({ ...LAPTOP, "a.tf": 'resource "aws_msk_serverless_cluster" "a" {}' });
    expect(warningsOf(system)).toContain("compose.yaml, a.tf seem to be separate deployments");
  });
});

describe("a file wins over an assumption", () => {
  const profiles = {
    "application-live.properties": "spring.kafka.producer.acks=1",
    "application-prod.properties": "spring.kafka.producer.acks=all",
  };

  test.each([
    [{}, "all"],
    [{ "application.yml": "spring:\n  profiles:\n    active: live" }, "1"],
    [{ "application.properties": "spring.profiles.active=prod,live" }, "1"],
    [{ "application.properties": "spring.profiles.default=live" }, "1"],
    [{ "application.yml": "spring.profiles:\n  active: eu\n  group:\n    eu: [live]" }, "1"],
    [{ ".env": "SPRING_PROFILES_ACTIVE=live" }, "1"],
    [{ "application.properties": "spring.profiles.active=@profile@" }, "all"],
    [
      {
        "application.properties": "spring.profiles.active=live",
        Dockerfile: "ENV SPRING_PROFILES_ACTIVE=prod",
      },
      "all",
    ],
  ])("Spring's profile with %j", (files, acks) => {
    const { producers } = systemIn({ ...profiles, ...files }, ["."]);
    expect(producers.map(({ fields }) => String(fields.config.acks))).toEqual([acks]);
  });

  const voters = [1, 2, 3, 4, 5].map((id) => `10${id}@c${id}:9093`).join();
  const leftover = `${BROKER}inter.broker.protocol.version=3.7`;
  const servers = [1, 2, 3, 4, 5].map((id) => `  z${id}:\n    image: zookeeper:3.8\n`).join("");

  test.each([
    [
      leftover,
      "c/controller.properties",
      `node.id=101\nprocess.roles=controller\ncontroller.quorum.voters=${voters}`,
      "controllers",
    ],
    [
      leftover,
      "kafka.env",
      `KAFKA_PROCESS_ROLES=broker\nKAFKA_CONTROLLER_QUORUM_VOTERS=${voters}`,
      "controllers",
    ],
    [`${BROKER}zookeeper.connect=z1:2181`, "zk/compose.yaml", `services:\n${servers}`, "zookeeper"],
  ])("the quorum of %j in %s", (broker, name, text, kind) => {
    const { quorum, config, guesses } = systemIn({ "server.properties": broker, [name]: text }, [
      ".",
    ]);
    expect(quorum).toMatchObject({ kind, size: 5 });
    expect(guesses).toEqual([]);
    expect(Number(config["min.insync.replicas"])).toBe(2);
  });

  test.each([
    ["kafka-python==2.2.15", true],
    ["kafka-python>=3.0", false],
  ])("the defaults of %s", (requirement, hasOldDefaults) => {
    const files = {
      "requirements.txt": requirement,
      "producer.ini": "[kafka]\nbootstrap_servers=a:1\nlinger_ms=5",
    };
    const overrides = readFiles(["."], memoryDisk(files)).readings.flatMap((one) => one.overrides);
    expect(overrides.some(({ key }) => key.endsWith("linger.ms"))).toBe(true);
    expect(overrides.some(({ key }) => key.endsWith("acks"))).toBe(hasOldDefaults);
  });
});

describe("files that cannot configure Kafka", () => {
  test("add no warning, even if they are malformed", () => {
    const files = {
      "buckets/main.tf": 'resource "aws_s3_bucket" "a" {',
      "web/values.yaml": "replicaCount: [",
      "web/deployment.yaml": "spec:\n  replicas: {{ a }} {{ b }}",
      "app/application-dev.yml": "spring.application.name: a\nlogging.level.org.apache.kafka: warn",
    };
    const broker = { "server.properties": BROKER };
    const { notes, guesses } = systemIn(broker, ["."]);
    expect(systemIn({ ...broker, ...files }, ["."])).toMatchObject({ notes, guesses });
  });

  test("do not include a malformed part of a module that has a cluster", () => {
    const files = {
      "server.properties": BROKER,
      "tf/a.tf": 'resource "aws_msk_cluster" "a" {}',
      "tf/b.tf": "locals {",
    };
    expect(warningsOf(systemIn(files, ["."]))).toContain("a file is not read: tf/b.tf");
  });
});
