/**
 * Bugs that stall a partition until the controller sends its state again: leftovers of a deleted
 * topic, canceled reassignments, and lost ZooKeeper responses.
 */

import type { LateStopReplica } from "../../model/kafka/controller/steps.ts";
import type {
  BecameFollower,
  BecameLeader,
  FirstElectionFailed,
  IsrProposed,
  KafkaObservation,
  LeaderTakenForDead,
  LogLoaded,
  LogTruncated,
  ReassignmentCompleted,
  ReassignmentStarted,
  StrayReplica,
} from "../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import { type ExtendStall, watchBlockedTransactions } from "./blocked-transactions.ts";
import { LACKS, STALLED } from "./groups-of-checks.ts";
import type { Cause, Extent, Waiver, WaiverRegistry } from "./registry.ts";
import type { WaiverId } from "./table.ts";

type Kafka<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;
type ClientState = Extract<ZooKeeperObservation, { kind: "ZkClientState" }>;

export function watchStalledPartitions(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  new IdleReplicas(observers, shadow, registry);
  watchLeaderless(observers, shadow, registry);
  watchRollbacks(observers, shadow, registry);
  watchDeletions(observers, shadow, registry);
  new LostResponses(observers, shadow, registry);
}

/**
 * A topic that is queued for deletion gets no new leader, and each UpdateMetadata request makes a
 * remaining leader reject the new replicas.
 */
function watchDeletions(
  observers: Observers,
  { view }: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const open = new Map<string, Waiver>();
  observers.on<Kafka<"TopicDeletionIneligible">>("TopicDeletionIneligible", (o, _node, at) => {
    if (o.reason !== "reassignment") return;
    const because = `the deletion of ${o.topic} has been waiting for a reassignment since ${time(at)}`;
    const isReached = (partition: PartitionShadow | null) =>
      (partition === null || partition.topic === o.topic) &&
      view.deletions.has(o.topic) &&
      (view.topics.get(o.topic) ?? []).some(({ assignment }) => assignment?.addingReplicas.length);
    open.get(o.topic)?.close(at);
    open.set(o.topic, registry.open("deleted-during-reassignment", { at, because, isReached }));
  });
  view.onAssigned(({ topic, assignment }, _before, { at }) => {
    if (assignment === null) open.get(topic)?.close(at);
  });
}

interface OfReplica {
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

/** The state of one replica. */
interface Role {
  /** The open waiver, which ends when the broker is given its role again. */
  idleWaiver: Waiver | null;
  /** The highest log start offset that it has had. */
  start: number;
  /** The log end offset at which the log last lost all its leader epochs, or -1. */
  withoutEpochsAt: number;
  /** The log start offset with which the log was last loaded. */
  loadedStart: number;
  /** When it was last given a role, or -1. */
  taken: Micros;
}

/** Replicas that do nothing until they are given their role again. */
class IdleReplicas {
  readonly #shadow: KafkaShadow;
  readonly #registry: WaiverRegistry;
  readonly #roles = new Map<PartitionShadow, Map<number, Role>>();
  /** When each topic was last deleted. */
  readonly #deletions = new Map<string, Micros>();

