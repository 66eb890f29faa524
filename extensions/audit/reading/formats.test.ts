/** Tests what an audit reads from deployments: the conventions of images, charts, operators and providers. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { type Files, systemIn } from "../testing/memory-disk.ts";

/** Audits `named`. The files in `others` are only in the same folder. */
function read(named: Files, others: Files = {}) {
  const system = systemIn({ ...named, ...others }, Object.keys(named));
  const { brokers, quorum, topics, producers, consumers } = system;
  return {
    ...system,
    brokers: brokers.length,
    [quorum.kind]: quorum.size,
    combined: quorum.isCombined,
    racks: system.isRackAware ? [...new Set(brokers.map(({ zone }) => zone))] : undefined,
    topics: topics.map(
      ({ name, partitions, replicationFactor }) => `${name} ${partitions}x${replicationFactor}`,
    ),
    topicConfig: topics[0]?.config,
    producer: producers[0]?.fields.config,
    consumer: consumers[0]?.fields.config,
    assumed: system.assumptions.join("; "),
    warnings: settingWarnings(system.notes).join("\n"),
  };
}

const MIN_ISR = "min.insync.replicas";
const OFFSETS = "offsets.topic.replication.factor";

describe("Compose", () => {
  const compose = (services: string, others: Files = {}) =>
    read({ "compose.yaml": `services:\n${services}` }, others);
  const three = (image: string, variables: string) =>
    compose(`  k: { image: "${image}", scale: 3, environment: { ${variables} } }`);

  test("each image has its own prefix and defaults", () => {
    const both = "KAFKA_MIN_INSYNC_REPLICAS: 2, KAFKA_CFG_NUM_PARTITIONS: 5";
    const bitnami = three("bitnami/kafka:3", both);
    expect(bitnami).toMatchObject({ kafka: "3.9", config: { [OFFSETS]: 1, "num.partitions": 5 } });
    expect(bitnami.config).not.toHaveProperty([MIN_ISR]);
    expect(bitnami.warnings).toContain("does not pass KAFKA_MIN_INSYNC_REPLICAS to Kafka");
    expect(bitnami.assumed).toContain(`Bitnami's default ${OFFSETS}=1`);
    const apache = three("apache/kafka:4.1.0@sha256:12ab", both);
    expect(apache).toMatchObject({ kafka: "4.1", config: { [MIN_ISR]: 2 } });
    expect(apache.config).not.toHaveProperty(["num.partitions"]);
    expect(apache.config).not.toHaveProperty([OFFSETS]);
  });

  test("apache/kafka without settings is one combined node", () => {
    expect(compose("  k: { image: apache/kafka:3.9.1 }")).toMatchObject({
      brokers: 1,
      controllers: 1,
      combined: true,
    });
  });

  test("Debezium's image has its own version numbers and variables", () => {
    const system = compose(`  z: { image: "quay.io/debezium/zookeeper:2.5" }
  k: { image: "quay.io/debezium/kafka:2.5", environment: [ZOOKEEPER_CONNECT=z:2181, "CREATE_TOPICS=a:2:1:compact"] }`);
    expect(system).toMatchObject({
      kafka: "3.6",
      zookeeper: 1,
      topics: ["a 2x1"],
      topicConfig: { "cleanup.policy": "compact" },
    });
  });

  test.each([
    ["confluentinc/cp-zookeeper", "ZOOKEEPER_SERVERS: 'z1:2888:3888;z2:2888:3888'"],
    ["zookeeper", "ZOO_SERVERS: 'server.1=z1:2888:3888;2181 server.2=z2:2888:3888;2181'"],
  ])("servers of %s that do not list each other are not an ensemble", (image, list) => {
    const warningsOf = (variables) =>
      compose(`  z1: { image: ${image}, environment: { ${variables} } }
  z2: { image: ${image}, environment: { ${variables} } }
  k: { image: "confluentinc/cp-kafka:7.6.0", environment: { KAFKA_ZOOKEEPER_CONNECT: "z1:2181,z2:2181" } }`)
        .warnings;
    expect(warningsOf("")).toMatch(/z1, z2 have no list.*standalone/);
    expect(warningsOf(list)).not.toMatch(/standalone/);
  });

  test("a name that Kafka does not know is not applied", () => {
    const { config, warnings } = three(
      "apache/kafka",
      "KAFKA_MIN_IN_SYNC_REPLICAS: 2, KAFKA_RETENTION_MS: 5, KAFKA_CREATE_TOPICS: 'a:1:1'",
    );
    expect(config).not.toHaveProperty([MIN_ISR]);
    expect(warnings).toMatch(
      /ignores KAFKA_CREATE_TOPICS.*Did you mean KAFKA_MIN_INSYNC_REPLICAS.*KAFKA_LOG_RETENTION_MS/s,
    );
  });

  test("of two clusters the larger one is read, and an application's variables are not a broker's", () => {
    const broker = (zoo: string, more = "") =>
      `{ image: confluentinc/cp-kafka:7.6.0, environment: { KAFKA_ZOOKEEPER_CONNECT: "${zoo}:2181", ${more} } }`;
    const system = compose(`  z1: { image: zookeeper }
  z2: { image: zookeeper }
  a: ${broker("z1", "KAFKA_NUM_PARTITIONS: 5")}
  b: ${broker("z2", "KAFKA_MIN_INSYNC_REPLICAS: 2")}
  c: ${broker("z2")}
  app: { image: shop, environment: { KAFKA_REQUEST_TIMEOUT_MS: 7, SPRING_KAFKA_PRODUCER_ACKS: 1 } }`);
    expect(system).toMatchObject({ brokers: 2, zookeeper: 1 });
    expect(Object.keys(system.config)).not.toEqual(expect.arrayContaining(["num.partitions"]));
    expect(system.config).not.toHaveProperty(["request.timeout.ms"]);
    expect(system.warnings).toMatch(
      /only the cluster b\+c is.*SPRING_KAFKA_PRODUCER_ACKS.*not set that way on c/s,
    );
  });

  test("extends, env_file and a mounted server.properties are read, or else named", () => {
    const services = `  a: { extends: { file: base/kafka.yaml, service: node }, environment: [KAFKA_NUM_PARTITIONS=4] }
  b: { extends: a }`;
    const base = `services: { node: { image: apache/kafka, env_file: k.env, volumes: ["./config:/mnt/shared/config"] } }`;
    const system = compose(services, {
      "base/kafka.yaml": base,
      "base/k.env": "KAFKA_NUM_PARTITIONS=2\nKAFKA_MIN_INSYNC_REPLICAS=2",
      "base/config/server.properties": `${MIN_ISR}=1\nlog.retention.hours=1`,
    });
    expect(system).toMatchObject({
      brokers: 2,
      config: { "num.partitions": 4, [MIN_ISR]: 2, "log.retention.ms": 3_600_000 },
    });
    expect(compose(services, { "base/kafka.yaml": base }).warnings).toMatch(
      /env_file k.env is not read.*server.properties is not read/s,
    );
  });

  test("a setup script's variables, loops and comments are followed", () => {
    const script = `SIZE=2
# kafka-topics --create --topic old
for t in a b; do kafka-topics --create --topic "$t" --partitions $SIZE --replication-factor \${COPIES}; done
kafka-topics --create --topic plain
kafka-topics --create --topic "$1"`;
    const system = compose(
      `  k: { image: apache/kafka, scale: 3, environment: [KAFKA_PROCESS_ROLES=broker] }
  init: { image: apache/kafka, command: sh /init.sh, volumes: ["./init.sh:/init.sh"], environment: [COPIES=2] }`,
      { "init.sh": script },
    );
    expect(system.topics).toEqual(["a 2x2", "b 2x2", "plain 3x1"]);
    expect(system.warnings).toContain("topics whose names are computed");
  });

  test("one machine's file of a larger cluster gets enough brokers", () => {
    const variables =
      "KAFKA_ZOOKEEPER_CONNECT: 'far:2181', KAFKA_DEFAULT_REPLICATION_FACTOR: 3, KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS: 9000";
    const system = compose(
      `  k: { image: "confluentinc/cp-kafka:7.6.0", environment: { ${variables} } }`,
    );
    expect(system).toMatchObject({
      brokers: 3,
      guesses: expect.arrayContaining([
        expect.objectContaining({ key: "cluster.zookeeper", readings: { safe: "3", unsafe: "1" } }),
      ]),
    });
    expect(system.warnings).toContain("needs 3 brokers");
  });

  test("a built image's node is a controller if it is a voter", () => {
    const system = compose(
      "  k: { build: ., environment: [KAFKA_LISTENERS=x, KAFKA_VERSION=4.1.0, KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:9093] }",
    );
    expect(system).toMatchObject({ kafka: "4.1", brokers: 1, combined: true });
  });

  test("ZooKeeper's own limits are applied", () => {
    const system = compose(`  z: { image: zookeeper, environment: [ZOO_SYNC_LIMIT=3, ZOO_MY_ID=1] }
  k: { image: bitnami/kafka, environment: [KAFKA_CFG_ZOOKEEPER_CONNECT=z:2181, KAFKA_CFG_SEGMENT_MS=1] }`);
    expect(system).toMatchObject({ zookeeperConfig: { syncLimit: 3 } });
    expect(system.warnings).toContain("Did you mean KAFKA_CFG_LOG_ROLL_MS");
  });

  test("an ignored variable is named even if another one sets the same setting", () => {
    const { warnings } = three(
      "apache/kafka",
      "KAFKA_MIN_INSYNC_REPLICAS: 1, KAFKA_CFG_MIN_INSYNC_REPLICAS: 2",
    );
    expect(warnings).toContain("does not pass KAFKA_CFG_MIN_INSYNC_REPLICAS");
  });

  test("a script that starts Kafka itself passes on only what it writes to the file", () => {
    const { config, warnings } = compose(`  k:
    image: apache/kafka
    environment: { KAFKA_MIN_INSYNC_REPLICAS: 2, SIZE: 5 }
    command: |
      sed -i "s|num.partitions=.*|num.partitions=$$SIZE|" my.properties
      echo "log.retention.hours=1" >> my.properties
      kafka-server-start.sh my.properties`);
    expect(config).toMatchObject({ "num.partitions": 5, "log.retention.ms": 3_600_000 });
    expect(config[MIN_ISR]).toBe(1);
    expect(warnings).toContain("does not pass KAFKA_MIN_INSYNC_REPLICAS");
  });

  test("a broker in an inactive profile is left out", () => {
    const node = "image: apache/kafka, environment: [KAFKA_LISTENERS=x]";
    expect(compose(`  a: { ${node} }\n  b: { ${node}, profiles: [big] }`).brokers).toBe(1);
  });
});

