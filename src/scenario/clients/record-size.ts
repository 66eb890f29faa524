/** Chooses the size of the records with which a producer reaches its `throughput`. */
import { effectsOf } from "../../faults/plan.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { type TopicConfig, topicConfig } from "../../model/kafka/config.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { parseDuration, SECOND } from "../../sim/index.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { capacityOf } from "../cluster/capacity.ts";
import { brokerConfigs, producerNames, stringify } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { changelogOf } from "./streams.ts";

type Producer = Scenario["producers"][number];
type Topic = Scenario["topics"][number];

/** The most bytes that a batch of one record needs besides its padding: headers, the key and the value. */
export const FRAMING = 200;
/** This fits Kafka's default limits. A larger record would also exceed what a fetch returns per partition. */
const LARGEST = 900_000;
/** Only Kafka's limits and the partitions make a record smaller, because its framing would distort the load. */
const ORDINARY = 1_000;
/** A record takes at most 20 ms on a link. A longer time exaggerates saturation. */
const RECORDS_PER_LINK_SECOND = 50;
/** A producer must be able to have several records in flight. */
const RECORDS_PER_BUFFER = 8;
/** An outage begins with the first record that it holds up, so each leader needs several per second. */
const RECORDS_PER_LEADER_SECOND = 5;
/** Each partition gets a record this often, and `ROUNDS` records in a shorter load. */
const ROUND_SECONDS = 10;
const ROUNDS = 4;
/** With this many random records per partition on average, none goes without. */
const RANDOM_ROUNDS = 20;

/** A round size may leave this share of a fetch unused. */
const TOLERATED_WASTE = 1 / 32;

/** The largest record that one rule allows. */
export interface SizeBound {
  readonly bytes: number;
  /** Names the rule for the user. */
  readonly because: string;
}

/** Returns the tightest bound for an entry of `producers`. Its size may be below 1. */
export function sizeBoundOf(scenario: Scenario, index: number, throughput: number): SizeBound {
  const producer = scenario.producers[index] as Producer;
  const topics = topicsWrittenBy(scenario, producer);
  const partitions = topics.map((topic) => mostPartitions(scenario, topic));
  // The producer takes the topics in turn, so the largest decides how long a round is.
  const round = topics.length * Math.max(1, ...partitions);
  const leaders = Math.min(scenario.cluster.brokers, round);
  const bounds: SizeBound[] = [
    { bytes: LARGEST, because: "Kafka's default limits" },
    ...producerBounds(producer),
    ...topics.flatMap((topic) => topicBounds(scenario, topic)),
    {
      bytes: Math.max(ORDINARY, fetchBytesOf(scenario) - FRAMING),
      because: "replica.fetch.max.bytes",
    },
    {
      bytes: Math.max(ORDINARY, slowestLink(scenario, index) / RECORDS_PER_LINK_SECOND),
      because: "the slowest network",
    },
    {
      bytes: Math.max(ORDINARY, throughput / (leaders * RECORDS_PER_LEADER_SECOND)),
      because: "the number of brokers",
    },
    {
      bytes: Math.max(1, (throughput * secondsPerRound(scenario, producer)) / round),
      because: "the number of partitions",
    },
  ];
  return bounds.reduce((least, bound) => (bound.bytes < least.bytes ? bound : least));
}

/** The most that a follower gets of one partition with one fetch. */
function fetchBytesOf(scenario: Scenario): number {
  const limits = brokerConfigs(scenario).flatMap((config) => [
    config["replica.fetch.max.bytes"],
    config["replica.fetch.response.max.bytes"],
  ]);
  return Math.min(...limits);
}

/**
 * Rounds a size down so that whole records fill a follower's fetch, as small ones would. The rest of a
 * fetch is the start of the next record, which crosses the network and counts toward a throttle, but is
 * thrown away.
 */
export function fillingFetches(scenario: Scenario, bytes: number): number {
  const fetch = fetchBytesOf(scenario);
  const round = roundedDown(bytes, 2);
  const waste = fetch % (round + FRAMING);
  if (round <= ORDINARY || waste <= fetch * TOLERATED_WASTE) return round;
  const records = Math.ceil(fetch / (bytes + FRAMING));
  return Math.max(ORDINARY, roundedDown(fetch / records - FRAMING, 3));
}

