import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { scenarioDoubts } from "../partition/reach.ts";
import { untestedOf } from "./untested.ts";

const { scenario } = resolveScenario(
  parseScenarioFile("topics: [{ name: a }]\nproducers: [{ rate: 5 }]", "a.yaml"),
  "1",
);

test.each([
  [{}, []],
  [{ apps: [{ module: "a.js" }], checks: ["b.js"] }, ["apps, checks"]],
  [{ rollout: { steps: [] } }, ["rollout"]],
  [{ producers: [{ valueSchema: { avro: "a.avsc" } }] }, ["valueSchema"]],
])("a search of a scenario with %j leaves untested: %j", (fields, expected) => {
  const untested = untestedOf(scenarioDoubts({ scenario: { ...scenario, ...fields }, drawn: [] }));
  expect(untested.map(({ reason }) => reason.replace(/.*scenario's /, ""))).toEqual(expected);
});
