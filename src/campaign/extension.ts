/** What an extension can add on the way from a file to a trial. The entry files pass in a list of these. */
import type { Override } from "../scenario/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { ScenarioFile } from "../scenario/scenario-file.ts";
import type { SettingNote } from "../scenario/settings/read-settings.ts";
import type { TrialExtension } from "../trial/options.ts";
import type { FailureFile } from "../trial/replay/failure-file.ts";

/** Each method may throw UsageError or ScenarioError. */
export interface Extension extends TrialExtension {
  /** Resolves the paths in a scenario file, and builds what they name. */
  prepareFile?(file: ScenarioFile): ScenarioFile;
  /** Returns notes that apply to every seed. */
  notesOn?(
    file: ScenarioFile,
    overrides: readonly Override[],
    implied: ImpliedCluster,
  ): SettingNote[];
  /** Rejects a scenario that this machine cannot run. */
  requirePlatform?(scenario: Scenario): void;
  /** Finds the files that a failure file refers to. `argument` is its path from `cwd`. */
  locateFiles?(
    file: FailureFile,
    argument: string,
    cwd: string,
    warn: (line: string) => void,
  ): FailureFile;
}

/** The values of `kafka` and `mode` that are defaults of `--real`. */
export type ImpliedCluster = { readonly kafka?: string; readonly mode?: string };
