/** Turns a user's scenario into questions about one partition, and says what of it they leave out. */

import { brokerConfigOf } from "../../cluster/backend.ts";
import type { ProducerConfig } from "../../model/clients/config.ts";
import { acksOf, resolveProducerConfig } from "../../model/clients/producer/producer-config.ts";
import { type BrokerConfig, topicConfig } from "../../model/kafka/config.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { clientDefaults, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { producerNames, stringify } from "../../scenario/facts.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { MAX_REPLICAS } from "../../scenario/steps/steps.ts";
import { brokersOf } from "../../trial/down/layout.ts";
import type { LocatedVariant } from "../../trial/variant/variant.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { UsageError } from "../../util/usage-error.ts";
import {
  type Configuration,
  configurationsOf,
  SEARCHED,
  SEARCHED_ON_BROKERS,
} from "./configurations.ts";
import { zoneOfNode } from "./failure-domains.ts";
import type { AnsweredInput } from "./partition-answer.ts";
import { type Placement, placementsOf, splitOf, zonePlacementsOf } from "./placements.ts";
import { reducedTopic, replicaCountOf, stakesOfRacks } from "./reduced-topic.ts";
import type { Claim } from "./rules/claim.ts";
import { type Premise, USUAL_PREMISE } from "./rules/premise.ts";

type Settings = { readonly [key: string]: unknown };

/** One topic of a scenario, with one kind of producer that writes to it. */
export interface Question {
  readonly scenario: Scenario;
  readonly topic: Scenario["topics"][number];
  /** The producer's settings, as the user wrote them. */
  readonly producerSettings: Settings;
  readonly claim: Claim;
  /** The user's number of replicas, if `topic` has been reduced to fewer. */
  readonly reducedFrom?: number;
  /** Where or when the topic has these settings and replicas, unless that is everywhere from the start. */
  readonly origins?: Configuration["origins"];
}

/** A question whose search also answers for the topics and producers that it cannot tell from its own. */
export interface SharedQuestion extends Question {
  /** One for each of those, including itself. */
  readonly alike: readonly Question[];
  readonly inputs: readonly AnsweredInput[];
}

/** The faults that end a broker's process, and may leave its last append on the disk. */
const ENDS_PROCESS: readonly string[] = ["kill", "fast-restart", "stop", "power-off", "rack"];

const SEARCHED_KEYS: readonly string[] = [
  "default.replication.factor",
  ...Object.values(SEARCHED).flat(),
  ...SEARCHED_ON_BROKERS,
];

export function isSearchedSetting(key: string): boolean {
  return SEARCHED_KEYS.includes(key) || key.startsWith("feature.");
}

/** Throws UsageError. */
export function questionsOf(
  resolved: ResolvedScenario,
  variant: LocatedVariant | null,
  premise: Premise = USUAL_PREMISE,
  hasProperty: boolean = false,
): SharedQuestion[] {
  const { scenario } = resolved;
  rejectUnsupported(resolved);
  const configurations = configurationsOf(scenario, premise);
  const uses = configurations.flatMap((one) => usesOf(one, variant, premise));
  // A variant can read the topic's name and the racks, and a property the racks.
  const groups = groupBy(uses, ({ question: { claim, reducedFrom } }) =>
    JSON.stringify([
      reducedFrom,
      searchedSettings(claim),
      SEARCHED.broker.map((key) => claim.broker[key]),
      variant && [claim.topic, claim.racks],
      (hasProperty || premise.added.includes("rack")) && claim.racks,
    ]),
  );
  return [...groups.values()].map((group) => {
    const alike = group.map(({ question }) => withPremise(question, premise));
    return { ...(alike[0] as Question), alike, inputs: inputsOf(group, configurations) };
  });
}

/** The producers of one entry in a scenario, and a partition to which they write. */
interface Use extends Pick<Configuration, "partition"> {
  readonly producers: readonly string[];
  readonly question: Question;
}

function usesOf(
  { scenario, topic, partition, origins }: Configuration,
  variant: LocatedVariant | null,
  premise: Premise,
): Use[] {
  // A coordinator writes to its topic with acks=all, whatever the clients' settings are.
  const isOfClients = !isInternal(topic.name);
  const isDeclared = isOfClients && scenario.topics.some(({ name }) => name === topic.name);
  const writers = scenario.producers.flatMap(({ topics, config }, index) =>
    (topics?.includes(topic.name) ?? isDeclared)
      ? { config, producers: producerNames(scenario, index) }
      : [],
  );
  const unwritten = {
    config: isOfClients ? clientDefaults(scenario, false).producer : {},
    producers: [],
  };
  const reduced = reducedTopic(scenario, topic);
  return (writers.length === 0 ? [unwritten] : writers).flatMap(({ config, producers }) => {
    const question = {
      ...questionOf(scenario, reduced ?? topic, config, variant),
      ...(reduced && { reducedFrom: replicaCountOf(topic) }),
      ...(origins.length > 0 && { origins }),
    };
    const questions = placed(question, premise);
    if (reduced !== null && premise.added.includes("rack"))
      requireSameStakes(placed(questionOf(scenario, topic, config, variant), premise), questions);
    return questions.map((one) => ({ partition, producers, question: one }));
  });
}

/** Throws UsageError. */
function requireSameStakes(whole: readonly Question[], reduced: readonly Question[]): void {
  const [before, after] = [whole, reduced].map((some) =>
    stakesOfRacks(some.map(({ claim }) => claim)),
  );
  if (before === after) return;
  const { topic } = whole[0] as Question;
  throw new UsageError(
    `the topic ${topic.name} has ${replicaCountOf(topic)} replicas, and with the ${MAX_REPLICAS} that the search takes, a rack's failure would do other harm. Use a property with maxDown: { racks: 1 }`,
  );
}

