/** Tests that every command makes the same cluster of the same scenario and the same files. */

import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { expectSubject } from "../../../src/api/test/expect-trial.ts";
import { findScenario, parseSource } from "../../../src/campaign/library.ts";
import { prepare } from "../../../src/campaign/trial-request.ts";
import { readRequest } from "../../../src/cli/request/request-options.ts";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { rackOf, rackOfBroker } from "../../../src/cluster/backend.ts";
import { scenarioOf } from "../../../src/explore/plan.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import { brokerConfigs } from "../../../src/scenario/facts.ts";
import { overrideArguments } from "../../../src/ui/report/terminal/commands.ts";
import { sized } from "../../../src/util/testing/samples.ts";
import { SETTINGS_FILES_CLI } from "../../settings-files/cli/extension.ts";
import { assemble } from "../reading/assemble.ts";
import { quorumZonesOf } from "../system.ts";
import { plainSystems } from "../testing/generated.ts";
import { CLUSTER_WRITERS, formsOf } from "../testing/writers.ts";
import { readInputs } from "./audit-inputs.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const io = { cwd: folder.path, extensions: [SETTINGS_FILES_CLI] };

/** Returns the paths of the files, which are all that `deploy` has. */
function deploy(files) {
  rmSync(join(folder.path, "deploy"), { recursive: true, force: true });
  return Object.entries(files).map(([name, text]) => {
    mkdirSync(dirname(join(folder.path, "deploy", name)), { recursive: true });
    folder.write(`deploy/${name}`, text);
    return `deploy/${name}`;
  });
}

function settingsOf({ kafka, topics }, config, producers) {
  const own = (topic, name, usual) => topic.config[name] ?? config[name] ?? usual;
  return {
    release: releaseOfScenario({ kafka }).name,
    topics: topics
      .map((topic) =>
        [
          // A topic that no file describes has no name of the user's.
          topic.name.replace(/^events$/, "orders"),
          topic.partitions,
          topic.replicationFactor,
          own(topic, "min.insync.replicas", 1),
          own(topic, "unclean.leader.election.enable", false),
        ].join(" "),
      )
      .sort(),
    acks: [...new Set(producers.map((producer) => producer.config.acks ?? "all"))].sort(),
  };
}

function ofScenario(scenario) {
  const { brokers, zookeeper, controllers, combined = false, config } = scenario.cluster;
  return {
    ...settingsOf(scenario, config, scenario.producers),
    quorum: controllers === undefined ? `${zookeeper} zookeeper` : `${controllers} controllers`,
    combined,
    racks: Array.from({ length: brokers }, (_, index) => rackOf(scenario, index)),
  };
}

async function auditOf(scenario, config) {
  const { readings } = await readInputs(scenario ? [scenario] : [], { config }, [], io);
  return assemble(readings, { overrides: [] });
}

function ofAudit(system) {
  const { quorum, brokers, isRackAware } = system;
  const producers = system.producers.map(({ fields }) => fields);
  return {
    ...settingsOf(system, system.config, producers),
    quorum: `${quorum.size} ${quorum.kind}`,
    combined: quorum.isCombined,
    racks: brokers.map(({ zone }) => (isRackAware ? zone : null)),
  };
}

/** Checks that the commands agree, and returns what they make of the input. Trials need a scenario. */
async function agreed(scenario, config) {
  const source = scenario ? findScenario(scenario, io.cwd) : null;
  const { overrides, notes } = readRequest({ config }, io, source ? [source] : []);
  const request = { source, overrides, notes, extensions: [] };
  const searched = ofScenario(scenarioOf(request, null).resolved.scenario);
  expect(ofAudit(await auditOf(scenario, config))).toEqual(searched);
  if (source) expect(ofScenario(prepare(request).scenarioFor("1").scenario)).toEqual(searched);
  return searched;
}

folder.write("shop.yaml", "duration: 1s\ntopics: [{ name: own }]\nproducers: [{}]\n");

