import { expect, test } from "vitest";
import { prepare } from "../../../entries/testing/scenarios.ts";
import { forRealCode, wantedKafka } from "../../../src/cli/request/real-option.ts";
import { readRequest } from "../../../src/cli/request/request-options.ts";
import type { SettingsOptions } from "../../../src/cli/request/settings-option.ts";
import { unusedFeatureLevels } from "../../../src/trial/assemble/feature-levels.ts";

const ONLY_VOTERS = /^with real Kafka, the voters are static .*$/;

test.each<[string, SettingsOptions, RegExp]>([
  ["", { set: ["kraft.version=1"] }, /^$/],
  ["kafka: 3.9", {}, /^kafka: 3.9 from a.yaml is not used: .* unless you pass --kafka$/m],
  ["kafka: 3.9", { kafka: "4.1" }, ONLY_VOTERS],
  ["kafka: 3.9", { mode: "zookeeper" }, /^$/],
  ["", { set: ["kafka=4.1"] }, ONLY_VOTERS],
  ["", { mode: "zookeeper", set: ["kafka=3.6"] }, /^$/],
  ["", { set: ["transaction.version=0"] }, ONLY_VOTERS],
  ["", { set: ["transaction.version=2"] }, ONLY_VOTERS],
  ["", { kafka: "3.9", set: ["transaction.version=2"] }, /^transaction.version=2 is not used/],
])("--real says what it does not use of %j with %j", (line, given, expected) => {
  const text = `name: a\ndescription: a\ntopics: [{ name: orders }]\nmode: kraft\n${line}`;
  const flags = readRequest({ ...given, real: true }, { cwd: "." });
  const prepared = prepare({ ...flags, source: { argument: "a.yaml", file: "a.yaml", text } });
  const warnings = [
    ...prepared.notes.map(({ warning }) => warning),
    ...unusedFeatureLevels(prepared.scenarioFor("1"), forRealCode(given).kafka),
  ];
  expect(warnings.join("\n")).toMatch(expected);
});

test("--set kafka selects the jars that the printed --kafka does", () => {
  const options = { real: true as const, set: ["kafka=4.1"] };
  expect(wantedKafka(options, { cwd: "." })?.real).toMatch(/^4\.1\./);
});
