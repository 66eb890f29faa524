/**
 * Facts after which a partition stands still until somebody is told anew: what a deleted topic leaves to the
 * new one of its name, a reassignment that was cancelled, answers of ZooKeeper that were lost.
 */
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
  ReplicaStopped,
  StrayReplica,
} from "../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost } from "../invariants/partition-ghost.ts";
import type { Ledger, Waiver } from "./ledger.ts";
import type { WaiverId } from "./table.ts";

type Kafka<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;
type ClientState = Extract<ZooKeeperObservation, { kind: "ZkClientState" }>;

export function watchStalledPartitions(
  observers: Observers,
  ghost: KafkaGhost,
  ledger: Ledger,
): void {
  new Untold(observers, ghost, ledger);
  watchLeaderless(observers, ghost, ledger);
  watchRollbacks(observers, ghost, ledger);
  watchDeletions(observers, ghost, ledger);
  new LostAnswers(observers, ghost, ledger);
}

/** Each UpdateMetadata of a topic that is queued for deletion makes its leader refuse the new replicas. */
function watchDeletions(observers: Observers, { view }: KafkaGhost, ledger: Ledger): void {
  observers.on<Kafka<"TopicDeletionIneligible">>("TopicDeletionIneligible", (o, _node, at) => {
    if (o.reason !== "reassignment") return;
    const because = `the deletion of ${o.topic} has waited for a reassignment since ${time(at)}`;
    const isReached = () =>
      view.deletions.has(o.topic) &&
      (view.topics.get(o.topic) ?? []).some(({ assignment }) => assignment?.addingReplicas.length);
    ledger.open("deleted-during-reassignment", { at, because, isReached });
  });
}

interface OfReplica {
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

/** What one broker knows of a partition. */
interface Role {
  /** Ends when the broker takes the partition on anew. */
  unreported: Waiver | null;
  /** The highest log start that it has had. */
  start: number;
  /** The log end offset at which the log last lost all its leader epochs, or -1. */
  withoutEpochsAt: number;
  /** The log start offset with which the log was last loaded. */
  loadedStart: number;
  /** When it took the partition on; -1: it has not. */
  taken: Micros;
}

/** Replicas that do nothing until somebody tells them their role anew. */
class Untold {
  readonly #ghost: KafkaGhost;
  readonly #ledger: Ledger;
  readonly #roles = new Map<PartitionGhost, Map<number, Role>>();
  readonly #deletions = new Map<string, { readonly running: boolean; readonly at: Micros }>();

  constructor(observers: Observers, ghost: KafkaGhost, ledger: Ledger) {
    this.#ghost = ghost;
    this.#ledger = ledger;
    this.#watchFormerTopics(observers);
    observers.on<Kafka<"LogStartMoved">>("LogStartMoved", (o) => {
      const role = this.#role(o);
      role.start = Math.max(role.start, o.logStartOffset);
    });
    // The last epoch of a log without records starts at its end, and is dropped on load or on truncation.
    observers.on<LogLoaded>("LogLoaded", (o) => {
      const role = this.#role(o);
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
      role.unreported?.close(at);
      role.unreported = null;
      role.taken = at;
    };
    observers.on<BecameFollower>("BecameFollower", reported);
    observers.on<BecameLeader>("BecameLeader", reported);
    // A process that starts is told of everything.
    observers.on<Kafka<"BrokerStarting">>("BrokerStarting", ({ broker }, _node, at) => {
      for (const roles of this.#roles.values()) roles.get(broker)?.unreported?.close(at);
    });
  }

  /** What a deleted topic leaves to the new one of its name [C-28]. */
  #watchFormerTopics(observers: Observers): void {
    observers.on<Kafka<"TopicDeletionStarted">>("TopicDeletionStarted", ({ topic }, _node, at) => {
      this.#deletions.set(topic, { running: true, at });
    });
    observers.on<Kafka<"TopicDeleted">>("TopicDeleted", ({ topic }, _node, at) => {
      this.#deletions.set(topic, { running: false, at });
    });
    observers.on<ReplicaStopped>("ReplicaStopped", (o, _node, at) => this.#stopped(o, at));
    observers.on<StrayReplica>("StrayReplica", (o, _node, at) => {
      const because =
        `broker ${o.broker} still holds ${nameOf(o)} of a deleted topic of that name, because no ` +
        `StopReplica ever reached it, and refuses the new one since ${time(at)}: topic ids differ`;
      this.#open("replica-left-behind", o, { at, because });
    });
    observers.on<LeaderTakenForDead>("LeaderTakenForDead", (o, _node, at) => {
      const because =
        `an UpdateMetadata that came late took broker ${o.leader} out of the live ones that broker ${o.broker} ` +
        `knows; told at ${time(at)} that it leads ${nameOf(o)}, broker ${o.broker} changed nothing`;
      this.#open("live-leader-taken-for-dead", o, { at, because });
    });
    observers.on<Kafka<"TopicSetBack">>("TopicSetBack", (o, _node, at) => {
      const because =
        `an UpdateMetadata of the deleted topic ${o.topic} came late, and since ${time(at)} broker ${o.broker} does ` +
        "not know the new one: it refuses to serve it";
      this.#open("topic-set-back", o, { at, because });
    });
  }

  #role({ broker, topic, partition: index }: OfReplica): Role {
    const partition = this.#ghost.partition(topic, index);
    let roles = this.#roles.get(partition);
    if (roles === undefined) {
      roles = new Map();
      this.#roles.set(partition, roles);
    }
    let role = roles.get(broker);
    if (role === undefined) {
      role = {
        unreported: null,
        start: 0,
        withoutEpochsAt: -1,
        loadedStart: Number.POSITIVE_INFINITY,
        taken: -1,
      };
      roles.set(broker, role);
    }
    return role;
  }

  #open(id: WaiverId, o: OfReplica, fact: { readonly at: Micros; readonly because: string }): void {
    const role = this.#role(o);
    role.unreported?.close(fact.at);
    const partition = this.#ghost.partition(o.topic, o.partition);
    role.unreported = this.#ledger.open(id, { ...fact, partition });
  }

