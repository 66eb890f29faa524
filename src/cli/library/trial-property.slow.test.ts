import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { assertChecksHeld } from "../../api/assert-checks.ts";
import { clusterProperty } from "../../api/fast-check/cluster-property.ts";
import { faultPlans } from "../../api/fast-check/fault-plans.ts";
import { scenarioTextOf } from "../../api/fast-check/generated-scenario.ts";
import { clusters, settings } from "../../api/fast-check/generators.ts";
import { operatorActions } from "../../api/fast-check/operator-actions.ts";
import { SimulatedCluster } from "../../api/fast-check/simulated-cluster.ts";
import { TrialStatistics } from "../../api/fast-check/statistics.ts";
import { trialProperty } from "../../api/fast-check/trial-property.ts";
import { Trials } from "../../api/fast-check/trials.ts";
import { workloads } from "../../api/fast-check/workloads.ts";
import { TestFolder } from "../../cli/testing/captured.ts";
import { MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { parseDuration } from "../../sim/index.ts";
import { soakOnly } from "../../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const options = { cwd: folder.path };

function messageOf(property, parameters = {}) {
  try {
    fc.assert(property, { seed: 1, numRuns: 50, ...parameters });
  } catch (error) {
    return error.message;
  }
  throw new Error("the property passed");
}

describe("a failing property", () => {
  const arbitraries = {
    faults: faultPlans({ kinds: ["kill"] }),
    workload: workloads({ duration: "7s" }),
  };
  const isAvailable = (result) => result.outcome.longestOutage === 0;
  const property = trialProperty(arbitraries, isAvailable, options);

  test("prints a minimal scenario whose commands all repeat the same trial", async () => {
    const message = messageOf(property);
    const [, fingerprint] = /--fingerprint (\w+)/.exec(message);
    const [, run] = /npx --no -- trial (run .*)/.exec(message);
    const [, file] = /npx --no -- trial replay (.*)/.exec(message);
    const yaml = readFileSync(join(folder.path, run.split(" ")[1]), "utf8");
    expect(message).toContain(yaml);
    expect(message).not.toContain("Reproduce");
    expect(run).toContain(`--fingerprint ${fingerprint}`);
    expect(yaml).toMatch(/faults:\n {2}- \{ kill: [^\n]*\n$/);
    expect(message.split("\n").length).toBeLessThanOrEqual(50);
    expect(readdirSync(join(folder.path, "store/property"))).toHaveLength(1);
    for (const command of [run.split(" "), ["replay", file], ["view", file]]) {
      expect(JSON.parse((await folder.trial(...command, "--json")).out).fingerprint).toBe(
        fingerprint,
      );
    }
    expect((await folder.trial("explain", file, "--at", "3s")).code).toBe(0);
    folder.write("edited.yaml", `${yaml}  - { latency: b1, by: 0ms, at: 1ms }\n`);
    expect((await folder.trial("run", "edited.yaml", "--seed", "1", "--verbose")).out).toMatch(
      /had\s+no\s+effect/,
    );

    const replay = await folder.trial("replay", file);
    expect(replay.code).toBe(1);
    expect(replay.out).toMatch(/^VIOLATED +the property failed. The predicate returned false/);
    expect(replay.out).toMatch(/predicate itself is not\s+run again/);
    expect(JSON.parse((await folder.trial("replay", file, "--json")).out)).toMatchObject({
      verdict: "violated",
      headline: expect.stringMatching(/^the property failed/),
    });
    const view = await folder.trial("view", file);
    expect(view.err).toMatch(/^VIOLATED +the property failed/);
    expect(message + replay.out + view.err).not.toContain("PASSED");
    expect((await folder.trial("shrink", file, "--budget", "1ms")).out).toContain(
      "The property failed",
    );

    const [, path] = /path: "([\d:]+)"/.exec(message);
    expect(messageOf(property, { path, endOnFailure: true })).toContain(fingerprint);
  });

  test("does not shrink into a plan whose faults never fire", () => {
    // This workload shrinks to one that ends before any fault starts.
    const workload = fc
      .nat(1000)
      .map((n) => ({ duration: n === 0 ? "50ms" : "7s", producers: [{}] }));
    const shrinking = trialProperty({ ...arbitraries, workload }, isAvailable, options);
    expect(messageOf(shrinking, { unbiased: true })).toContain("The predicate returned false");
  });
});

describe("shrinking the load", () => {
  const faults = faultPlans({ kinds: ["kill"], targets: ["leader(orders-0)"], maxFaults: 1 });
  const cluster = clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 1 });
  const smallest = (workload, predicate) =>
    fc.check(trialProperty({ faults, cluster, workload, settings: {} }, predicate, options), {
      seed: 1,
    }).counterexample[0].workload;

  test("lowers the rate and the duration, unless the user chose them", () => {
    const isAvailable = (result) => result.outcome.longestOutage === 0;
    const { duration, producers } = smallest(workloads(), isAvailable);
    expect(parseDuration(duration) * producers[0].rate).toBeLessThanOrEqual(6_000_000);
    const chosen = smallest(workloads({ rate: 5, duration: "7s" }), isAvailable);
    expect(chosen).toMatchObject({ duration: "7s", producers: [{ rate: 5 }] });
  });

  test("stops before the small load itself fails the predicate", () => {
    const isBusy = ({ outcome }) => outcome.longestOutage === 0 && outcome.acknowledged >= 10;
    const { duration, producers } = smallest(workloads(), isBusy);
    expect(parseDuration(duration) * producers[0].rate).toBeGreaterThanOrEqual(9_000_000);
  });
});

