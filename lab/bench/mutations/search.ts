/** Runs `kafka-search` on real Kafka with the built command, and reads its journal. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ChangedCode } from "../../../src/cluster/real-evidence.ts";
import { RELEASE } from "./mutations.ts";

export interface SearchedTrial {
  readonly seed: string;
  readonly verdict: string;
  readonly violations?: readonly { readonly check: string; readonly observed: string }[];
  readonly executed?: { readonly probes: readonly number[] };
}

export interface Search {
  readonly code: ChangedCode;
  readonly trials: readonly SearchedTrial[];
}

const INCONCLUSIVE = 2;

/** The store in `cwd` must be empty. A campaign in which the change never ran is inconclusive, but no error. */
export function search(flags: readonly string[], cwd: string): Search {
  mkdirSync(cwd, { recursive: true });
  const args = ["campaign", "kafka-search", "--real", "--kafka", RELEASE, "--verdict-only"];
  const command = [resolve("bin/trial.js"), ...args, ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd,
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === null || status > INCONCLUSIVE)
    throw new Error(`the campaign failed:\n${stdout}${stderr}`);
  const journals = join(cwd, "store", "campaigns");
  const [header, ...lines] = readdirSync(journals)
    .flatMap((name) => readFileSync(join(journals, name), "utf8").trim().split("\n"))
    .map((line) => JSON.parse(line));
  return { code: header.changedCode, trials: lines.filter(({ kind }) => kind === "trial") };
}

/** Searches with the classes in `cwd`/classes, and returns the first violated trial, if any. */
export function firstViolated(
  cwd: string,
  { seeds, workers }: { readonly seeds: string; readonly workers: string },
): SearchedTrial | undefined {
  const flags = ["--patch", "classes", "--seeds", seeds, "--bail", "1", "--workers", workers];
  return search(flags, cwd).trials.find(({ verdict }) => verdict === "violated");
}