describe("Kubernetes", () => {
  const pool = (
    name: string,
    cluster: string,
    replicas: number,
    role: string,
    storage = "{}",
  ) => `kind: KafkaNodePool
metadata: { name: ${name}, labels: { strimzi.io/cluster: ${cluster} } }
spec: { replicas: ${replicas}, roles: [${role}], storage: ${storage} }`;
  const kafka = (name: string) =>
    `kind: Kafka\nmetadata: { name: ${name} }\nspec: { kafka: { replicas: 9, storage: { type: ephemeral } } }`;

  test("node pools add up over files, and replace the Kafka resource's size and storage", () => {
    const jbod =
      "{ type: jbod, volumes: [{ type: persistent-claim }, { type: persistent-claim }] }";
    const system = read({
      "a.yaml": [
        kafka("x"),
        pool("p", "x", 2, "broker", jbod),
        kafka("y"),
        pool("q", "y", 7, "broker"),
      ].join("\n---\n"),
      "b.yaml": pool("r", "x", 3, "controller, broker"),
    });
    expect(system).toMatchObject({ brokers: 5, controllers: 3, combined: true, deployment: {} });
    expect(system.deployment.isEphemeral).toBeUndefined();
    expect(String(system.config["log.dirs"]).split(",")).toHaveLength(2);
    expect(system.warnings).toContain("only the cluster x");
  });

  test("a cluster whose node pools are not among the files gets a warning", () => {
    const alone = { "a.yaml": "kind: Kafka\nspec: { kafka: { version: 4.1.0 } }" };
    expect(read(alone).warnings).toContain("the node pools are in another file");
    expect(read({ ...alone, "b.yaml": pool("p", "x", 3, "controller, broker") }).warnings).toBe("");
  });

  test("Confluent's operator", () => {
    const resource = (kind: string, spec: string) =>
      `{ apiVersion: platform.confluent.io/v1beta1, kind: ${kind}, metadata: { name: a }, spec: { ${spec} } }`;
    const items = [
      resource("KRaftController", "replicas: 5"),
      resource(
        "Kafka",
        `replicas: 4, image: { application: "cp-server:8.0.1" }, configOverrides: { server: [${MIN_ISR}=2] }`,
      ),
      resource("KafkaTopic", "replicas: 2, partitionCount: 4"),
    ];
    const system = read({ "a.yaml": `kind: List\nitems: [${items}]` });
    expect(system).toMatchObject({
      kafka: "4.0",
      brokers: 4,
      controllers: 5,
      topics: ["a 4x2"],
      config: { [MIN_ISR]: 2 },
    });
  });

  test("a StatefulSet's ConfigMap and exported variables are read, and a Secret's base64 is not", () => {
    const system = read({
      "a.yaml": `kind: Secret
data: { kafka.properties: YWNrcz0x }
---
{ kind: ConfigMap, metadata: { name: k }, data: { KAFKA_NUM_PARTITIONS: "5" } }
---
kind: StatefulSet
spec:
  replicas: 4
  template:
    spec:
      containers:
        - image: confluentinc/cp-kafka:7.9.0
          envFrom: [{ configMapRef: { name: k } }]
          command: [sh, -c, "export KAFKA_MIN_INSYNC_REPLICAS=2 && export KAFKA_BROKER_RACK=$(cat /zone); /etc/confluent/docker/run"]`,
    });
    expect(system).toMatchObject({
      brokers: 4,
      racks: ["a", "b", "c"],
      config: { [MIN_ISR]: 2, "num.partitions": 5 },
    });
  });
});

