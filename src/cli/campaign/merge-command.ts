/**
 * `trial merge` combines the journals of a campaign's shards, and gives the summary and exit code
 * of the whole.
 */

import { existsSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { globSync } from "tinyglobby";
import { mergeJournals } from "../../campaign/files/merge.ts";
import { Store } from "../../campaign/files/store.ts";
import type { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { warnAboutStore } from "../output.ts";
import { gateOf } from "../stored-code.ts";
import { type CampaignCommandOptions, campaignCommandLine } from "./campaign-command.ts";

export type MergeOptions = Pick<CampaignCommandOptions, "json" | "junit" | "report" | "verbose">;

export async function mergeCommandLine(
  journals: readonly string[],
  options: MergeOptions,
  io: Io,
): Promise<ExitCode> {
  const store = new Store(io.cwd);
  const names = journals.flatMap((name) => expanded(name, io.cwd));
  const merged = mergeJournals(names, io.cwd, store, gateOf(io));
  warnAboutStore(store, io);
  const resume = merged.saved ?? (names[0] as string);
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
