/** Tests that a trial runs the system in the user's files, or warns where it does not. */
import { describe, expect, test } from "vitest";
import type { Override } from "../../../src/scenario/overrides.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { readSettingsFile } from "../settings-file.ts";

const PLAIN = "topics: [{ name: orders }]\nproducers: [{ rate: 1 }]\nconsumers: [{ group: g }]";

function resolved(
  name: string,
  text: string,
  { scenario = PLAIN, isShipped = false, set = [] as Override[] } = {},
) {
  const { overrides, notes } = readSettingsFile(text, name);
  const file = parseScenarioFile(`name: t\ndescription: x\n${scenario}`, "t.yaml");
  const result = resolveScenario({ ...file, isShipped }, "1", [...overrides, ...set], notes);
  return { ...result.scenario, warnings: settingWarnings(result.notes ?? []) };
}

describe("a file's list of voters", () => {
  const text = "process.roles=broker\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1";
  const levelOf = (fields: string) => {
    const { cluster, warnings } = resolved("a", text, {
      scenario: `kafka: "4.1"\n${PLAIN}\n${fields}`,
    });
    return [cluster.config["kraft.version"], warnings.some((one) => one.includes("static quorum"))];
  };

  test.each([
    "admin: [{ at: 1s, remove-voter: ctl3 }]",
    "cluster: { controllers: 3, voters: 2 }\nadmin: [{ at: 1s, add-voter: ctl3 }]",
    "cluster: { controllers: 3, voters: 1 }",
  ])("yields to %j, with a warning", (fields) => {
    expect(levelOf(fields)).toEqual([1, true]);
  });

  test("makes the quorum of any other scenario static", () => {
    expect(levelOf("cluster: { controllers: 3, voters: 3 }")).toEqual([0, false]);
  });
});

describe("a broker file and a topic's own settings", () => {
  const scenario = `cluster: { brokerConfig: { 2: { min.insync.replicas: 3 } } }
topics: [{ name: orders, replicationFactor: 3, config: { min.insync.replicas: 2, retention.ms: 9 } }]`;
  const text = "min.insync.replicas=1\nlog.retention.hours=1";

  test("the file overrides a shipped scenario", () => {
    const { cluster, topics, warnings } = resolved("a", text, { scenario, isShipped: true });
    expect(cluster.config).toEqual({ "min.insync.replicas": 1, "log.retention.ms": 3_600_000 });
    expect([topics[0]?.config, cluster.brokerConfig["2"], warnings]).toEqual([{}, {}, []]);
  });

  test("the user's scenario overrides the file, with a warning", () => {
    expect(resolved("a", text, { scenario }).warnings).toEqual([
      "min.insync.replicas=1 in a is overridden: topic orders has min.insync.replicas=2",
      "min.insync.replicas=1 in a is overridden: b2 has min.insync.replicas=3",
      "log.retention.ms=3600000 in a is overridden: topic orders has retention.ms=9",
    ]);
  });

  test("--set overrides both", () => {
    const set = [{ key: "min.insync.replicas", value: "3" }];
    const { topics, warnings } = resolved("a", text, { scenario, isShipped: true, set });
    expect([topics[0]?.config, warnings]).toEqual([{ "min.insync.replicas": 3 }, []]);
  });

  test("the default replication factor applies to a shipped topic", () => {
    const options = { scenario, isShipped: true };
    const [topic] = resolved("a", "default.replication.factor=1", options).topics;
    expect([topic?.replicationFactor, topic?.config]).toEqual([1, { "retention.ms": 9 }]);
  });

  test("a shipped topic that is safer than the file's default gets a warning", () => {
    expect(resolved("a", "log.retention.ms=5", { scenario, isShipped: true }).warnings).toEqual([
      expect.stringContaining("gives orders min.insync.replicas=2, but a does not set it"),
    ]);
  });
});

