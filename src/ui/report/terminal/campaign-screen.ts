/** The screen at the end of a campaign: verdicts by scenario, goals, losses outside, what to do next. */
import { shellWord } from "../../../campaign/shell-word.ts";
import {
  type CampaignSummary,
  compareClauses,
  type OutsideCount,
  type ScenarioCounts,
} from "../../../campaign/summary.ts";
import { campaignOutcome } from "../campaign-outcome.ts";
import { briefLines } from "./campaign-brief.ts";
import { type CampaignScreen, endLines, failureLines } from "./campaign-failures.ts";
import { ROWS_UNFOLDED, tableLines } from "./campaign-table.ts";
import { commandLines, overrideWords, runCommand, trialCommands } from "./commands.ts";
import { compact, elapsed, grouped, type Paint, plural, screenWidth, wall, wrap } from "./text.ts";

export function campaignLines(screen: CampaignScreen, colours: Paint): string[] {
  const { summary, verbose = false } = screen;
  const outcome = outcomeLines(summary, colours);
  if (!verbose && summary.scenarios.size > ROWS_UNFOLDED) {
    return ["", ...briefLines(screen, outcome[0] as string, colours)];
  }
  return [
    "",
    ...outcome,
    ...tableLines(summary, colours),
    "",
    ...totalLines(summary, colours),
    ...outsideLines(screen, colours),
    ...(verbose ? goalLines(summary, colours) : []),
    ...failureLines(screen, colours),
    ...nextLines(screen),
  ];
}

/** What became of the users' data: the answer, before any verdict. */
function outcomeLines(summary: CampaignSummary, colours: Paint): string[] {
  const { text, tone, more } = campaignOutcome(summary);
  const colour = { good: colours.green, warning: colours.yellow, bad: colours.red }[tone];
  const [head = "", ...rest] = wrap(text, screenWidth(), 2).split("\n");
  return [
    colours.bold(colour(head)),
    ...rest,
    ...more.map((line) => `  ${wrap(line, screenWidth(), 2)}`),
    "",
  ];
}

function totalLines(summary: CampaignSummary, colours: Paint): string[] {
  const { trials, held, violated, unknown, errors, nondeterministic, end } = summary;
  const wallMs = end?.wallMs ?? 0;
  const words = [colours.green(`${grouped(held)} held`)];
  if (violated > 0) words.push(colours.red(`${grouped(violated)} violated`));
  if (unknown > 0) words.push(colours.yellow(`${grouped(unknown)} unknown`));
  if (errors > 0) words.push(colours.red(`${plural(errors, "internal error")} among them`));
  if (nondeterministic > 0)
    words.push(colours.red(`${grouped(nondeterministic)} not deterministic`));
  const perSecond = wallMs > 0 ? summary.events / (wallMs / 1000) : 0;
  const speedup = wallMs > 0 ? summary.virtualMicros / 1000 / wallMs : 0;
  const lines = [
    `${colours.bold(plural(trials, "trial"))}: ${words.join(", ")}`,
    `  ${compact(summary.events)} events, ${elapsed(summary.virtualMicros)} of virtual time in ` +
      `${wall(wallMs)}: ${compact(perSecond)} events/s, ${grouped(speedup)}x real time`,
  ];
  if (summary.verified > 0 && nondeterministic === 0) {
    lines.push(`  ${plural(summary.verified, "trial")} ran twice: the same to the last event`);
  }
  if (summary.canary?.caught === true) {
    lines.push("  1 more trial had a bug put in on purpose, which was caught");
  }
  return [...lines, ...endLines(summary, colours)];
}

