/** A ZooKeeper ensemble keeps its guarantees to clients, whatever happens to its servers. */
import {
  assertChecksHeld,
  assertProperty,
  clusters,
  faultPlans,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, failureOf, PAST_KNOWN_BUGS, runs } from "./support/runs.js";

const cluster = clusters({ brokers: 0 });
const faults = faultPlans({ mixed: true });

test("ZooKeeper keeps its writes in order, and no session goes back in time", () => {
  const keepsGuarantees = (result: TrialResult) => {
    assertChecksHeld(result, "ZnodeWritesPersist", "ZnodeWritesInOrder", "SingleSystemImage");
  };
  assertProperty(trialProperty({ cluster, faults }, keepsGuarantees, PAST_KNOWN_BUGS), runs(40, 4));
});

test("a session does go back in time if a server overwrites the snapshot from its leader", async () => {
  const holds = (result: TrialResult) => assertChecksHeld(result, "SingleSystemImage");
  const parameters = { seed: 4, path: "1140", numRuns: 1, endOnFailure: true };
  const { report } = await failureOf(
    (cwd) => trialProperty({ cluster, faults }, holds, { cwd }),
    parameters,
  );
  expect(report).toMatch(/Cause +zookeeper-snapshot-overwritten/);
});

test("a read can be stale if links are clogged", async () => {
  const parts = {
    cluster: clusters({ brokers: 0, quorum: 3 }),
    faults: faultPlans({ dense: true, kinds: ["clog"] }),
    workload: { duration: "4s", zookeeperClients: {} },
  };
  const found = await counterexample(parts, ({ znodes }) => znodes?.staleReads === 0);
  expect(found.error).toContain("The predicate returned false");
});