describe("consumer settings", () => {
  test.each([
    [false, "auto", "after"],
    [false, "before", "before"],
    [true, "after", "auto"],
  ])("enable.auto.commit=%s turns commit: %s into %s", (value, written, commit) => {
    const scenario = `topics: [{ name: t }]\nconsumers: [{ group: g, commit: ${written} }]`;
    const { consumers } = resolved("a", `enable.auto.commit=${value}`, { scenario });
    expect(consumers[0]?.commit).toBe(commit);
  });

  test("assignors may be Java class names", () => {
    const key = "partition.assignment.strategy";
    const classes = ["CooperativeSticky", "Sticky", "Range", "RoundRobin"].map(
      (name) => `org.apache.kafka.clients.consumer.${name}Assignor`,
    );
    expect(resolved("a", `${key}=${classes.join(", ")}`).consumers[0]?.config[key]).toBe(
      "cooperative-sticky,sticky,range,roundrobin",
    );
    expect(() => resolved("a", `${key}=com.example.RangeAssignor`)).toThrow(
      `a:1: ${key}: expected one of range`,
    );
  });

  test("group.protocol must be one that Kafka's consumer accepts", () => {
    expect(() => resolved("a", "group.protocol=share")).toThrow("a:1: group.protocol: expected");
  });
});

describe("Compose", () => {
  const node = (id: number, roles: string, more = "") =>
    `  n${id}: { image: "apache/kafka:4.1.0", environment: { <<: *all, KAFKA_NODE_ID: ${id}, KAFKA_PROCESS_ROLES: "${roles}"${more} } }\n`;
  const compose = (...services: string[]) =>
    `x-all: &all { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1 }\nservices:\n${services.join("")}`;

  test("one broker runs as one broker, and tools are not counted", () => {
    const job = "  init: { image: apache/kafka, command: kafka-topics.sh --create }\n";
    const ui = "  ui: { image: kafbat/kafka-ui, environment: [KAFKA_CLUSTERS_0_NAME=a] }\n";
    const result = resolved("c.yaml", compose(node(1, "broker,controller"), job, ui));
    expect(result).toMatchObject({
      kafka: "4.1",
      cluster: { brokers: 1, controllers: 1, combined: true },
      topics: [{ replicationFactor: 1 }],
      warnings: ["orders has replication factor 1, because c.yaml has no more brokers"],
    });
  });

  test("a replication factor that the user chose is not lowered", () => {
    const scenario = "topics: [{ name: t, replicationFactor: 2 }]";
    expect(() => resolved("c.yaml", compose(node(1, "broker")), { scenario })).toThrow(
      "replication factor 2 exceeds the number of brokers (1)",
    );
  });

  test("racks follow the order of the broker IDs, and controllers are counted apart", () => {
    const racks = { 4: "c", 2: "a", 3: "b" };
    const brokers = [4, 2, 3] as const;
    const services = brokers.map((id) => node(id, "broker", `, KAFKA_BROKER_RACK: ${racks[id]}`));
    expect(resolved("c.yaml", compose(...services, node(9, "controller")))).toMatchObject({
      cluster: { brokers: 3, controllers: 1, combined: false, racks: ["a", "b", "c"] },
      warnings: [],
    });
  });

  describe("with ZooKeeper", () => {
    const text = `services:
  zk: { image: "confluentinc/cp-zookeeper:7.4.0" }
  kafka:
    image: confluentinc/cp-kafka:7.4.0
    deploy: { replicas: 4 }
    environment: [KAFKA_ZOOKEEPER_CONNECT=zk:2181]`;

    test("a release that is not simulated is replaced by the closest one", () => {
      expect(resolved("c.yaml", text)).toMatchObject({
        kafka: "3.6",
        cluster: { brokers: 4, zookeeper: 1 },
        warnings: [expect.stringContaining("c.yaml names Kafka 3.4")],
      });
    });

    test.each([
      { key: "kafka", value: "4.4" },
      { key: "mode", value: "kraft" },
    ])("--$key $value takes precedence", (option) => {
      const { cluster } = resolved("c.yaml", text, { set: [option] });
      expect(cluster).toMatchObject({ brokers: 4, zookeeper: 0, controllers: 3 });
    });
  });
});

