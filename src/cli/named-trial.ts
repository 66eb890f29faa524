/** Resolves a command's argument to a trial: either a failure file, or a scenario with a seed. */
import { realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { findScenario, parseSource, shippedScenarios } from "../campaign/library.ts";
import { refuseTooLarge } from "../campaign/memory.ts";
import { readFailureFile } from "../campaign/read-failure.ts";
import { Store } from "../campaign/store.ts";
import type { Override } from "../scenario/overrides.ts";
import { type ResolvedScenario, resolveScenario } from "../scenario/scenario.ts";
import { recordedTrial } from "../serve/server/recorded-trial.ts";
import type { FailureFile } from "../trial/failure-file.ts";
import { scenarioText } from "../trial/shrink/regression.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";
import { readSeed, readVariant } from "./options.ts";
import { forRealCode, type RealOptions, realCode } from "./real-option.ts";
import { readSettingsOptions, type SettingsOptions } from "./settings-option.ts";

export interface NamingOptions extends SettingsOptions {
  readonly seed?: string;
  readonly variant?: string;
}

/**
 * Reads the failure file that the argument names, or returns null if it names a scenario. Throws
 * UsageError.
 */
export function readFailureArgument(
  argument: string,
  options: NamingOptions & RealOptions,
  io: Io,
): FailureFile | null {
  if (!argument.endsWith(".json")) return null;
  for (const name of ["seed", "variant", "real"] as const) {
    if (options[name] === undefined) continue;
    throw new UsageError(
      `--${name}: only applies to a scenario; a failure file already specifies it`,
    );
  }
  for (const name of ["set", "config"] as const) {
    if ((options[name] ?? []).length === 0) continue;
    throw new UsageError(`--${name}: only applies to a scenario; a failure file cannot be changed`);
  }
  return readFailureFile(argument, io.cwd);
}

/**
 * Returns a failure file's trial, on its original backend. Throws UsageError if that is
 * unavailable.
 */
export async function trialOfFile(file: FailureFile, io: Io): Promise<TrialOptions> {
  const trial = recordedTrial(file);
  if (file.real === undefined) return trial;
  const { realBackend } = await import("./real-setup.ts");
  return { ...trial, ...(await realBackend(file.real, io)) };
}

/**
 * Returns the trial that the argument names. `which` completes the error message for a missing
 * seed. Throws UsageError.
 */
export async function readTrialArgument(
  argument: string,
  options: NamingOptions & RealOptions,
  which: string,
  io: Io,
): Promise<TrialOptions> {
  const file = readFailureArgument(argument, options, io);
  if (file !== null) return trialOfFile(file, io);
  const code = realCode(options, io);
  if (code === null) return readScenarioArgument(argument, options, which, io);
  const trial = readScenarioArgument(argument, forRealCode(options), which, io);
  const { realBackend } = await import("./real-setup.ts");
  return { ...trial, ...(await realBackend(code, io)) };
}

/**
 * Like `readFailureArgument`, for commands that run many trials. Throws UsageError for a failure on
 * real Kafka, which is too slow for them.
 */
export function readSearchedFailure(
  argument: string,
  options: NamingOptions,
  io: Io,
): FailureFile | null {
  const file = readFailureArgument(argument, options, io);
  if (file?.real === undefined) return file;
  throw new UsageError(
    `${argument}: this trial ran on real Kafka, where this command would take hours. If the model ` +
      "fails the same way (run without --real), use its failure file instead",
  );
}

/**
 * Returns a scenario argument for running a failure's scenario with other seeds. If the scenario is
 * not shipped, it is written next to the failure file. Throws UsageError.
 */
export function scenarioOfFailure(
  file: FailureFile,
  argument: string,
  { cwd }: Pick<Io, "cwd">,
): { readonly scenario: string; readonly overrides: readonly Override[] } {
  const { scenario, overrides } = file;
  if (shippedScenarios().includes(scenario.name)) return { scenario: scenario.name, overrides };
  const path = join(dirname(realpathSync(resolve(cwd, argument))), "whole.yaml");
  if (new Store(cwd).write(path, scenarioText(scenario))) {
    return { scenario: relative(realpathSync(cwd), path), overrides: [] };
  }
  throw new UsageError(`${argument}: its scenario cannot be written to ${path}`);
}

/**
 * Resolves a scenario with its required seed. `which` completes the error message for a missing
 * seed. Throws UsageError.
 */
export function readScenarioArgument(
  argument: string,
  options: NamingOptions,
  which: string,
  io: Io,
): {
  readonly scenario: ResolvedScenario;
  readonly seed: string;
  readonly variant: ReturnType<typeof readVariant>;
} {
  const source = findScenario(argument, io.cwd);
  if (options.seed === undefined) {
    throw new UsageError(`--seed: a scenario needs the seed ${which}, as in --seed 42`);
  }
  const { seed } = readSeed(options.seed);
  const variant = readVariant(options.variant);
  const { overrides } = readSettingsOptions(options, io.cwd);
  const scenario = resolveScenario(parseSource(source), seed, overrides, [], variant);
  refuseTooLarge(scenario.scenario, source.file);
  return { scenario, seed, variant };
}
