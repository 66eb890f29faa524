/** Tests the configuration that the checks derive from a scenario. */
import { expect, test } from "vitest";
import { clusterFacts } from "./facts.ts";
import { resolveScenario } from "./scenario.ts";
import { parseScenarioFile } from "./scenario-file.ts";

test.each([
  [0, 0],
  [1, 3],
  [101, 103],
])("with firstBroker %i, an override for broker %i reaches the checks", (firstBroker, id) => {
  const isGated = (brokerConfig: string) => {
    const text = `name: case
description: A case.
cluster: { brokers: 3, firstBroker: ${firstBroker}, brokerConfig: ${brokerConfig} }
topics: [{ name: orders }]`;
    const { scenario } = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
    return clusterFacts(scenario).features.hwGatedByMinIsr;
  };
  expect(isGated("{}")).toBe(true);
  expect(isGated(`{ "${id}": { feature.hwGatedByMinIsr: false } }`)).toBe(false);
});
