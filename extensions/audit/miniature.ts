/**
 * Builds the small cluster that stands for a system in one trial. It has the whole quorum, one topic, one
 * producer and one group, and only the brokers that the topic and the group's offsets need.
 */

import {
  type Config,
  MIN_ISR,
  settingOf,
  TRANSACTIONS_MIN_ISR,
  UNCLEAN,
} from "../../src/advice/settings.ts";
import { BROKER_DEFAULTS } from "../../src/model/kafka/config.ts";
import { OFFSETS_TOPIC } from "../../src/model/protocol/internal-topics.ts";
import {
  brokerDefaultsOf,
  findRelease,
  NEWEST_KAFKA,
} from "../../src/scenario/cluster/kafka-release.ts";
import type { Fields } from "../../src/scenario/fields.ts";
import type { Shape } from "../../src/scenario/situations/shape.ts";
import { type ClientKind, isCompacted } from "./kinds.ts";
import { allReplicasOf, type PlacedKind, startingState } from "./state/starting-state.ts";
import {
  type Broker,
  minIsrOf,
  offsetsFactorOf,
  quorumZonesOf,
  type System,
  type Topic,
  transactionLogOf,
  zonesBySize,
} from "./system.ts";

/** A compacted topic rejects records without a key. With this many keys, few records replace each other. */
const KEYS = 1_000_000;
const USUAL_SIZE = 3;
const TRANSACTIONS = { producers: [], consumers: [], transfers: { count: 1, rate: 2, aborts: 0 } };

/** The topic, replicas and clients of one trial. */
export interface Subject extends ClientKind, PlacedKind {
  /** A coordinator's partition, if that is what the trial is about. */
  readonly internal?: PlacedKind;
  /** True if a transactional client writes instead of the producer. */
  readonly isTransactional?: boolean;
}

export interface Miniature {
  /** In the order of their names, from `b1`. */
  readonly brokers: readonly Broker[];
  /** The fields of a scenario file, without the values that its release implies. */
  readonly fields: object;
  readonly shape: Shape;
  /** The faults that the system has before any incident. */
  readonly faults: readonly Fields[];
}

export function miniatureOf(
  system: System,
  subject: Subject,
  brokers: readonly Broker[] = brokersFor(subject, system),
): Miniature {
  const { kind, replicas, producer, consumer } = subject;
  const { kafka, timeouts, quorum, isRackAware } = system;
  const release = findRelease(String(kafka)) ?? NEWEST_KAFKA;
  const [topic] = kind.topics;
  const ids = allReplicasOf(subject).map((broker) => brokers.indexOf(broker) + 1);
  const { admin, faults } = startingState(brokers, subject, subject.internal, system);
  const dedicated = quorum.isCombined ? [] : quorumZonesOf(system);
  const zoneOfNode = [
    ...brokers.map(({ zone }, i) => [`b${i + 1}`, zone] as const),
    ...dedicated.map((zone, i) => [memberName(system, i), zone] as const),
  ];
  const fields = {
    kafka,
    ...(system.clients && { clients: system.clients }),
    ...(timeouts !== "default" && { timeouts }),
    cluster: {
      [quorum.kind]: quorum.size,
      ...(quorum.isCombined && { combined: true }),
      brokers: brokers.length,
      racks: isRackAware ? brokers.map(({ zone }) => zone) : [],
      config: {
        ...without(system.config, brokerDefaultsOf({ release, from: null })),
        ...(subject.internal && internalSettings(subject.internal, system)),
        // The group uses only one of them.
        "offsets.topic.num.partitions": 1,
        ...(subject.isTransactional && { "transaction.state.log.num.partitions": 1 }),
      },
      brokerConfig: Object.fromEntries(
        brokers.flatMap(({ config, minIsr }, i) =>
          config || minIsr ? [[i + 1, { ...(minIsr && { [MIN_ISR]: minIsr }), ...config }]] : [],
        ),
      ),
      zookeeperConfig: system.zookeeperConfig,
      ...(system.deployment.isEphemeral && { ephemeral: "brokers" }),
    },
    zones: { names: zonesBySize(system), nodes: Object.fromEntries(zoneOfNode) },
    // The leader of the first partition is a follower of the second.
    topics: [
      {
        // The checks take a name with two leading underscores for one of Kafka's own.
        name: topic.name.replace(/^__+/, "_"),
        replicas: [ids, ids.slice(1).toSpliced(replicas.length - 1, 0, ...ids.slice(0, 1))],
        config: { ...topic.config, ...(subject.internal && protectionOf(topic, system)) },
      },
    ],
    producers: [
      {
        ...producer.fields,
        keys: producer.fields.keys || (isCompacted(topic, system) ? KEYS : 0),
        config: without(producer.fields.config, release.producer),
      },
    ],
    consumers: [{ ...consumer.fields, config: without(consumer.fields.config, release.consumer) }],
    ...(subject.isTransactional && TRANSACTIONS),
    ...(admin.length > 0 && { admin }),
  };
  return { brokers, fields, faults, shape: shapeOf(system, subject, brokers) };
}

