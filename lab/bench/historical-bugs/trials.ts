/** Runs the searches and the replays of the benchmark. Each result is kept, and is not computed again. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { timedCommand } from "../real/timed-command.ts";

export interface Failure extends Pick<FailureFile, "seed" | "violations"> {
  readonly release: string;
  readonly path: string;
}

/** Runs the command in the file's folder, unless the file already has its output. */
function outputOf(words: readonly string[], file: string): string {
  if (!existsSync(file)) {
    const { stdout, seconds } = timedCommand(words, dirname(file));
    writeFileSync(file, stdout);
    console.error(`${seconds} CPU seconds: trial ${words.join(" ")}`);
  }
  return readFileSync(file, "utf8");
}

export function search(release: string, seeds: string, out: string): Failure[] {
  const folder = resolve(out, `${release}-${seeds}`);
  const flags = ["--real", "--kafka", release, "--seeds", seeds, "--workers", "0"];
  const report = outputOf(["campaign", "kafka-search", ...flags], join(folder, "campaign.log"));
  console.log(`${release}, seeds ${seeds}: ${report.split("\n\n")[0]?.replace(/\s+/g, " ")}`);
  const store = join(folder, "store", "kafka-search");
  const failed = existsSync(store) ? readdirSync(store) : [];
  return failed
    .sort((a, b) => Number(a) - Number(b))
    .map((seed) => {
      const path = join(store, seed, "failure.json");
      return { release, seed, path, violations: JSON.parse(readFileSync(path, "utf8")).violations };
    });
}

/** Runs the same faults on another release. */
export function replayOn(
  release: string,
  { path }: Failure,
): TrialResult & { readonly headline: string } {
  const words = ["replay", path, "--kafka", release, "--variations", "0", "--json"];
  return JSON.parse(outputOf(words, join(dirname(path), `on-${release}.json`)));
}

/** Returns every event of the trial, one per line. */
export function traceOf({ path, release, seed }: Failure): string {
  const words = ["run", "kafka-search", "--real", "--kafka", release, "--seed", seed];
  return outputOf([...words, "--log", "full", "--logs", "logs"], join(dirname(path), "trace.log"));
}

/** Returns what a server such as `b1` has logged. */
export function serverLogOf(failure: Failure, server: string): string {
  traceOf(failure);
  return readFileSync(join(dirname(failure.path), "logs", server, "log.txt"), "utf8");
}
