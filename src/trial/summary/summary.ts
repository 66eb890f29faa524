/**
 * A trial's result as a headline and labeled rows of plain text, worst news first. The terminal, the HTML
 * report, JUnit output and test failures all show this one summary.
 */

import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { areOfZooKeeper, isSuspicion } from "../../checks/bugs/releases.ts";
import { isCustomCheck } from "../../checks/catalogue.ts";
import type { Episode } from "../../checks/group-accounts.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { formatZnodeCounts } from "../../checks/znodes/counts.ts";
import { formatTime } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { formatWork } from "../applications/work.ts";
import { promotedFinding, type Requirements, type TrialFinding } from "../failure/findings.ts";
import { mainFinding, mainWaivedFinding } from "../failure/main-waived.ts";
import { untestedConditions } from "../failure/requirements.ts";
import { changeCoverageOf, otherTrialOf } from "../judge/change-coverage.ts";
import { causeOf, type LostRecords, lostRecordsOf } from "../judge/losses.ts";
import type { Cause } from "../outcome/outcome.ts";
import { whyNotCounted } from "../outside-clients.ts";
import { formatOffsets } from "../phrases.ts";
import type { NarratedEvent, OutsideFinding } from "../result.ts";
import { type LabeledStatus, statusLabel } from "../status.ts";
import { eventLines, mostImportant, omissionLines } from "../story/budget.ts";
import { retold } from "../story/narrator.ts";
import { variantLines } from "../variant/report.ts";
import { formatCoverage, formatExemptions } from "./format-coverage.ts";
import {
  damagePhrases,
  formatBacklog,
  formatFailedSends,
  formatLateMember,
  formatOutage,
  formatStuck,
  formatTwins,
  formatUnsent,
  groupedOutages,
  type OutageGroup,
} from "./format-outcome.ts";
import { changeLines, otherTrialLines, serverErrorLines } from "./format-real.ts";
import { notRehearsedLines, requiredEditLines, runbookLines } from "./format-runbook.ts";
import { stepLines } from "./format-steps.ts";
import { formatStreamAccount } from "./format-streams.ts";
import { formatTransferAccount, transferCauses } from "./format-transfers.ts";
import { formatGuarantees } from "./guarantees.ts";
import { explainsHeadline, headlineOf, type SummaryInput, successOf } from "./headline.ts";
import { LABEL } from "./labels.ts";

export interface SummaryRow {
  readonly label: string;
  /** One or more paragraphs, not yet wrapped. */
  readonly lines: readonly string[];
  /** A shorter form, for a screen that is full. */
  readonly brief?: readonly string[];
  /** A still shorter form. */
  readonly briefest?: readonly string[];
  /** For a story about a requirement's harm, the events that replace the result's narrative. */
  readonly narrative?: readonly NarratedEvent[];
}

export interface Summary extends LabeledStatus {
  /** The text that follows the status label. */
  readonly headline: string;
  readonly rows: readonly SummaryRow[];
}

/** The most events that a story has without `--verbose`. */
export const STORY_EVENTS = 12;

/** How many entries each list gets, so that a summary fits on one screen. */
const BRIEF = { partitions: 2, outages: 1, events: STORY_EVENTS, names: 4, verbose: false };
const FULL: Limits = {
  partitions: Infinity,
  outages: Infinity,
  events: Infinity,
  names: Infinity,
  verbose: true,
};
type Limits = typeof BRIEF;

