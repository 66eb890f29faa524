/** A campaign's result as a headline and rows, most severe first, for the terminal, the page and JSON. */

import { withDecision } from "../../analysis/summary/decided-summary.ts";
import { formatCoverage } from "../../analysis/summary/format-coverage.ts";
import {
  damagePhrases,
  formatAvailability,
  formatFailedSends,
  formatLatency,
  formatUnsent,
  joined,
  shortened,
} from "../../analysis/summary/format-outcome.ts";
import type { Summary, SummaryRow } from "../../analysis/summary/summary.ts";
import { BREAKDOWN_KINDS, type Breakdown } from "../../campaign/results/breakdowns.ts";
import type { OutcomeSummary } from "../../campaign/results/outcome-sum.ts";
import type { CampaignSummary, LossTotal, Occurrences } from "../../campaign/results/summary.ts";
import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { areOfZooKeeper } from "../../checks/bugs/releases.ts";
import { isCustomCheck } from "../../checks/catalogue.ts";
import { formatZnodeWrites } from "../../checks/znodes/counts.ts";
import { formatFollowed } from "../../trial/applications/followed.ts";
import { formatWork } from "../../trial/applications/work.ts";
import {
  FATES,
  failedSends,
  formatFailures,
  formatInability,
  formatLost,
  successOf,
} from "../../trial/failure/harms.ts";
import { formatHealth } from "../../trial/failure/health.ts";
import { latencyAmount, NEVER } from "../../trial/failure/latency.ts";
import type { Decision } from "../../trial/gate/decide.ts";
import { areSuspected } from "../../trial/judge/status-rules.ts";
import { formatExisting } from "../../trial/outcome/existing-outcome.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import { unsentByUser } from "../../trial/outcome/health/load.ts";
import { mainWaitOf } from "../../trial/outcome/outages/outages.ts";
import { formatProcedure, HELD_UP_FROM } from "../../trial/outcome/procedure-time.ts";
import { briefly } from "../../trial/phrases.ts";
import { STATUSES, type Status } from "../../trial/status.ts";
import { amountIn, briefAmount, formatAmount, sumAmounts } from "../../trial/volume.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { remarkRows } from "./campaign-remarks.ts";
import { variantRows } from "./variant-rows.ts";

export interface CampaignOutcome extends Summary {
  /** Lost records by cause: worst status first, then by size. */
  readonly losses: readonly LossTotal[];
  /** Worst status first, then by kind. */
  readonly breakdowns: readonly (Occurrences & Breakdown)[];
  readonly knownBugs: readonly (Occurrences & KnownBug)[];
  readonly warnings: readonly (Occurrences & { readonly warning: string })[];
}

export function campaignOutcome(summary: CampaignSummary, verbose = false): CampaignOutcome {
  const rank = ({ status }: { readonly status: Status }) => STATUSES.indexOf(status);
  const losses = byFrequency(summary.losses).sort(
    (a, b) => rank(a) - rank(b) || b.records - a.records,
  );
  return {
    status: summary.status,
    ...(areSuspected([...summary.knownBugs.values()]) && { isSuspected: true }),
    ...(areOfZooKeeper([...summary.knownBugs.values()]) && { isOfZooKeeper: true }),
    ...(summary.isTour && { isTour: true }),
    headline: joined([statusPhrase(summary), ...harmPhrases(summary)]),
    rows: rowsOf(summary, verbose).filter(({ lines }) => lines.some((line) => line !== "")),
    losses,
    breakdowns: byFrequency(summary.breakdowns).sort(
      (a, b) =>
        rank(a) - rank(b) || BREAKDOWN_KINDS.indexOf(a.kind) - BREAKDOWN_KINDS.indexOf(b.kind),
    ),
    knownBugs: byFrequency(summary.knownBugs),
    warnings: byFrequency(summary.warnings),
  };
}

/** Makes a summary of the campaign show its decision, once there is one. */
export function decided<Shown extends Summary>(shown: Shown, { decision }: CampaignSummary): Shown {
  return decision === null ? shown : { ...shown, ...withDecision(shown, decision, true) };
}

