/** The final screen of a campaign: the status, then failures, known bugs and losses, then totals. */

import { shapeOf } from "../../../analysis/summary/alike.ts";
import { formatSkipped } from "../../../analysis/summary/format-coverage.ts";
import { changeLines } from "../../../analysis/summary/format-real.ts";
import { inBriefForm, warningRow } from "../../../analysis/summary/row.ts";
import type { Summary, SummaryRow } from "../../../analysis/summary/summary.ts";
import { tableRow } from "../../../analysis/summary/table.ts";
import type { CampaignSummary, Occurrences } from "../../../campaign/results/summary.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import type { Override } from "../../../scenario/overrides.ts";
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import { RECORD_FIGURES } from "../../../trial/outcome/harm-names.ts";
import { briefly } from "../../../trial/phrases.ts";
import { STATUSES, type Status, worstStatus } from "../../../trial/status.ts";
import { amountIn, briefAmount } from "../../../trial/volume.ts";
import { distinctBy, groupBy } from "../../../util/group-by.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import {
  type CampaignOutcome,
  campaignOutcome,
  decided,
  headlineBesideRows,
} from "../campaign-outcome.ts";
import {
  type DistinctFailure,
  distinctFailures,
  failureRows,
  formatOccurrences,
  knownBugRow,
} from "./campaign-findings.ts";
import { harmRows } from "./campaign-harms.ts";
import {
  type Commands,
  commandLines,
  commandsOnReleases,
  labeledOnce,
  lossCommands,
  replayCommand,
  runCommand,
  type TrialName,
} from "./commands.ts";
import { gridLines } from "./grid-lines.ts";
import { filesToReplay, rerunRows } from "./rerun-rows.ts";
import { settingLines } from "./setting-lines.ts";
import { stepLines } from "./step-lines.ts";
import { headlineLine, paragraphs, rowLines } from "./summary-lines.ts";
import { compact, elapsed, grouped, type Paint, plural, wall } from "./text.ts";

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
  /** Null if there is none, or if the user has no use for its path. */
  readonly journal: string | null;
  /** The flags of the question, which a command that repeats a trial needs. */
  readonly question?: Pick<TrialName, "failOn" | "allowKnownBugs">;
  /** These repeat trials that did not meet a requirement. */
  readonly failedCommands?: Commands;
  readonly verbose: boolean;
}

/** The most commands, scenarios in the table, and gaps in a patch's coverage without `--verbose`. */
const BRIEF = { commands: 3, scenarios: 6, methods: 5 };

/** A longer screen has its rows in their brief form. */
const MOST_LINES = 35;

