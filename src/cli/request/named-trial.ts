/** Resolves a command's argument to a trial: either a failure file, or a scenario with a seed. */

import { realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { OF_EARLIER_MODEL } from "../../analysis/replay/earlier-model.ts";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { scenarioText } from "../../analysis/shrink/regression.ts";
import { withheldChecks } from "../../campaign/code/code-gate.ts";
import { codeOfScenarios } from "../../campaign/code/scenario-code.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import {
  type FailureUse,
  type OpenedFailure,
  readFailureFile,
} from "../../campaign/files/read-failure.ts";
import { recordedTrial } from "../../campaign/files/recorded-trial.ts";
import { folderName, Store } from "../../campaign/files/store.ts";
import { findScenario, shippedScenarios } from "../../campaign/library.ts";
import { sizeWarnings } from "../../campaign/memory.ts";
import type { SeededTrial, TrialRequest } from "../../campaign/trial-request.ts";
import { prepare } from "../../campaign/trial-request.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import { withPlannedLoad } from "../../scenario/planned-load.ts";
import { isFitReal } from "../../scenario/real/fit.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import { rejectIgnoredInput } from "../../scenario/settings/setting-requirements.ts";
import { whyFaultsNeedReal } from "../../trial/assemble/real-only.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runTrial } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import type { TrialName } from "../../ui/report/terminal/commands.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { readSeed } from "../options.ts";
import { gateOf, guardScenario } from "../stored-code.ts";
import { type Backend, backendFor } from "./backend.ts";
import { announceIfLarge } from "./large-trial.ts";
import { clusterOptionsOf, forRealCode, realOverrides } from "./real-option.ts";
import {
  forScenarios,
  type RequestFlags,
  type RequestOptions,
  readRequest,
} from "./request-options.ts";
import { flagOverrides } from "./settings-option.ts";

export interface NamingOptions extends RequestOptions {
  readonly seed?: string;
}

/**
 * Reads the failure file that the argument names, or returns null if it names a scenario. Throws
 * UsageError.
 */
export function readFailureArgument(
  argument: string,
  options: NamingOptions,
  io: Io,
  use: FailureUse = {},
): OpenedFailure | null {
  if (!argument.endsWith(".json")) return null;
  rejectScenarioFlags(options);
  const file = readFailureFile(argument, io.cwd, gateOf(io), use);
  if (file.real === undefined) announceIfLarge(file.scenario, io);
  if (file.isOfEarlierModel)
    io.err(`note: ${argument}: ${OF_EARLIER_MODEL}, so its trial may go differently now\n`);
  printUntested(file.untested?.map(({ reason }) => reason) ?? file.warnings ?? [], io);
  return file;
}

/** For a command that was given only failure files. Throws UsageError. */
export function rejectScenarioFlags(options: NamingOptions): void {
  for (const name of ["seed", "variant", "clients", "real", "cold", "kafka", "mode"] as const) {
    if (options[name] === undefined) continue;
    throw new UsageError(
      `--${name}: only applies to a scenario; a failure file already specifies it`,
    );
  }
  for (const name of ["set", "config"] as const) {
    if ((options[name] ?? []).length === 0) continue;
    throw new UsageError(`--${name}: only applies to a scenario; a failure file cannot be changed`);
  }
}

/**
 * Returns a failure file's trial, on its original backend. Throws UsageError if that is
 * unavailable.
 */
export async function trialOfFile(file: OpenedFailure, io: Io): Promise<TrialOptions> {
  const { backend } = await backendFor(realKafkaOf(file), io);
  const trial = { ...recordedTrial(file, io.extensions), ...backend };
  if (file.withheld === undefined) return trial;
  return { ...trial, extensions: [...(trial.extensions ?? []), withheldChecks(file.withheld)] };
}

export interface NamedTrial extends Backend {
  readonly trial: SeededTrial & Backend["backend"];
  readonly request: TrialRequest & RequestFlags;
  readonly file: ScenarioFile;
  /** Identifies the trial in the commands that are printed. */
  readonly name: TrialName;
}

