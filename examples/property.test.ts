import {
  assertChecksHeld,
  assertProperty,
  clusters,
  faultPlans,
  settings,
  trialProperty,
} from "kafka-trial/fast-check";
import { test } from "vitest";

test("offsets are immutable, order holds per key, and acks=all loses no write", () => {
  const property = trialProperty(
    {
      cluster: clusters({ extras: true }),
      settings: settings({ acks: "all", "min.insync.replicas": 2 }),
      faults: faultPlans({ mixed: true }),
    },
    (result) =>
      assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost"),
    { allowKnownBugs: true },
  );
  assertProperty(property, { seed: 1, numRuns: 50 });
}, 600_000);
