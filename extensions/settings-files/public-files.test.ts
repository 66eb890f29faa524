/** Tests that settings files are accepted unmodified, in the forms that public projects use. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { readSettingsFile } from "./settings-file.ts";

const SCENARIO = `name: t
description: x
topics: [{ name: orders }]
producers: [{ rate: 1 }]
consumers: [{ count: 1, group: g }]`;

/** Applies a settings file to a scenario and returns the resulting configuration. */
function taken(file: string, text: string, variables: { readonly [name: string]: string } = {}) {
  const { overrides, notes } = readSettingsFile(text, file, null, variables);
  const { scenario } = resolveScenario(
    parseScenarioFile(SCENARIO, "t.yaml"),
    "1",
    [...overrides],
    notes,
  );
  const { cluster, topics, producers, consumers } = scenario;
  return { notes, cluster, topics, producer: producers[0]?.config, consumer: consumers[0]?.config };
}

const broker = (id: number) => `  kafka${id}:
    image: confluentinc/cp-kafka:7.6.1
    ports: ["${9091 + id}:${9091 + id}"]
    environment:
      KAFKA_BROKER_ID: ${id}
      KAFKA_ZOOKEEPER_CONNECT: "zoo1:2181,zoo2:2182"
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka${id}:1909${id},DOCKER://\${DOCKER_HOST_IP:-127.0.0.1}:909${id}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,DOCKER:PLAINTEXT
      KAFKA_MIN_INSYNC_REPLICAS: 2
      KAFKA_LOG4J_LOGGERS: "kafka.controller=INFO,state.change.logger=INFO"
`;

test("Compose: three brokers and their ZooKeeper", () => {
  const text = `version: '2.1'\nservices:\n  zoo1: { environment: { ZOO_MY_ID: 1 } }\n${[1, 2, 3].map(broker).join("")}`;
  expect(taken("docker-compose.yml", text).cluster).toMatchObject({
    brokers: 3,
    zookeeper: 3,
    config: { "min.insync.replicas": 2 },
  });
});

test("Compose: anchors, merged maps and unset variables of other services", () => {
  const text = `x-restart: &restart { restart: unless-stopped }
services:
  web: { image: "$WEB_IMAGE", environment: { RETENTION_DAYS: } }
  kafka:
    <<: *restart
    environment:
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_LOG_RETENTION_HOURS: "24"
      KAFKA_MESSAGE_MAX_BYTES: "50000000" # 50MB
      KAFKA_MAX_REQUEST_SIZE: "50000000"
      KAFKA_TOOLS_LOG4J_LOGLEVEL: "WARN"`;
  expect(taken("docker-compose.yml", text).cluster.config).toEqual({
    "offsets.topic.replication.factor": 1,
    "log.retention.ms": 86_400_000,
    "message.max.bytes": 50_000_000,
  });
});

test("Compose: one node that is broker and controller", () => {
  const text = `services:
  broker:
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: 'broker,controller'
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@broker:29093'
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs'
      CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk'
  schema-registry: { environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'broker:29092' } }`;
  const { cluster } = taken("docker-compose.yml", text);
  expect(cluster).toMatchObject({ controllers: 1, combined: true, zookeeper: 0 });
  expect(cluster.config["group.initial.rebalance.delay.ms"]).toBe(0);
});

test("Compose: Bitnami's names in a list", () => {
  const text = `services:
  kafka:
    environment:
      - KAFKA_CFG_NODE_ID=0
      - KAFKA_CFG_PROCESS_ROLES=controller,broker
      - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
      - KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE=false
      - ALLOW_PLAINTEXT_LISTENER=yes
      - "KAFKA_HEAP_OPTS=-Xmx512m -Xms512m"
  kafka-ui: { environment: { KAFKA_CLUSTERS_0_NAME: kafka-dev, DYNAMIC_CONFIG_ENABLED: true } }`;
  const { config } = taken("compose.yaml", text).cluster;
  expect(config["auto.create.topics.enable"]).toBe(false);
});

test("a .env file shared with other programs", () => {
  const text = `# Images
IMAGE_VERSION=1.9.0
export TRACES=1
KAFKA_PORT=9092
KAFKA_NUM_PARTITIONS=6 # as in production
KAFKA_BOOTSTRAP_SERVERS="kafka:\${KAFKA_PORT}"`;
  expect(taken(".env", text).cluster.config).toMatchObject({ "num.partitions": 6 });
});

test("Spring: several documents with profiles", () => {
  const text = `server: { port: 8080 }
spring:
  application: { name: settlement }
  kafka:
    bootstrap-servers: \${KAFKA_SERVERS:localhost:9092}
    producer:
      acks: all
      batch-size: 16KB
      value-serializer: org.springframework.kafka.support.serializer.JsonSerializer
      properties: { enable.idempotence: true, spring.json.add.type.headers: false }
    consumer: { group-id: settlement, auto-offset-reset: earliest, isolation-level: read_committed }
    listener: { ack-mode: manual_immediate, concurrency: 3 }
---
spring: { config: { activate: { on-profile: prod } }, kafka: { producer: { retries: 10 } } }`;
  const { producer, consumer } = taken("application.yml", text);
  expect(producer).toMatchObject({ acks: "all", "batch.size": 16_384, retries: 10 });
  expect(consumer).toMatchObject({ "isolation.level": "read_committed" });
});

