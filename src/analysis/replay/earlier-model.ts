/** What the replay of a failure can show if an earlier release's model recorded it. */
import type { Dependencies } from "../../trial/applications/records.ts";
import type { FailureFile } from "./failure-file.ts";

export const OF_EARLIER_MODEL = "the file comes from an earlier model of Kafka";

export const NO_LONGER_OCCURS = {
  reason: `${OF_EARLIER_MODEL}, and its failure does not occur on today's, even with the recorded settings`,
  remedy: "Search for the failure again with trial campaign, and replace or delete the file",
} as const;

/**
 * True if the trial runs code that the user may have fixed since the recording. A file has digests of what
 * its commands read, but none of a Node module or of a change to Kafka. `now` has those of a new trial.
 */
export function mayRunOtherCode(file: FailureFile, now?: Dependencies): boolean {
  const { scenario, dependencies = {}, real, patch } = file;
  const { apps, clients } = scenario;
  const isOwnBuild = real?.includes("/") === true;
  if (isOwnBuild || (patch ?? clients?.patch) !== undefined) return true;
  const programs = [...apps, ...(clients?.module === undefined ? [] : [clients])];
  if (programs.length === 0) return false;
  if (now === undefined || programs.some(({ command }) => command === undefined)) return true;
  const digests = Object.entries(dependencies);
  return digests.length === 0 || digests.some(([name, digest]) => now[name] !== digest);
}