  #stopped(o: ReplicaStopped, at: Micros): void {
    const role = this.#role(o);
    const deletion = this.#deletions.get(o.topic);
    const since = role.taken;
    role.taken = -1;
    if (deletion === undefined || deletion.running || since < deletion.at) return;
    if (!this.#ghost.partition(o.topic, o.partition).assigned?.includes(o.broker)) return;
    const because =
      `${o.topic} was deleted and created anew; a StopReplica of the deleted topic reached broker ` +
      `${o.broker} at ${time(at)} only, and stopped its new replica of ${nameOf(o)}, which waits for ` +
      "the next LeaderAndIsr";
    this.#open("late-stop", o, { at, because });
  }

  /** A leader or its follower that forgot how much of its log is deleted [LOG-32, EPO-4]. */
  #failed(o: Kafka<"FollowerFailed">, at: Micros): void {
    const partition = this.#ghost.partition(o.topic, o.partition);
    const leader = partition.newestLeader;
    if (leader === null) return;
    const position = partition.replica(o.broker).log.end;
    if (position > 0 && this.#role(o).withoutEpochsAt === position) {
      const because =
        `all records of ${partition.name} on broker ${o.broker} had been deleted, and its leader epochs with them, ` +
        `so nothing told it that its log, which ends at ${position}, is another one: it gave the partition up at ${time(at)}`;
      this.#open("log-start-forgotten", o, { at, because });
      return;
    }
    const { start, loadedStart } = this.#role({ ...o, broker: leader.broker });
    if (position <= Math.max(loadedStart, leader.logStartOffset) || position >= start) return;
    const because =
      `the log of ${partition.name} on broker ${leader.broker} had begun at ${start}, and begins at ` +
      `${leader.logStartOffset} since a restart; the leader epochs up to ${start} are gone, so nothing told broker ` +
      `${o.broker} that its log, which ends at ${position}, is another one: it gave the partition up at ${time(at)}`;
    this.#open("log-start-forgotten", o, { at, because });
  }
}

function nameOf({ topic, partition }: OfReplica): string {
  return `${topic}-${partition}`;
}

/** Nobody leads, or nobody was told who does. */
function watchLeaderless(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  /** Ends with the next state. */
  const first = new Map<PartitionGhost, Waiver>();
  /** Ends with a state in which somebody of these may lead. */
  const nobody = new Map<PartitionGhost, { waiver: Waiver; target: readonly number[] }>();
  /** Nodes that have lost their connection to ZooKeeper since they were last elected controller. */
  const disconnected = new Set<number>();
  observers.on("ControllerElected", (_o, node) => void disconnected.delete(node));
  observers.on<ClientState>("ZkClientState", ({ state }, node) => {
    if (state === "disconnected") disconnected.add(node);
  });
  observers.on<FirstElectionFailed>("FirstElectionFailed", (o, node, at) => {
    if (!disconnected.has(node)) return;
    const partition = ghost.partition(o.topic, o.partition);
    const because =
      `the controller wrote the first state of ${partition.name}, lost the answer, and took the node that it ` +
      `then found for somebody else's at ${time(at)}; nobody was told of the leader`;
    first.set(partition, ledger.open("first-state-unanswered", { at, because, partition }));
  });
  observers.on<ReassignmentStarted>("ReassignmentStarted", (o, _node, at) => {
    const partition = ghost.partition(o.topic, o.partition);
    const isr = partition.state?.isr ?? [];
    if (!o.replaces || isr.some((id) => o.replicas.includes(id))) return;
    const because =
      `a running reassignment of ${partition.name} was cancelled or replaced at ${time(at)} when only ` +
      `[${isr.join(", ")}], which it took down, was in the ISR; none of the replicas ` +
      `[${o.replicas.join(", ")}] may be elected`;
    const waiver = ledger.open("nobody-left-to-elect", { at, because, partition });
    nobody.set(partition, { waiver, target: o.replicas });
  });
  ghost.onStateWritten((partition, { state, at }) => {
    if (state.version > 0) first.get(partition)?.close(at);
    const { waiver, target } = nobody.get(partition) ?? {};
    if (state.isr.some((id) => target?.includes(id))) waiver?.close(at);
  });
}

