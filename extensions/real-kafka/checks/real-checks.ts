/**
 * Connects real Kafka to the checks. It derives steps for the invariants, which the model shares, and checks
 * only what the model does not have: processes and files.
 */

import { REPLICA_FILES_INTACT } from "../../../src/checks/catalogue.ts";
import type { Finding } from "../../../src/checks/finding.ts";
import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { PropertiesRead } from "../../../src/model/kafka/duty-steps.ts";
import { javaHash, OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { ClusterView, PartitionView } from "../../../src/observe/state/cluster-view.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  MILLISECOND,
  type Observation,
  SECOND,
  type SimNode,
  type World,
} from "../../../src/sim/index.ts";
import { isOlder } from "../../../src/util/versions.ts";
import { isBeforeKafka39 } from "../limits.ts";
import { DiskDamage } from "../nodes/disk-damage.ts";
import type { BrokerWatcher } from "../watchers/broker-watcher.ts";
import { GroupLogs } from "../watchers/group-logs.ts";
import { GroupRequests } from "../watchers/group-requests.ts";
import { type GroupCoordinators, GroupWatcher } from "../watchers/group-watcher.ts";
import { watchKnownTopics } from "../watchers/known-topics.ts";
import { type Coordinators, OffsetsWatcher } from "../watchers/offsets-watcher.ts";
import { watchResignations } from "../watchers/resignations.ts";
import { SkippedMarkers } from "../watchers/skipped-markers.ts";
import { StaticMembers } from "../watchers/static-members.ts";
import { TimedOutJoins } from "../watchers/timed-out-joins.ts";
import { BrokerRules } from "./broker-rules.ts";
import { FailureWatcher } from "./failure-watcher.ts";
import { KnownFailures } from "./known-failures.ts";
import { KRaftRules } from "./kraft-rules.ts";
import { awaitOpenTransactions } from "./open-transactions.ts";
import { verifyFiles } from "./replica-files.ts";
import {
  MODEL_ONLY,
  seesFollowers,
  seesGroups,
  WITHOUT_DIRECTORY_SYNCS,
  WITHOUT_REPLICATED_TRANSACTIONS,
} from "./unobservable.ts";

interface Parts {
  readonly world: World;
  readonly scenario: Scenario;
  readonly view: ClusterView;
  readonly shadow: KafkaShadow;
  readonly brokers: BrokerWatcher;
  readonly offsetsRetentionMinutes: number;
  /** The release that a broker runs now, such as `4.4.0`. */
  readonly versionOf: (broker: number) => string;
  readonly configOf: (broker: number) => BrokerConfig;
  readonly report: (finding: Finding) => void;
}

