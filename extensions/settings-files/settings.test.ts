// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the inputs have variables of Compose and Spring.
/** Tests that every spelling of a setting is converted to Kafka's name, type and unit. */
import { describe, expect, test } from "vitest";
import type { Override } from "../../src/scenario/overrides.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import type { SettingOwner } from "../../src/scenario/settings/names/aliases.ts";
import { readSettings, type SettingNote } from "../../src/scenario/settings/read-settings.ts";
import { readSettingsFile } from "./settings-file.ts";

const read = (name: string, value: unknown, place: SettingOwner = "broker") =>
  readSettings({ [name]: value }, place).config;

describe("names and values", () => {
  test.each<[string, unknown, SettingOwner, string, unknown]>([
    ["min.insync.replicas", "2", "topic", "min.insync.replicas", 2],
    ["KAFKA_MIN_INSYNC_REPLICAS", 2, "broker", "min.insync.replicas", 2],
    ["KAFKA_CFG_NUM_PARTITIONS", "6", "broker", "num.partitions", 6],
    ["MIN_INSYNC_REPLICAS", "2", "broker", "min.insync.replicas", 2],
    ["log.retention.hours", 168, "broker", "log.retention.ms", 604_800_000],
    ["log.retention.hours", -1, "broker", "log.retention.ms", -1],
    ["unclean.leader.election.enable", "TRUE", "topic", "unclean.leader.election.enable", true],
    ["cleanup.policy", "Compact, Delete", "topic", "cleanup.policy", "compact,delete"],
    ["request.required.acks", "-1", "producer", "acks", "-1"],
    ["maxInFlightRequests", 1, "producer", "max.in.flight.requests.per.connection", 1],
    ["idempotent", "true", "producer", "enable.idempotence", true],
    ["batch-size", "16KB", "producer", "batch.size", 16_384],
    ["auto.offset.reset", "smallest", "consumer", "auto.offset.reset", "earliest"],
    ["auto-offset-reset", "Latest", "consumer", "auto.offset.reset", "latest"],
    ["fromBeginning", true, "consumer", "auto.offset.reset", "earliest"],
    ["isolation-level", "read-committed", "consumer", "isolation.level", "read_committed"],
    ["fetch-max-wait", "2s", "consumer", "fetch.max.wait.ms", 2_000],
  ])("%s: %s (%s)", (name, value, place, key, meant) => {
    expect(read(name, value, place)).toEqual({ [key]: meant });
  });

  test("invalid names and values are left for the schema", () => {
    expect(read("min.insync.replicas", "two")).toEqual({ "min.insync.replicas": "two" });
    expect(read("min.insync.replica", 2)).toEqual({ "min.insync.replica": 2 });
  });

  test("a setting in the finer unit wins, in any order", () => {
    const hours = { "log.retention.hours": 1, "log.retention.ms": 5 };
    expect(readSettings(hours, "broker").config).toEqual({ "log.retention.ms": 5 });
    const ms = { "log.retention.ms": 5, "log.retention.hours": 1 };
    expect(readSettings(ms, "broker").config).toEqual({ "log.retention.ms": 5 });
  });

  test("random choices keep their form", () => {
    expect(read("log.retention.hours", { pick: ["1", 2] })).toEqual({
      "log.retention.ms": { pick: [3_600_000, 7_200_000] },
    });
    expect(read("log.retention.minutes", { between: [1, 2] })).toEqual({
      "log.retention.ms": { between: [60_000, 120_000] },
    });
  });
});

const resolve = (text: string, overrides: Override[] = [], notes: readonly SettingNote[] = []) =>
  resolveScenario(
    parseScenarioFile(`name: t\ndescription: x\n${text}`, "t.yaml"),
    "1",
    overrides,
    notes,
  );

