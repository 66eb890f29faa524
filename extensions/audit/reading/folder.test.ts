/** What an audit takes from a folder that has several deployments, files that settle a default, and much else. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";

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
      `several clusters. The one in compose.yaml is used, and not cloud/${name}`,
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

describe("the files of single nodes", () => {
  const ids = [1, 2, 3];
  const list = (address) => ids.map(address).join();
  const connect = (value) => `zookeeper.connect=${value}`;
  const zooCfg = (hosts) =>
    `tickTime=2000\n${hosts.map((host, i) => `server.${i + 1}=${host}:2888:3888`).join("\n")}`;
  const dynamic = (own, peers) =>
    `process.roles=broker,controller\ncontroller.listener.names=C\nlisteners=P://${own}:9092,C://:9093\ncontroller.quorum.bootstrap.servers=${peers}`;
  /** Each returns the quorum of node `i` in the cluster `c`, and tells two clusters apart. */
  const distinct = {
    servers: (c) => connect(list((n) => `${c}${n}:2181`)),
    "overlapping servers": (c, i) => connect(`${c}${i}:2181,${c}${i + 1}`),
    chroots: (c) => connect(`${list((n) => `z${n}:2181`)}/${c}`),
    "chroot or root": (c, i) => connect(`z:2181${c === "a" ? "/a" : "/".repeat(i % 2)}`),
    "members of an ensemble": (c, i) => connect(`member-${c}${i}:2181`),
    voters: (c) =>
      `process.roles=broker\ncontroller.quorum.voters=${list((n) => `10${n}@${c}${n}:9093`)}`,
    "cluster IDs": (c) =>
      `process.roles=broker\ncontroller.quorum.voters=101@localhost:9093\ncluster.id=${c}`,
    "bootstrap servers": (c, i) =>
      dynamic(
        `${c}${i}`,
        list((n) => `${c}${n}:9093`),
      ),
  };
  const ensembles = Object.fromEntries(
    ["a", "b"].map((c) => [`zk-${c}/zoo.cfg`, zooCfg(ids.map((i) => `member-${c}${i}`))]),
  );
  const layouts = [
    (c, i) => `${c}-${i}.properties`,
    (c, i) => `${c}/${i}.properties`,
    (c, i) => `host${i}/${c}.properties`,
    (c, i) => `${c}${i}/server.properties`,
  ];
  const nodesOf = (c, pathOf, quorumOf, offset = 0) =>
    Object.fromEntries(ids.map((i) => [pathOf(c, i), `node.id=${i + offset}\n${quorumOf(c, i)}`]));
  const choiceIn = (files) => {
    const { readings, notes } = readFiles(["."], memoryDisk(files));
    return {
      nodes: readings.flatMap(({ pools }) => pools.map(({ from }) => from)).sort(),
      unknowns: notes.filter(({ unknown }) => unknown).length,
    };
  };

  test.each(Object.entries(distinct))(
    "form clusters by their %s, wherever they lie",
    (_, quorumOf) => {
      for (const pathOf of layouts)
        for (const offset of [0, 10]) {
          const [a, b] = [nodesOf("a", pathOf, quorumOf), nodesOf("b", pathOf, quorumOf, offset)];
          const nodes = Object.keys(a);
          expect(choiceIn({ ...ensembles, ...a })).toEqual({ nodes, unknowns: 0 });
          expect(choiceIn({ ...ensembles, ...a, ...b })).toEqual({ nodes, unknowns: 1 });
        }
    },
  );

  test("form one cluster if each bootstraps from another", () => {
    for (const pathOf of layouts) {
      const files = nodesOf("a", pathOf, (c, i) => dynamic(`${c}${i}`, `${c}${(i % 3) + 1}:9093`));
      expect(choiceIn(files)).toEqual({ nodes: Object.keys(files), unknowns: 0 });
    }
  });

  test.each([
    ["a server for each cluster", (c) => connect(`zk-${c}:2181`)],
    ["a port for each cluster", (c) => connect(`localhost:${c === "a" ? 2181 : 2182}`)],
    ["two ports on each server", (c) => connect(list((n) => `z${n}:${c === "a" ? 2181 : 2281}`))],
    ["a server for each broker", (c, i) => connect(`${c}${i}:2181`)],
    ["names and IP addresses", (c) => connect(list((n) => (c === "a" ? `z${n}` : `10.0.0.${n}`)))],
  ])("with %s leave it unknown whether they are one cluster", (_, quorumOf) => {
    for (const pathOf of layouts) {
      const files = { ...nodesOf("a", pathOf, quorumOf), ...nodesOf("b", pathOf, quorumOf, 10) };
      expect(choiceIn(files)).toEqual({ nodes: Object.keys(files).sort(), unknowns: 1 });
    }
  });
});