describe("Helm", () => {
  const values = (text: string) => read({ "values.yaml": text });

  test("Bitnami's old chart flushes every second and has one ZooKeeper server", () => {
    const system = values(
      "replicaCount: 3\nmaxMessageBytes: _2000000\nlogRetentionBytes: _-1\nzookeeper: { enabled: true }",
    );
    expect(system).toMatchObject({
      zookeeper: 1,
      topics: ["events 3x1"],
      config: { "log.flush.interval.ms": 1_000, "message.max.bytes": 2_000_000, [OFFSETS]: 1 },
    });
  });

  test("Bitnami's new chart ignores the old fields, variables and the section of a pool without pods", () => {
    const system = values(`controller: { replicaCount: 3 }
broker: { persistence: { enabled: false }, extraConfig: "${MIN_ISR}=3" }
numPartitions: 5
extraEnvVars: [{ name: KAFKA_CFG_MIN_INSYNC_REPLICAS, value: "2" }]`);
    expect(Object.keys(system.config).filter((key) => /insync|partitions/.test(key))).toEqual([]);
    expect(system.deployment).toEqual({
      releaseSource: "Kafka 3.9, which Bitnami's chart 31 ships",
    });
    expect(system.warnings).toMatch(
      /ignores numPartitions.*ignores KAFKA_CFG_MIN_INSYNC.*broker.extraConfig/s,
    );
  });

  test("another chart's controllers are not brokers", () => {
    const system = values(
      "image: { repository: acme/kafka, tag: v4.0.0 }\ncontroller: { replicaCount: 3 }\nbroker: { replicaCount: 4 }",
    );
    expect(system).toMatchObject({ kafka: "4.0", brokers: 4, controllers: 3 });
  });

  test("a chart of the user's own may have any names for its sections", () => {
    const system = values(`Brokers: 2
NumReplicaFetchers: 2
environment: [{ name: KAFKA_MIN_INSYNC_REPLICAS, value: "2" }]
topics: { a: { partitions: 1, replicas: 2, retentionMs: 90000 } }`);
    expect(system).toMatchObject({
      brokers: 2,
      config: { [MIN_ISR]: 2, "num.replica.fetchers": 2 },
      topicConfig: { "retention.ms": 90_000 },
    });
  });

  test("Confluent's chart needs ZooKeeper even if its values name nothing else", () => {
    expect(
      values("cp-zookeeper: { servers: 5 }\ncustomEnv: { KAFKA_NUM_PARTITIONS: 2 }"),
    ).toMatchObject({ zookeeper: 5, topics: ["events 2x1"] });
  });

  test("a cluster that does not set min.insync.replicas has Kafka's default", () => {
    for (const system of [
      values("cp-kafka: { enabled: true }"),
      read({ "server.properties": "broker.id=1" }),
    ]) {
      expect(system.assumed).toContain(`Kafka's default ${MIN_ISR}=1`);
    }
  });

  test("the values in a HelmRelease", () => {
    const text =
      "kind: HelmRelease\nspec: { chart: { spec: { chart: kafka } }, values: { controller: { replicaCount: 5 } } }";
    expect(values(text)).toMatchObject({ brokers: 5, controllers: 5, combined: true });
  });
});

