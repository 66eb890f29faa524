import fc from "fast-check";
import { expect, test } from "vitest";
import { prepare } from "../../campaign/trial-request.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { prepareGenerated, scenarioTextOf } from "./generated-scenario.ts";
import { faultPlans, workloads } from "./index.ts";
import { Trials } from "./trials.ts";

function outcomeOf(prepare) {
  try {
    return JSON.stringify(prepare().scenarioFor("1"));
  } catch (error) {
    return error.message;
  }
}

test("a generated trial gives the same scenario or the same error as its text", () => {
  const rates = fc.constantFrom(5, "5", -1, Number.NaN, Infinity, 5n, undefined, null, new Map());
  const trials = new Trials({
    faults: fc.oneof(faultPlans(), faultPlans({ mixed: true })),
    workload: fc.oneof(
      workloads({ kind: ["records", "group", "transactions"] }),
      rates.map((rate) => ({ duration: "8s", producers: [{ rate }] })),
    ),
  });
  for (const trial of fc.sample(trials, { seed: 1, numRuns: 30 })) {
    const source = (text) => ({ argument: "generated scenario", file: "generated scenario", text });
    const fromText = (text) =>
      prepare(
        { source: source(text) },
        { ...parseScenarioFile(text, "generated scenario"), isGenerated: true },
      );
    expect(outcomeOf(() => prepareGenerated(trial))).toBe(
      outcomeOf(() => fromText(scenarioTextOf(trial))),
    );
  }
});

test.each(["max.poll.records", "fetch.min.bytes"])(
  "%s applies in the runs that have consumers",
  (name) => {
    const workload = fc.constantFrom({ producers: [{}] }, { producers: [{}], consumers: [{}] });
    const trials = fc.sample(new Trials({ workload, settings: { [name]: 7 } }), {
      seed: 1,
      numRuns: 8,
    });
    const haveConsumers = trials.map((trial) => "consumers" in trial.workload);
    expect(new Set(haveConsumers).size).toBe(2);
    expect(trials.map((trial) => scenarioTextOf(trial).includes(name))).toEqual(haveConsumers);
  },
);
