/** The changes that an audit may recommend. It tries each of them on all incidents before it does. */

import {
  CLIENT_RULES,
  type ClientRule,
  clientSettings,
  internalReplication,
  TOPIC_RULES,
  type TopicRule,
} from "../../src/advice/setting-rules.ts";
import {
  COPIES,
  MIN_ISR,
  OFFSETS_FACTOR,
  type Settings,
  settingOf,
  TRANSACTIONS_FACTOR,
  TRANSACTIONS_MIN_ISR,
} from "../../src/advice/settings.ts";
import { TOPIC_KEYS } from "../../src/model/kafka/config.ts";
import { distinctBy } from "../../src/util/group-by.ts";
import { plural } from "../../src/util/numbers.ts";
import { USUAL_ZONES } from "../settings-files/deployment.ts";
import {
  clientEdits,
  clusterEdits,
  type Edit,
  MACHINES,
  PLACEMENT,
  QUORUM_ZONES,
  RECOVERY,
  topicEdits,
} from "./edits.ts";
import { memberNeeds, nodeNeeds, quorumRisk } from "./growth.ts";
import { besideLeader, topicKindsOf } from "./kinds.ts";
import { crowdedMachines, uncrowded } from "./machines.ts";
import {
  type Broker,
  offsetsFactorOf,
  quorumZonesOf,
  type System,
  type Topic,
  transactionLogOf,
  zonesBySize,
} from "./system.ts";
import { ZOOKEEPER_TRADE_OFFS } from "./zookeeper-changes.ts";

interface Edited {
  readonly system: System;
  readonly edits: readonly Edit[];
}

/** A system after some changes. */
export interface Changed extends Edited {
  /** The machines, and the work other than editing a file. */
  readonly needs: readonly string[];
}

export interface Change {
  readonly name: string;
  /** A harm that these incidents may not show. Such a change is recommended along with any other. */
  readonly guardsAgainst?: string;
  /** True if it is recommended even if these incidents show no gain from any change. */
  readonly isEssential?: boolean;
  /** The incident that usually shows its gain, which is tried first. */
  readonly shownBy?: string;
  /** The cost that these incidents may not show. */
  readonly risk?: string;
  /** The cost of making the change to a running system. */
  readonly transition?: (system: System) => string;
  /** Returns no edits if the system does not need the change. */
  apply(system: System): Edited & Partial<Changed>;
}

const DEFAULT_FACTOR = "default.replication.factor";
const INTERNAL_TOPICS = {
  [OFFSETS_FACTOR]: "__consumer_offsets",
  [TRANSACTIONS_FACTOR]: "__transaction_state",
};

/** In the order in which they are applied. Each sees the result of those before it. */
export const CHANGES: readonly Change[] = [
  {
    name: "all replicas in sync",
    guardsAgainst: "the next failure finding no replica to spare",
    isEssential: true,
    shownBy: "broker-crash",
    apply: withRecovery,
  },
  {
    name: "persistent storage",
    guardsAgainst: "losing every record when the containers are replaced together",
    isEssential: true,
    shownBy: "rolling-restart",
    apply: withDisks,
  },
  { name: "separate machines", shownBy: "power-loss", apply: withOwnMachines },
  { name: "a quorum that can spare a zone", transition: quorumRisk, apply: withQuorum },
  { name: "three replicas", apply: withReplicas },
  {
    name: "a quorum in three zones",
    shownBy: "lost-zone",
    risk: "the quorum has one member less while a controller moves. Giving the role to another node takes dynamic voters (KIP-853) or a new cluster",
    apply: withSpreadQuorum,
  },
  {
    name: "three zones",
    shownBy: "lost-zone",
    risk: "replication crosses zones, which adds latency and may be billed",
    apply: withZones,
  },
  {
    name: "two replicas in sync",
    shownBy: "double-failure",
    risk: TOPIC_RULES.twoInSync.risk,
    apply: withMinIsr,
  },
  {
    name: "a spare replica for transactions",
    apply(system) {
      const log = transactionLogOf(system);
      const settings: Settings =
        log && log.minIsr >= Math.max(log.factor, COPIES) ? { [TRANSACTIONS_MIN_ISR]: 2 } : {};
      return {
        system: { ...system, config: { ...system.config, ...settings } },
        edits: clusterEdits(system, settings),
      };
    },
  },
  {
    name: "clean elections",
    shownBy: "double-failure",
    risk: TOPIC_RULES.cleanElections.risk,
    guardsAgainst: "losing records when all in-sync replicas are down at once",
    apply: (system) => withTopicSetting(system, TOPIC_RULES.cleanElections),
  },
  { ...ofClients(CLIENT_RULES.acksAll), shownBy: "network-partition" },
  ofClients(CLIENT_RULES.retries),
  {
    ...ofClients(CLIENT_RULES.idempotence),
    shownBy: "network-partition",
    guardsAgainst: "duplicates and reordering when a send is retried",
  },
];

