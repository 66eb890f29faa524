import { expect, it } from "vitest";
import { runTrial } from "../../trial/trial.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

it.each(["3.9", "4.4"])("lost-sync shows a sync phase that never ends, on Kafka %s", (kafka) => {
  const text = `
name: lost-sync
kafka: "${kafka}"
timeouts: fast
duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 2 }]
consumers: [{ group: billing }]
extras: [lost-sync]`;
  const scenario = resolveScenario(parseScenarioFile(text, "lost-sync"), "1");
  const failed = (variant) =>
    runTrial({ scenario, seed: "1", variant }).violations.map(({ check }) => check);
  expect(failed(null)).toEqual([]);
  expect(failed("silent-leader-waited-for")).toContain("RebalancesEnd");
});
