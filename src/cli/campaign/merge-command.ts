/**
 * `trial merge` combines the journals of a campaign's shards, and gives the summary and exit code
 * of the whole.
 */

import { existsSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { globSync } from "tinyglobby";
import { mergeJournals } from "../../campaign/files/merge.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { Store } from "../../campaign/files/store.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { gateOf } from "../stored-code.ts";
import { type CampaignCommandOptions, campaignCommandLine } from "./campaign-command.ts";

export type MergeOptions = Pick<CampaignCommandOptions, "json" | "junit" | "report" | "verbose">;

export async function mergeCommandLine(
  journals: readonly string[],
  options: MergeOptions,
  io: Io,
): Promise<ExitCode> {
  const path = new Store(io.cwd).newJournal(new Date());
  if (path === null) throw new UsageError("store/campaigns cannot be written");
  const merged = mergeJournals(
    journals.flatMap((name) => expanded(name, io.cwd)),
    io.cwd,
    path,
    gateOf(io),
  );
  const resume = relativePath(io.cwd, path);
  return campaignCommandLine([], { ...options, resume, runs: false, merged }, io);
}

/**
 * The shells of Windows leave patterns to the program. One without a match stays, so that an error names it.
 */
function expanded(name: string, cwd: string): string[] {
  if (existsSync(resolve(cwd, name))) return [name];
  const matches = globSync(name, { cwd, absolute: isAbsolute(name), expandDirectories: false });
  return matches.length > 0 ? matches.sort() : [name];
}