test("Spring: properties of an application", () => {
  const text = `spring.application.name=notifications
spring.data.mongodb.uri=mongodb://localhost/test
spring.kafka.bootstrap-servers=localhost:9092
spring.kafka.consumer.group-id=\${spring.application.name}-group
spring.kafka.consumer.max-poll-records=1
spring.kafka.producer.properties.linger.ms=10
spring.kafka.consumer.properties.spring.json.trusted.packages=*`;
  const { producer, consumer } = taken("application.properties", text);
  expect(producer).toMatchObject({ "linger.ms": 10 });
  expect(consumer).toMatchObject({ "max.poll.records": 1 });
});

test("Quarkus: properties of channels", () => {
  const text = `quarkus.http.port=8080
kafka.bootstrap.servers=localhost:9092
mp.messaging.incoming.orders.connector=smallrye-kafka
mp.messaging.incoming.orders.auto.offset.reset=earliest
mp.messaging.outgoing.bookings.acks=1`;
  const { producer, consumer } = taken("application.properties", text);
  expect(producer).toMatchObject({ acks: "1" });
  expect(consumer).toMatchObject({ "auto.offset.reset": "earliest" });
});

test("Strimzi: node pools, a cluster and one of its topics", () => {
  const text = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: { name: dual-role, labels: { strimzi.io/cluster: my-cluster } }
spec:
  replicas: 3
  roles: [controller, broker]
  storage: { type: jbod, volumes: [{ id: 0, type: persistent-claim, size: 100Gi }] }
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: { name: my-cluster, annotations: { strimzi.io/node-pools: enabled, strimzi.io/kraft: enabled } }
spec:
  kafka:
    version: 3.9.0
    listeners: [{ name: plain, port: 9092, type: internal, tls: false }]
    config: { default.replication.factor: 3, min.insync.replicas: 2 }
  entityOperator: { topicOperator: {}, userOperator: {} }
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata: { name: orders, labels: { strimzi.io/cluster: my-cluster } }
spec: { partitions: 12, replicas: 3, config: { retention.ms: 7200000, segment.bytes: 1073741824 } }`;
  const { cluster, topics } = taken("kafka.yaml", text);
  expect(cluster).toMatchObject({ brokers: 3, controllers: 3, combined: true });
  expect(topics[0]).toMatchObject({ partitions: 12, config: { "retention.ms": 7_200_000 } });
});

test("librdkafka: a producer's configuration", () => {
  const text = `# used by the shipper
bootstrap.servers=kafka-1:9092,kafka-2:9092
compression.codec=lz4
queue.buffering.max.messages=2000000
queue.buffering.max.ms=5
batch.num.messages=200000
message.send.max.retries=1
socket.keepalive.enable=true
request.required.acks=1`;
  expect(taken("kafka_producer.conf", text).producer).toMatchObject({
    acks: "1",
    "linger.ms": 5,
    retries: 1,
  });
});

test("a Kafka 0.8 broker file", () => {
  const text = `broker.id=0
port=9092
log.dirs=/tmp/kafka-logs
num.partitions=2
log.flush.interval.messages=10000
log.retention.hours=168
log.cleanup.interval.mins=1
zookeeper.connect=localhost:2181
kafka.metrics.polling.interval.secs=5`;
  expect(taken("kafka.properties", text).cluster.config["num.partitions"]).toBe(2);
});

test("Kafka's own consumer.properties is recognized as a consumer's", () => {
  const text =
    "bootstrap.servers=localhost:9092\ngroup.id=test-consumer-group\n#auto.offset.reset=\n";
  const { overrides } = readSettingsFile(text, "consumer.properties");
  expect(overrides.map(({ key }) => key)).toEqual(["consumers[*].config.group.id"]);
});

test("Terraform: topics among other resources", () => {
  const text = `provider "kafka" {
  bootstrap_servers = ["localhost:9092"]
  ca_cert           = file("../secrets/ca.crt")
}

variable "retention" {
  default = "86400000" # a day
}

/* Quotas are of no topic. */
resource "kafka_quota" "client" {
  config = { "producer_byte_rate" = "3500000" }
}

resource "kafka_topic" "orders" {
  name               = "orders"
  partitions         = 4
  replication_factor = 2
  config = {
    "retention.ms"   = var.retention
    "cleanup.policy" = "compact,delete"
  }
  depends_on = [kafka_quota.client]
}

resource "aiven_kafka_topic" "customers" {
  topic_name = "customers"
  config { min_insync_replicas = 3 }
}`;
  const { topics } = taken("topics.tf", text);
  expect(topics).toMatchObject([
    {
      partitions: 4,
      replicationFactor: 2,
      config: { "retention.ms": 86_400_000, "cleanup.policy": "compact,delete" },
    },
  ]);
  expect(topics[0]?.config).not.toHaveProperty("min.insync.replicas");
});

test("Compose: five combined nodes are five brokers", () => {
  const text = `x-node: &node
  KAFKA_CFG_PROCESS_ROLES: broker,controller
  KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 1@a:9093,2@b:9093,3@c:9093,4@d:9093,5@e:9093`;
  expect(taken("compose.yaml", text).cluster).toMatchObject({ brokers: 5, controllers: 5 });
});

test("Compose: aliased values, unset variables and brokers that differ", () => {
  const text = `x-copies: &copies 2
services:
  a: { environment: { KAFKA_MIN_INSYNC_REPLICAS: *copies, KAFKA_LOG_RETENTION_MS: } }
  b: { environment: [KAFKA_NUM_PARTITIONS=4] }
  c: { environment: { KAFKA_NUM_PARTITIONS: 6 } }`;
  const { cluster, notes } = taken("compose.yaml", text);
  expect(cluster.config).toEqual({ "min.insync.replicas": 2, "num.partitions": 6 });
  expect(notes).toContainEqual({
    name: "KAFKA_NUM_PARTITIONS=4",
    key: null,
    why: "overridden by line 5",
  });
});

test("Spring: a default of -1, lists, and specific settings overriding general ones", () => {
  const text = `spring.kafka:
  producer:
    retries: 3
    acks: \${ACKS:-1}
    properties: { retries: 9, request.timeout.ms: 7000 }
  consumer.properties.partition.assignment.strategy: [org.apache.kafka.clients.consumer.RoundRobinAssignor]
  properties: { request.timeout.ms: 8000, max.poll.records: 5 }`;
  const { producer, consumer } = taken("application.yml", text);
  expect(producer).toEqual({ acks: "all", retries: 9, "request.timeout.ms": 7000 });
  expect(consumer).toMatchObject({
    "request.timeout.ms": 8000,
    "max.poll.records": 5,
    "partition.assignment.strategy": expect.stringMatching(/roundrobin/i),
  });
});

test("Spring: options that reach no client are reported, even if there are no others", () => {
  const text = "server.port: 8080\nspring.kafka.listener.ack-mode: record\nkafka.retries: often";
  expect(taken("application.yml", text).notes).toMatchObject([
    { name: "spring.kafka.listener.ack-mode", key: null },
    { name: "kafka.retries", key: null },
    { name: "Spring's default", key: "enable.auto.commit=false" },
  ]);
});

test("Spring Cloud Stream: the binder's settings and those of a binding", () => {
  const text = `spring.cloud.stream.kafka:
  bindings.ship-in-0.consumer.configuration: { max.poll.records: 20 }
  binder:
    requiredAcks: all
    configuration: { linger.ms: 15 }
    consumer-properties: { max.poll.records: 100, isolation.level: read_committed }`;
  const { producer, consumer } = taken("application.yml", text);
  expect(producer).toEqual({ acks: "all", "linger.ms": 15 });
  expect(consumer).toMatchObject({ "max.poll.records": 20, "isolation.level": "read_committed" });
});

test("Quarkus: YAML in a ConfigMap, with the production profile", () => {
  const text = `kind: ConfigMap
data:
  application.yaml: |
    "%prod": { mp.messaging.outgoing.paid.retries: 8 }
    "%dev": { mp.messaging.outgoing.paid.retries: 1 }
    mp: { messaging: { outgoing: { paid: { retries: 2 } } } }`;
  const { producer, notes } = taken("map.yaml", text);
  expect(producer).toEqual({ acks: "1", retries: 8 });
  expect(notes).toContainEqual({ name: "retries=2", key: null, why: "overridden by line 4" });
});

test("a comment that ends in a backslash does not hide the next setting", () => {
  const text = "# logs were in D:\\kafka\\\nmin.insync.replicas=2\nnum.partitions=2";
  expect(taken("server.properties", text).cluster.config["min.insync.replicas"]).toBe(2);
});

test("settings for clients that the scenario lacks are reported", () => {
  const { overrides } = readSettingsFile("max.poll.records=5", "consumer.properties");
  const file = parseScenarioFile(SCENARIO.replace(/^consumers.*/m, ""), "t.yaml");
  expect(resolveScenario(file, "1", overrides).notes).toEqual([
    { name: "max.poll.records", key: null, why: "the scenario has no consumers" },
    expect.objectContaining({ warning: expect.stringContaining("has settings for consumers") }),
  ]);
});

test.each([
  "[sh, -c, 'bin/kafka-server-start.sh s.properties --override num.partitions=6 --override log.dirs=$$DIR']",
  "[kafka-server-start.sh, s.properties, --override, num.partitions=6, --override, broker.id=1]",
])("Compose: settings on the command line %s", (command) => {
  const { cluster } = taken("compose.yaml", `services: { kafka: { command: ${command} } }`);
  expect(cluster.config).toEqual({ "num.partitions": 6, "offsets.topic.replication.factor": 1 });
});
