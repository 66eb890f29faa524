/** A generated fault for one type of message meets such a message, if the load always has some. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { runTrial } from "../../trial/trial.ts";
import { prepareGenerated } from "./generated-scenario.ts";
import { clusters, faultPlans, workloads } from "./index.ts";
import { Trials } from "./trials.ts";

test.each([
  ["delay-messages", "zookeeper"],
  ["reorder-messages", "kraft"],
])("%s takes effect with %s", (kind, mode) => {
  const trials = new Trials({
    cluster: clusters({ mode, brokers: 3, quorum: 1, partitions: 1 }),
    workload: workloads({ kind: "records", producers: 1, rate: 10, duration: "6s" }),
    faults: faultPlans({ kinds: [kind], maxFaults: 1, triggers: false, within: "3s" }),
  });
  const isCertain = ({ faults: [fault] }) =>
    /^(Produce|Fetch)\./.test(fault.type) && !fault.rate && !/^\d{3}ms/.test(fault.for);
  const sample = fc.sample(trials, { seed: 1, numRuns: 100 }).filter(isCertain).slice(0, 6);
  expect(sample).toHaveLength(6);
  for (const trial of sample) {
    const { notes = [] } = runTrial({
      scenario: prepareGenerated(trial).scenarioFor("1"),
      seed: "1",
    });
    expect(notes.join()).not.toContain(kind);
  }
});
