/** Runs the trials of the client benchmarks in this process. */
import { readFileSync } from "node:fs";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { TrialResult } from "../../../src/trial/result.ts";

export type Settings = { readonly [key: string]: string };

export const WORKLOADS = ["records", "groups", "transactions"] as const;
export type Workload = (typeof WORKLOADS)[number];

export const exampleOf = (name: string): string => `examples/clients/${name}.yaml`;

/** The seeds from 1 to SEEDS, or to `count` if that variable is not set. */
export function seedsUpTo(count: number): string[] {
  return Array.from({ length: Number(process.env["SEEDS"] ?? count) }, (_, i) => String(i + 1));
}

export function resultOf(path: string, seed: string, settings: Settings): TrialResult {
  const file = parseSource({ argument: path, file: path, text: readFileSync(path, "utf8") });
  const overrides = Object.entries(settings).map(([key, value]) => ({ key, value }));
  return runTrial({ scenario: resolveScenario(file, seed, overrides), seed });
}

/** Throws if the trial is inconclusive because its driver cannot run. */
export function trialOf(path: string, seed: string, settings: Settings): TrialResult {
  const result = resultOf(path, seed, settings);
  if (result.verdict === "unknown" && result.phases.length === 0) throw new Error(`${result.why}`);
  return result;
}

export function argumentsOf({ clients, ...others }: Settings): string {
  const sets = Object.entries(others).map(([key, value]) => `--set ${key}=${value}`);
  return [`--clients ${clients}`, ...sets].join(" ");
}

export function checksOf({ violations, why }: TrialResult): string {
  return [...new Set(violations.map(({ check }) => check))].join(", ") || (why ?? "held");
}

/** Prints a line, and makes the benchmark fail unless the line reports a success. */
export function report(isMet: boolean, line: string): void {
  console.log(`${isMet ? "ok    " : "FAILED"} ${line}`);
  if (!isMet) process.exitCode = 1;
}
