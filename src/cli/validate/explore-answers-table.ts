/** The table of several answers that do not all hold: their topics, settings, verdicts and fewest faults. */

import type { SummaryRow } from "../../analysis/summary/row.ts";
import { formatNames } from "../../analysis/summary/summary.ts";
import { tableLines, tableRow } from "../../analysis/summary/table.ts";
import { type Counterexample, isKnownBug } from "../../explore/engine/answer.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { inputsPhrase, withinPremise } from "../../explore/partition/partition-text.ts";
import { screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { groupBy } from "../../util/group-by.ts";
import { commonSettings } from "./explore-settings.ts";

/** Worst first. */
export const HARM_LABELS = {
  loss: "Loss",
  divergence: "Divergence",
  reorder: "Reordering",
  duplicate: "Duplicates",
  "write-outage": "No writes",
  "read-outage": "No reads",
  property: "Property",
} as const;

export const VERDICT_WORDS = { violated: "violated", unknown: "inconclusive", held: "holds" };

/** A counterexample of the search, or one of an ordinary trial, which has no steps. */
export type Found = Pick<Counterexample, "faults" | "cause" | "description"> &
  Partial<Omit<Counterexample, "harm">> & { readonly harm: string };

/** Which answers share a row: none, those with the same result, or those with the same verdict. */
export type Sharing = "none" | "result" | "verdict";

/** The most topics that a sentence names, and a row of the table. */
const TOPICS_NAMED = { sentence: 3, row: 10 };
const NARROWEST_TOPICS = 16;

/** The counterexamples with the faults of the question, the fewest faults first. */
export function foundIn(answer: Answer): Found[] {
  return [
    ...withinPremise(answer),
    ...(answer.outages?.counterexamples ?? []),
    ...(answer.sample?.harms ?? []),
  ].sort((a, b) => a.faults - b.faults);
}

/** Names the topics of `some` answers, and their producers if these tell them apart from the others. */
export function topicsOf(
  some: readonly Answer[],
  all: readonly Answer[],
  most = TOPICS_NAMED.sentence,
): string {
  const others = all.flatMap(({ inputs }) => inputs);
  const names = some.flatMap(({ inputs }) => inputs.map((one) => inputsPhrase([one], others)));
  return formatNames([...new Set(names)], most);
}

function verdictOf({ verdict, faults }: Answer): string {
  return verdict === "held" ? `holds up to ${faults}` : VERDICT_WORDS[verdict];
}

/** It is empty for a harm that the answer is not about. */
function fewestFaults(answer: Answer, harm: string): string {
  const found = foundIn(answer).filter((one) => one.harm === harm);
  if (found.length === 0) {
    if (!answer.harms.includes(harm)) return "";
    // A search ends at its worst harm, so only a pass rules out the others.
    return answer.verdict === "held" ? "none" : "unknown";
  }
  const countOf = ({ faults, steps, mayNotBeShortest }: Found): string =>
    `${steps === undefined || mayNotBeShortest ? "<=" : ""}${faults}`;
  const [own, bug] = [found.find((one) => !isKnownBug(one)), found.find(isKnownBug)];
  return [
    ...(own ? [countOf(own)] : []),
    ...(bug && bug.faults < (own?.faults ?? Infinity) ? [`${countOf(bug)} (bug)`] : []),
  ].join(", ");
}

/** A shared row has only the settings that all of its answers have. */
export function answersTable(answers: readonly Answer[], sharing: Sharing): SummaryRow {
  const harms = Object.entries(HARM_LABELS).filter(([harm]) =>
    answers.some((answer) => fewestFaults(answer, harm) !== ""),
  );
  const resultOf = (answer: Answer): string[] => [
    verdictOf(answer),
    ...harms.map(([harm]) => fewestFaults(answer, harm)),
  ];
  const keyOf = (answer: Answer): unknown =>
    ({
      none: answer,
      result: resultOf(answer).join("\n"),
      verdict: [answer.verdict, ...resultOf(answer).map(Boolean)].join("\n"),
    })[sharing];
  const groups = [...groupBy(answers, keyOf).values()];
  const results = groups.map((own) =>
    resultOf(own[0]).map((_, i) =>
      [...new Set(own.map((answer) => resultOf(answer)[i]))].filter(Boolean).sort().join(" or\n"),
    ),
  );
  const columns = ["Verdict", ...harms.map(([, label]) => label)].map(
    (heading) => [heading, "left"] as const,
  );
  const taken = Math.max(...tableLines({ columns, cells: results }).map(({ length }) => length));
  const room = Math.max(NARROWEST_TOPICS, screenWidth() - taken - 5);
  const everywhere = commonSettings(answers);
  const cells = groups.map((own, i) => {
    const settings = commonSettings(own)
      .filter((setting) => !everywhere.includes(setting))
      .map((setting) => shortSetting(setting).replaceAll(" ", "\u00a0"));
    const subject = [
      topicsOf(own, answers, sharing === "verdict" ? TOPICS_NAMED.sentence : TOPICS_NAMED.row),
      settings.join(", "),
    ]
      .filter(Boolean)
      .join(": ");
    return [wrap(subject, room, 0).replaceAll("\n", "\n "), ...(results[i] as string[])];
  });
  return tableRow({ columns: [["Fewest faults", "left"], ...columns], cells });
}

function shortSetting(setting: string): string {
  return setting
    .replace(/^(\d+) replicas?/, "RF $1")
    .replace("min.insync.replicas=", "min ISR ")
    .replace("unclean.leader.election.enable=", "unclean=")
    .replace("enable.idempotence=", "idempotence=")
    .replace("max.in.flight.requests.per.connection=", "in flight ");
}
