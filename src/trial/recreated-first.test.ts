import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

test("producers use the partitions of a topic that was created automatically before the operator's request", () => {
  const text = `
name: recreated
description: A topic in use is deleted, and created again too late.
kafka: "4.4"
timeouts: fast
duration: 6s
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 10 }]
admin:
  - { at: 2s, delete-topic: orders }
  - { at: 4s, create-topic: orders, partitions: 2 }`;
  const scenario = resolveScenario(parseScenarioFile(text, "recreated.yaml"), "1");
  const { outcome, notes } = runTrial({ scenario, seed: "1" });
  expect(notes.join()).toContain("TOPIC_ALREADY_EXISTS");
  expect(JSON.stringify(outcome)).not.toContain("orders-1");
});
