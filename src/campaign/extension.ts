/** What an extension can add on the way from a file to a trial. The entry files pass in a list of these. */

import type { FailureFile } from "../analysis/replay/failure-file.ts";
import type { RealKafka } from "../cluster/backend.ts";
import type { Override } from "../scenario/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { ScenarioFile } from "../scenario/scenario-file.ts";
import type { SettingNote } from "../scenario/settings/read-settings.ts";
import type { TrialExtension } from "../trial/options.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { UsageError } from "../util/usage-error.ts";
import type { CodeOwner, NamedCode } from "./code/named-code.ts";
import type { GivenSettings, SettingsFilesRequest } from "./given-settings.ts";
import type { RunCompared } from "./results/patch-difference.ts";
import type { ScenarioSource } from "./scenario-source.ts";

/** Each method may throw UsageError or ScenarioError. */
export interface Extension extends TrialExtension, CodeOwner {
  /** Derives a scenario if the argument names something else, such as a program. */
  findScenario?(argument: string, cwd: string): ScenarioSource | null;
  /** Reads the files and folders of `--config`. */
  readSettingsFiles?(request: SettingsFilesRequest): GivenSettings;
  /** Resolves the paths in a scenario file, and builds what they name. */
  prepareFile?(file: ScenarioFile): ScenarioFile;
  /** Returns notes that apply to every seed. */
  notesOn?(file: ScenarioFile, overrides: readonly Override[]): SettingNote[];
  /** Rejects a scenario that this machine cannot run. */
  requirePlatform?(scenario: Scenario): void;
  /** Reads a scenario argument without running anything, if the extension adds kinds of them. */
  readWritten?(argument: string, cwd: string): WrittenScenario;
  /** Finds the files that a failure file refers to, and loads none. `argument` is its path from `cwd`. */
  locateFiles?(
    file: FailureFile,
    argument: string,
    cwd: string,
    warn: (line: string) => void,
  ): FailureFile;
  /** Returns the further options that repeat a stored trial, such as its external clients. */
  completeRecording?(file: FailureFile): Partial<TrialOptions>;
  /** Runs the trials that name a real Kafka. */
  readonly backend?: BackendProvider;
}

/** Supplies real Kafka to the threads that run trials. The command has already installed it. */
export interface BackendProvider {
  optionsFor(kafka: RealKafka): Promise<Partial<TrialOptions>>;
  /** Returns a function that compares each patched trial with the same trial on unpatched Kafka. */
  comparedWithUnpatched(kafka: RealKafka): Promise<RunCompared>;
  /** How many of the `wanted` trials fit in memory at once. The result is at least one. */
  clustersAtOnce(wanted: number): number;
}

/** Throws UsageError if no extension runs real Kafka. */
export function backendProviderOf(extensions: readonly Extension[]): BackendProvider {
  return extensions.find(({ backend }) => backend)?.backend ?? missingExtension("real Kafka");
}

/** Rejects what only an extension can do. */
export function missingExtension(feature: string): never {
  throw new UsageError(`${feature} needs an extension that this program does not include`);
}

/** A scenario that has not been prepared. */
export interface WrittenScenario {
  readonly file: ScenarioFile;
  /** The code that preparing it would run, apart from what its fields name. */
  readonly code: readonly NamedCode[];
}