describe("in a scenario", () => {
  test("a setting without effect is reported, not rejected", () => {
    const { scenario, notes } = resolve(
      "cluster: { config: { broker.id: 1, ssl.keystore.type: JKS, KAFKA_NUM_PARTITIONS: '6' } }\ntopics: [{ name: t }]",
    );
    expect(scenario.cluster.config).toEqual({ "num.partitions": 6 });
    expect(notes).toEqual([
      { name: "broker.id", key: null },
      { name: "ssl.keystore.type", key: null },
      { name: "KAFKA_NUM_PARTITIONS", key: "num.partitions" },
    ]);
  });

  test("all problems are reported at once, with lines and suggestions", () => {
    const text = `cluster:
  config:
    num.partitons: 6
    KAFKA_MIN_INSYNC_REPLICAS: 0
topics:
  - name: ".."
    partitons: 2
    config: { foo: 1 }`;
    expect(() => resolve(text)).toThrow(
      [
        't.yaml:5: cluster.config["num.partitons"]: unknown setting. Did you mean "num.partitions"?',
        "t.yaml:6: cluster.config.KAFKA_MIN_INSYNC_REPLICAS: expected at least 1, found 0.",
        't.yaml:8: topics[0].name: Kafka does not allow a topic to be named ".."',
        't.yaml:9: topics[0].partitons: unknown field. Did you mean "partitions"?',
        "t.yaml:10: topics[0].config.foo: Kafka has no setting of this name.",
      ].join("\n"),
    );
  });

  test("a topic's partitions and replicas default to the broker settings", () => {
    const config = "{ num.partitions: 6, default.replication.factor: 2 }";
    const topics =
      "[{ name: a }, { name: b, partitions: 1 }, { name: c, replicas: [[3, 1], [1, 2]] }]";
    const { scenario } = resolve(`cluster: { config: ${config} }\ntopics: ${topics}`);
    expect(scenario.topics.map((one) => [one.partitions, one.replicationFactor])).toEqual([
      [6, 2],
      [1, 2],
      [2, 2],
    ]);
  });

  test("--set replaces a setting that the file spells differently", () => {
    const text = "cluster: { config: { KAFKA_LOG_RETENTION_HOURS: 1 } }\ntopics: [{ name: t }]";
    const { scenario } = resolve(text, [{ key: "log.retention.minutes", value: "1" }]);
    expect(scenario.cluster.config).toEqual({ "log.retention.ms": 60_000 });
  });

  test("a scenario field takes precedence over a kafkajs option of the same name", () => {
    const { scenario } = resolve("topics: [{ name: t }]", [{ key: "brokers", value: "4" }]);
    expect(scenario.cluster.brokers).toBe(4);
  });

  test("broker IDs can start at 0", () => {
    const topics =
      "topics: [{ name: my-topic, replicas: [[0, 1, 2]] }]\nfaults: [{ kill: b0, at: 1s }]";
    const { scenario } = resolve(`cluster: { firstBroker: 0 }\n${topics}`);
    expect(scenario.topics[0]?.replicas).toEqual([[0, 1, 2]]);
    expect(() => resolve(topics)).toThrow(
      "no broker 0: the brokers are 1 to 3. To number them from 0, set firstBroker: 0",
    );
  });
});