describe("a file wins over an assumption", () => {
  const LIVE = { "application-live.properties": "spring.kafka.producer.acks=1" };
  const PROD = "spring.kafka.producer.acks=all";
  const acksIn = (files) =>
    systemIn({ ...LIVE, ...files }, ["."]).producers.map(({ fields }) => `${fields.config.acks}`);

  test.each([
    { "application.yml": "spring:\n  profiles:\n    active: live" },
    { "application.properties": "spring.profiles.default=live" },
    { "application.properties": `spring.profiles.active=\${PROFILE:live}` },
    { "application.yml": "spring.profiles:\n  active: eu\n  group:\n    eu: [live]" },
    { ".env": "SPRING_PROFILES_ACTIVE=live" },
  ])("the profile of %j applies only without one for production", (files) => {
    expect(acksIn(files)).toEqual(["1"]);
    for (const name of ["application-prod", "application-production", "config/application-prod"])
      expect(acksIn({ ...files, [`${name}.properties`]: PROD })).toEqual(["all"]);
  });

  test.each([
    ["prod,live", { "application-prod.properties": PROD }, "1"],
    ["@profile@", { "application-prod.properties": PROD }, "all"],
    ["live", { "other/application-prod.properties": "server.port=80" }, "1"],
    ["live", { Dockerfile: "ENV SPRING_PROFILES_ACTIVE=prod" }, "all"],
  ])("the profiles %s with %j", (profiles, files, acks) => {
    const common = `${PROD}\nspring.profiles.active=${profiles}`;
    expect(acksIn({ "application.properties": common, ...files })).toEqual([acks]);
  });

  describe.each(["", "src/main/resources/", "config/"])("with its files in ./%s", (folder) => {
    const files = {
      [`shop/${folder}application.properties`]:
        "spring.kafka.producer.acks=1\nspring.profiles.active=dev",
      [`shop/${folder}application-dev.properties`]: "spring.kafka.producer.acks=all",
      [`shop/${folder}application-live.properties`]: "spring.kafka.producer.acks=0",
    };
    const acksWith = (name, text) =>
      `${systemIn({ ...files, [name]: text }, ["."]).producers[0].fields.config.acks}`;
    const starts = [
      ["shop/.env", "SPRING_PROFILES_ACTIVE=$"],
      ["deploy/shop.service", "ExecStart=java -jar shop.jar --spring.profiles.active=$"],
      ["Procfile", "web: java -Dspring.profiles.active=$ -jar shop.jar"],
      ["shop/fly.toml", '[env]\nSPRING_PROFILES_ACTIVE = "$"'],
      ["task.json", '{ "name": "SPRING_PROFILES_ACTIVE", "value": "$" }'],
    ];

    test.each(starts)("an application's profile applies only if %s agrees", (name, text) => {
      expect(acksWith(name, text.replace("$", "dev"))).toBe("all");
      for (const other of ["prod", "prod,eu", "eu"])
        expect(acksWith(name, text.replace("$", other))).toBe("1");
    });

    test("the project's .env selects a profile", () => {
      expect(acksWith("shop/.env", "SPRING_PROFILES_ACTIVE=live")).toBe("0");
      expect(acksWith("other/.env", "SPRING_PROFILES_ACTIVE=live")).toBe("1");
    });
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
    const inCode = {
      ...files,
      "server.properties": BROKER,
      "app.py": "from kafka import KafkaProducer",
    };
    expect(warningsOf(systemIn(inCode, ["."])).includes("kafka-python-2 and")).toBe(hasOldDefaults);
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

describe("the tool that installs a chart and the values that it names are one source", () => {
  const values = {
    "v/base.yaml": "controller:\n  replicaCount: 3\nextraConfig: |\n  min.insync.replicas=2\n",
    "v/large.yaml": "controller:\n  replicaCount: 5\n",
  };
  const release = (list: string) => `resource "helm_release" "a" {
  repository = "https://charts.bitnami.com/bitnami"
  chart = "kafka"
  version = "31.0.0"
  values = [${list}]
}`;
  const FILES = 'file("v/base.yaml"), file("v/large.yaml")';

  test.each([
    ["main.tf", release(FILES)],
    ["up.sh", "helm install a bitnami/kafka --version 31.0.0 -f v/base.yaml -f v/large.yaml"],
    [
      "helmfile.yaml",
      "releases: [{ name: a, chart: bitnami/kafka, version: 31.0.0, values: [v/base.yaml, v/large.yaml] }]",
    ],
  ])("%s", (tool, text) => {
    for (const named of [["."], [tool], [tool, "v/large.yaml", "v/base.yaml"]]) {
      const { brokers, config, guesses } = systemIn({ ...values, [tool]: text }, named);
      expect([brokers.length, config["min.insync.replicas"], guesses]).toEqual([5, 2, []]);
    }
  });

  test("unless it has further values", () => {
    const files = { ...values, "main.tf": release(`${FILES}, var.more`) };
    expect(warningsOf(systemIn(files, ["."]))).toContain("helm_release a are not read");
  });
});

describe("a folder supplies the file that a named one needs", () => {
  test("a module for the values of one environment", () => {
    const files = {
      "m/main.tf": `variable "n" {}
resource "aws_msk_cluster" "a" {
  kafka_version = "3.6.0"
  number_of_broker_nodes = var.n
}`,
      "m/envs/a.tfvars": "n = 6",
      "m/envs/b.tfvars": "n = 9",
    };
    const system = systemIn(files, ["m/envs/a.tfvars", "m"]);
    expect(system.brokers).toHaveLength(6);
    expect(warningsOf(system)).not.toContain("not applied");
  });

  test("the override of a Compose file", () => {
    const override = "services:\n  kafka:\n    environment: { KAFKA_NUM_PARTITIONS: 7 }\n";
    const system = systemIn({ ...LAPTOP, "compose.override.yaml": override }, [
      "compose.yaml",
      ".",
    ]);
    expect(system.config["num.partitions"]).toBe(7);
    expect(warningsOf(system)).not.toContain("not applied");
  });
});