test.each(Object.entries(CLUSTER_WRITERS))("the commands agree on %s", async (_, write) => {
  const forms = plainSystems(3)
    .filter((plain) => write(plain) !== null)
    .chain((plain) => fc.tuple(fc.constant(plain), formsOf(plain, write(plain))));
  const agree = fc.asyncProperty(forms, async ([plain, files]) => {
    const named = deploy(files);
    for (const scenario of [null, "shop.yaml"])
      for (const config of [named, ["deploy"]]) {
        const { racks, acks, topics } = await agreed(scenario, config);
        expect([racks.length, acks]).toEqual([plain.brokers.length, [plain.acks]]);
        expect(topics).toHaveLength(plain.topics.length + (scenario ? 1 : 0));
      }
  });
  await fc.assert(agree, { numRuns: sized(2, 100) });
});

const TOPIC =
  "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: { name: pay }\nspec: { partitions: 2 }\n";

test.each([
  ["min.insync.replicas=2", "3.9", "3 zookeeper", "orders 3 3 2 false"],
  [
    "broker.id=1\nzookeeper.connect=a:2181,b:2181,c:2181,d:2181,e:2181",
    "3.9",
    "5 zookeeper",
    "orders 3 1 1 false",
  ],
  ["node.id=1\nprocess.roles=broker", "4.4", "3 controllers", "orders 3 1 1 false"],
])("the commands fill in the same values for %j", async (text, release, quorum, topic) => {
  const config = deploy({ "server.properties": `${text}\n` });
  expect(await agreed(null, config)).toMatchObject({ release, quorum, topics: [topic] });
  const { topics, ...cluster } = await agreed("shop.yaml", config);
  expect(cluster).toMatchObject({ release, quorum });
  expect(topics[0]).toMatch(/^own 1 3 /);
});

test("a described topic has Kafka's default factor, and a scenario's topic keeps its own", async () => {
  deploy({ "server.properties": "broker.id=1\nzookeeper.connect=zk:2181\n", "topic.yaml": TOPIC });
  const { topics } = await agreed("shop.yaml", ["deploy"]);
  expect(topics).toEqual(["own 1 3 1 false", "pay 2 1 1 false"]);
});

test("a scenario's zones are the racks of every command", async () => {
  const zones = "zones: { names: [x, y], nodes: { b4: x, ctl1: y } }";
  folder.write(
    "zones.yaml",
    `kafka: 4.1\ncluster: { brokers: 4 }\n${zones}\ntopics: [{ name: own }]\nproducers: [{}]\n`,
  );
  expect((await agreed("zones.yaml", [])).racks).toEqual(["x", "y", "x", "x"]);
  expect(quorumZonesOf(await auditOf("zones.yaml", []))).toEqual(["y", "y", "x"]);
});

test("the file of one voter does not shrink a scenario's cluster", async () => {
  const voters = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";
  const config = deploy({
    "server.properties": `node.id=1\nprocess.roles=broker,controller\n${voters}\n`,
  });
  folder.write("six.yaml", "cluster: { brokers: 6 }\ntopics: [{ name: own }]\nproducers: [{}]\n");
  expect((await agreed("six.yaml", config)).racks).toHaveLength(6);
});

test("a printed command names the folder, and not the files in it", () => {
  deploy({ "server.properties": "broker.id=1\nmin.insync.replicas=2\n" });
  const { overrides } = readRequest({ config: ["deploy"] }, io, [
    findScenario("shop.yaml", io.cwd),
  ]);
  expect(overrideArguments(overrides)).toEqual(["--config", "deploy"]);
});

test("a test's trial has the cluster of the commands", async () => {
  deploy({ "server.properties": "node.id=1\nprocess.roles=broker\nmin.insync.replicas=2\n" });
  const config = [join(folder.path, "deploy")];
  const source = findScenario("shop.yaml", io.cwd);
  const subject = {
    ...io,
    source,
    file: parseSource(source),
    isNamed: true,
    isInline: () => false,
  };
  const [{ scenario }] = expectSubject(() => subject, { config }).toHold();
  expect(ofScenario(scenario)).toEqual(await agreed("shop.yaml", config));
});

