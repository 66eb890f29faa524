/**
 * A trial's result as a headline and labeled rows of plain text, worst news first. The terminal, the HTML
 * report, JUnit output and test failures all show this one summary.
 */

import { areOfZooKeeper, isSuspicion } from "../../checks/bugs/releases.ts";
import { isCustomCheck } from "../../checks/catalogue.ts";
import { formatZnodeCounts } from "../../checks/znodes/counts.ts";
import { formatTime } from "../../sim/index.ts";
import { formatWork } from "../../trial/applications/work.ts";
import { findingsOf, type Requirements } from "../../trial/failure/findings.ts";
import { formatBriefHealth, formatHealth } from "../../trial/failure/health.ts";
import type { TrialFinding } from "../../trial/failure/trial-finding.ts";
import { failsRun } from "../../trial/failure/trial-finding.ts";
import { excusedConditions } from "../../trial/gate/question.ts";
import { changeCoverageOf, otherTrialOf } from "../../trial/judge/change-coverage.ts";
import { possibleBugsOf } from "../../trial/judge/possible-bugs.ts";
import { formatExisting } from "../../trial/outcome/existing-outcome.ts";
import type { Backlog, Outcome } from "../../trial/outcome/outcome.ts";
import { whyNotCounted } from "../../trial/outside-clients.ts";
import { formatMemberOutage } from "../../trial/phrases.ts";
import type { NarratedEvent } from "../../trial/result.ts";
import { type LabeledStatus, statusLabel } from "../../trial/status.ts";
import { eventLines, omissionLines } from "../../trial/story/budget.ts";
import { retold } from "../../trial/story/narrator.ts";
import { inBrief, STORY_EVENTS, shortStory } from "../../trial/story/short-story.ts";
import { variantLines } from "../../trial/variant/report.ts";
import { plural } from "../../util/numbers.ts";
import { namesIn, summedAlike } from "./alike.ts";
import {
  damageRows,
  delayRows,
  formatPossibleBug,
  hasOnlyDelays,
  type Printing,
} from "./finding-rows.ts";
import { actionLines, procedureLines } from "./format-actions.ts";
import { formatCoverage } from "./format-coverage.ts";
import { formatFullest, saturationLines } from "./format-disks.ts";
import { formatLoad, isLoadMet } from "./format-load.ts";
import {
  formatBacklog,
  formatLateMember,
  formatTwins,
  formatUnsent,
  shortened,
} from "./format-outcome.ts";
import { changeLines, otherTrialLines, serverErrorLines } from "./format-real.ts";
import { requiredEditLines, runbookLines } from "./format-runbook.ts";
import { stepLines } from "./format-steps.ts";
import { formatStreamAccount } from "./format-streams.ts";
import { formatTransferAccount, transferCauses } from "./format-transfers.ts";
import { formatGuarantees } from "./guarantees.ts";
import { harmTableRows, hasLatencies } from "./harm-table.ts";
import { headlineOf, type SummaryInput } from "./headline.ts";
import { limitsOf } from "./limits.ts";
import { formatModelCheck } from "./model-checks.ts";
import { type SummaryRow, warningRow } from "./row.ts";

export type { SummaryRow };

export interface Summary extends LabeledStatus {
  /** The text that follows the status label. */
  readonly headline: string;
  readonly rows: readonly SummaryRow[];
  /** True if an unmet demand states the same figure as the headline. */
  readonly isAboutDemand?: true;
}

/** The events of a story that is printed below its scenario. */
export const BRIEF_STORY_EVENTS = 6;

/** The most names that a list has without `--verbose`. */
const NAMES = 4;

