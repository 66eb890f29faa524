/** Warns of a release or a mode that the user wrote down, but that `--real` replaces with its default. */

import type { ImpliedCluster } from "../../campaign/extension.ts";
import { findRelease } from "../../scenario/cluster/kafka-release.ts";
import { isFields } from "../../scenario/fields.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import { type SettingNote, warningNote } from "../../scenario/settings/read-settings.ts";

export function unusedReleaseNotes(
  { value, file }: ScenarioFile,
  overrides: readonly Override[],
  implied: ImpliedCluster,
): SettingNote[] {
  return Object.entries(implied).flatMap(([key, used]) => {
    const own = value[key];
    const written = [
      { value: isFields(own) ? own["version"] : own, from: file },
      ...overrides.filter((one) => one.key === key && one.isDefault !== true),
    ];
    // `--set mode` takes effect, whereas `--set kafka` may name a release that cannot run.
    if (key === "mode" && written.at(-1)?.value !== used) return [];
    const nameOf = (word: string): string => findRelease(word)?.name ?? word;
    const other = written.findLast(
      (one) => one.value !== undefined && nameOf(String(one.value)) !== used,
    );
    if (other === undefined) return [];
    const what = `${key}: ${other.value} from ${other.from ?? "--set"}`;
    return warningNote(key, `${what} is not used: --real runs ${used} unless you pass --${key}`);
  });
}
