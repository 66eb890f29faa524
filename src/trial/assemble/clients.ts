/**
 * Adds a trial's client nodes: an admin client that creates the topics, producers (p1, p2, ...),
 * consumers (c1, c2, ...) and the final reader.
 *
 * When a client is killed, its pending sends are recorded as `info`. After a restart it uses new
 * logical processes.
 */

import type { Cluster } from "../../cluster/cluster.ts";
import { TrialInconclusive } from "../../cluster/errors.ts";
import { onProcessEnd } from "../../cluster/process-ends.ts";
import { createAdmin } from "../../model/clients/admin/admin.ts";
import {
  type Admin,
  type ConsumerRecord,
  KafkaClientError,
  type TopicPartition,
} from "../../model/clients/api.ts";
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import { isThrottledRate } from "../../model/kafka/config.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import type { ReplacedByVariant } from "../../model/variants/registry.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { changelogOf } from "../../scenario/clients/streams.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { producerNames, stringify } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import {
  type Flow,
  type Micros,
  type ProcessContext,
  parseDuration,
  SECOND,
  type SimNode,
} from "../../sim/index.ts";
import { type AdminWorkloadOptions, adminWorkload, OPERATOR } from "../../workloads/admin.ts";
import type { ClientLibrary } from "../../workloads/client-factory.ts";
import { consumeWorkload } from "../../workloads/consume.ts";
import { consumeInGroup } from "../../workloads/consume-in-group.ts";
import type { FinalWrites } from "../../workloads/final-writes.ts";
import type { HistoryRecorder } from "../../workloads/history-recorder.ts";
import type { InputScript } from "../../workloads/input-script.ts";
import { recordOffsetCommits } from "../../workloads/offset-commits.ts";
import { Processing } from "../../workloads/processing.ts";
import { OpenSends, produceWorkload, type Schedule } from "../../workloads/produce.ts";
import type { ReaderProgress } from "../../workloads/reader-progress.ts";
import type { Resumption } from "../../workloads/resumption.ts";
import type { Additions } from "../extension.ts";
import { existingReads, finalReads } from "../reader-starts.ts";
import { consumerDelay, producerDelay } from "../settle/client-delays.ts";
import type { Members } from "../settle/group-liveness.ts";
import { addClientNode } from "./client-node.ts";
import { enlargeDisks } from "./disks.ts";
import { paddingPlaceOf } from "./padding.ts";
import { LATE_LOAD_LIMIT } from "./size.ts";
import { addStreams } from "./streams.ts";
import { addTransfers, type TransferParts } from "./transfers.ts";

/** The node that runs the trial's own clients, such as those of the recovery probe. */
export const ADMIN_NODE = "admin";

export interface ClientParts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly replaced: ReplacedByVariant;
  readonly recorder: HistoryRecorder;
  readonly control: { stopped: boolean };
  readonly resumption: Resumption;
  /** Controls group members, which keep running until the cluster has converged. */
  readonly members: Members;
  readonly readers: ReaderProgress;
  /** The partition counts that the operator has left. A client uses them only while it has no metadata. */
  readonly load: readonly TopicLoad[];
  readonly encodersOf?: Additions["encodersOf"];
  readonly words: FinalWrites;
  /** Set if the trial is compared with a twin. */
  readonly script?: InputScript | undefined;
  /** Set if the workloads run on a real client library. */
  readonly drivers?: ClientLibrary | undefined;
  readonly lastTransfers?: TransferParts["lastTransfers"];
}

/** A topic under load; shared by all clients of a trial. */
export interface TopicLoad {
  readonly name: string;
  partitions: number;
  /** Set while the operator has deleted it, if a producer's request creates it again with this count. */
  autoCreated?: number | undefined;
}

export function topicLoads(scenario: Scenario): TopicLoad[] {
  return scenario.topics.map(({ name, partitions }) => ({ name, partitions }));
}

export interface ClientGroup {
  readonly nodes: readonly SimNode[];
}

/**
 * Ranges of logical process ids: 100,000 per producer starting at 1,000,000, and 1,000 per consumer
 * starting at 1.
 */
