/** Tests the shrinking that a campaign does in the background. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Store } from "../../campaign/files/store.ts";
import { CampaignSummary } from "../../campaign/results/summary.ts";
import { inlineRunner } from "../../campaign/workers/runners.ts";
import type { TrialSummary } from "../../campaign/workers/task.ts";
import { TestFolder } from "../testing/captured.ts";
import { BackgroundJobs } from "./background-jobs.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

/**
 * Reports two trials that fail the same check. Returns which were shrunk, and what the screen would
 * show.
 */
async function campaign() {
  const store = new Store(folder.path);
  const summary = new CampaignSummary([{ name: "small", expectedOutside: [] }]);
  const cuts: string[] = [];
  const runner = {
    ...inlineRunner(),
    cut: async ({ failure }: { readonly failure: string }) => {
      cuts.push(JSON.parse(failure).seed);
      const needs = { check: "LogMatching", faults: ["kill"] };
      return { needs, scenario: "name: small\n", seed: "4" };
    },
  };
  const attendants = new BackgroundJobs(runner, summary, store, { cwd: folder.path } as never);
  for (const seed of ["1", "2"]) {
    const violations = [{ check: "LogMatching", at: 0, description: "", observed: "" }];
    const failureFile = JSON.stringify({ format: "kafka-trial failure", seed });
    const trial = { scenario: "small", seed, violations, failureFile, wallMs: 1 };
    const file = store.writeFailure("small", seed, null, failureFile);
    attendants.found(trial as unknown as TrialSummary, file);
  }
  expect(attendants.shrinking).toBe(cuts.length);
  await attendants.settled();
  expect(attendants.shrinking).toBe(0);
  return { cuts, needs: [...summary.needs] };
}

test("each failure is shrunk at most once, and a campaign shrinks one of each kind", async () => {
  const needs = (seed: string) => [
    `store/small/${seed}/failure.json`,
    {
      faults: ["kill"],
      command: `npx --no -- trial run store/small/${seed}/scenario.yaml --seed 4`,
    },
  ];
  expect(await campaign()).toEqual({ cuts: ["1"], needs: [needs("1")] });
  expect(await campaign()).toEqual({ cuts: ["2"], needs: [needs("1"), needs("2")] });
  expect(await campaign()).toEqual({ cuts: [], needs: [needs("1"), needs("2")] });
  const smallest = readFileSync(join(folder.path, "store/small/1/scenario.yaml"), "utf8");
  expect(smallest).toBe(
    "# npx --no -- trial run store/small/1/scenario.yaml --seed 4\nname: small\n",
  );
});

test("a needs.json of another kind is kept", async () => {
  const path = join(folder.path, "store/small/1/needs.json");
  writeFileSync(path, '{"mine":1}');
  await campaign();
  expect(readFileSync(path, "utf8")).toBe('{"mine":1}');
});
