import fc from "fast-check";
import { assertChecksHeld, faultPlans, settings, trialProperty } from "kafka-trial/fast-check";
import { test } from "vitest";

test("offsets are immutable, order holds per key, and acks=all loses no write", () => {
  const property = trialProperty(
    {
      settings: settings({ acks: "all", "min.insync.replicas": 2 }),
      faults: faultPlans({ dense: true }),
    },
    (result) =>
      assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost"),
  );
  fc.assert(property, { seed: 1, numRuns: 20 });
}, 120_000);
