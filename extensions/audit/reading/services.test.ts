/** Tests which addresses in Kubernetes lead a setup job to the audited brokers. */
import { expect, test } from "vitest";
import { systemIn } from "../testing/memory-disk.ts";

const service = (name, selector) =>
  `kind: Service\nmetadata: { name: ${name} }\nspec: { selector: { ${selector} } }`;
const CLUSTERS = {
  workload: [
    `kind: StatefulSet
metadata: { name: bus }
spec:
  serviceName: peers
  replicas: 3
  template:
    metadata: { labels: { app: bus, tier: data } }
    spec: { containers: [{ image: "apache/kafka:4.1.0" }] }`,
    service("front", "app: bus"),
    service("partly", "app: bus, tier: web"),
    service("external", ""),
  ],
  operator: ["kind: Kafka\nmetadata: { name: bus }\nspec: { kafka: { replicas: 3 } }"],
};

test.each([
  ["workload", "front", true],
  ["workload", "PLAINTEXT://front.default.svc.cluster.local", true],
  ["workload", "bus-0.peers.default.svc", true],
  ["workload", "partly", false],
  ["workload", "external", false],
  ["workload", "front.example.com", false],
  ["operator", "bus-kafka-bootstrap.default", true],
  ["operator", "bus-kafka-1.bus-kafka-brokers", true],
  ["operator", "other-kafka-bootstrap", false],
])("the %s's brokers are certainly at %s: %s", (cluster, host, isCertain) => {
  const job = `kind: Pod
spec:
  containers:
  - image: apache/kafka
    command: kafka-topics.sh --bootstrap-server ${host}:9092 --create --topic a`;
  const { topics, guesses } = systemIn({ "k.yaml": [...CLUSTERS[cluster], job].join("\n---\n") });
  expect(topics).toMatchObject([{ name: "a" }]);
  expect(guesses.some(({ key }) => key === "topics[a].name")).toBe(!isCertain);
});