const FIRST_PRODUCER_PROCESS = 1_000_000;
const PROCESSES_PER_PRODUCER = 100_000;
const PROCESSES_PER_CONSUMER = 1_000;
/** The ranges of producers that may have more sends in flight. No trial has the events to fill one. */
const FIRST_BUSY_PROCESS = 2_000_000_000;
const PROCESSES_PER_BUSY_PRODUCER = 100_000_000;

/** `index` counts the producers of all groups. Every record that is due may need its own process. */
function producerProcesses(
  index: number,
  { rate, sends }: Scenario["producers"][number],
  { duration }: Scenario,
): { readonly first: number; readonly count: number } {
  const seconds = ((parseDuration(duration) as number) + LATE_LOAD_LIMIT) / SECOND;
  const [first, count] =
    (sends?.length ?? rate * seconds) < PROCESSES_PER_PRODUCER / 2
      ? [FIRST_PRODUCER_PROCESS, PROCESSES_PER_PRODUCER]
      : [FIRST_BUSY_PROCESS, PROCESSES_PER_BUSY_PRODUCER];
  return { first: first + index * count, count };
}

export function addAdmin(parts: ClientParts): {
  readonly node: SimNode;
  readonly done: () => boolean;
  /**
   * Runs `what` on the admin node after a delay. The default is a second, which lets stopped consumers
   * finish their last poll.
   */
  readonly then: (what: (context: ProcessContext) => void, delay?: Micros) => void;
} {
  const { cluster, scenario } = parts;
  let done = scenario.cluster.brokers === 0;
  let machine: ProcessContext | null = null;
  const node = cluster.world.addNode({
    name: ADMIN_NODE,
    group: "client",
    factory: (context) => {
      machine = context;
      if (scenario.cluster.brokers === 0) return {};
      const admin = createAdmin({
        context,
        clientId: "admin",
        addresses: cluster.addresses,
        config: {},
      });
      context.spawn(
        "create topics",
        (function* (): Flow<void> {
          // Wait for all brokers, as an operator would. Otherwise late brokers get no replicas.
          while (!(yield* allUp(admin, scenario.cluster.brokers))) yield* context.sleep(200_000);
          yield* setThrottledRates(admin, scenario);
          for (const topic of scenario.topics) {
            const properties = cluster.real === undefined ? undefined : topic.properties;
            while (!(yield* created(admin, { ...topic, properties })))
              yield* context.sleep(200_000);
          }
          done = true;
          admin.close();
        })(),
      );
      return {};
    },
  });
  const then = (what: (context: ProcessContext) => void, delay: Micros = SECOND) => {
    const context = machine;
    if (context !== null) context.after(delay, () => what(context));
  };
  return { node, done: () => done, then };
}

/** Kafka takes these only as dynamic settings. */
function* setThrottledRates(admin: Admin, { cluster }: Scenario): Flow<void> {
  for (const id of brokerIds(cluster)) {
    const settings = Object.entries({ ...cluster.config, ...cluster.brokerConfig[id] });
    const rates = settings.filter(([key]) => isThrottledRate(key));
    if (rates.length > 0) yield* admin.alterBrokerConfig(id, stringify(Object.fromEntries(rates)));
  }
}

function* allUp(admin: Admin, brokers: number): Flow<boolean> {
  try {
    return (yield* admin.describeCluster()).brokers.length === brokers;
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return false;
  }
}

/** Returns true if the topic exists, or false if the caller should retry. */
function* created(admin: Admin, topic: Scenario["topics"][number]): Flow<boolean> {
  try {
    yield* admin.createTopics([
      {
        name: topic.name,
        numPartitions: topic.partitions,
        replicationFactor: topic.replicationFactor,
        configs: stringify({ ...topic.config, ...topic.properties }),
        ...(topic.replicas === undefined ? {} : { assignments: topic.replicas }),
      },
    ]);
    return true;
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    // Only Kafka validates these settings.
    if (error.code === "INVALID_CONFIG" && topic.properties !== undefined)
      throw new TrialInconclusive(`Kafka rejects the settings of ${topic.name}: ${error.message}`);
    return error.code === "TOPIC_ALREADY_EXISTS";
  }
}

