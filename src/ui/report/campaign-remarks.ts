/** Shows the remarks of a campaign's trials under the labels that they have on a trial's screen. */
import { shapeOf } from "../../analysis/summary/alike.ts";
import type { SummaryRow } from "../../analysis/summary/row.ts";
import type { Remark } from "../../campaign/results/remarks.ts";
import type { CampaignSummary, Occurrences } from "../../campaign/results/summary.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";

const LABELS: { readonly [kind in Remark["kind"]]: string } = {
  requiredEdits: "Must edit",
  otherTrials: "Your change",
  serverErrors: "Server log",
  limits: "Limits",
};

/** The most frequent come first. The order does not depend on when the trials finished. */
function byKind({ remarks }: CampaignSummary): [Remark["kind"], (Occurrences & Remark)[]][] {
  const sorted = [...remarks.values()].sort(
    (a, b) => b.trials - a.trials || (a.text < b.text ? -1 : 1),
  );
  return [...groupBy(sorted, ({ kind }) => kind)];
}

/** Without `verbose`, one line stands for those that say the same. */
export function remarkRows(summary: CampaignSummary, verbose: boolean): SummaryRow[] {
  return byKind(summary).map(([kind, remarks]) => {
    // Each edit is an instruction of its own.
    const isListed = verbose || kind === "requiredEdits";
    const alike = groupBy(remarks, ({ text }) => (isListed ? text : shapeOf(text)));
    const lines = [...alike.values()].map(([{ text, trials, scenario, seed }, ...others]) => {
      const isInAll = trials === summary.trials;
      const where = isInAll
        ? ""
        : ` (${plural(trials, "trial")}, such as ${scenario} seed ${seed})`;
      const more = others.length === 0 ? "" : `, and ${grouped(others.length)} more like it`;
      return text + where + more;
    });
    return { label: LABELS[kind], lines };
  });
}

/** Returns a list for each kind of remark that occurred. */
export function remarksJson(summary: CampaignSummary): object {
  return Object.fromEntries(
    byKind(summary).map(([kind, remarks]) => [kind, remarks.map(({ kind: _, ...rest }) => rest)]),
  );
}
