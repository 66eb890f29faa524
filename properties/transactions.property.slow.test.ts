/** Transactions are atomic: money moves between accounts in several partitions, and the total never changes. */
import * as fc from "fast-check";
import {
  assertChecksHeld,
  clusters,
  faultPlans,
  settings,
  type TrialResult,
  trialProperty,
  workloads,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, PAST_KNOWN_BUGS, RUNS, replay } from "./support/runs.js";

const cluster = clusters({ partitions: [2, 3] });
const workload = workloads({ kind: "transactions", rate: 5 });
/** The default of 50 partitions would take most of the time. */
const small = { "transaction.state.log.num.partitions": 3 };
const targets = ["t1", "leader(orders-0)", "b1", "b2", "controller"];
const faults = faultPlans({ kinds: ["kill", "pause", "stop"], targets });

function isAtomic(result: TrialResult) {
  assertChecksHeld(result, "SumKept");
  expect(result.transfers).toMatchObject({ half: 0, twice: 0, sum: 0 });
}

test("a transfer takes effect completely or not at all when clients and brokers crash", async () => {
  await fc.assert(
    trialProperty(
      { cluster, workload, faults, settings: settings(small) },
      isAtomic,
      PAST_KNOWN_BUGS,
    ),
    RUNS,
  );
});

test("if every broker loses power at once, a transfer can take effect in part", async () => {
  const blackout = faultPlans({ kinds: ["power-off"], targets: ["brokers"], maxFaults: 2 });
  const found = await counterexample(
    {
      cluster: clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 3 }),
      workload,
      settings: small,
      faults: blackout,
    },
    (result) => {
      // A blackout can also leave too little to check.
      fc.pre(result.coverage.evaluated.includes("SumKept"));
      isAtomic(result);
    },
  );
  expect(found.error).toContain("SumKept failed");
});

test.each(["last-stable-offset-ignored", "aborted-transactions-not-listed"])(
  "catches %s",
  async (variant) => {
    expect(await replay(variant, isAtomic)).toContain("The built-in check");
  },
);