/** One entry per clause: where, why in one trial, and the command to see it. */
function outsideLines(
  { summary, variant, overrides, argumentOf }: CampaignScreen,
  colours: Paint,
): string[] {
  const byClause = new Map<string, OutsideCount[]>();
  for (const entry of summary.sortedOutside()) {
    const same = byClause.get(entry.clause);
    if (same === undefined) byClause.set(entry.clause, [entry]);
    else same.push(entry);
  }
  const clauses = [...byClause.keys()].sort(compareClauses);
  const lines: string[] = [];
  if (clauses.length > 0) {
    lines.push("", colours.bold("Outside the guarantee: what Kafka does not promise there"));
  }
  for (const clause of clauses) {
    const entries = byClause.get(clause) as OutsideCount[];
    const { scenario, seed, waiver, because } = entries[0] as OutsideCount;
    const where = entries.map((entry) => {
      const of = summary.scenarios.get(entry.scenario)?.trials ?? 0;
      return `${entry.scenario}\u00a0(${grouped(entry.trials)}\u00a0of\u00a0${grouped(of)})`;
    });
    const name = { scenario: argumentOf(scenario), seed, variant, overrides };
    lines.push(
      `  ${colours.yellow(clause.padEnd(6))} ${colours.bold(waiver)}`,
      `         ${wrap(where.join(", "), screenWidth(), 9)}`,
      `         ${wrap(because, screenWidth(), 9)}`,
      `         ${colours.dim(runCommand(name))}`,
    );
  }
  const missing = summary.expectedButNotSeen();
  if (missing.length > 0) {
    lines.push("", colours.bold("Expected outside the guarantee, but did not show"));
    for (const { scenario, clause } of missing) lines.push(`  ${clause.padEnd(6)} ${scenario}`);
  }
  return lines;
}

function goalLines(summary: CampaignSummary, colours: Paint): string[] {
  const reached = summary.goalsReached();
  const never = summary.goalsNeverReached();
  if (summary.trials === 0) return [];
  const rare = reached.filter(({ trials }) => trials * 100 < summary.trials);
  const lines = [
    "",
    `${colours.bold("Goals")}: ${reached.length} of ${reached.length + never.length} situations reached`,
  ];
  if (rare.length > 0) {
    const words = rare.map(({ name, trials }) => `${name} (${trials})`);
    lines.push(`  rare   ${wrap(words.join(", "), screenWidth(), 9)}`);
  }
  if (never.length > 0) {
    lines.push(`  ${colours.yellow("never")}  ${wrap(never.join(", "), screenWidth(), 9)}`);
  }
  return lines;
}

function nextLines({ summary, variant, overrides, argumentOf, journal }: CampaignScreen): string[] {
  const failure = summary.sortedFailures()[0];
  const lines = [""];
  if (failure !== undefined) {
    const name = {
      scenario: argumentOf(failure.scenario),
      seed: failure.seed,
      variant,
      overrides,
    };
    lines.push(...commandLines(trialCommands(name, failure.file)));
  } else {
    const more: [string, string][] = [["Explore", "npx trial list"]];
    const outside = summary.sortedOutside();
    const loss = outside.find(({ checks }) => checks.has("NoAcknowledgedWriteLost")) ?? outside[0];
    if (loss !== undefined) {
      const { scenario, seed } = loss;
      const name = { scenario: argumentOf(scenario), seed, variant, overrides };
      more.push(["See a loss", `${runCommand(name)} --log short`]);
      more.push(["as a page", runCommand(name).replace("trial run", "trial view")]);
    }
    // The one with the largest trials has the most left to find.
    let largest: ScenarioCounts | null = null;
    for (const counts of summary.scenarios.values()) {
      if (counts.trials > 0 && counts.events > (largest?.events ?? 0)) largest = counts;
    }
    if (largest !== null) {
      const words = [shellWord(argumentOf(largest.name)), ...overrideWords(overrides)];
      more.push(["Go on", `npx trial campaign ${words.join(" ")} --budget 10m`]);
    }
    lines.push(...commandLines(more));
  }
  if (journal !== null) {
    const resume: [string, string][] =
      summary.end?.reason === "interrupted" ? [["Resume", "npx trial campaign --resume"]] : [];
    lines.push(...commandLines([...resume, ["Journal", journal]]));
  }
  return lines;
}
