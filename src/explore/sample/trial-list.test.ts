import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { SECOND } from "../../sim/index.ts";
import { readPremise } from "../partition/read-premise.ts";
import { trialLists } from "./trial-list.ts";
import { sampleSentences } from "./tried-text.ts";

const LOAD = "topics: [{ name: a, partitions: 200 }, { name: b }]\nproducers: [{ rate: 900 }]";
const RACKS = `cluster: { brokers: 6, controllers: 3, racks: [a, b, c] }\n${LOAD}`;
const ZONES = `cluster: { brokers: 4 }\nzones: { names: [x, y] }\n${LOAD}`;

function listFor(text, { harm = "loss", faults = 1, ...flags } = {}) {
  const { scenario } = prepareText(text, "a.yaml", { overrides: [] }).scenarioFor("1");
  const { premise, also } = readPremise({ also: [], ...flags });
  const limits = { faults, requiredFaults: faults };
  const sought = [[{ harm, limits, damages: ["none", ...also], inputs: [] }]];
  const lists = trialLists({ scenario, premise, sought, down: 1, property: null, failOn: [] });
  const trials = lists.flatMap((list) => list.trials);
  const faultsOf = trials.flatMap((trial) => trial.scenario.faults);
  return {
    scenario,
    trials,
    faults: faultsOf,
    reductions: lists[0].reductions,
    doubts: lists[0].doubts,
    own: lists[0].own,
  };
}

const USUAL = "killed, stopped and isolated";

test.each([
  [RACKS, {}, `each of b1 to b6 ${USUAL}`],
  [RACKS, { faults: 2 }, `each of b1 to b6 and rack a to c ${USUAL}`],
  [RACKS, { also: ["rack"] }, `each of b1 to b6 and rack a to c ${USUAL}`],
  [RACKS, { only: ["rack"] }, "each of rack a to c killed"],
  [RACKS, { only: ["pause", "wipe-disk"] }, "each of b1 to b6 wiped and paused"],
  [RACKS, { only: ["isolate"] }, "each of b1 to b6 cut off from the quorum"],
  [RACKS, { atMost: ["stop=0"] }, "each of b1 to b6 killed and isolated"],
  [
    ZONES,
    { only: ["rack", "power-off"] },
    "each of rack x, zone x and zone y killed and powered off, and each of b1 to b4 powered off",
  ],
])("the cover has what the question allows: %#", (text, question, expected) => {
  const tried = listFor(text, question).trials.flatMap((trial) => trial.tried);
  const sample = { trials: 2, tried, harms: [], reductions: [] };
  expect(sampleSentences({ sample }, "")).toEqual([
    `your whole scenario, with ${expected} (2 trials)`,
  ]);
});

test("a question without faults runs the scenario alone", () => {
  const { trials, faults } = listFor(RACKS, { faults: 0 });
  expect([trials.length, faults]).toEqual([1, []]);
});

test("every trial keeps the cluster, the topics and the actions, and says that it is lighter", () => {
  const admin = "admin: [{ at: 20s, elect: preferred }, { at: 100s, delete-topic: b }]";
  const { scenario, trials, reductions } = listFor(`duration: 1h\n${RACKS}\n${admin}`);
  const { cluster, topics } = scenario;
  for (const trial of trials)
    expect(trial.scenario).toMatchObject({ cluster, topics, admin: scenario.admin });
  expect(reductions.join()).toMatch(/^in .* instead of 1h,at \d+% of the load$/);
});

test.each([
  ["failOn: [duplicate]\nfaults: [{ kill: b1, at: 20s, for: 1s }]", true],
  ["failOn: [loss]\nadmin: [{ at: 20s, elect: preferred }]", true],
  ["faults: [{ kill: b1, at: 20s, for: 1s }]", false],
])("a written plan keeps its whole load if a condition is about it: %j", (plan, isWhole) => {
  const { scenario, own } = listFor(`duration: 1h\n${RACKS}\n${plan}`);
  expect([own.isWhole, own.scenario.duration === scenario.duration]).toEqual([isWhole, isWhole]);
});

test("with a capacity, no trial is lighter or shorter", () => {
  const text = `duration: 10m\ncapacity: { brokers: { in: 1MB/s } }\n${RACKS}`;
  const { scenario, trials, reductions } = listFor(text, { harm: "write-outage" });
  const { duration, producers } = scenario;
  for (const trial of trials) expect(trial.scenario).toMatchObject({ duration, producers });
  expect(reductions).toEqual([]);
});

test("a fault outlasts the longest session of any broker, and meets the operator's actions", () => {
  const cluster = "cluster: { brokerConfig: { 2: { zookeeper.session.timeout.ms: 30000 } } }";
  const admin = "admin: [{ at: 5s, elect: preferred }, { at: 70s, elect: preferred }]";
  const { faults } = listFor(`${cluster}\n${LOAD}\n${admin}`, { only: ["kill"] });
  const [during, between, after] = faults.filter(({ target }) => target === "b1");
  expect(during.at).toBeLessThan(5 * SECOND);
  expect(during.at + during.duration).toBeGreaterThan(70 * SECOND);
  expect(between.at).toBeGreaterThan(5 * SECOND);
  expect(between.at).toBeLessThan(70 * SECOND);
  expect(between.at + between.duration).toBeGreaterThan(70 * SECOND);
  expect(after.at).toBeGreaterThan(70 * SECOND);
  expect(after.duration).toBeGreaterThan(30 * SECOND);
});

test("a zone stays down with its share of the quorum, and also fails with its clients", () => {
  const { faults } = listFor(ZONES, { harm: "write-outage", only: ["rack"] });
  expect(faults.map(({ target, duration }) => [target, duration === null])).toEqual([
    ["b1, b3", true],
    ["b1, b3, zk1, zk3", true],
    ["zone(x)", false],
    ["b2, b4, zk2", true],
    ["zone(y)", false],
  ]);
});

test("a broker with settings of its own leads each topic that Kafka assigns", () => {
  const cluster = "cluster: { brokers: 6, brokerConfig: { 5: { message.max.bytes: 1000 } } }";
  const { trials } = listFor(`${cluster}\n${LOAD}`);
  const leaders = trials.map(({ scenario }) => scenario.topics.map((one) => one.replicas?.[0][0]));
  expect(leaders).toContainEqual([5, 5]);
});

test.each([
  ["racks: [p, q, r, s, t, u]", "consumers: [{ group: g }]", ["__consumer_offsets"]],
  ["racks: []", "transfers: {}", ["__transaction_state"]],
  ["racks: [a, b, c]", "consumers: [{ group: g }]", []],
  ["racks: []", "consumers: [{}]", []],
])("with %s and %s, these topics survive a zone only by chance: %j", (racks, clients, names) => {
  const minimum = clients.startsWith("transfers") ? 1 : 2;
  const cluster = `cluster: { brokers: 6, ${racks}, config: { min.insync.replicas: ${minimum} } }`;
  const text = `kafka: "4.4"\n${cluster}\nzones: { names: [a, b, c] }\n${LOAD}\n${clients}`;
  const { doubts } = listFor(text, { harm: "write-outage", only: ["rack"] });
  expect(doubts.map(({ doubt }) => doubt.reason.split(" ")[0])).toEqual(names);
});
