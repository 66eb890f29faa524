/** Tests that a freshly built worker gives the same results as the main thread. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findScenario } from "../../src/campaign/library.ts";
import { inlineRunner, workerRunner } from "../../src/campaign/workers/runners.ts";
import type { Batch, BatchRunner } from "../../src/campaign/workers/task.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-worker-"));
let runner: BatchRunner;

beforeAll(async () => {
  const outfile = join(folder, "worker.mjs");
  await build({
    entryPoints: [new URL("../../entries/worker.ts", import.meta.url).pathname],
    outfile,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
    logLevel: "error",
    banner: {
      js: 'import { createRequire as makeRequire } from "node:module"; const require = makeRequire(import.meta.url);',
    },
  });
  runner = await workerRunner(2, outfile);
});
afterAll(async () => {
  await runner.close();
  rmSync(folder, { recursive: true, force: true });
});

function batch(scenario: string, seeds: readonly string[], text?: string): Batch {
  const source = findScenario(scenario, folder);
  return {
    scenario: 0,
    source: text === undefined ? source : { ...source, file: "bad.yaml", text },
    variant: null,
    seeds: seeds.map((seed) => ({ seed, verify: false, known: false })),
  };
}

describe("worker threads", () => {
  test("fingerprints, verdicts and goals match those of the main thread", async () => {
    for (const scenario of ["leader-crash", "swarm"]) {
      const seeds = [...soakOnly("1", "2"), "some text"];
      const there = await runner.run(batch(scenario, seeds));
      const here = await inlineRunner().run(batch(scenario, seeds));
      const facts = (trials: typeof here) =>
        trials.map(({ seed, fingerprint, verdict, goals, events }) => ({
          seed,
          fingerprint,
          verdict,
          goals,
          events,
        }));
      expect(facts(there)).toEqual(facts(here));
    }
  });

  test("an invalid file is reported as an error with its location", async () => {
    const bad = "name: bad\ndescription: x\ntopics:\n  - name: orders\n    replicationFactor: 4";
    await expect(runner.run(batch("healthy", ["1"], bad))).rejects.toThrow(
      "bad.yaml:5: topics[0].replicationFactor: replication factor 4 exceeds the number of brokers (3)",
    );
  });
});
