/**
 * Removes nodes, topics, partitions and replicas. The remaining ones are renumbered without gaps,
 * and faults and records are updated to match.
 */
import type { PublicFinding } from "../../checks/finding.ts";
import type { Fault } from "../../faults/plan.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import {
  type Case,
  namesIn,
  renamed,
  type Send,
  splitPartition,
  type Topic,
  withFaults,
  withScenario,
} from "./case.ts";
import {
  brokersOfOperation,
  mapOperations,
  renamePartitions,
  renumberBrokers,
  topicsOfOperation,
} from "./operations.ts";
import { type Best, type Search, tryCase } from "./search.ts";

export function* cutTopology(best: Best, others: number): Search {
  let changed = yield* focusPartition(best, others);
  if (yield* cutTopics(best, others)) changed = true;
  if (yield* cutPartitions(best, others)) changed = true;
  // Applications' groups and transactions need enough brokers for the internal topics' replicas.
  if (best.case.scenario.apps.length === 0) {
    if (yield* cutBrokers(best, others)) changed = true;
    if (yield* cutReplicas(best, others)) changed = true;
  }
  if (yield* cutZooKeeper(best, others)) changed = true;
  return changed;
}

function* focusPartition(best: Best, others: number): Search {
  const focused = withOnlyPartitionOf(best.outcome.finding, best.case);
  return focused !== null && (yield* tryCase(focused, others));
}

/** Returns null if the finding names no partition, or if there is no other that could go. */
export function withOnlyPartitionOf({ topic, partition }: PublicFinding, from: Case): Case | null {
  if (topic === undefined || partition === undefined) return null;
  const { topics, apps } = from.scenario;
  if (apps.length > 0 || (topics.length === 1 && topics[0]?.partitions === 1)) return null;
  if (!topics.some(({ name }) => name === topic)) return null;
  return keepPartition(keepTopics(from, [topic]), topic, partition);
}

function* cutTopics(best: Best, others: number): Search {
  let changed = false;
  // Applications refer to their topics by name.
  if (best.case.scenario.apps.length > 0) return false;
  for (const { name } of best.case.scenario.topics) {
    const names = best.case.scenario.topics.map((topic) => topic.name);
    const rest = names.filter((other) => other !== name);
    if (rest.length === 0) break;
    if (yield* tryCase(keepTopics(best.case, rest), others)) changed = true;
  }
  return changed;
}

function* cutPartitions(best: Best, others: number): Search {
  let changed = false;
  for (const { name } of best.case.scenario.topics) {
    for (let partition = 0; ; partition++) {
      const topic = best.case.scenario.topics.find((other) => other.name === name) as Topic;
      if (topic.partitions === 1 || partition >= topic.partitions) break;
      if (yield* tryCase(keepPartition(best.case, name, partition), others)) {
        changed = true;
        break;
      }
    }
  }
  return changed;
}

function keepTopics(from: Case, names: readonly string[]): Case {
  const kept = (list: readonly string[] | undefined) => {
    const rest = list?.filter((name) => names.includes(name));
    return rest === undefined || rest.length === 0 ? {} : { topics: rest };
  };
  const { topics, producers, consumers, admin } = from.scenario;
  const gone = (entry: AdminEntry) =>
    topicsOfOperation(entry).some((name) => !names.includes(name));
  return withScenario(from, {
    admin: admin.filter((entry) => !gone(entry)),
    topics: topics.filter(({ name }) => names.includes(name)),
    producers: producers.map(({ topics: own, ...group }) => ({
      ...group,
      ...kept(own),
      ...keptSends(group.sends, ({ to }) => (names.includes(splitPartition(to).topic) ? to : null)),
    })),
    consumers: consumers.map(({ topics: own, ...group }) => ({ ...group, ...kept(own) })),
  });
}

function keptSends(
  sends: readonly Send[] | undefined,
  place: (send: Send) => string | null,
): { sends?: Send[] } {
  if (sends === undefined) return {};
  const kept: Send[] = [];
  for (const send of sends) {
    const to = place(send);
    if (to !== null) kept.push({ ...send, to });
  }
  return { sends: kept };
}