describe("settings files", () => {
  const keys = (text: string, file: string, place: "producer" | null = null) =>
    readSettingsFile(text, file, place).overrides.map(({ key, value }) => `${key}=${value}`);

  test("reads broker properties", () => {
    const text = "# a comment\nbroker.id=1\nlog.retention.hours = 2\n\nmin.insync.replicas: 2\r\n";
    const from = "server.properties";
    expect(readSettingsFile(text, from)).toEqual({
      syntax: {},
      properties: [
        {
          from,
          key: "cluster.properties.broker.id",
          setting: "broker.id",
          line: 2,
          name: "broker.id",
          value: "1",
        },
      ],
      deployment: { unit: "file", zookeeperUnit: "file" },
      nodeOrigins: [{ file: from, hasBrokers: true, origins: [] }],
      pools: [{ name: from, replicas: 1, roles: ["broker"], from, line: 2, id: 1 }],
      overrides: [
        {
          key: "cluster.config.log.retention.ms",
          value: "7200000",
          from,
          line: 3,
          name: "log.retention.hours",
        },
        {
          key: "cluster.config.min.insync.replicas",
          value: "2",
          from,
          line: 5,
          name: "min.insync.replicas",
        },
      ],
      notes: [
        { name: "broker.id", key: null },
        { name: "log.retention.hours", key: "log.retention.ms" },
      ],
      assignments: new Map(),
    });
  });

  test("reads client properties, with the owner inferred or given", () => {
    const consumer = "group.id=a\nauto.offset.reset=earliest\nmax.poll.records=7";
    expect(keys(consumer, "x.properties")).toContain("consumers[*].config.max.poll.records=7");
    expect(keys("request.timeout.ms=7", "x", "producer")).toEqual([
      "producers[*].config.request.timeout.ms=7",
    ]);
  });

  test.each([
    [
      "Compose",
      "services:\n  a:\n    environment:\n      KAFKA_NUM_PARTITIONS: 6\n      KAFKA_HEAP_OPTS: -Xmx1g",
      ["cluster.config.num.partitions=6"],
    ],
    [
      "Compose, as a list",
      "services: { a: { environment: [KAFKA_NUM_PARTITIONS=6, PATH=/bin] } }",
      ["cluster.config.num.partitions=6"],
    ],
    [
      "Kubernetes",
      'kind: Pod\nspec: { containers: [{ env: [{ name: KAFKA_NUM_PARTITIONS, value: "6" }] }] }',
      ["cluster.config.num.partitions=6"],
    ],
    [
      "Spring",
      "spring:\n  kafka:\n    producer: { acks: all, properties: { linger.ms: 5 } }\n    consumer: { max-poll-records: 9 }",
      [
        "producers[*].config.acks=all",
        "producers[*].config.linger.ms=5",
        "consumers[*].config.max.poll.records=9",
        "consumers[*].config.enable.auto.commit=false",
      ],
    ],
    [
      "Strimzi",
      "kind: Kafka\nspec: { kafka: { config: { num.partitions: 6 } } }\n---\nkind: KafkaTopic\nspec: { config: { retention.ms: 9 } }",
      [
        "kafka=4.4",
        "mode=kraft",
        "cluster.config.num.partitions=6",
        "topics[*].config.retention.ms=9",
        "cluster.config.kraft.version=0",
      ],
    ],
    [
      "a ConfigMap",
      "kind: ConfigMap\ndata:\n  server.properties: |\n    num.partitions=6",
      ["cluster.config.num.partitions=6"],
    ],
  ])("%s", (_, text, expected) => {
    expect(keys(text, "settings.yaml")).toEqual(expected);
  });

  test("other programs' variables are reported, and misspelled ones are rejected", () => {
    const text = "KAFKA_NUM_PARTITIONS=6\nKAFKA_CLUSTERS_0_NAME=local\nTAG=4.1";
    expect(readSettingsFile(text, ".env").notes).toContainEqual({ name: "TAG", key: null });
    expect(keys(text, ".env")).toEqual(["cluster.config.num.partitions=6"]);
    expect(() => readSettingsFile("KAFKA_NUM_PARTITONS=6", ".env")).toThrow(
      '.env:1: KAFKA_NUM_PARTITONS: unknown setting. Did you mean "KAFKA_NUM_PARTITIONS"?',
    );
  });

  test("all misspelled names are rejected, and other unknown names are reported", () => {
    const text = "num.partitons=6\nmin.insync.replica=2\nfoo=1";
    expect(() => readSettingsFile(text, "server.properties")).toThrow(
      'server.properties:1: num.partitons: unknown setting. Did you mean "num.partitions"?\n' +
        'server.properties:2: min.insync.replica: unknown setting. Did you mean "min.insync.replicas"?',
    );
    expect(readSettingsFile("num.partitions=6\nfoo=1", "server.properties").notes).toEqual([
      { name: "foo", key: null, why: "unknown to Kafka" },
    ]);
    expect(() => readSettingsFile("foo=1\nbar=2", "server.properties")).toThrow(
      "server.properties:1: foo: not a broker setting",
    );
  });

  test("a topic setting in a broker file suggests the broker's name for it", () => {
    expect(() => readSettingsFile("num.partitions=6\nlog.segment.ms=9", "a")).toThrow(
      'a:2: log.segment.ms: unknown setting. Did you mean "log.roll.ms"?',
    );
  });

  test("settings that Kafka has removed are reported", () => {
    const text =
      "num.partitions=6\nreplica.lag.max.messages=4000\ncontroller.message.queue.size=10";
    expect(readSettingsFile(text, "a").notes.map(({ name }) => name)).toEqual([
      "replica.lag.max.messages",
      "controller.message.queue.size",
    ]);
  });

  test("one librdkafka file configures both producers and consumers", () => {
    const text = `metadata.broker.list=broker-1:9092
group.id=ingest
enable.auto.offset.store=false
auto.offset.reset=smallest
queued.min.messages=200
statistics.interval.ms=10000
request.required.acks=-1
message.timeout.ms=30000
socket.timeout.ms=7000`;
    expect(keys(text, "librdkafka.conf")).toEqual([
      "producers[*].config.acks=-1",
      "producers[*].config.delivery.timeout.ms=30000",
      "producers[*].config.request.timeout.ms=7000",
      "consumers[*].config.group.id=ingest",
      "consumers[*].config.auto.offset.reset=earliest",
      "consumers[*].config.request.timeout.ms=7000",
      "producers[*].config.enable.idempotence=false",
      "consumers[*].config.isolation.level=read_committed",
    ]);
    const { notes } = readSettingsFile(text, "librdkafka.conf");
    const idle = notes
      .filter(({ key, warning }) => key === null && !warning)
      .map(({ name }) => name);
    expect([...new Set(idle)]).toEqual([
      "metadata.broker.list",
      "enable.auto.offset.store",
      "queued.min.messages",
      "statistics.interval.ms",
    ]);
  });

  test("Spring's properties, among those of the application", () => {
    const text = `server.port=8080
spring.datasource.url=jdbc:postgresql://db/orders
spring.kafka.producer.acks=all
spring.kafka.consumer.auto-commit-interval=100ms
spring.kafka.consumer.properties[max.poll.interval.ms]=9000
spring.kafka.listener.ack-mode=record`;
    expect(keys(text, "application.properties")).toEqual([
      "producers[*].config.acks=all",
      "consumers[*].config.auto.commit.interval.ms=100",
      "consumers[*].config.max.poll.interval.ms=9000",
      "consumers[*].config.enable.auto.commit=false",
    ]);
  });

  test("a .env value may be followed by a comment", () => {
    const text = "KAFKA_NUM_PARTITIONS=3 # three\nKAFKA_MIN_INSYNC_REPLICAS='2' # two";
    expect(keys(text, ".env")).toEqual([
      "cluster.config.num.partitions=3",
      "cluster.config.min.insync.replicas=2",
    ]);
  });

  test("variables use their value or default, and missing ones are named", () => {
    const compose = (value: string) =>
      `services: { a: { environment: { KAFKA_MIN_INSYNC_REPLICAS: "${value}" } } }`;
    const read = (value: string, variables = {}) =>
      readSettingsFile(compose(value), "compose.yaml", null, variables).overrides[0]?.value;
    expect(read("${MIN_ISR:-2}")).toBe("2");
    expect(read("${MIN_ISR:-2}", { MIN_ISR: "1" })).toBe("1");
    expect(read("${MIN_ISR:-${ISR:-3}}", { MIN_ISR: "" })).toBe("3");
    expect(read("$MIN_ISR", { MIN_ISR: "1" })).toBe("1");
    expect(() => read("${MIN_ISR}")).toThrow(
      "compose.yaml:1: KAFKA_MIN_INSYNC_REPLICAS: the variable MIN_ISR is not set",
    );
    const spring = 'spring: { kafka: { producer: { retries: "${my.retries:7}" } } }';
    expect(keys(spring, "application.yaml")).toContain("producers[*].config.retries=7");
  });
});

