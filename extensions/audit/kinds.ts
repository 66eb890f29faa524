/** Groups a system's partitions, clients and replica placements into kinds that behave alike in an incident. */

import { MIN_ISR, settingOf, UNCLEAN } from "../../src/advice/settings.ts";
import { distinctBy, groupBy } from "../../src/util/group-by.ts";
import { isOfCoordinators } from "../settings-files/system/topics.ts";
import { machinesOf } from "./machines.ts";
import { hits, replicaFinder, requiredInSync } from "./state/availability.ts";
import {
  type Broker,
  type Consumer,
  type Producer,
  type System,
  type Topic,
  zonesBySize,
} from "./system.ts";

/** A longer retention deletes nothing during an incident. */
const SHORT_RETENTION_MS = 600_000;

/** A partition's in-sync replicas, with the leader first. */
export type Replicas = readonly [Broker, ...Broker[]];

/** Partitions that fare alike. Two of three replicas in sync usually fare like two of two. */
export interface TopicKind {
  /** The topics that have such partitions. The first one stands for all of them. */
  readonly topics: readonly [Topic, ...Topic[]];
  /** The number of in-sync replicas, which is 0 without a leader. */
  readonly inSync: number;
  /** The replicas that are out of sync, if they make a difference. */
  readonly lagging: readonly Broker[];
  readonly down: readonly Broker[];
  /** Each way in which such a partition can be placed and led, with the most controllers first. */
  readonly placements: readonly Replicas[];
  /** Like `placements`, but the most crowded first, and as bad as Kafka could make them in unknown zones. */
  readonly zonePlacements: readonly Replicas[];
  /** Returns the names of the topics that have, or may have, one of those placements. */
  namesWith(replicas: Replicas): ReadonlySet<string>;
}

/** One partition, or all of a topic whose partitions are not described. */
interface Member extends Pick<TopicKind, "inSync" | "lagging" | "down"> {
  readonly topic: Topic;
  readonly placed: readonly Broker[];
}

/** A placement, and the names of the topics that have it. */
type Placed = readonly [Replicas, ReadonlySet<string>];

const KINDS = new WeakMap<System, readonly TopicKind[]>();

export interface ClientKind {
  readonly producer: Producer;
  readonly consumer: Consumer;
}

export function isCompacted(topic: Topic, system: System): boolean {
  return String(settingOf(topic, "cleanup.policy", system)).includes("compact");
}

/** Returns the kinds of partitions, with the fewest in-sync replicas first. */
export function topicKindsOf(system: System): readonly TopicKind[] {
  const kinds =
    KINDS.get(system) ??
    [...groupBy(membersOf(system), (member) => signatureOf(member, system))]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, members]) => kindOf(members, system));
  KINDS.set(system, kinds);
  return kinds;
}

function membersOf(system: System): Member[] {
  const find = replicaFinder(system);
  return system.topics.flatMap((topic): Member[] => {
    if (topic.states === undefined)
      return [{ topic, inSync: topic.replicationFactor, lagging: [], down: [], placed: [] }];
    const isUnclean = settingOf(topic, UNCLEAN, system) === true;
    return topic.states.map(find).map(({ inSync, lagging, down }) => {
      const isShort = inSync.some(
        (leader) => inSync.length < requiredInSync(topic, leader, system),
      );
      return {
        topic,
        inSync: inSync.length,
        lagging: isShort || isUnclean ? lagging : [],
        down: isShort ? down : [],
        placed: inSync,
      };
    });
  });
}

function signatureOf({ topic, inSync, lagging, down, placed }: Member, system: System): string {
  const owner = isOfCoordinators(topic) ? topic.name : "";
  if (inSync === 0) return `0 ${owner}`;
  const retention = Number(settingOf(topic, "retention.ms", system));
  return [
    inSync,
    requiredInSync(topic, undefined, system),
    inSync + lagging.length === 1 || !settingOf(topic, UNCLEAN, system),
    lagging.length,
    down.length,
    !(MIN_ISR in topic.config) && placed.some(({ minIsr }) => minIsr),
    settingOf(topic, "flush.messages", system),
    settingOf(topic, "flush.ms", system),
    retention >= 0 && retention < SHORT_RETENTION_MS ? retention : "",
    owner,
  ].join();
}

