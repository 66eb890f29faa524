/**
 * The trial that a command is about: a failure file is whole and has its own seed; a scenario is named with
 * one. Left out: what the trial found, which commands that need it read or run for themselves.
 */
import { realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { findScenario, parseSource, readText, shippedScenarios } from "../campaign/library.ts";
import { refuseTooLarge } from "../campaign/memory.ts";
import { Store } from "../campaign/store.ts";
import type { Override } from "../scenario/overrides.ts";
import { type ResolvedScenario, resolveScenario } from "../scenario/scenario.ts";
import { recordedTrial } from "../serve/server/recorded-trial.ts";
import { type FailureFile, parseFailureFile } from "../trial/failure-file.ts";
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

/** The failure file that the argument names; null when it names a scenario. Throws UsageError. */
export function readFailureArgument(
  argument: string,
  options: NamingOptions & RealOptions,
  io: Io,
): FailureFile | null {
  if (!argument.endsWith(".json")) return null;
  for (const name of ["seed", "variant", "real"] as const) {
    if (options[name] === undefined) continue;
    throw new UsageError(`--${name}: a failure file has its own; give it with a scenario only`);
  }
  for (const name of ["set", "config"] as const) {
    if ((options[name] ?? []).length === 0) continue;
    throw new UsageError(`--${name}: a failure file is whole; give it with a scenario only`);
  }
  return parseFailureFile(readText(resolve(io.cwd, argument), argument, "failure file"), argument);
}

/** The trial of a failure file, on the code that it ran on. Throws UsageError where that cannot run. */
export async function trialOfFile(file: FailureFile, io: Io): Promise<TrialOptions> {
  const trial = recordedTrial(file);
  if (file.real === undefined) return trial;
  const { realGround } = await import("./real-ground.ts");
  return { ...trial, ...(await realGround(file.real, io)) };
}

/**
 * The trial that the argument names, as a failure file or as a scenario with a seed; `which` says of what.
 * Throws UsageError.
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
  const { realGround } = await import("./real-ground.ts");
  return { ...trial, ...(await realGround(code, io)) };
}

/**
 * The failure file that the argument names, for a search through many trials; null when it names a scenario.
 * Throws UsageError, also on a trial of Kafka's own code, which takes too long for that.
 */
export function readSearchedFailure(
  argument: string,
  options: NamingOptions,
  io: Io,
): FailureFile | null {
  const file = readFailureArgument(argument, options, io);
  if (file?.real === undefined) return file;
  throw new UsageError(
    `${argument}: ran on Kafka's own code, where this would take hours. See whether the model shows ` +
      "the same (the command without --real), and go on with its failure file",
  );
}

/**
 * What to call the scenario of a failure file, so that it runs under other seeds: the shipped one by its
 * name, another by a scenario file that this writes beside the failure's. Throws UsageError.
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

/** The scenario with its seed, which must be given; `which` says of what. Throws UsageError. */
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
