/** Sets replication throttles as `kafka-reassign-partitions --throttle` does. Nothing removes them by itself. */
import {
  type Admin,
  KafkaClientError,
  type PartitionReassignment,
  type TopicDescription,
} from "../model/clients/api.ts";
import { THROTTLED_RATES, THROTTLED_REPLICAS } from "../model/kafka/config.ts";
import type { BrokerConfiguring, Move } from "../observe/operations.ts";
import type { Flow, ProcessContext } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";

type Settings = { readonly [key: string]: string | null };

/** The replicas that have a partition, and those that are to copy it. */
interface Copying {
  readonly partition: number;
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

export interface Throttling {
  /** The moves that wait for the throttle. */
  readonly moves: readonly Move[];
  readonly bytesPerSecond: number;
}

/**
 * Throttles a plan's moves, and all moves in progress. Returns the name of an error for each of the plan's
 * topics whose throttle is incomplete.
 */
export function* throttleMoves(
  context: ProcessContext,
  admin: Admin,
  { moves, bytesPerSecond }: Throttling,
): Flow<ReadonlyMap<string, string>> {
  const planned = groupBy(moves, ({ of }) => of.topic);
  const described = yield* admin.describeTopics([...planned.keys()]);
  const running = yield* admin.listPartitionReassignments();
  const copies = copiesByTopic(described, running, planned);
  const errors = new Map(
    yield* admin.alterTopicConfigs(
      new Map([...copies].map(([topic, own]) => [topic, listsOf(own)])),
    ),
  );
  const isHopeless = (): boolean => [...planned.keys()].every((topic) => errors.has(topic));
  if (isHopeless()) return errors;
  const rates = Object.values(THROTTLED_RATES).map((key) => [key, `${bytesPerSecond}`]);
  const involved = topicsByBroker(copies);
  const live = (yield* admin.describeCluster()).brokers.map(({ id }) => id);
  // Only a broker itself accepts a change of its settings. Kafka's tool would wait for one that is down.
  for (const broker of involved.keys())
    if (!live.includes(broker)) report(context, moves, broker, "skipped");
  for (const broker of live.filter((id) => involved.has(id))) {
    try {
      yield* configureBroker(context, admin, moves, broker, Object.fromEntries(rates));
    } catch (failure) {
      if (!(failure instanceof KafkaClientError)) throw failure;
      for (const topic of involved.get(broker) ?? []) errors.set(topic, failure.code);
      if (isHopeless()) break;
    }
  }
  return errors;
}

function copiesByTopic(
  described: readonly TopicDescription[],
  running: readonly PartitionReassignment[],
  planned: ReadonlyMap<string, readonly Move[]>,
): Map<string, Copying[]> {
  const inProgress = groupBy(running, ({ topic }) => topic);
  const partitions = new Map<
    string,
    readonly Pick<PartitionReassignment, "partition" | "replicas">[]
  >([...inProgress, ...described.map(({ name, partitions }) => [name, partitions] as const)]);
  const copiesOf = (topic: string): Copying[] => {
    const added = new Map(
      inProgress.get(topic)?.map((move) => [move.partition, move.addingReplicas]),
    );
    const targets = new Map(planned.get(topic)?.map(({ of, to }) => [of.partition, to]));
    return (partitions.get(topic) ?? []).flatMap(({ partition, replicas }) => {
      const adding = added.get(partition);
      const wanted = targets.get(partition) ?? adding;
      if (wanted === undefined) return [];
      const sources = replicas.filter((broker) => !adding?.includes(broker));
      const destinations = wanted.filter((broker) => !sources.includes(broker));
      return { partition, sources, destinations };
    });
  };
  return new Map([...partitions.keys()].map((topic) => [topic, copiesOf(topic)]));
}

function listsOf(copies: readonly Copying[]): Settings {
  const listOf = (side: "sources" | "destinations"): string =>
    copies.flatMap((copy) => copy[side].map((broker) => `${copy.partition}:${broker}`)).join();
  return {
    [THROTTLED_REPLICAS.leader]: listOf("sources"),
    [THROTTLED_REPLICAS.follower]: listOf("destinations"),
  };
}

function topicsByBroker(copies: ReadonlyMap<string, readonly Copying[]>): Map<number, Set<string>> {
  const topics = new Map<number, Set<string>>();
  for (const [topic, own] of copies) {
    for (const broker of own.flatMap(({ sources, destinations }) => [...sources, ...destinations]))
      topics.set(broker, (topics.get(broker) ?? new Set<string>()).add(topic));
  }
  return topics;
}

/** Changes a broker's dynamic settings, and reports that `operations` wait for that broker meanwhile. */
export function* configureBroker(
  context: ProcessContext,
  admin: Admin,
  operations: readonly object[],
  broker: number,
  settings: Settings,
): Flow<void> {
  report(context, operations, broker, "started");
  try {
    yield* admin.alterBrokerConfig(broker, settings);
  } catch (failure) {
    report(context, operations, broker, "failed");
    throw failure;
  }
  report(context, operations, broker, "done");
}

function report(
  context: ProcessContext,
  operations: readonly object[],
  broker: number,
  stage: BrokerConfiguring["stage"],
): void {
  context.observeStep<BrokerConfiguring>({ kind: "BrokerConfiguring", operations, broker, stage });
}