/** Adds the node that performs the scenario's `admin:` operations. Returns null if there are none. */
export function addOperator(
  parts: ClientParts,
  running: Set<string>,
  view: ClusterView,
  agenda: Partial<AdminWorkloadOptions> | null,
): SimNode | null {
  if (parts.scenario.admin.length === 0) return null;
  const factory = adminWorkload({ ...operatorOptions(parts, running, view), ...agenda });
  return parts.cluster.world.addNode({ name: OPERATOR, group: "client", factory });
}

export function operatorOptions(
  { cluster, scenario, control, load }: ClientParts,
  running: Set<string>,
  view: ClusterView,
): AdminWorkloadOptions {
  const isUniform =
    scenario.zones === undefined && Object.keys(scenario.cluster.brokerConfig).length === 0;
  return {
    operations: adminOperations(scenario.admin),
    topics: scenario.topics.map(({ name }) => name),
    addresses: cluster.addresses,
    isKRaft: cluster.zooKeepers.length === 0,
    release: cluster.real === undefined ? undefined : releaseOfScenario(scenario).name,
    uniformConfig: isUniform ? cluster.config : null,
    zooKeepers: cluster.real === undefined ? cluster.zooKeepers.map(({ id }) => id) : [],
    config: {},
    control,
    running,
    deleted: new Set(),
    livePartitions: (topic) =>
      view.deletions.has(topic) ? 0 : (view.topics.get(topic)?.length ?? 0),
    unfinished: new Map(),
    begun: new Set(),
    clock: { from: null },
    reconfigure: (broker, settings) => cluster.reconfigure(broker, settings),
    enlargeDisks: (broker, size) => enlargeDisks(cluster.world, broker, size),
    resized: (topic, partitions) => {
      const known = load.find(({ name }) => name === topic);
      if (known !== undefined) Object.assign(known, { partitions, autoCreated: undefined });
    },
    removed: (topic) => {
      const known = load.find(({ name }) => name === topic);
      if (known !== undefined && cluster.config["auto.create.topics.enable"])
        known.autoCreated = cluster.config["num.partitions"];
    },
  };
}

/** Without an explicit list, clients use every topic except Kafka's own and a stream application's changelog. */
function isMeant(scenario: Scenario, names: readonly string[] | undefined, topic: string): boolean {
  return names?.includes(topic) ?? (topic !== changelogOf(scenario) && !isInternal(topic));
}

/** A member that lists no topics subscribes to those that the scenario starts with. */
export function subscriptionOf(scenario: Scenario, listed?: readonly string[]): readonly string[] {
  const all = scenario.topics.map(({ name }) => name);
  return listed ?? all.filter((name) => isMeant(scenario, undefined, name));
}

export function topicsOf(
  { load, scenario }: Pick<ClientParts, "load" | "scenario">,
  names: readonly string[] | undefined,
): TopicLoad[] {
  return load.filter(({ name }) => isMeant(scenario, names, name));
}

function partitionsOf(scenario: Scenario, names: readonly string[] | undefined) {
  const topics = scenario.topics.filter(({ name }) => isMeant(scenario, names, name));
  return topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  );
}

type Sends = NonNullable<Scenario["producers"][number]["sends"]>;

/** Sorts explicit sends by time, keeping the written order for equal times. */
function scheduleOf(sends: Sends): Schedule {
  const planned = sends.map(({ at, to, key }) => {
    const dash = to.lastIndexOf("-");
    return {
      at: parseDuration(at) as number,
      topic: to.slice(0, dash),
      partition: Number(to.slice(dash + 1)),
      key: key ?? null,
    };
  });
  planned.sort((a, b) => a.at - b.at);
  return { sends: planned, from: null };
}

export interface Producers extends ClientGroup {
  /** The schedules of the producers that have `sends`, by name. */
  readonly schedules: ReadonlyMap<string, Schedule>;
}

