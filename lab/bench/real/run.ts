/**
 * Benchmarks a trial on the model, on cold JVMs and on the warm image. Run `npm run build`, then
 * `npm run bench -- real`, which takes about two minutes.
 *
 * Each is a campaign of `leader-crash` (12 s, one controller, Kafka 4.4) with one worker. The figure is
 * the CPU time of one more trial: that of the whole process tree between two journal entries, after the
 * first trials have warmed up Node. Peak memory is sampled, and counts shared pages once.
 *
 * `npm run bench -- real --baseline FOLDER` adds the warm JVMs of another built checkout, `--patch CLASSES` adds
 * a patched Kafka, and `--only warm` selects among the other rows.
 * `npm run bench -- real --repeatable` runs the checks in repeatable.ts instead.
 */
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type CampaignOptions, RunningCampaign } from "./campaign.ts";
import { cpuSecondsOf, megabytesOf } from "./process-tree.ts";
import { checkRepeatable } from "./repeatable.ts";

const POLL_MS = 25;
const POLLS_PER_MEMORY_SAMPLE = 20;

interface Row extends Pick<CampaignOptions, "checkout" | "flags"> {
  readonly name: string;
  /** How many trials are left out, and how many are then measured. */
  readonly skipped: number;
  readonly measured: number;
}

interface Cost {
  readonly seconds: number;
  readonly peak: number;
}

/** Yields after each trial, and keeps the campaign stopped meanwhile. */
async function* measure(row: Row): AsyncGenerator<void, Cost | undefined> {
  const { name, skipped, measured, flags } = row;
  // Spare seeds keep the process alive for the last sample.
  const seeds = 2 * (skipped + measured);
  const campaign = new RunningCampaign({ ...row, seeds, flags: [...flags, "--workers", "1"] });
  const pid = campaign.child.pid as number;
  let first: { readonly trials: number; readonly cpu: number } | null = null;
  let peak = 0;
  let seen = 0;
  try {
    for (let polls = 0; campaign.isRunning; polls++) {
      const trials = campaign.trials();
      if (trials.some(({ verdict }) => verdict !== "held"))
        throw new Error(`${name}: a trial failed`);
      if (trials.length >= skipped) first ??= { trials: trials.length, cpu: cpuSecondsOf(pid) };
      if (first !== null && trials.length >= first.trials + measured) {
        if (name === "warm" && campaign.jvmStart !== "warm") throw new Error("there is no image");
        const recent = trials.slice(first.trials);
        const runs = recent.length + recent.filter((one) => one.secondFingerprint).length;
        return { seconds: (cpuSecondsOf(pid) - first.cpu) / runs, peak };
      }
      if (first !== null && polls % POLLS_PER_MEMORY_SAMPLE === 0)
        peak = Math.max(peak, megabytesOf(pid));
      if (trials.length > seen) {
        seen = trials.length;
        campaign.child.kill("SIGSTOP");
        yield;
        campaign.child.kill("SIGCONT");
      }
      await setTimeout(POLL_MS);
    }
    throw new Error(`${name}: the campaign ended early`);
  } finally {
    campaign.close();
  }
}

/** The rows take turns, so that a change in the host's load affects them alike. */
async function measureAll(rows: readonly Row[]): Promise<Cost[]> {
  const runs = rows.map(measure);
  const costs: (Cost | undefined)[] = rows.map(() => undefined);
  try {
    while (costs.includes(undefined)) {
      for (const [i, run] of runs.entries()) costs[i] ??= (await run.next()).value ?? undefined;
    }
    return costs as Cost[];
  } finally {
    for (const run of runs) await run.return(undefined);
  }
}

interface Options {
  readonly baseline?: string;
  readonly patch?: string;
  readonly only?: readonly string[];
}

async function benchmark({ baseline, patch, only }: Options): Promise<void> {
  const warm = { flags: ["--real", "--kafka", "4.4"], skipped: 8, measured: 12 };
  const patched = patch && {
    ...warm,
    flags: ["--real", "--kafka", "4.4", "--patch", resolve(patch)],
  };
  const rows: Row[] = [
    ...(baseline === undefined ? [] : [{ name: "baseline", checkout: baseline, ...warm }]),
    { name: "warm", ...warm },
    ...(patched ? [{ name: "patched", ...patched }] : []),
    { name: "cold", flags: ["--real", "--kafka", "4.4", "--cold"], skipped: 1, measured: 1 },
    { name: "model", flags: ["--kafka", "4.4", "--mode", "kraft"], skipped: 40, measured: 80 },
  ].filter(({ name }) => ["baseline", "patched"].includes(name) || (only?.includes(name) ?? true));
  const costs = await measureAll(rows);
  console.log("          CPU s per trial   ratio   peak MB");
  let reference: number | null = null;
  for (const [i, row] of rows.entries()) {
    const { seconds, peak } = costs[i] as Cost;
    reference ??= seconds;
    const columns = [seconds.toFixed(2).padStart(15), (seconds / reference).toFixed(3).padStart(7)];
    console.log([row.name.padEnd(9), ...columns, peak.toFixed(0).padStart(9)].join(" "));
  }
}

const { values } = parseArgs({
  options: {
    baseline: { type: "string" },
    patch: { type: "string" },
    only: { type: "string", multiple: true },
    repeatable: { type: "boolean" },
  },
});
if (values.repeatable === true) process.exitCode = (await checkRepeatable()) ? 0 : 1;
else await benchmark(values);
