/** Once a record is committed at an offset, no reader ever sees another record there. */
import fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, RUNS, replay, SMALL } from "./support/runs.js";

const faults = faultPlans({ kinds: ["kill", "partition", "loss", "fast-restart", "clog"] });

function offsetsAreImmutable(result: TrialResult) {
  assertChecksHeld(result, "OffsetImmutability", "inconsistent-offsets");
}

test("offsets are immutable in crashes and partitions on a lossy network", () => {
  fc.assert(trialProperty({ faults }, offsetsAreImmutable), RUNS);
});

test("unclean leader election does give an offset to a second record", () => {
  const unclean = settings({ "unclean.leader.election.enable": true, "min.insync.replicas": 1 });
  const outages = faultPlans({
    kinds: ["kill"],
    targets: ["followers(orders-0)", "leader(orders-0)"],
    triggers: false,
  });
  const found = counterexample(
    { ...SMALL, faults: outages, settings: unclean },
    offsetsAreImmutable,
  );
  expect(found.error).toMatch(/OffsetImmutability|inconsistent-offsets/);
  // The followers fall out of the ISR, and then the leader dies.
  expect(found.faults).toHaveLength(2);
});

test.each(["leader-reuses-offset", "expose-uncommitted"])("catches %s", (variant) => {
  expect(replay(variant, offsetsAreImmutable)).toContain("The built-in check");
});