/** `hasOutsiders` says that external clients can connect. */
export function addProducers(parts: ClientParts, hasOutsiders: boolean): Producers {
  const { cluster, scenario, replaced, recorder, control } = parts;
  const nodes: SimNode[] = [];
  const schedules = new Map<string, Schedule>();
  scenario.producers.forEach((group, i) => {
    const paddingPlace = paddingPlaceOf(
      scenario,
      group,
      hasOutsiders || cluster.real !== undefined,
    );
    const size = group.throughput === undefined ? {} : { recordBytes: group.padding };
    for (const name of producerNames(scenario, i)) {
      if (group.sends !== undefined) schedules.set(name, scheduleOf(group.sends));
      const open = new OpenSends(recorder);
      const { first, count } = producerProcesses(nodes.length, group, scenario);
      const delay = producerDelay(group.config as Partial<ProducerConfig>);
      recorder.clients.push({ name, first, count, ...delay, ...size });
      const node = addClientNode(
        parts,
        name,
        produceWorkload({
          clients: parts.drivers,
          name,
          processes: { next: first },
          topics: topicsOf(parts, group.topics),
          script: parts.script,
          rate: group.rate,
          start: { delay: parseDuration(group.start ?? "0s") as number, at: null },
          keys: group.keys,
          partitioner: parts.drivers === undefined ? group.partitioner : undefined,
          maxOpen: group.maxOpen,
          padding: group.padding,
          paddingPlace,
          ...size,
          template: { key: group.key, value: group.value, headers: group.headers },
          encoders: parts.encodersOf?.(i, topicsOf(parts, group.topics)) ?? {},
          schedule: schedules.get(name) ?? null,
          config: {
            ...TIMEOUTS[scenario.timeouts].producer,
            ...(group.config as Partial<ProducerConfig>),
            // These producers never begin a transaction. The result has a warning about that.
            "transactional.id": "",
          },
          addresses: cluster.addresses,
          replaced,
          recorder,
          control,
          resumption: parts.resumption,
          counter: { next: 0 },
          open,
          words: parts.words,
        }),
      );
      onProcessEnd(cluster.world, node, (at) => open.abandon(at));
      nodes.push(node);
    }
  });
  nodes.push(...addTransfers(parts), ...addStreams(parts));
  return { nodes, schedules };
}

export function addConsumers(parts: ClientParts): ClientGroup {
  const { cluster, scenario, replaced, recorder, control } = parts;
  const nodes: SimNode[] = [];
  recordOffsetCommits(cluster.world.observers, recorder);
  cluster.world.observers.on("OffsetsCommitted", (o, _node, at) => parts.readers.committed(o, at));
  for (const group of scenario.consumers) {
    for (let i = 0; i < group.count; i++) {
      const name = `c${nodes.length + 1}`;
      if (group.group !== undefined) {
        nodes.push(addMember(parts, name, nodes.length, { ...group, group: group.group }));
        continue;
      }
      const reassign = group.reassignEvery;
      const first = 1 + nodes.length * PROCESSES_PER_CONSUMER;
      const config = {
        ...TIMEOUTS[scenario.timeouts].consumer,
        ...(group.config as Partial<ConsumerConfig>),
      };
      recorder.clients.push({
        name,
        first,
        count: PROCESSES_PER_CONSUMER,
        ...consumerDelay(config),
      });
      nodes.push(
        addClientNode(
          parts,
          name,
          consumeWorkload({
            clients: parts.drivers,
            name,
            firstProcess: first,
            partitions: partitionsOf(scenario, group.topics),
            pollTimeoutMs: (parseDuration(group.pollTimeout) as number) / 1000,
            reassignEveryMs:
              reassign === undefined ? 0 : (parseDuration(reassign) as number) / 1000,
            final: false,
            config,
            ...isolationOf(scenario, group.config),
            addresses: cluster.addresses,
            replaced,
            recorder,
            control: parts.readers,
            load: control,
            readers: parts.readers,
            progress: new Map(),
            existing: existingReads(parts, group),
          }),
        ),
      );
    }
  }
  return { nodes };
}

