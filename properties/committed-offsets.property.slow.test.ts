/** A consumer group's committed offsets survive failures, and the group skips no record. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  faultPlans,
  type TrialResult,
  trialProperty,
  type Workload,
  workloads,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, PAST_KNOWN_BUGS, RUNS, replay } from "./support/runs.js";

const workload = workloads({ kind: "group", rate: 5 });
const targets = ["coordinator(billing)", "c1", "leader(orders-0)", "controller"];
const faults = faultPlans({
  kinds: ["kill", "partition", "loss", "pause"],
  targets,
  triggers: false,
});

function keepsOffsets(result: TrialResult) {
  assertChecksHeld(result, "CommittedOffsetsKept");
  expect(result.outcome.skipped).toBe(0);
}

test("committed offsets survive the failure of coordinators and members", async () => {
  await fc.assert(trialProperty({ faults, workload }, keepsOffsets, PAST_KNOWN_BUGS), RUNS);
});

test("a consumer that commits before processing does skip records when it crashes", async () => {
  const commitsFirst = workloads({ producers: 1, rate: 20 }).map(
    (clients): Workload => ({
      ...clients,
      consumers: [{ group: "billing", commit: "before", processing: "60ms" }],
    }),
  );
  const crashes = faultPlans({ kinds: ["kill"], targets: ["c1"], maxFaults: 1 });
  const found = await counterexample({ faults: crashes, workload: commitsFirst }, keepsOffsets);
  expect(found.error).toMatch(/expected \d+ to be \+?0/);
});

test.each(["offset-commit-before-replication", "committed-offset-ignored"])(
  "catches %s",
  async (variant) => {
    expect(await replay(variant, keepsOffsets)).toContain("The built-in check");
  },
);
