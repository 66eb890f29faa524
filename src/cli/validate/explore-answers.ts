/** Sums the answers of `trial explore` into one screen, if there are several. */

import { shapeOf } from "../../analysis/summary/alike.ts";
import { type SummaryRow, warningRow } from "../../analysis/summary/row.ts";
import { isKnownBug } from "../../explore/engine/answer.ts";
import { listPhrase, variantSentence } from "../../explore/engine/answer-text.ts";
import { VERDICT_ORDER } from "../../explore/exploration.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { clusterPhrase, headlineOf } from "../../explore/partition/partition-text.ts";
import { faultScope, lowestBound, partitionScope } from "../../explore/partition/pass-scope.ts";
import { assumptionsOutsideSearch, healingPhrase } from "../../explore/partition/premise-text.ts";
import type { AnyAnswer } from "../../explore/plan.ts";
import type { Paint } from "../../ui/report/terminal/text.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";
import {
  answersTable,
  commonSettings,
  type Found,
  foundIn,
  HARM_LABELS,
  type Sharing,
  topicsOf,
  VERDICT_WORDS,
} from "./explore-answers-table.ts";
import { quorumSummary } from "./explore-quorum-screen.ts";
import {
  type AnswerSummary,
  answerLines,
  inWords,
  kafkaRow,
  openingOf,
  partitionSummary,
  reachRows,
} from "./explore-screen.ts";
import { causeOf, withDamage } from "./explore-table.ts";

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
  if (isVerbose || answers.length === 1) return answerLines(summaries, colors, isVerbose);
  const worst = summaries[0] as AnswerSummary;
  const opening = openingOf(answers[0] as AnyAnswer, headlineOfAll(answers, summaries));
  const rows = [
    ...harmRows(partitions),
    ...quorumRows(answers, summaries),
    ...coverageRows(partitions),
    ...caveatRows(answers),
  ];
  const commands = summaries.find((one) => one.commands.length > 0)?.commands ?? [];
  const layouts = LAYOUTS.filter(
    ({ sharing }) => sharing !== "none" || partitions.length <= MOST_OWN_ROWS,
  );
  const screens = layouts.map(({ sharing, hasSteps }) => {
    const table = partitions.length === 0 ? [] : [answersTable(partitions, sharing)];
    const steps = hasSteps ? worst.steps : [];
    return answerLines([{ ...opening, steps, rows: [...table, ...rows], commands }], colors, false);
  });
  const heightOf = (lines: readonly string[]): number => lines.join("\n").split("\n").length;
  return (
    screens.find((lines) => heightOf(lines) <= MOST_LINES) ??
    screens.reduce((a, b) => (heightOf(b) < heightOf(a) ? b : a))
  );
}

function headlineOfAll(answers: readonly AnyAnswer[], summaries: readonly AnswerSummary[]): string {
  const counts = VERDICT_ORDER.flatMap((verdict) => {
    const { length } = answers.filter((answer) => answer.verdict === verdict);
    if (length === 0) return [];
    if (verdict === "held") return `${grouped(length)} ${length === 1 ? "holds" : "hold"}`;
    return `${grouped(length)} ${length === 1 ? "is" : "are"} ${VERDICT_WORDS[verdict]}`;
  });
  if (answers[0]?.verdict !== "held")
    return `${summaries[0]?.headline}; of ${plural(answers.length, "answer")}, ${listPhrase(counts)}`;
  const partitions = answers.filter((answer) => answer.subject === "partition");
  // If each question has the same answer for all topics, the first line can state them all.
  const passes = [...groupBy(partitions, ({ harms }) => harms.join()).values()].map((own) => [
    ...new Set(own.map(headlineOf)),
  ]);
  if (partitions.length === answers.length && passes.every(({ length }) => length === 1))
    return passes.flat().join("; and ");
  const found = partitions.flatMap(foundIn);
  const harms = Object.entries(HARM_LABELS).flatMap(([harm, label]) =>
    found.some((one) => one.harm === harm) ? label.toLowerCase() : [],
  );
  const source = found.every(isKnownBug)
    ? "known bugs can cause"
    : "there are counterexamples with";
  const but = harms.length === 0 ? "" : `; ${source} ${listPhrase(harms)}`;
  return `all ${plural(answers.length, "answer")} hold, each within its bound below${but}`;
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
  return [...rows, damageRow(answers)];
}