/** These are never recommended, because only the user can weigh their price. */
export const TRADE_OFFS: readonly Change[] = [
  ofClients(CLIENT_RULES.producerTimeout),
  ofClients(CLIENT_RULES.consumerTimeout),
  ofClients(CLIENT_RULES.sessionTimeout),
  ...ZOOKEEPER_TRADE_OFFS,
];

export interface Applied extends Changed {
  /** The changes that the system needed. */
  readonly applied: readonly Change[];
}

/** Applies the changes in order. */
export function applyChanges(system: System, changes: readonly Change[]): Applied {
  const applied: Change[] = [];
  let result: Changed = { system, edits: [], needs: [] };
  for (const change of changes) {
    const { system: next, edits, needs = [] } = change.apply(result.system);
    if (edits.length === 0) continue;
    const kept = result.edits.filter(
      (one) => one.owner !== "cluster" || !edits.some(({ setting }) => setting === one.setting),
    );
    result = { system: next, edits: [...kept, ...edits], needs: [...result.needs, ...needs] };
    applied.push(change);
  }
  const more = (count: (one: System) => number, noun: string): string[] => {
    const added = count(result.system) - count(system);
    return added > 0 ? [plural(added, `more ${noun}`)] : [];
  };
  const nodesOf = ({ brokers, quorum }: System): number =>
    brokers.length + (quorum.kind === "controllers" && !quorum.isCombined ? quorum.size : 0);
  const needs = [
    ...more(({ brokers }) => brokers.length, "broker"),
    ...(nodesOf(result.system) > nodesOf(system) ? nodeNeeds(system) : []),
    ...more(({ brokers }) => new Set(brokers.map(({ zone }) => zone)).size, "zone"),
    ...result.needs,
    ...newRacks(system, result),
  ];
  // Several channels may get a setting from one line.
  return {
    ...result,
    edits: distinctBy(result.edits, (one) => JSON.stringify(one)),
    needs,
    applied,
  };
}

/** Names the racks of the brokers that were added, unless an edit assigns every broker's. */
function newRacks({ brokers }: System, { system, edits }: Changed): string[] {
  const racks = system.brokers.slice(brokers.length).map(({ zone }) => zone);
  const isOpen = system.isRackAware && !edits.some(({ setting }) => setting === "racks");
  return isOpen && racks.length > 0 && !system.deployment.isManaged
    ? [`broker.rack=${racks.join(", ")} for the new ${racks.length > 1 ? "brokers" : "broker"}`]
    : [];
}

function withRecovery(system: System): Edited {
  const absent = new Set(system.brokers.flatMap(({ id = [], isDown }) => (isDown ? id : [])));
  for (const { replicas, leader, isr } of system.topics.flatMap(({ states = [] }) => states))
    for (const id of replicas) if (leader < 0 || !isr.includes(id)) absent.add(id);
  if (absent.size === 0) return { system, edits: [] };
  const topics = system.topics.map((topic) => ({
    ...topic,
    states: topic.states?.map((state) => ({
      ...state,
      leader: state.replicas[0] ?? -1,
      isr: state.replicas,
    })),
  }));
  const value = [...absent].sort((a, b) => a - b).join();
  return {
    system: {
      ...system,
      topics,
      brokers: system.brokers.map((broker) => ({ ...broker, isDown: false })),
    },
    edits: [{ setting: RECOVERY, value, owner: "cluster", file: null, line: null }],
  };
}

/** Lets Kafka place a topic again. */
function unplaced(topic: Topic): Topic {
  return { ...topic, assignment: null, states: undefined };
}