/** If the trial fails one of `required`, the story and the cause are about that failure. */
export function summarize(
  result: SummaryInput,
  verbose = false,
  required: Requirements = {},
): Summary {
  const limits = verbose ? FULL : BRIEF;
  // Next to a violation, side effects would only be in the way.
  const showsEffects = verbose || result.status !== "violated";
  const about = promotedFinding(result, required);
  const narrative = about && retold(result.narrative ?? [], about);
  const story = { ...storyRow(result, limits.events, narrative), ...(narrative && { narrative }) };
  // A full narrative is too long to precede the other rows.
  const opensWithStory = !verbose && about === undefined && (result.story ?? []).length > 0;
  const isTold = opensWithStory && isLossTold(result);
  const untested = untestedConditions(required.failOn, result.scenario);
  const stuck = (result.outcome.stuck ?? []).map(formatStuck);
  const rows = [
    { label: "Must edit", lines: requiredEditLines(result.runbook) },
    ...(opensWithStory ? [story] : []),
    ...violationRows(result, limits),
    { label: "Reason", lines: reasonLines(result) },
    {
      label: "Your change",
      lines: [
        ...changeLines(changeCoverageOf(result), limits.names),
        ...otherTrialLines(otherTrialOf(result)),
      ],
    },
    { label: "Your variant", lines: variantLines(result.variantReport, verbose) },
    ...serverLogRows(result, verbose),
    { label: LABEL.warning, lines: [...notCountedLines(result), ...result.warnings, ...untested] },
    { label: "Cause", lines: isAboutRetry(about) ? duplicateLines(result, limits) : [] },
    ...causeRows(result, limits, isTold, about),
    { label: "Lost", lines: isTold ? [] : lostLines(result, limits) },
    { label: "Stuck", lines: stuck.slice(0, limits.names), brief: stuck.slice(0, 1) },
    { label: "Also damaged", lines: otherDamageLines(result) },
    ...guaranteeRows(result, verbose, required.property?.unevaluated),
    { label: "No effect", lines: idleFaultLines(result) },
    ...(showsEffects
      ? [...effectRows(result, limits, about), outageRow(result, limits, about)]
      : []),
    { label: "Steps", lines: stepLines(result.steps) },
    { label: "Runbook", lines: runbookLines(result.runbook) },
    { label: "Limits", lines: showsEffects ? notRehearsedLines(result.runbook) : [] },
    { label: "Not counted", lines: showsEffects ? wireOnlyLines(result) : [] },
    ...(opensWithStory ? [] : [story]),
    { label: "Seen", lines: (result.applications ?? []).map(formatWork) },
    { label: "Checked", lines: verbose ? [formatCoverage(result.coverage)] : [] },
  ];
  const { status } = result;
  const bug = mainWaivedFinding(result)?.bug;
  return {
    status,
    ...(bug !== undefined && isSuspicion(bug) && { isSuspected: true }),
    ...(bug !== undefined && areOfZooKeeper([bug]) && { isOfZooKeeper: true }),
    headline: headlineOf(result),
    rows: rows.filter(({ lines }) => lines.some((line) => line !== "")),
  };
}

/** Tells the most important events, or with an infinite budget all of them. */
export function storyRow(
  result: SummaryInput,
  budget: number,
  narrative: readonly NarratedEvent[] = result.narrative ?? [],
): SummaryRow {
  const shown = budget === Infinity ? narrative : mostImportant(narrative, budget);
  const omission = omissionLines(narrative, shown);
  const load = result.phases.find(({ name }) => name === "chaos");
  return {
    label: LABEL.story,
    lines: [...eventLines(shown, load), ...omission],
    brief: [...eventLines(shown), ...omission],
  };
}

function guaranteeRows(result: SummaryInput, verbose: boolean, unevaluated?: string): SummaryRow[] {
  return [
    { label: "Not held", lines: [formatGuarantees(result, "broken")] },
    { label: "Held", lines: [formatGuarantees(result, "held", unevaluated)] },
    { label: "Unproven", lines: [formatGuarantees(result, "unproven", unevaluated)] },
    { label: "Exempt", lines: verbose ? [] : [formatExemptions(result.coverage, result.status)] },
  ];
}

/** The story marks each of these faults, but it may have no room for them. */
function idleFaultLines({ status, faultEffects = [] }: SummaryInput): string[] {
  const idle = faultEffects.filter(({ isIdle, target }) => isIdle && target !== "");
  if (status !== "passed" || idle.length === 0) return [];
  const names = idle.map(({ kind, target }) => `${kind} on ${target}`);
  return [
    `${idle.length === 1 ? names[0] : plural(idle.length, "fault")} did not delay or break anything`,
  ];
}

