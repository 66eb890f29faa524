/** Formats the parts of an answer as sentences and tables. */

import { listed } from "../../analysis/summary/format-outcome.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { NO_LIMIT } from "../../model/kafka/config.ts";
import { isFault, type StepKind } from "../../scenario/steps/steps.ts";
import { plural } from "../../util/numbers.ts";
import {
  type AnswerRow,
  type Counterexample,
  type Damage,
  isKnownBug,
  isOutage,
} from "../engine/answer.ts";
import { listPhrase, sampledClause, unrefutedHeadline } from "../engine/answer-text.ts";
import { isWorse } from "../engine/sample-answer.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import { RECORD_HARMS } from "./harms/record-harms.ts";
import type { Answer, AnsweredInput } from "./partition-answer.ts";
import { passOf } from "./pass-text.ts";
import { boundPhrase, downPhrase, untimedFaults } from "./premise-text.ts";
import { allowsKind, damageOf, USUAL_PREMISE } from "./rules/premise.ts";
import { STEP_RULES } from "./rules/step-rules.ts";
import { TIMEOUT_MOVE_KINDS } from "./rules/timeout-moves.ts";

export const ROW_LABELS: { readonly [Kind in Damage]: string } = {
  none: "Disks intact",
  "power-off": "Power loss",
  "wipe-disk": "Lost disk",
};

function faultNames(kinds: readonly StepKind[]): string {
  const faults = kinds.filter((kind) => isFault({ kind }));
  const destructive = faults.filter((kind) => damageOf(kind) !== "none");
  const others = faults.filter((kind) => !destructive.includes(kind)).join(", ");
  return destructive.length === 0
    ? others
    : `${others}, and where data may be destroyed, ${destructive.join(", ")}`;
}

/** The faults of the rows, and those of the search with timeouts. */
export function faultList({ premise: { added } }: Answer): string {
  const kinds = (Object.keys(STEP_RULES) as StepKind[]).filter((kind) =>
    allowsKind({ ...USUAL_PREMISE, added }, kind),
  );
  return `${faultNames(kinds)}. With timeouts: ${faultNames(TIMEOUT_MOVE_KINDS)}`;
}

/** The counterexamples of an answer's searches, including the known bugs that it tolerates. */
export function withinPremise({ rows, timeouts }: Answer): Counterexample[] {
  return [...rows, timeouts].flatMap((row) => row.counterexamples);
}

/**
 * The counterexample that an answer is about: the worst and then the shortest, among those that decide the
 * verdict if there are any.
 */
export function mainCounterexample(answer: Answer): Counterexample | undefined {
  const { harms } = answer;
  const deciding = withinPremise(answer).filter(({ isTolerated }) => !isTolerated);
  const all = deciding.length > 0 ? deciding : withinPremise(answer);
  return all.toSorted(
    (a, b) =>
      harms.indexOf(a.harm) - harms.indexOf(b.harm) ||
      Number(isKnownBug(a)) - Number(isKnownBug(b)) ||
      a.faults - b.faults,
  )[0];
}

/** The counterexample of the rows that makes the verdict `violated`, unless an ordinary trial has worse harm. */
export function violationOf(answer: Answer): Counterexample | undefined {
  if (withinPremise(answer).every(({ isTolerated }) => isTolerated)) return undefined;
  const main = mainCounterexample(answer) as Counterexample;
  const sampled = answer.sample?.found;
  return sampled?.decides && isWorse(sampled.harm, main.harm) ? undefined : main;
}

export function headlineOf(answer: Answer): string {
  return reductionOf([answer]) + resultOf(answer);
}

/** Begins a first line that speaks of fewer replicas than the user's topics have. */
export function reductionOf(answers: readonly Answer[]): string {
  const reduced = answers.filter(({ reducedFrom }) => reducedFrom !== undefined);
  const from = [...new Set(reduced.map(({ reducedFrom }) => String(reducedFrom)))];
  return from.length === 0
    ? ""
    : `reduced from ${listPhrase(from)} replicas to ${reduced[0]?.replicas}: `;
}

function resultOf(answer: Answer): string {
  const { sample } = answer;
  const main = violationOf(answer);
  if (main !== undefined) {
    const own = isKnownBug(main)
      ? `${main.description} (known bug ${main.cause})`
      : main.description;
    const worse = sample?.harms.find(({ harm }) => isWorse(harm, main.harm));
    return worse === undefined ? own : `${own}; and ${sampledClause(worse)}`;
  }
  return unrefutedHeadline(besidesPass(answer), passOf([answer]));
}

