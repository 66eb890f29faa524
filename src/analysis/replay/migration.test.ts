/** Tests that the switches of earlier releases are rejected in a scenario, and dropped from stored files. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { REMOVED_FIELDS } from "../../scenario/schema/removed-fields.ts";
import { runTrial } from "../../trial/trial.ts";
import { failureFile, formatFailureFile, parseFailureFile } from "./failure-file.ts";
import { recordedOptions } from "./recorded-options.ts";

const BASE =
  "timeouts: fast\nphase: 0\ntopics: [{ name: a }, { name: b }]\nproducers: [{ rate: 2 }]\n";

function record(text: string) {
  const scenario = resolveScenario(parseScenarioFile(BASE + text, "case.yaml"), "7");
  const result = runTrial({ scenario, seed: "7" });
  return JSON.parse(formatFailureFile(failureFile(result, { version: "1.3.0", build: "test" })));
}

const read = (stored: object) => parseFailureFile(JSON.stringify(stored), "failure.json");

test.each(REMOVED_FIELDS)("%s is an error in a scenario and in --set", (key) => {
  const line = `${key.replace(".", ":\n  ")}: true`;
  const resolve = (text: string, overrides: { key: string; value: string }[]) => () =>
    resolveScenario(parseScenarioFile(text, "case.yaml"), "1", overrides);
  expect(resolve(BASE + line, [])).toThrow(/case\.yaml:\d.*Delete the line/);
  expect(resolve(BASE, [{ key, value: "true" }])).toThrow("Delete the line");
});

test("a file loses its switches and their markers, and gets today's names", () => {
  const file = record("duration: 100ms");
  expect(read(file).isOfEarlierModel).toBeUndefined();
  const { phase: _, cluster, ...scenario } = file.scenario;
  const kept = { key: "acks", value: "1" };
  const finding = { check: "lost", at: 1, says: "a", saw: "b", clause: "C-1", because: "c" };
  const migrated = read({
    ...file,
    scenario: { ...scenario, masks: "values", cluster: { ...cluster, formerMoves: true } },
    overrides: [{ key: "cluster.formerMoves", value: "true" }, kept],
    drawn: [{ path: "cluster.formerMoves", value: true }],
    outside: [{ ...finding, waiver: "lost-record" }],
    expected: { outside: ["removed-disk"] },
    ...{ clientStalls: true, movesAsPlans: true, lateLoad: true, sameStart: true },
  });
  expect(migrated).toMatchObject({
    isOfEarlierModel: true,
    overrides: [kept],
    drawn: [],
    outside: [{ description: "a", observed: "b", waiver: "missed-deposition" }],
    expected: { outside: ["removed-disk-eligible"] },
  });
  expect(migrated.scenario).toEqual(read(file).scenario);
  // A campaign passes the file to its workers as text.
  expect(parseFailureFile(formatFailureFile(migrated), "again.json")).toEqual(migrated);
});

test.each([
  [
    "written faults",
    "faults: [{ kill: b1, at: 1s, for: 1s }, { kill: b2, at: 500ms, for: 1s }]",
    31_000,
  ],
  ["a nemesis", "nemesis: { intensity: high, reactive: false }", 1_500_000],
])(
  "the plan of %s strikes at the same point of the load after a longer boot",
  (_, faults, shorter) => {
    const file = record(`duration: 4s\n${faults}`);
    expect(file.plan.faults).not.toEqual([]);
    const earlier = file.plan.faults.map((fault) => ({ ...fault, at: fault.at - shorter }));
    const old = {
      ...file,
      scenario: { ...file.scenario, phase: undefined },
      plan: { faults: earlier },
    };
    expect(runTrial(recordedOptions(read(old))).fingerprint).toBe(file.fingerprint);
  },
);
