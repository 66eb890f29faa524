import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../cli/testing/captured.ts";
import { FAULT_KINDS } from "../../faults/plan.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { faultPlans } from "./fault-plans.ts";
import { scenarioTextOf } from "./generated-scenario.ts";
import { clusters, operatorActions, settings, workloads } from "./generators.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import { trialProperty } from "./trial-property.ts";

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
    const [, fingerprint] = /Fingerprint +(\w+)/.exec(message);
    const [, run] = /npx trial (run .*)/.exec(message);
    const [, file] = /npx trial replay (.*)/.exec(message);
    const yaml = readFileSync(join(folder.path, run.split(" ")[1]), "utf8");
    expect(message).toContain(yaml);
    expect(yaml).toMatch(/faults:\n {2}- \{ kill: [^\n]*\n$/);
    expect(message.split("\n").length).toBeLessThan(50);
    expect(readdirSync(join(folder.path, "store/property"))).toHaveLength(1);
    for (const command of [run.split(" "), ["replay", file], ["view", file]]) {
      expect(JSON.parse((await folder.trial(...command, "--json")).out).fingerprint).toBe(
        fingerprint,
      );
    }
    expect((await folder.trial("explain", file, "--at", "3s")).code).toBe(0);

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

describe("a property cannot pass by accident", () => {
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
    [{ faults: [{ kill: "b1", at: "1m" }] }, "No fault fired"],
    [{ faults: [{ kill: "b1", when: "isr(orders-0) is 1" }] }, "No fault fired"],
    [{ faults: [{ kill: "leader(order-0)", at: "1s" }] }, "order"],
    [{ settings: { "min.insync.replica": 2 } }, "min.insync.replicas"],
    [{ settings: { acks: 2 } }, "acks"],
    [{ settings: { "max.request.size": 1 } }, "The trial is inconclusive"],
  ])("with %j", (arbitraries, message) => {
    expect(errorOf(arbitraries)).toContain(message);
  });

  test("with an asynchronous predicate", () => {
    expect(errorOf({}, async () => false)).toContain("must be synchronous");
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
  expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort());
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

  test("throws when an invariant is violated", () => {
    const run = () => new SimulatedCluster({ variant: "acknowledge-before-commit" }).produce("a");
    expect(run).toThrow(/failed at .*\nGuarantee: /);
  });

  test("rejects unknown targets, partitions and options", () => {
    const cluster = new SimulatedCluster();
    expect(() => cluster.kill("b9")).toThrow("b9");
    expect(() => cluster.consume(1)).toThrow("expected 0 to 0");
    expect(() => new SimulatedCluster({ broker: 3 })).toThrow('Did you mean "brokers"?');
  });
});
