/** If a control plane loses committed metadata, a property judges the trial as a scenario does. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { runTrial } from "../../trial/trial.ts";
import { clusters, faultPlans, trialProperty } from "./index.ts";

const cwd = mkdtempSync(join(tmpdir(), "lost-metadata-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const SHAPE = { mode: "kraft", brokers: 3, quorum: 3, partitions: 1 };

test("a topic that the quorum forgets is not taken for a deleted one", () => {
  const cluster = clusters({ ...SHAPE, kafka: "3.9", timeouts: "fast" });
  const workload = { duration: "6s", producers: [{ rate: 4 }], consumers: [{}] };
  // The brokers restart, so that they learn of the loss, and the producer creates the topic again.
  const faults = fc.constantFrom("kill", "stop", "power-off").map((restart) => [
    { "bit-rot": "controllers", at: "800ms", entries: 20 },
    { kill: "controllers", at: "1s", for: "100ms" },
    { [restart]: "brokers", at: "1500ms", for: "100ms" },
  ]);
  const agrees = ({ scenario, seed, plan, status, outcome, fingerprint }) => {
    const alone = runTrial({ scenario: { scenario, drawn: [] }, seed, plan });
    expect([fingerprint, status]).toEqual([alone.fingerprint, alone.status]);
    expect(outcome).toEqual(alone.outcome);
    expect(outcome.lost).toBeGreaterThan(0);
  };
  fc.assert(trialProperty({ cluster, workload, faults }, agrees, { cwd }), {
    numRuns: 4,
    endOnFailure: true,
  });
});

test.each([81, 293])("a leader in a reused epoch violates no check, with seed %i", (seed) => {
  const parts = {
    cluster: clusters(SHAPE),
    settings: {
      "min.insync.replicas": 2,
      "segment.ms": 500,
      "flush.messages": 5,
      "log.dirs": "data1,data2",
    },
    faults: faultPlans({ dense: "quorum", kinds: ["power-off", "bit-rot", "crash-point"] }),
  };
  const results = [];
  const property = trialProperty(parts, (result) => void results.push(result), { cwd });
  const { errorInstance } = fc.check(property, {
    seed,
    numRuns: 1,
    unbiased: true,
    endOnFailure: true,
  });
  // The brokers can end up in a loop, which makes the trial inconclusive.
  expect(String(errorInstance)).not.toContain("built-in check");
  for (const { coverage } of results)
    expect(coverage.partial).toContainEqual({
      check: "EpochCacheMatchesLog",
      except: "for a log whose epochs decrease",
    });
});
