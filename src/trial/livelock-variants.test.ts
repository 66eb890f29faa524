import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

const swarm = parseScenarioFile(readFileSync("scenarios/swarm.yaml", "utf8"), "swarm.yaml");
const variant = "follower-does-not-record-epochs";
const unfocused = [{ key: "focus", value: "none" }];
const run = (seed) =>
  runTrial({ scenario: resolveScenario(swarm, seed, unfocused, [], variant), seed, variant });

test("a livelock after a violation ends the trial, which says so", () => {
  const { status, warnings, events } = run("1");
  expect(status).toBe("violated");
  expect(warnings.join()).toContain("cut short");
  expect(events).toBeLessThan(100_000);
});

test("a violation without a livelock lets the trial finish", () => {
  const { status, warnings, phases } = run("2");
  expect([status, warnings, phases.at(-1).name]).toEqual(["violated", [], "final reads"]);
});
