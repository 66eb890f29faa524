/** A property of a scenario file keeps that file, and generates faults for its own cluster. */
import { mkdirSync, readFileSync } from "node:fs";
import fc from "fast-check";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import {
  assertProperty,
  clusters,
  faultPlans,
  operatorActions,
  settings,
  storedExamples,
  TrialStatistics,
  trialProperty,
  workloads,
} from "../../entries/fast-check.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { sized } from "../../src/util/testing/samples.ts";

const FILES = {
  "zones.yaml": `timeouts: fast
duration: 12s
cluster: { brokers: 6, zookeeper: 3, racks: [a, b, c] }
zones: { names: [a, b, c] }
topics: [{ name: payments, partitions: 2, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 2, count: 2 }]
consumers: [{ group: billing, count: 2 }]
admin: [{ at: 1s, configure: payments, set: { retention.ms: 999999999 } }]
faults: [{ kill: brokers, at: 1s }]
nemesis: { kinds: [kill] }
`,
  "racks.yaml": `kafka: "4.4"
timeouts: fast
duration: 12s
cluster: { brokers: { between: [4, 6] }, firstBroker: 11, controllers: 3, combined: true, racks: [x, y, z] }
topics: [{ name: ledger, partitions: 2 }]
transfers: { count: 1, rate: 1 }
`,
  "two-zones.yaml": `kafka: "4.4"
duration: 40s
cluster: { brokers: 4, controllers: 3, racks: [east, west] }
zones: { names: [east, west], nodes: { p1: west } }
topics: [{ name: events, partitions: 2, replicationFactor: 4 }]
producers: [{ rate: 1 }]
`,
  "small.yaml": `timeouts: fast
duration: 4s
topics: [{ name: logs }]
producers: [{ rate: 5 }]
`,
};

const folder = new TestFolder();
let leave: () => void;
beforeAll(() => {
  for (const [name, text] of Object.entries(FILES)) folder.write(name, text);
  leave = folder.enter();
});
afterAll(() => {
  leave();
  folder.remove();
});
afterEach(() => vi.restoreAllMocks());

function passOf(property, numRuns: number): string {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  assertProperty(property, { numRuns });
  return write.mock.calls.join("").replace(/\s+/g, " ");
}

function failureOf(property, parameters = {}): string {
  try {
    assertProperty(property, { seed: 1, numRuns: 200, ...parameters });
  } catch (error) {
    return `${error.message}\n${error.cause?.message}`;
  }
  throw new Error("the property passed");
}

/** Counts from the processes' own events, and knows nothing of faults. A broker is back once it registers. */
function downCounter(placeOf: (broker: number) => unknown) {
  const counter = { most: 0 };
  const invariant = {
    name: "down",
    attach(observers) {
      counter.most = 0;
      const [brokers, down] = [new Map<number, number>(), new Set<number>()];
      observers.on("BrokerRegistered", ({ broker }, node) => {
        brokers.set(node, broker);
        down.delete(broker);
      });
      for (const kind of ["NodeKilled", "NodeStopping", "NodePoweredOff"]) {
        observers.on(kind, (_, node) => {
          if (brokers.has(node)) down.add(brokers.get(node));
          counter.most = Math.max(counter.most, new Set([...down].map(placeOf)).size);
        });
      }
    },
  };
  return { counter, invariant };
}