/** In a trial with transactions, the history must record which consumers read uncommitted data. */
function isolationOf(
  { transfers, streams }: Scenario,
  config: Scenario["consumers"][number]["config"],
): { readonly isolation?: "read_uncommitted" } {
  const isPlain = transfers === undefined && streams === undefined;
  const isCommitted = config["isolation.level"] === "read_committed";
  return isPlain || isCommitted ? {} : { isolation: "read_uncommitted" };
}

type MemberOf = Scenario["consumers"][number] & { readonly group: string };

function addMember(parts: ClientParts, name: string, index: number, member: MemberOf): SimNode {
  const { cluster, scenario, replaced, recorder, members: control } = parts;
  const { assignor } = member;
  const topics = subscriptionOf(scenario, member.topics);
  const first = 1 + index * PROCESSES_PER_CONSUMER;
  const config = {
    ...TIMEOUTS[scenario.timeouts].consumer,
    ...(assignor === undefined ? {} : { "partition.assignment.strategy": assignor }),
    ...(member.static ? { "group.instance.id": name } : {}),
    ...(member.config as Partial<ConsumerConfig>),
  };
  recorder.clients.push({
    name,
    first,
    count: PROCESSES_PER_CONSUMER,
    group: member.group,
    reads: topics,
    recordsProcessing: true,
    ...consumerDelay(config),
    ...((member.commit === "before" || member.commit === "after") && {
      commitsSynchronously: true,
    }),
    ...(member.config["isolation.level"] === "read_committed" ? { readCommitted: true } : {}),
  });
  const work = new Processing(recorder);
  const node = addClientNode(
    parts,
    name,
    consumeInGroup({
      clients: parts.drivers,
      name,
      firstProcess: first,
      group: member.group,
      topics,
      behavior: parts.drivers === undefined ? member : {},
      commit: member.commit,
      processing: parseDuration(member.processing) as number,
      pollTimeoutMs: (parseDuration(member.pollTimeout) as number) / 1000,
      config,
      ...isolationOf(scenario, member.config),
      addresses: cluster.addresses,
      replaced,
      recorder,
      work,
      existing: existingReads(parts, member),
      readers: parts.readers,
      load: parts.control,
      control,
    }),
  );
  onProcessEnd(cluster.world, node, (at) => work.interrupt(at, "CLIENT_CRASHED"));
  return node;
}

/** Adds the consumer that reads everything back. `partitions` is filled in before it starts. */
export function addFinalReader(
  parts: ClientParts & {
    readonly progress: Map<string, number>;
    readonly partitions: readonly TopicPartition[];
    readonly keep: ConsumerRecord<string | null, string | null>[];
    /** True if external clients can connect. They may write transactionally. */
    readonly hasOutsiders: boolean;
  },
): SimNode {
  const { cluster, scenario, replaced, recorder, control, progress, partitions, keep } = parts;
  const { transfers, streams, apps, checks } = scenario;
  const transactions =
    transfers !== undefined || streams !== undefined || apps.length > 0 || parts.hasOutsiders;
  // A fetch returns one large record, and the next waits for a fetch of the partitions that are done.
  const hasLargeRecords = scenario.producers.some(({ throughput }) => throughput !== undefined);
  const node = cluster.world.addNode({
    name: "final",
    group: "client",
    factory: consumeWorkload({
      name: "final",
      firstProcess: 900_000,
      partitions,
      pollTimeoutMs: 500,
      reassignEveryMs: 0,
      final: true,
      config: {
        ...TIMEOUTS[scenario.timeouts].consumer,
        ...(transactions ? { "isolation.level": "read_committed" } : {}),
        ...(hasLargeRecords && { "fetch.max.wait.ms": 20 }),
      },
      addresses: cluster.addresses,
      replaced,
      recorder,
      control,
      load: control,
      readers: parts.readers,
      progress,
      ...(checks.length === 0 && scenario.effects === undefined ? {} : { keep }),
      countsHidden: transactions,
      existing: finalReads(parts),
    }),
  });
  // Reading everything back is no part of the user's load.
  node.buffers.isExempt = true;
  return node;
}