function roundedDown(bytes: number, digits: 2 | 3): number {
  let unit = 1;
  while (bytes >= (digits === 2 ? 100 : 1_000) * unit) unit *= 10;
  return Math.floor(bytes / unit) * unit;
}

export function topicsWrittenBy(scenario: Scenario, { topics }: Producer): Topic[] {
  return scenario.topics.filter(
    ({ name }) => topics?.includes(name) ?? (name !== changelogOf(scenario) && !isInternal(name)),
  );
}

/** Returns every configuration that a topic can have on any broker during the trial. */
export function configsOf(scenario: Scenario, { name, config }: Topic): TopicConfig[] {
  const overrides: object[] = [config];
  for (const entry of scenario.admin) {
    if (entry["create-topic"] === name) overrides.push(entry.config ?? {});
    if (entry["delete-topic"] === name) overrides.push({});
    if (entry.configure !== name) continue;
    const kept = Object.entries(config).filter(([key]) => !entry.unset?.includes(key));
    overrides.push({ ...Object.fromEntries(kept), ...entry.set });
  }
  return brokerConfigs(scenario).flatMap((broker) =>
    overrides.map((own) => topicConfig(broker, stringify(own))),
  );
}

function producerBounds({ config }: Producer): SizeBound[] {
  const own = { ...PRODUCER_DEFAULTS, ...config };
  const buffer = Number(own["buffer.memory"]);
  return [
    { bytes: Number(own["max.request.size"]) - FRAMING, because: "max.request.size" },
    {
      bytes: Math.min(buffer - FRAMING, Math.max(ORDINARY, buffer / RECORDS_PER_BUFFER)),
      because: "buffer.memory",
    },
  ];
}

function topicBounds(scenario: Scenario, topic: Topic): SizeBound[] {
  return configsOf(scenario, topic).flatMap((config) =>
    (["max.message.bytes", "segment.bytes"] as const).map((key) => ({
      bytes: config[key] - FRAMING,
      because: `${key} of ${topic.name}`,
    })),
  );
}

function mostPartitions({ admin }: Scenario, { name, replicas, partitions }: Topic): number {
  const later = admin
    .filter((entry) => entry["add-partitions"] === name || entry["create-topic"] === name)
    .map((entry) => entry.count ?? entry.partitions ?? 1);
  return Math.max(replicas?.length ?? partitions, ...later);
}

function secondsPerRound({ duration }: Scenario, { start, keys, partitioner }: Producer): number {
  const length = (parseDuration(duration) ?? 0) - (parseDuration(start ?? "0s") ?? 0);
  const rounds = keys > 0 || partitioner === "default" ? RANDOM_ROUNDS : ROUNDS;
  return length > 0 ? Math.min(ROUND_SECONDS, length / SECOND / rounds) : ROUND_SECONDS;
}

/** In bytes per second. Records do not pass through ZooKeeper, a controller or another producer. */
function slowestLink(scenario: Scenario, index: number): number {
  const { capacity = {}, cluster, faults } = scenario;
  const own = producerNames(scenario, index);
  const carries = (name: string): boolean => own.includes(name) || !/^(zk|ctl|p)\d+$/.test(name);
  const nodes = [
    ...brokerIds(cluster).map((id) => ({ name: `b${id}`, group: "broker" })),
    ...Object.keys(capacity)
      .filter((name) => name !== "brokers" && (carries(name) || cluster.combined))
      .map((name) => ({ name, group: "other" })),
  ];
  const ofNodes = nodes.flatMap((node) =>
    (["in", "out"] as const).flatMap((side) => capacityOf(capacity, node, side) ?? []),
  );
  const ofFaults = faults
    .filter(({ target }) => cluster.combined || target.split(", ").some(carries))
    .flatMap((fault) => {
      const { link } = effectsOf(fault);
      return (link?.nodeRate ?? link?.linkRate)?.(fault) ?? [];
    });
  return Math.min(...ofNodes, ...ofFaults);
}