/** A pass itself tells of the kinds of harm that known bugs do when writes time out. */
export function besidesPass(answer: Answer): Answer {
  const { verdict, rows, timeouts, sample } = answer;
  if (verdict !== "held") return answer;
  const isUntold = ({ harm }: { readonly harm: string }): boolean =>
    timeouts.counterexamples.every((bug) => bug.harm !== harm);
  return {
    ...answer,
    rows: rows.map((row) => ({ ...row, counterexamples: row.counterexamples.filter(isUntold) })),
    sample: sample && { ...sample, found: sample.harms.find(isUntold) ?? null },
  };
}

/** For each claim, its label and its result. */
export function claimResults(answer: Answer): [label: string, result: string][] {
  return answer.claims.map(({ name, harm, exhausted }) => {
    const sampled = answer.sample?.harms.find((other) => other.harm === harm);
    const [found] = withinPremise(answer)
      .filter((other) => other.harm === harm)
      .sort((a, b) => a.faults - b.faults);
    const [label, holds, fails] =
      harm === "property"
        ? ["Property", "true", "false"]
        : [
            name === "writes" ? "Writes" : "Reads",
            `recover ${downPhrase(answer, exhausted)},`,
            "blocked",
          ];
    if (found !== undefined) return [label, `${fails} after ${faultsPhrase(found)}`];
    if (sampled !== undefined)
      return [label, `${fails} in an ordinary trial with ${plural(sampled.faults, "fault")}`];
    const scouted = withinPremise(answer).find(({ mayNotBeShortest }) => mayNotBeShortest);
    if (scouted !== undefined && exhausted < scouted.faults)
      return [label, "no outage was found in a brief search. For a longer one, add --budget"];
    // The search assumes that the quorum survives.
    if (answer.verdict !== "held" && answer.quorumAtRisk !== null)
      return [label, `not known, because ${answer.quorumAtRisk}`];
    const bound = harm === "property" ? answer.faults : exhausted;
    return [label, bound < 0 ? "no bound was finished" : `${holds} with ${boundPhrase(bound)}`];
  });
}

/** Such as "2 faults: stall, kill b1 (unclean-election)". */
function faultsPhrase(found: Counterexample, proviso: string = ""): string {
  const { faults, steps, cause, hasOtherTimeouts } = found;
  const names = steps.filter((step) => step.isFault).map(({ step }) => step);
  const notes = [
    cause ?? [],
    hasOtherTimeouts ? "shown with other timeouts" : [],
    found.mayNotBeShortest ? "may not be the shortest" : [],
  ].flat();
  return `${plural(faults, "fault")}${proviso}${faults > 0 ? `: ${names.join(", ")}` : ""}${notes.length > 0 ? ` (${notes.join(", ")})` : ""}`;
}

export function nounOf({ harm }: { readonly harm: string }): string | undefined {
  return [...RECORD_HARMS, ...Object.values(OUTAGES)].find(({ name }) => name === harm)?.noun;
}

export function outageSentences(
  { counterexamples, ofKafka, exhausted }: AnswerRow,
  answer: Answer,
): string[] {
  const describe = (found: Counterexample): string => {
    const hasRestart = found.steps.some(({ step }) => step.startsWith("restart"));
    return `${nounOf(found)}${hasRestart ? " after a restart" : ""} takes ${faultsPhrase(found)}`;
  };
  const inTrial = answer.sample?.harms.find(isOutage);
  const sampled =
    inTrial &&
    `${nounOf(inTrial)} takes ${plural(inTrial.faults, "fault")}, and more records than the search has`;
  const none =
    exhausted < 0
      ? "no bound was finished"
      : `none from your variant with ${boundPhrase(exhausted)}, ${downPhrase(answer, exhausted)}`;
  return [
    ...(counterexamples.length === 0 ? [sampled ?? none] : counterexamples.map(describe)),
    ...ofKafka.map((found) => `Kafka's own: ${describe(found)}`),
  ];
}

