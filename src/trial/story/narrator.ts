/**
 * The narrator turns a trial's observed events into sentences, and ranks them by how much they explain.
 * Every story is a selection from this one narrative: the best-ranked events that fit its budget.
 */

import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { distinctBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import type { TrialFinding } from "../failure/trial-finding.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { NarratedEvent, Narration, StoryLine, TrialResult } from "../result.ts";
import { mostImportant } from "./budget.ts";
import { clusterSentences } from "./cluster-sentences.ts";
import { consequencesIn } from "./consequences.ts";
import { customSentences } from "./custom-lines.ts";
import { faultSentences } from "./fault-sentences.ts";
import { rebalanceSentences } from "./group-sentences.ts";
import { operatorSentences } from "./operator-sentences.ts";
import { leadershipSentences, partitionSentence } from "./partition-sentences.ts";
import { recordSentence } from "./record-sentences.ts";
import { distinct, PRIORITY, type Sentence, TOGETHER } from "./sentence.ts";
import { loadEndOf, type StorySources, type Subject, subjectOf } from "./subject.ts";

const STORY_LINES = 6;

/** The most symptoms that a short story must have. */
const SYMPTOMS = 5;

/** What an event's priority grows by. Repetitions count so that no kind of event crowds out the others. */
const PENALTY = { otherTime: 3, otherPartition: 6, repetition: 0.6 };

/** Simultaneous events are told from cause to effect. Other kinds come between these. */
const FIRST: readonly Sentence["kind"][] = [
  "repair",
  "fault",
  "custom",
  "operation",
  "rejection",
  "node",
];
const LAST: readonly Sentence["kind"][] = ["election", "isr", "record", "harm", "finding"];

/** A result is plain data, so what it takes to tell it again is kept here, by its narrative. */
const narrators = new WeakMap<Narration["narrative"], (about: TrialFinding) => Narration>();

/** Ranks a trial's events for another finding. A narrative that was read from a file stays as it is. */
export function retold(
  narrative: Narration["narrative"],
  about: TrialFinding,
): Narration["narrative"] {
  return narrators.get(narrative)?.(about).narrative ?? narrative;
}

export function narrate(
  result: TrialResult,
  sources: StorySources,
  about?: TrialFinding,
): Narration {
  const subject = subjectOf(result, sources, about);
  const observed = inOrder(observedSentences(result, sources, subject));
  const isOfSubject = ({ partition = subject.partition }: Sentence): boolean =>
    partition === subject.partition;
  const isRetold = (sentence: Sentence): boolean =>
    isOfSubject(sentence) &&
    subject.sentences.some(({ at, kind }) => at === sentence.at && kind === sentence.kind);
  const relevant = new Set([
    ...consequencesIn(observed, subject.partition, sources.facts.patience.election),
    ...symptomsIn(observed),
  ]);
  const context = observed
    .filter((sentence) => !isRetold(sentence))
    .map((sentence) => ({
      ...sentence,
      priority: priorityIn(subject, sentence, result),
      ...(relevant.has(sentence) && { isRelevant: true as const }),
    }));
  const narrative = ranked(inOrder([...distinct(subject.sentences), ...summed(context)]), subject);
  narrators.set(narrative, (finding) => narrate(result, sources, finding));
  const timeline = observed
    .filter(
      (sentence) =>
        ["fault", "operation", "election"].includes(sentence.kind) && isOfSubject(sentence),
    )
    .map(({ at, description }) => ({ at, description }));
  const hasStory = result.violations.length + result.outcome.lost > 0;
  return { narrative, timeline, story: hasStory ? storyOf(narrative) : [] };
}

/** Returns the first event with each symptom. */
function symptomsIn(sentences: readonly Sentence[]): Sentence[] {
  const all = sentences.filter(({ symptom }) => symptom !== undefined);
  return distinctBy(all, ({ symptom }) => symptom).slice(0, SYMPTOMS);
}

function observedSentences(
  result: TrialResult,
  sources: StorySources,
  subject: Subject,
): Sentence[] {
  const { log, watch } = sources;
  const isAboutZooKeeper = result.scenario.cluster.brokers === 0 || log.closeUp?.zooKeeper === true;
  const healsFrom = result.phases.find(({ name }) => name === "heal")?.from ?? Infinity;
  const all = [
    ...faultSentences(sources, subject, result),
    ...customSentences(sources, subject),
    ...operatorSentences(watch.operator),
    ...clusterSentences(sources, isAboutZooKeeper, healsFrom),
    ...toldPartitions(sources, subject).flatMap((name) => leadershipSentences(name, sources)),
    ...log.entries.flatMap((entry) => [...partitionSentence(entry), ...recordSentence(entry)]),
    ...log.rejections.sentences(),
    ...rebalanceSentences(log.entries, result.phases),
  ];
  // The boot is told only if the trial failed in it. A close-up also introduces the first leaders.
  const hasBooted = result.phases.length > 1 && subject.to >= (result.phases[0]?.to ?? 0);
  const bootEnd = hasBooted ? (result.phases[0]?.to ?? 0) : 0;
  const start = Math.min(bootEnd + 1, sources.faults[0]?.at ?? Infinity);
  const isIntroduction = ({ kind, priority }: Sentence): boolean =>
    log.closeUp !== null &&
    priority <= PRIORITY.major &&
    (kind === "controller" || kind === "quorum");
  const end = Math.max(result.virtualMicros, subject.to);
  return all.filter(
    (sentence) =>
      sentence.at <= end &&
      (sentence.at >= start || sentence.kind === "custom" || isIntroduction(sentence)),
  );
}

/** The internal topics have a hundred partitions, of which clients use a few. */
function toldPartitions(
  { log, watch, world }: StorySources,
  { partition, groups }: Subject,
): string[] {
  const used = [
    partition,
    ...groups.map((group) => watch.homeOf(OFFSETS_TOPIC, group)),
    // A built-in client's transactional ID is its name.
    ...world.nodesOf("client").map(({ name }) => watch.homeOf(TRANSACTIONS_TOPIC, name)),
  ];
  return [...log.partitions].filter((name) => !isInternal(name) || used.includes(name));
}

function isInternal(partition: string): boolean {
  return [OFFSETS_TOPIC, TRANSACTIONS_TOPIC].includes(topicOfKey(partition));
}

function inOrder(sentences: readonly Sentence[]): Sentence[] {
  const place = ({ kind }: Sentence): number =>
    FIRST.includes(kind) ? FIRST.indexOf(kind) : FIRST.length + 1 + LAST.indexOf(kind);
  return sentences.toSorted((a, b) => a.at - b.at || place(a) - place(b));
}

/** Lets the most important sentence stand for those that say the same about the user's other partitions. */
function summed(sentences: readonly Sentence[]): Sentence[] {
  const bursts: Sentence[][] = [];
  for (const sentence of sentences) {
    const { at, ofSeveral, priority, partition = "" } = sentence;
    if (ofSeveral === undefined || priority >= PRIORITY.minor || isInternal(partition)) continue;
    const burst = bursts.findLast(([first]) => first?.ofSeveral === ofSeveral);
    if (burst?.[0] !== undefined && at - burst[0].at <= TOGETHER) burst.push(sentence);
    else bursts.push([sentence]);
  }
  const briefs = new Map<Sentence, string>();
  for (const burst of bursts) {
    const others = new Set(burst.map(({ partition }) => partition)).size - 1;
    if (others < 2) continue;
    const main =
      burst.find(({ isRelevant }) => isRelevant) ??
      burst.reduce((a, b) => (b.priority < a.priority ? b : a));
    for (const sentence of burst) briefs.set(sentence, "");
    const rest = `${plural(others, "other partition")} ${main.ofSeveral}`;
    briefs.set(main, `${main.brief ?? main.description}, and ${rest}`);
  }
  return sentences.map((sentence) => {
    const brief = briefs.get(sentence);
    return brief === undefined ? sentence : { ...sentence, brief };
  });
}

function priorityIn(
  subject: Subject,
  { at, kind, partition, priority }: Sentence,
  result: TrialResult,
): number {
  if (priority === PRIORITY.essential) return priority;
  const isElsewhere = partition !== undefined && partition !== subject.partition;
  const isRoutine =
    isElsewhere && (kind === "isr" || (isInternal(partition) && kind !== "election"));
  // A story that tells of a lost quorum must also tell of its return.
  const isLate = at >= loadEndOf(result) && kind !== "quorum";
  const isAftermath = at > subject.to && (result.violations.length > 0 || isLate);
  if (isRoutine || isAftermath) return PRIORITY.minor;
  const isInput = kind === "fault" || kind === "operation";
  const otherTime =
    at < subject.from || at > subject.to ? PENALTY.otherTime / (isInput ? 2 : 1) : 0;
  return priority + otherTime + (isElsewhere ? PENALTY.otherPartition : 0);
}

function ranked(sentences: readonly Sentence[], { to, leadsUpToEnd }: Subject): NarratedEvent[] {
  const distance = ({ at }: Sentence): number => (leadsUpToEnd ? Math.abs(to - at) : at);
  const counts = new Map<Sentence["kind"], number>();
  const scored = sentences
    .toSorted((a, b) => a.priority - b.priority || distance(a) - distance(b))
    .map((sentence) => {
      const { kind, priority, lost } = sentence;
      const repetitions = counts.get(kind) ?? 0;
      counts.set(kind, repetitions + 1);
      const isIndispensable =
        lost !== undefined || (kind === "custom" && priority === PRIORITY.essential);
      return {
        sentence,
        score: isIndispensable ? -1 : priority + repetitions * PENALTY.repetition,
      };
    })
    .sort((a, b) => a.score - b.score);
  const ranks = new Map(scored.map(({ sentence }, rank) => [sentence, rank]));
  return sentences.map((sentence) => {
    const {
      priority,
      partition: _partition,
      ofSeveral: _ofSeveral,
      struck: _struck,
      displaced: _displaced,
      symptom: _symptom,
      faults = [],
      ...line
    } = sentence;
    return {
      ...line,
      faults,
      rank: ranks.get(sentence) as number,
      isMinor: priority >= PRIORITY.minor,
      ...(priority === PRIORITY.essential && { isEssential: true as const }),
    };
  });
}

function storyOf(narrative: readonly NarratedEvent[]): StoryLine[] {
  return mostImportant(narrative, STORY_LINES).map(
    ({ at, description, faults, lost, decision }) => ({
      at,
      description,
      faults,
      ...(lost !== undefined && { lost }),
      ...(decision !== undefined && { decision }),
    }),
  );
}
