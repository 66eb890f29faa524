/**
 * `trial merge` combines the journals of a campaign's shards, and gives the summary and exit code
 * of the whole.
 */

import { mergeJournals } from "../../campaign/files/merge.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { Store } from "../../campaign/files/store.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { type CampaignCommandOptions, campaignCommandLine } from "./campaign-command.ts";

export type MergeOptions = Pick<CampaignCommandOptions, "json" | "junit" | "report" | "verbose">;

export async function mergeCommandLine(
  journals: readonly string[],
  options: MergeOptions,
  io: Io,
): Promise<ExitCode> {
  const path = new Store(io.cwd).newJournal(new Date());
  if (path === null) throw new UsageError("store/campaigns cannot be written");
  const { missing } = mergeJournals(journals, io.cwd, path);
  const resume = relativePath(io.cwd, path);
  const code = await campaignCommandLine(
    [],
    { ...options, resume, runs: false, missingShards: missing },
    io,
  );
  if (missing.length > 0) {
    io.err(
      `missing shards: ${missing.join(", ")}. To run their trials: trial campaign --resume ${resume}\n`,
    );
  }
  return code;
}
