/** The contents of an audit's files, before they are assembled into one system. */
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import type { SettingsFile } from "../../settings-files/settings-file.ts";
import type { Source } from "../../settings-files/sources.ts";

export const NO_SETTINGS = "no Kafka settings";
export const UNRELATED_PATCH = "a patch for Kustomize that is not about Kafka";

/** The part of the system that one source describes. */
export interface Reading extends SettingsFile {
  readonly source: Source;
  /** The channel or binding, if this is one of several clients in its source. */
  readonly channel?: string | undefined;
}

export interface Skipped {
  readonly file: string;
  readonly reason: string;
}

export interface Readings {
  readonly readings: readonly Reading[];
  readonly skipped: readonly Skipped[];
  readonly notes: readonly SettingNote[];
}

/** Returns a reading of the same source that describes nothing. */
export function emptied({ source }: Reading): Reading {
  return {
    source,
    overrides: [],
    notes: [],
    properties: [],
    deployment: {},
    pools: [],
    nodeOrigins: [],
    library: undefined,
    assignments: new Map(),
    syntax: {},
  };
}
