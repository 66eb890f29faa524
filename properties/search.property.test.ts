/** One search for all three guarantees. Every run is also judged by the built-in checks of its steps. */
import {
  assertChecksHeld,
  assertProperty,
  clusters,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { test } from "vitest";
import { PAST_KNOWN_BUGS, runs } from "./support/runs.js";

const durable = settings({ acks: "all", "min.insync.replicas": 2 });

function keepsGuarantees(result: TrialResult) {
  assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost");
}

test("offsets are immutable, order holds per key, and acks=all loses no write", () => {
  const parts = {
    cluster: clusters({ brokers: 3, partitions: 1 }),
    settings: durable,
    faults: faultPlans({ mixed: true }),
  };
  assertProperty(trialProperty(parts, keepsGuarantees, PAST_KNOWN_BUGS), runs(60, 1));
});
