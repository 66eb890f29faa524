/** One search for all three guarantees. Every run is also judged by the built-in checks of its steps. */
import {
  assertChecksHeld,
  assertProperty,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { test } from "vitest";
import { MIXED_SEARCH, OLDER_RELEASES, PAST_KNOWN_BUGS, runs } from "./support/runs.js";

function keepsGuarantees(result: TrialResult) {
  assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost");
}

test("offsets are immutable, order holds per key, and acks=all loses no write", () => {
  assertProperty(trialProperty(MIXED_SEARCH, keepsGuarantees, PAST_KNOWN_BUGS), runs(16, 1));
});

test("the same guarantees hold in older releases", () => {
  assertProperty(trialProperty(OLDER_RELEASES, keepsGuarantees, PAST_KNOWN_BUGS), runs(8, 4));
});
