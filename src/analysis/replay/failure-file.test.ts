/** A failure file survives formatting and parsing. */
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { failureFile, formatFailureFile, parseFailureFile } from "./failure-file.ts";

const TEXT = `name: crash
description: A leader is killed.
timeouts: fast
duration: 4s
cluster: { zookeeper: 1, brokers: { between: [2, 3] } }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 20 }]
faults: [{ kill: "leader(orders-0)", at: 1s, for: 1s }]
`;
const TOOL = { version: "1.2.3", build: "abc" };

describe("round trip", () => {
  const scenario = resolveScenario(parseScenarioFile(TEXT, "crash.yaml"), "5");
  const result = runTrial({ scenario, seed: "5" });
  const file = failureFile(result, TOOL);
  const again = parseFailureFile(formatFailureFile(file), "failure.json");

  test("parsing the text gives an equal file", () => {
    expect(again).toEqual(JSON.parse(JSON.stringify(file)));
  });

  test("the recorded plan names nodes, not roles", () => {
    expect(again.plan.faults.map(({ kind, target }) => [kind, target])).toEqual([
      ["kill", expect.stringMatching(/^b\d$/)],
    ]);
  });

  test("replaying the recorded plan gives the same fingerprint", () => {
    const { scenario: resolved, drawn, plan, seed } = again;
    const replayed = runTrial({ scenario: { scenario: resolved, drawn }, seed, plan });
    expect(replayed.fingerprint).toBe(result.fingerprint);
  });
});

test("a fault on all nodes replays, although the operator's name has no number", () => {
  const text = `${TEXT.replace(/^faults.*\n/m, "")}
consumers: [{ count: 1 }]
admin: [{ at: 1s, describe: topics }]
faults: [{ latency: all, by: 5ms, at: 500ms, for: 1s }]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "all.yaml"), "5");
  const result = runTrial({ scenario, seed: "5" });
  const { plan } = parseFailureFile(formatFailureFile(failureFile(result, TOOL)), "failure.json");
  expect(plan.faults[0].target).toContain("operator");
  expect(runTrial({ scenario, seed: "5", plan }).fingerprint).toBe(result.fingerprint);
});

test("a syntax error is reported with its line", () => {
  expect(() => parseFailureFile('{\n"seed": "1",\n}', "f.json")).toThrow("f.json:3:");
});
