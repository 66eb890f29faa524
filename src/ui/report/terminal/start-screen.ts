/** The screen of `npm start`: a verdict for each guarantee and control plane, a loss, a counterexample, and what to try next. */

import { type Summary, summarize } from "../../../analysis/summary/summary.ts";
import { formatRecords } from "../../../trial/failure/harms.ts";
import { firedFaults } from "../../../trial/judge/warnings.ts";
import type { Reach, ReachedEvent } from "../../../trial/outcome/health/reach.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { STATUSES } from "../../../trial/status.ts";
import { eventLines, mostImportant } from "../../../trial/story/budget.ts";
import { type Commands, commandLines, runCommand, type TrialName } from "./commands.ts";
import { headlineLine, rowLines } from "./summary-lines.ts";
import { type Paint, plural } from "./text.ts";

export interface NamedResult {
  readonly name: TrialName;
  readonly result: TrialResult;
  readonly reach: Reach;
}

interface Column {
  readonly title: string;
  readonly trials: readonly NamedResult[];
}

const GUARANTEES = [
  ["Offsets immutable", "OffsetImmutability"],
  ["Order per key", "OrderPerKey"],
  ["No loss, acks=all", "NoAcknowledgedWriteLost"],
] as const;

/** One list for each line. */
const REACHED: readonly (readonly ReachedEvent[])[] = [
  ["quorum election", "expired session", "controller election"],
  ["log truncation", "retransmission"],
];

const STORY_EVENTS = 4;

const NEXT_STEPS: Commands = [
  ["Your claim", "follow docs/guides/checking-a-claim.md"],
  ["Your faults", "follow docs/guides/first-lost-write.md"],
];

export function worstOf(trials: readonly NamedResult[]): NamedResult {
  const rank = ({ result }: NamedResult): number => STATUSES.indexOf(result.status);
  return trials.reduce((worst, trial) => (rank(trial) < rank(worst) ? trial : worst));
}

export function startLines(
  columns: readonly Column[],
  loss: NamedResult,
  counterexample: readonly string[],
  colors: Paint,
): string[] {
  const row = (label: string, cell: (column: Column) => string): string =>
    `  ${label.padEnd(19)}${columns.map((column) => cell(column).padEnd(30)).join("")}`.trimEnd();
  // A waived finding of another check, such as an election of the last known leader, breaks no guarantee.
  const hasHeld = ({ result }: NamedResult): boolean =>
    result.status !== "known-bug" && GUARANTEES.every(([, check]) => holds(check, result));
  const others = columns.flatMap(({ trials }) => trials).filter((trial) => !hasHeld(trial));
  return [
    ...(others.length === 0
      ? [
          colors.bold(
            "Kafka's three guarantees held under crashes, pauses, partitions and packet loss",
          ),
        ]
      : storyLines(worstOf(others), colors)),
    "",
    colors.bold(row("Model of Kafka", ({ title }) => title)),
    ...GUARANTEES.map(([label, check]) => row(label, (column) => verdictOf(check, column))),
    ...reachLines(columns.flatMap(({ trials }) => trials)),
    "",
    colors.bold("With unsafe settings, Kafka loses records, as it documents:"),
    headlineLine(lossSummary(loss.result), colors),
    ...commandLines([["Reproduce", runCommand(loss.name)]]),
    "",
    ...counterexample,
    "",
    colors.bold("Try next"),
    ...commandLines(NEXT_STEPS),
  ];
}

/** The line above it announces a loss, and `trial run` has the other harms. */
function lossSummary(result: TrialResult): Summary {
  return { ...summarize(result), headline: formatRecords("lost", result.outcome) };
}

function reachLines(trials: readonly NamedResult[]): string[] {
  const total = (event: ReachedEvent): string =>
    plural(
      trials.reduce((sum, { reach }) => sum + (reach.get(event) ?? 0), 0),
      event,
    );
  return REACHED.map(
    (events, i) => `  ${(i === 0 ? "Reached" : "").padEnd(9)}${events.map(total).join(", ")}`,
  );
}

/** A waived finding counts too. */
function fails(check: string, { violations, outside }: TrialResult): boolean {
  return [...violations, ...outside].some((finding) => finding.check === check);
}

function holds(check: string, result: TrialResult): boolean {
  const { verdict, coverage } = result;
  return verdict === "held" && coverage.evaluated.includes(check) && !fails(check, result);
}

function verdictOf(check: string, { trials }: Column): string {
  const results = trials.map(({ result }) => result);
  const failed = results.filter((result) => fails(check, result));
  if (failed.length > 0) return `FAILED in ${failed.length} of ${plural(results.length, "trial")}`;
  const held = results.filter((result) => holds(check, result));
  if (held.length === 0) return "not checked";
  return `held: ${plural(held.length, "trial")}, ${plural(held.flatMap(firedFaults).length, "fault")}`;
}

function storyLines({ name, result }: NamedResult, colors: Paint): string[] {
  const summary = summarize(result);
  const lines = eventLines(mostImportant(result.narrative, STORY_EVENTS));
  return [
    headlineLine(summary, colors),
    ...rowLines([{ label: "Story", lines }]),
    ...commandLines([["Reproduce", runCommand(name)]]),
  ];
}
