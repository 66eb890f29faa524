/** The result of carrying a failure of the model over to real Kafka. */

import { field } from "../../../src/ui/report/terminal/fields.ts";
import { type Paint, plural, screenWidth, wrap } from "../../../src/ui/report/terminal/text.ts";
import type { Undecided } from "../confirm/claim.ts";
import { causeOf, type Failure, type Match } from "../confirm/match.ts";
import type { Portable } from "../confirm/portable.ts";

/** One trial on real Kafka. */
export interface Attempt {
  readonly command: string;
  readonly match: Match;
  /** The checks that it violated. */
  readonly violated: readonly string[];
}

export interface Confirmation {
  /** What was tested on real Kafka, such as `the property fails`. */
  readonly claim: string;
  /** Says what the claim has to do with a property. */
  readonly note?: string | undefined;
  /** The model's finding. */
  readonly finding: Failure;
  /** False if no built-in check reports that finding. */
  readonly isOfCheck: boolean;
  readonly seeds: Portable["seeds"];
  readonly attempts: readonly Attempt[];
  /** The attempt that came closest. */
  readonly best: Attempt;
}

export function confirmationLines(confirmation: Confirmation, colors: Paint): string[] {
  const { finding, isOfCheck, note, seeds, attempts, best } = confirmation;
  const { match } = best;
  const rewriting = `as recorded, ${seeds.literal} of ${seeds.tried} seeds fail in the model, and with roles and triggers ${seeds.rewritten}`;
  const unfinished = attempts.filter((one) => one.match.kind === "inconclusive").length;
  const other = attempts.find((one) => one !== best && one.violated.length > 0);
  return [
    firstLine(match.kind, headlineOf(confirmation), colors),
    "",
    ...(note === undefined ? [] : [field("Property", note)]),
    field("Model", isOfCheck ? formatFinding(finding) : finding.observed),
    ...realLines(match),
    ...causeLines(finding, match),
    ...(best.violated.length === 0
      ? []
      : [field("Violated", `${best.violated.join(", ")} on real Kafka`)]),
    field("Seeds", rewriting),
    field(
      "Tried",
      `${plural(attempts.length, "trial")} on real Kafka${unfinished > 0 ? `, ${unfinished} inconclusive` : ""}`,
    ),
    ...("advice" in match ? [field("To decide", match.advice)] : []),
    "",
    `  ${"Reproduce".padEnd(13)}${best.command}`,
    ...(note === undefined ? [] : [field("", "This runs the trial without the property.")]),
    ...(other === undefined
      ? []
      : [field("Also failed", other.violated.join(", ")), `  ${"".padEnd(13)}${other.command}`]),
  ];
}

export function confirmationJson(confirmation: Confirmation): object {
  const { finding, seeds, attempts, best } = confirmation;
  return {
    confirmation: best.match.kind,
    headline: headlineOf(confirmation),
    claim: confirmation.claim,
    finding,
    modelSeeds: seeds,
    attempts: attempts.map(({ command, violated, match: { kind, ...details } }) => ({
      command,
      violated,
      confirmation: kind,
      ...details,
    })),
  };
}

type Untested = Undecided & Pick<Confirmation, "note">;

/** The result if there was nothing to try on real Kafka. */
export function untestedLines({ why, advice, note }: Untested, colors: Paint): string[] {
  return [
    firstLine("inconclusive", why, colors),
    "",
    ...(note === undefined ? [] : [field("Property", note)]),
    field("Tried", "no trial on real Kafka"),
    field("To decide", advice),
  ];
}

export function untestedJson({ why, advice }: Untested): object {
  return { confirmation: "inconclusive", headline: why, advice, attempts: [] };
}

function firstLine(kind: Match["kind"], headline: string, colors: Paint): string {
  const label =
    kind === "confirmed" || kind === "inconclusive" ? kind.toUpperCase() : "NOT CONFIRMED";
  return `${colors.bold(colors.yellow(label))}  ${wrap(headline, screenWidth(), label.length + 2)}`;
}

function realLines(match: Match): string[] {
  if ("finding" in match && match.finding)
    return [field("Real Kafka", formatFinding(match.finding))];
  return "observed" in match && match.observed ? [field("Real Kafka", match.observed)] : [];
}

function causeLines(finding: Failure, match: Match): string[] {
  if (match.kind !== "confirmed" || match.hasSameCause === undefined) return [];
  const cause = causeOf(finding) ?? `this violation of ${finding.check}`;
  const text = match.hasSameCause
    ? `the same as in the model: ${cause}`
    : `not the model's: real Kafka did not show ${cause}`;
  return [field("Cause", text)];
}

function headlineOf({ claim, finding, best: { match } }: Confirmation): string {
  const missed = `no trial on real Kafka showed that ${claim}`;
  switch (match.kind) {
    case "confirmed":
      return `${claim} on real Kafka too`;
    case "same-cause":
      return `${missed}, but one had the same cause, through ${match.finding.check}`;
    case "other-cause":
      return `${missed}, but ${finding.check} failed for another cause`;
    case "not-reproduced":
      return `${missed}, so the model may be wrong, or these seeds missed a race`;
    case "inconclusive":
      return `no trial on real Kafka could tell: ${match.why}`;
  }
}

function formatFinding(finding: Failure): string {
  const cause =
    "because" in finding ? `${causeOf(finding)}: ${finding.because}` : "no waiver covers it";
  return `${finding.check}: ${finding.observed} (${cause})`;
}
