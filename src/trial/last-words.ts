/** The last thing that a trial asks: can everybody go on, now that the cluster is whole again? */
import type { Finding } from "../checks/finding.ts";
import type { ClusterFacts } from "../checks/invariants/index.ts";
import { every } from "../cluster/convergence.ts";
import type { Liveness } from "../cluster/liveness.ts";
import type { TopicPartition } from "../model/clients/api.ts";
import type { ProducerConfig } from "../model/clients/config.ts";
import type { ConsumerReset, RecordsPolled } from "../model/clients/observations.ts";
import { BROKER_DEFAULTS } from "../model/kafka/config.ts";
import type { OffsetsWithheld } from "../model/kafka/coordinator/observations.ts";
import { javaHash, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../model/protocol/internal-topics.ts";
import { streamNames, transferNames } from "../scenario/facts.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { TIMEOUTS } from "../scenario/timeouts.ts";
import { type Micros, type ProcessContext, SECOND, type World } from "../sim/index.ts";
import { newcomer, type Wish } from "../workloads/final-writes.ts";
import type { BusyMembers } from "../workloads/streams/application.ts";
import type { ClientParts } from "./clients.ts";

/** A send is given up after `delivery.timeout.ms`, 2 minutes; then there is another one. */
const PATIENCE = 250 * SECOND;

export interface LastWordsParts extends ClientParts {
  readonly facts: ClusterFacts;
  readonly liveness: Liveness;
  /** Runs on the machine of the administrator. */
  readonly run: (what: (context: ProcessContext) => void) => void;
}

/** What somebody could not do; nothing where all could. */
export function lastWords(parts: LastWordsParts, isStopped: () => boolean): Finding[] {
  const { cluster, scenario, facts, liveness, words, replaced, run } = parts;
  const { world } = cluster;
  const all = liveness.partitions();
  const [known] = all;
  if (known === undefined) return [];
  const kept = accountedFor(parts);
  const places = all.filter(({ topic }) => !kept.has(topic) && takesWrites(facts, topic));
  const isExactlyOnce = facts.streams?.exactlyOnce === true;
  const transactionalIds = [
    ...transferNames(scenario),
    ...(isExactlyOnce ? streamNames(scenario) : []),
  ];
  const homes = new Map(transactionalIds.map((id) => [id, homeOf(id, scenario)]));
  const config = TIMEOUTS[scenario.timeouts].producer as Partial<ProducerConfig>;
  const { addresses } = cluster;
  const written = awaitReaders(parts, places);
  let asked = false;
  run((context) => {
    for (const ask of words.producers.values()) ask(places);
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
    // Producers that were there before begin a moment later.
    context.after(SECOND / 100, () => {
      asked = true;
    });
  });
  const done = () => isStopped() || (asked && words.open.size + words.transacting.size === 0);
  world.runUntilCondition(every(5, done), world.now + PATIENCE);
  for (const who of words.transacting) {
    words.add({ who, what: "end its transaction", place: homeOf(who, scenario) });
  }
  return [...words.open].map((wish) => unfulfilled(wish, world.now));
}

/** Members of a stream application that cannot begin with a partition; asked before they are stopped. */
export function stalledStreams(
  world: World,
  busy: BusyMembers,
  isStopped: () => boolean,
): Finding[] {
  const done = () => isStopped() || [...busy.values()].every((input) => input === null);
  if (done()) return [];
  const withheld = new Map<string, OffsetsWithheld>();
  world.observers.on<OffsetsWithheld>("OffsetsWithheld", (o) => void withheld.set(o.client, o));
  world.runUntilCondition(every(20, done), world.now + PATIENCE);
  if (done()) return [];
  return [...busy].flatMap(([who, input]) => {
    if (input === null) return [];
    const what = `read ${input.topic}-${input.partition}`;
    const refusal = withheld.get(who);
    if (refusal === undefined) {
      return unfulfilled({ who, what, place: input, error: "it finds no position" }, world.now);
    }
    const error = `UNSTABLE_OFFSET_COMMIT, for a transaction of producer ${refusal.producerId}`;
    const place = { topic: OFFSETS_TOPIC, partition: refusal.home };
    const finding = unfulfilled({ who, what, place, error }, world.now);
    return { ...finding, excusedAs: "NoHangingTransactions" };
  });
}

function unfulfilled({ who, what, place, error, waitsFor }: Wish, at: Micros): Finding {
  return {
    check: "EverybodyGoesOn",
    at,
    description: "When all faults have ended, everybody can go on",
    observed: `${who} cannot ${what}: ${error ?? waitsFor?.() ?? "no answer"}, ${PATIENCE / SECOND}s after it began to try`,
    ...place,
    // Whatever takes a decision from its coordinator may keep the id from its next one.
    ...(place.topic === TRANSACTIONS_TOPIC && { excusedAs: "DecisionsCarriedOut" }),
  };
}

/** Each group reads what is written last; returns whom to tell that it is there. */
function awaitReaders(
  { cluster, scenario, words, liveness, recorder }: LastWordsParts,
  places: readonly TopicPartition[],
): (place: TopicPartition, offset: number) => void {
  const nameOf = (group: string, at: TopicPartition) => `${group} ${at.topic}-${at.partition}`;
  const wishes = new Map<string, Wish>();
  const written = new Map<string, number>();
  const read = new Map<string, number>();
  const look = (name: string) => {
    const wish = wishes.get(name);
    const isRead = (read.get(name) ?? -1) >= (written.get(name) ?? Number.POSITIVE_INFINITY);
    if (wish !== undefined && isRead) words.open.delete(wish);
  };
  const groups = scenario.streams === undefined ? scenario.consumers : [];
  // An offset that was committed for a former topic names its leader epoch: who reads the next topic of that
  // name waits until there is one as high (known weakness) [CLI-4, C-28].
  const isMadeAnew = (topic: string) => scenario.admin.some((one) => one["delete-topic"] === topic);
  for (const { group, count, topics } of groups) {
    if (group === undefined || count === 0) continue;
    for (const place of places) {
      const { topic, partition } = place;
      if (topics?.includes(topic) === false || isMadeAnew(topic)) continue;
      if (wishes.has(nameOf(group, place))) continue;
      const waitsFor = () => {
        const reader = liveness.groups?.readerOf(group, place) ?? null;
        return reader === null ? "no member has it" : `${reader} has it, and gets nothing`;
      };
      const wish = { who: `group ${group}`, what: `read ${topic}-${partition}`, place, waitsFor };
      wishes.set(nameOf(group, place), words.add(wish));
    }
  }
  const reached = (o: RecordsPolled | ConsumerReset, offset: number) => {
    const group = recorder.clients.find(({ name }) => name === o.consumer)?.group;
    if (group === undefined) return;
    const name = nameOf(group, o);
    read.set(name, Math.max(read.get(name) ?? -1, offset));
    look(name);
  };
  // A member goes on also where it drops records after a failed commit, or retention was quicker.
  const { observers } = cluster.world;
  observers.on<RecordsPolled>("RecordsPolled", (o) => reached(o, o.lastOffset));
  observers.on<ConsumerReset>("ConsumerReset", (o) => reached(o, o.to - 1));
  return (place, offset) => {
    for (const { group = "" } of groups) {
      written.set(nameOf(group, place), offset);
      look(nameOf(group, place));
    }
  };
}

function homeOf(transactionalId: string, { cluster }: Scenario): TopicPartition {
  const key = "transaction.state.log.num.partitions";
  const partitions = Number(cluster.config[key] ?? BROKER_DEFAULTS[key]);
  return { topic: TRANSACTIONS_TOPIC, partition: javaHash(transactionalId) % partitions };
}

/** Topics of which every record is accounted for: one more would be taken for a transfer, or for input. */
function accountedFor({ scenario, load, facts }: LastWordsParts): ReadonlySet<string | null> {
  const { from = null, to = null, changelog = null } = facts.streams ?? {};
  const transfers =
    scenario.transfers === undefined ? null : (scenario.transfers.topic ?? load[0]?.name ?? null);
  return new Set([from, to, changelog, transfers]);
}

/** Up to Kafka 3.9 more may be wanted in sync than there are replicas: then nobody writes. */
function takesWrites({ topics, features }: ClusterFacts, name: string): boolean {
  const topic = topics.find((one) => one.name === name);
  if (topic === undefined || features.minIsrCapped !== false) return true;
  return (topic.strictestMinIsr ?? topic.minInsyncReplicas) <= topic.replicationFactor;
}
