// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the inputs have variables of Compose and Spring.
/** Tests that an audit takes each value from the right file, and says which file that is. */
import { expect, test } from "vitest";
import { readFiles } from "../../settings-files/system/files.ts";
import { auditReading } from "../screens/audit-system.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";

function read(files) {
  const system = systemIn(files, ["."]);
  const { rows, settings, skipped } = auditReading(system, readFiles(["."], memoryDisk(files)), []);
  return {
    ...system,
    skipped,
    files: rows.find(({ label }) => label === "Files read")?.lines[0],
    originOf: (name) => settings.find(({ key }) => key.endsWith(name)).origin,
  };
}

const node = (id) => `broker.id=${id}\nzookeeper.connect=z:2181`;

test.each([
  [["a/1", "a/2", "a/3", "b/1", "c/1"], "a/1 a/2 a/3"],
  [["a/n1/1", "a/n2/2", "b/n1/1", "b/n2/2", "b/n3/3"], "b/n1/1 b/n2/2 b/n3/3"],
  [["base/1", "n1/1", "n2/2", "n3/3"], "n1/1 n2/2 n3/3"],
  [["east/1", "west/2"], "east/1 west/2"],
])("folders that repeat an ID are separate clusters: %j", (paths, expected) => {
  const { files } = read(
    Object.fromEntries(paths.map((one) => [`${one}.properties`, node(one.at(-1))])),
  );
  expect(files.replaceAll(".properties", "").replaceAll(",", "")).toBe(expected);
});

test.each([
  ["<<EOT\nnum.partitions=2\nmin.insync.replicas=2\nEOT", "m/main.tf:7"],
  ['file("${path.module}/broker.cfg.in")', "m/broker.cfg.in:2"],
  ["var.settings", "main.tf:5"],
  ['"num.partitions=2\\nmin.insync.replicas=2"', "m/main.tf:5"],
  ['join("\\n", [\n"num.partitions=2",\n\n"min.insync.replicas=2"])', "m/main.tf:8"],
])("a Terraform module's settings keep their file and line (%#)", (properties, expected) => {
  const { originOf, files } = read({
    "main.tf": `module "msk" {\n source = "./m"\n size = 6\n settings = <<EOT\nmin.insync.replicas=2\nEOT\n}`,
    "m/main.tf": `resource "aws_msk_cluster" "c" {\n number_of_broker_nodes = var.size\n configuration_info { arn = aws_msk_configuration.c.arn }\n}\nresource "aws_msk_configuration" "c" { server_properties = ${properties}\n}`,
    "m/broker.cfg.in": "num.partitions=2\nmin.insync.replicas=2",
  });
  expect([originOf("min.insync.replicas"), originOf("brokers")]).toEqual([expected, "main.tf:3"]);
  if (expected.startsWith("m/")) expect(files).toContain(expected.split(":")[0]);
});

test.each([
  ["server.properties.j2", "process.roles=broker,controller\nnode.id={{ id }}", 1],
  ["server.properties.j2", "process.roles=broker\nauto.create.topics.enable=false", 3],
  ["values.yaml", "kraft: { enabled: false }\nlisteners: { client: { protocol: SSL } }", 1],
])("brokers of unknown number create topics with Kafka's default (%#)", (file, text, factor) => {
  expect(read({ [file]: text }).topics[0].replicationFactor).toBe(factor);
});

test("an application's main file is not another profile", () => {
  const { skipped } = read({
    "k.properties": node(1),
    "app/application.yaml": "spring: { application: { name: kafka-demo } }",
    "app/application-dev.yaml": "spring.kafka.producer.acks: 1",
  });
  expect(skipped.filter(({ reason }) => reason === "another profile")).toMatchObject([
    { file: "app/application-dev.yaml" },
  ]);
});

