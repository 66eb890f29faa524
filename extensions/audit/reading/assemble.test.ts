/** Tests how the files of an audit add up to one system. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { type Files, memoryDisk, systemIn } from "../testing/memory-disk.ts";

const MIN_ISR = "min.insync.replicas";

function read(files: Files, named = Object.keys(files), library = undefined) {
  const system = systemIn(files, named, { overrides: [], library });
  const originOf = (setting) => {
    const { from, line } = system.origins.findLast(({ key }) => key.endsWith(setting));
    return `${from}:${line}`;
  };
  return {
    ...system,
    defaults: system.notes[0]?.warning,
    originOf,
    racks: system.brokers.map(({ zone }) => zone),
    producer: system.producers[0].fields.config,
    consumer: system.consumers[0].fields.config,
    warnings: settingWarnings(system.notes).join("\n"),
    skipped: readFiles(named, memoryDisk(files)).skipped.map(({ file }) => file),
  };
}

const described = (name, replicas, configs = "") =>
  [
    `Topic: ${name} PartitionCount: ${replicas.length} ReplicationFactor: ${replicas[0].length} Configs: ${configs}`,
    ...replicas.map((ids, i) => `  Topic: ${name} Partition: ${i} Replicas: ${ids} Isr: ${ids}`),
  ].join("\n");

describe("nodes", () => {
  const broker = (id, rack, minIsr = 2) =>
    `broker.id=${id}\nbroker.rack=${rack}\nzookeeper.connect=z1:2181,z2:2181\n${MIN_ISR}=${minIsr}`;

  test("brokers' files add up, and the least safe value stands for those that disagree", () => {
    const files = { a: broker(7, "east", 1), b: broker(0, "east"), c: broker(2, "west") };
    expect(read(files)).toMatchObject({
      racks: ["east", "west", "east"],
      quorum: { kind: "zookeeper", size: 2 },
      config: { [MIN_ISR]: 1 },
      warnings: expect.stringContaining(`${MIN_ISR}=2 in b is overridden: a has 1`),
    });
  });

  test("one broker's file and one controller's stand for a usual cluster", () => {
    const voters = "controller.quorum.voters=7@x:1,8@y:1,9@z:1";
    const { brokers, quorum, defaults } = read({
      b: `process.roles=broker\nnode.id=1\n${voters}`,
      c: `process.roles=controller\nnode.id=7\n${voters}`,
    });
    expect([brokers.length, quorum]).toEqual([
      3,
      { kind: "controllers", size: 3, isCombined: false },
    ]);
    expect(defaults).toContain("--set brokers=3");
  });

  test("replicas are matched with racks by broker id, and a short partition is a separate topic", () => {
    const { topics, racks } = read({
      a: broker(30, "west"),
      b: broker(10, "east"),
      c: broker(20, "east"),
      "topics.txt": described("404", [[10, 20], [30]]),
    });
    const zones = topics.map(({ assignment }) => assignment.flat().map((i) => racks[i]));
    expect(zones).toEqual([["east", "east"], ["west"]]);
    expect(topics).toMatchObject([{ name: "404", replicationFactor: 2 }, { replicationFactor: 1 }]);
  });

  test("an impossible cluster is an error in the user's file", () => {
    const compose =
      "services: { k: { image: apache/kafka, environment: { KAFKA_DEFAULT_REPLICATION_FACTOR: 3 } } }";
    expect(() => read({ "compose.yaml": compose })).toThrow(
      /^compose.yaml:1: .*exceeds the number of brokers/,
    );
  });
});

describe("clients", () => {
  test("a client's file gets a usual cluster, and a warning has the flags that change it", () => {
    const { defaults, consumers } = read({
      "c.properties": "group.id=billing\ngroup.instance.id=host-1",
    });
    expect(defaults).toContain(`--kafka 3.9 --set ${MIN_ISR}=2 --set brokers=3`);
    expect(consumers[0].fields).toMatchObject({
      group: "billing",
      static: true,
      config: { "auto.offset.reset": "latest" },
    });
  });

  test("a safe producer does not hide an unsafe one", () => {
    const { producers } = read({ "a.properties": "acks=1", "b.properties": "acks=all" });
    expect(producers.map(({ fields }) => fields.config.acks)).toEqual(["1", "all"]);
  });

  test("one file can configure both clients", () => {
    const { producer, consumer } = read({
      "k.conf": "acks=1\nlinger.ms=9\nretries=4\nsession.timeout.ms=8000",
    });
    expect([producer.acks, consumer["session.timeout.ms"]]).toEqual(["1", 8000]);
  });

  test.each([
    ["k.json", '{ "clientId": "a", "producer": { "maxInFlightRequests": 1 } }', { retries: 5 }],
    ["k.properties", "bootstrap_servers=k:9092\nlinger_ms=3", { acks: "1", "linger.ms": 3 }],
    ["k.yaml", "Producer: { Retry: { Max: 9 } }", { acks: "1", retries: 9 }],
    ["k.conf", "Producer.RequiredAcks=sarama.WaitForAll", { acks: "all", retries: 3 }],
  ])("%s with %j has its library's defaults", (file, text, expected) => {
    expect(read({ [file]: text }).producer).toMatchObject({
      ...expected,
      "enable.idempotence": false,
    });
  });

  test.each(["sarama", "aiokafka"])(
    "a library can be named for clients that have no file: %s",
    (library) => {
      const { producer, consumer } = read(
        { "server.properties": "broker.id=1" },
        undefined,
        library,
      );
      expect([producer.acks, consumer["session.timeout.ms"]]).toEqual(["1", 10_000]);
    },
  );

  test("Spring's profile applies after the common file, and a placeholder's name may have hyphens", () => {
    const { producers, producer } = read({
      "application-prod.yml": "spring.kafka.producer.acks: 1",
      "application.properties": `spring.kafka.producer.acks=all\nspring.kafka.producer.retries=\${my-retries:7}`,
    });
    expect([producers.length, producer]).toMatchObject([1, { acks: "1", retries: 7 }]);
  });
});

describe("files that a tool reads together", () => {
  test("Helm overlays are merged before the chart is applied", () => {
    const { brokers, deployment, originOf } = read({
      "values.yaml": `controller: { replicaCount: 3, persistence: { enabled: false } }\nkraft: { enabled: true }`,
      "more.yaml": `controller: { persistence: { enabled: true } }\nextraConfig: |\n  ${MIN_ISR}=2`,
      "large.yaml": "broker: { replicaCount: 2 }",
    });
    expect([brokers.length, deployment, originOf(MIN_ISR)]).toEqual([
      5,
      { releaseSource: "Kafka 3.9, which Bitnami's chart 31 ships" },
      "more.yaml:3",
    ]);
  });

  test("Ansible's variables follow its precedence, and maps are merged", () => {
    const properties = (text) => `kafka_broker_custom_properties:\n  ${text}`;
    const files = {
      hosts:
        "[zookeeper]\nz[1:5]\n[kafka_broker:children]\neast\nwest\n[east]\nk[01:02]\n[west]\nk03",
      "group_vars/all.yml": `least: 2\n${properties(`${MIN_ISR}: 1\n  num.partitions: 4`)}`,
      "group_vars/kafka_broker/main.yml": properties(`${MIN_ISR}: "{{ least }}"\n  broker.rack: x`),
      "group_vars/east.yml": properties("broker.rack: east"),
      "host_vars/k02.yml": properties("broker.rack: north"),
    };
    const system = read(files, ["."]);
    expect(system).toMatchObject({
      racks: ["east", "north", "x"],
      quorum: { kind: "zookeeper", size: 5 },
      config: { [MIN_ISR]: 2, "num.partitions": 4 },
      skipped: [],
    });
    expect(system.originOf(MIN_ISR)).toBe("group_vars/kafka_broker/main.yml:2");
  });

  test("a value in an included Compose file has its own line, and is read as Compose reads it", () => {
    const variables = "KAFKA_NUM_PARTITIONS: 010, KAFKA_LOG_RETENTION_MS: 1_000_000";
    const files = {
      "compose.yaml": "include: [k/kafka.yaml]",
      "k/kafka.yaml": `services:\n  k:\n    image: apache/kafka\n    environment: { ${variables} }`,
    };
    const { config, originOf, warnings } = read(files, ["."]);
    expect(config).toMatchObject({ "num.partitions": 8, "log.retention.ms": 1_000_000 });
    expect(originOf("num.partitions")).toBe("k/kafka.yaml:4");
    expect(warnings).not.toContain("several clusters");
  });

  test("Strimzi drops the settings that it forbids", () => {
    const config = "{ broker.rack: a, broker.session.timeout.ms: 4000, num.partitions: 2 }";
    const system = read({
      "k.yaml": `kind: Kafka\nspec: { zookeeper: {}, kafka: { replicas: 3, config: ${config} } }`,
    });
    expect(system.isRackAware).toBe(false);
    expect(system.config).not.toHaveProperty(["broker.session.timeout.ms"]);
    expect(system.warnings).toMatch(/ignores broker.rack.*ignores broker.session/s);
  });
});

describe("a folder", () => {
  const compose = (count) =>
    `services: { k: { image: apache/kafka, scale: ${count}, environment: [KAFKA_LISTENERS=x] } }`;

  test("of several environments, production is audited, and the others are named", () => {
    const system = read(
      {
        "dev/compose.yaml": compose(5),
        "dev/topics.txt": described("scratch", [[1]]),
        "prod/compose.yaml": compose(3),
        "topics.txt": described("orders", [[1, 2, 3]]),
        "log4j.properties": "log4j.logger.kafka=INFO",
        "broken.yaml": "kafka: [",
      },
      ["."],
    );
    expect([system.brokers.length, system.topics.map(({ name }) => name)]).toEqual([3, ["orders"]]);
    expect(system.skipped).toEqual([
      "broken.yaml",
      "dev/compose.yaml",
      "dev/topics.txt",
      "log4j.properties",
    ]);
    expect(system.warnings).toMatch(
      /broken.yaml:1.*in prod\/compose.yaml is used, and not dev\/compose.yaml/s,
    );
  });

  test("each of Strimzi's clusters in one folder keeps its own node pools", () => {
    const cluster = (pool, replicas) =>
      `kind: Kafka\nspec: { kafka: {} }\n---\nkind: KafkaNodePool\nmetadata: { name: ${pool} }\nspec: { replicas: ${replicas}, roles: [broker] }`;
    const { brokers, skipped } = read({ "a.yaml": cluster("a", 3), "b.yaml": cluster("b", 4) }, [
      ".",
    ]);
    expect([brokers.length, skipped]).toEqual([4, ["a.yaml"]]);
  });

  test("files that seem to matter but are not read get a warning", () => {
    const files = {
      "compose.yaml": compose(3),
      "roles/vars.yml": "kafka_min_insync_replicas: 2",
      "package.json": '{ "dependencies": { "kafkajs": "2" } }',
    };
    expect(read(files, ["."]).warnings).toMatch(
      /package.json: .*--client kafkajs.*roles\/vars.yml: replication is/s,
    );
  });

  test("a named file without settings is skipped, unless it is the only one", () => {
    const files = { "log4j.properties": "log4j.rootLogger=INFO", "p.properties": "acks=1" };
    expect(read(files).skipped).toEqual(["log4j.properties"]);
    expect(() => read(files, ["log4j.properties"])).toThrow("log4j.properties:1");
    expect(() => read({ "a.tf": "terraform {}" }, ["."])).toThrow("found no Kafka settings");
  });
});

test("a topic's own settings are warned about, except for its number of partitions", () => {
  const { notes } = read({
    "server.properties": `num.partitions=6\n${MIN_ISR}=2`,
    "topics.txt": `Topic: orders PartitionCount: 2 ReplicationFactor: 3 Configs: ${MIN_ISR}=1`,
  });
  expect(notes.filter(({ overriddenBy }) => overriddenBy).map(({ name }) => name)).toEqual([
    MIN_ISR,
  ]);
});