describe("other descriptions of a cluster", () => {
  test("Terraform for MSK gives the brokers' settings, number and release", () => {
    const text = `resource "aws_msk_configuration" "shop" {
  server_properties = <<-END
    # Two copies }
    min.insync.replicas = 2
  END
}
resource "aws_msk_cluster" "shop" {
  kafka_version          = "3.9.x.kraft"
  number_of_broker_nodes = 6
  configuration_info { arn = aws_msk_configuration.shop.arn }
}`;
    expect(resolved("main.tf", text)).toMatchObject({
      kafka: "3.9",
      cluster: { brokers: 6, controllers: 3, config: { "min.insync.replicas": 2 } },
    });
    const computed = text.replace(/<<-END[\s\S]*END/, 'file("server.properties")');
    expect(resolved("main.tf", computed).warnings).toEqual([
      "main.tf:2: server_properties is an expression, so it is not applied",
    ]);
  });

  test("kafka-topics --describe gives a topic's size and settings", () => {
    const text = `Topic: orders\tTopicId: A\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: cleanup.policy=compact,delete,min.insync.replicas=2
\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2`;
    const config = { "cleanup.policy": "compact,delete", "min.insync.replicas": 2 };
    expect(resolved("describe.txt", text)).toMatchObject({
      topics: [{ partitions: 2, replicationFactor: 2, config }],
    });
  });

  test.each([
    ["1,2", "2,4", 3],
    ["0,1", "2,3", 4],
  ])("kafka-topics --describe gives the replicas %s and %s", (first, second, brokers) => {
    const text = `Topic: orders\tPartitionCount: 2\tReplicationFactor: 2\tConfigs:
\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: ${first}\tIsr: 1
\tTopic: orders\tPartition: 1\tLeader: 1\tReplicas: ${second}\tIsr: 1`;
    const { topics, cluster } = resolved("describe.txt", text);
    expect(topics[0]?.replicas?.join(" ")).toBe(`${first} ${second}`);
    expect(cluster.brokers).toBe(brokers);
  });
});

describe("client libraries", () => {
  test("a key that Spring Boot ignores is not applied", () => {
    const text = "spring.kafka.consumer: { session-timeout-ms: 6000, enable-auto-commit: false }";
    const { consumers, warnings } = resolved("application.yml", text);
    expect(consumers[0]?.config).toEqual({ "enable.auto.commit": false });
    expect(warnings).toEqual([expect.stringMatching(/ignores .*properties.session.timeout.ms$/)]);
  });

  test("librdkafka may have a message timeout below the request timeout", () => {
    const { producers, warnings } = resolved("p.conf", "message.timeout.ms=10000");
    expect(producers[0]?.config["delivery.timeout.ms"]).toBe(10_000);
    expect(producers[0]?.config["enable.idempotence"]).toBe(false);
    expect(warnings).toEqual([]);
  });

  test("a Spring consumer commits after processing, unless its file enables automatic commits", () => {
    const commitOf = (line: string) =>
      resolved("application.properties", `spring.kafka.consumer.${line}`).consumers[0]?.commit;
    expect(commitOf("max-poll-records=10")).toBe("after");
    expect(commitOf("enable-auto-commit=true")).toBe("auto");
  });
});

test.each([
  ["a", "broker.id=1\nnum.io.threads=8\nmax.connections=5", "could matter: max.connections"],
  ["a", "acks=1\nclient.id=a\npartitioner.class=a.B", "could matter: partitioner.class"],
  ["a", "spring.kafka.listener.ack-mode=manual", "could matter: spring.kafka.listener.ack-mode"],
])("what is not simulated but could matter gets a warning: %s %j", (name, text, warning) => {
  expect(resolved(name, text).warnings).toEqual([expect.stringContaining(warning)]);
});