/** If the trial fails one of `required`, the story is about that failure. */
export function summarize(
  result: SummaryInput,
  verbose = false,
  required: Requirements = {},
): Summary {
  const findings = findingsOf(result);
  const printing = { result, findings, verbose };
  const [about] = findingsOf(result, required);
  const isDemanded = about !== undefined && failsRun(about) && about.kind !== "violation";
  const { narrative } = result;
  const story = storyRow(
    result,
    verbose ? Infinity : STORY_EVENTS,
    isDemanded ? retold(narrative, about) : narrative,
  );
  const { outcome } = result;
  const table = harmTableRows(outcome, verbose).filter(({ lines }) => lines.length > 0);
  // Next to worse harm, a full screen leaves out the rows that only give context.
  const context = { isContext: true, ...(!hasOnlyDelays(printing) && { brief: [] }) };
  const rows = [
    ...openingRows(result, verbose),
    ...table,
    ...damageRows(printing, failsWithoutBugs(result, about)),
    { label: "Your variant", lines: variantLines(result.variantReport, verbose) },
    ...guaranteeRows(result, required.property?.unevaluated),
    { label: "No effect", lines: verbose ? idleFaultLines(result) : [] },
    loadRow(
      outcome,
      hasLatencies(table) && isLoadMet(outcome.load) ? { ...context, brief: [] } : context,
    ),
    { label: "Saturated", lines: saturationLines(outcome) },
    { label: "Disks", lines: [formatFullest(outcome.disks)] },
    ...clientRows(printing),
    ...delayRows(printing),
    { label: "Outage", lines: memberOutageLines(result, verbose) },
    {
      label: "Operator",
      role: "actions" as const,
      lines: [
        ...procedureLines(outcome.procedures, verbose),
        ...actionLines(result.actions, verbose),
      ],
    },
    {
      label: "Health",
      lines: [formatHealth(outcome, verbose)],
      brief: [formatBriefHealth(outcome, hasOnlyDelays(printing))].filter((line) => line !== ""),
      isContext: true,
    },
    { label: "Steps", lines: stepLines(result.steps) },
    { label: "Runbook", lines: runbookLines(result.runbook) },
    { label: "Limits", lines: verbose ? limitsOf(result) : summedAlike(limitsOf(result)) },
    { label: "Not counted", lines: verbose ? wireOnlyLines(result) : [] },
    story,
    { label: "Seen", lines: (result.applications ?? []).map(formatWork) },
    { label: "Notes", lines: verbose ? remarksOf(result) : [] },
    { label: "Checked", lines: verbose ? [formatCoverage(result.coverage)] : [] },
  ];
  const bug = findings.find(({ waived }) => waived?.bug)?.waived?.bug;
  const isRestated =
    about?.kind === "condition" && result.status === "expected" && about.figure !== undefined;
  return {
    status: result.status,
    ...(bug !== undefined && isSuspicion(bug) && { isSuspected: true }),
    ...(bug !== undefined && areOfZooKeeper([bug]) && { isOfZooKeeper: true }),
    headline: headlineOf(result, findings),
    ...(isRestated && about.figure === findings[0]?.figure && { isAboutDemand: true }),
    rows: rows.filter(({ lines }) => lines.some((line) => line !== "")),
  };
}

/** True if a trial with a known bug meets a `--fail-on` condition even without that bug's harm. */
function failsWithoutBugs(result: SummaryInput, about: TrialFinding | undefined): boolean {
  if (result.status !== "known-bug" || about?.condition === undefined) return false;
  const question = { failOn: [about.condition], allowKnownBugs: true };
  return excusedConditions(question, result).length === 0;
}

/** The rows that precede the harms: what failed, and what qualifies the whole result. */
function openingRows(result: SummaryInput, verbose: boolean): SummaryRow[] {
  const names = verbose ? Infinity : NAMES;
  const warnings = [...notCountedLines(result), ...result.warnings];
  return [
    { label: "Must edit", lines: requiredEditLines(result.runbook) },
    ...violationRows(result, names),
    { label: "Our model", lines: [formatModelCheck(result)] },
    { label: "Possible bug", lines: possibleBugsOf(result).map(formatPossibleBug) },
    { label: "Reason", lines: reasonLines(result) },
    {
      label: "Your change",
      lines: [
        ...changeLines(changeCoverageOf(result), names),
        ...otherTrialLines(otherTrialOf(result)),
      ],
    },
    ...serverLogRows(result, verbose),
    warningRow(verbose ? warnings : summedAlike(warnings, namesIn(result.scenario))),
  ];
}

/** Tells the most important events, or with an infinite budget all of them. */
export function storyRow(
  result: SummaryInput,
  budget: number,
  narrative: readonly NarratedEvent[] = result.narrative,
): SummaryRow {
  const shown = budget === Infinity ? narrative : shortStory(narrative, budget);
  const omission = omissionLines(narrative, shown);
  const load = result.phases.find(({ name }) => name === "chaos");
  const lines = eventLines(budget === Infinity ? shown : shown.map(inBrief), load);
  const isInput = ({ kind }: NarratedEvent): boolean => kind === "fault" || kind === "operation";
  const hasAllInputs = narrative.every(
    (event) => !isInput(event) || event.isMinor || shown.includes(event),
  );
  return {
    label: "Story",
    role: "story",
    lines: [...lines, ...omission],
    ...(hasAllInputs && { brief: lines }),
    ...(narrative !== result.narrative && { narrative }),
  };
}

/** Records that were never sent are more than context. */
function loadRow(outcome: Outcome, context: Pick<SummaryRow, "isContext" | "brief">): SummaryRow {
  const unsent = formatUnsent(outcome);
  const lines = [formatLoad(outcome.load), unsent].filter((line) => line !== "");
  return { label: "Load", lines, ...(unsent === "" && context) };
}

