/** Tests what keeps a property useful across releases: stored examples, and the rejection of unused input. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import {
  assertProperty,
  faultPlans,
  operatorActions,
  SimulatedCluster,
  storedExamples,
  trialProperty,
  workloads,
} from "../api/fast-check/index.ts";
import { TestFolder } from "../cli/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
afterEach(() => vi.restoreAllMocks());

const PARTS = {
  workload: workloads({ duration: "3s" }),
  faults: [{ kill: "b1", at: "1s", for: "1s" }],
};
const check = (parts, predicate, examples = []) =>
  fc.check(trialProperty(parts, predicate, { cwd: folder.path }), {
    seed: 1,
    numRuns: 1,
    endOnFailure: examples.length === 0,
    examples,
  });

function summaryOf(parts, examples = []): string {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const property = trialProperty(parts, () => true, { cwd: folder.path });
  assertProperty(property, { seed: 1, numRuns: 1, examples });
  return write.mock.calls.join("").replace(/\s+/g, " ");
}

test("a stored example gives the predicate the same trial, whatever the generators produce", () => {
  const seen = [];
  const refuted = ({ fingerprint }, trial) => {
    seen.push(structuredClone([fingerprint, trial]));
    return false;
  };
  check(PARTS, refuted);
  const [original] = seen.splice(0);
  const examples = storedExamples(join(folder.path, "store/property"));
  expect(fc.defaultReportMessage(check({}, refuted, examples))).toMatch(/failure\.json\s+VIOLATED/);
  expect([seen[0], seen.at(-1)]).toEqual([original, original]);
  expect(check({}, () => true, examples).failed).toBe(false);

  const file = JSON.parse(readFileSync(join(folder.path, "store/latest/failure.json"), "utf8"));
  folder.write(
    "old.json",
    JSON.stringify({ ...file, generated: undefined, fingerprint: "0".repeat(16) }),
  );
  const old = storedExamples(join(folder.path, "old.json"));
  expect(summaryOf({}, old)).toContain("another fingerprint");
  expect(check({}, (_, trial) => !trial.faults, old).errorInstance.message).toContain(
    "does not record trial.faults",
  );
});

test("a property with production settings passes, and names each unused one", () => {
  const settings = { "retention.ms": 86_400_000, "default.replication.factor": 3 };
  const summary = summaryOf({ ...PARTS, settings });
  for (const name of Object.keys(settings)) expect(summary).toContain(`the setting "${name}"`);
});

test.each([
  ["commit", () => fc.sample(workloads({ commit: "auto" }))],
  ["keys", () => fc.sample(workloads({ kind: "transactions", keys: 3 }))],
  ["triggers", () => fc.sample(faultPlans({ maxFaults: 1, triggers: ["controller changes"] }))],
  ["maxDuration", () => fc.sample(faultPlans({ kinds: ["reset"], maxDuration: "1s" }))],
  ["minReplicas", () => fc.sample(operatorActions({ kinds: ["elect"], minReplicas: 1 }))],
  ["variant", () => new SimulatedCluster({ kafka: "4.4", variant: "zookeeper-no-truncation" })],
])("an unused %s is rejected", (name, create) => {
  expect(create).toThrow(`${name}: `);
});

test.each([
  ["a fault", { faults: [...PARTS.faults, { pause: "b2", at: "4s", for: "100ms" }] }],
  ["the only fault", { faults: [{ pause: "b2", at: "4s", for: "100ms" }] }],
  ["an action", { actions: [{ elect: "preferred", at: "4s" }] }],
])("%s must happen in one run, and not in all", (_, parts) => {
  const withLoads = (...durations) => {
    const workload = fc
      .constantFrom(...durations)
      .map((duration) => ({ duration, producers: [{ rate: 2 }] }));
    const property = trialProperty({ ...PARTS, ...parts, workload }, () => true, {
      cwd: folder.path,
    });
    return fc.check(property, { seed: 1, numRuns: 1, unbiased: true });
  };
  expect(withLoads("2s", "2100ms", "2200ms", "5s")).toMatchObject({ failed: false, numRuns: 1 });
  expect(fc.defaultReportMessage(withLoads("2s"))).toContain("INCONCLUSIVE");
});
