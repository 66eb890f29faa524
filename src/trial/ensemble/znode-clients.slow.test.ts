/** Each check of ZooKeeper's clients fails on a variant, and holds in the same trial without it. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { shrink } from "../../analysis/shrink/shrink.ts";
import { assertChecksHeld } from "../../api/assert-checks.ts";
import { faultPlans } from "../../api/fast-check/fault-plans.ts";
import { scenarioTextOf } from "../../api/fast-check/generated-scenario.ts";
import { clusters } from "../../api/fast-check/generators.ts";
import { Trials } from "../../api/fast-check/trials.ts";
import { ZNODE_CHECK_NAMES } from "../../checks/znodes/guarantees.ts";
import { KINDS, MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { VARIANT_IDS, VARIANTS } from "../../model/variants/registry.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { brokenBy } from "../failure/conditions.ts";
import { runTrial } from "../trial.ts";

const SEARCH = readFileSync("scenarios/zookeeper-search.yaml", "utf8");

const written = (faults, clients = "count: 5", settings = "") => `
timeouts: fast
duration: 8s
converge: 20s
cluster: { brokers: 0, zookeeperConfig: { ${settings} } }
zookeeperClients: { ${clients} }
faults: [${faults}]`;

const LAGGING = "{ delay-messages: zk1, type: commit, by: 2s, at: 1s, for: 6s }";
const RESETS = [2, 3, 4, 5, 6].map((second) => `{ reset: clients, at: ${second}s }`).join();

/** The search rarely gets to these. */
const WRITTEN = {
  ZnodeWritesInOrder: written(
    `{ delay-messages: zk-leader, type: request, by: 2s, at: 1s, for: 6s }, ${RESETS}`,
    "count: 5, sessionTimeout: 4s",
    "syncLimit: 30",
  ),
  SyncCatchesUp: written(LAGGING, "count: 5, sessionTimeout: 4s", "syncLimit: 30"),
  SingleSystemImage: written(
    `{ partition: zk-leader, peers: zookeeper, at: 1s, for: 7s }, { kill: zk-followers, at: 1s, for: 10ms }, ${RESETS}`,
    "count: 10, sessionTimeout: 4s",
    "syncLimit: 40",
  ),
  ZnodeReadsTimely: written(
    "{ partition: zk-leader, peers: zookeeper, at: 1s, for: 7s }",
    "count: 20, rate: 2, sessionTimeout: 1s",
    "initLimit: 5, syncLimit: 3",
  ),
};

function run(text, seed, variant = null) {
  const scenario = resolveScenario(parseScenarioFile(text, "test.yaml"), String(seed));
  return runTrial({ scenario, seed: String(seed), variant });
}

test.each(ZNODE_CHECK_NAMES)("%s", (check) => {
  const variant = VARIANT_IDS.find((id) => VARIANTS[id].caughtBy.includes(check));
  const text = WRITTEN[check] ?? SEARCH;
  const seed = Array.from({ length: 100 }, (_, i) => i + 1).find((seed) =>
    run(text, seed, variant).violations.some((violation) => violation.check === check),
  );
  expect(seed, variant).toBeDefined();
  const { violations, coverage } = run(text, seed);
  expect(violations).toEqual([]);
  expect(coverage.evaluated).toContain(check);
});

const WITHOUT_BROKERS = MODEL_FAULT_KINDS.filter(
  (kind) => !KINDS[kind].needsBroker && !KINDS[kind].untilExpired,
);

test.each(WITHOUT_BROKERS)("one %s finds its target and violates nothing", (kind) => {
  for (const target of ["zk-leader", "zk-followers", "zookeeper", "clients"]) {
    const plans = faultPlans({ kinds: [kind], targets: [target], maxFaults: 1 });
    const [[{ when: _when, after: _after, peers: _peers, ...fault }]] = fc.sample(plans, {
      seed: 1,
      numRuns: 1,
    });
    const text = JSON.stringify({ ...fault, at: "1s" });
    const { violations, notes = [] } = run(written(text, "count: 2, rate: 3"), 1);
    expect(violations, text).toEqual([]);
    expect(notes.join(), text).not.toContain("matched no node");
  }
});

