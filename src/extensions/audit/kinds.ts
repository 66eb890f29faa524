/** Groups a system's topics, clients and replica placements into kinds that behave alike in an incident. */
import { distinctBy, groupBy } from "../../util/group-by.ts";
import {
  type Broker,
  type Consumer,
  minIsrOf,
  type Producer,
  type System,
  settingOf,
  type Topic,
  UNCLEAN,
  zonesBySize,
} from "./system.ts";

/** A longer retention deletes nothing during an incident. */
const SHORT_RETENTION_MS = 600_000;

/** A partition's replicas, with the leader first. */
export type Replicas = readonly [Broker, ...Broker[]];

export interface TopicKind {
  /** The first one stands for all of them. */
  readonly topics: readonly [Topic, ...Topic[]];
  /** Each way in which one of its partitions can be placed and led, worst first. */
  readonly placements: readonly Replicas[];
}

export interface ClientKind {
  readonly producer: Producer;
  readonly consumer: Consumer;
}

export function isCompacted(topic: Topic, system: System): boolean {
  return String(settingOf(topic, "cleanup.policy", system)).includes("compact");
}

/** Returns the kinds of topics, with the fewest replicas first. */
export function topicKindsOf(system: System): TopicKind[] {
  const signatureOf = (topic: Topic): string => {
    const retention = Number(settingOf(topic, "retention.ms", system));
    return [
      topic.replicationFactor,
      minIsrOf(topic, system),
      !settingOf(topic, UNCLEAN, system),
      settingOf(topic, "flush.messages", system),
      settingOf(topic, "flush.ms", system),
      isCompacted(topic, system),
      retention >= 0 && retention < SHORT_RETENTION_MS ? retention : "",
    ].join();
  };
  return [...groupBy(system.topics, signatureOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, topics]) => ({ topics, placements: placementsOf(topics, system) }));
}

/** Pairs the kinds of producers with the kinds of consumers, so that each takes part at least once. */
export function clientKindsOf(system: System): ClientKind[] {
  const signatureOf = ({ fields }: Producer | Consumer): string =>
    JSON.stringify([{ ...fields, group: "", config: {} }, Object.entries(fields.config).sort()]);
  const producers = distinctBy(system.producers, signatureOf);
  const consumers = distinctBy(system.consumers, signatureOf);
  return Array.from({ length: Math.max(producers.length, consumers.length) }, (_, i) => ({
    producer: producers[i % producers.length] as Producer,
    consumer: consumers[i % consumers.length] as Consumer,
  }));
}

/** Counts the replicas that are in the leader's zone. */
export function besideLeader(replicas: Replicas): number {
  return replicas.filter(({ zone }) => zone === replicas[0].zone).length;
}

function placementsOf(topics: readonly [Topic, ...Topic[]], system: System): Replicas[] {
  const { brokers } = system;
  const zones = zonesBySize(system);
  const classOf = ({ zone, isController }: Broker): number =>
    zones.indexOf(zone) * 2 + Number(!isController);
  const classes = brokers.map(classOf);
  const assigned = distinctBy(
    topics.flatMap(({ assignment }) => assignment ?? []),
    (positions) =>
      positions
        .map((i) => classes[i])
        .sort()
        .join(),
  ).map((positions) => positions.map((i) => brokers[i] as Broker));
  const byClass = (some: readonly Broker[]): Broker[] =>
    some.toSorted((a, b) => classOf(a) - classOf(b));
  // Leadership moves, so any replica may be the leader.
  const led = assigned.flatMap((replicas) =>
    replicas.map(
      (leader): Replicas => [leader, ...byClass(replicas.filter((one) => one !== leader))],
    ),
  );
  const sorted = byClass(brokers);
  const possible = topics.some(({ assignment }) => assignment === null)
    ? distinctBy(sorted, classOf).map((leader) =>
        worstPlacement(leader, sorted, topics[0].replicationFactor, system.isRackAware),
      )
    : [];
  const keyOf = (replicas: Replicas): string => replicas.map(classOf).join();
  const voters = (replicas: Replicas): number => replicas.filter((one) => one.isController).length;
  return distinctBy([...led, ...possible], keyOf).sort(
    (a, b) =>
      besideLeader(b) - besideLeader(a) || voters(b) - voters(a) || (keyOf(a) < keyOf(b) ? -1 : 1),
  );
}

/** Puts as many replicas into the leader's zone as Kafka might. With racks, it fills the racks evenly. */
function worstPlacement(
  leader: Broker,
  brokers: readonly Broker[],
  factor: number,
  isRackAware: boolean,
): Replicas {
  const replicas: [Broker, ...Broker[]] = [leader];
  const load = ({ zone }: Broker): number =>
    isRackAware ? replicas.filter((one) => one.zone === zone).length : 0;
  const isAway = ({ zone }: Broker): number => Number(zone !== leader.zone);
  while (replicas.length < Math.min(factor, brokers.length)) {
    const free = brokers.filter((one) => !replicas.includes(one));
    replicas.push(free.sort((a, b) => load(a) - load(b) || isAway(a) - isAway(b))[0] as Broker);
  }
  return replicas;
}