/** Keeps one partition and renumbers it to 0. */
function keepPartition(from: Case, topic: string, partition: number): Case {
  const name = `${topic}-${partition}`;
  const topics = from.scenario.topics.map((other): Topic => {
    if (other.name !== topic) return other;
    const replicas = other.replicas?.[partition];
    const size = Array.isArray(other.size) && { size: other.size[partition] };
    return { ...other, partitions: 1, ...(replicas && { replicas: [replicas] }), ...size };
  });
  const producers = from.scenario.producers.map((group) => ({
    ...group,
    ...keptSends(group.sends, ({ to }) => {
      if (splitPartition(to).topic !== topic) return to;
      return to === name ? `${topic}-0` : null;
    }),
  }));
  const admin: AdminEntry[] = [];
  for (const entry of from.scenario.admin) {
    const changed = renamePartitions(entry, (other) => {
      if (splitPartition(other).topic !== topic) return other;
      return other === name ? `${topic}-0` : null;
    });
    if (changed === null) continue;
    admin.push(changed["create-topic"] === topic ? { ...changed, partitions: 1 } : changed);
  }
  return withScenario(from, { topics, producers, admin });
}

// --- brokers --------------------------------------------------------------------------------------

function* cutBrokers(best: Best, others: number): Search {
  const replicas = replicaIds(best.case);
  if (replicas === null) return false;
  const all = best.case.scenario.cluster.brokers;
  const struck = new Set(replicas);
  for (const id of idsIn(best.case.scenario.faults, "b")) struck.add(id);
  for (const kept of [replicas, struck]) {
    if (kept.size < all && (yield* tryCase(keepBrokers(best.case, [...kept]), others))) return true;
  }
  let changed = false;
  for (const id of [...struck].sort((a, b) => b - a)) {
    const present = brokerIds(best.case.scenario.cluster);
    if (replicas.has(id) || !present.includes(id)) continue;
    const rest = present.filter((other) => other !== id);
    if (yield* tryCase(keepBrokers(best.case, rest), others)) changed = true;
  }
  return changed;
}

/** Returns the brokers that hold replicas, or null unless every topic has an explicit assignment. */
function replicaIds({ scenario }: Case): Set<number> | null {
  const ids = new Set<number>();
  for (const { replicas } of scenario.topics) {
    if (replicas === undefined) return null;
    for (const partition of replicas) for (const id of partition) ids.add(id);
  }
  for (const entry of scenario.admin) for (const id of brokersOfOperation(entry)) ids.add(id);
  return ids;
}

/** Removes one replica from every partition, lowering min.insync.replicas if necessary. */
function* cutReplicas(best: Best, others: number): Search {
  let changed = false;
  for (;;) {
    const most = Math.max(...best.case.scenario.topics.map((t) => t.replicationFactor));
    if (most === 1 || replicaIds(best.case) === null) return changed;
    let cut = false;
    for (let drop = most - 1; drop >= 0 && !cut; drop--) {
      cut = yield* tryCase(dropReplica(best.case, most, drop), others);
    }
    if (!cut) return changed;
    changed = true;
  }
}

/**
 * Removes the replica at `place` from each of the longest replica lists, and its broker if
 * possible.
 */
function dropReplica(from: Case, length: number, place: number): Case {
  const topics = from.scenario.topics.map((topic): Topic => {
    if (topic.replicationFactor !== length || topic.replicas === undefined) return topic;
    const replicas = topic.replicas.map((ids) => ids.filter((_, i) => i !== place));
    const config = { ...topic.config } as { [key: string]: unknown };
    const least = config["min.insync.replicas"];
    if (typeof least === "number" && least >= length) config["min.insync.replicas"] = length - 1;
    return { ...topic, replicationFactor: length - 1, replicas, config };
  });
  const smaller = withScenario(from, { topics });
  return keepBrokers(smaller, [...(replicaIds(smaller) as Set<number>)]);
}

