/**
 * Builds the small cluster that stands for a system in one trial. It has the whole quorum, one topic, one
 * producer and one group, and only the brokers that the topic and the group's offsets need.
 */

import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import {
  brokerDefaultsOf,
  findRelease,
  NEWEST_KAFKA,
} from "../../scenario/cluster/kafka-release.ts";
import type { Shape } from "../../scenario/situations/shape.ts";
import { type ClientKind, isCompacted, type Replicas, type TopicKind } from "./kinds.ts";
import {
  type Broker,
  type Config,
  offsetsFactorOf,
  quorumZonesOf,
  type System,
  transactionLogOf,
  zonesBySize,
} from "./system.ts";

/** A compacted topic rejects records without a key. With this many keys, few records replace each other. */
const KEYS = 1_000_000;
const USUAL_SIZE = 3;
const TRANSACTIONS = { producers: [], consumers: [], transfers: { count: 1, rate: 2, aborts: 0 } };

/** The topic, replicas and clients of one trial. */
export interface Subject extends ClientKind {
  readonly kind: TopicKind;
  readonly replicas: Replicas;
  /** True if a transactional client writes instead of the producer. */
  readonly isTransactional?: boolean;
}

export interface Miniature {
  /** In the order of their names, from `b1`. */
  readonly brokers: readonly Broker[];
  /** The fields of a scenario file, without the values that its release implies. */
  readonly fields: object;
  readonly shape: Shape;
}

export function miniatureOf(system: System, subject: Subject): Miniature {
  const { kind, replicas, producer, consumer } = subject;
  const { kafka, timeouts, quorum, isRackAware } = system;
  const release = findRelease(String(kafka)) ?? NEWEST_KAFKA;
  const brokers = brokersFor(subject, system);
  const [topic] = kind.topics;
  const ids = replicas.map((one) => brokers.indexOf(one) + 1);
  const dedicated = quorum.isCombined ? [] : quorumZonesOf(system);
  const prefix = quorum.kind === "zookeeper" ? "zk" : "ctl";
  const zoneOfNode = [
    ...brokers.map(({ zone }, i) => [`b${i + 1}`, zone] as const),
    ...dedicated.map((zone, i) => [`${prefix}${i + 1}`, zone] as const),
  ];
  const fields = {
    kafka,
    ...(system.clients && { clients: system.clients }),
    ...(timeouts !== "default" && { timeouts }),
    cluster: {
      [quorum.kind]: quorum.size,
      ...(quorum.isCombined && { combined: true }),
      brokers: brokers.length,
      ...(isRackAware && { racks: brokers.map(({ zone }) => zone) }),
      config: {
        ...without(system.config, brokerDefaultsOf({ release, from: null })),
        // The group uses only one of them.
        "offsets.topic.num.partitions": 1,
        ...(subject.isTransactional && { "transaction.state.log.num.partitions": 1 }),
      },
      brokerConfig: Object.fromEntries(
        brokers.flatMap(({ config }, i) => (config ? [[i + 1, config]] : [])),
      ),
      zookeeperConfig: system.zookeeperConfig,
    },
    zones: { names: zonesBySize(system), nodes: Object.fromEntries(zoneOfNode) },
    // The leader of the first partition is a follower of the second.
    topics: [
      { name: topic.name, replicas: [ids, [...ids.slice(1), ids[0]]], config: topic.config },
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
  };
  return { brokers, fields, shape: shapeOf(system, subject, brokers) };
}

function shapeOf(
  system: System,
  { kind, replicas, consumer }: Subject,
  brokers: readonly Broker[],
): Shape {
  const { quorum, kafka } = system;
  const [topic] = kind.topics;
  const release = findRelease(String(kafka)) ?? NEWEST_KAFKA;
  const members = Array.from({ length: consumer.fields.count }, (_, i) => `c${i + 1}`);
  return {
    isKRaft: quorum.kind !== "zookeeper",
    isReal: true,
    brokerIds: brokers.map((_, i) => i + 1),
    servers: quorum.size,
    isCombined: quorum.isCombined,
    zones: zonesBySize(system),
    config: { ...BROKER_DEFAULTS, ...brokerDefaultsOf({ release, from: null }), ...system.config },
    topics: [
      { name: topic.name, partitions: 2, replicationFactor: replicas.length, config: topic.config },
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
function brokersFor({ replicas, isTransactional }: Subject, system: System): Broker[] {
  const zones = zonesBySize(system);
  const all = system.brokers.toSorted((a, b) => zones.indexOf(a.zone) - zones.indexOf(b.zone));
  const chosen = [
    ...new Set([...replicas, ...all.filter((one) => one.isController || one.config)]),
  ];
  const log = isTransactional ? transactionLogOf(system) : null;
  const size = Math.max(USUAL_SIZE, offsetsFactorOf(system), log?.factor ?? 0);
  const beside = ({ zone }: Broker): number => chosen.filter((one) => one.zone === zone).length;
  for (;;) {
    const [next] = all.filter((one) => !chosen.includes(one)).sort((a, b) => beside(a) - beside(b));
    const addsZone =
      next !== undefined &&
      beside(next) === 0 &&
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
