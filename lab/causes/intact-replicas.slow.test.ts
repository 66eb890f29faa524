/** Tests on generated gaps in a leader's log that findings blame the replica that lost the records. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { runTrial } from "../../src/trial/trial.ts";
import { resolved } from "../recount/scenarios.ts";

const gaps = fc.record({
  replicas: fc.shuffledSubarray([1, 2, 3], { minLength: 3 }),
  unflushed: fc.subarray([1100, 1200, 1300, 1400], { minLength: 1 }),
  seed: fc.nat(99).map(String),
});

test("a replica that no fault touched is not said to lack records", () => {
  const findings = fc
    .sample(gaps, { numRuns: 5, seed: 1 })
    .flatMap(({ replicas, unflushed, seed }) => {
      // The record at 2s rolls the segment, just before the power fails.
      const sends = [200, ...unflushed, 2000, 7500].map((at) => `{ at: ${at}ms, to: orders-0 }`);
      const text = `name: gap\ndescription: A test.\nkafka: 4.4\ntimeouts: fast\nduration: 8s
cluster: { controllers: 1 }
topics: [{ name: orders, replicas: [[${replicas}]], config: { min.insync.replicas: 2, segment.ms: 700 } }]
producers: [{ config: { linger.ms: 0 }, sends: [${sends}] }]
faults: [{ power-off: b${replicas[0]}, at: 2001ms, for: 2s, unsynced: lost, torn: never }]
admin: [{ at: 7s, elect: preferred }]`;
      const { violations, outside } = runTrial({ scenario: resolved({ text, seed }), seed });
      expect(violations).toEqual([]);
      return outside.filter(({ brokers }) => brokers?.includes(replicas[0]) === false);
    });
  expect(findings.length).toBeGreaterThan(0);
  for (const { observed } of findings) expect(observed).not.toMatch(/lacks|without/);
});