describe("Strimzi's resources", () => {
  const topic = (name: string) =>
    `kind: KafkaTopic\nmetadata: { name: ${name} }\nspec: { partitions: 4, config: { min.insync.replicas: 3 } }`;
  const run = (text: string, scenario = "topics: [{ name: orders }, { name: payments }]") => {
    const { overrides, notes } = readSettingsFile(text, "strimzi.yaml");
    return resolve(scenario, [...overrides], notes);
  };

  test("a topic's settings apply only to that topic", () => {
    const { scenario } = run(topic("payments"));
    expect(scenario.topics.map(({ partitions, config }) => [partitions, config])).toEqual([
      [1, {}],
      [4, { "min.insync.replicas": 3 }],
    ]);
  });

  test("a topic that the scenario lacks is reported", () => {
    const { scenario, notes } = run(topic("customers"));
    expect(scenario.topics.every(({ config }) => Object.keys(config).length === 0)).toBe(true);
    expect(notes).toContainEqual({
      name: "min.insync.replicas",
      key: null,
      why: "the scenario has no topic customers",
    });
  });

  test("node pools determine the number of brokers and controllers", () => {
    const pool = (replicas: number, roles: string) =>
      `kind: KafkaNodePool\nspec: { replicas: ${replicas}, roles: [${roles}] }\n---\n`;
    const kafka = "kind: Kafka\nspec: { kafka: { config: { min.insync.replicas: 2 } } }";
    expect(run(pool(5, "controller") + pool(4, "broker") + kafka).scenario.cluster).toMatchObject({
      controllers: 5,
      brokers: 4,
    });
    const both = run(pool(3, "controller, broker") + pool(2, "broker") + kafka).scenario.cluster;
    expect(both).toMatchObject({ controllers: 3, brokers: 5, combined: true });
  });

  test("the KRaft annotation overrides a leftover zookeeper section", () => {
    const kafka = (annotation: string) =>
      `kind: Kafka\nmetadata: { annotations: { ${annotation} } }\nspec: { kafka: { replicas: 5 }, zookeeper: { replicas: 3 } }`;
    expect(run(kafka("strimzi.io/kraft: enabled")).scenario.cluster.controllers).toBe(3);
    expect(run(kafka("")).scenario.cluster).toMatchObject({ zookeeper: 3, brokers: 5 });
  });
});

