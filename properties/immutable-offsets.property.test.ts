/** Once a record is committed at an offset, no reader ever sees another record there. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import {
  CONTROL_PLANES,
  counterexample,
  PAST_KNOWN_BUGS,
  replay,
  runs,
  SMALL,
} from "./support/runs.js";

function offsetsAreImmutable(result: TrialResult) {
  assertChecksHeld(result, "OffsetImmutability", "inconsistent-offsets");
}

test.each(CONTROL_PLANES)(
  "offsets are immutable on %s, even if flushed brokers lose power",
  async (_, cluster) => {
    const faults = faultPlans({
      dense: true,
      kinds: [
        "kill",
        "power-off",
        "crash-point",
        "partition",
        "clog",
        "loss",
        "slow-disk",
        "delay-messages",
      ],
    });
    const flushed = settings({ "min.insync.replicas": 2, "flush.messages": 1 });
    await fc.assert(
      trialProperty({ cluster, faults, settings: flushed }, offsetsAreImmutable, PAST_KNOWN_BUGS),
      runs(3, 1),
    );
  },
);

test("unclean leader election does give an offset to a second record", async () => {
  const unclean = settings({ "unclean.leader.election.enable": true, "min.insync.replicas": 1 });
  // The followers fall out of the ISR, and then the leader dies.
  const outages = [
    { kill: "followers(orders-0)", at: "1s", for: "3s" },
    { kill: "leader(orders-0)", at: "3900ms", for: "4s" },
  ];
  const found = await counterexample(
    { ...SMALL, faults: outages, settings: unclean },
    offsetsAreImmutable,
  );
  expect(found.error).toMatch(/OffsetImmutability|inconsistent-offsets/);
});

test.each(["leader-reuses-offset", "expose-uncommitted"])("catches %s", async (variant) => {
  expect(await replay(variant, offsetsAreImmutable)).toContain("The built-in check");
});
