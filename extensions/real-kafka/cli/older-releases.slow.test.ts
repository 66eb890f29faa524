/** What releases before 3.9 need, short of a JVM. lab/real-kafka has their trials. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../../entries/command-extensions.ts";
import { findScenario, prepare } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { newerReleaseFor, newerZooKeeperFor } from "../../../src/analysis/replay/newer-release.ts";
import { STANDALONE_BUGS } from "../../../src/checks/bugs/standalone.ts";
import { bugsThatViolate } from "../../../src/checks/bugs/unwaived.ts";
import { onRelease, onZooKeeper } from "../../../src/cli/replay/other-release.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import { formatStep } from "../../../src/scenario/rollout/steps.ts";
import { requireSupported } from "../limits.ts";

const io = { cwd: ".", extensions: COMMAND_EXTENSIONS };

/** `scenario` is a shipped name, or lines of YAML. */
function prepared(scenario, given) {
  const text = `name: a\ndescription: a\ntopics: [{ name: orders, partitions: 8 }]\n${scenario}`;
  const source = scenario.includes(":")
    ? { argument: "a.yaml", file: "a.yaml", text }
    : findScenario(scenario, ".");
  const options = { real: true, ...given };
  return prepare({
    ...forScenarios(readRequest(options, io, [source]), [source], options, io),
    source,
  });
}

const resolved = (scenario, given = {}) => prepared(scenario, given).scenarioFor("1").scenario;

describe("the model", () => {
  const lateRecords = `
timeouts: fast
duration: 7s
converge: 10s
cluster: { zookeeper: 1, config: { transaction.state.log.num.partitions: 1 } }
transfers: { count: 3, topic: orders, accounts: 16, rate: 2, config: { request.timeout.ms: 800, delivery.timeout.ms: 800, linger.ms: 0 } }
faults: [{ delay-messages: brokers, type: Produce.request, by: 2s, at: 2s, for: 5s, rate: 35% }]
consumers: [{ config: { isolation.level: read_committed } }]`;

  test.each([
    ["2.8", true, undefined],
    ["3.5", true, "3.6"],
    ["3.6", false, undefined],
    ["3.7.1", false, "3.9"],
  ])("of %s lets a late record hang: %s, and imitates %s", (kafka, hangs, imitated) => {
    const { outside, scenario, requirements } = runTrial(
      prepared(lateRecords, { kafka, real: undefined }).trialFor("1"),
    );
    expect(outside.some(({ waiver }) => waiver === "hanging-transaction")).toBe(hangs);
    expect(releaseOfScenario(scenario).imitates).toBe(imitated);
    expect(requirements.filter(({ kind }) => kind === "setting")).toEqual([]);
  });
});

test.each([
  ["2.8.0", false],
  ["3.3", true],
])("the search on %s uses nothing that the release lacks", (kafka, describesTransactions) => {
  const { scenarioFor } = prepared("kafka-search", { kafka });
  const text = JSON.stringify(
    Array.from({ length: 40 }, (_, i) => scenarioFor(`${i + 1}`).scenario),
  );
  expect(text).not.toMatch(
    /"controllers"|"ctl\d|Vote|ConsumerGroupHeartbeat|"unregister"|producer\.id\.expiration/,
  );
  expect(/"(probe|describe)":"transactions"/.test(text)).toBe(describesTransactions);
});

test.each([
  [{ kafka: "2.8" }, "3.9.2", "3.9"],
  [{ kafka: "3.1.1", set: ["rollout.target=3.6", "rollout.search=true"] }, "3.6.2", "3.6"],
])("an upgrade with %j raises the protocol in a second roll", (options, release, protocol) => {
  const { rollout } = resolved("upgrade", options);
  expect(rollout.steps.slice(1, -1).map((step) => formatStep(step, rollout))).toEqual([
    `roll brokers to ${release} with the same protocol`,
    `roll brokers with protocol ${protocol}`,
  ]);
});

test.each([
  ["healthy", { kafka: "3.8", mode: "kraft" }, "KRaft needs 3.9 or later"],
  ["migration", { kafka: "3.6" }, "npx --no -- trial run upgrade --real --kafka 3.6"],
  ["upgrade", { kafka: "2.8", set: ["rollout.target=4.4"] }, "runs only in KRaft mode"],
  ["upgrade", { set: ["rollout.target=3.7"] }, "runs only in ZooKeeper mode"],
  ["rollout: { steps: [{ roll: zookeeper, protocol: 3.9 }] }", {}, "a roll of brokers"],
  ["rollout: { steps: [{ roll: b1, protocol: 4.1 }] }", {}, "found 4.1"],
  ["rollout: { steps: [{ roll: b1, protocol: 3.9 }] }", { mode: "kraft" }, "a features step"],
])("%s with %j is rejected", (scenario, options, message) => {
  expect(() => resolved(scenario, options)).toThrow(message);
});