/** The part of the headline that no row of harms repeats. */
export function headlineBesideRows(summary: CampaignSummary): string {
  const sum = summary.outcomes.summary();
  const intact =
    sum.trialsWithLoss === 0 && sum.acknowledged > 0 && summary.statuses.inconclusive === 0;
  return joined([
    statusPhrase(summary),
    summary.followed ? formatFollowed(summary.followed) : intact ? "no records were lost" : "",
    ...breakdownPhrases(summary),
    ...stuckPhrases(sum),
    lagPhrase(sum),
  ]);
}

/** A stored failure runs in addition to the seeds, unless it is one of their trials. */
export function formatTrials(trials: number, stored: number): string {
  const extra = stored === 0 ? "" : ` (including ${plural(stored, "stored failure")})`;
  return plural(trials, "trial") + extra;
}

function byFrequency<Entry extends Occurrences>(entries: ReadonlyMap<string, Entry>): Entry[] {
  const sorted = [...entries].sort(([a, x], [b, y]) => y.trials - x.trials || (a < b ? -1 : 1));
  return sorted.map(([, entry]) => entry);
}

function statusPhrase(summary: CampaignSummary): string {
  const { status, statuses, trials, nondeterministic, canary } = summary;
  if (trials === 0) return "no trial finished";
  const all = formatTrials(trials, summary.reruns.filter(({ isExtra }) => isExtra).length);
  const share = (count: number) => `${grouped(count)} of ${all}`;
  if (status === "violated")
    return violationPhrase(summary) ?? `${share(statuses.violated)} violated a guarantee`;
  if (nondeterministic > 0)
    return `${plural(nondeterministic, "trial")} ran differently the second time`;
  if (canary?.caught === false) return `the checks missed a planted bug (${canary.variant})`;
  if (summary.variantDoubt !== null) return summary.variantDoubt;
  if (summary.hasMissedChange) return `your change never ran in ${plural(trials, "trial")}`;
  if (summary.grid?.hasReachedTooFew) return "too few cells reached their overlap";
  const { untested, cells, hasReachedTooFew } = summary.crashes;
  if (hasReachedTooFew)
    return `${untested.length} of ${cells.length} crashes did not run or did not reach their step`;
  if (status === "inconclusive") return `${share(statuses.inconclusive)} could not be checked`;
  if (status === "known-bug") {
    const bugs = [...summary.knownBugs.values()];
    const isMixed = bugs.some((bug) => areSuspected([bug]));
    const kind = areSuspected(bugs) ? "suspected" : isMixed ? "known or suspected" : "known";
    const hit = `${share(summary.unplannedBugs)} hit a ${kind} bug`;
    return summary.isTour ? `${hit} in Kafka, and no other guarantee was violated` : hit;
  }
  if (summary.demonstrations > 0) {
    return `no guarantee was violated in ${plural(trials, "trial")}, except by old bugs that scenarios show on purpose`;
  }
  return `no guarantee was violated in ${all}`;
}

/** A failure of the user's own check is more specific than a count, so it becomes the headline. */
function violationPhrase(summary: CampaignSummary): string | undefined {
  const [most] = summary
    .failureKinds()
    .filter(({ trials: [first] }) => first?.check && isCustomCheck({ check: first.check }))
    .sort((a, b) => b.trials.length - a.trials.length);
  const first = most?.trials[0];
  if (most === undefined || first === undefined) return undefined;
  const where = `${grouped(most.trials.length)} of ${plural(summary.trials, "trial")}`;
  return `${first.check} failed in ${where}: ${shortened(first.observed)}`;
}

/** Each kind of harm that clients had, the worst first. The harm of a tour is on purpose. */
function harmPhrases(summary: CampaignSummary): string[] {
  const { outcomes, status, isTour, followed, znodes } = summary;
  const sum = outcomes.summary();
  if (isTour && sum.lost > 0 && status !== "violated") return [];
  const { longestOutage } = sum;
  const damage = damagePhrases(sum, briefFate);
  const failed = failedSends(sum);
  const harms = [
    sum.lost > 0 && lossPhrase(summary),
    sum.acknowledged > 0 && znodes !== undefined && znodes.lost > 0 && formatZnodeWrites(znodes),
    ...breakdownPhrases(summary),
    damage.length > 2 && `records ${damage.slice(0, -1).join(", ")} and ${damage.at(-1)}`,
    damage.length > 0 && damage.length <= 2 && damagePhrases(sum).join(", "),
    ...stuckPhrases(sum),
  ].filter((phrase) => phrase !== false);
  const delays = [
    failed > 0 ? formatFailures(sum) : "",
    longestOutage > 0 ? `outages of up to ${briefly(longestOutage)}` : "",
    lagPhrase(sum),
  ];
  if (sum.lost > 0 || status === "violated" || status === "inconclusive")
    return [...harms, ...delays];
  if (followed !== undefined) return [formatFollowed(followed), ...harms, ...delays];
  if (sum.acknowledged === 0)
    return [znodes ? formatZnodeWrites(znodes) : "no records were written", ...harms, ...delays];
  return [...(harms.length > 0 ? harms : ["no records were lost"]), ...delays];
}

