/** The part of a campaign's screen that is about the failures of earlier runs. */

import { formatNames, type SummaryRow } from "../../../analysis/summary/summary.ts";
import type { CampaignSummary } from "../../../campaign/results/summary.ts";
import { groupBy } from "../../../util/group-by.ts";
import { grouped, plural } from "./text.ts";

/** Without `verbose`, each remark names one file. */
export function rerunRows({ reruns, notRerun }: CampaignSummary, verbose: boolean): SummaryRow[] {
  const remark = (entries: readonly { readonly file: string }[], text: string): string[] => {
    const files = entries.map(({ file }) => file).sort();
    const named = formatNames(files, verbose ? Infinity : 1);
    return files.length === 0 ? [] : [`${plural(files.length, "stored failure")}${text}: ${named}`];
  };
  const failed = reruns.filter(({ failedAgain }) => failedAgain);
  const total = `${plural(reruns.length, "stored failure")}, of which ${grouped(failed.length)} failed again`;
  const hasNews = reruns.some(({ failedAgain, isExtra }) => verbose || !(failedAgain && isExtra));
  return [
    { label: "Reran", lines: hasNews ? [total] : [] },
    {
      label: "Still fails",
      lines: remark(
        failed.filter(({ isExtra }) => isExtra),
        ", with the scenario that is in the file. If that scenario no longer matters, delete the file",
      ),
    },
    {
      label: "Unproven",
      lines: remark(
        reruns.filter(
          (rerun) => !rerun.failedAgain && !rerun.sameFingerprint && !rerun.isUnrepeatable,
        ),
        " passed with another fingerprint, so the bug may only have moved. A replay also tries other timings",
      ),
    },
    {
      label: "Not rerun",
      lines: [...groupBy(notRerun, ({ reason }) => reason)].flatMap(([reason, skipped]) =>
        remark(skipped, `, because ${reason}. Delete a file that no longer matters`),
      ),
    },
  ];
}

/** The stored failures that need a decision from the user, as those remarks order them. */
export function filesToReplay({ reruns, notRerun }: CampaignSummary): string[] {
  return [
    reruns.filter(({ failedAgain, isExtra }) => failedAgain && isExtra),
    reruns.filter(({ failedAgain, sameFingerprint }) => !failedAgain && !sameFingerprint),
    notRerun,
  ].flatMap((entries) => entries.map(({ file }) => file).sort());
}
