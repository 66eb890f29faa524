/** The contents of an audit's files, before they are assembled into one system. */

import type { Override } from "../../../src/scenario/overrides.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import type { SettingsFile } from "../settings-file.ts";
import type { Source } from "../sources.ts";
import type { Syntax } from "../text/syntax.ts";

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
  /** The files that have no reading of their own, but that another's depends on. */
  readonly consulted?: readonly string[];
  readonly notes: readonly SettingNote[];
}

/** Returns a reading of the same source that describes nothing. */
export function emptied({ source }: Pick<Reading, "source">): Reading {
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

/** A part of the system. `origins` has the lines of the user's files that define it. */
export interface Defined {
  readonly origins: readonly Override[];
  /** The way to add a setting to its file. */
  readonly syntax?: Syntax | undefined;
}
