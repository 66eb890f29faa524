/** Tests that zones place nodes, add latency, and can fail. */

import { expect, test } from "vitest";
import { scenarioText } from "../../analysis/shrink/regression.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function resolved(text: string) {
  const head = `name: case
description: A case.
timeouts: fast
duration: 2s
producers: [{ rate: 10, config: { acks: 1 } }]
topics: [{ name: orders, replicas: [[1, 2, 3]] }]`;
  return resolveScenario(parseScenarioFile(`${head}\n${text}`, "case.yaml"), "1");
}

const trial = (text: string) => runTrial({ scenario: resolved(text), seed: "1" });

test("a zone holds servers and clients of each kind, and is independent of racks", () => {
  const { plan } = trial(`cluster: { brokers: 4, controllers: 3, racks: [b] }
consumers: [{ count: 2 }]
zones: { names: [a, b, c], nodes: { p1: b } }
faults: [{ pause: zone(b), at: 1s, for: 100ms }]`);
  expect(plan.faults.map(({ target }) => target)).toEqual(["ctl2", "b2", "p1", "c2"]);
});

test.each([
  ["", ["a", "b"]],
  ["cluster: { racks: [r] }", ["r"]],
  ["cluster: { racks: [] }", []],
])("the zones are the racks, unless the scenario has its own: %j", (cluster, racks) => {
  const { scenario } = resolved(`${cluster}\nzones: { names: [a, b] }`);
  expect(scenario.cluster.racks).toEqual(racks);
  const saved = parseScenarioFile(scenarioText(scenario), "saved.yaml");
  expect(resolveScenario(saved, "1").scenario.cluster.racks).toEqual(racks);
});

test("a fault on a rack hits the brokers of that zone", () => {
  const { plan } = trial(`zones: { names: [a, b], nodes: { b1: b } }
faults: [{ pause: rack(b), at: 1s, for: 100ms }]`);
  expect(plan.faults.map(({ target }) => target)).toEqual(["b1", "b2"]);
});

test("only messages between zones take longer", () => {
  const latency = (zone: string) =>
    trial(`zones: { names: [a, b], latency: 20ms, nodes: { p1: ${zone} } }`).outcome.latency.p50;
  expect(latency("a")).toBeLessThan(5_000);
  expect(latency("b")).toBeGreaterThan(39_000);
});

test.each([
  ["faults: [{ kill: zone(a), at: 1s }]", "The scenario has no zones"],
  ["zones: { names: [east], nodes: { p1: eats } }", 'Did you mean "east"'],
  ["zones: { names: [a], nodes: { p2: a } }", 'no node "p2"'],
])("%s is rejected", (text, message) => {
  expect(() => resolved(text)).toThrow(message);
});
