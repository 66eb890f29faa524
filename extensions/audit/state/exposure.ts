/** Works out, without a trial, which topics and groups are broken now or cannot spare a broker or a rack. */

import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import {
  javaHash,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../../src/model/protocol/internal-topics.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { NO_RACK } from "../../settings-files/deployment.ts";
import { possiblePlacements } from "../kinds.ts";
import {
  type Broker,
  hasTransactions,
  offsetsFactorOf,
  type System,
  type Topic,
  transactionLogOf,
} from "../system.ts";
import {
  availabilityAfter,
  type Failure,
  hits,
  type ReplicaStates,
  replicaFinder,
} from "./availability.ts";

/** Single failures, each of which is enough. */
export interface Failures {
  /** Null stands for a broker whose ID the files do not give. */
  readonly brokers: readonly (number | null)[];
  readonly racks: readonly string[];
}

export interface Exposure {
  readonly kind: "topic" | "group";
  readonly name: string;
  /** These three list partitions. A group has one, in `__consumer_offsets`. */
  readonly offline: readonly number[];
  readonly belowMinIsr: readonly number[];
  readonly underReplicated: readonly number[];
  /** The failures that stop a partition that works now, until they are repaired. */
  readonly stoppedBy: Failures;
  /** The brokers and racks that have all in-sync replicas of a partition. */
  readonly lostWith: Failures;
  /** True if it differs between the readings of unknown values. */
  readonly isUncertain?: boolean;
}

interface Outlook {
  readonly state: "offline" | "belowMinIsr" | "underReplicated" | "healthy";
  readonly stoppedBy: readonly Failure[];
  readonly lostWith: readonly Failure[];
}

interface Assessed {
  readonly partition: number;
  readonly outlook: Outlook;
}

/** Returns the exposed topics and groups under the safe reading, and any that only the unsafe one exposes. */
export function exposuresOf(safe: System, unsafe: System = safe): Exposure[] {
  if (safe === unsafe) return worstFirst(exposuresIn(safe));
  const pairs = groupBy(
    [...exposuresIn(safe), ...exposuresIn(unsafe)],
    ({ kind, name }) => `${kind} ${name}`,
  );
  return worstFirst(
    [...pairs.values()].map(([first, second]) =>
      JSON.stringify(first) === JSON.stringify(second) ? first : { ...first, isUncertain: true },
    ),
  );
}

/** Returns 0 for the worst, and -1 if there is no exposure. */
function rankOf({ offline, belowMinIsr, underReplicated, stoppedBy, lostWith }: Exposure): number {
  return [
    offline,
    belowMinIsr,
    lostWith.brokers,
    stoppedBy.brokers,
    lostWith.racks,
    stoppedBy.racks,
    underReplicated,
  ].findIndex(({ length }) => length > 0);
}

/** The groups come last, because `__consumer_offsets` already stands for them. */
function worstFirst(exposures: readonly Exposure[]): Exposure[] {
  const ranked = [...groupBy(exposures, rankOf)]
    .sort(([a], [b]) => a - b)
    .flatMap(([, same]) => same);
  return ["topic", "group"].flatMap((wanted) => ranked.filter(({ kind }) => kind === wanted));
}

function exposuresIn(system: System): Exposure[] {
  const assess = assessor(system);
  const byName = groupBy([...system.topics, ...undescribedTopics(system)], ({ name }) => name);
  const topics = [...byName].map(([name, parts]) =>
    exposureOf("topic", name, parts.flatMap(assess)),
  );
  const offsets = (byName.get(OFFSETS_TOPIC) ?? []).filter(({ states }) => states);
  const count = offsets.reduce((sum, { partitions }) => sum + partitions, 0);
  const homes = groupBy(offsets.flatMap(assess), ({ partition }) => partition);
  const configured = system.consumers.flatMap(({ origins, fields }) =>
    origins.some(({ key }) => key.endsWith(".group.id")) ? String(fields.group) : [],
  );
  const groups = [...new Set([...configured, ...(system.deployment.groups ?? [])])].map((name) =>
    exposureOf("group", name, homes.get(javaHash(name) % count) ?? []),
  );
  return [...topics, ...groups].filter((exposure) => rankOf(exposure) >= 0);
}

/** Returns the coordinators' topics as the brokers' files would create them. */
function undescribedTopics(system: System): Topic[] {
  if (system.deployment.isLive) return [];
  const log = hasTransactions(system) ? transactionLogOf(system) : null;
  return [
    { name: OFFSETS_TOPIC, replicationFactor: offsetsFactorOf(system), config: {} },
    ...(log
      ? [
          {
            name: TRANSACTIONS_TOPIC,
            replicationFactor: log.factor,
            config: { [MIN_ISR]: log.minIsr },
          },
        ]
      : []),
  ]
    .filter(({ name }) => !system.topics.some((topic) => topic.name === name))
    .map((topic) => ({ ...topic, partitions: 1, assignment: null, origins: [] }));
}

/** Most partitions of a large cluster repeat a few placements, so each of those is worked out once. */
function assessor(system: System): (topic: Topic) => Assessed[] {
  const find = replicaFinder(system);
  const described = new Map<string, Outlook>();
  const possible = new Map<string, Assessed[]>();
  return (topic) => {
    const { states, replicationFactor, config } = topic;
    const settings = `${replicationFactor} ${config[MIN_ISR]} ${config[UNCLEAN]}`;
    if (states === undefined) {
      return getOrCreate(possible, settings, () =>
        possiblePlacements(replicationFactor, system).map((replicas) => ({
          partition: 0,
          outlook: withoutIds(
            outlookOf(topic, { inSync: replicas, lagging: [], down: [] }, system),
          ),
        })),
      );
    }
    return states.map((state) => ({
      partition: state.partition,
      outlook: getOrCreate(
        described,
        `${settings} ${state.leader} ${state.replicas} ${state.isr}`,
        () => outlookOf(topic, find(state), system),
      ),
    }));
  };
}

/** A placement that Kafka might choose says nothing about a particular broker. */
function withoutIds({ state, stoppedBy, lostWith }: Outlook): Outlook {
  const unnamed = (failure: Failure): Failure =>
    typeof failure === "string" ? failure : { ...failure, id: undefined };
  return { state, stoppedBy: stoppedBy.map(unnamed), lostWith: lostWith.map(unnamed) };
}

function outlookOf(topic: Topic, replicas: ReplicaStates, system: System): Outlook {
  const { inSync, lagging, down } = replicas;
  const hasRacks = topic.states === undefined ? system.isRackAware : topic.assignment !== null;
  const failures: Failure[] = [
    ...inSync,
    ...new Set(
      hasRacks ? inSync.flatMap(({ zone }) => (zone.startsWith(NO_RACK) ? [] : zone)) : [],
    ),
  ];
  const lostWith = failures.filter((failure) => inSync.every((broker) => hits(failure, broker)));
  const now = availabilityAfter(null, topic, replicas, system);
  if (now !== "available")
    return { state: now === "offline" ? now : "belowMinIsr", stoppedBy: [], lostWith };
  return {
    state: lagging.length + down.length > 0 ? "underReplicated" : "healthy",
    stoppedBy: failures.filter(
      (failure) => availabilityAfter(failure, topic, replicas, system) !== "available",
    ),
    lostWith,
  };
}

function exposureOf(
  kind: Exposure["kind"],
  name: string,
  partitions: readonly Assessed[],
): Exposure {
  const states = {
    offline: new Set<number>(),
    belowMinIsr: new Set<number>(),
    underReplicated: new Set<number>(),
  };
  const stoppedBy: Failure[] = [];
  const lostWith: Failure[] = [];
  for (const { partition, outlook } of partitions) {
    if (outlook.state !== "healthy") states[outlook.state].add(partition);
    stoppedBy.push(...outlook.stoppedBy);
    lostWith.push(...outlook.lostWith);
  }
  return {
    kind,
    name,
    offline: [...states.offline],
    belowMinIsr: [...states.belowMinIsr],
    underReplicated: [...states.underReplicated],
    stoppedBy: failuresOf(stoppedBy),
    lostWith: failuresOf(lostWith),
  };
}

function failuresOf(failures: readonly Failure[]): Failures {
  const brokers = failures.filter((failure): failure is Broker => typeof failure !== "string");
  return {
    brokers: [...new Set(brokers.map(({ id = null }) => id))].sort((a, b) => Number(a) - Number(b)),
    racks: [...new Set(failures.filter((failure) => typeof failure === "string"))].sort(),
  };
}
