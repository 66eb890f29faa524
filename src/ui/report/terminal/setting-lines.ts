/**
 * Lists the remarks about settings, the settings that were read under another name, and those that
 * have no effect in the simulation. None of them can change a result, so a screen has them under `--verbose`.
 */

import { isWarning } from "../../../scenario/settings/names/relevance.ts";
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import { settingRemarks } from "../../../scenario/settings/setting-requirements.ts";
import { field, items, together } from "./fields.ts";

export function settingLines(notes: readonly SettingNote[]): string[] {
  const read = new Set<string>();
  /** Settings without effect, grouped by reason. */
  const idle = new Map<string, Set<string>>();
  for (const { name, key, why = "not simulated" } of notes.filter((note) => !isWarning(note))) {
    if (key !== null) read.add(together(`${name} as ${key}`));
    else if (!idle.get(why)?.add(name)) idle.set(why, new Set([name]));
  }
  return [
    ...items("Note", settingRemarks(notes)),
    ...(read.size === 0 ? [] : [field("Read as", [...read].join(", "))]),
    ...[...idle].map(([why, names]) => field("No effect", `${[...names].join(", ")} (${why})`)),
  ];
}
