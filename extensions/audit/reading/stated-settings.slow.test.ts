// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the inputs have variables of Spring.
/** Tests that a search is asked about the topics and producers that the files describe. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { doubtText } from "../../../src/explore/engine/answer-text.ts";
import { questionsOf } from "../../../src/explore/partition/question.ts";
import { scenarioDoubts } from "../../../src/explore/partition/reach.ts";
import { scenarioOf } from "../../../src/explore/plan.ts";
import { sized } from "../../../src/util/testing/samples.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { statedSettings } from "../../settings-files/system/stated-settings.ts";
import { plainSystems } from "../testing/generated.ts";
import { memoryDisk } from "../testing/memory-disk.ts";
import { CLUSTER_WRITERS, formsOf } from "../testing/writers.ts";

function resolvedOf(files, given = []) {
  const named = Object.keys(files);
  const { overrides, notes } = statedSettings(readFiles(named, memoryDisk(files)), {
    config: named,
    flags: given,
    hasScenario: false,
  });
  const request = { source: null, overrides: [...overrides, ...given], notes, extensions: [] };
  return scenarioOf(request, null).resolved;
}

/** For each topic and producer: the topic's name, its replicas, its minimum, and `acks`. */
function searchedIn(files, given) {
  return questionsOf(resolvedOf(files, given), null)
    .flatMap(({ alike }) => alike)
    .map(({ claim: { topic, replicas, topicConfig, producer } }) =>
      [topic, replicas.length, topicConfig["min.insync.replicas"], producer.acks].join(" "),
    );
}

const described = (name, factor) => ({
  "topics.txt": `Topic: ${name}\tPartitionCount: 1\tReplicationFactor: ${factor}\tConfigs: \n`,
});

test.each(Object.entries(CLUSTER_WRITERS))("every topic is searched with %s", (_, write) => {
  const forms = plainSystems(4)
    .filter((plain) => write(plain) !== null)
    .chain((plain) => fc.tuple(fc.constant(plain), formsOf(plain, write(plain))));
  const isSearched = fc.property(forms, ([plain, files]) => {
    const expected = plain.topics.map(({ name, factor, minIsr }) =>
      [name, factor, minIsr ?? plain.minIsr, plain.acks].join(" "),
    );
    expect(new Set(searchedIn(files))).toEqual(new Set(expected));
    expect(resolvedOf(files).notes.flatMap(({ unknown }) => unknown?.keys ?? [])).toEqual([]);
  });
  fc.assert(isSearched, { numRuns: sized(5, 200) });
});

test("each producer's file is searched, so that none hides another", () => {
  const files = { "a/producer.properties": "acks=1\n", "b/producer.properties": "acks=all\n" };
  expect(searchedIn(files)).toEqual(["orders 3 2 1", "orders 3 2 all"]);
});

test("a topic is invented only if the files have none", () => {
  const broker = { "server.properties": "min.insync.replicas=2\n" };
  expect(searchedIn(broker)).toEqual(["orders 3 2 all"]);
  const topics = described("2027", 2);
  expect(searchedIn({ ...broker, ...topics })).toEqual(["2027 2 2 all"]);
});

test("a flag changes the topics of the files", () => {
  const files = described("audit", 1);
  expect(searchedIn(files, [{ key: "replicationFactor", value: "4" }])).toEqual(["audit 4 1 all"]);
});

test("files that name no release and no control plane leave the usual ones", () => {
  const { scenario } = resolvedOf({ "server.properties": "min.insync.replicas=2\n" });
  expect(scenario.cluster.zookeeper).toBeGreaterThan(0);
});

test.each([
  [
    { "application.properties": "spring.kafka.producer.acks=${ACKS}\n" },
    "acks in application.properties is unknown",
    "acks=all",
  ],
  [
    { "server.properties": "node.id=1\nmin.insync.replicas={{ isr }}\n" },
    "min.insync.replicas in server.properties is unknown",
    "min.insync.replicas=2",
  ],
])("an unknown value is named by its setting and its file: %j", (files, doubt, setting) => {
  expect(scenarioDoubts(resolvedOf(files)).map(doubtText)).toEqual([doubt]);
  const [key, value] = setting.split("=");
  expect(scenarioDoubts(resolvedOf(files, [{ key, value }]))).toEqual([]);
});
