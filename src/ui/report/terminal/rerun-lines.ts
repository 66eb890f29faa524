/** The part of a campaign's screen that is about the failures of earlier runs. */
import type { CampaignSummary } from "../../../campaign/results/summary.ts";
import { commandLines, replayCommand } from "./commands.ts";
import { field } from "./fields.ts";
import { grouped, plural } from "./text.ts";

/** `limit` is the number of files to name under each remark. */
export function rerunLines({ reruns, notRerun }: CampaignSummary, limit: number): string[] {
  const remark = (
    label: string,
    entries: readonly { readonly file: string }[],
    text: string,
  ): string[] => {
    if (entries.length === 0) return [];
    const files = entries.map(({ file }) => file).sort();
    return [
      field(label, `${plural(files.length, "stored failure")}${text}`),
      ...commandLines(files.slice(0, limit).map((file) => ["  Replay", replayCommand(file)])),
    ];
  };
  const failed = reruns.filter(({ failedAgain }) => failedAgain);
  const total = `${plural(reruns.length, "stored failure")}, of which ${grouped(failed.length)} failed again`;
  return [
    ...(reruns.length === 0 ? [] : [field("Reran", total)]),
    ...remark(
      "Still fails",
      failed.filter(({ isExtra }) => isExtra),
      ", with the scenario that is in the file. If that scenario no longer matters, delete the file.",
    ),
    ...remark(
      "Unproven",
      reruns.filter(({ failedAgain, sameFingerprint }) => !failedAgain && !sameFingerprint),
      " passed with another fingerprint, so the bug may only have moved. A replay also tries other timings.",
    ),
    ...[...new Set(notRerun.map(({ reason }) => reason))].flatMap((reason) =>
      remark(
        "Not rerun",
        notRerun.filter((skipped) => skipped.reason === reason),
        `, because ${reason}. Delete a file that no longer matters.`,
      ),
    ),
  ];
}
