/** What the reader of settings files is asked, and what it returns. */

import type { Override } from "../scenario/overrides.ts";
import type { SettingNote } from "../scenario/settings/read-settings.ts";

export interface SettingsFilesRequest {
  /** The values of `--config`. */
  readonly config: readonly string[];
  readonly cwd: string;
  /** The overrides of the other flags. */
  readonly flags: readonly Override[];
  /** False if only the files describe the cluster. */
  readonly hasScenario: boolean;
  readonly isReal?: boolean;
  readonly rollout?: RolloutRequest | null;
}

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
  readonly ambiguity?: Ambiguity | undefined;
}

/** The release and the values that the files leave open, if two readings of each bound its effect. */
export interface Ambiguity {
  /** Their paths in a scenario. */
  readonly keys: readonly string[];
  /** The first is the one that trials take. `values` names its readings, such as `acks=all`. */
  readonly ways: readonly {
    readonly values: readonly string[];
    readonly overrides: readonly Override[];
  }[];
}
