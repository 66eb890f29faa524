import { expect, test } from "vitest";
import { scenarioText } from "../../analysis/shrink/regression.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const resolve = (text: string, overrides = []) =>
  resolveScenario(parseScenarioFile(text, "a.yaml"), "1", overrides).scenario;
const withConsumers = (consumers: string, overrides = []) =>
  resolve(`topics: [{ name: t }]\nconsumers: [${consumers}]`, overrides);

test.each([
  ["{ static: true, config: { group.id: g } }", [], "g"],
  ["{ config: { group.id: { pick: [g] } } }", [], "g"],
  ["{}", [{ key: "group.id", value: "g" }], "g"],
  ["{}", [{ key: "consumers[*].config.group.id", value: "g", from: "c.properties" }], "g"],
  ["{ assign: true, config: { group.id: g } }", [], undefined],
  ["{ reassignEvery: 1s, config: { group.id: g } }", [], undefined],
])("%s with %j is in the group %s", (consumer, overrides, group) => {
  expect(withConsumers(consumer, overrides).consumers[0].group).toBe(group);
});

test("a stored consumer that only commits offsets is written so that it joins no group", () => {
  const stored = withConsumers("{ assign: true, config: { group.id: g } }");
  expect(stored.consumers[0]).not.toHaveProperty("assign");
  expect(resolve(scenarioText(stored)).consumers).toEqual(stored.consumers);
});

test("a member cannot assign its own partitions", () => {
  expect(() => withConsumers("{ group: g, assign: true }")).toThrow(/assign: cannot be used/);
});
