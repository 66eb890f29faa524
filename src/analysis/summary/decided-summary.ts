/** Makes a summary show the decision on the user's question. Every screen, file and page goes through this. */
import { PATIENCE } from "../../trial/conditions/kind.ts";
import { conditionName, type Decision, NO_LOSS_TO_BUGS } from "../../trial/gate/decide.ts";
import { grouped } from "../../util/numbers.ts";
import { summedAlike } from "./alike.ts";
import type { SummaryRow } from "./row.ts";
import type { Summary } from "./summary.ts";

/** The most reasons and remedies that a screen lists. JSON has all of them. */
const LISTED = 4;

/** With `isOfSeveral`, each figure is the worst of several trials. */
export function withDecision(summary: Summary, decision: Decision, isOfSeveral = false): Summary {
  const { status, failed, untested } = decision;
  const figures = { label: "Conditions", lines: figureLines(decision, isOfSeveral) };
  const reasons = [...new Set(untested.map(({ reason }) => reason))];
  const remedies = { label: "To test it", lines: fewOf(untested.map(({ remedy }) => remedy)) };
  if (status === "inconclusive" && summary.status !== "inconclusive") {
    const [first = "", ...others] = reasons;
    const isHarmless = summary.status === "passed";
    return {
      status,
      headline: isHarmless ? first : `${first}; ${summary.headline}`,
      rows: before(summary.rows, [
        { label: "Untested", lines: fewOf(others) },
        remedies,
        { label: "Result", lines: isHarmless ? [summary.headline] : [] },
        figures,
      ]),
    };
  }
  const ofBugs = failed.filter(({ name }) => name === NO_LOSS_TO_BUGS);
  const rows = before(summary.rows, [
    {
      label: "Fails",
      lines:
        status === "known-bug"
          ? ofBugs.map(({ reason }) => `${reason}, which only --allow-known-bugs accepts`)
          : [],
    },
    { label: "Untested", lines: fewOf(reasons.filter((reason) => reason !== summary.headline)) },
    ...(status === "inconclusive" ? [remedies] : []),
    figures,
  ]);
  const demands = failed.filter((requirement) => !ofBugs.includes(requirement));
  return withFailures(
    {
      ...summary,
      ...(status === "known-bug" && { status }),
      ...(ofBugs.length > 0 && { isTour: false }),
      rows,
    },
    status,
    demands.map(({ reason }) => reason),
  );
}

/** The reason for a failure has the figure of one trial, so that is not repeated. */
function figureLines({ figures = [], failed }: Decision, isOfSeveral: boolean): string[] {
  const phrases = figures.flatMap(({ condition, figure, isExceeded }) => {
    const hasFailed = failed.some(({ name }) => name === conditionName(condition));
    // Every trial has the condition that no procedure gives up.
    if (hasFailed ? !isOfSeveral : condition === PATIENCE) return [];
    return `${condition} (${figure}${isExceeded && !hasFailed ? ", with a known bug" : ""})`;
  });
  const opening = isOfSeveral ? "at worst in one trial: " : "";
  return phrases.length === 0 ? [] : [opening + phrases.join(", ")];
}

/** The failures decide the exit code, so they become the headline unless there is a violation. */
function withFailures(
  summary: Summary,
  decided: Decision["status"],
  failures: readonly string[],
): Summary {
  if (failures.length === 0) return summary;
  const { status, headline, rows } = summary;
  if (decided === "violated")
    return { ...summary, rows: [{ label: "Unmet", lines: failures }, ...rows] };
  // The trial's own headline starts with the figure that failed, and goes on with the other harms.
  if (summary.isAboutDemand && failures.length === 1) return { ...summary, hasFailed: true };
  // The rows name a known bug, which need not have caused the harm that the headline ends with.
  const result =
    status === "inconclusive" || status === "violated" ? `${headline} (${status})` : headline;
  return {
    ...summary,
    hasFailed: true,
    headline: failures.join("; "),
    rows: [{ label: "Result", lines: [result] }, ...rows],
  };
}

function before(rows: readonly SummaryRow[], added: readonly SummaryRow[]): SummaryRow[] {
  const filled = added.filter(({ lines }) => lines.length > 0);
  return [...filled.map((row) => ({ ...row, role: "requirement" as const })), ...rows];
}

function fewOf(all: readonly string[]): string[] {
  const lines = summedAlike([...new Set(all)]);
  if (lines.length <= LISTED) return lines;
  return [
    ...lines.slice(0, LISTED - 1),
    `and ${grouped(lines.length - LISTED + 1)} more (see --json)`,
  ];
}
