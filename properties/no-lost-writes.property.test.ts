/** With acks=all, an acknowledged write is never lost while one in-sync replica keeps its data. */
import fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  operatorActions,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { CONTROL_PLANES, counterexample, denseRuns, RUNS, replay, SMALL } from "./support/runs.js";

const faults = faultPlans({ kinds: ["kill", "partition", "loss", "pause", "stop"] });
const durable = settings({ acks: "all", "min.insync.replicas": 2 });

function losesNothing(result: TrialResult) {
  expect(result.outcome.lost).toBe(0);
  assertChecksHeld(result, "NoAcknowledgedWriteLost");
}

test.each(CONTROL_PLANES)("acks=all loses no acknowledged write on %s", (_, cluster) => {
  const parts = { cluster, faults: faultPlans({ dense: true }), settings: durable };
  fc.assert(trialProperty(parts, losesNothing), denseRuns(2));
});

test("acks=all loses no acknowledged write while an operator moves leaders", () => {
  const actions = operatorActions({ kinds: ["elect", "add-partitions"] });
  fc.assert(trialProperty({ faults, actions, settings: durable }, losesNothing), RUNS);
});

test("acks=all survives the power loss of one broker", () => {
  const powerLoss = faultPlans({
    kinds: ["power-off"],
    targets: ["leader(orders-0)", "b2"],
    maxFaults: 1,
  });
  fc.assert(trialProperty({ faults: powerLoss, settings: durable }, losesNothing), RUNS);
});

test("acks=1 does lose writes, and one partition is enough", () => {
  const cutOff = faultPlans({ kinds: ["partition"], triggers: false });
  const found = counterexample(
    { ...SMALL, faults: cutOff, settings: settings({ acks: 1 }) },
    (result) => result.outcome.lost === 0,
  );
  expect(found.error).toContain("The predicate returned false");
  expect(found.faults).toHaveLength(1);
});

test.each(["acknowledge-before-commit", "leader-truncates-to-high-watermark"])(
  "catches %s",
  (variant) => {
    expect(replay(variant, losesNothing)).toContain("The built-in check");
  },
);
