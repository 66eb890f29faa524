/** The records that one producer sends with the same key are stored in the order in which it sent them. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
  workloads,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { CONTROL_PLANES, counterexample, PAST_KNOWN_BUGS, replay, runs } from "./support/runs.js";

const faults = faultPlans({ kinds: ["kill", "partition"], maxFaults: 1 });
const workload = workloads({ keys: [1, 3], rate: 20 });

function keepsOrder(result: TrialResult) {
  assertChecksHeld(result, "OrderPerKey");
  expect(result.outcome.outOfOrder).toBe(0);
}

test.each(CONTROL_PLANES)(
  "an idempotent producer keeps the order per key on %s",
  async (_, cluster) => {
    // Its requests and batches expire within a single fault. Lingering puts several records in a batch.
    const config = fc.record({
      "request.timeout.ms": fc.constant(700),
      "delivery.timeout.ms": fc.constantFrom(1_500, 12_000),
      "linger.ms": fc.constantFrom(0, 100),
    });
    const impatient = config.map((config) => ({
      duration: "12s",
      producers: [{ rate: 20, keys: 3, config }],
      consumers: [{}],
    }));
    const parts = {
      cluster,
      faults: faultPlans({ dense: "partition" }),
      workload: impatient,
      settings: settings({ "min.insync.replicas": 2 }),
    };
    await fc.assert(trialProperty(parts, keepsOrder, PAST_KNOWN_BUGS), runs(3, 3));
  },
);

test("without idempotence, a retry can be overtaken by a later record", async () => {
  const pipelined = settings({
    "enable.idempotence": false,
    "max.in.flight.requests.per.connection": 5,
    "min.insync.replicas": 2,
  });
  const found = await counterexample({ faults, workload, settings: pipelined }, keepsOrder);
  expect(found.error).toContain("OrderPerKey failed");
});

test.each(["retry-reorders", "sequence-gap-accepted"])("catches %s", async (variant) => {
  expect(await replay(variant, keepsOrder)).toContain("The built-in check");
});
