/** Tests how a trial is made explicit before it shrinks. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { Trial } from "../../trial/trial.ts";
import type { Outcome } from "./attempt.ts";
import { withExplicitSends } from "./explicit.ts";

test("a producer with templates keeps them, so that its keys and values still match", () => {
  const text = `name: templates
description: Records from templates.
duration: 5s
topics: [{ name: orders, partitions: 1 }]
producers: [{ topics: [orders], rate: 5, key: "order-{{id}}", value: { id: "order-{{id}}" } }]`;
  const resolved = resolveScenario(parseScenarioFile(text, "templates"), "1");
  const trial = new Trial({ scenario: resolved, seed: "1" });
  trial.run();
  const from = { scenario: resolved.scenario, seed: "1", origins: [] };
  const { scenario } = withExplicitSends(from, { trial, loadFrom: 0 } as Outcome);
  expect(trial.recorder.acknowledged).toBeGreaterThan(0);
  expect(scenario.producers).toEqual(resolved.scenario.producers);
});
