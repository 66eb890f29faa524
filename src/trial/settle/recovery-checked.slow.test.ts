/** A client that never recovers is reported wherever faults are generated, and stays so in a shrunk trial. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { shrink } from "../../analysis/shrink/shrink.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { sized } from "../../util/testing/samples.ts";
import { runTrial } from "../trial.ts";

const variant = "former-transaction-coordinator-asked";
const moved = (line: string) =>
  resolveScenario(
    parseScenarioFile(
      `name: moved
description: A transaction coordinator moves.
timeouts: fast
duration: 4s
cluster: { zookeeper: 1, config: { transaction.state.log.num.partitions: 1, auto.leader.rebalance.enable: false } }
topics: [{ name: orders }]
transfers: { count: 1, rate: 2 }
faults: [{ stop: leader(__transaction_state-0), at: 2s, for: 1s }]
${line}`,
      "moved.yaml",
    ),
    "1",
  );
const checksOf = (scenario, seed = "1") =>
  runTrial({ scenario, seed, variant }).violations.map(({ check }) => check);

test("checkRecovery finds a stuck client without a nemesis", () => {
  expect(checksOf(moved(""))).not.toContain("EverybodyGoesOn");
  expect(checksOf(moved("checkRecovery: true"))).toContain("EverybodyGoesOn");
});

test("a focused trial checks recovery", () => {
  const file = parseScenarioFile(readFileSync("scenarios/focused.yaml", "utf8"), "focused.yaml");
  const scenario = resolveScenario(file, "1", [{ key: "focus", value: "zookeeper" }]);
  expect(runTrial({ scenario, seed: "1" }).coverage.evaluated).toContain("EverybodyGoesOn");
});

test("a shrunk trial, which has no nemesis, still fails", () => {
  const scenario = moved("nemesis: { kinds: [latency], intensity: low }");
  const target = { check: "EverybodyGoesOn", clause: null };
  const budget = { attempts: sized(8, Infinity) };
  const shrunk = shrink({ scenario, seed: "1", variant, plan: null, target, budget });
  expect(shrunk.scenario.nemesis).toBeUndefined();
  expect(checksOf({ scenario: shrunk.scenario, drawn: [] }, shrunk.seed)).toContain(
    "EverybodyGoesOn",
  );
});

test.each([
  ["PT0.5S", true],
  ["PT0S", false],
])(
  "a group that resets by %s finds a record, or is reported as unchecked",
  (duration, isChecked) => {
    // The only record is too old when the member starts.
    const text = `name: late
description: A member has no position when the load ends.
kafka: 4.4
timeouts: fast
duration: 4s
checkRecovery: true
topics: [{ name: orders }]
producers: [{ sends: [{ at: 0s, to: orders-0 }] }]
consumers: [{ group: g, config: { auto.offset.reset: "by_duration:${duration}", request.timeout.ms: 20000 } }]
faults: [{ kill: c1, at: 0s, for: 2s }]`;
    let hasFound = false;
    const { verdict, coverage } = runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "late.yaml"), "1"),
      seed: "1",
      onWorld: ({ world }) =>
        world.observers.on("ConsumerReset", ({ consumer }) => {
          hasFound ||= consumer === "c1";
        }),
    });
    expect(verdict).toBe("held");
    expect(hasFound).toBe(isChecked);
    expect(JSON.stringify(coverage).includes("by_duration is too short")).toBe(!isChecked);
  },
);
