/** Names the values that the settings files leave unknown. */
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Doubt } from "./doubts.ts";

/** One doubt for each file, and a further one if a part of it could change anything. */
export function unknownValues(notes: readonly SettingNote[], namesTopics: boolean): Doubt[] {
  const nameOf = (path: string): string => settingAt(path) + (namesTopics ? ownerOf(path) : "");
  const byFile = groupBy(
    notes.flatMap(({ unknown }) => unknown ?? []).filter(({ onlyInTrials }) => !onlyInTrials),
    ({ from = "--config" }) => from,
  );
  return [...byFile].flatMap(([file, unknowns]) => {
    const named = [...new Set(unknowns.flatMap(({ keys }) => keys.map(nameOf)))];
    const lists = [
      ...(named.length > 0 ? [named] : []),
      ...(unknowns.some(({ keys }) => keys.length === 0) ? [[]] : []),
    ];
    return lists.map((settings): Doubt => ({ kind: "unknown-values", settings, file }));
  });
}

/** `path` is one in a scenario, such as `topics[orders].config.min.insync.replicas`. */
function settingAt(path: string): string {
  if (/^topics(\[.*\]\.name)?$/.test(path)) return "the list of topics";
  return path.replace(/^(cluster|\w+\[.*\])\.config\.|^\w+\[.*\]\./, "");
}

function ownerOf(path: string): string {
  const [, topic] = /^topics\[(.*)\]\.(?!name$)/.exec(path) ?? [];
  return topic === undefined ? "" : ` of ${topic}`;
}
