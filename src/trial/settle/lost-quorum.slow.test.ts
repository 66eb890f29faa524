/** A KRaft quorum that can never return ends its trial, without paying for the loop of votes. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { headlineOf } from "../../analysis/summary/headline.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function run(text: string) {
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), "1"), seed: "1" });
}

test.each([
  [
    "three of five voters, one at a time",
    "{ brokers: 1, controllers: 5 }",
    ["ctl1", "ctl4", "ctl2"],
  ],
  ["two combined nodes", "{ brokers: 3, controllers: 3, combined: true }", ['"b2, b3"']],
  ["the only voter", "{ brokers: 1, controllers: 1 }", ["ctl1"]],
])("the first line reports a lost quorum after new disks for %s", (_, cluster, targets) => {
  const faults = targets.map((target, i) => `{ wipe-disk: ${target}, at: ${1 + 4 * i}s, for: 1s }`);
  const result = run(`kafka: "4.4"
duration: 12s
converge: 30s
cluster: ${cluster}
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 1 }]
faults: [${faults}]`);
  expect(result.status).toBe("expected");
  expect(headlineOf(result)).toMatch(/^the KRaft quorum is lost for good: /);
  expect(result.events).toBeLessThan(100_000);
});

test("the loop of votes runs at full speed while the quorum can still return", () => {
  const { status, notes, events } = run(readFileSync("docs/finds/vote-loop.yaml", "utf8"));
  expect([status, notes]).toEqual(["passed", undefined]);
  // Each request and each response is an event.
  expect(events).toBeGreaterThan(8_000);
});
