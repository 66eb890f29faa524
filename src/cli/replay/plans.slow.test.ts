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

test("a comparison does not call two unfinished procedures alike", async () => {
  folder.write(
    "cut.yaml",
    `${BASE}\nduration: 5s\nfaults: [{ rolling-restart: b2, at: 1s, for: 20s }]`,
  );
  const { out } = await trial("campaign cut.yaml --seeds 1 --workers 0 --with faults[0].for=8s,9s");
  expect(out).toMatch(/could\s+not\s+be\s+compared/);
});

test("a replay with other settings waits again, and so measures the procedure", async () => {
  folder.write(
    "slow.yaml",
    `timeouts: fast
cluster: { brokers: 3, zookeeper: 1, config: { replica.fetch.max.bytes: 21000 } }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 2, padding: 10KB }]
capacity: { brokers: { in: 40KB/s } }
faults: [{ rolling-restart: "b2, b3", at: 1s, when: in sync, for: 10s }]
failOn: [procedure>27s]`,
  );
  const run = await trial("run slow.yaml --seed 1 --out slow.json");
  const fixed = await trial("replay slow.json --set capacity.brokers.in=20MB/s");
  expect([run.code, fixed.code], fixed.out).toEqual([1, 0]);
});
