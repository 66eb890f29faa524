/** Reads the files and folders of `--config`. */
import type { Extension } from "../../../src/campaign/extension.ts";
import type { GivenSettings, SettingsFilesRequest } from "../../../src/campaign/given-settings.ts";
import { runningLibrary } from "../../../src/scenario/clients/library-overrides.ts";
import { withheldNotes } from "../../../src/scenario/real/real-settings.ts";
import { whyWithheldFromFile } from "../../../src/scenario/settings/names/withheld.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { brokersOf } from "../node-settings.ts";
import type { SettingsFile } from "../settings-file.ts";
import { sourcesOf } from "../sources.ts";
import { readFiles } from "../system/files.ts";
import { type StatedSettings, statedSettings } from "../system/stated-settings.ts";
import { requireUse } from "../system/unused.ts";
import { diskAt } from "./disk.ts";
import { readRolloutFile } from "./rollout-files.ts";

export const SETTINGS_FILES_CLI: Extension = { readSettingsFiles };

function readSettingsFiles(request: SettingsFilesRequest): GivenSettings {
  const { config, cwd, flags, rollout } = request;
  const disk = { ...diskAt(cwd), context: { library: runningLibrary(flags) } };
  if (!rollout) {
    const files = readFiles(config, disk, { strict: config, flags });
    requireUse(config, files, request.isReal);
    return completed(statedSettings(files, request), files.readings, request);
  }
  // A rollout edits each server's file, and a migration has both control planes.
  const files = sourcesOf(config, disk).map((source, i) =>
    readRolloutFile(source, i + 1, disk, rollout),
  );
  const overrides = files.flatMap((file) => file.overrides);
  return completed({ overrides, notes: files.flatMap(({ notes }) => notes) }, files, request);
}

/** Adds the brokers' IDs, and for real Kafka the settings that the model lacks. */
function completed(
  settings: StatedSettings,
  files: readonly SettingsFile[],
  { isReal }: SettingsFilesRequest,
): GivenSettings {
  const properties = isReal ? files.flatMap(({ properties }) => properties) : [];
  const passed = properties
    .filter(({ setting, value }) => whyWithheldFromFile(setting, value) === null)
    .map(({ setting: _, ...override }) => override);
  const isOutdated = ({ name, key }: SettingNote): boolean =>
    key === null && properties.some((one) => one.name === name);
  return {
    ...settings,
    overrides: [...settings.overrides, ...passed],
    notes: [
      ...settings.notes.filter((note) => !isOutdated(note)),
      ...withheldNotes(
        properties.map(({ setting, value }) => [setting, value]),
        whyWithheldFromFile,
      ),
    ],
    brokerIds: brokersOf(files.flatMap(({ pools }) => pools)).flatMap(({ id }) => id ?? []),
  };
}