describe("Terraform", () => {
  const module = `variable "settings" { default = {} }
variable "subnets" {}
resource "aws_msk_configuration" "this" {
  server_properties = join("\\n", [for k, v in merge({ "num.partitions" = 2 }, var.settings) : format("%s=%s", k, v)])
}
resource "aws_msk_cluster" "this" {
  kafka_version          = "3.6.0"
  number_of_broker_nodes = 3 * length(var.subnets)
  broker_node_group_info { client_subnets = var.subnets }
  dynamic "configuration_info" {
    for_each = length(var.settings) > 0 ? [1] : []
    content { arn = aws_msk_configuration.this.arn }
  }
}`;

  test("a local module is evaluated, and MSK's defaults follow its subnets", () => {
    const main = `resource "aws_subnet" "a" { count = var.zones }
module "kafka" {
  source   = "./msk"
  subnets  = aws_subnet.a[*].id
  settings = { "log.retention.hours" = 1 + 1 }
}`;
    expect(
      read({ "main.tf": main }, { "msk/main.tf": module, "terraform.tfvars": "zones = 2" }),
    ).toMatchObject({
      kafka: "3.6",
      brokers: 6,
      racks: ["a", "b"],
      topics: ["events 2x2"],
      config: {
        [MIN_ISR]: 1,
        "unclean.leader.election.enable": true,
        "log.retention.ms": 7_200_000,
      },
    });
  });

  test("a configuration applies only to the cluster that refers to it", () => {
    const { config, warnings } = read({ "main.tf": module });
    expect(config).not.toHaveProperty(["num.partitions"]);
    expect(warnings).toContain("has no configuration_info");
  });

  test.each([
    'storage_mode = "TIERED"',
    'broker_node_group_info { instance_type = "express.m7g.large" }',
  ])("MSK has no unclean elections with %s", (line) => {
    const { config, warnings } = read({
      "main.tf": `resource "aws_msk_cluster" "a" {\n${line}\n}`,
    });
    expect(config["unclean.leader.election.enable"]).toBe(false);
    expect(warnings).toContain("not simulated");
  });

  test("for_each creates a topic for each entry, on the Aiven service in the folder", () => {
    const topics = `locals { sizes = { a = { copies = 2 }, b = {} } }
resource "aiven_kafka_topic" "all" {
  for_each    = local.sizes
  topic_name  = "shop.\${each.key}"
  partitions  = 4
  replication = try(each.value.copies, 3)
}`;
    const service = `resource "aiven_kafka" "a" {
  plan = "premium-6x-8"
  kafka_user_config {
    kafka_version = "4.0"
    kafka { min_insync_replicas = 2 }
  }
}`;
    expect(read({ "topics.tf": topics }, { "service.tf": service })).toMatchObject({
      kafka: "4.0",
      brokers: 6,
      topics: ["shop.a 4x2", "shop.b 4x3"],
      config: { [MIN_ISR]: 2 },
    });
  });

  test("a Confluent Cloud topic has that service's defaults", () => {
    const system = read({ "a.tf": 'resource "confluent_kafka_topic" "a" { topic_name = "t" }' });
    expect(system).toMatchObject({ topics: ["t 6x3"], config: { [MIN_ISR]: 2 } });
  });

  test("an empty for_each creates no topic, and another provider's cluster is not the topics' own", () => {
    const cluster = 'resource "aws_msk_cluster" "a" { number_of_broker_nodes = 6 }';
    expect(
      read({ "a.tf": `${cluster}\nresource "aws_msk_topic" "t" { for_each = {} }` }).topics,
    ).toEqual(["events 3x3"]);
    expect(
      read({ "a.tf": 'resource "aiven_kafka_topic" "t" { partitions = 1 }' }, { "b.tf": cluster })
        .brokers,
    ).toBe(3);
  });

  test("null gives way to the default of a variable that is not nullable", () => {
    const inner =
      'variable "n" {\ndefault = 6\nnullable = false\n}\nresource "aws_msk_cluster" "a" { number_of_broker_nodes = var.n }';
    expect(
      read({ "a.tf": 'module "m" {\nsource = "./m"\nn = null\n}' }, { "m/a.tf": inner }).brokers,
    ).toBe(6);
  });

  test("a syntax error names its line", () => {
    expect(() => read({ "a.tf": 'resource "a" "b" {\n  c = [1\n}' })).toThrow(
      "a.tf:3: malformed Terraform",
    );
  });
});