/** A replica that is added and removed at once is waited for, and never counts [QCT-40]. */
function watchRollbacks(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  const endless = new Map<PartitionGhost, Waiver>();
  observers.on<ReassignmentStarted>("ReassignmentStarted", (o, _node, at) => {
    const partition = ghost.partition(o.topic, o.partition);
    endless.get(partition)?.close(at);
    const both = o.addingReplicas.filter((id) => o.removingReplicas.includes(id));
    if (both.length === 0) return;
    const because =
      `the reassignment of ${partition.name} was taken back at ${time(at)} by naming [${o.replicas.join(", ")}], ` +
      `and broker ${both.join(", ")} is added and removed at once: that ends only when it is cancelled`;
    endless.set(partition, ledger.open("endless-rollback", { at, because, partition }));
  });
  observers.on<ReassignmentCompleted>("ReassignmentCompleted", (o, _node, at) => {
    endless.get(ghost.partition(o.topic, o.partition))?.close(at);
  });
}

/** An ISR change that the leader has no answer to, and the waiver for an answer that was lost. */
interface Proposed {
  pending: { readonly proposal: IsrProposed; readonly at: Micros } | null;
  unanswered: Waiver | null;
}

/** The answer to a write of the ISR is lost, and sent again it fails [ZK-2, ISR-6]. */
class LostAnswers {
  readonly #ledger: Ledger;
  readonly #proposed = new Map<PartitionGhost, Proposed>();
  /** Node of the controller, when its connection to ZooKeeper broke last, and when it was elected. */
  #controller = -1;
  #brokenAt = -1;
  #electedAt = -1;

  constructor(observers: Observers, ghost: KafkaGhost, ledger: Ledger) {
    this.#ledger = ledger;
    observers.on<IsrProposed>("IsrProposed", (proposal, _node, at) => {
      const partition = ghost.partition(proposal.topic, proposal.partition);
      const unanswered = this.#proposed.get(partition)?.unanswered ?? null;
      this.#proposed.set(partition, { pending: { proposal, at }, unanswered });
    });
    observers.on<Kafka<"IsrCommitted">>("IsrCommitted", (o, _node, at) => {
      const known = this.#proposed.get(ghost.partition(o.topic, o.partition));
      if (known === undefined) return;
      known.pending = null;
      known.unanswered?.close(at);
    });
    observers.on<Kafka<"ControllerElected">>("ControllerElected", (_o, node, at) => {
      this.#controller = node;
      this.#brokenAt = -1;
      this.#electedAt = at;
      for (const [partition, known] of this.#proposed) this.#settled(partition, known, at);
    });
    observers.on<ClientState>("ZkClientState", ({ state }, node, at) => {
      if (state !== "disconnected" || node !== this.#controller) return;
      this.#brokenAt = at;
      for (const [partition, known] of this.#proposed) this.#lost(partition, known, at);
    });
    ghost.onStateWritten((partition, { at }) => {
      const known = this.#proposed.get(partition);
      if (known === undefined) return;
      this.#settled(partition, known, at);
      this.#lost(partition, known, at);
    });
  }

  /**
   * The leader ignores what it is told of its own epoch, by whomever [CTL-36]; the controller does not look
   * again whether a reassignment is complete, but the next one does [CTL-83].
   */
  #settled(partition: PartitionGhost, { unanswered }: Proposed, at: Micros): void {
    if (unanswered === null || this.#electedAt <= unanswered.extent.at) return;
    const { epochs = 0 } = unanswered.extent;
    if ((partition.state?.leaderEpoch ?? 0) > epochs) unanswered.close(at);
  }

  #lost(partition: PartitionGhost, known: Proposed, at: Micros): void {
    const { state } = partition;
    const { pending } = known;
    if (state === null || pending === null || this.#brokenAt < pending.at) return;
    const { proposal } = pending;
    if (state.version !== proposal.partitionEpoch + 1) return;
    if (state.isr.join() !== proposal.proposed.join()) return;
    const because =
      `the ISR [${state.isr.join(", ")}] that broker ${proposal.broker} asked for was written; its ` +
      `controller's connection to ZooKeeper broke at ${time(this.#brokenAt)}, the write was sent again and failed, ` +
      `and the leader of ${partition.name} waits for its next epoch`;
    known.unanswered?.close(at);
    const epochs = proposal.leaderEpoch;
    known.unanswered = this.#ledger.open("isr-write-unanswered", {
      ...{ at, because, partition, epochs },
    });
  }
}
