/** Finds the files and folders of `--config` that describe only parts that the scenario lacks. */

import { missingPart, type Override, settled } from "../overrides.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { mistake, type SettingNote, warningNote } from "../settings/read-settings.ts";

const NAMED_PARTS = 3;

/** True if `file` is the path that the user named, or lies in that folder. */
export function isWithin(file: string, named: string): boolean {
  const partsOf = (path: string): string[] =>
    path.split(/[/\\]/).filter((part) => part !== "" && part !== ".");
  const own = partsOf(file);
  return partsOf(named).every((part, i) => part === own[i]);
}

export function unusedFiles(
  scenario: ParsedScenario,
  overrides: readonly Override[],
): SettingNote[] {
  const stated = overrides.filter(({ isDefault }) => !isDefault);
  const named = stated.find(({ config }) => config !== undefined)?.config ?? [];
  return named.flatMap((path) => {
    const missing = new Set<string>();
    for (const override of stated) {
      if (override.from === undefined || !isWithin(override.from, path)) continue;
      const part = missingPart(scenario, settled(override).path);
      if (part === null) return [];
      missing.add(part);
    }
    if (missing.size === 0) return [];
    const more = missing.size > NAMED_PARTS ? ` or ${missing.size - NAMED_PARTS} more` : "";
    const parts = [...missing].slice(0, NAMED_PARTS).join(" or ") + more;
    const text = `nothing in ${path} applies, because the scenario has no ${parts}`;
    const remedy = `Remove --config ${path}, or use a scenario of your own that has what it describes`;
    return warningNote("scenario", text, mistake(remedy));
  });
}
