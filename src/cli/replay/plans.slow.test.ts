/** A trial whose plan sets its length, through the commands that store, repeat and compare it. */
import { afterAll, expect, test } from "vitest";
import { shrink } from "../../analysis/shrink/shrink.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = `timeouts: fast
cluster: { brokers: 2, zookeeper: 1 }
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 0.2 }]`;

const trial = (line) => folder.trial(...line.split(" "));

test("a failure after the default duration replays and shrinks", async () => {
  folder.write("late.yaml", `${BASE}\nfaults: [{ stop: b1, at: 50s, for: 25s }]`);
  const run = await trial("run late.yaml --seed 1 --fail-on offline>20s --out late.json --json");
  const again = await trial("replay late.json --json");
  expect([run.code, again.code]).toEqual([1, 1]);
  expect(again.out).toContain(JSON.parse(run.out).fingerprint);
  const { out } = await trial("shrink late.json");
  const [, keep] = /Keep +npx --no -- trial (.*)/.exec(out);
  expect((await trial(keep.replaceAll('"', ""))).code).toBe(1);
});

test("shrinking allows for the rejected action that it keeps", () => {
  const text = `${BASE}\nduration: 6s\nfaults: [{ stop: b1, at: 2s, for: 2s }]
admin: [{ at: 1s, delete-records: orders-0, before: 999 }, { at: 1s, elect: preferred }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "no.yaml"), "1");
  const target = { check: "--fail-on offline", clause: null, failOn: "offline" };
  const request = { scenario, seed: "1", plan: null, variant: null, target };
  const { admin } = shrink({ ...request, budget: { attempts: 1 } }).scenario;
  expect(admin.map(({ mayFail }) => mayFail)).toEqual([true, undefined]);
});

test("a comparison has the time of a rolling restart", async () => {
  folder.write(
    "roll.yaml",
    `${BASE}\nduration: 20s\nfaults: [{ rolling-restart: b2, at: 1s, for: 2s }]`,
  );
  const { out } = await trial(
    "campaign roll.yaml --seeds 1 --workers 0 --with faults[0].for=2s,9s",
  );
  expect(out).toMatch(/slowest rolling restart +2\.\ds +9\.\ds/);
  expect(out).not.toContain("no significant difference");
});
