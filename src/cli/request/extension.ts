/** What an extension can add on the way from flags to a trial. */

import type { Extension } from "../../campaign/extension.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import type { ChangedCode } from "../../cluster/real-evidence.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { OutputFiles } from "../output-files.ts";
import type { Terminal } from "../terminal.ts";

export interface RequestExtension extends Extension {
  /** Reads the files of `--config`. Throws UsageError or ScenarioError. */
  readSettingsFiles?(request: SettingsFilesRequest): GivenSettings;
  /**
   * Reads the files and folders of `--config` as one system, in which each topic and each client has settings
   * of its own. Returns null if `readSettingsFiles` should read them. Throws UsageError or ScenarioError.
   */
  readSystemFiles?(request: SystemFilesRequest): Promise<SystemSettings | null>;
  /**
   * Installs real Kafka. `logs` is a folder for keeping the servers' files. Throws UsageError that names any
   * missing tools.
   */
  installBackend?(
    wanted: RealKafka,
    terminal: Pick<Terminal, "err" | "terminal"> & { readonly outputs: OutputFiles },
    logs: string | null,
  ): Promise<Backend>;
}

export interface SettingsFilesRequest {
  /** The values of `--config`. */
  readonly config: readonly string[];
  readonly cwd: string;
  /** The overrides of the other flags. */
  readonly flags: readonly Override[];
  /** True if `--mode` selects the control plane. */
  readonly hasMode: boolean;
  readonly isReal: boolean;
  readonly rollout: RolloutRequest | null;
}

export interface SystemFilesRequest extends Pick<SettingsFilesRequest, "config" | "cwd" | "flags"> {
  /** True if the files change a scenario, instead of standing for one. */
  readonly hasScenario: boolean;
}

export type SystemSettings = Pick<GivenSettings, "overrides" | "notes">;

export interface RolloutRequest {
  readonly isMigration: boolean;
  /** The values of `--set`, which replace those in a file. */
  readonly sets: readonly Override[];
}

export interface GivenSettings {
  /** Values from files come first, so that the command line takes precedence. */
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  /** The broker ids that the files specify. */
  readonly brokerIds: readonly number[];
}

/** The cluster that a command's trials run on. */
export interface Backend {
  /** The trial options that select the cluster. They are empty for the model. */
  readonly backend: Pick<TrialOptions, "cluster" | "startDate" | "extensions">;
  /** Null for the model. Its JVMs start cold if they cannot start warm on this machine. */
  readonly kafka: RealKafka | null;
  /** Absent without a patch or a base. */
  readonly changedCode?: ChangedCode | undefined;
}