/** Returns a question for each placement. If racks can fail, the search takes the zones for racks too. */
function placed(question: Question, premise: Premise): Question[] {
  const { scenario, topic } = question;
  const { cluster, zones } = scenario;
  const byRack = placementsOf(scenario, topic).map((racks) => withPlacement(question, racks));
  if (zones === undefined || !premise.added.includes("rack")) return byRack;
  const zoneOfEach = brokersOf(scenario).map((broker) => zoneOfNode(scenario, broker) as string);
  const zoned = {
    ...question,
    scenario: { ...scenario, cluster: { ...cluster, racks: zoneOfEach } },
  };
  const byZone = zonePlacementsOf(scenario, topic).map((racks) => withPlacement(zoned, racks));
  if (!cluster.racks?.length) return byZone;
  const shapeOf = ({ claim: { racks } }: Question): string =>
    topic.replicas === undefined ? splitOf(racks) : racks.map((rack) => racks.indexOf(rack)).join();
  return distinctBy([...byRack, ...byZone], shapeOf);
}

function inputsOf(uses: readonly Use[], all: readonly Configuration[]): AnsweredInput[] {
  return [...groupBy(uses, ({ question }) => question.topic.name)].map(([name, own]) => {
    const partitions = new Set(own.map(({ partition }) => partition));
    const isWhole =
      partitions.has(null) ||
      all.every(({ topic, partition }) => topic.name !== name || partitions.has(partition));
    return {
      topic: name,
      partitions: isWhole ? null : ([...partitions] as number[]),
      producers: [...new Set(own.flatMap(({ producers }) => producers))],
    };
  });
}

export function questionOf(
  scenario: Scenario,
  topic: Question["topic"],
  producerSettings: Settings,
  variant: LocatedVariant | null,
): Question {
  const replicas = Array.from({ length: replicaCountOf(topic) }, (_, index) => index + 1);
  const broker = brokerConfigOf(scenario);
  const claim: Claim = {
    isKRaft: (scenario.cluster.controllers ?? 0) > 0,
    topic: topic.name,
    replicas,
    racks: placementsOf(scenario, topic)[0] as Placement,
    broker,
    topicConfig: topicConfig(broker, stringify(topic.config)),
    producer: resolveProducerConfig({
      ...TIMEOUTS[scenario.timeouts].producer,
      ...(producerSettings as Partial<ProducerConfig>),
      "transactional.id": "",
    }),
    variant,
    premise: USUAL_PREMISE,
    hasTimeouts: false,
    rebalances: broker["auto.leader.rebalance.enable"],
  };
  return { scenario, topic, producerSettings, claim };
}

/** Throws UsageError. */
function withPremise<Own extends Question>(question: Own, premise: Premise): Own {
  if (premise.added.includes("rack") && question.claim.racks.includes(null))
    throw new UsageError(
      'the failure of a rack needs brokers with racks or zones. Add --set "cluster.racks=[a, b, c]"',
    );
  return {
    ...question,
    claim: { ...question.claim, premise: withLostResponses(premise, question.claim) },
  };
}

/**
 * If a leader waits for no follower, its append and its response are one step, but a crash can come
 * between them.
 */
function withLostResponses(premise: Premise, { replicas, producer, variant }: Claim): Premise {
  const { only } = premise;
  const respondsAtOnce = replicas.length === 1 || acksOf(producer.acks) === 1;
  const mayDuplicate =
    !producer["enable.idempotence"] || variant?.variant.checkSequence !== undefined;
  if (!respondsAtOnce || !mayDuplicate || acksOf(producer.acks) === 0) return premise;
  if (!only?.some((word) => ENDS_PROCESS.includes(word))) return premise;
  return { ...premise, only: [...new Set([...only, "lose-response"])] };
}

/** Lowers the default number of reassignments, for a search that could not finish two in a minute. */
export function withOneReassignment<Own extends Question>(question: Own): Own {
  const { premise } = question.claim;
  if (!premise.added.includes("reassign")) return question;
  return withPremise(question, { ...premise, atMost: { reassign: 1, ...premise.atMost } });
}

export function withTimeouts(question: Question): Question {
  return { ...question, claim: { ...question.claim, hasTimeouts: true, rebalances: false } };
}

function withPlacement(question: Question, racks: Placement): Question {
  return { ...question, claim: { ...question.claim, racks } };
}

/** The values that decide the answer, apart from the brokers' settings. */
export function searchedSettings({ replicas, topicConfig, producer }: Claim): Settings {
  return {
    replicationFactor: replicas.length,
    ...Object.fromEntries(SEARCHED.topic.map((key) => [key, topicConfig[key]])),
    ...Object.fromEntries(SEARCHED.producer.map((key) => [key, producer[key]])),
  };
}

export function releaseOf({ scenario }: Question): string {
  return releaseOfScenario(scenario).name;
}

function rejectUnsupported({ scenario, drawn }: ResolvedScenario): void {
  const config: BrokerConfig = brokerConfigOf(scenario);
  const isCurrent =
    config["feature.truncation"] === "epoch" &&
    config["feature.truncationOnFetch"] &&
    config["feature.alterPartition"];
  if (!isCurrent) {
    throw new UsageError(
      "the search needs the replication protocol of Kafka 2.7 or later. For an older one, run a campaign or a property",
    );
  }
  const fields = [
    "focus",
    "cell",
    "kafka",
    "mode",
    "replicationFactor",
    "controllers",
    ...SEARCHED_KEYS,
  ];
  const random = drawn.find(({ path }) => fields.some((field) => path.includes(field)));
  if (random !== undefined) {
    throw new UsageError(
      `the scenario ${scenario.name} chooses ${random.path} at random, and a search needs one cluster. Give it a value, for example with --set`,
    );
  }
}