test("a stale read is counted, and is no violation", () => {
  const { status, znodes } = run(WRITTEN.SyncCatchesUp, 1);
  expect([status, znodes.staleReads > 0]).toEqual(["passed", true]);
});

test("writes that all disks have lost are counted, and expected", () => {
  const result = run(written("{ wipe-disk: zookeeper, at: 3s, for: 100ms }"), 1);
  expect(result.status).toBe("expected");
  expect(brokenBy({ of: "loss" }, result)).toMatch(/ZooKeeper writes, \d+ lost/);
});

test.each(["0s", "500ms"])("writes that disks dropped from %s on are never called safe", (at) => {
  const faults = `{ lying-fsync: zookeeper, at: ${at}, for: 3s }, { power-off: zookeeper, at: 2s, for: 1s, unsynced: lost }`;
  const result = run(written(faults), 1);
  expect(brokenBy({ of: "loss" }, result)).toMatch(/\d+ (lost|unreadable)/);
  expect(() => assertChecksHeld(result, "ZnodeWritesPersist")).toThrow();
});

test.each([{}, { targets: ["zk-leader"] }, { kinds: "all" }])(
  "plans with %j suit an ensemble",
  (options) => {
    const trials = new Trials({ cluster: clusters({ brokers: 0 }), faults: faultPlans(options) });
    for (const trial of fc.sample(trials, { seed: 1, numRuns: 30 }))
      expect(() =>
        resolveScenario(parseScenarioFile(scenarioTextOf(trial), "test.yaml"), "1"),
      ).not.toThrow();
  },
);

test.each(["load: 0.5", "faults: [{ session-expiry: zkc1, at: 1s, for: 3s }]"])(
  "%s gets no warning",
  (field) => {
    expect(run(written("").replace("faults: []", field), 1).warnings).toEqual([]);
  },
);

test.each([
  ["kill", "0s"],
  ["pause", "20ms"],
])(
  "a load that %s at %s keeps from writing passes only if it goes on after healing",
  (kind, at) => {
    const faults = `{ ${kind}: zookeeper, at: ${at} }`;
    const text = written(faults, "count: 2");
    expect(run(text, 1).status).toBe("passed");
    expect(run(`${text}\nhealAfter: 1s`, 1).status).toBe("inconclusive");
  },
);

test("a server that rejoins late is reported", () => {
  const text = written("{ half-open: zk-leader, at: 1s }").replace(
    "converge: 20s",
    "converge: 20m",
  );
  expect(run(text, 1).notes).toContainEqual(expect.stringContaining("rejoined only at"));
});

test("shrinking removes clients and requests", () => {
  const check = "SequentialNamesRise";
  const shrunk = shrink({
    scenario: resolveScenario(
      parseScenarioFile(written("", "count: 5, rate: 20"), "test.yaml"),
      "1",
    ),
    seed: "1",
    variant: VARIANT_IDS.find((id) => VARIANTS[id].caughtBy.includes(check)),
    plan: null,
    target: { check, clause: null },
    budget: { attempts: 25 },
  });
  expect(shrunk.scenario.zookeeperClients.count).toBeLessThan(5);
  expect(shrunk.opsAfter).toBeLessThan(shrunk.opsBefore);
});

test.each(["", "topics: [{ name: orders }]\nproducers: [{ rate: 2 }]"])(
  "the clients also run next to brokers, with %j",
  (load) => {
    const { status, znodes } = run(
      `timeouts: fast\nduration: 2s\nzookeeperClients: {}\n${load}`,
      1,
    );
    expect([status, znodes.acknowledged > 0]).toEqual(["passed", true]);
  },
);

test.each([
  ["cluster: { brokers: 0 }", "unless the scenario has zookeeperClients"],
  ["kafka: 4.4\nzookeeperClients: {}", "needs a cluster that has ZooKeeper servers"],
  [`${written("")}\nproducers: [{}]`, "producers: needs brokers"],
  [`${written("")}\nnemesis: {}`, "nemesis.dense: expected quorum"],
])("%j is rejected", (text, message) => {
  expect(() => run(text, 1)).toThrow(message);
});
