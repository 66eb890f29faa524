/**
 * Tests a campaign over a queue. Even if workers are killed, each trial is reported once, with the
 * same verdict.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Campaign } from "../../src/campaign/campaign.ts";
import { findScenario } from "../../src/campaign/library.ts";
import { Schedule } from "../../src/campaign/planning/schedule.ts";
import {
  freePort,
  MortalWorkers,
  REDIS,
  type StartedRedis,
  said,
  startRedis,
} from "../../src/campaign/testing/fleet.ts";
import { connect, queueRunner } from "../../src/campaign/workers/queue.ts";
import { inlineRunner } from "../../src/campaign/workers/runners.ts";
import type { BatchRunner, TrialSummary } from "../../src/campaign/workers/task.ts";

const folder = mkdtempSync(join(tmpdir(), "fleet-"));
const children = new Set<ChildProcess>();
let redis: StartedRedis | undefined;

beforeAll(async () => {
  if (REDIS === undefined) return;
  redis = await startRedis(folder);
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  await build({
    entryPoints: [join(import.meta.dirname, "../../src/campaign/testing/far-worker.ts")],
    outfile: join(folder, "worker.mjs"),
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
    external: ["bullmq", "ioredis"],
    banner: {
      js: 'import { createRequire as makeRequire } from "node:module"; const require = makeRequire(import.meta.url);',
    },
  });
});

afterAll(async () => {
  for (const child of children) child.kill("SIGKILL");
  await redis?.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function startWorker(): Promise<ChildProcess> {
  const child = spawn(process.execPath, ["worker.mjs", redis?.url ?? ""], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  children.add(child);
  await said(child, "ready");
  return child;
}

async function campaign(
  runner: BatchRunner,
  onResults: (results: number) => void = () => {},
): Promise<string[]> {
  const trials: TrialSummary[] = [];
  const source = findScenario("healthy", folder);
  const overrides = [
    { key: "duration", value: "1s" },
    { key: "cluster.zookeeper", value: "1" },
  ];
  const scenarios = [{ name: "healthy", source, weight: 1, knownSeeds: [], overrides }];
  const schedule = new Schedule(scenarios, { from: 1, to: TRIALS }, null, { batchMs: 200 });
  const onTrial = (trial: TrialSummary) => onResults(trials.push(trial));
  const options = { scenarios, schedule, runner, budgetMs: null, bail: null, onTrial };
  const end = await new Campaign({ ...options, now: () => performance.now() }).run();
  await runner.close();
  expect(end).toMatchObject({ reason: "seeds", unfinished: [] });
  return trials.map(({ seed, verdict, fingerprint }) => `${seed} ${verdict} ${fingerprint}`).sort();
}

const TRIALS = 40;

// `npm run bench -- fleet` does the same with 10,000 trials, through the CLI.
test.skipIf(REDIS === undefined)(
  "workers that are killed lose no verdict and double none",
  async () => {
    const workers = new MortalWorkers(startWorker, { seed: "1", results: [8, 12] });
    await workers.begin(2);
    const far = await campaign(await queueRunner(redis?.url ?? ""), (results) =>
      workers.observed(results),
    );
    expect(workers.killed).toBeGreaterThanOrEqual(2);
    expect(far).toEqual(await campaign(inlineRunner()));
    // A worker that shuts down gracefully leaves no open handles.
    const [last] = await workers.survivors();
    last?.kill("SIGTERM");
    expect(await once(last as ChildProcess, "exit")).toEqual([0, null]);
  },
);

test.skipIf(REDIS === undefined)("finishes after the server loses all of its jobs", async () => {
  let own = await startRedis(folder);
  let restarting: Promise<void> | null = null;
  const worker = spawn(process.execPath, ["worker.mjs", own.url], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  children.add(worker);
  await said(worker, "ready");
  const far = await campaign(await queueRunner(own.url), (results) => {
    if (results < 8) return;
    restarting ??= (async () => {
      await own.stop();
      own = await startRedis(folder, own.port);
    })();
  });
  await restarting;
  worker.kill("SIGKILL");
  await own.stop();
  expect(restarting).not.toBeNull();
  expect(far).toEqual(await campaign(inlineRunner()));
});

test("an unreachable server is reported immediately", async () => {
  const port = await freePort();
  await expect(connect(`redis://127.0.0.1:${port}`)).rejects.toThrow(
    "no Redis or Valkey server responded",
  );
  await expect(connect("localhost:6379")).rejects.toThrow("expected an address such as redis://");
});