/** The outcomes count the clients that broke down. */
const BREAKDOWNS = {
  settings: "the cluster could not work as configured",
  cluster: "the cluster did not recover",
  rollout: "the rollout got stuck",
  application: "an application's work was not done exactly once",
} as const;

function breakdownPhrases({ trialsByBreakdown }: CampaignSummary): string[] {
  return BREAKDOWN_KINDS.flatMap((kind) => {
    const trials = trialsByBreakdown.get(kind);
    if (kind === "client" || trials === undefined) return [];
    return `${BREAKDOWNS[kind]} in ${plural(trials, "trial")}`;
  });
}

function stuckPhrases(sum: OutcomeSummary): string[] {
  const { trialsWithSilentReader: silent, trialsWithStuckClient: stuck } = sum;
  return [
    stuck > silent && `a client never recovered in ${plural(stuck, "trial")}`,
    silent > 0 && `a consumer could not read in ${plural(silent, "trial")}`,
  ].filter((phrase) => phrase !== false);
}

/** A loss must not seem to be the work of a violation or a bug that did not cause it. */
function lossPhrase({ outcomes, status, losses }: CampaignSummary): string {
  const sum = outcomes.summary();
  const lost = formatLost(sum);
  const where = `in ${plural(sum.trialsWithLoss, "trial")}`;
  const own = sumAmounts([...losses.values()].filter((loss) => loss.status === status));
  const { records } = own;
  if (status === "expected") return `${lost} ${where}, as these settings and faults allow`;
  if (records === sum.lost || status === "inconclusive") return `${lost} ${where}`;
  const cause = status === "violated" ? "a violation" : "a bug";
  return `${lost}, ${records === 0 ? "none" : briefAmount(own)} to ${cause}`;
}

function briefFate(figure: RecordFigure): string {
  return figure === "unreadable" || figure === "skipped" ? figure : FATES[figure];
}

/** Worst first. */
const COUNT_LABELS: { readonly [S in Decision["status"]]: string } = {
  violated: "violated",
  failed: "failed",
  inconclusive: "inconclusive",
  "known-bug": "with a known bug",
  expected: "with expected damage",
  passed: "passed",
};

/** Counts each trial once, by the decision on it. */
function formatCounts(summary: CampaignSummary): string {
  const { statuses, decision, decisions, errors, demonstrations } = summary;
  const counts: ReadonlyMap<string, number> = decisions ?? new Map(Object.entries(statuses));
  const onPurpose = demonstrations === 0 ? "" : ` (${grouped(demonstrations)} on purpose)`;
  const phrases = Object.entries(COUNT_LABELS).flatMap(([status, label]) => {
    const count = counts.get(status);
    return count ? `${grouped(count)} ${label}${status === "known-bug" ? onPurpose : ""}` : [];
  });
  const internal = errors === 0 ? "" : ` (${plural(errors, "internal error")})`;
  // Some requirements are about the campaign as a whole, such as a fault that must strike in one trial.
  const isOfWhole = decision !== null && decision.exitCode !== 0 && !counts.has(decision.status);
  return `${phrases.join(", ")}${internal}${isOfWhole ? ", each taken by itself" : ""}`;
}