/** One sentence for each harm that a row has, and one for its bound unless the search has ended at one. */
export function rowSentences(row: AnswerRow, answer: Answer): string[] {
  const { rows, timeouts, variant } = answer;
  const first = rows[0] as AnswerRow;
  const isIn = (other: AnswerRow, found: Counterexample): boolean =>
    row !== other &&
    [...other.counterexamples, ...other.ofKafka].some(({ steps }) => steps === found.steps);
  // With timeouts, fewer faults may be enough.
  const provisoFor = (found: Counterexample): string =>
    row !== timeouts && !isIn(timeouts, found) && found.faults > 1 ? " without timeouts" : "";
  const describe = (found: Counterexample): string =>
    row !== timeouts && isIn(first, found)
      ? `${nounOf(found)} takes ${found.mayNotBeShortest ? "at most " : ""}${plural(found.faults, "fault")}, as above`
      : `${nounOf(found)} takes ${faultsPhrase(found, provisoFor(found))}`;
  const own = row.counterexamples.filter((found) => !isIn(timeouts, found));
  const sentences = own.map(describe);
  const endsSearch = (found: Counterexample): boolean =>
    variant !== null || (found.harm === answer.harms[0] && !isKnownBug(found));
  if (!own.some(endsSearch)) {
    const kind = answer.harms.length < RECORD_HARMS.length ? "such harm" : "harm";
    const harm = `${own.length > 0 ? "other " : ""}${kind}${variant === null ? "" : " from your variant"}`;
    const untimed = untimedFaults(answer);
    const without = untimed.length === 0 ? "" : `, not searched with ${listPhrase(untimed, "or")}`;
    const bound =
      (row.isComplete ? "any number of faults" : boundPhrase(row.exhausted)) +
      (row === timeouts ? without : " and no timeouts");
    sentences.push(row.exhausted < 0 ? "no bound was finished" : `no ${harm} with ${bound}`);
  }
  return [...sentences, ...row.ofKafka.map((found) => `Kafka's own: ${describe(found)}`)];
}

/** The name of an answer's JUnit case. */
export function questionSentence(answer: Answer): string {
  const { replicas, racks } = answer;
  const subject = inputsName(answer.inputs);
  const placement = racks.includes(null) ? "" : ` in the racks ${racks.join(", ")}`;
  const values = shownSettings(answer).join(", ");
  return `${clusterPhrase(answer)}, ${subject} with ${plural(replicas, "replica")}${placement}, ${values}`;
}

export function clusterPhrase({ kafka, mode }: Answer): string {
  return `Kafka ${kafka} with ${mode === "kraft" ? "KRaft" : "ZooKeeper"}`;
}

/** The settings of the question besides its replicas, each as `key=value`. */
export function shownSettings({ settings }: Answer): string[] {
  const { replicationFactor: _, ...others } = settings;
  return Object.entries(others)
    .filter(([key, value]) => !(key in HIDDEN_DEFAULTS && HIDDEN_DEFAULTS[key] === value))
    .map(([key, value]) => `${key}=${value}`);
}

const MOST_NAMED_TOPICS = 6;

function inputsName(inputs: readonly AnsweredInput[]): string {
  const namesProducers = inputs.some(({ producers }) => producers.some((name) => name !== "p1"));
  return topicList(
    inputs.map(({ topic, partitions, producers }) => {
      const names = partitions?.map((partition) => `${topic}-${partition}`).join(", ") ?? topic;
      return namesProducers && producers.length > 0
        ? `${names} (from ${producers.join(", ")})`
        : names;
    }),
  );
}

/** Producers are named only if another answer, whose inputs are in `others`, has the same topic. */
export function inputsPhrase(
  inputs: readonly AnsweredInput[],
  others: readonly AnsweredInput[],
): string {
  return topicList(
    inputs.map(({ topic, partitions, producers }) => {
      const names = partitions
        ? listed(
            partitions.map((partition) => `${topic}-${partition}`),
            "partitions",
          )
        : topic;
      const isShared = others.some(
        (other) => other.topic === topic && other.producers.join() !== producers.join(),
      );
      return isShared && producers.length > 0
        ? `${names} as written by ${listed(producers, "producers")}`
        : names;
    }),
  );
}

function topicList(phrases: readonly string[]): string {
  if (phrases.length <= MOST_NAMED_TOPICS) return listPhrase(phrases);
  const named = phrases.slice(0, MOST_NAMED_TOPICS - 2);
  return listPhrase([...named, plural(phrases.length - named.length, "other topic")]);
}

/** These settings are shown only if they have another value. */
const HIDDEN_DEFAULTS: { readonly [key: string]: unknown } = {
  "flush.messages": NO_LIMIT,
  retries: PRODUCER_DEFAULTS.retries,
  "max.in.flight.requests.per.connection":
    PRODUCER_DEFAULTS["max.in.flight.requests.per.connection"],
};
