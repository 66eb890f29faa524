/** Summarizes the answer of `trial explore` for a partition, and lays out the answers of any subject. */

import { warningRow } from "../../analysis/summary/row.ts";
import type { Summary, SummaryRow } from "../../analysis/summary/summary.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import {
  type CommonAnswer,
  type Counterexample,
  isKnownBug,
  isOutage,
  type SampledHarm,
} from "../../explore/engine/answer.ts";
import {
  sampledClause,
  searchedSentence,
  variantSentence,
} from "../../explore/engine/answer-text.ts";
import type { Answer, AnsweredInput } from "../../explore/partition/partition-answer.ts";
import {
  claimResults,
  faultList,
  headlineOf,
  inputsPhrase,
  nounOf,
  outageSentences,
  ROW_LABELS,
  rowSentences,
  violationOf,
} from "../../explore/partition/partition-text.ts";
import { searchScope } from "../../explore/partition/pass-scope.ts";
import { assumptionsOf } from "../../explore/partition/premise-text.ts";
import { sampleSentences } from "../../explore/sample/tried-text.ts";
import { stepTable } from "../../trial/steps/step-table.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { type Commands, commandLines, replayCommand } from "../../ui/report/terminal/commands.ts";
import { headlineLine, paragraphs, rowLines } from "../../ui/report/terminal/summary-lines.ts";
import type { Paint } from "../../ui/report/terminal/text.ts";
import { distinctBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { STATUS_OF_VERDICT } from "./explore-cases.ts";
import { recordHarmRows } from "./explore-harms.ts";
import { settingsRow } from "./explore-settings.ts";

export interface AnswerSummary extends Summary {
  /** The table of the steps of the counterexample in the headline. */
  readonly steps: readonly string[];
  /** The most useful ones come first. */
  readonly commands: Commands;
}

/** The most commands without `--verbose`. */
const BRIEF_COMMANDS = 3;

export function answerLines(
  summaries: readonly AnswerSummary[],
  colors: Paint,
  isVerbose: boolean,
  next: Commands,
): string[] {
  const commands = distinctBy(
    [
      ...next,
      ...summaries.flatMap((one) => one.commands.slice(0, 1)),
      ...summaries.flatMap((one) => one.commands),
    ],
    ([, command]) => command,
  )
    .filter(([, , use]) => isVerbose || use !== "verbose")
    .slice(0, isVerbose ? Infinity : BRIEF_COMMANDS);
  return paragraphs([
    ...summaries.flatMap((summary) => [
      [headlineLine(summary, colors)],
      summary.steps.map((line) => ` ${line}`.trimEnd()),
      rowLines(summary.rows),
    ]),
    commandLines(
      commands.map(([label, command], i) => [label === commands[i - 1]?.[0] ? "" : label, command]),
    ),
  ]);
}

export function openingOf(
  { verdict }: Pick<CommonAnswer, "verdict">,
  headline: string,
): Omit<Summary, "rows"> {
  return { status: STATUS_OF_VERDICT[verdict], isSearch: true, headline };
}

/** `others` are the topics and producers that have other answers. */
export function partitionSummary(
  answer: Answer,
  others: readonly AnsweredInput[],
  isVerbose: boolean,
): AnswerSummary {
  const { verdict, rows, timeouts, outages, variant, sample, replicas, records, claims } = answer;
  const sizes = answer.hasBothRecordSizes ? ", both small and large" : "";
  const scope = `${plural(replicas, "replica")} and ${plural(records, "record")}${sizes}`;
  const isOutageShown = outages?.decides && !(sample?.found?.decides && !isOutage(sample.found));
  const main = violationOf(answer) ?? (isOutageShown ? outages.counterexamples[0] : undefined);
  const inputs = inputsPhrase(answer.inputs, others);
  const statesBound = verdict !== "violated" || (main !== undefined && isKnownBug(main));
  const headline = headlineOf(answer);
  const leading = main ?? leadingTrial(answer, headline);
  const results = verdict === "held" ? [] : claimResults(answer);
  const searched = [
    ...(verdict !== "violated" || answer.faults > 0 ? [searchScope(answer)] : []),
    ...(isVerbose ? [searchedSentence(answer, scope)] : []),
  ];
  return {
    ...openingOf(answer, others.length > 0 ? `${inputs}: ${headline}` : headline),
    steps: main?.steps.length ? stepTable(main) : [],
    rows: [
      causeRow(leading),
      ...recordHarmRows(answer),
      ...results.map(([label, result]) => ({ label, lines: [result] })),
      ...(claims.length > 0
        ? []
        : isVerbose
          ? searchRows(answer)
          : [kafkaRow([...rows, timeouts])]),
      { label: "Outages", lines: outages === null ? [] : outageSentences(outages, answer) },
      ...commonRows(answer, isVerbose),
      { label: "Searched", lines: searched },
      { label: "Tried", lines: sampleSentences(answer, headline) },
      settingsRow([answer], () => inputs, isVerbose),
      { label: "Assumed", lines: [assumptionsOf(answer)] },
      { label: "Faults", lines: isVerbose ? [faultList(answer)] : [] },
      ...(statesBound || isVerbose ? reachRows(answer, isVerbose) : []),
    ],
    commands: commandsOf(
      [...rows, timeouts, ...(outages ? [outages] : []), { counterexamples: sample?.harms ?? [] }],
      leading,
      variant === null && !claims.some(({ name }) => isVariantPath(name)),
    ),
  };
}

/** Says in words what explains the harm in the headline. */
export function causeRow(main: Pick<Counterexample, "cause"> | undefined): SummaryRow {
  const [waiver] = main?.cause ? waiversOf(main.cause) : [];
  return { label: "Cause", lines: waiver === undefined ? [] : [waiver.reason] };
}

function searchRows(answer: Answer): SummaryRow[] {
  return [
    ...answer.rows.map((row) => ({
      label: ROW_LABELS[row.damage],
      lines: rowSentences(row, answer),
    })),
    { label: "Timeouts", lines: rowSentences(answer.timeouts, answer) },
  ];
}

/** The harm that a variant shares with Kafka. */
export function kafkaRow(rows: Answer["rows"]): SummaryRow {
  const found = rows.flatMap(({ ofKafka }) => ofKafka).sort((a, b) => a.faults - b.faults);
  const harms = distinctBy(found, ({ harm, cause }) => `${harm} ${cause}`).map(
    (one) =>
      `${nounOf(one)} with ${plural(one.faults, "fault")}${one.cause === null ? "" : ` (${one.cause})`}`,
  );
  return { label: "Kafka's own", lines: harms.length === 0 ? [] : [harms.join(", ")] };
}

/** The first doubt of an inconclusive answer is its headline. */
export function commonRows(answer: CommonAnswer, isVerbose: boolean): SummaryRow[] {
  const { verdict, doubts, untested, notes, warnings, variant } = answer;
  return [
    { label: "Your variant", lines: variant?.decisions.length ? [variantSentence(variant)] : [] },
    { label: "Untested", lines: doubts.slice(verdict === "unknown" ? 1 : 0) },
    { label: "To test it", lines: [...new Set(untested.map(({ remedy }) => remedy))] },
    warningRow(warnings),
    { label: "Note", lines: isVerbose || verdict === "unknown" ? notes : [] },
  ];
}

/** The harm of an ordinary trial that is in the headline, if there is one. */
export function leadingTrial({ sample }: CommonAnswer, headline: string): SampledHarm | undefined {
  return sample?.harms.find((harm) => headline.includes(sampledClause(harm)));
}

/** `briefly` has the main things that are left out, if the first line does not give the scope. */
export function reachRows(
  { leftOut, knownBugs }: Pick<CommonAnswer, "leftOut" | "knownBugs">,
  isVerbose: boolean,
  briefly?: string,
): SummaryRow[] {
  // A bug that is near the search says in parentheses what it needs.
  const near = knownBugs.filter((bug) => bug.endsWith(")"));
  const bugs = knownBugs.map((bug) =>
    isVerbose || near.length <= 1 ? bug : bug.replace(/ \(.*/, ""),
  );
  const beyond = `known bugs can do such harm outside this search: ${bugs.join(", ")}`;
  return [
    {
      label: "Left out",
      lines: isVerbose ? leftOut : briefly ? [`${briefly} (see --verbose)`] : [],
    },
    { label: "Beyond", lines: bugs.length === 0 ? [] : [beyond] },
  ];
}

/** `main` is the counterexample in the headline, if there is one. */
export function commandsOf(
  rows: readonly { readonly counterexamples: readonly Pick<Counterexample, "file">[] }[],
  main: Pick<Counterexample, "file"> | undefined,
  runsOnRealKafka: boolean,
): Commands {
  const replays = rows
    .flatMap((row) => row.counterexamples)
    .flatMap(({ file }) =>
      file === null ? [] : [["Replay", replayCommand(file), "verbose"] as const],
    );
  if (main?.file == null)
    return replays.map(([label, command, use], i) =>
      i === 0 ? [label, command] : [label, command, use],
    );
  return [
    ["Replay", replayCommand(main.file)],
    ["View", `${TRIAL_COMMAND} view ${shellWord(main.file)}`],
    ...(runsOnRealKafka ? [["Real Kafka", `${replayCommand(main.file)} --confirm`] as const] : []),
    ...replays,
  ];
}