test("each broker keeps its ID, its rack and its own settings", () => {
  const brokers = fc.array(
    fc.record({ rack: fc.constantFrom("east", "west"), minimum: fc.integer({ min: 1, max: 3 }) }),
    { minLength: 3, maxLength: 5 },
  );
  const keeps = fc.property(fc.constantFrom(0, 1, 9, 101), brokers, (first, own) => {
    const files = own.map(({ rack, minimum }, index) => [
      `server-${first + index}.properties`,
      `broker.id=${first + index}\nbroker.rack=${rack}\nzookeeper.connect=zk:2181\nmin.insync.replicas=${minimum}\n`,
    ]);
    deploy(Object.fromEntries(files));
    const source = findScenario("shop.yaml", io.cwd);
    const scenarioWith = (set) => {
      const { overrides } = readRequest({ config: ["deploy"], set }, io, [source]);
      return prepare({ source, overrides }).scenarioFor("1").scenario;
    };
    const minimumsIn = (scenario) =>
      brokerConfigs(scenario).map((config) => config["min.insync.replicas"]);
    const scenario = scenarioWith([]);
    const { notes } = readRequest({ config: ["deploy"] }, io, [source]);
    expect(notes).not.toContainEqual(expect.objectContaining({ name: "broker.rack", key: null }));
    expect(own.map((_, index) => rackOfBroker(scenario, first + index))).toEqual(
      own.map(({ rack }) => rack),
    );
    expect(minimumsIn(scenario)).toEqual(own.map(({ minimum }) => minimum));
    expect(minimumsIn(scenarioWith(["cluster.config.min.insync.replicas=2"]))).toEqual(
      own.map(() => 2),
    );
  });
  fc.assert(keeps, { numRuns: sized(8, 200) });
});

test.each([
  ["log.flush.interval.messages", 1],
  ["controlled.shutdown.enable", false],
  ["unclean.leader.election.enable", true],
  ["replica.lag.time.max.ms", 5000],
])("a broker whose file leaves out %s has Kafka's default", (setting, value) => {
  const source = findScenario("shop.yaml", io.cwd);
  const valuesWith = (ids) => {
    const files = [1, 2, 3].map((id) => [
      `server-${id}.properties`,
      `broker.id=${id}\nzookeeper.connect=zk:2181\n${ids.includes(id) ? `${setting}=${value}\n` : ""}`,
    ]);
    deploy(Object.fromEntries(files));
    const { overrides } = readRequest({ config: ["deploy"] }, io, [source]);
    const { scenario } = prepare({ source, overrides }).scenarioFor("1");
    return brokerConfigs(scenario).map((config) => config[setting]);
  };
  const [usual] = valuesWith([]);
  expect(usual).not.toBe(value);
  for (const ids of [[2], [1, 3], [1, 2, 3]])
    expect(valuesWith(ids)).toEqual([1, 2, 3].map((id) => (ids.includes(id) ? value : usual)));
});

test.each(["log.flush.interval.messages=1", "replica.lag.time.max.ms=5000"])(
  "%s in one broker's file is in doubt wherever all brokers get it",
  async (line) => {
    const deployWith = (identityOf) => {
      const files = [1, 2, 3].map((id) => [
        `server-${id}.properties`,
        `${identityOf(id)}zookeeper.connect=zk:2181\n${id === 2 ? line : ""}\n`,
      ]);
      return deploy(Object.fromEntries(files));
    };
    const { guesses } = await auditOf(
      null,
      deployWith((id) => `broker.id=${id}\n`),
    );
    expect(guesses.map(({ reason }) => reason).join()).toContain(line);
    const config = deployWith(() => "");
    const { notes } = readRequest({ config }, io, [findScenario("shop.yaml", io.cwd)]);
    expect(notes.find(({ warning }) => warning?.includes(line))).toHaveProperty("remedy");
  },
);

test("a scenario's rack takes no member of the quorum with it in an audit", async () => {
  folder.write(
    "racks.yaml",
    "cluster: { brokers: 4, racks: [east, west] }\ntopics: [{ name: own }]\nproducers: [{}]\n",
  );
  const zones = quorumZonesOf(await auditOf("racks.yaml", []));
  expect(zones.filter((zone) => ["east", "west"].includes(zone))).toEqual([]);
});
