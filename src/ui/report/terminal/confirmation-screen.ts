/** The result of carrying a failure of the model over to real Kafka. */
import { causeOf, type Failure, type Match } from "../../../extensions/real-kafka/confirm/match.ts";
import type { Portable } from "../../../extensions/real-kafka/confirm/portable.ts";
import { field } from "./fields.ts";
import { type Paint, plural, screenWidth, wrap } from "./text.ts";

/** One trial on real Kafka. */
export interface Attempt {
  readonly command: string;
  readonly match: Match;
  /** The checks that it violated. */
  readonly violated: readonly string[];
}

export interface Confirmation {
  /** The model's finding. */
  readonly finding: Failure;
  readonly seeds: Portable["seeds"];
  readonly attempts: readonly Attempt[];
  /** The attempt that came closest. */
  readonly best: Attempt;
}

export function confirmationLines(confirmation: Confirmation, colors: Paint): string[] {
  const { finding, seeds, attempts, best } = confirmation;
  const { match } = best;
  const label = match.kind === "confirmed" ? "CONFIRMED" : "NOT CONFIRMED";
  const headline = wrap(headlineOf(confirmation), screenWidth(), label.length + 2);
  const rewriting = `as recorded, ${seeds.literal} of ${seeds.tried} seeds fail in the model, and with roles and triggers ${seeds.rewritten}`;
  const unfinished = attempts.filter((one) => one.match.kind === "inconclusive").length;
  const other = attempts.find((one) => one !== best && one.violated.length > 0);
  return [
    `${colors.bold(colors.yellow(label))}  ${headline}`,
    "",
    field("Model", formatFinding(finding)),
    ...("finding" in match ? [field("Real Kafka", formatFinding(match.finding))] : []),
    ...(best.violated.length === 0
      ? []
      : [field("Violated", `${best.violated.join(", ")} on real Kafka`)]),
    field("Seeds", rewriting),
    field(
      "Tried",
      `${plural(attempts.length, "trial")} on real Kafka${unfinished > 0 ? `, ${unfinished} inconclusive` : ""}`,
    ),
    "",
    `  ${"Reproduce".padEnd(13)}${best.command}`,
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
    finding,
    modelSeeds: seeds,
    attempts: attempts.map(({ match: { kind, ...details }, ...attempt }) => ({
      ...attempt,
      confirmation: kind,
      ...details,
    })),
  };
}

function headlineOf({ finding, best: { match } }: Confirmation): string {
  const { check } = finding;
  switch (match.kind) {
    case "confirmed":
      return causeOf(finding) === null
        ? `real Kafka violated ${check} in the same way`
        : `${check} failed on real Kafka for the same cause, ${causeOf(finding)}`;
    case "same-cause":
      return `real Kafka shows ${causeOf(finding)} too, but through ${match.finding.check} and not ${check}`;
    case "other-cause":
      return `${check} failed on real Kafka too, but ${causeOf(finding) === causeOf(match.finding) ? "its finding reads differently" : "for another cause"}`;
    case "not-reproduced":
      return `${check} held on real Kafka, so the model may be wrong, or these seeds missed a race`;
    case "inconclusive":
      return `no trial on real Kafka could tell: ${match.why}`;
  }
}

function formatFinding(finding: Failure): string {
  const cause =
    "because" in finding ? `${causeOf(finding)}: ${finding.because}` : "no waiver covers it";
  return `${finding.check}: ${finding.observed} (${cause})`;
}
