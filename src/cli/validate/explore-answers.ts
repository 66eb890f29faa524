/** Sums the answers of `trial explore` into one screen, if there are several. */

import { shapeOf } from "../../analysis/summary/alike.ts";
import { type SummaryRow, warningRow } from "../../analysis/summary/row.ts";
import { isKnownBug } from "../../explore/engine/answer.ts";
import {
  listPhrase,
  otherHarms,
  sampledClause,
  variantSentence,
  withUncounted,
} from "../../explore/engine/answer-text.ts";
import { VERDICT_ORDER } from "../../explore/exploration.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { besidesPass, clusterPhrase, reductionOf } from "../../explore/partition/partition-text.ts";
import { faultKinds, searchScope } from "../../explore/partition/pass-scope.ts";
import { passOf } from "../../explore/partition/pass-text.ts";
import { assumptionsOutsideSearch, healingPhrase } from "../../explore/partition/premise-text.ts";
import type { AnyAnswer } from "../../explore/plan.ts";
import { sampleSentences } from "../../explore/sample/tried-text.ts";
import type { Commands } from "../../ui/report/terminal/commands.ts";
import type { Paint } from "../../ui/report/terminal/text.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";
import {
  answersTable,
  foundIn,
  HARM_LABELS,
  type Sharing,
  topicsOf,
  VERDICT_WORDS,
} from "./explore-answers-table.ts";
import { causeOf } from "./explore-harms.ts";
import { quorumSummary } from "./explore-quorum-screen.ts";
import {
  type AnswerSummary,
  answerLines,
  kafkaRow,
  openingOf,
  partitionSummary,
  reachRows,
} from "./explore-screen.ts";
import { commonSettings, inWords, settingsRow } from "./explore-settings.ts";

const MOST_LINES = 40;
/** With more answers, those with the same result always share a row. */
const MOST_OWN_ROWS = 6;

/** The screen has the first of these layouts that fits. */
const LAYOUTS: readonly { readonly sharing: Sharing; readonly hasSteps: boolean }[] = [
  { sharing: "none", hasSteps: true },
  { sharing: "result", hasSteps: true },
  { sharing: "result", hasSteps: false },
  { sharing: "verdict", hasSteps: false },
];

/** `answers` has the worst verdict first. With `isVerbose`, each of them appears in full. */
export function screenOf(
  answers: readonly AnyAnswer[],
  colors: Paint,
  isVerbose: boolean,
  next: Commands = [],
): string[] {
  const partitions = answers.filter((answer) => answer.subject === "partition");
  const summaries = answers.map((answer) => {
    if (answer.subject === "quorum") return quorumSummary(answer, isVerbose);
    const own = JSON.stringify(answer.inputs);
    const others = partitions.filter(({ inputs }) => JSON.stringify(inputs) !== own);
    return partitionSummary(
      answer,
      others.flatMap(({ inputs }) => inputs),
      isVerbose,
    );
  });
  if (isVerbose || answers.length === 1) return answerLines(summaries, colors, isVerbose, next);
  const worst = summaries[0] as AnswerSummary;
  const opening = openingOf(answers[0] as AnyAnswer, headlineOfAll(answers, summaries));
  const rows = [
    ...harmRows(partitions),
    ...quorumRows(answers, summaries),
    ...caveatRows(answers),
    ...scopeRows(answers),
  ];
  const commands = summaries.find((one) => one.commands.length > 0)?.commands ?? [];
  const layouts = LAYOUTS.filter(
    ({ sharing }) => sharing !== "none" || partitions.length <= MOST_OWN_ROWS,
  );
  const screens = layouts.map(({ sharing, hasSteps }) => {
    const table =
      partitions.length === 0 || answers[0]?.verdict === "held"
        ? []
        : [answersTable(partitions, sharing)];
    const steps = hasSteps ? worst.steps : [];
    return answerLines(
      [{ ...opening, steps, rows: [...table, ...rows], commands }],
      colors,
      false,
      next,
    );
  });
  const heightOf = (lines: readonly string[]): number => lines.join("\n").split("\n").length;
  return (
    screens.find((lines) => heightOf(lines) <= MOST_LINES) ??
    screens.reduce((a, b) => (heightOf(b) < heightOf(a) ? b : a))
  );
}

