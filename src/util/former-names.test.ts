/** What was written for an earlier release is read, and what is handed out can be read by its programs. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { inPresentNames, withFormerNames } from "./former-names.ts";

const scenarioOf = (text: string) =>
  resolveScenario(parseScenarioFile(`name: t\ntopics: [{ name: t }]\n${text}`, "t.yaml"), "1")
    .scenario;

test("a scenario file may say `says` for `description`", () => {
  const written = scenarioOf("says: Calm.");
  expect(written).toEqual(scenarioOf("description: Calm."));
  expect(written).toMatchObject({ description: "Calm.", says: "Calm." });
  expect(() => scenarioOf("")).toThrow("description");
});

test("an object has its renamed fields by both names, and none twice when it is read", () => {
  const finding = { check: "LogMatching", description: "Logs match.", observed: "They differ." };
  const both = withFormerNames(finding);
  expect(both).toEqual({ ...finding, says: "Logs match.", saw: "They differ." });
  expect(withFormerNames(both)).toBe(both);
  expect(inPresentNames(both)).toEqual(finding);
  expect(inPresentNames(finding)).toBe(finding);
  expect(withFormerNames({ observed: 3 })).toEqual({ observed: 3 });
});