function rowsOf(summary: CampaignSummary, verbose: boolean): SummaryRow[] {
  const { coverage } = summary;
  const sum = summary.outcomes.summary();
  const damage = [
    `${briefAmount(amountIn(sum, "lost"))} lost`,
    ...damagePhrases(
      sum,
      (figure) =>
        `${briefAmount(amountIn(sum, figure))} ${verbose ? FATES[figure] : briefFate(figure)}`,
    ),
  ];
  const counted = coverage.trials === 0 ? "not recorded" : formatCoverage(coverage.coverage());
  const health = formatHealth(sum, verbose);
  const hasRecords = sum.acknowledged > 0;
  const uncounted = summary.trials - sum.trials;
  const scope = uncounted > 0 ? `; not counted for ${plural(uncounted, "trial")}` : "";
  return [
    { label: "Trials", lines: [formatCounts(summary)] },
    {
      label: "Records",
      lines: hasRecords
        ? [
            `${briefAmount(amountIn(sum, "acknowledged"))} ${successOf(sum)}: ${damage.join(", ")}${scope}`,
          ]
        : [],
    },
    { label: "Existing", lines: sum.existing ? [formatExisting(sum.existing)] : [] },
    ...remarkRows(summary, verbose),
    { label: "Seen", lines: (summary.applications ?? []).map(formatWork) },
    { label: "Failed sends", lines: [formatFailedSends(sum)] },
    { label: "Load", lines: [verbose ? formatUnsent(sum) : unsentPhrase(sum)] },
    { label: "Outage", lines: [outagePhrase(summary)] },
    { label: "Available", lines: hasRecords || summary.znodes ? [availabilityPhrase(sum)] : [] },
    {
      label: "Operator",
      lines: slowProcedures(sum).map((line) => `at worst in one trial: ${line}`),
    },
    { label: "Health", lines: [health && `at worst in one trial: ${health}`] },
    { label: "Latency", lines: latencyLines(sum, verbose) },
    { label: "Checked", lines: verbose && summary.trials > 0 ? [counted] : [] },
    ...variantRows(summary.comparison?.summary(), verbose),
  ];
}

/** Applications have only the latency of acknowledged sends. */
function latencyLines(sum: OutcomeSummary, verbose: boolean): string[] {
  const { load, latency } = sum;
  const ofAcknowledged = latency.count === 0 ? [] : [formatLatency(sum)];
  if (load === undefined) return ofAcknowledged;
  const [p50, p99] = [latencyAmount(load, "p50"), latencyAmount(load, "p99")];
  const tail = p99 === NEVER ? "over 1% never acknowledged" : `${briefly(p99)} (p99)`;
  const worst =
    p50 === NEVER ? "half the records or more unacknowledged" : `${briefly(p50)} (median), ${tail}`;
  return [`at worst in one trial: ${worst}`, ...(verbose ? ofAcknowledged : [])];
}

function unsentPhrase(sum: OutcomeSummary): string {
  const unsent = unsentByUser(sum);
  return unsent === 0
    ? ""
    : `${formatAmount({ records: unsent, volume: sum.volumes?.unsent })} due but never sent (the scenario's maxOpen)`;
}

function outagePhrase({ outcomes, worstOutage }: CampaignSummary): string {
  const { longestOutage } = outcomes.summary();
  if (longestOutage === 0) return "";
  const longest = `at worst ${briefly(longestOutage)}`;
  if (worstOutage === undefined) return longest;
  const { scenario, seed, outage } = worstOutage;
  const wait = mainWaitOf(outage);
  const who = `${outage.client} ${formatInability(outage.of, outage.partition)}`;
  return `${who} for ${briefly(longestOutage)} (the longest, ${scenario} seed ${seed})${wait ? `: ${wait}` : ""}`;
}

/** Without an outage, a lag is only that of the records in flight. */
function lagPhrase(sum: OutcomeSummary): string {
  const { longestOutage, largestLag, largestBacklog = 0 } = sum;
  if (longestOutage === 0 || largestLag === 0) return "";
  // A lag that builds up within a second is no backlog, so it can exceed all of them.
  return largestBacklog >= largestLag
    ? `lag of up to ${formatAmount({ records: largestBacklog, volume: sum.volumeOfBacklog })}`
    : `lag of up to ${formatAmount({ records: largestLag, volume: sum.volumeOfLag })} in one partition`;
}

function availabilityPhrase(sum: OutcomeSummary): string {
  return joined([formatAvailability(sum), sum.longestOutage === 0 ? "no outage" : lagPhrase(sum)]);
}

/** A quick plan of moves is no news. */
function slowProcedures({ procedures = [] }: OutcomeSummary): string[] {
  return procedures.filter(({ time }) => time >= HELD_UP_FROM).map(formatProcedure);
}