describe("a property with a written fault", () => {
  const parts = { faults: [{ kill: "leader(orders-0)", at: "1s", for: "3s" }] };
  const once = { numRuns: 1, endOnFailure: true };

  test("fails if its own invariant does, and a replay says so", async () => {
    const attach = (observers) => observers.on("NodeKilled", () => expect.fail("a node died"));
    const invariants = [{ name: "immortal", attach }];
    const message = messageOf(
      trialProperty(parts, () => true, { ...options, invariants }),
      once,
    );
    const replay = await folder.trial("replay", /npx --no -- trial replay (.*)/.exec(message)[1]);
    expect(replay.out).toMatch(/^VIOLATED .*The invariant immortal failed: a node\s+died/);
    expect(replay.out).toContain("identical to the recording");
  });

  test("counts what its runs exercised", () => {
    const statistics = new TrialStatistics();
    const idle = new TrialStatistics();
    const run = (faults, statistics) =>
      fc.assert(
        trialProperty({ faults }, () => true, { statistics }),
        { seed: 1, numRuns: 2 },
      );
    run(parts.faults, statistics);
    run([{ latency: "b1", by: "1ms", at: "1s" }], idle);
    expect(Object.fromEntries(statistics.counts)).toMatchObject({
      "leader election": 2,
      "fault: kill": 2,
    });
    expect(String(statistics)).toMatch(/^2 runs\n(.*\n)*leader election\.+100\.0%/);
    expect(Object.fromEntries(idle.counts)).toMatchObject({
      "leader election": 0,
      "producer retry": 0,
    });
  });
});

test("brokers and replicas adapt to each other, and default actions add no partitions", () => {
  expect(fc.sample(clusters({ replicationFactor: 5 }), 1)[0].brokers).toBe(5);
  expect(fc.sample(clusters({ brokers: 2 }), 1)[0].replicationFactor).toBe(2);
  expect(JSON.stringify(fc.sample(operatorActions(), { seed: 1 }))).not.toContain("add-partitions");
});

describe("trial shrink on a counterexample", () => {
  const parts = {
    cluster: clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 1 }),
    settings: { "min.insync.replicas": 2, "unclean.leader.election.enable": true },
    workload: workloads({ producers: 1, consumers: 1, rate: 20, keys: 1, duration: "7s" }),
    faults: [
      { kill: "b3", at: "100ms", for: "3s" },
      { kill: "b1, b2", at: "2.5s", for: "4s" },
    ],
  };
  const fileOf = (predicate) => {
    const property = trialProperty({ ...parts, seed: 77523 }, predicate, options);
    return /npx --no -- trial replay (.*)/.exec(messageOf(property, { endOnFailure: true }))[1];
  };

  test("keeps the failed check and the premises, and still replays as a failed property", async () => {
    const file = fileOf((result) => assertChecksHeld(result, "OffsetImmutability"));
    const shrunk = JSON.parse((await folder.trial("shrink", file, "--budget", "2s", "--json")).out);
    const { scenario } = JSON.parse(readFileSync(join(folder.path, shrunk.file), "utf8"));
    expect(scenario.topics[0]).toMatchObject({ replicationFactor: 3, config: parts.settings });
    const replay = await folder.trial("replay", shrunk.file);
    expect(replay.code).toBe(1);
    expect(replay.out).toMatch(/^VIOLATED +the property failed[^:]*:\s+OffsetImmutability/);
  });

  test("refuses a predicate that it can neither run nor link to a harm", async () => {
    const file = fileOf(({ plan }) => plan.faults.length < parts.faults.length);
    expect((await folder.trial("shrink", file)).err).toMatch(
      /parts\s+is\s+not\s+defined.*--check/s,
    );
  });
});

