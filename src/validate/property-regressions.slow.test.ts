/** Tests what keeps a property useful across releases: stored examples, and warnings about unused input. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import {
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

function warningsOf(act: () => unknown): string {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  act();
  return write.mock.calls.join("");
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
  expect(warningsOf(() => check({}, () => true, old))).toContain("another fingerprint");
  expect(check({}, (_, trial) => !trial.faults, old).errorInstance.message).toContain(
    "does not record trial.faults",
  );
});

test("a property with production settings passes, and names each unused one", () => {
  const settings = { "retention.ms": 86_400_000, "default.replication.factor": 3 };
  const warnings = warningsOf(() =>
    expect(check({ ...PARTS, settings }, () => true).failed).toBe(false),
  );
  for (const name of Object.keys(settings)) expect(warnings).toContain(`${name} has no effect`);
});

test.each([
  ["commit", () => fc.sample(workloads({ commit: "auto" }))],
  ["keys", () => fc.sample(workloads({ kind: "transactions", keys: 3 }))],
  ["triggers", () => fc.sample(faultPlans({ maxFaults: 1, triggers: ["controller changes"] }))],
  ["maxDuration", () => fc.sample(faultPlans({ kinds: ["reset"], maxDuration: "1s" }))],
  ["minReplicas", () => fc.sample(operatorActions({ kinds: ["elect"], minReplicas: 1 }))],
  ["num.partitions", () => new SimulatedCluster({ settings: { "num.partitions": 3 } })],
])("an unused %s gets a warning", (name, create) => {
  expect(warningsOf(create)).toContain(`warning: ${name}: `);
});
