/** A counterexample is small, replays, and is true of Kafka. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { seeds, soakOnly } from "../../util/testing/samples.ts";
import { runTrial, shrink } from "../index.ts";
import { clusters, faultPlans, settings, trialProperty, workloads } from "./index.ts";

const cwd = mkdtempSync(join(tmpdir(), "counterexample-"));
afterAll(() => rmSync(cwd, { recursive: true }));

function refute(parts, predicate, parameters = {}) {
  const details = fc.check(trialProperty(parts, predicate, { cwd }), { seed: 1, ...parameters });
  const [, path] = /trial replay (\S+)/.exec(fc.defaultReportMessage(details));
  const file = parseFailureFile(readFileSync(join(cwd, path), "utf8"), path);
  return { trial: details.counterexample[0], path, file };
}

test.each(["zookeeper", ...soakOnly("kraft")])(
  "a dense loss on %s shrinks to a few faults, and keeps its quorum",
  (mode) => {
    const parts = {
      cluster: clusters({ mode }),
      settings: settings({ acks: 1 }),
      faults: faultPlans({ dense: "partition" }),
    };
    const { trial, file } = refute(parts, ({ outcome }) => outcome.lost === 0);
    expect(trial.faults.length).toBeLessThanOrEqual(6);
    expect(trial.cluster.quorum).toBeGreaterThanOrEqual(3);
    const replayed = runTrial(recordedOptions(file));
    expect(replayed.fingerprint).toBe(file.fingerprint);
    expect(replayed.outcome.lost).toBeGreaterThan(0);
    const [{ check, clause }] = replayed.outside;
    const request = {
      ...recordedOptions(file),
      target: { check, clause },
      budget: { attempts: 60 },
    };
    const { cluster } = shrink({ ...request, keepSettings: true }).scenario;
    expect(cluster.controllers ?? cluster.zookeeper).toBeGreaterThanOrEqual(3);
  },
);

test.each([
  [{}, true],
  [{ variant: "no-truncation" }, false],
])("with %j, a failure offers to confirm it on real Kafka: %s", (options, isOffered) => {
  const property = trialProperty({}, () => false, { cwd, ...options });
  const message = fc.defaultReportMessage(fc.check(property, { seed: 1, endOnFailure: true }));
  expect(/Real Kafka +npx --no -- trial replay \S+ --confirm/.test(message)).toBe(isOffered);
});

test("properties that differ only in a captured value get their own folders", () => {
  const paths = [1, 2, 3].map(
    (limit) => refute({}, ({ counts }) => counts.acknowledged < limit, { endOnFailure: true }).path,
  );
  expect(new Set(paths).size).toBe(3);
});

test.each([
  { kinds: ["kill"] },
  ...soakOnly({ kinds: ["pause", "delay-messages"] }),
  { dense: true },
])("shrinking %j leaves no fault that never fires", (options) => {
  const { file } = refute({ faults: faultPlans(options) }, () => false);
  expect(file.scenario.faults).toHaveLength(1);
  expect(String(file.warnings)).not.toContain("never fired");
});

// With Kafka's own timeouts, a session would need six losses of one packet in a row.
test.each([
  { mode: "zookeeper", timeouts: "fast" },
  { mode: "kraft", timeouts: "fast" },
  ...soakOnly({ mode: "zookeeper", timeouts: "medium" }),
])("12%% packet loss moves no leader with %j", (choices) => {
  const parts = {
    cluster: clusters(choices),
    workload: workloads({ rate: 1 }),
    faults: [{ loss: "all", rate: "12%", at: "1s", for: "6s" }],
  };
  const attach = (observers, fail) =>
    observers.on("PartitionLeaderElected", () => fail("it moved"));
  const invariants = [{ name: "leader-stays", attach }];
  fc.assert(
    trialProperty(parts, () => true, { invariants, cwd }),
    { seed: 1, numRuns: 10, endOnFailure: true },
  );
});

test.each([
  ["records", { settings: { "max.request.size": 10 } }],
  ["group", { settings: { "max.request.size": 10 } }],
  ["transactions", { settings: { "transaction.timeout.ms": 3_600_000 } }],
  ["transactions", { cluster: clusters({ brokers: 2 }) }],
])("a workload of %s that can write nothing is no pass", (kind, parts) => {
  const workload = workloads({ kind, duration: "3s" });
  const property = trialProperty({ ...parts, workload }, () => true, { cwd });
  const { errorInstance } = fc.check(property, { seed: 1, numRuns: 2, endOnFailure: true });
  expect(errorInstance.message).toContain("No write was acknowledged");
});

test.each([
  ...soakOnly(["zookeeper", "bit-rot"]),
  ["zookeeper", "wipe-disk"],
  ["kraft", "bit-rot"],
  ...soakOnly(["kraft", "wipe-disk"]),
])("a quorum of %s under dense %s faults raises no false alarm", (mode, kind) => {
  const parts = {
    cluster: clusters({ mode, quorum: 3, brokers: 3, partitions: 1 }),
    faults: faultPlans({ dense: "quorum", kinds: [kind, "power-off"] }),
    workload: { duration: "6s", converge: "30s", producers: [{ rate: 10 }] },
  };
  const property = trialProperty(parts, () => true, { cwd });
  for (const seed of seeds(3, 20)) {
    const { errorInstance } = fc.check(property, {
      seed,
      numRuns: 1,
      unbiased: true,
      endOnFailure: true,
    });
    // A candidate asks a voter with a new disk again and again, as Kafka's does.
    if (errorInstance !== null) expect(errorInstance.message).toMatch(/in a loop: .* Vote.request/);
  }
});
