/** Seeds must cover the timing of a fault, whatever time the scenario gives it. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { sized, subset } from "../util/testing/samples.ts";
import { phaseOfSeed } from "./phase.ts";
import { runTrial } from "./trial.ts";

function run(fields, seed, onWorld = undefined) {
  const text = `name: phases
topics: [{ name: orders, partitions: 1, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]
${fields}`;
  const scenario = resolveScenario(parseScenarioFile(text, "phases.yaml"), seed);
  return runTrial({ scenario, seed, onWorld });
}

const seedsFrom = (first, count) => Array.from({ length: count }, (_, i) => String(first + i));
const loadStart = ({ phases }) => phases.find(({ name }) => name === "chaos").from;

test.each([0, 1, 9_990, 84_280_001])("ten seeds from %i on leave no wide gap", (first) => {
  const phases = seedsFrom(first, 10).map(phaseOfSeed).sort();
  const gaps = phases.map((phase, i) => (phases[i + 1] ?? phases[0] + 1) - phase);
  expect(Math.max(...gaps)).toBeLessThan(0.15);
});

test.each(["3.9", "4.4"])("the load waits for at most three seconds on %s", (kafka) => {
  const fields = `kafka: "${kafka}"\nduration: 1s\nphase: `;
  const wait = loadStart(run(`${fields}0.9999`, "1")) - loadStart(run(`${fields}0`, "1"));
  expect(wait).toBeGreaterThan(1.9 * SECOND);
  expect(wait).toBeLessThanOrEqual(3 * SECOND);
});

test("a result keeps the phase that its seed chose", () => {
  const chosen = run("duration: 1s", "night");
  expect(chosen.scenario.phase).toBeGreaterThan(0);
  expect(run(`duration: 1s\nphase: ${chosen.scenario.phase}`, "night").fingerprint).toBe(
    chosen.fingerprint,
  );
});

test.each(["classic", "consumer"])(
  "seeds cover the heartbeats of a %s group's member",
  (protocol) => {
    const fields = `kafka: "4.4"\nduration: 12s\nconsumers: [{ group: g, config: { group.protocol: ${protocol} } }]`;
    const ages = seedsFrom(1, 8).map((seed) => {
      const sent = [];
      const result = run(fields, seed, ({ world }) =>
        world.observers.onStep("RequestHandled", ({ frame }, _node, at) => {
          if (frame.api.endsWith("Heartbeat")) sent.push(at);
        }),
      );
      const now = loadStart(result) + 11 * SECOND;
      return now - sent.findLast((at) => at < now);
    });
    expect(Math.max(...ages) - Math.min(...ages)).toBeGreaterThan(2 * SECOND);
  },
);

const GATES = ["3.9", "4.4"].flatMap((kafka) =>
  [
    "kill: leader(orders-0)",
    "power-off: leader(orders-0)",
    "partition: leader(orders-0)",
    "pause: leader(orders-0)",
    "kill: followers(orders-0)",
  ].map((fault) => [kafka, fault]),
);

test.each(subset(GATES, (_, i) => i === 0))(
  "on %s, moving { %s } changes the longest outage of all seeds by less than a tenth",
  (kafka, fault) => {
    const longest = [5_000, 6_000, 8_000].slice(0, sized(2, 3)).map((at) => {
      const fields = `kafka: "${kafka}"\nduration: 45s\nfaults: [{ ${fault}, at: ${at}ms, for: 35s }]`;
      const seeds = seedsFrom(1, sized(20, 40));
      return Math.max(...seeds.map((seed) => run(fields, seed).outcome.longestOutage));
    });
    expect(Math.max(...longest) / Math.min(...longest), longest.join()).toBeLessThan(1.1);
  },
);
