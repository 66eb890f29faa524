/**
 * Tests that a failed assertion in the model is reported as a violation instead of crashing the
 * trial.
 */
import { expect, test } from "vitest";
import { brokerConfig } from "../model/kafka/config.ts";
import { KAFKA } from "../model/kafka/decisions.ts";
import { kafkaDecisions } from "../model/kafka/releases.ts";
import { replacedBy } from "../model/variants/registry.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { runTrial } from "./trial.ts";

const SMALL = `
name: small
description: One broker
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: t, partitions: 1, replicationFactor: 1 }]
producers: [{ rate: 10 }]
duration: 10s
`;

function run(variant: string | null) {
  const scenario = resolveScenario(parseScenarioFile(SMALL, "small.yaml"), "1");
  return runTrial({
    scenario,
    seed: "1",
    variant,
    onWorld: ({ world, cluster }) =>
      world.at(8 * SECOND, () => cluster.brokers[0]?.context?.assert(false, "one is two")),
  });
}

test("a failed assertion ends the trial with its message", () => {
  const { verdict, violations } = run(null);
  expect(verdict).toBe("violated");
  expect(violations).toMatchObject([
    {
      check: "protocol-assertion",
      description: "one is two",
      observed: "b1 reached a state in which this is false",
    },
  ]);
});

test("assertions are disabled when a bug is planted", () => {
  expect(run("minimum-isr-ignored").verdict).toBe("held");
});

test("an older release's settings replace decisions, and a variant overrides both", () => {
  const old = brokerConfig({ "feature.effectiveMinIsrCapped": false });
  const minIsr = (config = brokerConfig(), variant: string | null = null) =>
    kafkaDecisions(config, replacedBy(variant)).replica.minIsr(3, 2);
  expect([minIsr(), minIsr(old), minIsr(old, "minimum-isr-ignored")]).toEqual([2, 3, 1]);
  expect(kafkaDecisions(old, replacedBy(null)).log).toBe(KAFKA.log);
});
