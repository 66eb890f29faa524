import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { SECOND } from "../../sim/index.ts";
import { runTrial } from "../../trial/trial.ts";
import { summarize } from "./summary.ts";

function run(faults = "", onWorld = undefined) {
  const text = `name: small
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: t, partitions: 1, replicationFactor: 1 }]
producers: [{ rate: 10 }]
duration: 4s
faults: [${faults}]`;
  const scenario = resolveScenario(parseScenarioFile(text, "small.yaml"), "1");
  return runTrial({ scenario, seed: "1", onWorld });
}

function rowOf(result, checks, fields = {}) {
  const violations = checks.map((check) => ({ check, at: 0, description: "d", observed: "o" }));
  const violated = { ...result, status: "violated", verdict: "violated", violations, ...fields };
  return summarize(violated).rows.find(({ label }) => label === "Our model")?.lines[0];
}

test("a failed internal rule is called a check of our model", () => {
  expect(rowOf(run(), ["HighWatermarkRemembered"])).toMatch(/our model.*; no client was harmed$/);
  expect(rowOf(run("{ pause: b1, at: 1s, for: 2s }"), ["LaggingFollowersLeave"])).toMatch(
    /clients were harmed.*no writes for 2/,
  );
});

test("a trial that an assertion ends does not say that nobody was harmed", () => {
  const result = run("", ({ world, cluster }) =>
    world.at(3 * SECOND, () => cluster.brokers[0].context.assert(false, "one is two")),
  );
  expect(rowOf(result, ["protocol-assertion"])).toMatch(/ended before it could tell/);
});

test("nothing else is called a check of our model", () => {
  const result = run();
  const internal = ["HighWatermarkRemembered"];
  expect([
    rowOf(result, [...internal, "Convergence"]),
    rowOf(result, ["OwedOutcome"]),
    rowOf(result, internal, { variant: "minimum-isr-ignored" }),
    rowOf(result, internal, { real: "4.4" }),
    rowOf(result, ["CommitsFollowReading"], { inputs: [{}] }),
  ]).toEqual(Array(5).fill(undefined));
});
