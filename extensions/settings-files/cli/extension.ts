/** Reads the files of `--config`. */
import type { CliExtension } from "../../../src/cli/extension.ts";
import type { GivenSettings, SettingsFilesRequest } from "../../../src/cli/request/extension.ts";
import { runningLibrary } from "../../../src/scenario/clients/library-overrides.ts";
import { withheldNotes } from "../../../src/scenario/real/real-settings.ts";
import { whyWithheldFromFile } from "../../../src/scenario/settings/names/withheld.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { brokersOf } from "../node-settings.ts";
import { withoutOtherPlane } from "../other-plane.ts";
import { readSource, sourcesOf } from "../sources.ts";
import { diskAt } from "./disk.ts";
import { readRolloutFile } from "./rollout-files.ts";

export const SETTINGS_FILES_CLI: CliExtension = { readSettingsFiles };

function readSettingsFiles(request: SettingsFilesRequest): GivenSettings {
  const { config, cwd, flags, hasMode, isReal, rollout } = request;
  const disk = { ...diskAt(cwd), context: { library: runningLibrary(flags) } };
  const named = sourcesOf(config, disk).map((source, i) => ({
    ...(rollout === null
      ? readSource(source, disk, false)
      : readRolloutFile(source, i + 1, disk, rollout)),
    source,
  }));
  // A migration has both control planes.
  const isDecided = rollout !== null || hasMode;
  const { kept: files, notes: leftOut } = isDecided
    ? { kept: named, notes: [] }
    : withoutOtherPlane(named);
  const properties = isReal ? files.flatMap(({ properties }) => properties) : [];
  const passed = properties
    .filter(({ setting, value }) => whyWithheldFromFile(setting, value) === null)
    .map(({ setting: _, ...override }) => override);
  const isOutdated = ({ name, key }: SettingNote): boolean =>
    key === null && properties.some((one) => one.name === name);
  return {
    overrides: [...files.flatMap(({ overrides }) => overrides), ...passed],
    notes: [
      ...leftOut,
      ...files.flatMap(({ notes }) => notes).filter((note) => !isOutdated(note)),
      ...withheldNotes(
        properties.map(({ setting, value }) => [setting, value]),
        whyWithheldFromFile,
      ),
    ],
    brokerIds: brokersOf(files.flatMap(({ pools }) => pools)).flatMap(({ id }) => id ?? []),
  };
}
