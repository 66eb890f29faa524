/** The final screen of a campaign: the status, then failures, known bugs and losses, then totals. */

import type {
  CampaignSummary,
  FailureEntry,
  Occurrences,
} from "../../../campaign/results/summary.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import type { Override } from "../../../scenario/overrides.ts";
import { settingWarnings } from "../../../scenario/settings/names/relevance.ts";
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import { withFailures } from "../../../trial/summary/failed-summary.ts";
import { formatBug, formatPossibleBug } from "../../../trial/summary/finding-rows.ts";
import { formatSkipped } from "../../../trial/summary/format-coverage.ts";
import { changeLines } from "../../../trial/summary/format-real.ts";
import type { SummaryRow } from "../../../trial/summary/summary.ts";
import { type CampaignOutcome, campaignOutcome } from "../campaign-outcome.ts";
import { lossTable, scenarioTable } from "./campaign-table.ts";
import {
  type Commands,
  commandLines,
  commandsOnReleases,
  lossCommands,
  replayCommand,
  runCommand,
  type TrialName,
} from "./commands.ts";
import { field, items } from "./fields.ts";
import { gridLines } from "./grid-lines.ts";
import { rerunLines } from "./rerun-lines.ts";
import { settingLines } from "./setting-lines.ts";
import { stepLines } from "./step-lines.ts";
import { headlineLine, rowLines } from "./summary-lines.ts";
import { compact, elapsed, type Paint, plural, wall } from "./text.ts";

export interface CampaignScreen {
  readonly summary: CampaignSummary;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
  /** Returns a scenario's shipped name or path, as the user gave it. */
  readonly argumentOf: (scenario: string) => string;
  /** The scenarios that ran as an older Kafka, with the overrides that applied to them. */
  readonly historical?: readonly {
    readonly name: string;
    readonly release: string;
    readonly overrides: readonly Override[];
  }[];
  /** Describes the scenarios, seeds and options. */
  readonly title: string;
  /** Notes from reading the settings files. */
  readonly notes: readonly SettingNote[];
  /** The expectations that trials did not meet, but that are not enforced. */
  readonly unenforced?: readonly string[];
  readonly journal: string | null;
  /** The requirements that trials did not meet. Without a violation, the status is then FAILED. */
  readonly failures?: readonly string[];
  /** Reproduces the first trial that did not meet a requirement. */
  readonly failedCommand?: string | undefined;
  readonly verbose: boolean;
}

/** How many entries each list gets without `--verbose`. */
const BRIEF = { failures: 3, bugs: 3, warnings: 3, losses: 5, scenarios: 6, methods: 5 };

export function campaignLines(screen: CampaignScreen, colors: Paint): string[] {
  const { summary, verbose } = screen;
  const outcome = campaignOutcome(summary, verbose);
  const opening = withFailures({ ...outcome, rows: [] }, screen.failures ?? []);
  const limit = (list: keyof typeof BRIEF) => (verbose ? Infinity : BRIEF[list]);
  const showsScenarios = summary.scenarios.size > 1 && summary.scenarios.size <= limit("scenarios");
  const change = summary.trials > 0 ? summary.change?.coverage() : null;
  const blocks = [
    [headlineLine(opening, colors)],
    rowLines(opening.rows),
    tourLines(screen),
    items("Your change", changeLines(change ?? null, limit("methods"))),
    [...settingLines(screen.notes), ...warningLines(screen, outcome, limit("warnings"))],
    stepLines(summary.crashes),
    failureLines(screen, limit("failures"), colors),
    knownBugLines(outcome, limit("bugs")),
    lossTable(outcome.losses, limit("losses"), colors),
    summary.grid === null ? [] : gridLines(summary.grid, verbose),
    showsScenarios ? scenarioTable(summary, colors) : [],
    [
      field("Campaign", screen.title),
      ...rowLines(opening.hasFailed ? outcome.rows.map(withoutRequirements) : outcome.rows),
      ...runLines(summary),
      ...rerunLines(summary, limit("failures")),
    ],
    verbose ? detailLines(summary) : [],
    commandLines(nextCommands(screen, outcome)),
    summary.isTour ? [colors.bold("Try next"), ...commandLines(FIRST_STEPS)] : [],
  ];
  return blocks
    .filter((block) => block.length > 0)
    .flatMap((block, i) => (i === 0 ? block : ["", ...block]));
}

