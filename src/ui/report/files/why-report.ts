/** The answers of `trial explain --why`, worded for a trial's HTML report. */

import { isHelpful, type Remedy } from "../../../advice/remedies/prevention.ts";
import type { Explanation } from "../../../advice/why.ts";
import type { Curve } from "../../../campaign/twins/inevitability.ts";
import type { TimelineEvent } from "../../../trial/result.ts";
import {
  bestFirst,
  formatCount,
  formatSettings,
  labelOf,
  NOT_TRIED,
  remedyDetails,
} from "../terminal/remedy-rows.ts";
import { formatNoFault, formatSought, ROLES } from "../terminal/why-rows.ts";

export interface WhyAnswer {
  /** For example `Needed` or `Recommended`. */
  readonly label: string;
  readonly isDecisive: boolean;
  /** The faults that the experiment was about, or else a description of its subject. */
  readonly subject: readonly TimelineEvent[] | string;
  readonly details: readonly string[];
}

export interface WhyReport extends Pick<Explanation, "unfinished"> {
  readonly harm: string;
  readonly baseline: string | null;
  readonly reruns: number;
  readonly faults: readonly WhyAnswer[];
  readonly curves: readonly Curve[];
  readonly remedies: readonly WhyAnswer[];
}

export function whyReport(found: Explanation, reruns: number): WhyReport {
  return {
    harm: formatSought(found.harm),
    baseline: found.baseline && formatCount(found.baseline),
    reruns,
    faults: faultAnswers(found),
    curves: found.curves.filter(({ points }) => points.length > 0),
    remedies: [...bestFirst(found.remedies).map(remedyAnswer), ...found.untried.map(untriedAnswer)],
    unfinished: found.unfinished,
  };
}

function compared(counts: Pick<Remedy, "with" | "without">): string {
  return `Harm in ${formatCount(counts.with)} timings with it, and in ${formatCount(counts.without)} without`;
}

function faultAnswers({ faults, leftOut, enough, variant, hasSteps }: Explanation): WhyAnswer[] {
  const roles = [
    ...leftOut.toSorted((a, b) => a.fault - b.fault),
    ...(variant ? [variant] : []),
  ].map((entry) => ({
    label: ROLES[entry.role],
    isDecisive: entry.role === "needed",
    subject:
      "name" in entry ? `the variant ${entry.name}` : faults.slice(entry.fault, entry.fault + 1),
    details: [compared(entry)],
  }));
  const sets = enough
    .filter((set) => set.faults.length < Math.max(1, faults.length))
    .map(({ faults: kept, count }) => ({
      label: "Enough",
      isDecisive: count.harmed > 0,
      subject:
        kept.length === 0 ? formatNoFault(hasSteps) : faults.filter((_, i) => kept.includes(i)),
      details: [
        `Harm in ${count.harmed === 0 ? "the trial's own timing, but in " : ""}${formatCount(count)} other timings`,
      ],
    }));
  return [...roles, ...sets];
}

function untriedAnswer(untried: Explanation["untried"][number]): WhyAnswer {
  return {
    label: NOT_TRIED,
    isDecisive: false,
    subject: formatSettings(untried),
    details: [`Reason: ${untried.reason}`],
  };
}

function remedyAnswer(remedy: Remedy): WhyAnswer {
  return {
    label: labelOf(remedy),
    isDecisive: isHelpful(remedy),
    subject: formatSettings(remedy),
    details: remedyDetails(remedy).map(([label, text]) => `${label}: ${text}`),
  };
}
