/** Once all faults have healed, every partition gets a leader, replicas catch up, and clients finish. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  clusters,
  faultPlans,
  operatorActions,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, PAST_KNOWN_BUGS, RUNS, replay } from "./support/runs.js";

const faults = faultPlans({
  kinds: ["kill", "partition", "loss", "pause", "stop", "session-expiry", "clog"],
});

function recovers(result: TrialResult) {
  assertChecksHeld(result, "Convergence");
}

test("the cluster recovers from faults during maintenance", async () => {
  const actions = operatorActions({ kinds: ["elect", "reassign"], minReplicas: 3 });
  const cluster = clusters({ extras: ["follower-reads", "replica-fetches", "leader-moves"] });
  await fc.assert(trialProperty({ cluster, faults, actions }, recovers, PAST_KNOWN_BUGS), RUNS);
});

test("the cluster does not recover if its only controller loses its disk", async () => {
  const cluster = clusters({ quorum: 1 });
  const lostDisk = faultPlans({ kinds: ["wipe-disk"], targets: ["zookeeper"], maxFaults: 1 });
  const found = await counterexample({ cluster, faults: lostDisk }, recovers);
  expect(found.error).toContain("Convergence failed");
});

test.each(["unanswered-control-request-dropped", "election-waits-for-lost-leader"])(
  "catches %s",
  async (variant) => {
    expect(await replay(variant, recovers)).toContain("The built-in check");
  },
);
