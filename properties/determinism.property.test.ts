/** The same scenario and seed always give the same events, whatever the faults are. */
import * as fc from "fast-check";
import { runTrial } from "kafka-trial";
import {
  faultPlans,
  operatorActions,
  type TrialResult,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { runs } from "./support/runs.js";

const everything = {
  faults: faultPlans({ kinds: "all" }),
  actions: operatorActions({
    kinds: ["elect", "reassign", "cancel-reassignment", "add-partitions"],
  }),
};

test("a trial repeats exactly, also from its recorded plan and with frozen messages", async () => {
  const repeats = ({ scenario, seed, plan, fingerprint, events }: TrialResult) => {
    const trial = { scenario: { scenario, drawn: [] }, seed };
    expect(runTrial({ ...trial, checked: true })).toMatchObject({ fingerprint, events });
    expect(runTrial({ ...trial, plan })).toMatchObject({ fingerprint, events });
  };
  await fc.assert(trialProperty(everything, repeats), runs(5, 1));
});