  constructor(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry) {
    this.#shadow = shadow;
    this.#registry = registry;
    this.#watchFormerTopics(observers);
    observers.on<Kafka<"LogStartMoved">>("LogStartMoved", (o) => {
      const role = this.#role(o);
      role.start = Math.max(role.start, o.logStartOffset);
    });
    // The last epoch of a log without records starts at its end, and is dropped on load or on truncation.
    observers.on<LogLoaded>("LogLoaded", (o, _node, at) => {
      const role = this.#role(o);
      if (o.logStartOffset < role.start) this.#startWentBack(o, role.start, at);
      role.loadedStart = o.logStartOffset;
      role.withoutEpochsAt = role.start >= o.logEndOffset ? o.logEndOffset : -1;
    });
    observers.on<LogTruncated>("LogTruncated", (o) => {
      const role = this.#role(o);
      role.withoutEpochsAt = o.reason === "divergence" && role.start >= o.to ? o.to : -1;
    });
    observers.on<Kafka<"FollowerFailed">>("FollowerFailed", (o, _node, at) => {
      if (o.reason === "append") this.#failed(o, at);
    });
    const reported = (o: BecameFollower | BecameLeader, _node: number, at: Micros) => {
      const role = this.#role(o);
      role.idleWaiver?.close(at);
      role.idleWaiver = null;
      role.taken = at;
    };
    observers.on<BecameFollower>("BecameFollower", reported);
    observers.on<BecameLeader>("BecameLeader", reported);
    // A restarted broker is sent the state of all its partitions.
    observers.on<Kafka<"BrokerStarting">>("BrokerStarting", ({ broker }, _node, at) => {
      for (const roles of this.#roles.values()) roles.get(broker)?.idleWaiver?.close(at);
    });
  }

  /** Leftovers of a deleted topic that affect the recreated one [C-28]. */
  #watchFormerTopics(observers: Observers): void {
    this.#shadow.view.onAssigned(({ topic, partition, assignment }, _before, { at }) => {
      if (assignment === null) this.#deletions.set(topic, at);
      // A broker that is no longer a replica holds nothing up.
      const roles = this.#roles.get(this.#shadow.partition(topic, partition)) ?? [];
      for (const [broker, { idleWaiver }] of roles) {
        if (assignment?.replicas.includes(broker) === false) idleWaiver?.close(at);
      }
    });
    observers.onStep<LateStopReplica>("LateStopReplica", (o, _node, at) => this.#stopped(o, at));
    observers.on<StrayReplica>("StrayReplica", (o, _node, at) => {
      const because =
        `broker ${o.broker} still has ${nameOf(o)} from a deleted topic of the same name, and ` +
        `rejected the new replica at ${time(at)} because the topic IDs differ`;
      this.#open("replica-left-behind", o, { at, because });
    });
    observers.on<LeaderTakenForDead>("LeaderTakenForDead", (o, _node, at) => {
      const because =
        `broker ${o.leader} was missing from the live brokers known to broker ${o.broker}, so at ` +
        `${time(at)} broker ${o.broker} ignored the request to follow it for ${nameOf(o)}`;
      this.#open("live-leader-taken-for-dead", o, { at, because });
    });
    observers.on<Kafka<"TopicSetBack">>("TopicSetBack", (o, _node, at) => {
      const because =
        `broker ${o.broker} applied a delayed UpdateMetadata request for the deleted topic ${o.topic} at ${time(at)}, ` +
        "and no longer serves the recreated topic";
      this.#open("topic-set-back", o, { at, because });
    });
  }

  #role({ broker, topic, partition: index }: OfReplica): Role {
    const partition = this.#shadow.partition(topic, index);
    let roles = this.#roles.get(partition);
    if (roles === undefined) {
      roles = new Map();
      this.#roles.set(partition, roles);
    }
    let role = roles.get(broker);
    if (role === undefined) {
      role = {
        idleWaiver: null,
        start: 0,
        withoutEpochsAt: -1,
        loadedStart: Number.POSITIVE_INFINITY,
        taken: -1,
      };
      roles.set(broker, role);
    }
    return role;
  }

  #open(id: WaiverId, o: OfReplica, fact: Cause & Pick<Extent, "isUnconfirmedForm">): void {
    const role = this.#role(o);
    role.idleWaiver?.close(fact.at);
    const partition = this.#shadow.partition(o.topic, o.partition);
    role.idleWaiver = this.#registry.open(id, { ...fact, partition, checks: STALLED });
  }

  /**
   * Deleted records are back, but their leader epochs are not [LOG-32, EPO-4]. A follower whose log
   * diverges among them does not notice, and appends the leader's next batch to its own.
   */
  #startWentBack(o: LogLoaded, start: number, at: Micros): void {
    const partition = this.#shadow.partition(o.topic, o.partition);
    const because =
      `a restart at ${time(at)} moved the log start offset of ${partition.name} on broker ${o.broker} back ` +
      `from ${start} to ${o.logStartOffset}, without the leader epochs in between`;
    const offsets = { from: o.logStartOffset, to: start + 1 };
    this.#registry.open("log-start-forgotten", {
      at,
      because,
      partition,
      ...offsets,
      checks: ["EpochCache"],
      untilInSync: true,
    });
    // The files of in-sync replicas may differ there until those records are deleted again.
    const isReached = () => partition.replicas.some((one) => one && one.logStartOffset < start);
    const files = {
      from: o.logStartOffset,
      to: start,
      checks: ["ReplicaFilesIntact"] as const,
      isReached,
    };
    this.#registry.open("log-start-forgotten", { at, because, partition, ...files });
  }

  #stopped(o: LateStopReplica, at: Micros): void {
    const partition = this.#shadow.partition(o.topic, o.partition);
    const deletedAt = this.#deletions.get(o.topic);
    if (deletedAt === undefined || this.#role(o).taken < deletedAt) return;
    const isFenced = o.leaderEpoch >= 0 && o.leaderEpoch < partition.replica(o.broker).leaderEpoch;
    if (isFenced || !partition.assigned?.includes(o.broker)) return;
    const because =
      `${o.topic} was deleted and recreated; a delayed StopReplica request reached broker ` +
      `${o.broker} at ${time(at)} and ${o.deletes ? "deleted" : "stopped"} its new replica of ${nameOf(o)}`;
    this.#open("late-stop", o, { at, because });
    if (!o.deletes) return;
    const lost = { partition, to: partition.replica(o.broker).log.end, untilInSync: true };
    this.#registry.open("late-stop", { at, because, ...lost, checks: LACKS });
  }

  /**
   * A follower stops fetching because it or its leader lost the leader epochs of deleted records
   * [LOG-32, EPO-4].
   */
  #failed(o: Kafka<"FollowerFailed">, at: Micros): void {
    const partition = this.#shadow.partition(o.topic, o.partition);
    const leader = partition.newestLeader;
    if (leader === null) return;
    const position = partition.replica(o.broker).log.end;
    if (position > 0 && this.#role(o).withoutEpochsAt === position) {
      const because =
        `broker ${o.broker} had deleted all its records of ${partition.name} and lost their leader epochs, so it could ` +
        `not detect that its log, which ends at ${position}, had diverged; it stopped fetching at ${time(at)}`;
      this.#open("log-start-forgotten", o, { at, because, isUnconfirmedForm: true });
      return;
    }
    const { start, loadedStart } = this.#role({ ...o, broker: leader.broker });
    if (position <= Math.max(loadedStart, leader.logStartOffset) || position >= start) return;
    const because =
      `a restart moved the log start offset of ${partition.name} on broker ${leader.broker} back from ${start} to ` +
      `${leader.logStartOffset}, without the leader epochs in between, so broker ` +
      `${o.broker} could not detect that its log, which ends at ${position}, had diverged; it stopped fetching at ${time(at)}`;
    this.#open("log-start-forgotten", o, { at, because });
  }
}