describe("maxDown", () => {
  const kinds = ["kill", "stop", "rolling-restart", "slow-recovery", "fast-restart"];
  const [byBroker, byPlace] = [(id: number) => id, (id: number) => id % 3];

  test.each([
    ["zones.yaml", { kinds, maxDown: { brokers: 2 } }, byBroker, 2],
    ["zones.yaml", { kinds, dense: true, maxDown: { zones: 1 } }, byPlace, 1],
    ["racks.yaml", { kinds, mixed: true, maxDown: { racks: 1 } }, byPlace, 1],
    ["racks.yaml", { kinds: ["rolling-restart"], maxDown: { brokers: 1 } }, byBroker, 1],
  ])("holds and is reached in %s with %j", (scenario, options, placeOf, limit) => {
    const { counter, invariant } = downCounter(placeOf);
    const peaks: number[] = [];
    const property = trialProperty(
      { scenario, faults: faultPlans(options) },
      () => void peaks.push(counter.most),
      { invariants: [invariant] },
    );
    passOf(property, sized(6, 100));
    expect(Math.max(...peaks)).toBe(limit);
    expect(peaks.filter((peak) => peak === limit).length).toBeGreaterThan(peaks.length / 4);
  });

  test("holds while shrinking, which keeps the file", () => {
    const { counter, invariant } = downCounter(byBroker);
    const seen = { peaks: new Set(), scenarios: new Set() };
    const faults = faultPlans({ kinds: ["kill"], triggers: false, maxDown: { brokers: 1 } });
    const predicate = ({ scenario: { faults: plan, phase: _ofSeed, ...scenario } }) => {
      seen.peaks.add(counter.most);
      seen.scenarios.add(JSON.stringify(scenario));
      return new Set(plan.map(({ target }) => target).filter((one) => /^b\d$/.test(one))).size < 2;
    };
    const options = { invariants: [invariant] };
    const report = failureOf(trialProperty({ scenario: "zones.yaml", faults }, predicate, options));
    expect(report).toMatch(/Shrunk [1-9]/);
    expect(Math.max(...seen.peaks)).toBe(1);
    expect(seen.scenarios.size).toBe(1);
    expect(JSON.parse([...seen.scenarios][0])).toMatchObject({
      duration: "12s",
      cluster: { brokers: 6 },
      admin: [{ configure: "payments" }],
    });
  });

  test("discards a run in which a broker is not back in time", () => {
    const late = [
      { "slow-recovery": "b1", at: "100ms", for: "4s", by: "4s" },
      { kill: "b2", at: "3s", for: "500ms" },
    ];
    let count = 0;
    const faults = faultPlans({ kinds: ["kill"], maxDown: { brokers: 1 } }).map((plan) =>
      ++count <= 8 ? [...plan, ...late] : plan,
    );
    const predicate = (_, trial) => !trial.faults.includes(late[0]);
    const text = passOf(trialProperty({ scenario: "small.yaml", faults }, predicate), 2);
    expect(text).toMatch(/Not counted .*more was down at once than maxDown allows/);
  });
});