function keepBrokers(from: Case, kept: readonly number[]): Case {
  const { cluster, topics } = from.scenario;
  // Brokers with listed IDs keep them.
  const listed = cluster.brokerIds && brokerIds(cluster).filter((id) => kept.includes(id));
  const numbers = listed
    ? new Map(listed.map((id) => [id, id]))
    : numbering(kept, cluster.firstBroker);
  const brokerConfig: typeof cluster.brokerConfig = {};
  for (const [id, config] of Object.entries(cluster.brokerConfig)) {
    const number = numbers.get(Number(id));
    if (number !== undefined) brokerConfig[String(number)] = config;
  }
  const operations = mapOperations(from, (entry) => renumberBrokers(entry, numbers));
  const { controllers = 0, combined } = cluster;
  const hosted = combined ? { controllers: Math.min(controllers, kept.length) } : {};
  const smaller = withScenario(operations, {
    cluster: {
      ...cluster,
      ...hosted,
      brokers: kept.length,
      ...(listed && { brokerIds: listed }),
      brokerConfig,
    },
    topics: topics.map((topic) =>
      topic.replicas === undefined
        ? topic
        : {
            ...topic,
            replicas: topic.replicas.map((ids) => ids.map((id) => numbers.get(id) as number)),
          },
    ),
  });
  return renumber(smaller, "b", numbers);
}

// --- ZooKeeper, or the controllers of KRaft -------------------------------------------------------

function* cutZooKeeper(best: Best, others: number): Search {
  let changed = false;
  const { cluster, admin } = best.case.scenario;
  const isChanged = admin.some((entry) => entry["add-voter"] ?? entry["remove-voter"]);
  if (cluster.voters !== undefined || isChanged) return false;
  for (const count of [1, 3]) {
    const { zookeeper, controllers } = best.case.scenario.cluster;
    const present = controllers ?? zookeeper;
    if (present <= count) continue;
    // Keep the nodes that faults target, then the highest IDs, because the highest ID wins election
    // ties.
    const ids = idsUpTo(present).reverse();
    const struck = idsIn(best.case.scenario.faults, controllers === undefined ? "zk" : "ctl");
    const order = [...ids.filter((id) => struck.has(id)), ...ids.filter((id) => !struck.has(id))];
    for (const chosen of [order, ids]) {
      const kept = chosen.slice(0, count).sort((a, b) => a - b);
      if (yield* tryCase(keepZooKeeper(best.case, kept), others)) {
        changed = true;
        break;
      }
      if (struck.size === 0) break;
    }
  }
  return changed;
}

function keepZooKeeper(from: Case, kept: readonly number[]): Case {
  const { cluster } = from.scenario;
  if (cluster.controllers !== undefined) {
    const fewer = withScenario(from, { cluster: { ...cluster, controllers: kept.length } });
    return renumber(fewer, "ctl", numbering(kept));
  }
  const smaller = withScenario(from, { cluster: { ...cluster, zookeeper: kept.length } });
  return renumber(smaller, "zk", numbering(kept));
}

// --- numbers --------------------------------------------------------------------------------------

function idsUpTo(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

function idsIn(faults: readonly Fault[], prefix: string): Set<number> {
  const ids = new Set<number>();
  for (const fault of faults) {
    for (const name of namesIn(fault)) {
      const id = numberOf(name, prefix);
      if (id !== null) ids.add(id);
    }
  }
  return ids;
}

/** Returns 3 for `b3`, or null for a name with another prefix. */
function numberOf(name: string, prefix: string): number | null {
  if (!name.startsWith(prefix)) return null;
  const digits = name.slice(prefix.length);
  return /^\d+$/.test(digits) ? Number(digits) : null;
}

/** Assigns consecutive numbers, preserving the order. */
function numbering(kept: readonly number[], first = 1): ReadonlyMap<number, number> {
  const sorted = [...kept].sort((a, b) => a - b);
  return new Map(sorted.map((id, i) => [id, first + i]));
}

/** Renumbers the nodes named `prefix`N in faults, removing those that have no new number. */
export function renumber(from: Case, prefix: string, numbers: ReadonlyMap<number, number>): Case {
  const rename = (name: string): string | null => {
    const id = numberOf(name, prefix);
    if (id === null) return name;
    const number = numbers.get(id);
    return number === undefined ? null : `${prefix}${number}`;
  };
  const changed = withFaults(from, (fault) => renamed(fault, rename));
  const { capacity } = from.scenario;
  if (capacity === undefined) return changed;
  const kept = Object.entries(capacity).map(([name, rates]) => [rename(name), rates] as const);
  return withScenario(changed, {
    capacity: Object.fromEntries(kept.filter(([name]) => name !== null)),
  });
}
