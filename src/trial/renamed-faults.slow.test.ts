/** A kind of fault is known by its effects, so a copy under another name gives the same result. */
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { faultPlans } from "../api/fast-check/fault-plans.ts";
import { kindsLike } from "../faults/alike.ts";
import { generateNemesis } from "../faults/nemesis.ts";
import { FAULT_KINDS, KINDS } from "../faults/plan.ts";
import { formsOf, written } from "../faults/single-faults.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { RandomStream, SECOND } from "../sim/index.ts";
import { runTrial } from "./trial.ts";

/** Returns the copy's name, which shares no word with a kind. */
function registerCopy(kind) {
  const name = `zzz${FAULT_KINDS.indexOf(kind)}`;
  KINDS[name] = { ...KINDS[kind], kind: name };
  FAULT_KINDS.push(name);
  onTestFinished(() => {
    delete KINDS[name];
    FAULT_KINDS.pop();
  });
  return name;
}

/** The copy's name also appears in sentences. */
const withName = (value, kind) => JSON.parse(JSON.stringify(value).replaceAll(/zzz\d+/g, kind));

const LEADER = "leader(orders-0)";
const CRASH = { "power-off": "brokers", at: "4s", for: "500ms", unsynced: "lost" };
const FAILOVER = ["controller-leader", LEADER].map((kill) => ({ kill, at: "2s", for: "4s" }));
const FLUSHED = { "flush.messages": 1 };

/**
 * What makes a kind's effects matter, where six seconds of its first form on the leader do not.
 * A kind without an entry is tested all the same.
 */
const SEVERE = {
  "power-off": { target: "brokers" },
  "wipe-disk": { target: "brokers", fields: { for: "1s" } },
  slow: { fields: { by: "400ms" } },
  latency: { fields: { by: "3s" } },
  loss: { fields: { rate: "80%" } },
  pause: { others: [{ pause: LEADER, at: "500ms", for: "1s" }] },
  "new-address": { target: "brokers" },
  "clock-offset": { target: "controllers", kafka: "4.4", fields: { by: "-30s" }, others: FAILOVER },
  "clock-jump": { target: "controllers", kafka: "4.4", others: FAILOVER },
  "clock-drift": { target: "brokers", fields: { ppm: -500_000 } },
  "lying-fsync": { target: "brokers", config: FLUSHED, others: [CRASH] },
  "slow-disk": { config: FLUSHED, fields: { by: "6s" } },
  "disk-stall": { target: "zookeeper", others: [{ kill: LEADER, at: "2s", for: "4s" }] },
  "bit-rot": { target: "brokers", fields: { entries: 20 }, others: [CRASH] },
};

function run(kind, name) {
  const { target = LEADER, kafka = "3.9", config, fields, others = [] } = SEVERE[kind] ?? {};
  const form = { ...formsOf(kind)[0], kind: name };
  const text = JSON.stringify({
    kafka,
    timeouts: "fast",
    duration: "8s",
    topics: [{ name: "orders", partitions: 1, config }],
    producers: [{ rate: 5 }],
    consumers: [{}],
    faults: [{ ...written(form, target, 1_000, 6_000), ...fields }, ...others],
  });
  const scenario = resolveScenario(parseScenarioFile(text, "test.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

const OF_MODEL = FAULT_KINDS.filter((kind) => !KINDS[kind].needsReal && !KINDS[kind].needsService);

test.each(OF_MODEL)("a copy of %s has the same verdict, causes and story", (kind) => {
  const names = [kind, registerCopy(kind)];
  const [original, copy] = names.map((name) => withName(run(kind, name), kind));
  expect(original.violations).toEqual([]);
  expect(copy).toEqual(original);
});

test.each([...FAULT_KINDS])("a copy of %s is generated in the same plans", (kind) => {
  const copy = registerCopy(kind);
  const topology = {
    brokers: ["b1", "b2", "b3"],
    zookeeper: ["zk1", "zk2", "zk3"],
    clients: ["p1"],
    topics: [{ name: "orders", partitions: 1 }],
  };
  const plansOf = (name) => {
    const options = { start: 0, end: 30 * SECOND, kinds: [name], reactive: "eager", topology };
    const ofNemesis = Array.from({ length: 12 }, (_, seed) => {
      const { plan, drawn } = generateNemesis(new RandomStream("nemesis", `${seed}`), options);
      return { plan, drawn };
    });
    const ofProperties = [{}, { dense: true, maxFaults: 12 }].map((style) =>
      fc.sample(faultPlans({ kinds: [name], ...style }), { seed: 1, numRuns: 8 }),
    );
    return withName([ofNemesis, ofProperties], kind);
  };
  expect(plansOf(copy)).toEqual(plansOf(kind));
});

test("kinds with the same effects differ by their durations and fields", () => {
  const allowed = ["fast-restart", "reorder-messages", "swizzle", "pause"];
  expect(kindsLike(["kill", "duplicate-messages", "clog", "pause"], allowed)).toEqual(["pause"]);
});