test("generated plans keep to their options, also while they shrink", () => {
  const targets = ["b1", "leader(orders-0)"];
  const plans = faultPlans({
    kinds: ["kill", "clog"],
    targets,
    triggers: false,
    maxFaults: 2,
    within: "1s",
    maxDuration: "50ms",
  });
  const check = (plan) => {
    expect([1, 2]).toContain(plan.length);
    for (const fault of plan) {
      expect(targets).toContain(fault.kill ?? fault.clog);
      expect([...targets, undefined]).toContain(fault.peers);
      expect(parseDuration(fault.at)).toBeLessThanOrEqual(1_000_000);
      expect(fault.for).toBe("50ms");
    }
  };
  for (const plan of fc.sample(plans, { seed: 1, numRuns: 200 })) {
    check(plan);
    for (const { value } of plans.shrink(plan, 0)) check(value);
  }
});

describe("a property cannot pass by accident", () => {
  const kill = { kill: "b1", at: "1s", for: "500ms" };
  const cluster = clusters({ partitions: 3 });
  const shrinkTopic = { at: "1s", "add-partitions": "orders", count: 2 };

  test("if generated faults keep missing", () => {
    const faults = faultPlans({ kinds: ["kill"], targets: ["none"] });
    const property = trialProperty({ faults }, () => true, options);
    expect(messageOf(property, { numRuns: 1, endOnFailure: true })).toContain("No fault fired");
  });

  const check = (arbitraries, predicate = () => true, more = {}) =>
    fc.check(trialProperty(arbitraries, predicate, { ...options, ...more }), {
      seed: 1,
      numRuns: 1,
      endOnFailure: true,
    });
  const errorOf = (...args) => String(check(...args).errorInstance);

  test.each([
    [{ faults: [] }, "No fault fired"],
    ...soakOnly(
      [{ faults: [{ kill: "b1", at: "1m" }] }, "No fault fired"],
      [{ faults: [{ kill: "b1", when: "isr(orders-0) is 1" }] }, "No fault fired"],
    ),
    [{ faults: [{ kill: "leader(order-0)", at: "1s" }] }, "order"],
    [{ settings: { "min.insync.replica": 2 } }, "min.insync.replicas"],
    [{ settings: { acks: 2 } }, "acks"],
    [{ faults: [kill, { kill: "b2", at: "1m" }] }, "never fired: the load had already ended"],
    [
      {
        faults: [kill, { ...kill, when: "b1 registers" }, { ...kill, when: "isr(orders-0) is 9" }],
      },
      "is 9, for: 500ms } never fired: its trigger never occurred",
    ],
    [{ faults: [{ "crash-point": "b1", at: "1s", nth: 999_999 }] }, "b1 did not reach that write"],
    [{ faults: [{ "drop-messages": "p1", type: "Fetch.request", at: "1s" }] }, "matched no Fetch"],
    [{ faults: faultPlans({ within: "1m" }) }, "the load ends after 8s"],
    [{ faults: [kill], actions: [shrinkTopic], cluster }, "rejected: INVALID_PARTITIONS"],
    [{ faults: [kill], actions: [{ at: "1m", elect: "preferred" }] }, "never ran"],
    [{ settings: { "enable.auto.commit": true } }, "needs a consumer group"],
    [{ settings: { "transaction.timeout.ms": 1000 } }, "needs transactions"],
    [
      { cluster: clusters({ kafka: "4.4" }), settings: { "zookeeper.session.timeout.ms": 900 } },
      "needs ZooKeeper",
    ],
    [{ settings: { "default.replication.factor": 1 } }, "use clusters("],
    [{ settings: { "num.partitions": 7 } }, "use clusters("],
    [{ settings: { "delete.topic.enable": false } }, "deletes a topic"],
    [{ settings: { "min.compaction.lag.ms": 100 } }, "needs cleanup.policy=compact"],
    [{ settings: { "cleanup.policy": "compact", "retention.ms": 500 } }, "includes delete"],
    [{ settings: { "retention.ms": 60_000 } }, "shorter than the load"],
    [{ settings: { "log.retention.hours": 1 } }, "shorter than the load"],
    [{ settings: { "controlled.shutdown.enable": false }, faults: [kill] }, "shuts a broker down"],
    [
      { actions: [{ at: "1s", configure: "orders", set: { "retention.ms": 60_000 } }] },
      "shorter than the load",
    ],
    [
      {
        actions: [{ at: "1s", reconfigure: "b2", set: { "replica.fetch.wait.max.ms": 100 } }],
        faults: [{ pause: "b1", at: "1s", for: "1s" }],
      },
      "did not start again",
    ],
    [
      { settings: { acks: 1 }, workload: { producers: [{ config: { acks: "all" } }] } },
      "acks=all has no effect",
    ],
    [{ workload: { duration: "3s", producers: [{}, { start: "10s" }] } }, "starts at 10s"],
    [{ settings: { acks: [1, "all"] } }, "use settings()"],
    [{ cluster: { broker: 5 } }, 'Did you mean "brokers"?'],
    [{ settings: { "max.request.size": 1 } }, "No write was acknowledged"],
  ])("with %j", (arbitraries, message) => {
    const failOnUnused = /needs|use clusters|deletes a|includes delete|shorter than|shuts a/.test(
      message,
    );
    // A fault that never happens takes many runs, so they are short.
    const isMiss = /never|No fault|did not|matched no|rejected/.test(message);
    const short = isMiss && { workload: { duration: "2s", producers: [{ rate: 2 }] } };
    expect(errorOf({ ...short, ...arbitraries }, () => true, { failOnUnused })).toContain(message);
  });

  test.each([...soakOnly(["ZkApplied", "kraft"]), ["BrokerFenced", "zookeeper"]])(
    "with an invariant on %s in the mode %s",
    (kind, mode) => {
      const invariants = [{ name: "own", attach: (observers) => observers.on(kind, () => false) }];
      const arbitraries = {
        cluster: clusters({ kafka: "3.9", mode }),
        workload: { duration: "2s", producers: [{ rate: 2 }] },
        faults: [kill],
      };
      expect(errorOf(arbitraries, () => true, { invariants })).toContain(`never receives ${kind}`);
    },
  );

  test("with an asynchronous predicate", () => {
    expect(errorOf({}, async () => false)).toContain("must be synchronous");
  });

  test("with a predicate that returns a count", () => {
    expect(errorOf({}, (result) => result.outcome.lost)).toContain("must return true, false");
  });

  test("with a predicate that returns an object, unless that is an assertion", () => {
    expect(errorOf({ faults: [kill] }, (result) => result.outcome)).toContain("not an object");
    expect(check({ faults: [kill] }, () => expect(1).to.equal(1)).failed).toBe(false);
    expect(check({ faults: [kill] }, () => expect(1).toBe(1)).failed).toBe(false);
  });

  test("with an invariant that returns false", () => {
    const invariants = [{ name: "no", attach: (on) => on.on("NodeKilled", () => false) }];
    expect(errorOf({ faults: [kill] }, () => true, { invariants })).toContain("returned false");
  });

  test("with a check that was evaluated only in part", () => {
    const parts = { faults: [kill], workload: workloads({ keys: 0 }) };
    expect(errorOf(parts, (result) => assertChecksHeld(result, "OrderPerKey"))).toContain(
      "only in part",
    );
  });

  test.each([{ "cleanup.policy": "compact" }, { "retention.ms": 500 }, { "retention.bytes": 200 }])(
    "because %j removes records during the load",
    (settings) => {
      const parts = { settings, faults: [kill], workload: workloads({ keys: 1, rate: 20 }) };
      expect(errorOf(parts, ({ outcome }) => outcome.deleted === 0)).toContain("returned false");
    },
  );

  test("because a producer's own batching wins over a generated variation", () => {
    const workload = { duration: "3s", producers: [{ config: { "linger.ms": 900 } }] };
    const trials = fc.sample(new Trials({ workload }), { seed: 1, numRuns: 20 });
    expect(trials.filter(({ settings }) => "linger.ms" in settings)).toEqual([]);
    expect(trials.some(({ settings }) => "batch.size" in settings)).toBe(true);
  });

  test("because an operator lowers the retention", () => {
    const actions = [{ at: "100ms", configure: "orders", set: { "retention.ms": 500 } }];
    const parts = { actions, faults: [kill] };
    expect(errorOf(parts, ({ outcome }) => outcome.deleted === 0)).toContain("returned false");
  });

  test.each([
    [{}, { "enable.auto.commit": true }, "auto"],
    [{ commit: "before" }, {}, "before"],
  ])("because a group with %j and %j commits as written", (choices, settings, commit) => {
    const parts = { settings, faults: [kill], workload: workloads({ kind: "group", ...choices }) };
    expect(errorOf(parts, ({ scenario }) => scenario.consumers[0].commit === commit)).toBe("null");
  });

  test("with an invariant that observes nothing", () => {
    const invariants = [{ name: "idle", attach: () => {} }];
    expect(errorOf({}, () => true, { invariants })).toContain("subscribes to no observation");
  });

  test("if one of its generated triggers never occurs", () => {
    const faults = faultPlans({
      kinds: ["reset"],
      triggers: ["isr(orders-0) is 9"],
      maxFaults: 60,
      within: "1s",
    });
    const property = trialProperty(
      { faults, workload: workloads({ duration: "2s" }) },
      () => true,
      options,
    );
    expect(messageOf(property, { endOnFailure: true })).toContain(
      '"isr(orders-0) is 9" never took effect',
    );
  });

  test("unless it allows misses", () => {
    const parts = { faults: [kill, { kill: "b2", at: "1m" }], actions: [shrinkTopic], cluster };
    expect(check(parts, () => true, { allowMisses: true }).failed).toBe(false);
  });

  test("unless it allows trials without faults", () => {
    expect(check({ faults: [] }, () => true, { allowNoFaults: true }).failed).toBe(false);
  });

  test.each([
    [() => faultPlans({ kinds: ["kil"] }), 'Did you mean "kill"?'],
    [() => faultPlans({ kind: ["kill"] }), 'Did you mean "kinds"?'],
    [() => faultPlans({ triggers: ["isr shrinks"] }), "isr shrinks"],
    [() => faultPlans({ within: 5 }), "expected a duration"],
    [() => clusters({ kafka: ["4.9"] }), "4.9"],
    [() => clusters({ kafka: "4.4", mode: "zookeeper" }), "does not support"],
    [() => operatorActions({ kinds: ["reasign"] }), 'Did you mean "reassign"?'],
    [() => trialProperty({ fault: [] }, () => true), 'Did you mean "faults"?'],
    [() => trialProperty({}), "expected a predicate"],
    [() => trialProperty({ settings }, () => true), "expected a value or a generator"],
    [() => trialProperty({}, () => true, { allowNoFaults: "no" }), "expected type boolean"],
    [() => clusters({ brokers: [3, 5], replicationFactor: 5 }), "need as many brokers"],
    [() => faultPlans({ maxFaults: 0 }), "at least 1"],
    [() => faultPlans({ targets: [] }), "at least one target"],
  ])("with a mistake in a generator: %#", (create, message) => {
    expect(create).toThrow(message);
  });
});