test.each([
  ["acme/our-kafka:3.9.1", "3.9"],
  ["acme/our-kafka:1.2.0", "4.4"],
])("the image %s runs Kafka %s", (image, expected) => {
  const text = `services: { k: { image: "${image}", environment: [KAFKA_NODE_ID=1, "KAFKA_PROCESS_ROLES=broker,controller", KAFKA_LISTENERS=x] } }`;
  expect(read({ "compose.yaml": text }).kafka).toBe(expected);
});

test("a chart's node pools give the size of the cluster", () => {
  const { brokers, quorum } = read({
    "values.yaml": `kafka: { config: { num.partitions: 2 } }
nodePools:
  - { replicas: 4, roles: [broker] }
  - { replicas: 5, roles: [controller] }`,
  });
  expect([brokers.length, quorum.size, quorum.isCombined]).toEqual([4, 5, false]);
});

const warnings = ({ notes }) => notes.map(({ warning }) => warning).join("\n");
const strimzi = (replicas, minIsr) =>
  `apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec:\n  zookeeper: { replicas: 3 }\n  kafka:\n    replicas: ${replicas}\n    config:\n      min.insync.replicas: ${minIsr}`;

test("a value that the model cannot take is reported with its topic and line", () => {
  const topic = (name, factor, minIsr) =>
    `Topic: ${name} PartitionCount: 1 ReplicationFactor: ${factor} Configs: min.insync.replicas=${minIsr}`;
  const text = `${topic("a", 3, 0)}\n${topic("b", 2, 2)}`;
  expect(warnings(read({ "t.txt": text }))).toMatch(/t.txt:1: .*"0" of a,/);
});

test("a container's settings keep their line in an env_file and in a script", () => {
  const { originOf } = read({
    "compose.yaml": `services:
  k:
    image: apache/kafka
    scale: 3
    env_file: k.env
  setup:
    image: apache/kafka
    volumes: ["./topics.sh:/topics.sh"]
    command: /topics.sh`,
    "k.env": "KAFKA_LISTENERS=x\n\nKAFKA_NUM_PARTITIONS=2",
    "topics.sh": `kafka-topics --create --topic a --replication-factor 3
kafka-topics --create \\
  --replication-factor 1 \\
  --topic b`,
  });
  expect(
    ["num.partitions", "[a].replicationFactor", "[b].replicationFactor"].map(originOf),
  ).toEqual(["k.env:3", "topics.sh:1", "topics.sh:3"]);
});

test.each([
  ['file("k.yaml")', strimzi(5, 2)],
  ['templatefile("k.yaml", { n = var.n, isr = 2 })', strimzi("${n}", "${isr}")],
])("a manifest that Terraform installs is read (%#)", (body, manifest) => {
  const { brokers, originOf } = read({
    "main.tf": `variable "n" { default = 5 }\nresource "kubectl_manifest" "kafka" { yaml_body = ${body} }`,
    "k.yaml": manifest,
  });
  expect([brokers.length, originOf("min.insync.replicas")]).toEqual([5, "k.yaml:8"]);
});

test("a patch for Kustomize is not a cluster, and gets a warning", () => {
  const system = read({
    "base/k.yaml": strimzi(3, 2),
    "prod/kustomization.yaml": "resources: [../base]\npatches:\n  - path: p.yaml",
    "prod/p.yaml": strimzi(5, 1),
  });
  expect(system.files).toBe("base/k.yaml");
  expect(warnings(system)).toContain("prod/kustomization.yaml:3: Kustomize's patches");
});

test("an environment's values are laid over those of the chart above them", () => {
  const { brokers, originOf } = read({
    "kafka/values.yaml": "controller: { replicaCount: 3 }\nextraConfig: |\n  min.insync.replicas=2",
    "kafka/envs/prod/values.yaml": "controller: { replicaCount: 5 }",
  });
  expect([brokers.length, originOf("min.insync.replicas")]).toEqual([5, "kafka/values.yaml:3"]);
});

