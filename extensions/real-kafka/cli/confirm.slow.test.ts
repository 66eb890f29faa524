/**
 * Tests `campaign --confirm` without a JVM: which trials are rerun on real Kafka, and what is
 * printed.
 */
import { expect, test } from "vitest";
import { prepare } from "../../../entries/testing/scenarios.ts";
import type { BatchRunner, TrialSummary } from "../../../src/campaign/workers/task.ts";
import { Confirmation, readConfirmationFlags } from "./confirm.ts";

const source = { file: "/a/mine.yaml", argument: "./mine.yaml", text: "" };
const overrides = [
  { key: "kafka", value: "4.0" },
  { key: "mode", value: "kraft" },
  { key: "fit", value: "real" },
];

function trial(seed: string, ...waivers: readonly string[]): TrialSummary {
  const finding = { check: "NoAcknowledgedWriteLost", at: 0, observed: "", description: "" };
  const outside = waivers.map((waiver) => ({ ...finding, clause: "C-8", because: "", waiver }));
  return { scenario: "mine", seed, verdict: "held", violations: [], outside } as never;
}

test("each cause of loss is rerun once, with the first seed that had it", async () => {
  const confirmation = new Confirmation();
  for (const one of [trial("1"), trial("2", "acks-0"), trial("3", "acks-0", "acks-1")]) {
    confirmation.add(one);
  }
  const tried: string[] = [];
  const runner: BatchRunner = {
    concurrency: 1,
    run: async ({ seeds: [task], real }) => {
      expect(real).toBe("4.0.0");
      tried.push(task?.seed ?? "");
      return [task?.seed === "2" ? trial("2", "acks-0") : trial("3")];
    },
    close: async () => {},
  };
  const printed: string[] = [];
  const origin = {
    scenarios: [{ name: "mine", source }],
    overrides,
    kafka: { real: "4.0.0", jvmStart: "warm" },
  };
  await confirmation.run(runner, origin, (lines) => printed.push(...lines));
  expect(tried).toEqual(["2", "3"]);
  expect(printed).toEqual([
    "",
    "Rerunning 2 causes of loss on real Kafka:",
    "  acks-0       confirmed: real Kafka lost records for the same reason",
    "  npx --no -- trial run ./mine.yaml --seed 2 --kafka 4.0 --real",
    "  acks-1       not reproduced on real Kafka",
    "  npx --no -- trial run ./mine.yaml --seed 3 --kafka 4.0 --real",
  ]);
});

test.each([
  [
    ["reprocessed>5"],
    9,
    ["Rerunning 1 --fail-on condition on", "confirmed: 9 ", '"reprocessed>5"'],
  ],
  [["loss,reprocessed>5"], 5, ["Rerunning 1 --fail-on condition on", "not reproduced"]],
  [
    ["reprocessed", "reprocessed>5"],
    1,
    ["2 --fail-on conditions", "confirmed: 1 ", "not reproduced"],
  ],
  [["reprocessed>7"], 9, ["Nothing was rerun"]],
])("%j is tested if real Kafka reprocesses %i records", async (failOn, count, phrases) => {
  const reprocessing = (seed, reprocessed) => ({
    ...trial(seed),
    outcome: { acknowledged: 9, lost: 0, unreadable: 0, reprocessed },
  });
  const confirmation = new Confirmation(failOn);
  for (const one of [reprocessing("1", 0), reprocessing("2", 7)]) confirmation.add(one);
  const tried = [];
  const run = async ({ seeds: [{ seed }] }) => {
    tried.push(seed);
    return [reprocessing(seed, count)];
  };
  const printed = [];
  const origin = { scenarios: [{ name: "mine", source }], overrides, kafka: { real: "4.0.0" } };
  await confirmation.run({ run }, origin, (lines) => printed.push(...lines));
  expect(tried).toEqual(phrases.length > 1 ? ["2"] : []);
  for (const phrase of phrases) expect(printed.join("\n")).toContain(phrase);
});

test.each([
  ["", "3.9", 3],
  ["kafka: '4.1'", "4.1", 0],
])("with %j, --confirm keeps the model's cluster", (line, kafka, zookeeper) => {
  const mine = { ...source, text: `name: mine\ntopics: [{ name: orders }]\n${line}` };
  const flags = readConfirmationFlags({}, [mine], { cwd: "." });
  const { scenario } = prepare({ ...flags, source: mine }).scenarioFor("1");
  expect(scenario).toMatchObject({ kafka, cluster: { zookeeper } });
});
