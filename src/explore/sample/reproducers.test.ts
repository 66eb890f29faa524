import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { bugEntry, KNOWN_BUGS } from "../../checks/bugs/catalog.ts";
import { runTrial } from "../../trial/trial.ts";
import { bugsOfCluster, CLIENT_OUTAGES, meetsPreconditions } from "../engine/bugs-beyond.ts";
import { readPremise } from "../partition/read-premise.ts";
import { reproducerOf } from "./reproducers.ts";
import { trialLists } from "./trial-list.ts";

const KRAFT = "kafka: 4.4\nproducers: [{ rate: 2 }]\n";
const ZOOKEEPER = "kafka: 3.9\nmode: zookeeper\nproducers: [{ rate: 2 }]\n";
const TOPIC = "topics: [{ name: a, config: { min.insync.replicas: 2 } }]\n";
const ONE_REPLICA = "topics: [{ name: a, replicationFactor: 1 }]\n";
const TRANSFERS = `${ZOOKEEPER}${TOPIC}transfers: { count: 1 }`;

function scenarioOf(text) {
  return prepareText(text, "a.yaml", { overrides: [] }).scenarioFor("1").scenario;
}

function listFor(text, { harm = "write-outage", faults = 1, also: words = [], ...rest } = {}) {
  const { premise, also } = readPremise({ also: words });
  const limits = { faults, requiredFaults: faults };
  const inputs = [{ topic: "a", partitions: null, producers: ["p1"] }];
  const sought = [[{ harm, limits, damages: ["none", ...also], inputs }]];
  const request = { scenario: scenarioOf(text), premise, sought, down: 0, property: null };
  const lists = trialLists({ ...request, failOn: [], ...rest });
  return {
    real: lists[0].doubts.map(({ doubt }) => doubt.name),
    trials: lists.flatMap(({ trials }) => trials).filter(({ bug }) => bug !== undefined),
  };
}

test("each bug's own scenario meets its preconditions", () => {
  const unmet = KNOWN_BUGS.filter(({ name, scenario }) => {
    const bug = bugEntry(name);
    return scenario && !meetsPreconditions(reproducerOf(name, bug).scenario)(bug);
  });
  expect(unmet.map(({ name }) => name)).toEqual([]);
});

test.each([
  ["begin-forgotten", "transfers: { count: 1 }"],
  ["member-id-not-stored", "consumers: [{ group: g, static: true }]"],
  ["removed-disk-eligible", "cluster: { config: { log.dirs: 'x,y' } }"],
  ["log-start-forgotten", "admin: [{ at: 1s, delete-records: a-0 }]"],
  ["epoch-start-compacted", "cluster: { config: { log.cleanup.policy: compact } }"],
  ["sole-voter-unsynced", "cluster: { controllers: 1 }"],
])("%s is named only with %s", (name, part) => {
  const named = (text) => bugsOfCluster(scenarioOf(text), ["loss", ...CLIENT_OUTAGES]);
  expect(named(KRAFT + TOPIC)).not.toContain(name);
  expect(named(KRAFT + TOPIC + part)).toContain(name);
});

test.each([
  [KRAFT + ONE_REPLICA, { also: ["wipe-disk"] }, ["new-disk-not-elected"]],
  [KRAFT + ONE_REPLICA, { also: ["wipe-disk"], allowKnownBugs: true }, []],
  [KRAFT + ONE_REPLICA, { also: ["wipe-disk"], harm: "reorder" }, []],
  [KRAFT + ONE_REPLICA, {}, []],
  [KRAFT + TOPIC, { also: ["wipe-disk"] }, []],
  [ZOOKEEPER + ONE_REPLICA, { also: ["wipe-disk"] }, []],
  [TRANSFERS, { faults: 2 }, ["load-never-ends"]],
  [TRANSFERS, { faults: 1 }, []],
])("a bug that the model lacks counts only within the question: %#", (text, question, names) => {
  expect(listFor(text, question).real).toEqual(names);
});

test("an ordinary file needs no reproducer's trial", () => {
  expect(listFor(KRAFT + TOPIC, { harm: "loss", faults: 3 }).trials).toEqual([]);
});

test("a reproducer gets the user's brokers and actions", () => {
  const topics = "topics: [{ name: a, replicas: [[3, 2, 1]], config: { min.insync.replicas: 2 } }]";
  const text = `${KRAFT}${topics}\nadmin: [{ at: 1s, reassign: a-0, to: [3, 2] }]`;
  const [{ scenario }] = listFor(text).trials;
  expect(scenario.faults).toMatchObject([{ kind: "kill", target: "b3" }]);
  expect(scenario.admin).toMatchObject([{ reassign: "a-0", to: [3, 2] }]);
});

test("a reproducer shows its bug with other nodes, names and timeouts", () => {
  const text = `${KRAFT}cluster: { brokers: 4 }
topics: [{ name: a, replicas: [[4, 2, 1]], config: { min.insync.replicas: 2, segment.ms: 1000 } }]`;
  const [{ scenario, bug }] = listFor(text, { harm: "loss", also: ["power-off"] }).trials;
  const { harmedRecords } = runTrial({ scenario: { scenario, drawn: [] }, seed: bug.seed });
  expect(harmedRecords).toMatchObject([
    { figure: "lost", cause: { name: "gap-between-segments" } },
  ]);
});
