/** Explains the worst trial of an incident. Each line names the harm that it is about. */

import type { Measure } from "../../../src/advice/measures.ts";
import { formatBug } from "../../../src/analysis/summary/finding-rows.ts";
import { shortened } from "../../../src/analysis/summary/format-outcome.ts";
import type { TrialSummary } from "../../../src/campaign/workers/task.ts";
import { covered } from "../../../src/observe/spans.ts";
import { isWaived, sumByCause } from "../../../src/trial/judge/losses.ts";
import { knownBugsOf } from "../../../src/trial/judge/status-rules.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { hidesOutage, impactOf, type Run } from "../impact.ts";
import { LABELS } from "./audit-amounts.ts";

const HIDDEN_OUTAGE =
  "the partition had no leader until the repair. Running clients keep using the former leader, but stop at their next metadata refresh (metadata.max.age.ms)";

export const KNOWN_BUG = "known Kafka bug";

export function causesOf(run: Run): string[] {
  const { trial } = run;
  const { violations, why } = trial;
  const harms = ["lost", "unreadable", "skipped", "duplicated", "outOfOrder"] as const;
  return [
    ...violations
      .slice(0, 1)
      .map(({ check, observed }) => `${check} failed: ${shortened(observed)}`),
    ...(why === null ? [] : [shortened(why)]),
    ...knownBugsOf(trial).map((bug) => {
      const { reason } = trial.outside.find((finding) => finding.bug?.name === bug.name) ?? {};
      return `${reason ? `${reason}, which is the ` : ""}${KNOWN_BUG} ${formatBug(bug)}`;
    }),
    ...harms.flatMap((harm) => recordCauses(trial, harm)),
    ...(hidesOutage(run) ? [HIDDEN_OUTAGE] : []),
    ...outageCause(run),
    ...recordCauses(trial, "reprocessed"),
  ];
}

type RecordHarm = Exclude<Measure, "failedSends" | "noWrites" | "noReads">;

function recordCauses(trial: TrialSummary, harm: RecordHarm): string[] {
  if (!trial.outcome?.[harm]) return [];
  const reasons = reasonsFor(trial, harm);
  if (reasons.length === 0) return [`${LABELS[harm]}: the audit did not determine why`];
  return reasons.map((reason) => `${LABELS[harm]} because ${reason}`);
}

function reasonsFor(trial: TrialSummary, harm: RecordHarm): string[] {
  const { losses, harms = [], groups = [] } = trial;
  const isDamage = harm === "skipped" || harm === "duplicated";
  const explained =
    harm === "lost"
      ? losses.filter(({ status }) => status !== "inconclusive")
      : sumByCause(harms.filter((share) => isDamage && share.figure === harm && isWaived(share)));
  if (explained.length > 0 || (harm !== "skipped" && harm !== "reprocessed"))
    return explained.toSorted((a, b) => b.records - a.records).map(({ reason }) => reason);
  return groups
    .flatMap(({ gaps, repeats }) => (harm === "skipped" ? gaps : repeats))
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .slice(0, 1)
    .map(({ description }) => description);
}

function outageCause(run: Run): string[] {
  const [outage] = run.trial.outcome?.outages ?? [];
  if (outage === undefined) return [];
  const measure = outage.of === "writes" ? "noWrites" : "noReads";
  const { untilRepair } = impactOf([run]);
  // A summary has only the longest outage, which may be one that ended by itself.
  if (untilRepair.length > 0 && !untilRepair.includes(measure)) return [];
  const states = [...groupBy(outage.spans, ({ description }) => description)];
  const [longest] = states.sort(([, a], [, b]) => covered(b) - covered(a));
  return longest === undefined ? [] : [`${LABELS[measure]}: ${longest[0]}`];
}