describe("clients", () => {
  test("only Spring's active profile applies", () => {
    const profile = (name: string, acks: string) =>
      `#---\nspring.config.activate.on-profile=${name}\nspring.kafka.producer.acks=${acks}`;
    const text = `spring.profiles.active=live\n${profile("live", "1")}\n${profile("test", "0")}`;
    const { producer, warnings } = read({ "application.properties": text });
    expect(producer).toMatchObject({ acks: "1" });
    expect(warnings).toContain("the profile test is not applied");
  });

  test("Spring does not relax the names under properties, and an application's own keys are named", () => {
    const text =
      "spring.kafka.producer.properties: { enable-idempotence: false, retries: '$R' }\nshop.kafka.acks: 0";
    const { producer, warnings } = read({ "application.yml": text });
    expect([producer["enable.idempotence"], producer.retries]).toEqual([undefined, 0]);
    expect(warnings).toMatch(/ignores enable-idempotence.*R is not set.*shop.kafka.acks/s);
  });

  test("Spring Cloud Stream's binder sends with acks=1", () => {
    expect(
      read({ "application.yml": "spring.cloud.stream.kafka.binder.brokers: k" }).producer,
    ).toMatchObject({ acks: "1" });
  });

  test("a program's prefix on librdkafka's settings is removed", () => {
    const { producer } = read({
      "shipper.conf": "output = kafka\nkafka.topic.request.required.acks = 1",
    });
    expect(producer).toMatchObject({ acks: "1", "enable.idempotence": false });
  });

  test("librdkafka's connection settings serve both clients", () => {
    const { producer } = read({ "client.properties": "sasl.username=a\nsession.timeout.ms=45000" });
    expect(producer).toMatchObject({ "enable.idempotence": false });
  });

  test("a prefix names the client", () => {
    const system = read({ "worker.properties": "producer.acks=1\nconsumer.max.poll.records=5" });
    expect(system).toMatchObject({ producer: { acks: "1" }, consumer: { "max.poll.records": 5 } });
  });
});

test("broker ids that follow the controllers' add no brokers, and the ISR is kept", () => {
  const text = `Topic: t PartitionCount: 1 ReplicationFactor: 3 Configs: cleanup.policy=compact, delete
  Partition: 0 Leader: 5 Replicas: 5,6,4 Isr: 5,6`;
  const system = read({ "topics.txt": text });
  expect(system).toMatchObject({ brokers: 3, topicConfig: { "cleanup.policy": "compact,delete" } });
  expect(systemIn({ "topics.txt": text }).topics[0].states).toMatchObject([
    { leader: 5, isr: [5, 6] },
  ]);
});