function nameOf({ topic, partition }: OfReplica): string {
  return `${topic}-${partition}`;
}

/** Calls `listener` when a node's connection to ZooKeeper breaks. */
function onDisconnected(observers: Observers, listener: (node: number, at: Micros) => void): void {
  observers.on<ClientState>("ZkClientState", ({ state }, node, at) => {
    if (state === "disconnected") listener(node, at);
  });
  observers.onStep("ZooKeeperConnectionLost", (_o, node, at) => listener(node, at));
}

/** Partitions that have no leader, or whose leader was never announced. */
function watchLeaderless(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** These end with the next state write, or when the leader is told. */
  const first = new Map<PartitionShadow, Waiver>();
  /** These end when one of the target replicas is in the ISR, or a later target is elected. */
  const leaderless = new Map<PartitionShadow, { waiver: Waiver; target: readonly number[] }>();
  /** Nodes that have lost their connection to ZooKeeper since they were last elected controller. */
  const disconnected = new Set<number>();
  observers.on("ControllerElected", (_o, node) => void disconnected.delete(node));
  onDisconnected(observers, (node) => disconnected.add(node));
  observers.on<FirstElectionFailed>("FirstElectionFailed", (o, node, at) => {
    if (!disconnected.has(node)) return;
    const partition = shadow.partition(o.topic, o.partition);
    const because =
      `the controller wrote the first state of ${partition.name} and lost its connection to ZooKeeper; at ` +
      `${time(at)} its retry found the znode already there, so it never announced the leader`;
    first.set(partition, registry.open("first-state-unanswered", { at, because, partition }));
  });
  observers.on<ReassignmentStarted>("ReassignmentStarted", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    const isr = partition.state?.isr ?? [];
    if (!o.replaces || isr.some((id) => o.replicas.includes(id))) return;
    const because =
      `a reassignment of ${partition.name} was canceled or replaced at ${time(at)}, when the ISR held only ` +
      `the replicas [${isr.join(", ")}] that this removed; none of the remaining replicas ` +
      `[${o.replicas.join(", ")}] can be elected`;
    const waiver = registry.open("nobody-left-to-elect", { at, because, partition });
    leaderless.set(partition, { waiver, target: o.replicas });
  });
  shadow.onStateWritten((partition, { state, at }) => {
    if (state.version > 0) first.get(partition)?.close(at);
    const { waiver, target } = leaderless.get(partition) ?? {};
    const hasLeader = partition.assigned?.includes(state.leader) === true;
    if (hasLeader || state.isr.some((id) => target?.includes(id))) waiver?.close(at);
  });
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    first.get(shadow.partition(o.topic, o.partition))?.close(at);
  });
}

/**
 * The controller waits for a replica that is both added and removed, but never counts it as caught
 * up [QCT-40].
 */