export function campaignLines(screen: CampaignScreen, colors: Paint): string[] {
  const { summary, verbose, journal } = screen;
  const limit = (list: keyof typeof BRIEF): number => (verbose ? Infinity : BRIEF[list]);
  const outcome = campaignOutcome(summary, verbose);
  const failures = distinctFailures(summary, verbose);
  const isInRow = summary.decision?.status === "failed" && !verbose && !summary.isTour;
  const headline = isInRow ? headlineBesideRows(summary) : outcome.headline;
  const opening = decided<Summary>({ ...outcome, headline, rows: [] }, summary);
  const harms = harmRows(summary, outcome, verbose);
  const change = summary.trials > 0 ? summary.change?.coverage() : null;
  const elsewhere = [
    "Must edit",
    "Your change",
    "Outage",
    ...harms.map(({ label }) => label),
    ...(verbose ? [] : rowsWithoutNews(screen, harms)),
  ];
  const totals = outcome.rows.filter(({ label }) => !elsewhere.includes(label));
  const linesUnder = (label: string): readonly string[] =>
    outcome.rows.find((row) => row.label === label)?.lines ?? [];
  const rows: SummaryRow[] = [
    ...opening.rows,
    ...tourRows(screen),
    { label: "Must edit", lines: linesUnder("Must edit") },
    {
      label: "Your change",
      lines: [...changeLines(change ?? null, limit("methods")), ...linesUnder("Your change")],
    },
    ...failureRows(failures, verbose),
    knownBugRow(outcome, verbose),
    ...harms,
    ...outcome.rows.filter(({ label }) => label === "Outage"),
    ...(summary.scenarios.size <= limit("scenarios") ? scenarioRows(summary) : []),
    warningRow(warningsOf(screen, outcome)),
    { label: "Note", lines: verbose ? budgetNotes(summary) : [] },
    { label: "Campaign", lines: [screen.title], brief: [] },
    ...totals,
    ...rerunRows(summary, verbose),
    ...(verbose ? detailRows(summary) : []),
    { label: "Journal", lines: journal === null ? [] : [journal] },
  ];
  const commands = distinctBy(nextCommands(screen, outcome, failures), ([, command]) => command);
  const linesOf = (shown: readonly SummaryRow[]): string[] =>
    paragraphs([
      [headlineLine(opening, colors)],
      stepLines(summary.crashes),
      summary.grid === null ? [] : gridLines(summary.grid, verbose),
      [...rowLines(shown), ...(verbose ? settingLines(screen.notes) : [])],
      commandLines(labeledOnce(commands, verbose).slice(0, limit("commands"))),
    ]);
  const full = linesOf(rows);
  const isTooLong = !verbose && full.join("\n").split("\n").length > MOST_LINES;
  return isTooLong ? linesOf(rows.map(inBriefForm)) : full;
}

/** The labels of the totals that repeat the first line or the harms, or matter little beside them. */
function rowsWithoutNews({ summary }: CampaignScreen, harms: readonly SummaryRow[]): string[] {
  const { trials, longestOutage } = summary.outcomes.summary();
  const hasHarm = harms.some(({ label, lines }) => label !== "Waived" && lines.length > 0);
  // A condition may be about the cluster's health.
  const isHealthMinor = hasHarm || (longestOutage > 0 && !summary.decision?.failed.length);
  return [
    "Available",
    ...(hasHarm && !summary.isTour && trials === summary.trials ? ["Records"] : []),
    ...(isHealthMinor || summary.isTour ? ["Health"] : []),
    ...(hasHarm && longestOutage > 0 ? ["Latency"] : []),
  ];
}

function nameOf(
  screen: CampaignScreen,
  { scenario, seed }: Omit<Occurrences, "trials">,
): TrialName {
  const { variant, argumentOf, historical = [], summary } = screen;
  const { overrides } = historical.find(({ name }) => name === scenario) ?? screen;
  const fingerprint = summary.fingerprintOf({ scenario, seed });
  return {
    scenario: argumentOf(scenario),
    seed,
    variant,
    overrides,
    fingerprint,
    ...screen.question,
  };
}