function kindOf(members: readonly [Member, ...Member[]], system: System): TopicKind {
  // The plainest topic stands for the others, so that no unusual setting speaks for them.
  const oddity = ({ topic }: Member): number =>
    Object.keys(topic.config).filter((key) => key !== MIN_ISR && key !== UNCLEAN).length;
  // A topic that no change has moved comes next, because its trials have already run.
  const moved = ({ topic }: Member): number => Number(topic.states === undefined);
  const first = members.reduce((best, member) =>
    (oddity(member) - oddity(best) || moved(member) - moved(best)) < 0 ? member : best,
  );
  const { topic, inSync } = first;
  const [, ...others] = distinctBy([first, ...members], (member) => member.topic.name);
  // A fault cannot hold back a single replica, so each gets a broker of its own.
  const standIn = (broker?: Broker): Broker => ({
    zone: broker?.zone || (system.zones[0] as string),
    isController: false,
  });
  const holders = new Map<Replicas, ReadonlySet<string>>();
  const placementsIf = (isKnown: (topic: Topic) => boolean): Replicas[] => {
    const found: Placed[] =
      inSync === 0 ? [[[standIn()], namesOf(members)]] : placementsOf(members, isKnown, system);
    for (const [replicas, names] of found) holders.set(replicas, names);
    return found.map(([replicas]) => replicas);
  };
  const inZones = placementsIf(({ assignment }) => assignment !== null);
  const knowsBrokers = system.deployment.isLive || machinesOf(system).length > 0;
  const lacksOnlyZones = knowsBrokers && members.some((member) => member.topic.assignment === null);
  return {
    topics: [topic, ...others.map((member) => member.topic)],
    inSync,
    lagging: first.lagging.map(standIn),
    down: first.down.map((broker) => ({ ...standIn(broker), isDown: true })),
    placements: lacksOnlyZones ? placementsIf(({ states }) => states !== undefined) : inZones,
    zonePlacements: inZones.toSorted((a, b) => besideLeader(b) - besideLeader(a)),
    namesWith: (replicas) => holders.get(replicas) ?? new Set(),
  };
}

function namesOf(members: readonly Member[]): Set<string> {
  return new Set(members.map(({ topic }) => topic.name));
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

/** Returns a function that numbers the brokers by shared machine, minimum ISR, zone and role. */
function classifier(system: System): (broker: Broker) => number {
  const zones = zonesBySize(system);
  const machines = machinesOf(system).map(({ name }): string | undefined => name);
  return ({ zone, isController, minIsr = 0, machine }) => {
    const own = minIsr * (machines.length + 1) + machines.indexOf(machine) + 1;
    return (own * zones.length + zones.indexOf(zone)) * 2 + Number(!isController);
  };
}

/** Returns the worst placement that Kafka might choose under each kind of leader. */
export function possiblePlacements(factor: number, system: System): Replicas[] {
  const classOf = classifier(system);
  const sorted = system.brokers
    .filter(({ isDown }) => !isDown)
    .sort((a, b) => classOf(a) - classOf(b));
  return distinctBy(sorted, classOf).map((leader) =>
    worstPlacement(leader, sorted, factor, system.isRackAware),
  );
}

function placementsOf(
  members: readonly [Member, ...Member[]],
  isKnown: (topic: Topic) => boolean,
  system: System,
): Placed[] {
  const classOf = classifier(system);
  const hasPlace = ({ topic, placed }: Member): boolean =>
    isKnown(topic) && placed.every(({ zone }) => zone);
  const assigned = groupBy(members.filter(hasPlace), ({ placed }) =>
    placed.map(classOf).sort().join(),
  );
  const byClass = (some: readonly Broker[]): Broker[] =>
    some.toSorted((a, b) => classOf(a) - classOf(b));
  // Leadership moves, so any replica may be the leader.
  const led = [...assigned.values()].flatMap((same) => {
    const [{ placed }, names] = [same[0], namesOf(same)];
    return placed.map(
      (leader): Placed => [[leader, ...byClass(placed.filter((one) => one !== leader))], names],
    );
  });
  const unplaced = namesOf(members.filter((member) => !hasPlace(member)));
  const possible = (unplaced.size > 0 ? possiblePlacements(members[0].inSync, system) : []).map(
    (replicas): Placed => [replicas, unplaced],
  );
  const keyOf = ([replicas]: Placed): string => replicas.map(classOf).join();
  const voters = ([replicas]: Placed): number => replicas.filter((one) => one.isController).length;
  return [...groupBy([...led, ...possible], keyOf).values()]
    .map((same): Placed => [same[0][0], new Set(same.flatMap(([, names]) => [...names]))])
    .sort((a, b) => voters(b) - voters(a) || (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** Puts as many replicas on the leader's machine and into its zone as Kafka might. With racks, it fills the racks evenly. */
function worstPlacement(
  leader: Broker,
  brokers: readonly Broker[],
  factor: number,
  isRackAware: boolean,
): Replicas {
  const replicas: [Broker, ...Broker[]] = [leader];
  const load = ({ zone }: Broker): number =>
    isRackAware ? replicas.filter((one) => one.zone === zone).length : 0;
  const isAway = (broker: Broker): number =>
    Number(broker.zone !== leader.zone) + Number(!hits(leader, broker));
  while (replicas.length < Math.min(factor, brokers.length)) {
    const free = brokers.filter((one) => !replicas.includes(one));
    replicas.push(free.sort((a, b) => load(a) - load(b) || isAway(a) - isAway(b))[0] as Broker);
  }
  return replicas;
}