function withDisks(system: System): Changed {
  const { isEphemeral, missedVolume } = system.deployment;
  // Kafka refuses a log directory with a lost+found in it, so the logs go one level below the mount.
  const settings =
    missedVolume === undefined
      ? { storage: "persistent" }
      : { "log.dirs": `${missedVolume.replace(/\/$/, "")}/kafka-logs` };
  return {
    system: { ...system, deployment: { ...system.deployment, isEphemeral: false } },
    edits: isEphemeral ? clusterEdits(system, settings) : [],
    needs: [
      missedVolume === undefined
        ? "a persistent volume for each broker"
        : "a copy of each node's logs in the new directory, because it would otherwise start empty",
    ],
  };
}

function withOwnMachines(system: System): Changed {
  const crowded = crowdedMachines(system);
  if (crowded.length === 0) return { system, edits: [], needs: [] };
  const moved = crowded.reduce(
    (sum, { brokers, members }) =>
      sum + Math.max(0, brokers.length - 1) + Math.max(0, members.length - 1),
    0,
  );
  const value = crowded.map(({ name }) => name).join();
  return {
    system: uncrowded(system),
    edits: [{ setting: MACHINES, value, owner: "cluster", file: null, line: null }],
    needs: [`${plural(moved, "more machine")}, one for each server that moves`],
  };
}

/** Adds brokers to the zones that have the fewest. A managed cluster keeps its zones, and grows evenly. */
function withBrokers(system: System, count: number): Edited {
  const brokers = [...system.brokers];
  const { isManaged, zones: managed = 1 } = system.deployment;
  const zones = zonesBySize(system).slice(0, isManaged ? managed : undefined);
  const sizeOf = (zone: string): number => brokers.filter((one) => one.zone === zone).length;
  const step = isManaged && count > brokers.length ? zones.length : 1;
  while (brokers.length < count || brokers.length % step > 0) {
    brokers.push({
      zone: zones.toSorted((a, b) => sizeOf(a) - sizeOf(b))[0] as string,
      isController: false,
      ...(brokers.length >= count && { isFiller: true }),
    });
  }
  const racksOf = (some: System["brokers"]): string =>
    [...new Set(some.map(({ zone }) => zone))].join();
  const hasNewRack = racksOf(brokers) !== racksOf(system.brokers);
  const settings: Settings = {
    ...(brokers.length > system.brokers.length && { brokers: brokers.length }),
    ...(hasNewRack && { racks: racksOf(brokers) }),
  };
  return {
    system: { ...system, brokers, isRackAware: system.isRackAware || hasNewRack },
    edits: clusterEdits(system, settings),
  };
}

/** One of three zones has half of any quorum of one, two or four members. */
function withQuorum(system: System): Changed {
  const { kind, size, isCombined } = system.quorum;
  const wanted = size === 4 ? 5 : Math.max(size, COPIES);
  if (size === wanted) return { system, edits: [], needs: [] };
  const grown = withBrokers(system, isCombined ? wanted : 0);
  const { brokers } = grown.system;
  const promoted = brokers
    .filter(({ isController }) => isCombined && !isController)
    .slice(0, wanted - size);
  const noun = kind === "zookeeper" ? "more ZooKeeper server" : "more controller";
  return {
    system: {
      ...system,
      quorum: { ...system.quorum, size: wanted },
      brokers: brokers.map((one) =>
        promoted.includes(one) ? { ...one, isController: true } : one,
      ),
    },
    edits: [...grown.edits, ...clusterEdits(system, { [kind]: wanted })],
    needs: [plural(wanted - size, noun) + memberNeeds(system)],
  };
}

