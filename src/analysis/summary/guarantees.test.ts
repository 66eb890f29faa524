import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { formatGuarantees } from "./guarantees.ts";

function run(producers: string, fault: string, seed = "1") {
  const text = `timeouts: fast
duration: 6s
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [${producers}]
consumers: [{}]
faults: [{ ${fault}, at: 1s, for: 4s }]`;
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), seed), seed });
}

const CUT = "partition: b1, peers: servers";

test("the order per key is called broken only if two records of one key changed places", () => {
  const names = new Set();
  for (const keys of [0, 1, 100_000]) {
    const result = run(
      `{ rate: 30, keys: ${keys}, config: { acks: 1, enable.idempotence: false, request.timeout.ms: 200 } }`,
      "drop-messages: b1, type: Produce.request, rate: 20%",
    );
    const { outOfOrder, outOfOrderPerKey } = result.outcome;
    expect(outOfOrder).toBeGreaterThan(0);
    expect(outOfOrderPerKey).toBe(keys === 1 ? outOfOrder : 0);
    names.add(`${keys}: ${formatGuarantees(result, "broken")}`);
  }
  expect([...names]).toEqual([
    "0: order per producer",
    "1: order per key",
    "100000: order per producer",
  ]);
});

test.each([
  ["{ rate: 9, config: { acks: 0 } }", "no sent record lost (acks=0)"],
  [
    "{ rate: 9, config: { acks: 0 } }, { rate: 9, config: { acks: all } }",
    "no sent record lost (acks=0)",
  ],
  [
    "{ rate: 9, config: { acks: 0 } }, { rate: 9, config: { acks: 1 } }",
    "no acknowledged write lost",
  ],
])("a loss of %s breaks %s, and reuses only uncommitted offsets", (producers, name) => {
  const result = run(producers, CUT);
  expect(result.outcome.lost).toBeGreaterThan(0);
  expect(formatGuarantees(result, "broken")).toContain(name);
  expect(formatGuarantees(result, "held")).toContain("committed records immutable");
});

test("a failed check does not claim harm that the outcome lacks", () => {
  const sound = run("{ rate: 5, keys: 2 }", "pause: b3");
  const broken = (check: string, counts = {}) =>
    formatGuarantees(
      { ...sound, violations: [{ check }], outcome: { ...sound.outcome, ...counts } },
      "broken",
    );
  expect(broken("NoAcknowledgedWriteLost")).toBe("acknowledged writes on every in-sync replica");
  expect(broken("OrderPerKey", { duplicated: 2 })).toMatch(/^order of duplicates/);
  expect(broken("LogMatching", { outOfOrder: 2, outOfOrderPerKey: 1 })).toBe("order per key");
});
