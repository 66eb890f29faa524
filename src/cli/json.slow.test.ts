import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import * as api from "../api/index.ts";
import { TestFolder } from "./testing/captured.ts";

const REMOVED = ["says", "saw", "lostRecords", "damagedRecords", "firstHarmed"];

const LOSS = `name: loss
description: A leader that is cut off loses what it acknowledged.
timeouts: fast
duration: 9s
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2, config: { acks: 1 } }]
faults: [{ partition: b1, peers: servers, at: 1s, for: 6s }]
`;

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
});
afterEach(() => folder.remove());

function keysIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...keysIn(inner)]);
}

function expectOneName(value: unknown, field: string): void {
  const keys = keysIn(value);
  expect(keys).toContain(field);
  expect(keys.filter((key) => REMOVED.includes(key))).toEqual([]);
}

async function json(...words: string[]): Promise<unknown> {
  const { out, err } = await folder.trial(...words, "--json");
  expect(out, err).not.toBe("");
  return JSON.parse(out);
}

test("the results of commands and the files that they write have one name for each field", async () => {
  folder.write("loss.yaml", LOSS);
  const run = await json("run", "loss.yaml", "--seed", "1", "--fail-on", "loss");
  expectOneName(run, "observed");
  expect(run.harmedRecords[0]).toMatchObject({ figure: "lost", cause: { name: "acks-1" } });
  expectOneName(await json("replay", run.failureFile), "observed");
  expectOneName(await json("explain", run.failureFile, "--at", "4s"), "unavailable");
  const campaign = ["loss.yaml", "--seeds", "1", "--workers", "0", "--fail-on", "loss"];
  expectOneName(await json("campaign", ...campaign), "trials");

  const store = join(folder.path, "store");
  const written = (ending: string): string[] =>
    readdirSync(store, { recursive: true })
      .filter((name) => name.endsWith(ending))
      .map((name) => readFileSync(join(store, name), "utf8"));
  const lines = written(".ndjson").flatMap((text) => text.trim().split("\n"));
  for (const texts of [written(".json"), lines])
    expectOneName(
      texts.map((text) => JSON.parse(text)),
      "observed",
    );
});

test("so do the results and catalogs of the API", () => {
  const scenario = api.resolveScenario(api.parseScenarioFile(LOSS, "loss.yaml"), "1");
  const result = api.runTrial({ scenario, seed: "1" });
  expectOneName(result, "observed");
  expectOneName(api.checkHistory(result.history, { subVia: ["assign"] }), "observed");
  expectOneName([api.CATALOGUE, api.VARIANTS], "description");
});
