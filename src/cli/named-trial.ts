/** Resolves a command's argument to a trial: either a failure file, or a scenario with a seed. */
import { realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { findScenario, parseSource, shippedScenarios } from "../campaign/library.ts";
import { refuseTooLarge } from "../campaign/memory.ts";
import { readFailureFile } from "../campaign/read-failure.ts";
import { Store } from "../campaign/store.ts";
import { realKafkaOf } from "../cluster/backend.ts";
import type { Override } from "../scenario/overrides.ts";
import { type ResolvedScenario, resolveScenario } from "../scenario/scenario.ts";
import { recordedTrial } from "../serve/server/recorded-trial.ts";
import type { FailureFile } from "../trial/failure-file.ts";
import { scenarioText } from "../trial/shrink/regression.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { UsageError } from "../util/usage-error.ts";
import { type Backend, backendFor } from "./backend.ts";
import type { Io } from "./io.ts";
import { readSeed, readVariant } from "./options.ts";
import { clusterOptionsOf, forRealCode, type RealOptions, wantedKafka } from "./real-option.ts";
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
  for (const name of ["seed", "variant", "clients", "real", "cold"] as const) {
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
  const { backend } = await backendFor(realKafkaOf(file), io);
  return { ...recordedTrial(file), ...backend };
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
  const { trial, backend } = await readScenarioOnBackend(argument, options, which, io);
  return { ...trial, ...backend };
}

/** Like `readScenarioArgument`, and sets up the real Kafka that the options ask for. */
export async function readScenarioOnBackend(
  argument: string,
  options: NamingOptions & RealOptions,
  which: string,
  io: Io,
): Promise<Backend & { readonly trial: ReturnType<typeof readScenarioArgument> }> {
  const wanted = wantedKafka(options, io);
  const settings = wanted === null ? options : forRealCode(options);
  const trial = readScenarioArgument(argument, settings, which, io);
  if (wanted !== null && trial.variant !== null) {
    throw new UsageError(
      `--variant ${trial.variant}: changes the model, so it cannot run on real Kafka`,
    );
  }
  return { trial, ...(await backendFor(wanted, io)) };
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
  const { scenario } = file;
  // A trial on real Kafka may not have recorded the settings that `--real` implied.
  const implied =
    file.real === undefined
      ? []
      : readSettingsOptions(forRealCode(clusterOptionsOf(scenario)), cwd).overrides;
  if (shippedScenarios().includes(scenario.name)) {
    const missing = implied.filter(({ key }) => !file.overrides.some((one) => one.key === key));
    return { scenario: scenario.name, overrides: [...missing, ...file.overrides] };
  }
  const path = join(dirname(realpathSync(resolve(cwd, argument))), "whole.yaml");
  if (new Store(cwd).write(path, scenarioText(scenario))) {
    return { scenario: relative(realpathSync(cwd), path), overrides: implied };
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
