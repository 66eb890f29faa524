/** Tests how audits and scenarios read the snapshot of a cluster. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { brokerIndex } from "../../../src/scenario/cluster/broker-ids.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { untestedSettings } from "../../../src/scenario/settings/setting-requirements.ts";
import { readSettingsFile } from "../../settings-files/settings-file.ts";
import { type Snapshot, snapshotText } from "../../settings-files/snapshot/snapshot.ts";
import { applyChanges, CHANGES } from "../changes.ts";
import { topicKindsOf } from "../kinds.ts";
import { quorumZonesOf } from "../system.ts";
import { systemIn } from "../testing/memory-disk.ts";

const config = { [MIN_ISR]: "2", [UNCLEAN]: "false" };
const IDS = [0, 5, 11, 1001];
const RACKS = ["a", "b", "c", "a"];
const BROKERS = IDS.map((id, i) => ({ id, rack: RACKS[i], config }));
const DOWN = { unknown: "down" };
const orders = (...replicas: number[][]) => [{ name: "orders", replicas, config: {} }];

function textOf(changes: Partial<Snapshot> = {}): string {
  return snapshotText({
    ...{ clusterSnapshot: 1, kafka: "4.4", features: {}, clusterWide: [] },
    ...{ hiddenTopics: 0, reassigning: 0, underReplicated: 0 },
    quorum: { mode: "kraft", voters: [0, 5, 11] },
    brokers: BROKERS,
    topics: orders([0, 5, 11]),
    ...changes,
  });
}

function systemOf(changes: Partial<Snapshot>, set: { [key: string]: string } = {}) {
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  return systemIn({ saved: textOf(changes) }, ["saved"], { overrides });
}

test("each replica keeps its broker's rack and role, in an audit's incidents and with --config", () => {
  const file = parseScenarioFile("{ name: x, description: x, topics: [{ name: orders }] }", "x");
  const ids = fc.shuffledSubarray(IDS, { minLength: 2 });
  const property = fc.property(ids, ids, (voters, replicas) => {
    const changes = { quorum: { mode: "kraft", voters }, topics: orders(replicas) };
    const expected = replicas.map((id) => `${RACKS[IDS.indexOf(id)]} ${voters.includes(id)}`);
    const audited = topicKindsOf(systemOf(changes))[0].placements.map((placement) =>
      placement
        .map(({ zone, isController }) => `${zone} ${isController}`)
        .sort()
        .join(),
    );
    expect([...new Set(audited)]).toEqual([expected.toSorted().join()]);
    const { overrides } = readSettingsFile(textOf(changes), "cluster.json");
    const { cluster, topics } = resolveScenario(file, "1", overrides).scenario;
    expect(topics[0].replicas).toEqual([replicas]);
    const places = replicas.map((id) => brokerIndex(cluster, id));
    expect(places.map((i) => `${cluster.racks[i]} ${i < cluster.controllers}`)).toEqual(expected);
  });
  fc.assert(property, { numRuns: 20 });
});

test("a feature that the cluster does not list is off, whatever the release's default", () => {
  expect(systemOf({ features: { "group.version": 1 } }).config).toMatchObject({
    "group.version": 1,
    "transaction.version": 0,
    "eligible.leader.replicas.enable": false,
  });
});

test("the least safe broker stands for all", () => {
  const brokers = BROKERS.with(1, { ...BROKERS[1], config: { ...config, [MIN_ISR]: "1" } });
  expect(systemOf({ brokers }).config[MIN_ISR]).toBe(1);
});

test("a broker that is down gets the unsafe rack, and does not weaken the settings of the others", () => {
  const changes = {
    brokers: BROKERS.with(3, { id: 1001, rack: DOWN, config: DOWN }),
    topics: orders([5, 1001]),
  };
  const guessed = systemOf(changes);
  expect([guessed.brokers[3].zone, guessed.config[MIN_ISR], guessed.guesses.length]).toEqual([
    "b",
    2,
    1,
  ]);
  const known = systemOf({ ...changes, clusterWide: [MIN_ISR] }, { racks: "a,b,c,c" });
  expect([known.brokers[3].zone, known.config[MIN_ISR], known.guesses]).toEqual(["c", 2, []]);
});

test.each([
  [{ quorum: { mode: "kraft", voters: [7, 8, 9] } }, `cluster.config.${UNCLEAN}`, "false"],
  [{ quorum: { mode: "kraft", voters: DOWN } }, "cluster.controllers", "5"],
  [{ kafka: "3.9", quorum: { mode: "zookeeper", servers: DOWN } }, "cluster.zookeeper", "5"],
  [{ brokers: BROKERS.with(1, { id: 5, rack: null, config }) }, "cluster.racks", "a,b,c,a"],
  [{ kafka: DOWN }, "kafka", "4.1"],
])("%j leaves %s unknown until it is given", (changes, key, value) => {
  const unknown = (set = {}) => systemOf(changes, set).guesses.map((guess) => guess.key);
  expect(unknown()).toContain(key);
  expect(unknown({ [key]: value })).not.toContain(key);
});

test("other files give only the clients and the storage", () => {
  const files = {
    "cluster.json": textOf(),
    "deploy/producer.properties": "acks=1",
    "deploy/kafka.yaml": `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
spec:
  kafka: { version: 3.9.0, replicas: 9, storage: { type: ephemeral }, config: { ${MIN_ISR}: 3 } }
  zookeeper: { replicas: 5 }`,
  };
  expect(systemIn(files, ["cluster.json", "deploy"])).toMatchObject({
    kafka: "4.4",
    brokers: RACKS.map((zone) => ({ zone })),
    config: { [MIN_ISR]: 2 },
    deployment: { isEphemeral: true },
    producers: [{ fields: { config: { acks: "1" } } }],
  });
});

test.each([
  [/not valid JSON/, textOf().slice(0, 200)],
  [/not valid JSON/, `# production\n${textOf()}`],
  [/clusterSnapshot: expected 1/, textOf({ clusterSnapshot: 2 })],
  [/topics\[0\].replicas: expected different brokers/, textOf({ topics: orders([0, 6]) })],
  [/brokers: expected each ID only once/, textOf({ brokers: [...BROKERS, BROKERS[0]] })],
  [/brokers\[0\].rack: expected a name/, textOf({ brokers: [{ id: 1, config }] })],
])("rejects a damaged snapshot with %s", (message, text) => {
  expect(() => systemIn({ "cluster.json": text })).toThrow(message);
});

test("a patch that is not applied does not weaken what the cluster reports", () => {
  const patch = `patches: [{ target: { kind: Kafka }, patch: "${MIN_ISR}: 1" }]`;
  expect(
    systemIn({ "cluster.json": textOf(), "kustomization.yaml": patch }, ["."]).config[MIN_ISR],
  ).toBe(2);
});

test("with good racks, the advice moves exactly the crowded topics and voters, and no broker", () => {
  const partition = fc.shuffledSubarray(IDS, { minLength: 3, maxLength: 3 });
  const property = fc.property(
    fc.array(partition, { minLength: 1, maxLength: 3 }),
    partition,
    (placed, voters) => {
      const topics = placed.map((ids, i) => ({ name: `t${i}`, replicas: [ids], config: {} }));
      const crowded = topics
        .filter(({ replicas: [ids] }) => ids.includes(0) && ids.includes(1001))
        .map(({ name }) => name);
      const before = systemOf({ topics, quorum: { mode: "kraft", voters } });
      const { edits, system } = applyChanges(before, CHANGES);
      expect(edits).toMatchObject([
        ...(voters.includes(0) && voters.includes(1001) ? [{ setting: "quorumZones" }] : []),
        ...(crowded.length > 0 ? [{ setting: "placement", topics: crowded }] : []),
      ]);
      expect(system.brokers).toMatchObject(before.brokers.map(({ zone }) => ({ zone })));
      expect(quorumZonesOf(system).sort()).toEqual(["a", "b", "c"]);
    },
  );
  fc.assert(property, { numRuns: 20 });
});

test("a higher minimum on one broker leaves a scenario's outages untested, but not an audit's", () => {
  const brokers = BROKERS.map((one, i) => ({
    ...one,
    config: { ...config, [MIN_ISR]: `${i || 1}` },
  }));
  const text = textOf({ brokers });
  const about = (notes) =>
    untestedSettings(notes).filter(({ reason }) => reason.includes("lowest"));
  const [{ bearsOn }] = about(readSettingsFile(text, "cluster.json").notes);
  expect([bearsOn.includes("outage"), bearsOn.includes("loss")]).toEqual([true, false]);
  expect(about(systemIn({ "cluster.json": text }).notes)).toEqual([]);
});
