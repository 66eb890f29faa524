/** Which settings were read under other names, and which change nothing in the simulation. */
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import { field, together } from "./fields.ts";

export function settingLines(notes: readonly SettingNote[]): string[] {
  const read = new Set<string>();
  /** What has no effect, by the reason. */
  const idle = new Map<string, Set<string>>();
  for (const { name, key, why = "not simulated" } of notes) {
    if (key !== null) read.add(together(`${name} as ${key}`));
    else if (!idle.get(why)?.add(name)) idle.set(why, new Set([name]));
  }
  return [
    ...(read.size === 0 ? [] : [field("read", [...read].join(", "))]),
    ...[...idle].map(([why, names]) => field("no effect", `${[...names].join(", ")} (${why})`)),
  ];
}