function headlineOfAll(answers: readonly AnyAnswer[], summaries: readonly AnswerSummary[]): string {
  if (answers[0]?.verdict === "held") {
    const partitions = answers.filter((answer) => answer.subject === "partition");
    const ofQuorums = summaries.filter((_, i) => answers[i]?.subject === "quorum");
    return [
      ...ofQuorums.map(({ headline }) => headline),
      ...(partitions.length === 0 ? [] : [passOfAll(partitions)]),
    ].join("; and ");
  }
  const counts = VERDICT_ORDER.flatMap((verdict) => {
    const { length } = answers.filter((answer) => answer.verdict === verdict);
    if (length === 0) return [];
    if (verdict === "held") return `${grouped(length)} ${length === 1 ? "holds" : "hold"}`;
    return `${grouped(length)} ${length === 1 ? "is" : "are"} ${VERDICT_WORDS[verdict]}`;
  });
  return `${summaries[0]?.headline}; of ${plural(answers.length, "answer")}, ${listPhrase(counts)}`;
}

/** Of several harms that do not count, it has only the kinds, and the rows have the rest. */
function passOfAll(answers: readonly Answer[]): string {
  const pass = reductionOf(answers) + passOf(answers);
  const clauses = [...new Set(answers.flatMap((answer) => otherHarms(besidesPass(answer))))];
  if (clauses.length <= 1) return withUncounted(pass, clauses);
  const found = answers.flatMap(foundIn);
  const harms = Object.entries(HARM_LABELS).flatMap(([harm, label]) =>
    found.some((one) => one.harm === harm) ? label.toLowerCase() : [],
  );
  const source = found.every(isKnownBug)
    ? "known bugs can cause"
    : "there are counterexamples with";
  return withUncounted(pass, [`${source} ${listPhrase(harms)}`]);
}

/** For each harm, the counterexample with the fewest faults, and then its other causes. */
function harmRows(answers: readonly Answer[]): SummaryRow[] {
  const rows = Object.entries(HARM_LABELS).map(([harm, label]) => {
    const all = answers
      .flatMap((answer) => foundIn(answer).map((found) => ({ answer, found })))
      .filter(({ found }) => found.harm === harm)
      .sort(
        (a, b) =>
          Number(isKnownBug(a.found)) - Number(isKnownBug(b.found)) ||
          a.found.faults - b.found.faults,
      );
    const causes = [...groupBy(all, ({ found }) => found.cause).values()].map((own, i) => {
      const [{ answer, found }] = own;
      const isExample = (i === 0 && !isKnownBug(found)) || found.cause === null;
      if (isExample) return `as in ${topicsOf([answer], answers)}: ${causeOf(found)}`;
      const topics = own.map((one) => one.answer);
      return `${causeOf({ ...found, steps: [] })} (${topicsOf(topics, answers)})`;
    });
    return { label, lines: causes.length === 0 ? [] : [causes.join("; ")] };
  });
  const searched = answers.flatMap((one) => [...one.rows, one.timeouts].concat(one.outages ?? []));
  return [...rows, kafkaRow(searched)];
}

/** A search has at most one answer about the quorum's records, and one about its outages. */
function quorumRows(
  answers: readonly AnyAnswer[],
  summaries: readonly AnswerSummary[],
): SummaryRow[] {
  const own = answers.flatMap(({ subject, verdict }, i) =>
    subject === "quorum" ? { ...(summaries[i] as AnswerSummary), verdict } : [],
  );
  const details = own
    .flatMap(({ rows }) => rows)
    .filter(({ label }) => ["Cause", "Searched", "Settings", "Left out"].includes(label));
  return [
    { label: "Quorum", lines: own.map((one) => `${VERDICT_WORDS[one.verdict]}: ${one.headline}`) },
    ...[...groupBy(details, ({ label }) => label)].map(([label, alike]) => ({
      label: `  ${label}`,
      lines: [...new Set(alike.flatMap(({ lines }) => lines))],
    })),
  ];
}