/** Returns the name that a dedicated member of the quorum has in a scenario. */
export function memberName({ quorum }: System, position: number): string {
  return `${quorum.kind === "zookeeper" ? "zk" : "ctl"}${position + 1}`;
}

function protectionOf(topic: Topic, system: System): Config {
  return {
    [MIN_ISR]: minIsrOf(topic, system),
    [UNCLEAN]: settingOf(topic, UNCLEAN, system) === true,
  };
}

/** A coordinator's topic gets its settings from the brokers. */
function internalSettings(
  {
    kind: {
      topics: [topic],
    },
  }: PlacedKind,
  system: System,
): Config {
  return topic.name === OFFSETS_TOPIC
    ? protectionOf(topic, system)
    : { [TRANSACTIONS_MIN_ISR]: minIsrOf(topic, system) };
}

function shapeOf(
  system: System,
  { kind, replicas, consumer, internal }: Subject,
  brokers: readonly Broker[],
): Shape {
  const { quorum, kafka } = system;
  const [topic] = kind.topics;
  const release = findRelease(String(kafka)) ?? NEWEST_KAFKA;
  const members = Array.from({ length: consumer.fields.count }, (_, i) => `c${i + 1}`);
  return {
    isKRaft: quorum.kind !== "zookeeper",
    isReal: true,
    brokerIds: brokers.flatMap((broker, i) =>
      broker.isDown || !system.brokers.includes(broker) ? [] : i + 1,
    ),
    servers: quorum.size,
    isCombined: quorum.isCombined,
    zones: zonesBySize(system),
    config: { ...BROKER_DEFAULTS, ...brokerDefaultsOf({ release, from: null }), ...system.config },
    topics: [
      {
        name: topic.name,
        partitions: 2,
        replicationFactor: (internal?.replicas ?? replicas).length,
        config: topic.config,
      },
    ],
    isCompacted: isCompacted(topic, system),
    producers: ["p1"],
    groups: [{ name: String(consumer.fields.group), members }],
    transactional: [],
    hasStreams: false,
    scale: 1,
  };
}

/** Combined controllers come first, as a scenario requires. */
function brokersFor(subject: Subject, system: System): Broker[] {
  const { internal, isTransactional } = subject;
  const needed = [...(internal ? allReplicasOf(internal) : []), ...allReplicasOf(subject)];
  const standIns = needed.filter((broker) => !system.brokers.includes(broker));
  const zones = zonesBySize(system);
  const all = system.brokers.toSorted((a, b) => zones.indexOf(a.zone) - zones.indexOf(b.zone));
  const chosen = [...new Set([...needed, ...all.filter((one) => one.isController || one.config)])];
  const log = isTransactional ? transactionLogOf(system) : null;
  const size =
    standIns.length +
    all.filter(({ isDown, isController }) => isDown && isController).length +
    Math.max(USUAL_SIZE, offsetsFactorOf(system), log?.factor ?? 0);
  const beside = ({ zone }: Broker): number => chosen.filter((one) => one.zone === zone).length;
  for (;;) {
    const [next] = all
      .filter((one) => !chosen.includes(one))
      .sort(
        (a, b) => Number(a.isDown ?? false) - Number(b.isDown ?? false) || beside(a) - beside(b),
      );
    const addsZone =
      next !== undefined &&
      beside(next) === 0 &&
      !next.isDown &&
      new Set(chosen.map(({ zone }) => zone)).size < size;
    if (next === undefined || (chosen.length >= size && !addsZone)) break;
    chosen.push(next);
  }
  return chosen.sort((a, b) => Number(b.isController) - Number(a.isController));
}

function without(config: Config, defaults: Config): Config {
  return Object.fromEntries(
    Object.entries(config).filter(([key, value]) => defaults[key] !== value),
  );
}
