import { expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { recordTrial } from "./recorder.ts";

test.each([
  "cluster: { config: { ssl.key.password: hunter2 } }",
  `producers: [{ rate: 2, config: { sasl.jaas.config: 'm required password="hunter2";' } }]`,
  "consumers: [{ config: { schema.registry.url: 'https://me:hunter2@registry.invalid' } }]",
])("a recording has no secret of %s, and its source gives the same scenario", (line) => {
  const text = `duration: 1s\ntimeouts: fast\ntopics: [{ name: orders }]\n${line}`;
  const file = parseScenarioFile(text, "secured.yaml");
  const scenario = resolveScenario(file, "1");
  const recording = recordTrial({
    trial: { scenario, seed: "1" },
    tool: { version: "", build: "" },
    overrides: [],
    commands: [],
    source: { file: file.file, value: file.value, overrides: [], notes: [] },
  });
  expect(JSON.stringify(recording)).not.toContain("hunter2");
  const again = resolveScenario({ ...file, value: recording.source.value }, "1");
  expect(again.scenario).toEqual(scenario.scenario);
});
