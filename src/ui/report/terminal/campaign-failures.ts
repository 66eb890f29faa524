/** What every last screen of a campaign has: how it ended, and what failed. */
import { shellWord } from "../../../campaign/shell-word.ts";
import type { CampaignSummary, FailureEntry } from "../../../campaign/summary.ts";
import type { Override } from "../../../scenario/overrides.ts";
import { runCommand } from "./commands.ts";
import { grouped, type Paint, plural, screenWidth, wrap } from "./text.ts";

const FAILURES_LISTED = 10;

export interface CampaignScreen {
  readonly summary: CampaignSummary;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
  /** Arguments by scenario name: a shipped name or a path. */
  readonly argumentOf: (scenario: string) => string;
  readonly journal: string | null;
  /** Every scenario, clause and goal. */
  readonly verbose?: boolean;
}

/** What is not told by numbers: failures of before, and why it ended. */
export function endLines(summary: CampaignSummary, colours: Paint): string[] {
  const { end } = summary;
  const lines: string[] = [];
  if (summary.knownRun > 0) {
    lines.push(
      `  ${plural(summary.knownRun, "known failing seed")} ran first: ${grouped(summary.knownHeld)} hold now`,
    );
  }
  if (summary.canary?.caught === false) {
    const words = `The checks see nothing: ${summary.canary.variant}, put in on purpose, was not caught`;
    lines.push(`  ${colours.red(wrap(words, screenWidth(), 2))}`);
  }
  if (end !== null && end.reason !== "seeds" && end.reason !== "budget") {
    lines.push(`  ${colours.yellow(end.reason === "bail" ? "stopped at --bail" : "interrupted")}`);
  }
  if (end !== null && end.unfinished.length > 0) {
    const names = end.unfinished.map(({ scenario, seed }) => `${scenario} ${seed}`);
    lines.push(`  not finished: ${wrap(names.join(", "), screenWidth(), 4)}`);
  }
  return lines;
}

/** One entry for each check in each scenario, with its first seed. */
export function failureLines(
  { summary, variant, overrides, argumentOf }: CampaignScreen,
  colours: Paint,
): string[] {
  const kinds = summary.failureKinds();
  if (kinds.length === 0) return [];
  const lines = ["", colours.bold(colours.red("Failures"))];
  for (const { trials, needs } of kinds.slice(0, FAILURES_LISTED)) {
    const { scenario, seed, kind, check, description, observed, file } = trials[0] as FailureEntry;
    const number = `${plural(trials.length, "trial")}, first seed ${seed}`;
    lines.push(`  ${colours.red(check ?? kind)}  ${scenario}: ${number}`);
    if (description !== null) lines.push(`    must hold  ${wrap(description, screenWidth(), 15)}`);
    lines.push(`    observed   ${wrap(observed, screenWidth(), 15)}`);
    const run = runCommand({ scenario: argumentOf(scenario), seed, variant, overrides });
    if (kind === "not deterministic") lines.push(`    ${run} --verify`);
    else lines.push(`    ${file === null ? run : `npx trial replay ${shellWord(file)}`}`);
    if (needs !== null) {
      lines.push(`    needs ${needs.faults.join(", ") || "no fault"}`, `    ${needs.command}`);
    }
  }
  if (kinds.length > FAILURES_LISTED) {
    lines.push(`  ... and ${grouped(kinds.length - FAILURES_LISTED)} more kinds in the journal`);
  }
  return lines;
}
