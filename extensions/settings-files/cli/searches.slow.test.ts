/** Tests `trial explore --config` and the option `config` of `explore`. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { exploreWith } from "../../../src/api/explore/explore.ts";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { exploreIn } from "../../../src/cli/testing/explore.ts";
import { SETTINGS_FILES_CLI } from "./extension.ts";

const folder = new TestFolder();
folder.extensions = [SETTINGS_FILES_CLI];
afterAll(() => folder.remove());

const topic = (name, replicas, minIsr) => `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata: { name: ${name} }
spec: { partitions: 1, replicas: ${replicas}, config: { min.insync.replicas: ${minIsr} } }
`;
const verdictsOf = ({ answers }) => answers.map((answer) => `${answer.topic} ${answer.verdict}`);

test("the topics of a folder are searched, and the worst decides", async () => {
  mkdirSync(join(folder.path, "deploy"));
  folder.write("deploy/topics.yaml", `${topic("ledger", 2, 1)}---\n${topic("scratch", 1, 1)}`);
  const result = await exploreIn(folder, "--config deploy --fail-on unavailable --faults 1");
  expect([result.code, ...verdictsOf(result)]).toEqual([1, "scratch violated", "ledger held"]);
}, 60_000);

test("a described topic is searched with its smallest partition", async () => {
  const partition = (number, ids) =>
    `\tTopic: pay\tPartition: ${number}\tLeader: 2\tReplicas: ${ids}\tIsr: ${ids}\n`;
  const header =
    "Topic: pay\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n";
  folder.write("topics.txt", header + partition(0, "2,1,3") + partition(1, "2,3"));
  const result = await exploreIn(folder, "--config topics.txt --fail-on unavailable --faults 1");
  expect([result.code, result.answers[0].replicas]).toEqual([1, 2]);
}, 60_000);

test("a file adds its topic to those of a scenario, and a large one is reduced", async () => {
  folder.write("own.yaml", "topics: [{ name: own, replicationFactor: 1 }]\nproducers: [{}]\n");
  folder.write("wide.yaml", topic("wide", 7, 4));
  const result = await exploreIn(folder, "own.yaml --config wide.yaml --fail-on loss --faults 0");
  expect(verdictsOf(result)).toEqual(["own held", "wide held"]);
  expect(result.answers[1]).toMatchObject({ replicas: 5, reducedFrom: 7 });
  expect(result.screen).toMatch(/ wide: (RF 7|7 replicas) \(searched as 5\)/);
}, 60_000);

test.each([
  ["acks", 1, "violated", "for acks=1. Also searched: acks=all"],
  ["retries", 0, "held", "Also searched: retries=0"],
])(
  "an unknown value of %s is searched both ways",
  (setting, faults, verdict, note) => {
    folder.write("application.properties", `spring.kafka.producer.${setting}=\${NOT_SET}\n`);
    const options = {
      config: "application.properties",
      cwd: folder.path,
      failOn: ["loss"],
      faults,
    };
    const result = exploreWith(options, [SETTINGS_FILES_CLI], false);
    expect(result.verdict).toBe(verdict);
    expect(result.answers[0].notes[0]).toContain(note);
  },
  60_000,
);

test("a release that an image leaves open is searched both ways", () => {
  const environment =
    "{ KAFKA_NODE_ID: 1, KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093' }";
  folder.write(
    "compose.yaml",
    `services:\n  kafka:\n    image: apache/kafka:latest\n    environment: ${environment}\n`,
  );
  const options = { config: ["compose.yaml"], cwd: folder.path, failOn: ["loss"], faults: 0 };
  const { verdict, answers } = exploreWith(options, [SETTINGS_FILES_CLI], false);
  expect(verdict).toBe("held");
  expect(answers[0].notes[0]).toContain("Kafka 4.4. Also searched: Kafka 4.0");
}, 60_000);
