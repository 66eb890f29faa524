/** Lays out the answer of `trial explore` for a partition, and the parts that all answers have. */
import { shellWord } from "../../campaign/shell-word.ts";
import {
  type CommonAnswer,
  type Counterexample,
  isKnownBug,
  isOutage,
  type SampledHarm,
} from "../../explore/engine/answer.ts";
import {
  STATUS_WORDS,
  sampledClause,
  sampleSentences,
  searchedSentence,
  variantSentence,
} from "../../explore/engine/answer-text.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import {
  claimResults,
  faultList,
  guaranteeResults,
  headlineOf,
  inputsPhrase,
  outageSentences,
  questionSentence,
  ROW_LABELS,
  rowSentences,
  violationOf,
} from "../../explore/partition/partition-text.ts";
import { assumptionsOf } from "../../explore/partition/premise-text.ts";
import { leftOutBriefly } from "../../explore/partition/reach.ts";
import { stepTable } from "../../trial/steps/step-table.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { commandLines, replayCommand } from "../../ui/report/terminal/commands.ts";
import { field, items } from "../../ui/report/terminal/fields.ts";
import { type Paint, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { plural } from "../../util/numbers.ts";

interface ScreenOptions {
  readonly isVerbose: boolean;
  /** True if other topics or producers have other answers. */
  readonly namesInputs: boolean;
}

export function answerLines(
  answer: Answer,
  colors: Paint,
  { isVerbose, namesInputs }: ScreenOptions,
): string[] {
  const { verdict, rows, timeouts, outages, variant, sample, replicas, records } = answer;
  const sizes = answer.hasBothRecordSizes ? ", both small and large" : "";
  const scope = `${plural(replicas, "replica")} and ${plural(records, "record")}${sizes}`;
  const isOutageShown = outages?.decides && !(sample?.found?.decides && !isOutage(sample.found));
  const main = violationOf(answer) ?? (isOutageShown ? outages.counterexamples[0] : undefined);
  const subject = namesInputs ? `${inputsPhrase(answer.inputs, true)}: ` : "";
  const reach = { faults: faultList(answer), briefly: leftOutBriefly(answer.premise), isVerbose };
  const statesBound = verdict !== "violated" || (main !== undefined && isKnownBug(main));
  const headline = headlineOf(answer);
  return [
    ...headlineLines(answer, subject + headline, colors),
    ...(main?.steps.length ? tableLines(main) : []),
    ...[...guaranteeResults(answer), ...claimResults(answer)].map(([label, result]) =>
      field(label, result),
    ),
    ...(outages === null ? [] : items("Outages", outageSentences(outages, answer))),
    ...items("Assumed", assumptionsOf(answer)),
    ...warningLines(answer),
    "",
    ...(answer.claims.length === 0 ? rowLines(answer) : []),
    ...trialLines(answer, headline),
    ...(variant?.decisions.length ? [field("Your variant", variantSentence(variant))] : []),
    field("Question", questionSentence(answer)),
    field("Searched", searchedSentence(answer, scope)),
    ...(statesBound || isVerbose ? reachLines(answer, reach) : []),
    "",
    ...commandsOf(
      [...rows, timeouts, ...(outages ? [outages] : []), { counterexamples: sample?.harms ?? [] }],
      main ?? leadingTrial(answer, headline),
      variant === null && !answer.claims.some(({ name }) => isVariantPath(name)),
    ),
  ];
}

function rowLines(answer: Answer): string[] {
  const { rows, timeouts } = answer;
  return [
    ...rows.flatMap((row) => items(ROW_LABELS[row.damage], rowSentences(row, answer))),
    ...items("Timeouts", rowSentences(timeouts, answer)),
  ];
}

export function trialLines({ sample }: CommonAnswer, headline: string): string[] {
  return sample === null ? [] : items("Trials", sampleSentences(sample, headline));
}

/** The harm of an ordinary trial that is in the headline, if there is one. */
export function leadingTrial({ sample }: CommonAnswer, headline: string): SampledHarm | undefined {
  return sample?.harms.find((harm) => headline.includes(sampledClause(harm)));
}

interface Reach {
  readonly faults: string;
  /** The main things that are left out. */
  readonly briefly: string;
  readonly isVerbose: boolean;
}

export function reachLines(
  { leftOut, knownBugs }: CommonAnswer,
  { faults, briefly, isVerbose }: Reach,
): string[] {
  return [
    ...(isVerbose
      ? [field("Faults", faults), ...items("Left out", leftOut)]
      : [field("Left out", `${briefly}. --verbose has the full list`)]),
    ...(knownBugs.length > 0
      ? [field("Known bugs", `beyond this search: ${knownBugs.join(", ")}`)]
      : []),
  ];
}

export function headlineLines(
  { verdict }: Pick<CommonAnswer, "verdict">,
  headline: string,
  colors: Paint,
): string[] {
  const status = STATUS_WORDS[verdict];
  const paint = { violated: colors.red, held: colors.green, unknown: colors.yellow }[verdict];
  return [`${colors.bold(paint(status))}  ${wrap(headline, screenWidth(), status.length + 2)}`, ""];
}

/** The first doubt of an inconclusive answer is its headline. */
export function warningLines({ verdict, doubts, warnings }: CommonAnswer): string[] {
  return items("Warning", [...doubts.slice(verdict === "unknown" ? 1 : 0), ...warnings]);
}

function tableLines(counterexample: Counterexample): string[] {
  return [...stepTable(counterexample).map((line) => ` ${line}`), ""];
}

/** `main` is the counterexample in the headline, if there is one. */
export function commandsOf(
  rows: readonly { readonly counterexamples: readonly Pick<Counterexample, "file">[] }[],
  main: Pick<Counterexample, "file"> | null | undefined,
  runsOnRealKafka: boolean,
): string[] {
  const files = new Set(
    rows.flatMap((row) => row.counterexamples).flatMap(({ file }) => file ?? []),
  );
  const replays = (label: string): (readonly [string, string])[] =>
    [...files].map((file, index) => [index === 0 ? label : "", replayCommand(file)]);
  if (main?.file == null) return files.size === 0 ? [] : commandLines(replays("Replay"));
  files.delete(main.file);
  return commandLines([
    ["Replay", replayCommand(main.file)],
    ["View", `npx trial view ${shellWord(main.file)}`],
    ...(runsOnRealKafka ? [["Real Kafka", `${replayCommand(main.file)} --confirm`] as const] : []),
    ...replays("The others"),
  ]);
}
