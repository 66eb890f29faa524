// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the inputs have variables of Terraform.
/** Tests what the other files of a folder settle, and how much room they take. */
import { expect, test } from "vitest";
import { systemIn } from "../testing/memory-disk.ts";

const kafka = (minimum) => `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: { name: shop }
spec:
  kafka:
    version: 3.9.0
    replicas: 3
    config:
      default.replication.factor: 3
      min.insync.replicas: ${minimum}
  zookeeper: { replicas: 3 }
`;
const module = (template) => `variable "min_isr" {
  default = 2
}
resource "kubectl_manifest" "kafka" {
  yaml_body = templatefile("\${path.module}/${template}", { MIN_ISR = var.min_isr })
}
`;
const TOPIC =
  'resource "kafka_topic" "a" {\n  name = "a"\n  partitions = 1\n  replication_factor = 3\n}\n';

test.each([
  ["kafka.yaml", "", ["."]],
  ["templates/kafka.yaml.tftpl", "", ["."]],
  ["kafka.yaml", TOPIC, ["."]],
  ["kafka.yaml", "", ["main.tf"]],
  ["kafka.yaml", "", ["main.tf", "kafka.yaml"]],
])("a value that Terraform fills into %s is known (%#)", (template, more, named) => {
  const files = { "main.tf": module(template) + more, [template]: kafka("${MIN_ISR}") };
  const { config, guesses } = systemIn(files, named);
  expect([config["min.insync.replicas"], guesses]).toEqual([2, []]);
});

test("a setting that no template gets stays unknown", () => {
  const text = `${module("kafka.yaml")}locals {\n  unclean_leader_election = true\n}\n`;
  const { guesses } = systemIn({ "main.tf": text, "kafka.yaml": kafka("${MIN_ISR}") }, ["."]);
  expect(guesses.map(({ from }) => from)).toContain("main.tf");
});

test.each([
  ["kafka", "values-prod.yaml"],
  ["charts/kafka", "values.yaml"],
  ["third-party/kafka", "envs/prod/kafka.yaml"],
])("the chart in %s decides the release for %s", (chart, values) => {
  const files = {
    [`${chart}/Chart.yaml`]: "name: kafka\nversion: 31.5.0\nhome: https://bitnami.com\n",
    [`${chart}/values.yaml`]: "controller: { replicaCount: 3 }\n",
    [values]: "controller: { replicaCount: 5 }\nextraConfig: |\n  min.insync.replicas=2\n",
  };
  const { kafka: release, brokers, config, guesses } = systemIn(files, ["."]);
  expect([release, brokers.length, config["min.insync.replicas"], guesses]).toEqual([
    "3.9",
    5,
    2,
    [],
  ]);
});

test.each([
  ["NetworkChaos", 0],
  ["Backup", 1],
  ["TestRun", 1],
])("six resources of the kind %s get %i notes", (kind, count) => {
  const others = [1, 2, 3, 4, 5, 6].map((number) => [
    `other-${number}.yaml`,
    `apiVersion: example.org/v1\nkind: ${kind}\nmetadata: { name: n${number} }\nspec: { target: shop-kafka }\n`,
  ]);
  const { notes, guesses } = systemIn({ "kafka.yaml": kafka(2), ...Object.fromEntries(others) }, [
    ".",
  ]);
  expect(notes.filter(({ warning }) => warning?.includes("other-"))).toHaveLength(count);
  expect(guesses).toHaveLength(count);
});