const WITHOUT_FENCED_RESPONSES = /^(3\.9|4\.0)\.0\b/;
const FORGETS_LAST_EPOCH = /^3\.[56]\./;
const COMPACTS = /cleanup\.policy":"[^"]*compact/;

export class RealChecks {
  readonly failures: FailureWatcher;
  readonly known: KnownFailures;
  readonly kraft: KRaftRules;
  readonly markers: SkippedMarkers;
  readonly offsets: OffsetsWatcher;
  /** Derive steps from the requests of groups. */
  readonly ofGroups: readonly (OffsetsWatcher | GroupWatcher | GroupRequests)[];
  /** Derive from JoinGroup requests what the waivers of known bugs need. */
  readonly ofJoins: readonly [StaticMembers, TimedOutJoins];
  readonly suspended = new Map<string, string>();
  readonly #parts: Parts;
  readonly #damage: DiskDamage;
  readonly #mayBeCompacted: (topic: string) => boolean;
  /** By broker, for its last process. */
  readonly #rules = new Map<number, BrokerRules>();
  #hasClockFault = false;
  /** Why no file was verified, or null if some were. */
  #filesSkipped: string | null = "the trial ended early";

  constructor(parts: Parts) {
    const { world, report } = parts;
    this.#parts = parts;
    this.#mayBeCompacted = compactionTest(parts.scenario);
    this.#damage = new DiskDamage(world);
    this.kraft = new KRaftRules(parts, this.#damage);
    this.known = new KnownFailures(world, parts.shadow);
    this.failures = new FailureWatcher(world, report, this.#damage, this.known);
    this.markers = new SkippedMarkers(parts.shadow, (skipped) => {
      world.observe(skipped, parts.shadow.nodes.get(skipped.broker) ?? -1);
    });
    const coordinators = coordinatorsOf(parts);
    const observe = (step: Observation & { readonly broker: number }): void =>
      world.observeStep(step, parts.shadow.nodes.get(step.broker) ?? -1);
    const groups = new GroupWatcher(coordinators, observe);
    const ofLogs = watchGroupLogs(parts, coordinators, observe);
    this.offsets = new OffsetsWatcher(coordinators, observe);
    this.ofGroups = [this.offsets, groups, ofLogs];
    const writeTimeout = parts.configOf(-1)["offsets.commit.timeout.ms"] * MILLISECOND;
    this.ofJoins = [
      new StaticMembers(coordinators.homeOf, observe),
      new TimedOutJoins(world, writeTimeout, observe),
    ];
    world.observers.on("BrokerStarting", ({ broker }, node) => {
      this.markers.started(broker);
      groups.started(broker);
      this.#started(broker, world.node(node));
    });
    world.observers.on("NodeStopping", (_, node) => {
      for (const [id, { time }] of this.#rules) if (parts.shadow.nodes.get(id) === node) time.end();
    });
    world.observers.on("FaultStarted", ({ fault }) => {
      if (!effectsOf(fault).clock) return;
      this.#hasClockFault = true;
      for (const { time } of this.#rules.values()) time.end();
    });
  }

  /** Undefined until the broker has started. */
  rulesOf(broker: number): BrokerRules | undefined {
    return this.#rules.get(broker);
  }

  #started(id: number, node: SimNode): void {
    const { world, shadow, brokers, scenario, configOf, versionOf } = this.#parts;
    const version = versionOf(id);
    const step: PropertiesRead = { kind: "PropertiesRead", broker: id, config: configOf(id) };
    world.observeStep(step, node.id);
    const syncsDirectories = !version.startsWith("2.");
    if (!syncsDirectories) this.suspended.set(...WITHOUT_DIRECTORY_SYNCS);
    const rules = new BrokerRules({
      ...{ id, node, world, shadow, ...brokers.sourcesOf(id) },
      fencesResponses: isBeforeKafka39(version)
        ? configOf(id)["feature.fetchAnswersFenced"]
        : !WITHOUT_FENCED_RESPONSES.test(version),
      seesFollowers: seesFollowers(scenario),
      writesIsrItself: !configOf(id)["feature.alterPartition"],
      syncsDirectories,
      forgetsLastEpoch: FORGETS_LAST_EPOCH.test(version),
      commitsBelowMinIsr: isOlder(version, "3.7"),
      checkIntervalMs: configOf(id)["transaction.abort.timed.out.transaction.cleanup.interval.ms"],
      mayBeCompacted: this.#mayBeCompacted,
    });
    if (this.#hasClockFault) rules.time.end();
    this.#rules.set(id, rules);
  }

  /** The reason why each check was skipped, or null if it was evaluated. */
  get coverage(): [string, string | null][] {
    return [
      ...MODEL_ONLY,
      ...this.kraft.coverage,
      ...(this.#parts.brokers.seesTransactions ? [] : WITHOUT_REPLICATED_TRANSACTIONS),
      [REPLICA_FILES_INTACT.name, this.#filesSkipped],
    ];
  }

  invariantFailed(finding: Finding): void {
    this.kraft.invariantFailed(finding);
  }

  finish(): void {
    const { world, shadow } = this.#parts;
    for (const step of awaitOpenTransactions(world, shadow.partitions)) world.observeStep(step, -1);
    this.#filesSkipped = "no running broker with an undamaged disk had any records";
    for (const partitions of this.#parts.view.topics.values()) {
      for (const partition of partitions) if (partition !== undefined) this.#verify(partition);
    }
  }

  #verify({ name, topic, partition, state, newestLeader }: PartitionView): void {
    const { world, brokers, report } = this.#parts;
    if (state === null) return;
    const replicas = brokers
      .loadedReplicas(name)
      .filter(({ node }) => node.running && !this.#damage.mayBeCorrupt(node))
      .map((replica) => ({ ...replica, isInSync: state.isr.includes(replica.broker) }));
    const { problems, batches } = verifyFiles({
      name,
      replicas,
      highWatermark: newestLeader?.highWatermark ?? 0,
      mayBeCompacted: this.#mayBeCompacted(topic),
      hasLostData: this.#damage.hasLostData(name),
    });
    if (batches > 0) this.#filesSkipped = null;
    const { name: check, description } = REPLICA_FILES_INTACT;
    for (const problem of problems) {
      report({ check, at: world.now, description, topic, partition, ...problem });
    }
  }
}

/** Internal topics and those that an application creates are not in the scenario, and may be compacted. */
function compactionTest({ topics, cluster, admin, faults }: Scenario): (topic: string) => boolean {
  const plain = topics.filter(
    (one) => !COMPACTS.test(JSON.stringify([one, cluster, admin, faults])),
  );
  return (topic) => !plain.some(({ name }) => name === topic);
}

function watchGroupLogs(
  { world, shadow, configOf, scenario, versionOf }: Parts,
  { homeOf }: Coordinators,
  emit: (step: Observation & { readonly broker: number }) => void,
): GroupRequests {
  const { observers } = world;
  const isSeen = (broker: number): boolean => seesGroups(scenario, versionOf(broker));
  const observe: typeof emit = (step) => {
    if (isSeen(step.broker)) emit(step);
  };
  const shared = { observers, configOf, observe, topicsSince: watchKnownTopics(observers) };
  const logs = new GroupLogs({
    ...shared,
    batchesOf: (broker, home) =>
      isSeen(broker) ? shadow.partition(OFFSETS_TOPIC, home).replica(broker).log.batches : null,
  });
  return new GroupRequests({ ...shared, logs, homeOf, now: () => world.now });
}

function coordinatorsOf({
  world,
  view,
  shadow,
  offsetsRetentionMinutes,
}: Parts): Coordinators & GroupCoordinators {
  let hasClockJumped = false;
  world.observers.on("FaultStarted", ({ fault }) => {
    if (effectsOf(fault).clock?.shift) hasClockJumped = true;
  });
  const replicaOf = (broker: number, home: number) =>
    shadow.partition(OFFSETS_TOPIC, home).replica(broker);
  return {
    resignedFor: watchResignations(world),
    topicId: (topic) => view.topics.get(topic)?.[0]?.topicId ?? null,
    homeOf: (group) => javaHash(group) % (view.topics.get(OFFSETS_TOPIC)?.length || 1),
    epochOf(broker, home) {
      const { state, replicas } = view.topics.get(OFFSETS_TOPIC)?.[home] ?? {};
      const own = replicas?.[broker];
      const isCurrent = own?.role === "leader" && own.leaderEpoch === state?.leaderEpoch;
      return isCurrent ? own.leaderEpoch : null;
    },
    committedBy(broker, home) {
      const { log, highWatermark } = replicaOf(broker, home);
      const batch = log.batchAt(highWatermark - 1);
      return (other) => batch !== null && replicaOf(other, home).log.has(batch);
    },
    lastWriteOf(broker, home, producerId) {
      const batch = replicaOf(broker, home).log.batches.findLast(
        (one) => one.producerId === producerId,
      );
      return (other) =>
        batch?.isControl === false && replicaOf(other, home).log.has(batch)
          ? batch.baseOffset
          : null;
    },
    // Half of the retention leaves room for clocks that run fast.
    mayHaveExpired: () =>
      hasClockJumped || world.now >= (offsetsRetentionMinutes * 60 * SECOND) / 2,
  };
}
