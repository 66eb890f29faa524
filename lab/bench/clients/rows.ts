/** Keeps one JSON line per trial of the search, so that an interrupted search goes on where it stopped. */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Outcome } from "../../../src/trial/outcome/outcome.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { argumentsOf, checksOf, resultOf, type Settings } from "./trials.ts";

export const ROWS = process.env["ROWS"] ?? "node_modules/.cache/client-search.ndjson";

export const COUNTS = [
  "acknowledged",
  "lost",
  "duplicated",
  "outOfOrder",
  "skipped",
  "reprocessed",
] as const satisfies readonly (keyof Outcome)[];

export interface Trial {
  readonly path: string;
  readonly seed: string;
  readonly settings: Settings;
}

export interface Row extends Trial, Pick<TrialResult, "verdict" | "fingerprint"> {
  /** The violated checks, or why the trial is inconclusive. */
  readonly checks: string;
  readonly counts: Pick<Outcome, (typeof COUNTS)[number]>;
}

export function commandOf({ path, seed, settings }: Trial): string {
  return `${TRIAL_COMMAND} run ${path} --seed ${seed} ${argumentsOf(settings)}`;
}

export function rowOf({ path, seed, settings }: Trial): Row {
  const result = resultOf(path, seed, settings);
  const { verdict, fingerprint, outcome } = result;
  const counts = Object.fromEntries(COUNTS.map((name) => [name, outcome[name]])) as Row["counts"];
  return { path, seed, settings, verdict, checks: checksOf(result), fingerprint, counts };
}

/** Returns the latest row of each command. A line that a kill has cut short is left out. */
export function readRows(): Map<string, Row> {
  const lines = existsSync(ROWS) ? readFileSync(ROWS, "utf8").split("\n") : [];
  const rows = lines.filter((line) => line.endsWith("}}")).map((line) => JSON.parse(line) as Row);
  return new Map(rows.map((row) => [commandOf(row), row]));
}

export function appendRow(row: Row): void {
  mkdirSync(dirname(ROWS), { recursive: true });
  appendFileSync(ROWS, `${JSON.stringify(row)}\n`);
}
