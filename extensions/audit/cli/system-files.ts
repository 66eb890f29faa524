/** Reads the files and folders of `trial explore --config` as an audit does. */
import type { SystemFilesRequest, SystemSettings } from "../../../src/cli/request/extension.ts";
import { runningLibrary } from "../../../src/scenario/clients/library-overrides.ts";
import { UnrelatedFileError } from "../../settings-files/settings-file.ts";
import { readFiles } from "../reading/files.ts";
import { statedSettings } from "../reading/stated-settings.ts";
import { auditDiskAt } from "./audit-disk.ts";

/** Throws UsageError or ScenarioError. */
export function readSystemFiles(request: SystemFilesRequest): SystemSettings | null {
  const { config, cwd, flags, hasScenario } = request;
  const disk = { ...auditDiskAt(cwd), context: { library: runningLibrary(flags) } };
  const hasFolder = config.some((path) => disk.filesIn(path) !== null);
  // Named files change a scenario as they do for a trial, so that the two agree.
  if (hasScenario && !hasFolder) return null;
  try {
    return statedSettings(readFiles(config, disk), config, flags);
  } catch (error) {
    // An audit skips some files that the other commands take, such as those of a Connect worker.
    if (error instanceof UnrelatedFileError && !hasFolder) return null;
    throw error;
  }
}