test("older jars are not checked against the guarantees of 3.9", () => {
  expect(() => requireSupported(resolved("healthy", { mode: "zookeeper" }), "3.4.1")).toThrow(
    "--kafka 3.4",
  );
});

test.each([
  ["2.8.0", "zookeeper", "3.9.2"],
  ["3.9.2", "zookeeper", undefined],
  ["3.9.2", "kraft", "4.4.0"],
  ["/jars", "kraft", undefined],
])("a violation on %s with %s offers %s", (real, mode, newest) => {
  const scenario = resolved("healthy", { mode });
  expect(newerReleaseFor({ verdict: "violated", real, scenario })).toBe(newest);
  expect(newerReleaseFor({ verdict: "held", real, scenario })).toBeUndefined();
});

test("a replay on another release changes only the servers' defaults", () => {
  const text = "producers: [{ rate: 1 }]\ncluster: { config: { num.partitions: 7 } }";
  const file = { real: "2.8.2", overrides: [], scenario: resolved(text, { kafka: "2.8" }) };
  const { real, scenario } = onRelease(file, "3.9");
  expect(real).toBe("3.9.2");
  expect(scenario.cluster).toEqual(resolved(text, { mode: "zookeeper" }).cluster);
  expect(scenario.producers[0].config.acks).toBe("1");
  expect(() => onRelease(file, "4.4")).toThrow("the trial uses ZooKeeper");
  expect(() => onRelease({ ...file, real: undefined }, "3.9")).toThrow("--real");
});

test.each([
  [{ zookeeper: "3.6.3" }, "Convergence", "3.9.6"],
  [{}, "ZabTotalOrder", "3.9.6"],
  [{}, "WatchesFireInOrder", "3.9.6"],
  [{}, "LogMatching", undefined],
  [{ zookeeper: "3.9.6" }, "ZabTotalOrder", undefined],
  [{ real: undefined }, "ZabTotalOrder", undefined],
  [{ patch: "/classes" }, "ZabTotalOrder", undefined],
])("with %j, a violation of %s offers ZooKeeper %s", (ran, check, newest) => {
  const scenario = resolved("healthy", { mode: "zookeeper" });
  const result = { verdict: "violated", real: "3.9.2", scenario, violations: [{ check }], ...ran };
  expect(newerZooKeeperFor(result)).toBe(newest);
});

test.each([
  ["ZabTotalOrder", "3.9.3", ["zookeeper-diff-gap"]],
  ["ZabTotalOrder", "3.8.4", []],
  ["ZabLeaderLogCompleteness", "3.6.3", ["zookeeper-epoch-before-log"]],
  ["ZabLeaderLogCompleteness", "3.9.3", []],
])("a violation of %s on ZooKeeper %s may be %j", (check, release, names) => {
  expect(bugsThatViolate(check, { zooKeeper: release }).map(({ name }) => name)).toEqual(names);
});

test.each(Object.entries(STANDALONE_BUGS).filter(([, bug]) => "violates" in bug))(
  "%s is named on each release that its page calls affected, and on none that passes",
  (name, { violates }) => {
    const [row] = /^\| Affects .*/m.exec(readFileSync(`docs/finds/${name}.md`, "utf8"));
    const releasesIn = (text = "") => text.match(/\d+\.\d+\.\d+/g) ?? [];
    const [affected, passing] = row.split("passes on");
    const isNamed = (zooKeeper) =>
      bugsThatViolate(violates.checks[0], { zooKeeper }).some((bug) => bug.name === name);
    expect(releasesIn(row).filter(isNamed)).toEqual(releasesIn(affected));
    // No release between the last affected one and the first that passes was left untried.
    const next = violates.to.replace(/\d+$/, (patch) => Number(patch) + 1);
    if (passing !== undefined) expect(releasesIn(passing)).toContain(next);
  },
);

test("only a trial on real ZooKeeper replays on another release of it", () => {
  const file = { real: "3.9.2", scenario: resolved("healthy", { mode: "zookeeper" }) };
  expect(onZooKeeper(file, "3.9.6")).toEqual({ ...file, zookeeper: "3.9.6" });
  expect(() => onZooKeeper(file, "3.9")).toThrow("expected a release such as");
  expect(() => onZooKeeper({ ...file, real: undefined }, "3.9.6")).toThrow("--real");
  expect(() =>
    onZooKeeper({ ...file, scenario: resolved("healthy", { kafka: "4.4" }) }, "3.9.6"),
  ).toThrow("--real");
});
