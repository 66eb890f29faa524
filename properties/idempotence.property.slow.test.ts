/** An idempotent producer's retries never store a record twice. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, PAST_KNOWN_BUGS, RUNS, replay, SMALL } from "./support/runs.js";

const faults = faultPlans({ kinds: ["kill", "partition", "loss", "duplicate-messages", "pause"] });

function storesEachRecordOnce(result: TrialResult) {
  expect(result.outcome.duplicated).toBe(0);
  assertChecksHeld(result, "duplicate");
}

test("retries create no duplicates", async () => {
  const idempotent = settings({ "enable.idempotence": true });
  await fc.assert(
    trialProperty({ faults, settings: idempotent }, storesEachRecordOnce, PAST_KNOWN_BUGS),
    RUNS,
  );
});

test("without idempotence, one fault is enough for a duplicate", async () => {
  const plain = settings({ "enable.idempotence": false });
  const lostResponses = [{ "drop-messages": "p1", type: "Produce.response", at: "1s", for: "1s" }];
  const found = await counterexample(
    { ...SMALL, faults: lostResponses, settings: plain },
    (result) => result.outcome.duplicated === 0,
  );
  expect(found.error).toContain("The predicate returned false");
});

test.each(["no-duplicate-detection", "producer-state-not-rebuilt"])(
  "catches %s",
  async (variant) => {
    expect(await replay(variant, storesEachRecordOnce)).toContain("The built-in check");
  },
);
