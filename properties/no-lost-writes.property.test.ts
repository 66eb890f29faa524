/** With acks=all, an acknowledged write is never lost while one in-sync replica keeps its data. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  clusters,
  faultPlans,
  operatorActions,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, PAST_KNOWN_BUGS, RUNS, replay, SMALL } from "./support/runs.js";

const faults = faultPlans({ kinds: ["kill", "partition", "loss", "pause", "stop"] });
const durable = settings({ acks: "all", "min.insync.replicas": 2 });

function losesNothing(result: TrialResult) {
  expect(result.outcome.lost).toBe(0);
  assertChecksHeld(result, "NoAcknowledgedWriteLost");
}

test("acks=all loses no acknowledged write while an operator moves leaders", async () => {
  const actions = operatorActions({ kinds: ["elect", "add-partitions"] });
  const cluster = clusters({ extras: true });
  // A producer uses added partitions only once they are in its metadata.
  const fresh = settings({ acks: "all", "min.insync.replicas": 2, "metadata.max.age.ms": 2000 });
  await fc.assert(
    trialProperty({ cluster, faults, actions, settings: fresh }, losesNothing, PAST_KNOWN_BUGS),
    RUNS,
  );
});

test("acks=all survives the power loss of one broker", async () => {
  const powerLoss = faultPlans({
    kinds: ["power-off"],
    targets: ["leader(orders-0)", "b2"],
    maxFaults: 1,
  });
  await fc.assert(
    trialProperty({ faults: powerLoss, settings: durable }, losesNothing, PAST_KNOWN_BUGS),
    RUNS,
  );
});

test("acks=1 does lose writes, and one partition is enough", async () => {
  const cutOff = faultPlans({ kinds: ["partition"], maxFaults: 1 });
  const found = await counterexample(
    { ...SMALL, faults: cutOff, settings: settings({ acks: 1 }) },
    (result) => result.outcome.lost === 0,
  );
  expect(found.error).toContain("The predicate returned false");
});

test.each(["acknowledge-before-commit", "leader-truncates-to-high-watermark"])(
  "catches %s",
  async (variant) => {
    expect(await replay(variant, losesNothing)).toContain("The built-in check");
  },
);