test.each([
  "my_topics:\n  - { name: a, partitions: 2, replication_factor: 2, config: [{ key: min.insync.replicas, value: 2 }] }",
  "topics:\n  a: { partitions: 2, replication: 2, configs: { min.insync.replicas: 2 } }",
])("topics that are declared as data are read (%#)", (text) => {
  const system = read({ "vars.yml": text });
  expect(system.topics).toMatchObject([
    { name: "a", partitions: 2, replicationFactor: 2, config: { "min.insync.replicas": 2 } },
  ]);
  expect(warnings(system)).toContain("only for the assumed cluster");
});

test("values in the style of Bitnami's chart get its defaults, with a warning", () => {
  const system = read({ "kafka/values.yaml": "extraEnvVars: [{ name: TZ, value: UTC }]" });
  expect(system.topics[0].replicationFactor).toBe(1);
  expect(warnings(system)).toContain("taken for Bitnami's chart");
});

test("Redpanda is not silently taken for Kafka", () => {
  const files = { "values.yaml": "image: { repository: redpandadata/redpanda }" };
  expect(() => read(files)).toThrow("Redpanda");
});

test("an unknown chart that gives process roles does not run ZooKeeper", () => {
  const text = "image: { repository: acme/kafka, tag: 3.9.0 }\nreplicas: 3\nprocessRoles: broker";
  expect(read({ "values.yaml": text }).quorum.kind).toBe("controllers");
});

const workload = (kind, image, container) =>
  `apiVersion: apps/v1\nkind: ${kind}\nmetadata: { name: n }\nspec:\n  replicas: 3\n  template: { spec: { containers: [{ image: ${image}, ${container} }] } }`;
const FIXED_ID = 'env: [{ name: KAFKA_BROKER_ID, value: "1" }]';

test.each([
  [workload("Deployment", "apache/kafka", FIXED_ID), true],
  [workload("StatefulSet", "apache/kafka", FIXED_ID), true],
  ["services: { n: { image: apache/kafka, scale: 3, environment: [KAFKA_NODE_ID=1] } }", true],
  ["services: { n: { image: apache/kafka, scale: 3, environment: [KAFKA_LISTENERS=x] } }", false],
  [
    workload("StatefulSet", "apache/kafka", `${FIXED_ID}, args: ["KAFKA_BROKER_ID=$N run.sh"]`),
    false,
  ],
])("replicas that share an ID get a warning (%#)", (text, isShared) => {
  expect(warnings(read({ "k.yaml": text })).includes("3 replicas of n have the ID 1")).toBe(
    isShared,
  );
});

test("the replicas of a Deployment are not an ensemble", () => {
  const files = {
    "k.yaml": workload("StatefulSet", "bitnami/kafka", "name: k"),
    "z.yaml": workload("Deployment", "zookeeper", "name: z"),
  };
  expect(warnings(read(files))).toMatch(/z.yaml:5: .*do not form an ensemble/);
});

test("a Terraform module's version comes from the file of its cluster", () => {
  const { originOf } = read({
    "a.tf": 'resource "aws_iam_policy" "kafka_msk" {}',
    "b.tf": 'resource "aws_msk_cluster" "c" { kafka_version = "3.6.0" }',
  });
  expect(originOf("kafka")).toBe("b.tf");
});

test("a folder whose cluster is malformed is refused with that error first", () => {
  expect(() => read({ "a.tf": 'resource "aws_msk_cluster" "c" {\n}\n}' })).toThrow(
    /^a.tf:3: malformed Terraform/,
  );
});

test.each([
  [3, 3],
  [4, 1],
])("%i files of malformed YAML get %i warnings", (count, expected) => {
  const broken = Array.from({ length: count }, (_, i) => [`${i}.yaml`, 'kafka: "a']);
  const system = read({ "k.properties": node(1), ...Object.fromEntries(broken) });
  expect(system.notes.filter(({ warning }) => warning?.includes("malformed"))).toHaveLength(
    expected,
  );
  expect(system.skipped).toHaveLength(count);
});