describe("errors point at the source of the value", () => {
  test("--set, a file of settings, the scenario", () => {
    const text = "topics: [{ name: t }]\nproducers: [{ rate: -1 }]";
    const { overrides } = readSettingsFile(
      "num.partitions=6\nmin.insync.replicas=0",
      "a.properties",
    );
    const all = [...overrides, { key: "log.segment.bytes", value: "many" }];
    expect(() => resolve(text, all)).toThrow(
      [
        "t.yaml:4: producers[0].rate: expected more than 0, found -1.",
        '--set: log.segment.bytes: expected a number, found "many".',
        "a.properties:2: min.insync.replicas: expected at least 1, found 0.",
      ].join("\n"),
    );
  });
});

describe("a cluster in KRaft mode", () => {
  // Settings from Kafka 4's sample files that 3.9's do not have.
  const shipped = `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
controller.listener.names=CONTROLLER
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
group.streams.session.timeout.ms=45000
log.segment.bytes=1073741824`;
  const clusterOf = (text: string, ...more: { key: string; value: string }[]) => {
    const { overrides } = readSettingsFile(text, "server.properties");
    return resolve("topics: [{ name: t }]", [...overrides, ...more]).scenario.cluster;
  };

  test("its settings select KRaft with the listed number of controllers", () => {
    expect(clusterOf(shipped)).toMatchObject({
      zookeeper: 0,
      controllers: 1,
      combined: true,
    });
    const voters = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093,4@d:9093,5@e:9093";
    const apart = clusterOf(`process.roles=broker\n${voters}`);
    expect(apart).toMatchObject({ zookeeper: 0, controllers: 5 });
    expect(apart.combined ?? false).toBe(false);
    // The container image sets the roles.
    expect(clusterOf(voters)).toMatchObject({ zookeeper: 0, controllers: 5 });
    expect(clusterOf(`zookeeper.connect=zoo:2181\n${voters}`)).toMatchObject({ zookeeper: 3 });
  });

  test("--mode zookeeper takes precedence", () => {
    const voters = `${shipped}\ncontroller.quorum.voters=1@a:9093`;
    const asked = clusterOf(voters, { key: "mode", value: "zookeeper" });
    expect(asked).toMatchObject({ zookeeper: 3 });
    expect(asked.controllers).toBeUndefined();
  });

  test("KRaft settings inside the scenario have the same effect", () => {
    const config = "{ KAFKA_PROCESS_ROLES: broker, KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093' }";
    const { scenario, notes } = resolve(`cluster: { config: ${config} }\ntopics: [{ name: t }]`);
    expect(scenario.cluster).toMatchObject({ zookeeper: 0, controllers: 1, config: {} });
    expect(notes?.[0]).toEqual({ name: "KAFKA_PROCESS_ROLES", key: "--mode kraft" });
  });
});
