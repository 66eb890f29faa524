/**
 * Selects the seeds that failed in earlier campaigns, so that they run first. Failures are grouped
 * by check and required faults, and the newest few of each group are selected. A seed that has
 * passed many times since is no longer selected, but its file is kept.
 */
import { appendFileSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Override } from "../scenario/overrides.ts";
import { jsonOf } from "../util/or-else.ts";

/** Maximum number of remembered seeds per scenario. */
const MOST = 50;
const OF_ONE_KIND = 3;
/** A seed is retired after passing in this many campaigns. */
const QUIET_FOR_LONG = 10;

/** Stored next to a failure file. Lists the faults that the failure needs. */
export const NEEDS_FILE = "needs.json";
const QUIET_FILE = "quiet.ndjson";

export interface Needs {
  readonly check: string;
  /** Fault kinds in the smallest trial that reproduces the failure. */
  readonly faults: readonly string[];
}

interface Known {
  readonly seed: string;
  readonly kind: string;
  readonly since: number;
}

/** Returns the seeds to run first. `root` is the store's folder. Damaged files are ignored. */
export function knownFailures(
  root: string,
  scenario: string,
  variant: string | null,
  overrides: readonly Override[],
): string[] {
  const folder = join(root, scenario);
  if (!existsSync(folder)) return [];
  const quiet = quietRuns(root, scenario, variant);
  const found: Known[] = [];
  for (const name of readdirSync(folder)) {
    const known = readKnown(join(folder, name), variant, overrides);
    if (known === null) continue;
    const held = quiet.get(known.seed)?.filter((at) => at > known.since) ?? [];
    if (held.length < QUIET_FOR_LONG) found.push(known);
  }
  found.sort((a, b) => b.since - a.since || (a.seed < b.seed ? -1 : 1));
  const seeds = new Set<string>();
  const kinds = new Map<string, number>();
  for (const { seed, kind } of found) {
    const same = kinds.get(kind) ?? 0;
    if (same >= OF_ONE_KIND || seeds.size >= MOST) continue;
    kinds.set(kind, same + 1);
    seeds.add(seed);
  }
  return [...seeds];
}

/** Records that a previously failing seed has passed. */
export function noteQuiet(
  root: string,
  scenario: string,
  seed: string,
  variant: string | null,
  at: number,
): void {
  const line = JSON.stringify({ scenario, seed, variant, at });
  appendFileSync(join(root, QUIET_FILE), `${line}\n`);
}

/** Returns the times at which each seed passed. */
function quietRuns(root: string, scenario: string, variant: string | null): Map<string, number[]> {
  const runs = new Map<string, number[]>();
  const path = join(root, QUIET_FILE);
  if (!existsSync(path)) return runs;
  for (const line of readFileSync(path, "utf8").split("\n")) {
    const run = parsed(line);
    if (run?.["scenario"] !== scenario || (run["variant"] ?? null) !== variant) continue;
    const seed = String(run["seed"]);
    runs.set(seed, [...(runs.get(seed) ?? []), Number(run["at"])]);
  }
  return runs;
}

/**
 * Returns null if the file is missing or damaged, or is for another variant, other settings or real
 * Kafka.
 */
function readKnown(
  folder: string,
  variant: string | null,
  overrides: readonly Override[],
): Known | null {
  const path = join(folder, "failure.json");
  const file = existsSync(path) ? parsed(readFileSync(path, "utf8")) : null;
  if (typeof file?.["seed"] !== "string" || (file["variant"] ?? null) !== variant) return null;
  if (file["real"] !== undefined) return null;
  const words = (list: unknown) =>
    ((list ?? []) as readonly Partial<Override>[])
      .map(({ key, value }) => `${key}=${value}`)
      .join("\n");
  if (words(file["overrides"]) !== words(overrides)) return null;
  const needsPath = join(folder, NEEDS_FILE);
  const needs = existsSync(needsPath) ? parsed(readFileSync(needsPath, "utf8")) : null;
  const [first] = (file["violations"] ?? []) as readonly { readonly check?: string }[];
  const kind = JSON.stringify([first?.check ?? file["why"] ?? null, needs?.["faults"] ?? null]);
  return { seed: file["seed"], kind, since: statSync(path).mtimeMs };
}

function parsed(text: string): { readonly [key: string]: unknown } | null {
  const value = jsonOf(text);
  return typeof value === "object" && value !== null ? { ...value } : null;
}