/** Formats a summary as unwrapped plain text, for error messages and CI output. */
export function formatSummary(summary: Summary): string {
  const { headline, rows } = summary;
  const lines = rows.flatMap(({ label, lines }) =>
    lines.map((line, i) => `  ${(i === 0 ? label : "").padEnd(12)} ${line}`),
  );
  return [`${statusLabel(summary)}  ${headline}`, ...lines].join("\n").replaceAll("\u00a0", " ");
}

/** For example `former-replica-eligible (Kafka 4.1 to 4.4)`. A suspicion is not tied to releases. */
export function formatBug(bug: KnownBug): string {
  const { name, versions, evidence, onlyInModelOf, isUnconfirmedForm } = bug;
  if (evidence === "model") return `${name} (suspected Kafka bug, seen only in the model)`;
  const form = isUnconfirmedForm ? "; not yet reproduced in this form" : "";
  const caveat =
    onlyInModelOf === undefined ? form : `; on ${onlyInModelOf} seen only in the model`;
  return `${name} (${/^\d/.test(versions) ? "Kafka " : ""}${versions}${caveat})`;
}

/** Joins at most `limit` names, and counts the rest. */
export function formatNames(names: readonly string[], limit: number): string {
  const more = names.length - limit;
  return `${names.slice(0, limit).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

function violationRows({ violations }: SummaryInput, limits: Limits): SummaryRow[] {
  const [first] = violations;
  if (first === undefined) return [];
  const others = [...new Set(violations.map(({ check }) => check))].slice(1);
  return [
    { label: isCustomCheck(first) ? "Your check" : "Guarantee", lines: [first.description] },
    { label: "Observed", lines: [first.observed] },
    { label: "Also failed", lines: others.length === 0 ? [] : [formatNames(others, limits.names)] },
  ];
}

/** The headline only has room for the start of a long reason, such as a stack trace. */
function reasonLines(result: SummaryInput): string[] {
  const { why } = result;
  return why === null || headlineOf(result).startsWith(why) ? [] : why.split("\n").slice(0, 3);
}

/** A violation takes the headline, but the counts are still incomplete. */
function notCountedLines({ outcome, why }: SummaryInput): string[] {
  const line = whyNotCounted(outcome.notCounted ?? null);
  return line === null || line === why ? [] : [line];
}

function wireOnlyLines({ outcome: { wireOnly } }: SummaryInput): string[] {
  if (wireOnly === undefined) return [];
  const { equalRecords, assumedRetries } = wireOnly;
  const duplicates = `${plural(equalRecords, "possible duplicate")} (an equal record may be a retry or deliberate); `;
  const retries = `${plural(assumedRetries, "send")} equal to one that had just failed (taken for its retry); `;
  return [
    `${equalRecords > 0 ? duplicates : ""}${assumedRetries > 0 ? retries : ""}reordering inside the client library`,
  ];
}

/** Without `verbose`, shows one error: the one that the finding names, or else an unexpected exception. */
function serverLogRows(result: SummaryInput, verbose: boolean): SummaryRow[] {
  const { serverErrors = [], violations } = result;
  const named = serverErrors.filter(({ exception, message }) =>
    violations[0]?.observed.includes(exception || message.replace(/\.{3}$/, "")),
  );
  const unexpected = serverErrors.filter(({ isUnexpected }) => isUnexpected);
  const shown = verbose ? serverErrors : [...named, ...unexpected].slice(0, 1);
  return shown.map((error) => ({
    label: "Server log",
    lines: serverErrorLines(error, violations[0]?.observed),
  }));
}

/** True if the story covers every lost record and names a fault, and the loss is the main finding. */
function isLossTold(result: SummaryInput): boolean {
  const { story = [], outcome } = result;
  return (
    story.some(({ lost }) => lost === outcome.lost) &&
    story.some(({ faults }) => faults.length > 0) &&
    lostRecordsOf(result).every(({ cause }) => cause === causeOf(mainFinding(result)).cause)
  );
}

function causeRows(
  result: SummaryInput,
  limits: Limits,
  isTold: boolean,
  about: TrialFinding | undefined,
): SummaryRow[] {
  const main = about?.waived ?? mainWaivedFinding(result);
  const nameOf = (finding: OutsideFinding): string => waiverName(finding, limits);
  // A known bug is news even if it is not the main finding.
  const listed = result.outside.filter(({ bug }) => limits.verbose || bug !== undefined);
  const names = [...new Set(listed.map(nameOf))];
  if (main === undefined || result.verdict !== "held") {
    return [
      { label: "Waived", lines: names.length === 0 ? [] : [formatNames(names, limits.names)] },
    ];
  }
  const { bug, reason, because } = main;
  const others = names.filter((name) => name !== nameOf(main));
  const cause = bug === undefined ? `${nameOf(main)}: ${reason}` : `${formatBug(bug)}: ${reason}`;
  // The headline of a misconfiguration already has its cause.
  const evidence = headlineOf(result).includes(because) ? main.observed : because;
  const isCause = about === undefined ? explainsHeadline(main, result) : about.waived !== undefined;
  const isAside = isTold || (about !== undefined && !isCause);
  return [
    { label: isCause ? "Cause" : "Waived", lines: [cause] },
    // A story does not show the step in which a bug lies.
    { label: "Evidence", lines: isAside && bug === undefined ? [] : [evidence] },
    { label: LABEL.bugReport, lines: bug === undefined ? [] : [bug.report] },
    { label: "Also waived", lines: others.length === 0 ? [] : [formatNames(others, limits.names)] },
  ];
}

function waiverName({ bug, waiver, clause }: OutsideFinding, { verbose }: Limits): string {
  if (bug === undefined) return verbose ? `${waiver}\u00a0(${clause})` : waiver;
  return `${bug.name}\u00a0(${isSuspicion(bug) ? "suspected" : "known"}\u00a0bug)`;
}

function lostLines(result: SummaryInput, limits: Limits): string[] {
  // The oldest journals do not say where records were lost.
  const known = lostRecordsOf(result).filter(({ partition }) => partition !== "");
  const all = known.toSorted((a, b) => b.records - a.records);
  const main = mainFinding(result);
  const explained = main === undefined ? "" : causeOf(main).cause;
  const namesCauses = all.some(({ cause }) => cause !== explained);
  // Every cause gets a line, however few records it lost.
  const isShown = (one: LostRecords, i: number): boolean =>
    i < limits.partitions || all.find(({ cause }) => cause === one.cause) === one;
  const lines = all
    .filter(isShown)
    .map((one) => `${formatLoss(one, result)}${namesCauses ? `: ${one.cause}` : ""}`);
  const rest = all.filter((one, i) => !isShown(one, i));
  if (rest.length === 0) return lines;
  const lost = rest.reduce((sum, { records }) => sum + records, 0);
  const count = new Set(rest.map(({ partition }) => partition)).size;
  const where = plural(count, namesCauses ? "partition" : "other partition");
  return [...lines, `${grouped(lost)} more in ${where}`];
}

/** Returns the damage that the headline left out, because it had something worse to report. */
function otherDamageLines(result: SummaryInput): string[] {
  const { outcome, streams } = result;
  const headline = headlineOf(result);
  const reprocessed = outcome.reprocessed === streams?.twice ? 0 : outcome.reprocessed;
  // The row of unproven guarantees covers the records that were not checked.
  const unreadable = outcome.isReadBackSkipped ? 0 : outcome.unreadable;
  return [
    damagePhrases({ ...outcome, reprocessed, unreadable })
      .filter((phrase) => !headline.includes(phrase))
      .join(", "),
  ];
}

function formatLoss(
  { partition, records: lost, offsets, acknowledged }: LostRecords,
  result: SummaryInput,
): string {
  const [first, last] = offsets ?? [];
  const [from, to] = acknowledged ?? [0, 0];
  const when = from === to ? `at ${formatTime(from)}` : `${formatTime(from)} to ${formatTime(to)}`;
  const where =
    first === undefined ? partition : `${partition} (${formatOffsets(first, last ?? first)})`;
  return `${grouped(lost)} in ${where}, ${successOf(result)} ${when}`;
}

/** Without idempotence the settings allow duplicates, so no finding explains them. */
function duplicateLines(
  { outcome, findings, damagedRecords = [] }: SummaryInput,
  { verbose }: Limits,
): string[] {
  if (outcome.duplicated === 0 || findings["duplicate"] !== undefined) return [];
  return damagedRecords
    .filter(({ damage }) => damage === "duplicated")
    .map(({ cause, reason }) => {
      const clause = verbose ? waiversOf(cause)[0]?.clause : undefined;
      return `${cause}${clause === undefined ? "" : `\u00a0(${clause})`}: ${reason}`;
    });
}

/** True if the run fails for a duplicate that no check has reported. */
function isAboutRetry(about: TrialFinding | undefined): boolean {
  return about?.harm === "duplicate" && about.waived === undefined;
}

function effectRows(
  result: SummaryInput,
  limits: Limits,
  about: TrialFinding | undefined,
): SummaryRow[] {
  const { outcome, streams, transfers, groups = [] } = result;
  const { backlogs = [] } = outcome;
  const largest = (episodes: readonly Episode[]): string[] =>
    episodes
      .toSorted((a, b) => b.to - b.from - (a.to - a.from))
      .slice(0, 1)
      .map(({ topic, partition, from, to, description }) => {
        const others = episodes.length > 1 ? ", among others" : "";
        return `${topic}-${partition} (${formatOffsets(from, to)}${others}): ${description}`;
      });
  const members = groups.flatMap(({ late = [], twins = [] }) => [
    ...twins.map(formatTwins),
    ...late.map(formatLateMember),
  ]);
  const moreMembers = members.length - limits.outages;
  return [
    { label: "ZooKeeper", lines: result.znodes ? [formatZnodeCounts(result.znodes)] : [] },
    { label: "Streams", lines: streams === undefined ? [] : [formatStreamAccount(streams)] },
    {
      label: "Transfers",
      lines:
        transfers === undefined
          ? []
          : [formatTransferAccount(transfers), ...transferCauses(transfers)],
    },
    { label: "Duplicated", lines: isAboutRetry(about) ? [] : duplicateLines(result, limits) },
    { label: "Reprocessed", lines: largest(groups.flatMap(({ repeats }) => repeats)) },
    {
      label: "Skipped",
      lines: outcome.skipped === 0 ? [] : largest(groups.flatMap(({ gaps }) => gaps)),
    },
    {
      label: "Group",
      lines: [
        ...members.slice(0, limits.outages),
        ...(moreMembers > 0 ? [`and ${plural(moreMembers, "other member")}`] : []),
      ],
    },
    { label: "Lag", lines: backlogs.slice(0, limits.outages).map(formatBacklog) },
    { label: "Failed sends", lines: [formatFailedSends(outcome)] },
    { label: "Load", lines: limits.verbose ? [formatUnsent(outcome)] : [] },
  ];
}

/** The brief form leaves the faults and the rejections to the story. */
function outageRow(
  { outcome }: SummaryInput,
  limits: Limits,
  about: TrialFinding | undefined,
): SummaryRow {
  const outages = groupedOutages(outcome);
  const shown = outages.slice(0, limits.outages);
  const others =
    outages.length > shown.length ? [plural(outages.length - shown.length, "other outage")] : [];
  const format = (outage: OutageGroup, causes: readonly Cause[]): string =>
    formatOutage({ ...outage, causes, rejected: [], reported: [] });
  const plus = others.map((count) => ` (Plus ${count}.)`).join("");
  const withoutFaults = (cause: Cause): Cause =>
    cause.root ? { ...cause, root: { ...cause.root, faults: [] } } : cause;
  const brief = shown.map((outage) => format(outage, outage.causes.map(withoutFaults)) + plus);
  return {
    label: "Outage",
    lines: [...shown.map(formatOutage), ...others.map((count) => `and ${count}`)],
    brief,
    // Next to a loss, the cause of an outage is secondary.
    ...(outcome.lost > 0 &&
      about === undefined && { briefest: shown.map((outage) => format(outage, [])) }),
  };
}
