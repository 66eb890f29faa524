import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { harmsIn } from "./trial-harms.ts";

function run(text) {
  const scenario = resolveScenario(parseScenarioFile(text, "a.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

const about = (harm, { scenario }) => ({
  harm,
  inputs: scenario.topics.map(({ name }) => ({ topic: name, partitions: null, producers: [] })),
});

test.each(["added-unnoticed", "sticky-group"])("a reader that %s stops has that cause", (bug) => {
  const file = new URL(`../../../docs/finds/${bug}.yaml`, import.meta.url);
  const result = run(readFileSync(file, "utf8"));
  expect(harmsIn(result, about("read-outage", result))).toMatchObject([
    { cause: { name: bug, status: "known-bug" } },
  ]);
});

test("a loss counts the records of every cause, and a known bug gets only its own", () => {
  const quiet = run("duration: 3s\ntopics: [{ name: a }]\nproducers: [{ rate: 10 }]");
  const part = (records, name, status) => ({
    figure: "lost",
    records,
    first: { topic: "a", partition: 0 },
    cause: { name, status },
  });
  const result = {
    ...quiet,
    outcome: { ...quiet.outcome, lost: 18 },
    harmedRecords: [part(13, "acks-1", "expected"), part(5, "restart-unnoticed", "known-bug")],
  };
  expect(harmsIn(result, about("loss", result)).map(({ description }) => description)).toEqual([
    "18 of 30 acknowledged records were lost",
    "18 of 30 acknowledged records were lost, 5 of them through a bug",
  ]);
});