/** Tells a new user why a campaign over all shipped scenarios loses records. */
function tourRows({ summary, historical = [], verbose }: CampaignScreen): SummaryRow[] {
  if (!summary.isTour) return [];
  const ran = historical.filter(({ name }) => summary.scenarios.get(name)?.trials !== 0);
  const releases = [...groupBy(ran, ({ release }) => release.replace(/ \(.*/, ""))].map(
    ([version, own]) => `${own.map(({ name }) => name).join(", ")} ran as ${version}`,
  );
  const older =
    verbose || ran.length <= 2
      ? releases.join("; ")
      : `${plural(ran.length, "scenario")} ran as an older Kafka`;
  return [
    {
      label: "On purpose",
      lines: [
        "Some scenarios lose records on purpose, to show what a setting such as acks=1 or an old Kafka bug costs. That is not a failure.",
      ],
    },
    { label: "Historical", lines: ran.length === 0 ? [] : [older] },
  ];
}

const FIRST_STEPS: Commands = [
  ["Experiment", `${TRIAL_COMMAND} play`],
  ["Your cluster", `${TRIAL_COMMAND} audit compose.yaml`],
  ["Watch a loss", `${TRIAL_COMMAND} run jepsen-2013 --seed 1 --log short`],
];

function scenarioRows({ scenarios }: CampaignSummary): SummaryRow[] {
  if (scenarios.size < 2) return [];
  const duration = (time: number): string => (time === 0 ? "-" : briefly(time));
  const cells = [...scenarios.values()].map(
    ({ name, trials, statuses, outcomes, decided: status }) => {
      const sum = outcomes.summary();
      const { lost, longestOutage, latency } = sum;
      return [
        name,
        trials === 0 ? "not run" : (status ?? worstStatus(statuses)),
        grouped(trials),
        lost === 0 ? "-" : briefAmount(amountIn(sum, "lost")),
        duration(longestOutage),
        duration(latency.p99),
      ];
    },
  );
  const figures = ["Trials", "Lost", "Outage", "p99"].map((name) => [name, "right"] as const);
  return [tableRow({ columns: [["Scenario", "left"], ["Status", "left"], ...figures], cells })];
}

/** Without `--verbose`, one warning stands for those that say the same. */
function warningsOf({ verbose }: CampaignScreen, { warnings }: CampaignOutcome): string[] {
  const alike = groupBy(warnings, ({ warning }) => (verbose ? warning : shapeOf(warning)));
  return [...alike.values()].map(([first, ...others]) => {
    const text = `${first.warning} (${formatOccurrences(first)})`;
    return others.length === 0 ? text : `${text}, and ${grouped(others.length)} more like it`;
  });
}

/** A campaign is complete when its budget ends, whatever that has cut off. */
function budgetNotes({ end, scenarios, trials }: CampaignSummary): string[] {
  const idle = [...scenarios.values()].filter((scenario) => scenario.trials === 0).length;
  const unfinished = (end?.unfinished ?? []).map(
    ({ scenario, seed }) => `${scenario} seed ${seed}`,
  );
  return [
    idle > 0 && trials > 0 ? `${plural(idle, "scenario")} did not run` : [],
    unfinished.length > 0 ? `not finished: ${unfinished.join(", ")}` : [],
  ].flat();
}

function detailRows(summary: CampaignSummary): SummaryRow[] {
  const { trials, virtualMicros, events, verified, nondeterministic, canary } = summary;
  const wallMs = summary.end?.wallMs ?? 0;
  const selfTests = [
    verified > 0 && nondeterministic === 0 && `${plural(verified, "trial")} repeated identically`,
    canary?.caught === true && "a planted bug was caught",
  ].filter((text) => text !== false);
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
    .filter((goal) => goal.trials * 100 < trials)
    .map((goal) => `${goal.name} (${goal.trials})`);
  const speed = compact(wallMs > 0 ? (1000 * events) / wallMs : 0);
  return [
    {
      label: "Time",
      lines: [`${plural(trials, "trial")} simulated ${elapsed(virtualMicros)} in ${wall(wallMs)}`],
    },
    { label: "Self-test", lines: selfTests.length === 0 ? [] : [selfTests.join("; ")] },
    { label: "Waived", lines: waived },
    { label: "Not seen", lines: missing },
    { label: "Skipped", lines: formatSkipped(summary.coverage.coverage()) },
    {
      label: "Goals",
      lines: [
        `${reached.length} of ${reached.length + never.length} reached`,
        ...(rare.length === 0 ? [] : [`rarely: ${rare.join(", ")}`]),
        ...(never.length === 0 ? [] : [`never: ${never.join(", ")}`]),
      ],
    },
    { label: "Speed", lines: [`${compact(events)} events, ${speed} per second`] },
  ];
}

/** The most useful commands come first. */
function nextCommands(
  screen: CampaignScreen,
  outcome: CampaignOutcome,
  failures: readonly DistinctFailure[],
): Commands {
  const { summary, journal, failedCommands = [] } = screen;
  const isResumable = journal !== null && summary.end?.reason === "interrupted";
  const examples =
    failures.length + failedCommands.length > 0 ? [] : exampleCommands(screen, outcome);
  return [
    ...(isResumable ? [["Resume", `${TRIAL_COMMAND} campaign --resume`] as const] : []),
    ...failures.flatMap((failure) => failureCommands(screen, failure)),
    ...failedCommands,
    ...filesToReplay(summary).map((file) => ["Replay", replayCommand(file)] as const),
    ...examples.slice(0, 1),
    ...(summary.isTour ? FIRST_STEPS : []),
    ...examples.slice(1),
  ];
}

function failureCommands(
  screen: CampaignScreen,
  { trials: [first], needs }: DistinctFailure,
): Commands {
  const { kind, file } = first;
  const name = nameOf(screen, first);
  if (kind === "not deterministic")
    return [["Verify", `${runCommand({ ...name, fingerprint: undefined })} --verify`]];
  const reproduce = ["Reproduce", runCommand(name)] as const;
  if (file === null) return [reproduce];
  const shrink = needs
    ? (["Minimal", needs.command] as const)
    : (["Shrink", `${TRIAL_COMMAND} shrink ${shellWord(file)}`] as const);
  // The seed of a stored failure may no longer give the trial that is in its file.
  const isStored = screen.summary.reruns.some((rerun) => rerun.isExtra && rerun.file === file);
  return [
    ["Replay", replayCommand(file)],
    ...(kind === "violated" ? [shrink, ...commandsOnReleases(first, file)] : []),
    ...(isStored ? [] : [reproduce]),
  ];
}

/** The trial with the worst harm, in the order of a trial's own findings. */
function worstExample(
  summary: CampaignSummary,
  { losses, breakdowns, knownBugs }: CampaignOutcome,
): Omit<Occurrences, "trials"> | undefined {
  const byStatus = (a: { status: Status }, b: { status: Status }): number =>
    STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status);
  const harmed = [...summary.harmedTrials.values()]
    .sort((a, b) => RECORD_FIGURES.indexOf(a.figure) - RECORD_FIGURES.indexOf(b.figure))
    .sort(byStatus);
  const isOfSend = ({ figure }: (typeof harmed)[number]): boolean =>
    figure === "refused" || figure === "indeterminate";
  return [
    // The harm of a tour is on purpose.
    ...(summary.isTour ? knownBugs : []),
    ...[
      ...losses,
      ...breakdowns.filter(({ kind }) => kind !== "client" && kind !== "application"),
    ].sort(byStatus),
    ...breakdowns,
    ...harmed.filter((one) => !isOfSend(one)),
    ...knownBugs,
    ...harmed,
    summary.worstOutage ?? summary.sortedOutside()[0],
  ][0];
}

/** These are about the worst harm of a campaign that has not failed. */
function exampleCommands(screen: CampaignScreen, outcome: CampaignOutcome): Commands {
  const { summary } = screen;
  const example = worstExample(summary, outcome);
  if (example === undefined) return [];
  const storedOf = ({ fingerprint }: TrialName): string | null =>
    summary.reruns.find((rerun) => rerun.isExtra && rerun.fingerprint === fingerprint)?.file ??
    null;
  const commandOf = (name: TrialName): string => {
    const file = storedOf(name);
    return file === null ? runCommand(name) : replayCommand(file);
  };
  const name = nameOf(screen, example);
  const [loss] = outcome.losses;
  const [bug] = outcome.knownBugs;
  const isOfBug = [...outcome.losses, ...outcome.breakdowns].some(
    (one) => one === example && one.status === "known-bug",
  );
  return [
    ["Reproduce", commandOf(name)],
    ...(bug && !isOfBug ? [["Known bug", commandOf(nameOf(screen, bug))] as const] : []),
    ...(example === loss ? lossCommands(name, storedOf(name)) : []),
  ];
}
