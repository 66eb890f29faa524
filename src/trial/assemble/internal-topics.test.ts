import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

test.each(["zookeeper", "kraft"])("with %s, a scenario can declare the internal topics", (mode) => {
  const text = `
mode: ${mode}
timeouts: fast
duration: 2s
cluster: { config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 2 } }
topics:
  - { name: orders }
  - { name: __consumer_offsets, config: { cleanup.policy: compact } }
  - { name: __transaction_state, partitions: 2, config: { cleanup.policy: compact } }
producers: [{ rate: 5 }]
consumers: [{}, { group: billing }]
transfers: { count: 1 }
faults: [{ stop: leader(__transaction_state-0), at: 1s, for: 500ms }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "internal.yaml"), "1");
  const { verdict, violations, why } = runTrial({ scenario, seed: "1" });
  expect({ verdict, violations, why }).toEqual({ verdict: "held", violations: [], why: null });
});