/** The scope of the answers. Unless all of them hold, the table has the settings in which they differ. */
function scopeRows(answers: readonly AnyAnswer[]): SummaryRow[] {
  const partitions = answers.filter((answer) => answer.subject === "partition");
  const isPass = answers[0]?.verdict === "held";
  const held = partitions.filter(({ verdict }) => verdict === "held");
  const scopeOf = (answer: Answer): string[] => {
    if (isPass) return [searchScope(answer)];
    const isOfOutages = answer.claims.some(({ harm }) => harm !== "property");
    const healing = isOfOutages ? `, ${healingPhrase(answer, answer.faults)}` : "";
    return [`${searchScope(answer)}; the faults are ${faultKinds(answer) || "none"}${healing}`];
  };
  // The rows of the harms describe those of the trials.
  const harms = answers.flatMap(({ sample }) => sample?.harms.map(sampledClause) ?? []).join();
  const common = partitions
    .slice(0, 1)
    .map((first) => inWords([...commonSettings(partitions), clusterPhrase(first)].join(", ")));
  const provisos = eachOnce(partitions, (answer) => answer.provisos);
  const assumed = [
    ...eachOnce(partitions, assumptionsOutsideSearch),
    ...(provisos.length === 0 ? [] : [`in the search, ${listPhrase(provisos)}`]),
  ];
  const knownBugs = answers.flatMap((one) => (one.verdict === "violated" ? [] : one.knownBugs));
  return [
    { label: "Searched", lines: eachOnce(held, scopeOf, partitions) },
    { label: "Tried", lines: eachOnce(answers, (answer) => sampleSentences(answer, harms)) },
    isPass
      ? settingsRow(partitions, (some) => topicsOf(some, partitions))
      : { label: "Settings", lines: common },
    { label: "Assumed", lines: assumed.length === 0 ? [] : [assumed.join("; ")] },
    ...reachRows({ leftOut: [], knownBugs: [...new Set(knownBugs)] }, false),
  ];
}

function caveatRows(answers: readonly AnyAnswer[]): SummaryRow[] {
  const [variant] = answers.flatMap((answer) => answer.variant ?? []);
  const decisions = [
    ...groupBy(
      answers.flatMap((answer) => answer.variant?.decisions ?? []),
      ({ decision }) => decision,
    ),
  ].map(([decision, own]) => ({
    decision,
    calls: own.reduce((sum, { calls }) => sum + calls, 0),
    differed: own.reduce((sum, { differed }) => sum + differed, 0),
  }));
  return [
    {
      label: "Your variant",
      lines: variant && decisions.length > 0 ? [variantSentence({ ...variant, decisions })] : [],
    },
    { label: "Untested", lines: eachOnce(answers, ({ doubts }) => doubts) },
    {
      label: "To test it",
      lines: eachOnce(answers, ({ untested }) => untested.map(({ remedy }) => remedy)),
    },
    warningRow(eachOnce(answers, ({ warnings }) => warnings)),
  ];
}

/** Each sentence once. It names its topics unless all of `answers` have it. */
function eachOnce<One extends AnyAnswer>(
  answers: readonly One[],
  sentencesOf: (answer: One) => readonly string[],
  all: readonly AnyAnswer[] = answers,
): string[] {
  const partitionsIn = (some: readonly AnyAnswer[]): Answer[] =>
    some.filter((answer) => answer.subject === "partition");
  const topicsIn = (some: readonly AnyAnswer[]): string =>
    [
      topicsOf(partitionsIn(some), partitionsIn(all)),
      some.some(({ subject }) => subject === "quorum") ? "the quorum" : "",
    ]
      .filter(Boolean)
      .join(", ");
  const sentences = [...new Set(answers.flatMap(sentencesOf))];
  return [...groupBy(sentences, (text) => shapeOf(text)).values()].map(([text, ...others]) => {
    const own = answers.filter((answer) => sentencesOf(answer).includes(text));
    const where =
      own.length === answers.length || topicsIn(own) === topicsIn(all) ? "" : ` (${topicsIn(own)})`;
    const more = others.length === 0 ? "" : `, and ${grouped(others.length)} more like it`;
    return text + where + more;
  });
}
