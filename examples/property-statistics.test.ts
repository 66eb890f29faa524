import * as fc from "fast-check";
import { faultPlans, type OwnCheck, TrialStatistics, trialProperty } from "kafka-trial/fast-check";
import { test } from "vitest";

const onlyCleanElections: OwnCheck = {
  name: "only-clean-elections",
  attach(observers, fail) {
    observers.on("PartitionLeaderElected", ({ strategy, leader }) => {
      if (strategy === "unclean") fail(`b${leader} was elected from outside the ISR`);
    });
  },
};

test("network faults alone cause no unclean election", async () => {
  const statistics = new TrialStatistics();
  const options = { invariants: [onlyCleanElections], statistics };
  const faults = faultPlans({ kinds: ["partition", "loss"] });
  const property = trialProperty({ faults }, (result) => result.outcome.lost === 0, options);
  await fc.assert(property, { seed: 1, numRuns: 10 });
  console.log(statistics.toString());
}, 120_000);