/** A trial's status comes from the checks, so one that misses a requirement may count as passed. */
function withoutRequirements(row: SummaryRow): SummaryRow {
  if (row.role !== "statuses") return row;
  return { ...row, lines: row.lines.map((line) => `${line}, by Kafka's guarantees alone`) };
}

function nameOf(
  screen: CampaignScreen,
  { scenario, seed }: Omit<Occurrences, "trials">,
): TrialName {
  const { variant, argumentOf, historical = [], summary } = screen;
  const { overrides } = historical.find(({ name }) => name === scenario) ?? screen;
  const fingerprint = summary.fingerprintOf({ scenario, seed });
  return { scenario: argumentOf(scenario), seed, variant, overrides, fingerprint };
}

/** Tells a new user why a campaign over all shipped scenarios loses records. */
function tourLines({ summary, historical = [] }: CampaignScreen): string[] {
  if (!summary.isTour) return [];
  const byRelease = new Map<string, string[]>();
  for (const { name, release } of historical) {
    if (summary.scenarios.get(name)?.trials === 0) continue;
    const version = release.replace(/ \(.*/, "");
    byRelease.set(version, [...(byRelease.get(version) ?? []), name]);
  }
  const releases = [...byRelease].map(
    ([version, names]) => `${names.join(", ")} ran as ${version}`,
  );
  return [
    field(
      "On purpose",
      "Some scenarios lose records on purpose, to show what a setting such as acks=1 or an old Kafka bug costs. That is not a failure.",
    ),
    ...(releases.length === 0 ? [] : [field("Historical", releases.join("; "))]),
  ];
}

const FIRST_STEPS: Commands = [
  ["Watch a loss", "npx trial run jepsen-2013 --seed 1 --log short"],
  ["Experiment", "npx trial play"],
  ["Your cluster", "npx trial audit compose.yaml"],
];

function limited(entries: readonly string[], limit: number, noun: string): string[] {
  const more = entries.length - limit;
  return [
    ...entries.slice(0, limit),
    ...(more > 0 ? [`and ${plural(more, noun)} (see --verbose)`] : []),
  ];
}

function warningLines(
  { summary, notes, unenforced = [] }: CampaignScreen,
  outcome: CampaignOutcome,
  limit: number,
): string[] {
  const { end, scenarios } = summary;
  const idle = [...scenarios.values()].filter(({ trials }) => trials === 0).length;
  const unfinished = (end?.unfinished ?? []).map(
    ({ scenario, seed }) => `${scenario} seed ${seed}`,
  );
  const ofFiles = settingWarnings(notes);
  const ofTrials = outcome.warnings
    .filter(({ warning }) => !ofFiles.includes(warning))
    .map(
      ({ warning, trials, scenario, seed }) =>
        `${warning} (${plural(trials, "trial")}, such as ${scenario} seed ${seed})`,
    );
  // What a pass leaves out is never cut.
  const gaps = ofTrials.filter((warning) => /^Not (compared|covered)\b/.test(warning));
  const others = ofTrials.filter((warning) => !gaps.includes(warning));
  const warnings = [
    end?.reason === "interrupted" ? ["the campaign was interrupted"] : [],
    idle > 0 && summary.trials > 0 ? [`${plural(idle, "scenario")} did not run`] : [],
    unfinished.length > 0 ? [`not finished: ${unfinished.join(", ")}`] : [],
    gaps,
    limited(unenforced, limit, "other unmet expectation"),
    limited(others, limit, "other warning"),
  ];
  return items("Warning", warnings.flat());
}

/** Shows one entry per scenario and check, with its lowest seed. */
function failureLines(screen: CampaignScreen, limit: number, colors: Paint): string[] {
  const isViolation = ({ trials }: { trials: readonly FailureEntry[] }) =>
    trials[0]?.kind === "violated";
  const kinds = screen.summary
    .failureKinds()
    .sort((a, b) => Number(isViolation(b)) - Number(isViolation(a)));
  const lines = kinds.slice(0, limit).flatMap(({ trials, needs }) => {
    const first = trials[0] as FailureEntry;
    const { scenario, seed, kind, check, description, observed, file, logged } = first;
    const name = nameOf(screen, first);
    const run = runCommand(
      kind === "not deterministic" ? { ...name, fingerprint: undefined } : name,
    );
    const replay = file === null ? run : replayCommand(file);
    const title = check ?? (kind === "unknown" ? "inconclusive" : kind);
    return [
      `  ${colors.red(title)}: ${plural(trials.length, "trial")} of ${scenario}, first with seed ${seed}`,
      ...(description === null ? [] : [field("  Guarantee", description)]),
      field(check === null ? "  Reason" : "  Observed", observed),
      ...(logged === undefined ? [] : [field("  Logged", logged)]),
      ...(needs === null ? [] : [field("  Needs", needs.faults.join(", ") || "no faults")]),
      ...commandLines([
        ["  Replay", kind === "not deterministic" ? `${run} --verify` : replay],
        ...(needs === null ? [] : [["  Minimal", needs.command] as const]),
      ]),
      ...items("Possible bug", (first.possibleBugs ?? []).map(formatPossibleBug)),
    ];
  });
  const more = kinds.length - limit;
  return more > 0
    ? [...lines, `  and ${plural(more, "other kind")} of failure (see --verbose)`]
    : lines;
}

function knownBugLines({ knownBugs }: CampaignOutcome, limit: number): string[] {
  const bugs = knownBugs.map(
    (bug) =>
      `${formatBug(bug)}: ${plural(bug.trials, "trial")}, such as ${bug.scenario} seed ${bug.seed}`,
  );
  return items("Known bugs", limited(bugs, limit, "other bug"));
}

function runLines(summary: CampaignSummary): string[] {
  const { trials, virtualMicros, end, verified, nondeterministic, canary } = summary;
  const selfChecks = [
    verified > 0 && nondeterministic === 0
      ? [`${plural(verified, "trial")} repeated identically`]
      : [],
    canary?.caught === true ? ["a planted bug was caught"] : [],
  ].flat();
  const stopped = end?.reason === "bail" ? "; stopped by --bail" : "";
  return [
    field(
      "Time",
      `${plural(trials, "trial")} simulated ${elapsed(virtualMicros)} in ${wall(end?.wallMs ?? 0)}${stopped}`,
    ),
    ...(selfChecks.length === 0 ? [] : [field("Self-test", selfChecks.join("; "))]),
  ];
}

function detailLines(summary: CampaignSummary): string[] {
  const waived = summary
    .sortedOutside("cause")
    .map(
      ({ cause, clause, scenario, trials, seed, because }) =>
        `${cause} (${clause}): ${plural(trials, "trial")} of ${scenario}. Seed ${seed}: ${because}`,
    );
  const missing = summary
    .expectedButNotSeen()
    .map(({ scenario, clause }) => `${clause} in ${scenario}`);
  const reached = summary.goalsReached();
  const never = summary.goalsNeverReached();
  const rare = reached
    .filter(({ trials }) => trials * 100 < summary.trials)
    .map(({ name, trials }) => `${name} (${trials})`);
  const seconds = (summary.end?.wallMs ?? 0) / 1000;
  return [
    ...items("Waived", waived),
    ...items("Not seen", missing),
    ...items("Skipped", formatSkipped(summary.coverage.coverage())),
    ...items("Goals", [
      `${reached.length} of ${reached.length + never.length} reached`,
      ...(rare.length === 0 ? [] : [`rarely: ${rare.join(", ")}`]),
      ...(never.length === 0 ? [] : [`never: ${never.join(", ")}`]),
    ]),
    field(
      "Speed",
      `${compact(summary.events)} events, ${compact(seconds > 0 ? summary.events / seconds : 0)} per second`,
    ),
  ];
}

function nextCommands(screen: CampaignScreen, outcome: CampaignOutcome): Commands {
  const { summary, journal } = screen;
  const [failure] = summary.sortedFailures();
  const example =
    failure ?? outcome.knownBugs[0] ?? outcome.losses[0] ?? summary.sortedOutside()[0];
  const commands: Commands[number][] = [];
  if (failure === undefined && screen.failedCommand !== undefined) {
    commands.push(["Reproduce", screen.failedCommand]);
  } else if (example !== undefined) {
    const name = nameOf(screen, example);
    const stored = summary.reruns.find(
      ({ isExtra, file, fingerprint }) =>
        isExtra && (file === failure?.file || fingerprint === name.fingerprint),
    );
    commands.push(["Reproduce", stored ? replayCommand(stored.file) : runCommand(name)]);
    if (example === outcome.losses[0]) commands.push(...lossCommands(name, stored?.file ?? null));
  }
  if (failure?.file != null && failure.kind === "violated") {
    commands.push(["Shrink", `npx trial shrink ${shellWord(failure.file)}`]);
    commands.push(...commandsOnReleases(failure, failure.file));
  }
  if (journal === null) return commands;
  if (summary.end?.reason === "interrupted")
    commands.push(["Resume", "npx trial campaign --resume"]);
  return [...commands, ["Journal", journal]];
}
