/** The one way from the files and folders of `--config` to overrides, for commands and the test API. */

import type { Override } from "../scenario/overrides.ts";
import type { SettingNote } from "../scenario/settings/read-settings.ts";
import { type Extension, missingExtension } from "./extension.ts";
import type { GivenSettings, SettingsFilesRequest } from "./given-settings.ts";

/** Returns the overrides of the files, followed by the flags. Throws UsageError or ScenarioError. */
export function readSettingsFiles(
  request: SettingsFilesRequest,
  extensions: readonly Extension[],
): GivenSettings {
  const { config, flags } = request;
  if (config.length === 0) return { overrides: flags, notes: [], brokerIds: [] };
  const reader = extensions.find((extension) => extension.readSettingsFiles);
  const files = reader?.readSettingsFiles?.(request) ?? missingExtension("--config");
  const { ambiguity } = files;
  const completed = (overrides: readonly Override[]): Override[] => [
    ...overrides.map((override) => ({ ...override, config })),
    ...flags,
  ];
  return {
    ...files,
    overrides: completed(files.overrides),
    notes: withoutSettled(files.notes, flags),
    ambiguity: ambiguity && {
      ...ambiguity,
      ways: ambiguity.ways.map((way) => ({ ...way, overrides: completed(way.overrides) })),
    },
  };
}

/** Leaves out the notes about the values that these flags state, by their path or as a broker's setting. */
export function withoutSettled(
  notes: readonly SettingNote[],
  flags: readonly Override[],
): SettingNote[] {
  const isStated = (path: string): boolean =>
    flags.some(({ key }) => path === key || path === `cluster.config.${key}`);
  return notes.filter(({ unknown, settledBy }) => {
    const keys = settledBy === undefined ? (unknown?.keys ?? []) : [settledBy];
    return keys.length === 0 || !keys.every(isStated);
  });
}
