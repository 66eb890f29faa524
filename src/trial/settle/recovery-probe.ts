/**
 * The recovery probe at the end of a trial: after healing, every producer must be able to write and
 * every group must be able to read.
 */

import type { Finding } from "../../checks/finding.ts";
import type { ClusterFacts } from "../../checks/invariants/index.ts";
import { every } from "../../cluster/convergence.ts";
import type { Liveness } from "../../cluster/liveness.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import type { ProducerConfig } from "../../model/clients/config.ts";
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import type { OffsetsWithheld } from "../../model/kafka/coordinator/observations.ts";
import {
  javaHash,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { streamNames, transferNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, type ProcessContext, SECOND, type World } from "../../sim/index.ts";
import { newcomer, type PendingWrite, PROBE_GROUP } from "../../workloads/final-writes.ts";
import type { BusyMembers } from "../../workloads/streams/application.ts";
import { ADMIN_NODE, type ClientParts, subscriptionOf } from "../assemble/clients.ts";
import type { CoverageRecorder } from "../judge/coverage.ts";
import { whyReaderIsLost } from "./lost-nodes.ts";
import { groupsBeyondProbe, writeRecentRecords } from "./recent-records.ts";

/** Long enough for one send to exceed `delivery.timeout.ms` (2 minutes) and for a second attempt. */
export const PATIENCE = 250 * SECOND;

export interface RecoveryProbeParts extends ClientParts {
  readonly facts: ClusterFacts;
  readonly liveness: Liveness;
  /** Runs a function on the admin node. */
  readonly run: (what: (context: ProcessContext) => void) => void;
}

export function checksRecovery({ checkRecovery, nemesis, cluster }: Scenario): boolean {
  return cluster.brokers > 0 && (checkRecovery ?? nemesis !== undefined);
}

/** Returns one finding for each operation that a client could not complete. */
export function probeRecovery(
  parts: RecoveryProbeParts,
  coverage: CoverageRecorder,
  isStopped: () => boolean,
): Finding[] {
  const { cluster, scenario, facts, liveness, words, replaced, run } = parts;
  const { world } = cluster;
  const { lost } = cluster.view;
  const all = liveness
    .partitions()
    .filter(({ topic, partition }) => !lost.blockageOf(cluster.view.partition(topic, partition)));
  const [known] = all;
  if (known === undefined) return [];
  const skipped = groupsBeyondProbe(scenario).join(", ");
  if (skipped !== "")
    coverage.except("EverybodyGoesOn", `for ${skipped}, whose by_duration is too short`);
  else if (lost.nodes.size > 0) coverage.except("EverybodyGoesOn", "for what needs the lost nodes");
  const kept = accountedFor(parts);
  const places = all.filter(({ topic }) => !kept.has(topic) && takesWrites(facts, topic));
  const homes = transactionalHomes(parts);
  const config = TIMEOUTS[scenario.timeouts].producer as Partial<ProducerConfig>;
  const { addresses } = cluster;
  const { written, isWritten, reads } = awaitReaders(parts, places);
  let requested = false;
  for (const { name } of lost.nodes.values()) words.transacting.delete(name);
  run((context) => {
    for (const request of words.producers.values()) request(places);
    newcomer(context, {
      addresses,
      config,
      replaced,
      words,
      places,
      known,
      transactionalIds: homes,
      written,
    });
    for (const [group, own] of reads) {
      const unread = (): TopicPartition[] =>
        own.filter((one) => words.open.has(one)).map(({ place }) => place);
      writeRecentRecords(context, parts, group, unread);
    }
    // Existing producers start their sends slightly later.
    context.after(SECOND / 100, () => {
      requested = true;
    });
  });
  const done = () => isStopped() || (requested && words.open.size + words.transacting.size === 0);
  world.runUntilCondition(every(5, done), world.now + PATIENCE);
  for (const who of words.transacting) {
    words.add({
      kind: "end-transaction",
      who,
      what: "end its transaction",
      place: homeOf(who, scenario),
    });
  }
  const blocked = blockedWithoutSkew(parts, isWritten);
  if (blocked.length < words.open.size)
    coverage.suspended("EverybodyGoesOn", "for writes whose timestamps a leader's clock rules out");
  return blocked.map((wish) => unfulfilled(wish, world.now));
}

/** The transactional IDs that the probe takes over, without those whose coordinators need lost brokers. */
function transactionalHomes({
  scenario,
  facts,
  cluster,
}: RecoveryProbeParts): Map<string, TopicPartition> {
  const { lost } = cluster.view;
  if (lost.blocksCoordinator(OFFSETS_TOPIC, PROBE_GROUP)) return new Map();
  const ids = [
    ...transferNames(scenario),
    ...(facts.streams?.exactlyOnce ? streamNames(scenario) : []),
  ];
  const served = ids.filter((id) => !lost.blocksCoordinator(TRANSACTIONS_TOPIC, id));
  return new Map(served.map((id) => [id, homeOf(id, scenario)]));
}

/** The pending operations that a leader's clock does not rule out. */
function blockedWithoutSkew(
  parts: RecoveryProbeParts,
  isWritten: Readers["isWritten"],
): PendingWrite[] {
  const { words } = parts;
  const skewed = [...words.open].filter((wish) => isRejectedForSkew(wish, parts));
  // A group cannot read a record that was rejected.
  const hasNothingToRead = ({ kind, place }: PendingWrite): boolean =>
    kind === "read" &&
    !isWritten(place) &&
    skewed.some(
      (one) => one.place.topic === place.topic && one.place.partition === place.partition,
    );
  return [...words.open].filter((wish) => !skewed.includes(wish) && !hasNothingToRead(wish));
}

/** Healing stops a clock's drift, but leaves the offset that it has gained, which may exceed a topic's limits. */
function isRejectedForSkew(
  { who, place: { topic, partition }, error }: PendingWrite,
  { cluster: { world, view } }: RecoveryProbeParts,
): boolean {
  const leader = view.partition(topic, partition).state?.leader ?? -1;
  const broker = world.nodeNamed(brokerName(leader));
  if (error !== "INVALID_TIMESTAMP" || broker === undefined) return false;
  const client = world.nodeNamed(who) ?? world.nodeNamed(ADMIN_NODE) ?? broker;
  const ahead = client.clock.wallMillis(world.now) - broker.clock.wallMillis(world.now);
  const config = view.settings.everCommitted(leader, topic).at(-1);
  if (config === undefined) return false;
  return (
    ahead > config["message.timestamp.after.max.ms"] ||
    -ahead > config["message.timestamp.before.max.ms"]
  );
}

/**
 * Finds stream application members that cannot start reading a partition. Call it before they are
 * stopped.
 */
export function stalledStreams(
  world: World,
  busy: BusyMembers,
  isStopped: () => boolean,
): Finding[] {
  const done = () => isStopped() || [...busy.values()].every((input) => input === null);
  if (done()) return [];
  const withheld = new Map<string, OffsetsWithheld>();
  world.observers.on("OffsetsWithheld", (o) => void withheld.set(o.client, o));
  world.runUntilCondition(every(20, done), world.now + PATIENCE);
  if (done()) return [];
  return [...busy].flatMap(([who, input]) => {
    if (input === null) return [];
    const what = `read ${input.topic}-${input.partition}`;
    const refusal = withheld.get(who);
    if (refusal === undefined) {
      const wish = { who, what, place: input, error: "it has no position" };
      return { ...unfulfilled({ kind: "read", ...wish }, world.now), detail: "no-position" };
    }
    const error = `UNSTABLE_OFFSET_COMMIT, for a transaction of producer ${refusal.producerId}`;
    const place = { topic: OFFSETS_TOPIC, partition: refusal.home };
    const finding = unfulfilled({ kind: "read", who, what, place, error }, world.now);
    return { ...finding, detail: "unstable-offset", excusedAs: "NoHangingTransactions" };
  });
}

export function unfulfilled(
  { kind, who, what, place, error, waitsFor }: PendingWrite,
  at: Micros,
): Finding {
  return {
    check: "EverybodyGoesOn",
    detail: `${kind}:${error}`,
    at,
    description: "Every client can make progress after all faults have healed.",
    observed: `${who} still cannot ${what} after ${PATIENCE / SECOND}s: ${error ?? waitsFor?.() ?? "no response"}`,
    ...place,
    // If a coordinator lost a commit or abort decision, the transactional id may stay blocked for
    // the same reason.
    ...(place.topic === TRANSACTIONS_TOPIC && { excusedAs: "DecisionsCarriedOut" }),
  };
}

interface Readers {
  /** Reports a record that the probe has written. */
  readonly written: (place: TopicPartition, offset: number) => void;
  readonly isWritten: (place: TopicPartition) => boolean;
  /** What each group has to read. */
  readonly reads: ReadonlyMap<string, readonly PendingWrite[]>;
}

/** Requires each group to read the probe's records. */
function awaitReaders(
  { cluster, scenario, words, liveness, recorder }: RecoveryProbeParts,
  places: readonly TopicPartition[],
): Readers {
  const reads = new Map<string, PendingWrite[]>();
  const skipped = groupsBeyondProbe(scenario);
  const isLost = (group: string): boolean =>
    whyReaderIsLost({ cluster, recorder, scenario }, group) !== null;
  const nameOf = (group: string, at: TopicPartition) => `${group} ${at.topic}-${at.partition}`;
  const wishes = new Map<string, PendingWrite>();
  const written = new Map<string, number>();
  const read = new Map<string, number>();
  const look = (name: string) => {
    const wish = wishes.get(name);
    const isRead = (read.get(name) ?? -1) >= (written.get(name) ?? Number.POSITIVE_INFINITY);
    if (wish !== undefined && isRead) words.open.delete(wish);
  };
  const groups = scenario.streams === undefined ? scenario.consumers : [];
  // An offset committed for a deleted topic carries that topic's leader epoch. A consumer of the
  // recreated topic waits until the epoch catches up, which is a known weakness [CLI-4, C-28].
  const isRecreated = (topic: string) =>
    scenario.admin.some((one) => one["delete-topic"] === topic);
  for (const { group, count, topics } of groups) {
    if (group === undefined || count === 0 || skipped.includes(group) || isLost(group)) continue;
    for (const place of places) {
      const { topic, partition } = place;
      if (!subscriptionOf(scenario, topics).includes(topic) || isRecreated(topic)) continue;
      if (wishes.has(nameOf(group, place))) continue;
      const waitsFor = () => {
        const reader = liveness.groups?.readerOf(group, place) ?? null;
        return reader === null
          ? "it is not assigned to any member"
          : `it is assigned to ${reader}, which receives nothing`;
      };
      const wish = { who: `group ${group}`, what: `read ${topic}-${partition}`, place, waitsFor };
      const pending = words.add({ kind: "read", ...wish });
      wishes.set(nameOf(group, place), pending);
      reads.set(group, [...(reads.get(group) ?? []), pending]);
    }
  }
  const reached = (o: TopicPartition & { readonly consumer: string }, offset: number) => {
    const group = recorder.clients.find(({ name }) => name === o.consumer)?.group;
    if (group === undefined) return;
    const name = nameOf(group, o);
    read.set(name, Math.max(read.get(name) ?? -1, offset));
    look(name);
  };
  // A reset also counts as progress: the member dropped records after a failed commit, or retention
  // deleted them.
  const { observers } = cluster.world;
  observers.on("RecordsPolled", (o) => reached(o, o.lastOffset));
  observers.on("ConsumerReset", (o) => reached(o, o.to - 1));
  const report: Readers["written"] = (place, offset) => {
    for (const { group = "" } of groups) {
      written.set(nameOf(group, place), offset);
      look(nameOf(group, place));
    }
  };
  const isWritten: Readers["isWritten"] = (place) =>
    groups.some(({ group = "" }) => written.has(nameOf(group, place)));
  return { written: report, isWritten, reads };
}

export function homeOf(transactionalId: string, { cluster }: Scenario): TopicPartition {
  const key = "transaction.state.log.num.partitions";
  const partitions = Number(cluster.config[key] ?? BROKER_DEFAULTS[key]);
  return { topic: TRANSACTIONS_TOPIC, partition: javaHash(transactionalId) % partitions };
}

/**
 * Topics that the probe must not write to, because an extra record would be counted as a transfer
 * or as stream input.
 */
function accountedFor({ scenario, load, facts }: RecoveryProbeParts): ReadonlySet<string | null> {
  const { from = null, to = null, changelog = null } = facts.streams ?? {};
  const transfers =
    scenario.transfers === undefined ? null : (scenario.transfers.topic ?? load[0]?.name ?? null);
  return new Set([from, to, changelog, transfers]);
}

/**
 * Up to Kafka 3.9, min.insync.replicas can exceed the replication factor, and then all writes are
 * rejected.
 */
export function takesWrites({ topics, features }: ClusterFacts, name: string): boolean {
  const topic = topics.find((one) => one.name === name);
  if (topic === undefined || features.minIsrCapped !== false) return true;
  return (topic.strictestMinIsr ?? topic.minInsyncReplicas) <= topic.replicationFactor;
}