test("every generated scenario is valid, and together they have every kind of fault", () => {
  const kinds = new Set();
  const trials = fc.record({
    cluster: clusters({ kafka: ["2.8", "3.9", "4.0", "4.4"] }),
    settings: settings({ acks: "all", "min.insync.replicas": [1, 2] }),
    workload: workloads({ kind: ["records", "group", "transactions"] }),
    faults: faultPlans({ kinds: "all" }),
    seed: fc.constant(1),
    actions: operatorActions({
      kinds: ["reassign", "configure", "delete-records", "add-partitions"],
      minReplicas: 1,
    }),
  });
  for (const trial of fc.sample(trials, { seed: 1, numRuns: 200 })) {
    const { scenario } = resolveScenario(
      parseScenarioFile(scenarioTextOf(trial), "generated"),
      "1",
    );
    for (const { kind } of scenario.faults) kinds.add(kind);
  }
  expect([...kinds].sort()).toEqual([...MODEL_FAULT_KINDS].sort());
});

describe("a simulated cluster", () => {
  test.each(["3.9", "4.4"])("on Kafka %s fails over and keeps its records", (kafka) => {
    const cluster = new SimulatedCluster({
      kafka,
      brokers: 4,
      settings: { "min.insync.replicas": 2 },
    });
    expect(cluster.produce("a", { key: "k" })).toEqual({ status: "acknowledged", offset: 0 });
    const leader = cluster.leader();
    cluster.kill("leader(orders-0)");
    cluster.advance("10s");
    expect(cluster.isr()).not.toContain(leader);
    expect(cluster.reassign([2, 3, 4])).toBe(true);
    cluster.heal();
    expect(cluster.isr().sort()).toEqual(["b2", "b3", "b4"]);
    expect(cluster.consume()).toEqual([{ offset: 0, key: "k", value: "a" }]);
    cluster.finish();
  });

  test("reads what retention has left", () => {
    const cluster = new SimulatedCluster({ settings: { "retention.ms": 10_000 } });
    cluster.produce("a");
    cluster.advance("40s");
    cluster.produce("b");
    expect(cluster.consume()).toEqual([{ offset: 1, key: null, value: "b" }]);
  });

  test("throws when an invariant is violated", () => {
    const run = () => new SimulatedCluster({ variant: "acknowledge-before-commit" }).produce("a");
    expect(run).toThrow(/failed at .*\nGuarantee: /);
  });

  test("reports calls that have no effect", () => {
    const cluster = new SimulatedCluster();
    expect([cluster.start("b3"), cluster.kill("b3"), cluster.kill("b3")]).toEqual([
      false,
      true,
      false,
    ]);
    expect(cluster.partition("b1", "b1")).toBe(false);
    expect([cluster.partition("b1", "b2"), cluster.partition("b2", "b1")]).toEqual([true, false]);
    expect(() => cluster.kill("b1", "b2")).toThrow("in one string");
    expect(() => cluster.produce("a", { keys: "k" })).toThrow('Did you mean "key"?');
    cluster.produce("a");
    expect(() => cluster.produce("a")).toThrow("has not been sent yet");
    cluster.finish();
    expect(() => cluster.kill("b1")).toThrow("Call finish() last");
  });

  test("saves a failed sequence of commands, which replays and has a report", async () => {
    const commands = fc.array(fc.constantFrom("b1", "b2", "b3"), { maxLength: 3 });
    const property = clusterProperty(
      { commands },
      (cluster, targets) => {
        cluster.produce("<b>");
        for (const target of targets) cluster.kill(target);
        expect(cluster.consume()).not.toBeNull();
      },
      options,
    );
    const { message } = fc.check(property, { seed: 1 }).errorInstance;
    expect(message.match(/kill\(.*/g)).toEqual(['kill("b1")']);
    expect(readdirSync(join(folder.path, "store/commands"))).toHaveLength(1);
    const [, file] = /npx --no -- trial replay (.*)/.exec(message);
    const replay = await folder.trial("replay", file);
    expect(replay.code).toBe(1);
    expect(replay.out).toMatch(/^VIOLATED +the test failed: expected null not to be null/);
    expect(replay.out).toContain("identical to the recording");
    await folder.trial("view", file, "--out", "calls.html");
    const html = readFileSync(join(folder.path, "calls.html"), "utf8");
    expect(html).toContain("no response");
    expect(html).not.toContain("<b>");
    const stored = JSON.parse(readFileSync(join(folder.path, file), "utf8"));
    folder.write(
      "bad.json",
      JSON.stringify({ ...stored, calls: [{ method: "saveFailure", args: [] }] }),
    );
    expect((await folder.trial("replay", "bad.json")).err).toContain("calls[0].method");
  });

  test("rejects unknown targets, partitions and options", () => {
    const cluster = new SimulatedCluster();
    expect(() => cluster.kill("b9")).toThrow("b9");
    expect(() => cluster.consume(1)).toThrow("expected 0 to 0");
    expect(() => new SimulatedCluster({ broker: 3 })).toThrow('Did you mean "brokers"?');
  });
});