/** The harm that needs damage to disks, which is outside the question. */
function damageRow(answers: readonly Answer[]): SummaryRow {
  const harms = Object.entries(HARM_LABELS).flatMap(([harm, label]) => {
    const harmed = answers.filter((answer) => withDamage(answer, harm).length > 0);
    if (harmed.length === 0) return [];
    const found = harmed.flatMap((answer) => withDamage(answer, harm));
    const damages = listPhrase([...new Set(found.map(({ damage }) => damage))], "or");
    const bugs = distinctBy<Found>(found.filter(isKnownBug), ({ cause }) => cause).map(causeOf);
    const also = bugs.length === 0 ? "" : ` (${bugs.join(", ")})`;
    return `${label.toLowerCase()} for ${topicsOf(harmed, answers)} with ${damages}${also}`;
  });
  const lines = harms.length === 0 ? [] : [`not in the verdict: ${harms.join("; ")}`];
  return { label: "Disk damage", lines };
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
    .filter(({ label }) => ["Cause", "Question", "Faults", "Left out"].includes(label));
  return [
    { label: "Quorum", lines: own.map((one) => `${VERDICT_WORDS[one.verdict]}: ${one.headline}`) },
    ...[...groupBy(details, ({ label }) => label)].map(([label, alike]) => ({
      label: `  ${label}`,
      lines: [...new Set(alike.flatMap(({ lines }) => lines))],
    })),
  ];
}

/** What the bounds in the table count, and what the questions have in common. */
function coverageRows(answers: readonly Answer[]): SummaryRow[] {
  const [first] = answers;
  if (first === undefined) return [];
  const held = answers.filter(({ verdict }) => verdict === "held");
  const scopes = eachOnce(
    held,
    (answer) => {
      const scope = `${faultScope(answer, "faults")}, ${partitionScope(answer)}`;
      if (!answer.claims.some(({ harm }) => harm !== "property")) return [scope];
      return [`for outages, ${scope}, ${healingPhrase(answer, lowestBound(answer))}`];
    },
    answers,
  );
  const provisos = eachOnce(answers, ({ provisos }) => provisos);
  const assumed = [
    ...eachOnce(answers, assumptionsOutsideSearch),
    ...(provisos.length === 0 ? [] : [`in the search, ${listPhrase(provisos)}`]),
  ];
  const searched = answers.flatMap(({ rows, timeouts, outages }) => [
    ...rows,
    timeouts,
    ...(outages ? [outages] : []),
  ]);
  return [
    kafkaRow(searched),
    { label: "Bounds", lines: scopes },
    {
      label: "Question",
      lines: [inWords([clusterPhrase(first), ...commonSettings(answers)].join(", "))],
    },
    { label: "Assumed", lines: [assumed.join("; ")] },
  ];
}

function caveatRows(answers: readonly AnyAnswer[]): SummaryRow[] {
  const samples = answers.flatMap(({ sample }) => sample ?? []);
  const counts = samples.map(({ trials }) => trials);
  const [fewest, most] = [Math.min(...counts), Math.max(...counts)];
  const reductions = [...new Set(samples.flatMap((sample) => sample.reductions))];
  const trials = `${fewest < most ? `${grouped(fewest)} to ` : ""}${plural(most, "ordinary trial")} ran to the end`;
  const how = reductions.length === 0 ? "" : `, ${listPhrase(reductions)}`;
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
  const knownBugs = answers.flatMap((one) => (one.verdict === "violated" ? [] : one.knownBugs));
  return [
    { label: "Trials", lines: samples.length === 0 ? [] : [trials + how] },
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
    ...reachRows({ leftOut: [], knownBugs: [...new Set(knownBugs)] }, false),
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