test("the loss of a zone is refuted with Kafka's timeouts, and the failure replays", async () => {
  const parts = {
    scenario: "two-zones.yaml",
    faults: faultPlans({ kinds: ["kill"], maxDown: { zones: 1 } }),
  };
  const property = () => trialProperty(parts, (result) => result.outcome.longestOutage < 20e6);
  const report = failureOf(property());
  expect(report).toMatch(/scenario: two-zones.yaml\nseed: \d+\nfaults:\n +- \{ kill: zone\(east\)/);
  expect(report).not.toContain("replicationFactor");
  const file = /trial replay (\S+)/.exec(report)[1];
  const replay = await folder.trial("replay", file);
  expect([replay.code, replay.out]).toEqual([1, expect.stringContaining("VIOLATED")]);
  const { fingerprint, seed } = JSON.parse(readFileSync(file, "utf8"));
  const whole = file.replace("failure.json", "scenario.yaml");
  const run = await folder.trial("run", whole, "--seed", seed, "--fingerprint", fingerprint);
  expect(run.code, run.out + run.err).toBe(0);
  expect(failureOf(property(), { examples: storedExamples(file) })).toMatch(/after 1 tests/);
});

test.each(["zones.yaml", "racks.yaml"])("every generator suits %s", (scenario) => {
  const kinds = ["reassign", "elect", "cancel-reassignment", "add-partitions", "delete-records"];
  for (const options of [{}, { mixed: true }, { dense: true }]) {
    const parts = { scenario, faults: faultPlans(options), actions: operatorActions({ kinds }) };
    const trials = fc.sample(
      trialProperty(parts, () => true),
      { numRuns: sized(15, 200) },
    );
    expect(JSON.stringify(trials)).not.toContain("orders");
    expect(JSON.stringify(trials)).toMatch(/(rack|zone)\(/);
  }
});

describe("a pass", () => {
  const parts = { faults: [{ kill: "coordinator(billing)", at: "3s", for: "4s" }] };

  test("says what happened to groups, and what it left out of the file", () => {
    const text = passOf(
      trialProperty({ scenario: "zones.yaml", ...parts }, () => true),
      1,
    );
    expect(text).toMatch(/Runs with .*1 broker down 1, consumer group 1.*coordinator move 1/);
    expect(text).toMatch(/No run with .*1 zone down.* transaction Disk damage/);
    expect(text).toContain("Left out faults, nemesis of zones.yaml");
  });

  test("says what happened to transactions, with the default faults and generated actions", () => {
    const statistics = new TrialStatistics();
    const all = { scenario: "racks.yaml", actions: operatorActions() };
    const text = passOf(
      trialProperty(all, () => true, { statistics }),
      4,
    );
    expect(text).toMatch(/No run with .*consumer group/);
    expect(text).not.toContain("rebalance");
    expect(statistics.counts.get("transaction")).toBe(4);
  });
});

describe("settings files", () => {
  const faults = [{ pause: "b1", at: "1s", for: "100ms" }];

  test.each([
    ["server.properties", "server.properties"],
    ["deploy/server.properties", ["deploy"]],
  ])("apply from %s", (path, config) => {
    mkdirSync("deploy", { recursive: true });
    folder.write(path, "broker.id=1\nzookeeper.connect=zk:2181\nmin.insync.replicas=3\n");
    const predicate = ({ scenario }) => scenario.cluster.config["min.insync.replicas"] === 3;
    const property = trialProperty({ scenario: "small.yaml", config, faults }, predicate);
    expect(passOf(property, 1)).toContain("PASSED");
  });

  test("prevent a pass if a setting cannot be tested", () => {
    folder.write("tiered.properties", "broker.id=1\nremote.log.storage.system.enable=true\n");
    const parts = { scenario: "small.yaml", config: "tiered.properties", faults };
    expect(failureOf(trialProperty(parts, () => true))).toMatch(
      /INCONCLUSIVE.*remote\.log\.storage\.system\.enable/s,
    );
  });
});

describe("a mistake is rejected before any trial", () => {
  const small = { scenario: "small.yaml" };
  const limited = (options) => ({ ...small, faults: faultPlans(options) });

  test.each([
    [() => ({ scenario: "shpo.yaml" }), "shpo.yaml: no such scenario file"],
    [() => ({ ...small, config: "none.properties" }), "none.properties"],
    [() => ({ config: "server.properties" }), "config: needs a scenario"],
    [() => ({ ...small, cluster: clusters() }), "cluster: cannot be combined with scenario"],
    [() => ({ ...small, workload: workloads() }), "workload: cannot be combined with scenario"],
    [() => ({ ...small, settings: settings() }), "settings: cannot be combined with scenario"],
    [() => limited({ maxDown: { zones: 1 } }), "has no cluster.racks or zones"],
    [() => limited({ maxDown: { broker: 1 } }), 'Did you mean "brokers"'],
    [() => limited({ maxDown: { brokers: 1 }, targets: ["brokers"] }), "than maxDown allows"],
    [
      () => ({ faults: faultPlans({ maxDown: { brokers: 1 } }) }),
      "needs a property with a scenario",
    ],
  ])("case %#", (parts, message) => {
    expect(() => assertProperty(trialProperty(parts(), () => false))).toThrow(message);
  });

  test.each([
    ["cluster: { brokers: many }", /bad\.yaml:5: cluster\.brokers/],
    ["faults: [{ kill: b9, at: 1s }]", /bad\.yaml:5: .*no node "b9"/],
  ])("with its line: %s", (line, message) => {
    folder.write("bad.yaml", `${FILES["small.yaml"]}${line}\n`);
    expect(() => trialProperty({ scenario: "bad.yaml" }, () => true)).toThrow(message);
  });
});
