/** Generated actions can take effect, and a pass names whatever never did. */
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { parseDuration } from "../../sim/index.ts";
import { assertProperty, operatorActions, TrialStatistics, trialProperty } from "./index.ts";

afterEach(() => vi.restoreAllMocks());

const CLUSTER = {
  kafka: "3.9",
  mode: "kraft",
  brokers: 3,
  quorum: 1,
  partitions: 1,
  replicationFactor: 3,
};
const HARMLESS = { latency: "b1", by: "1ms", at: "10ms" };
const SMALL = {
  cluster: CLUSTER,
  workload: { duration: "2s", producers: [{ rate: 5 }] },
  settings: {},
  faults: [HARMLESS],
};
const actionsOf = (options) =>
  operatorActions({ within: "1500ms", ...options }).filter(({ length }) => length > 0);

function pass(parts, numRuns) {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const statistics = new TrialStatistics();
  assertProperty(
    trialProperty({ ...SMALL, ...parts }, () => true, { statistics, allowMisses: true }),
    { seed: 1, numRuns },
  );
  return { text: write.mock.calls.join(""), count: (label) => statistics.counts.get(label) ?? 0 };
}

test.each([
  [
    'the operator action "cancel-reassignment"',
    { actions: actionsOf({ kinds: ["cancel-reassignment"] }) },
  ],
  ['the operator action "elect"', { actions: actionsOf({ kinds: ["elect"] }) }],
  [
    'the setting "zookeeper.session.timeout.ms"',
    { settings: { "zookeeper.session.timeout.ms": 3000 } },
  ],
  [
    'the trigger "isr(orders-0) shrinks"',
    { faults: [HARMLESS, { latency: "b2", by: "1ms", when: "isr(orders-0) shrinks" }] },
  ],
  ['the custom fault "late"', { ownFaults: [{ name: "late", at: "1h", apply() {} }] }],
])("a pass says that %s had no effect", (name, parts) => {
  expect(/No effect +(.*)/.exec(pass(parts, 2).text)?.[1]).toBe(name);
});

test.each(["kraft", "zookeeper"])("the default actions take effect with %s", (mode) => {
  const { text, count } = pass({ cluster: { ...CLUSTER, mode }, actions: actionsOf() }, 20);
  expect(text).not.toContain("No effect");
  expect(count("action: cancel-reassignment")).toBeGreaterThan(
    count("action without effect: cancel-reassignment"),
  );
});

test("partitions are added to however many the topic has", () => {
  const parts = {
    cluster: { ...CLUSTER, partitions: 6 },
    actions: actionsOf({ kinds: ["add-partitions"] }),
  };
  expect(pass(parts, 3).count("action without effect: add-partitions")).toBe(0);
});

test("the actions that prepare another one keep to the options", () => {
  const options = fc.record({
    kinds: fc.subarray(["elect", "cancel-reassignment"]).map((kinds) => [...kinds, "reassign"]),
    brokers: fc.integer({ min: 3, max: 5 }),
    minReplicas: fc.integer({ min: 1, max: 3 }),
    maxActions: fc.integer({ min: 1, max: 5 }),
    within: fc.constantFrom("1ms", "250ms", "4s"),
  });
  for (const given of fc.sample(options, 40)) {
    for (const actions of fc.sample(operatorActions(given), 10)) {
      expect(actions.length).toBeLessThanOrEqual(given.maxActions);
      for (const { at, to = [1, 2, 3] } of actions) {
        expect(parseDuration(at)).toBeLessThanOrEqual(parseDuration(given.within));
        expect(to.length).toBeGreaterThanOrEqual(given.minReplicas);
        expect(Math.max(...to)).toBeLessThanOrEqual(given.brokers);
      }
    }
  }
});

test("an action shrinks without those that prepare it", () => {
  const lacksCancel = (actions) => !actions.some((action) => "cancel-reassignment" in action);
  expect(fc.check(fc.property(operatorActions(), lacksCancel)).counterexample[0]).toHaveLength(1);
});
