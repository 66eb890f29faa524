/** Tests the readers of Helm values and Kubernetes workloads. */
import { expect, test } from "vitest";
import { settingWarnings } from "../../src/scenario/settings/names/relevance.ts";
import { readSettingsFile } from "./settings-file.ts";

function read(text: string, file = "values.yaml") {
  const { overrides, notes, deployment } = readSettingsFile(text, file);
  const set = Object.fromEntries(
    overrides
      .filter(({ isDefault }) => !isDefault)
      .map(({ key, value }) => [key.replace(/^cluster\.(config\.)?/, ""), value]),
  );
  return { set, deployment, warnings: settingWarnings(notes) };
}

test("Bitnami's controllers are brokers too, unless they are controllerOnly", () => {
  const values = (only: boolean) => `image: { repository: bitnami/kafka, tag: 4.0.0-debian-12-r0 }
controller: { replicaCount: 3, controllerOnly: ${only} }
broker: { replicaCount: 2 }
extraConfig: |
  min.insync.replicas=2`;
  const common = { kafka: "4.0", controllers: "3", "min.insync.replicas": "2" };
  expect(read(values(false)).set).toMatchObject({ ...common, brokers: "5", combined: "true" });
  expect(read(values(true)).set).toMatchObject({ ...common, brokers: "2", combined: "false" });
});

test("an older Bitnami chart as a subchart, with its topics", () => {
  const { set, deployment } = read(`replicaCount: 9
kafka:
  replicaCount: 4
  defaultReplicationFactor: 2
  logFlushIntervalMessages: _10000
  persistence: { enabled: false }
  zookeeper: { enabled: true, replicaCount: 1 }
  provisioning:
    enabled: true
    replicationFactor: 1
    topics:
      - name: orders
        replicationFactor: 3
        config: { min.insync.replicas: 2 }
      - name: clicks`);
  expect(set).toEqual({
    kafka: "3.6",
    mode: "zookeeper",
    brokers: "4",
    zookeeper: "1",
    "default.replication.factor": "2",
    "log.flush.interval.messages": "10000",
    "topics[orders].replicationFactor": "3",
    "topics[orders].config.min.insync.replicas": "2",
    "topics[clicks].replicationFactor": "1",
    "topics[clicks].partitions": "1",
    "topics[orders].partitions": "1",
  });
  expect(deployment).toEqual({
    isEphemeral: true,
    ephemeralIn: ["values.yaml"],
    releaseSource: "Kafka 3.4, which Bitnami's chart 21 ships",
  });
});

test("Confluent's chart", () => {
  const { set } = read(`cp-zookeeper: { enabled: true, servers: 5 }
cp-kafka:
  brokers: 4
  image: confluentinc/cp-kafka
  imageTag: 7.6.1
  configurationOverrides: { "min.insync.replicas": 2 }`);
  expect(set).toMatchObject({
    kafka: "3.6",
    brokers: "4",
    zookeeper: "5",
    "min.insync.replicas": "2",
  });
});

test("a chart's own field about replicas gets a warning, and another program's values are rejected", () => {
  const { warnings } = read("image: apache/kafka\nreplicas: 3\nreplicationFactor: 2");
  expect(warnings).toEqual([
    expect.stringContaining("the chart is not recognized"),
    expect.stringContaining("replicationFactor is not applied"),
  ]);
  expect(() => read("image: { repository: nginx }\nreplicaCount: 3")).toThrow(
    "found no Kafka settings",
  );
});

const workload = (
  kind: string,
  replicas: number,
  image: string,
  env = "",
  more = "",
) => `kind: ${kind}
spec:
  replicas: ${replicas}
  ${more}
  template: { spec: { containers: [{ image: "${image}", env: [${env}], volumeMounts: [{ name: data, mountPath: /tmp/kafka-logs }] }] } }`;

test("StatefulSets give the node counts, and an application's Deployment does not", () => {
  const roles = (value: string) => `{ name: KAFKA_PROCESS_ROLES, value: ${value} }`;
  const claims = "volumeClaimTemplates: [{ metadata: { name: data } }]";
  const { set, deployment } = read(
    [
      workload("StatefulSet", 5, "apache/kafka:4.1.0", roles("broker"), claims),
      workload("StatefulSet", 3, "apache/kafka:4.1.0", roles("controller"), claims),
      workload("Deployment", 8, "shop/orders:1.2", "{ name: KAFKA_BROKERS, value: kafka }"),
    ].join("\n---\n"),
  );
  expect(set).toMatchObject({ kafka: "4.1", brokers: "5", controllers: "3", combined: "false" });
  expect(deployment).toEqual({ unit: "StatefulSet", hasPersistentLogs: true });
});

test("brokers without a volume have ephemeral storage", () => {
  expect(read(workload("Deployment", 1, "apache/kafka")).deployment).toMatchObject({
    isEphemeral: true,
  });
});

test("Terraform's computed values get a warning", () => {
  const { set, warnings } = read(
    `resource "kafka_topic" "all" {
  name = each.key
  partitions = each.value.partitions
  replication_factor = 2
  config = { "retention.ms" = each.value.retention }
}`,
    "main.tf",
  );
  expect(set).toEqual({ "topics[all].replicationFactor": "2" });
  expect(warnings).toHaveLength(2);
});

test("the topics that a Compose file creates", () => {
  const { set } = read(`services:
  kafka: { image: wurstmeister/kafka, environment: ["KAFKA_CREATE_TOPICS=clicks:4:1"] }
  init:
    image: apache/kafka
    command: |
      kafka-topics.sh --list && kafka-topics.sh --create --topic orders \\
        --partitions=2 --replication-factor 1 --config cleanup.policy=compact,delete
  other: { image: apache/kafka, command: [kafka-topics, --create, --topic, audit, --partitions, 3] }`);
  expect(set).toEqual({
    kafka: "2.8",
    brokers: "1",
    "topics[clicks].partitions": "4",
    "topics[clicks].replicationFactor": "1",
    "topics[orders].partitions": "2",
    "topics[orders].replicationFactor": "1",
    "topics[orders].config.cleanup.policy": "compact,delete",
    "topics[audit].partitions": "3",
  });
});

test("a chart with Kafka's image may keep its settings in a section named kafka", () => {
  const { set } = read(
    "replicaCount: 2\nimage: { repository: apache/kafka }\nkafka: { numPartitions: 4 }",
  );
  expect(set).toEqual({ brokers: "2", "num.partitions": "4" });
});

test("a heredoc may have trailing spaces, and lines may end with a carriage return", () => {
  const text =
    'resource "aws_msk_configuration" "a" {\r server_properties = <<END \rmin.insync.replicas=2 \rEND \r}';
  expect(read(text, "main.tf").set).toEqual({ "min.insync.replicas": "2" });
});

test("a misspelled Strimzi resource is not skipped silently", () => {
  const pool = (kind: string) =>
    `apiVersion: kafka.strimzi.io/v1\nkind: ${kind}\nspec: { replicas: 3, roles: [broker] }`;
  const { warnings } = read(`${pool("KafkaNodePool")}\n---\n${pool("kafkanodepool")}`);
  expect(warnings).toEqual([expect.stringContaining('"kafkanodepool" is not a kind')]);
});