function withReplicas(system: System): Changed {
  const thin = new Set(system.topics.filter(({ replicationFactor }) => replicationFactor < COPIES));
  const statesFactor = ({ origins }: Topic): boolean =>
    origins.some(({ key }) => key.endsWith("replicationFactor"));
  const inherits = ![...thin].every(statesFactor);
  const least = Math.min(offsetsFactorOf(system), transactionLogOf(system)?.factor ?? COPIES);
  if (thin.size === 0 && least >= COPIES) return { system, edits: [], needs: [] };
  const settings: Settings = {
    ...((inherits || Number(system.config[DEFAULT_FACTOR] ?? COPIES) < COPIES) && {
      [DEFAULT_FACTOR]: COPIES,
    }),
    ...internalReplication(system.config),
  };
  const grown = withBrokers(system, COPIES);
  const widened = (topic: Topic): Topic =>
    thin.has(topic) ? { ...unplaced(topic), replicationFactor: COPIES } : topic;
  return {
    system: {
      ...grown.system,
      config: { ...system.config, ...settings },
      topics: system.topics.map(widened),
    },
    edits: [
      ...grown.edits,
      ...topicEdits([...thin], "replicationFactor", COPIES),
      ...clusterEdits(system, settings),
    ],
    needs: [
      "disk space for the new replicas, and a reassignment to add them to existing topics",
      ...Object.entries(INTERNAL_TOPICS)
        .filter(
          ([key, topic]) => key in settings && !system.topics.some(({ name }) => name === topic),
        )
        .map(
          ([key, topic]) =>
            `a reassignment of ${topic} if it exists, because ${key} applies only when it is created`,
        ),
    ],
  };
}

/** True if a zone may hold more than its share of a partition's replicas. */
function isCrowded(system: System): boolean {
  return topicKindsOf(system).some(({ zonePlacements }) =>
    zonePlacements.some(
      (replicas) => besideLeader(replicas) > Math.ceil(replicas.length / USUAL_ZONES),
    ),
  );
}

/** Lets Kafka place the crowded topics again, on the brokers and racks that it has. */
function withReassignment(system: System): Changed {
  const crowded = new Set(
    system.topics.filter(
      (topic) => topic.assignment !== null && isCrowded({ ...system, topics: [topic] }),
    ),
  );
  const topics = system.topics.map((topic) => (crowded.has(topic) ? unplaced(topic) : topic));
  const names = [...new Set([...crowded].map(({ name }) => name))];
  return {
    system: { ...system, topics },
    edits: [
      {
        setting: PLACEMENT,
        value: "rack-aware",
        owner: "topics",
        topics: names,
        file: null,
        line: null,
      },
    ],
    needs: ["disk space and bandwidth to copy the replicas that move"],
  };
}

/** True if the loss of one zone leaves the quorum without a majority. */
function isQuorumCrowded(system: System): boolean {
  const members = quorumZonesOf(system);
  const holdsHalf = (zone: string): boolean =>
    2 * members.filter((other) => other === zone).length >= members.length;
  return members.length >= COPIES && members.some(holdsHalf);
}

/** Spreads the controllers over the racks that the cluster has, if that is enough. No broker moves. */
function withSpreadQuorum(system: System): Edited {
  const { brokers, quorum, isRackAware } = system;
  if (!isRackAware || !isQuorumCrowded(system)) return { system, edits: [] };
  const byRole = brokers.toSorted((a, b) => Number(b.isController) - Number(a.isController));
  const rankInZone = (broker: Broker): number =>
    byRole.filter(({ zone }) => zone === broker.zone).indexOf(broker);
  const voters = byRole.toSorted((a, b) => rankInZone(a) - rankInZone(b)).slice(0, quorum.size);
  const next = quorum.isCombined
    ? {
        ...system,
        brokers: brokers.map((broker) => ({ ...broker, isController: voters.includes(broker) })),
      }
    : { ...system, quorum: { ...quorum, zones: [] } };
  if (isQuorumCrowded(next)) return { system, edits: [] };
  const value = quorumZonesOf(next).sort().join();
  return {
    system: next,
    edits: [{ setting: QUORUM_ZONES, value, owner: "cluster", file: null, line: null }],
  };
}

