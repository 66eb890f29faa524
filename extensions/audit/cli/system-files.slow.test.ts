/** Tests `trial explore --config` through the command. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { exploreIn } from "../../../src/cli/testing/explore.ts";
import { SETTINGS_FILES_CLI } from "../../settings-files/cli/extension.ts";
import { AUDIT_CLI } from "./extension.ts";

const folder = new TestFolder();
folder.extensions = [SETTINGS_FILES_CLI, AUDIT_CLI];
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