function watchRollbacks(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry): void {
  const endless = new Map<PartitionShadow, Waiver>();
  observers.on<ReassignmentStarted>("ReassignmentStarted", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    endless.get(partition)?.close(at);
    const both = o.addingReplicas.filter((id) => o.removingReplicas.includes(id));
    if (both.length === 0) return;
    const because =
      `the reassignment of ${partition.name} was rolled back to [${o.replicas.join(", ")}] at ${time(at)}; ` +
      `broker ${both.join(", ")} is now both added and removed, so it cannot complete and has to be canceled`;
    endless.set(partition, registry.open("endless-rollback", { at, because, partition }));
  });
  observers.on<ReassignmentCompleted>("ReassignmentCompleted", (o, _node, at) => {
    endless.get(shadow.partition(o.topic, o.partition))?.close(at);
  });
}

/** A leader's pending ISR update, and the waiver for a lost response. */
interface Proposed {
  pending: { readonly proposal: IsrProposed; readonly at: Micros } | null;
  lostResponse: Waiver | null;
}

/**
 * The response to an ISR write is lost, and the retry fails on the version that the write bumped
 * [ZK-2, ISR-6].
 */
class LostResponses {
  readonly #registry: WaiverRegistry;
  readonly #extend: ExtendStall;
  readonly #proposed = new Map<PartitionShadow, Proposed>();
  /** The controller's node, when its ZooKeeper connection last broke, and when it was elected. */
  #controller = -1;
  #brokenAt = -1;
  #electedAt = -1;

  constructor(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry) {
    this.#registry = registry;
    this.#extend = watchBlockedTransactions(observers, shadow, registry);
    observers.on<IsrProposed>("IsrProposed", (proposal, _node, at) => {
      const partition = shadow.partition(proposal.topic, proposal.partition);
      // A stale leader's proposal cannot succeed, and must not hide that of the current leader.
      if (proposal.leaderEpoch < (partition.state?.leaderEpoch ?? 0)) return;
      const lostResponse = this.#proposed.get(partition)?.lostResponse ?? null;
      this.#proposed.set(partition, { pending: { proposal, at }, lostResponse });
    });
    observers.on<Kafka<"IsrCommitted">>("IsrCommitted", (o, _node, at) => {
      const known = this.#proposed.get(shadow.partition(o.topic, o.partition));
      if (known === undefined) return;
      known.pending = null;
      known.lostResponse?.close(at);
    });
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const waiver = this.#proposed.get(partition)?.lostResponse;
      const { addingReplicas = [], removingReplicas = [] } = partition.view.assignment ?? {};
      // A new epoch frees the leader, but does not make the controller check a reassignment.
      if (addingReplicas.length + removingReplicas.length > 0) return;
      if (o.leaderEpoch > (waiver?.extent.epochs ?? 0)) waiver?.close(at);
    });
    observers.on<Kafka<"ControllerElected">>("ControllerElected", (_o, node, at) => {
      this.#controller = node;
      this.#brokenAt = -1;
      this.#electedAt = at;
      for (const [partition, known] of this.#proposed) this.#settled(partition, known, at);
    });
    onDisconnected(observers, (node, at) => {
      if (node !== this.#controller) return;
      this.#brokenAt = at;
      for (const [partition, known] of this.#proposed) this.#lost(partition, known, at);
    });
    shadow.onStateWritten((partition, { at }) => {
      const known = this.#proposed.get(partition);
      if (known === undefined) return;
      this.#settled(partition, known, at);
      this.#lost(partition, known, at);
    });
  }

  /**
   * The leader ignores any state for its current epoch [CTL-36]. This controller does not check
   * again whether a reassignment is complete, but the next one does [CTL-83].
   */
  #settled(partition: PartitionShadow, { lostResponse }: Proposed, at: Micros): void {
    if (lostResponse === null || this.#electedAt <= lostResponse.extent.at) return;
    const { epochs = 0 } = lostResponse.extent;
    if ((partition.state?.leaderEpoch ?? 0) > epochs) lostResponse.close(at);
  }

  #lost(partition: PartitionShadow, known: Proposed, at: Micros): void {
    const { state } = partition;
    const { pending } = known;
    if (state === null || pending === null || this.#brokenAt < pending.at) return;
    const { proposal } = pending;
    if (state.version !== proposal.partitionEpoch + 1) return;
    if (state.isr.join() !== proposal.proposed.join()) return;
    const because =
      `the ISR [${state.isr.join(", ")}] that broker ${proposal.broker} proposed was written, but the ` +
      `controller's connection to ZooKeeper broke at ${time(this.#brokenAt)} before the leader was told, ` +
      `so the leader of ${partition.name} waits for its next epoch`;
    known.lostResponse?.close(at);
    const epochs = proposal.leaderEpoch;
    known.lostResponse = this.#registry.open("isr-write-unanswered", {
      ...{ at, because, partition, epochs, checks: STALLED },
    });
    this.#extend(known.lostResponse, proposal);
  }
}
