/** Tests that no resource or service drops out, and that each unknown value can be settled as printed. */
import { expect, test } from "vitest";
import { readFiles } from "../../settings-files/system/files.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";
import { boundsOf } from "./bounds.ts";
import { settlingSteps } from "./settling.ts";

const CLUSTER = "services:\n  k: { image: apache/kafka:4.1.0 }\n";
const resource = (kind, spec) =>
  `apiVersion: x/v1\nkind: ${kind}\nmetadata: { name: kafka }\nspec: ${spec}`;

test.each([
  ["a.tf", 'resource "ibm_event_streams_topic" "kafka" { partitions = 1 }', true],
  [
    "a.tf",
    'resource "null_resource" "a" {\n provisioner "local-exec" { command = "./kafka.sh" }\n}',
    true,
  ],
  ["a.tf", 'resource "kafka_acl" "a" { resource_type = "Topic" }', false],
  ["a.tf", 'resource "aws_instance" "kafka" { tags = { a = "kafka" } }', false],
  ["a.yaml", resource("Topic", "{ forProvider: { copies: 1 } }"), true],
  ["a.yaml", resource("DaemonSet", "{ image: apache/kafka }"), true],
  ["a.yaml", resource("Service", "{ selector: { app: kafka } }"), false],
  ["compose.yaml", `${CLUSTER}  x: { image: apache/kafka, command: /scripts/setup.sh }`, true],
  ["compose.yaml", `${CLUSTER}  create-topics: { build: . }`, true],
  [
    "compose.yaml",
    `${CLUSTER}  x: { image: shop, environment: { KAFKA_ENABLE_AUTO_COMMIT: "false" } }`,
    true,
  ],
  [
    "compose.yaml",
    `${CLUSTER}  x: { image: apache/kafka, command: "sh -c 'sleep 5; /bin/kafka-topics.sh --create --topic a'" }`,
    false,
  ],
  [
    "compose.yaml",
    `${CLUSTER}  x: { image: provectuslabs/kafka-ui }\n  y: { image: postgres }`,
    false,
  ],
])("%s with %j leaves something unknown: %s", (file, text, isUnknown) => {
  expect(systemIn({ "compose.yaml": CLUSTER, [file]: text }, ["."]).guesses.length > 0).toBe(
    isUnknown,
  );
});

test.each([
  `for_each = { for n in [1, 3] : "\${var.stage}" => n }\nname = each.key\nreplication_factor = each.value`,
  "count = 2\nname = var.names[count.index]\nreplication_factor = [1, 3][count.index]",
])("Terraform's topics stay apart if their names are computed (%#)", (body) => {
  const { topics } = systemIn({ "a.tf": `resource "kafka_topic" "t" {\n${body}\n}` });
  expect(topics.map(({ replicationFactor }) => replicationFactor)).toEqual([1, 3]);
});

test("a quorum in another Compose file is read with its brokers", () => {
  const { quorum, guesses } = systemIn(
    {
      "a.yml": "services:\n  z: { image: zookeeper }",
      "b.yml":
        "services:\n  k: { image: confluentinc/cp-kafka:7.6.0, environment: [KAFKA_ZOOKEEPER_CONNECT=z:2181] }",
    },
    ["."],
  );
  expect([quorum.size, guesses]).toEqual([1, []]);
});

test.each([
  [
    "server.properties",
    "broker.id=1\nmin.insync.replicas={{ a }}\ndefault.replication.factor={{ b }}",
  ],
  ["application.properties", `spring.kafka.producer.acks=\${A}`],
  [
    "a.tf",
    'resource "kafka_topic" "t" {\ncount = var.n\nname = "t"\nreplication_factor = var.r\n}',
  ],
  [
    "compose.yaml",
    "services:\n  k: { image: confluentinc/cp-kafka, environment: [KAFKA_ZOOKEEPER_CONNECT=z:1] }",
  ],
])("%s has two readings, until the printed flags settle it", (file, text) => {
  const readings = readFiles([file], memoryDisk({ [file]: text }));
  const { safe, unsafe } = boundsOf(systemIn({ [file]: text }), readings, { overrides: [] });
  expect(safe).not.toEqual(unsafe);
  const flags = settlingSteps(safe.guesses, readings).join(" ").replace("--kafka ", "--set kafka=");
  const overrides = [...flags.matchAll(/--set "?(\S+)=([^\s"]+)/g)].map(([, key, value]) => ({
    key,
    value,
  }));
  expect(systemIn({ [file]: text }, [file], { overrides }).guesses).toEqual([]);
});
