/** Lists the exceptions that a story also reproduces on real Kafka, and on which versions. */

import { optionsOf, VERSIONS } from "../../stories/versions.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import type { AllCompared } from "./compared.ts";

/** Maps exhibit files to stories. */
export const STORIES: { readonly [file: string]: string } = {
  "C-1a": "20-acks-0-and-fsync",
  "C-1c": "08-kip-903",
  "C-1d": "42-restart-unnoticed",
  "C-1d-isr": "42-restart-unnoticed",
  "C-1d-log-matching": "42-restart-unnoticed",
  "C-1h": "24-unnoticed-deposition",
  "C-1h-kraft": "57-missed-deposition",
  "C-2": "43-missing-replicas",
  "C-4": "15-acks-1",
  "C-4-orderly": "44-who-notices",
  "C-5": "20-acks-0-and-fsync",
  "C-8": "10-unclean-election",
  "C-8-rewritten": "10-unclean-election",
  "C-9": "09-last-replica-standing",
  "C-10": "43-missing-replicas",
  "C-10-offline": "09-last-replica-standing",
  "C-14": "43-missing-replicas",
  "C-15": "43-missing-replicas",
  "C-15-until-3.6": "16-min-insync-replicas",
  "C-16": "02-kip-101-loss",
  "C-17": "03-kip-101-divergence",
  "C-18": "04-kip-279",
  "C-19": "11-zombie-leader",
  "C-20": "05-kip-320",
  "C-21": "01-high-watermark",
  "C-21-follower": "09-last-replica-standing",
  "C-24": "18-retries-reorder",
  "C-25": "12-zombie-controller",
  "C-26": "44-who-notices",
  "C-27": "19-controller-and-zookeeper-outage",
  "C-28": "09-last-replica-standing",
  "C-29": "44-who-notices",
  "C-30": "11-zombie-leader",
  "C-31": "44-who-notices",
  "C-32": "09-last-replica-standing",
  "C-33": "48-joins-with-less",
  "C-35": "43-missing-replicas",
  "C-36": "11-zombie-leader",
  "C-37": "17-idempotence",
  "C-38": "45-producer-state-lost",
  "C-42": "11-zombie-leader",
  "C-43": "23-compaction",
  "C-44": "23-compaction",
  "C-46": "10-unclean-election",
  "C-48": "31-poll-interval",
  "C-49": "54-offsets-expired",
  "C-49-retention": "46-what-a-group-misses",
  "C-50": "47-commits-and-work",
  "C-51": "47-commits-and-work",
  "C-52": "32-static-member",
  "C-53": "46-what-a-group-misses",
  "C-54": "46-what-a-group-misses",
  "C-56": "51-late-markers",
  "C-58": "49-hanging-transaction",
  "C-59": "50-late-record",
  "K-14": "55-quorum",
  "K-20": "59-proposal-forgotten",
  "K-31-rebuilt": "67-former-replica-eligible",
  "K-31-moved": "66-eligible-though-removed",
  "K-36": "77-follower-without-broker-epoch",
};

/** For exceptions limited to some versions, a substring of those versions' names. */
const ONLY: { readonly [file: string]: string } = {
  "C-15-until-3.6": "3.6",
  "C-16": "protocol 0.11.0-IV0",
  "C-17": "protocol 0.11.0-IV0",
};

/** Returns the versions on which a story's output matched exactly. */
function seenOn(all: AllCompared, story: string): string[] {
  return VERSIONS.map(({ name }) => name).filter((kafka) => {
    const compared = all[kafka]?.[story];
    if (compared === undefined || compared.violated !== undefined) return false;
    return compared.lines > 0 && compared.differing === 0;
  });
}

/**
 * Returns the versions, such as `3.9.2, 4.4.0`, and the command to reproduce it, or null if seen
 * only in the model.
 */
export function seenOnKafka(
  file: string,
  all: AllCompared,
): { readonly versions: string; readonly command: string } | null {
  const story = STORIES[file];
  if (story === undefined) return null;
  const versions = seenOn(all, story).filter((kafka) => kafka.includes(ONLY[file] ?? ""));
  if (versions.length === 0) return null;
  const name = story.replace(/^\d+-/, "");
  const how = optionsOf(versions[0] as string);
  return { versions: versions.join(", "), command: `${TRIAL_COMMAND} compare ${name}${how}` };
}