function guaranteeRows(result: SummaryInput, unevaluated?: readonly string[]): SummaryRow[] {
  const [broken, held] = [
    formatGuarantees(result, "broken"),
    formatGuarantees(result, "held", unevaluated),
  ];
  return [
    { label: "Not held", lines: [broken] },
    { label: "Held", lines: [held], isContext: true, ...(broken !== "" && { brief: [] }) },
    { label: "Unproven", lines: [formatGuarantees(result, "unproven", unevaluated)] },
  ];
}

/** Leaves out the notes that an untested requirement tells. */
function remarksOf({ notes = [], requirements = [] }: SummaryInput): string[] {
  return notes.filter(
    (note) => !requirements.some((one) => "reason" in one && one.reason === note),
  );
}

function memberOutageLines({ outcome }: SummaryInput, verbose: boolean): string[] {
  const { memberOutages = [], longestOutage } = outcome;
  // A shorter one is usually a part of an outage that the screen shows already.
  const longer = memberOutages.filter(({ from, to }) => to - from > 2 * longestOutage);
  return (verbose ? memberOutages : longer.slice(0, 1)).map(formatMemberOutage);
}

/** The story marks each of these faults, but it may have no room for them. */
function idleFaultLines({ status, faultEffects }: SummaryInput): string[] {
  const idle = faultEffects.filter(({ isIdle, target }) => isIdle && target !== "");
  if (status !== "passed" || idle.length === 0) return [];
  const names = idle.map(({ kind, target, at }) => `${kind} on ${target} at ${formatTime(at)}`);
  return [
    `${idle.length === 1 ? names[0] : plural(idle.length, "fault")} did not delay or break anything`,
  ];
}

/** Formats a summary as unwrapped plain text, for error messages and CI output. */
export function formatSummary(summary: Summary): string {
  const { headline, rows } = summary;
  const lines = rows.flatMap(({ label, lines, role }) =>
    lines.map((line, i) =>
      role === "table" ? `  ${line}` : `  ${(i === 0 ? label : "").padEnd(12)} ${line}`,
    ),
  );
  return [`${statusLabel(summary)}  ${headline}`, ...lines].join("\n").replaceAll("\u00a0", " ");
}

/** Joins at most `limit` names, and counts the rest. */
export function formatNames(names: readonly string[], limit: number): string {
  const more = names.length - limit;
  return `${names.slice(0, limit).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

function violationRows({ violations }: SummaryInput, names: number): SummaryRow[] {
  const [first] = violations;
  if (first === undefined) return [];
  const others = [...new Set(violations.map(({ check }) => check))].slice(1);
  return [
    { label: isCustomCheck(first) ? "Your check" : "Guarantee", lines: [first.description] },
    { label: "Observed", lines: [first.observed] },
    { label: "Also failed", lines: others.length === 0 ? [] : [formatNames(others, names)] },
  ];
}

/** The headline only has room for the start of a long reason, such as a stack trace. */
function reasonLines({ why }: SummaryInput): string[] {
  return why === null || shortened(why) === why ? [] : why.split("\n").slice(0, 3);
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

function clientRows({ result, findings, verbose }: Printing): SummaryRow[] {
  const { outcome, streams, transfers, znodes, groups = [] } = result;
  const summed = (lines: readonly string[], noun: string): readonly string[] =>
    verbose || lines.length < 2
      ? lines
      : [`${lines[0]} (and ${plural(lines.length - 1, `other ${noun}`)})`];
  const twins = groups.flatMap((group) => group.twins ?? []).map(formatTwins);
  const late = groups.flatMap((group) => group.late ?? []).map(formatLateMember);
  const { backlogs, outages, readers } = outcome;
  // The row `Outage` already explains a backlog that an outage built up and that was soon gone.
  const isOfOutage = ({ client, at }: Backlog): boolean =>
    outages.some((own) => own.client === client && own.from <= at && at <= own.to);
  const isRoutine = !findings.some(({ harm }) => harm === "lag") && backlogs.every(isOfOutage);
  return [
    {
      label: "Existing",
      lines: outcome.existing ? [formatExisting(outcome.existing)] : [],
    },
    { label: "ZooKeeper", lines: znodes ? [formatZnodeCounts(znodes)] : [] },
    { label: "Streams", lines: streams ? [formatStreamAccount(streams)] : [] },
    {
      label: "Transfers",
      lines: transfers ? [formatTransferAccount(transfers), ...transferCauses(transfers)] : [],
    },
    { label: "Group", lines: [...summed(twins, "member"), ...summed(late, "member")] },
    {
      label: "Lag",
      // With several readers, the table has the lag of each.
      lines: isRoutine && readers && !verbose ? [] : summed(backlogs.map(formatBacklog), "reader"),
      ...(isRoutine && { brief: [] }),
    },
  ];
}
