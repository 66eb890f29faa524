import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

/** A broker that was away for six seconds needs several more to catch up. */
function roll(kafka, topic, patience = "60s") {
  const text = `
kafka: ${kafka}
duration: 60s
topics: [{ name: orders, ${topic} }]
producers: [{ rate: 3, padding: 40KB }]
consumers: []
capacity: { brokers: { in: 200KB/s } }
faults: [{ rolling-restart: brokers, at: 1s, for: 6s, by: 0s, when: min isr, patience: ${patience} }]`;
  const stops = [];
  const onWorld = ({ world, view }) =>
    world.observers.on("NodeStopping", () => {
      stops.push({
        isr: view.topics.get("orders")[0].state.isr.length,
        live: view.liveBrokers.size,
      });
    });
  const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), "1");
  const result = runTrial({ scenario, seed: "1", onWorld });
  return { result, isrs: stops.map(({ isr }) => isr), live: stops.map(({ live }) => live) };
}

const minimum = (replicas, count) =>
  `replicas: [${replicas}], config: { min.insync.replicas: ${count} }`;

test.each(["3.9", "4.4"])("with a minimum of 1, Kafka %s goes on while a replica lags", (kafka) => {
  const { isrs, live } = roll(kafka, minimum("[3, 2, 1]", 1));
  expect(isrs.slice(0, 2)).toEqual([3, 2]);
  expect(isrs[2]).toBeGreaterThan(1);
  expect(live).toEqual([3, 3, 3]);
});

test("with a minimum of 2, each broker waits for the previous one to catch up", () => {
  expect(roll("4.4", minimum("[3, 2, 1]", 2)).isrs).toEqual([3, 3, 3]);
});

test("a partition with no more replicas than its minimum holds nothing back", () => {
  const { isrs, result } = roll("4.4", minimum("[3, 2]", 2));
  expect(isrs).toHaveLength(3);
  expect(result.outcome.stuckProcedures).toBeUndefined();
});

test("a restart that gives up names the partition, and its replay waits in the same way", () => {
  const { result } = roll("3.9", minimum("[3, 2, 1]", 2), "1s");
  expect(JSON.stringify(result.outcome.stuckProcedures)).toMatch(
    /spare b2: orders-0 has 2 in sync/,
  );
  const { scenario, seed, plan } = result;
  expect(plan.faults.at(-1).when.moment).toBe("min isr");
  const replayed = runTrial({
    scenario: { scenario, drawn: [] },
    seed,
    plan: { faults: plan.faults },
  });
  expect(replayed.fingerprint).toBe(result.fingerprint);
});