/** Spreads the brokers, the quorum and the replicas over at least three zones that Kafka knows. */
function withZones(system: System): Changed {
  const { brokers, isRackAware, deployment } = system;
  const members = quorumZonesOf(system);
  const lacksZones = isQuorumCrowded(withSpreadQuorum(system).system);
  const unchanged = { system, edits: [], needs: [] };
  if (brokers.length < COPIES || !(isCrowded(system) || lacksZones)) return unchanged;
  if (isRackAware && !lacksZones) {
    const reassigned = withReassignment(system);
    if (!isCrowded(reassigned.system)) return reassigned;
  }
  // Servers on one machine cannot be in different zones.
  if (crowdedMachines(system).length > 0) return unchanged;
  const used = zonesBySize(system).filter((zone) => brokers.some((one) => one.zone === zone));
  const spare = [...new Set([...system.zones, "a", "b", "c"])].filter(
    (zone) => !used.includes(zone),
  );
  const zones = [...used, ...spare].slice(0, Math.max(used.length, USUAL_ZONES));
  // A provider puts the same number of brokers into each zone.
  const needed = brokers.filter(({ isFiller }) => !isFiller);
  const count = deployment.isManaged
    ? Math.ceil(needed.length / zones.length) * zones.length
    : needed.length;
  const byRole = needed.toSorted((a, b) => Number(b.isController) - Number(a.isController));
  const spread = Array.from({ length: count }, (_, i) => ({
    isController: false,
    ...byRole[i],
    zone: zones[i % zones.length] as string,
  }));
  const topics = system.topics.map(unplaced);
  const settings = { ...(count !== brokers.length && { brokers: count }), racks: zones.join() };
  return {
    system: {
      ...system,
      brokers: spread,
      zones,
      quorum:
        isQuorumCrowded(system) || !members.every((zone) => zones.includes(zone))
          ? { ...system.quorum, zones: [] }
          : system.quorum,
      isRackAware: true,
      topics,
    },
    edits: clusterEdits(system, settings),
    needs: [
      `brokers and quorum spread evenly over ${zones.length} zones${isRackAware ? "" : ", with each broker's zone as its broker.rack"}`,
      deployment.isManaged && zones.length > used.length
        ? "a new cluster and a migration. Do not change the subnets of an existing one: Terraform would replace it and delete its data"
        : "a reassignment that spreads each partition over the zones",
    ],
  };
}

function withMinIsr(system: System): Changed {
  const { system: next, edits } = withTopicSetting(system, TOPIC_RULES.twoInSync);
  if (next.config[MIN_ISR] === system.config[MIN_ISR]) return { system: next, edits, needs: [] };
  // The brokers' value also binds the topics that are not in the files, and those created later.
  const isLow =
    Number(system.config[DEFAULT_FACTOR] ?? 1) < COPIES && system.brokers.length >= COPIES;
  const factor: Settings = isLow ? { [DEFAULT_FACTOR]: COPIES } : {};
  return {
    system: {
      ...next,
      brokers: next.brokers.map(({ minIsr: _, ...broker }) => broker),
      config: { ...next.config, ...factor },
    },
    edits: [...clusterEdits(system, factor), ...edits],
    needs: [
      `three replicas in every topic before ${MIN_ISR} is raised, also in topics that are not in these files`,
      ...(isLow
        ? [
            `a reassignment of each existing topic with fewer replicas, because ${DEFAULT_FACTOR} applies only to new topics`,
          ]
        : []),
    ],
  };
}

/** Changes a setting where the topics get it from: their own configuration, or the brokers'. */
function withTopicSetting(system: System, { key, value, isWrong }: TopicRule): Edited {
  const wrong = system.topics.filter((topic) =>
    isWrong(settingOf(topic, key, system), topic.replicationFactor),
  );
  const own = new Set(wrong.filter(({ config }) => key in config));
  const shared: Settings = own.size < wrong.length ? { [TOPIC_KEYS[key]]: value } : {};
  const changed = (topic: Topic): Topic =>
    own.has(topic) ? { ...topic, config: { ...topic.config, [key]: value } } : topic;
  return {
    system: {
      ...system,
      config: { ...system.config, ...shared },
      topics: system.topics.map(changed),
    },
    edits: [...clusterEdits(system, shared), ...topicEdits([...own], key, value)],
  };
}

function ofClients(rule: ClientRule): Change {
  const { name, risk, owner } = rule;
  const list = `${owner}s` as const;
  return {
    name,
    ...(risk && { risk }),
    apply(system) {
      const edits: Edit[] = [];
      const clients = system[list].map((client) => {
        const { fields } = client;
        const settings = clientSettings(rule, fields.config, system.timeouts);
        edits.push(...clientEdits(client, owner, settings));
        return { ...client, fields: { ...fields, config: { ...fields.config, ...settings } } };
      });
      return { system: { ...system, [list]: clients }, edits };
    },
  };
}