/** Prepares one seed of a request, and then sets up its backend. See `backendFor` for `logs`. */
export async function trialOfRequest(
  request: TrialRequest & RequestFlags,
  seed: string,
  io: Io,
  logs: string | null = null,
): Promise<NamedTrial> {
  const { file, trialFor } = prepare({ ...request, extensions: io.extensions });
  const trial = trialFor(seed);
  rejectIgnoredInput([trial.scenario]);
  const isReal = request.overrides.some(isFitReal);
  const planned = withPlannedLoad(trial.scenario);
  if (request.kafka === null) announceIfLarge(planned, io);
  printWarnings(sizeWarnings(planned, undefined, isReal), io);
  const { backend, kafka } = await backendFor(request.kafka, io, logs);
  const overrides = [...request.given, ...realOverrides(kafka)];
  const name = {
    scenario: request.source.argument,
    seed,
    variant: trial.variant,
    overrides,
    ...((trial.scenario.scenario.rollout || whyFaultsNeedReal(trial.scenario.scenario)) && {
      needsReal: true,
    }),
  };
  return { trial: { ...trial, ...backend }, request, file, name, backend, kafka };
}

/** `which` completes the error message for a missing seed. Throws UsageError. */
export async function readScenarioArgument(
  argument: string,
  options: NamingOptions,
  which: string,
  io: Io,
): Promise<NamedTrial> {
  guardScenario(argument, io);
  const source = findScenario(argument, io.cwd, io.extensions);
  const flags = readRequest(options, io, [source]);
  const request = { ...forScenarios(flags, [source], options, io), source };
  if (options.seed === undefined) {
    throw new UsageError(`--seed: a scenario needs the seed ${which}, as in --seed 42`);
  }
  return trialOfRequest(request, readSeed(options.seed).seed, io);
}

/** The default name of a trial's report or trace, without its ending. */
export function trialFileName({ scenario, seed, variant }: TrialOptions): string {
  return `${scenario.scenario.name}-${folderName(seed, variantName(variant))}`;
}

/** For a command that decides no result. */
export function printUntested(reasons: readonly string[], io: Io): void {
  for (const reason of reasons) io.err(`untested: ${reason}\n`);
}

export function printWarnings(warnings: readonly string[], io: Io): void {
  for (const warning of warnings) io.err(`warning: ${warning}\n`);
}

/** For a command that shows no result screen. Only a whole run shows which faults never fired. */
export function runAndWarn(trial: TrialOptions, io: Io): TrialResult {
  const result = runTrial(trial);
  // These commands decide no result, so nothing else would name the untested requirements.
  const untested = result.requirements.filter((requirement) => requirement.state === "untested");
  printUntested(
    untested.map(({ reason }) => reason),
    io,
  );
  printWarnings(result.warnings, io);
  return result;
}

interface ScenarioOfFailure {
  readonly scenario: string;
  readonly overrides: readonly Override[];
}

/**
 * Returns a scenario argument for running a failure's scenario with other seeds. If the scenario is
 * not shipped, it is written next to the failure file. Throws UsageError or CodeWithheld.
 */
export function scenarioOfFailure(file: FailureFile, argument: string, io: Io): ScenarioOfFailure {
  const found = findOrWriteScenario(file, argument, io.cwd);
  // The recorded overrides may name other code than the recorded scenario does.
  const gate = gateOf(io);
  const use = { ...realKafkaOf(file), variant: file.variant, overrides: found.overrides };
  const code = codeOfScenarios(found.scenario, io.cwd, use, gate.extensions);
  gate.require(argument, code, "no trial was run");
  return found;
}

function findOrWriteScenario(file: FailureFile, argument: string, cwd: string): ScenarioOfFailure {
  const { scenario } = file;
  // A trial on real Kafka may not have recorded the settings that `--real` implied.
  const implied =
    file.real === undefined ? [] : flagOverrides(forRealCode(clusterOptionsOf(scenario)));
  if (shippedScenarios().includes(scenario.name)) {
    const missing = implied.filter(({ key }) => !file.overrides.some((one) => one.key === key));
    return { scenario: scenario.name, overrides: [...missing, ...file.overrides] };
  }
  const path = join(dirname(realpathSync(resolve(cwd, argument))), `${file.fingerprint}.yaml`);
  const written = new Store(cwd).writeScenario(path, () => scenarioText(scenario));
  if (written !== null)
    return { scenario: relativePath(realpathSync(cwd), written), overrides: implied };
  throw new UsageError(`${argument}: its scenario cannot be written to ${path}`);
}
