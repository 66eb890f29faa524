/**
 * Liveness after healing: what must have happened by now, and the named reason why it has not.
 *
 * Judged on the view of the cluster and the outcome of the clients' sends. `pending()` names the first
 * thing that is missing.
 */
import type { GroupAccount } from "../checks/group-accounts.ts";
import type { TopicPartition } from "../model/clients/api.ts";
import type { ReplicaAssignment } from "../model/kafka/zookeeper/znodes.ts";
import { isInternal } from "../model/protocol/internal-topics.ts";
import type { ClusterView, PartitionView } from "../observe/state/cluster-view.ts";
import { type Micros, SECOND, type SimNode } from "../sim/index.ts";
import type { HistoryRecorder } from "../workloads/history-recorder.ts";

/** What has not happened yet, and of which partition, if it is about one. */
export interface Pending {
  readonly reason: string;
  readonly topic?: string;
  readonly partition?: number;
}

/** Groups of machines that use the cluster. */
const USERS = ["client", "application", "load", "service"];

/** Default of `max.block.ms`, and a little for the next one to begin. */
const SEND_BLOCKS_FOR = 61 * SECOND;

/** What is expected of groups, and what became of their records. */
interface GroupLiveness {
  /** Times that a member did a record again. */
  readonly again: number;
  pending(): Pending | null;
  /** How long the groups that rebalance now may wait for a member. */
  readonly rebalancesFor: Micros;
  settle(): void;
  readerOf(group: string, place: TopicPartition): string | null;
  outcome(): { readonly groups?: readonly GroupAccount[] };
}

export class Liveness {
  readonly #view: ClusterView;
  readonly #nodes: readonly SimNode[];
  readonly #recorder: HistoryRecorder;
  /** What the operator is at, in words; filled by its process. */
  readonly operations = new Set<string>();
  /** Consumer groups, which settle after everything else; null without any. */
  groups: GroupLiveness | null = null;
  /** Topics that were deleted and not created again. */
  readonly #gone = new Set<string>();

  /** `nodes`: of all machines, those that are not clients must run, and brokers be registered. */
  constructor(nodes: readonly SimNode[], view: ClusterView, recorder: HistoryRecorder) {
    this.#nodes = nodes;
    this.#view = view;
    this.#recorder = recorder;
    view.onAssigned(({ topic }) => {
      if (view.topics.has(topic)) this.#gone.delete(topic);
      else this.#gone.add(topic);
    });
  }

  /** Partitions of all topics of applications that exist now, in order of creation. */
  partitions(): { topic: string; partition: number }[] {
    const all = [...this.#view.topics.values()].flat();
    return all
      .filter(({ topic }) => !isInternal(topic))
      .map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * Where reading must get to: 0 if the newest leader has nothing that could be read. That is the log
   * end, not the high watermark: a new leader's lags behind what was acknowledged, until its followers
   * have fetched from it [REP-66].
   */
  readableEnd(topic: string, partition: number): number {
    const leader = this.#view.partition(topic, partition).newestLeader;
    return leader === null || leader.logStartOffset >= leader.logEndOffset
      ? 0
      : leader.logEndOffset;
  }

  /**
   * How long clients may wait because a topic is gone; nothing that the cluster does ends that sooner.
   * Sends to it wait behind one another, each for `max.block.ms` [PRD-1]; and who read it commits again
   * and again before it joins its group anew [GRP-80].
   */
  get blockedFor(): Micros {
    if (this.#gone.size === 0) return 0;
    return Math.max(this.#recorder.pending * SEND_BLOCKS_FOR, this.groups?.rebalancesFor ?? 0);
  }

  /** Until when clocks that were set back hold up what controllers and brokers do [K-10]. */
  get heldUpUntil(): Micros {
    return this.#view.quorum.clocksCaughtUpAt;
  }

  /** The first reason why the cluster has not converged, or null. */
  pending(): Pending | null {
    const reason = unreadyServer(this.#nodes, this.#view) ?? this.#idleController();
    if (reason !== null) return { reason };
    return this.#pendingPartitions() ?? this.#pendingClients() ?? this.groups?.pending() ?? null;
  }

  #idleController(): string | null {
    const { controller, activeController } = this.#view;
    if (activeController !== null) return null;
    return `b${controller} is elected controller, and does not act as one`;
  }

  #pendingPartitions(): Pending | null {
    for (const topic of this.#view.deletions) {
      return { reason: `the deletion of ${topic} is not complete`, topic };
    }
    for (const partitions of this.#view.topics.values()) {
      for (const view of partitions) {
        const reason = pendingPartition(view);
        if (reason !== null) return { reason, topic: view.topic, partition: view.partition };
      }
    }
    return null;
  }

  #pendingClients(): Pending | null {
    for (const operation of this.operations) return { reason: `not done: ${operation}` };
    const { pending } = this.#recorder;
    return pending > 0 ? { reason: `${pending} sends without an outcome` } : null;
  }
}

/** The reason why the servers are not ready for clients, or null if they are. */
export function unreadyServer(nodes: readonly SimNode[], view: ClusterView): string | null {
  for (const node of nodes) {
    if (!USERS.includes(node.group) && !node.running) return `${node.name} does not run`;
  }
  const isKRaft = nodes.some((node) => (node.also ?? node).group === "controller");
  if (isKRaft && view.quorum.leader === null) return "no controller leads the quorum";
  if (!isKRaft && view.ensemble.leader === null) return "ZooKeeper has no serving leader";
  for (const { group, name } of nodes) {
    if (group === "broker" && !view.liveBrokers.has(Number(name.slice(1)))) {
      return isKRaft ? `${name} is fenced` : `${name} is not registered`;
    }
  }
  return (isKRaft ? view.activeController : view.controller) === null ? "no controller" : null;
}

function pendingPartition(partition: PartitionView): string | null {
  const { name, state, assignment, newestLeader } = partition;
  if (state === null) return `${name} has no leader yet`;
  const { leader, isr } = state;
  const { replicas, addingReplicas, removingReplicas } = assignment as ReplicaAssignment;
  if (leader === -1) return `${name} has no leader; its ISR is [${isr}]`;
  if (isr.length < replicas.length) {
    const away = replicas.filter((id) => !isr.includes(id)).map((id) => outOfSync(partition, id));
    return `${name}: the ISR is [${isr}] of replicas [${replicas}], leader b${leader}; ${away.join("; ")}`;
  }
  if (newestLeader?.broker !== leader) return `b${leader} does not lead ${name} yet`;
  const { highWatermark, logEndOffset } = newestLeader;
  if (highWatermark < logEndOffset) {
    return `${name}: high watermark ${highWatermark} below the log end ${logEndOffset} at b${leader}`;
  }
  if (addingReplicas.length === 0 && removingReplicas.length === 0) return null;
  return `${name} is still being reassigned`;
}

/** Why a replica is not in sync, as far as its broker knows. */
function outOfSync({ state, replicas, newestLeader }: PartitionView, id: number): string {
  const replica = replicas[id];
  const epoch = state?.leaderEpoch ?? -1;
  if (replica === undefined || replica.role === "none") return `b${id} was told no role`;
  if (replica.role === "leader")
    return `b${id} takes itself for the leader in epoch ${replica.leaderEpoch}`;
  if (replica.leaderEpoch !== epoch) {
    const { leader, leaderEpoch } = replica;
    const old = `b${id} follows b${leader} in epoch ${leaderEpoch}, and knows nothing of epoch ${epoch}`;
    return replica.refusal === null ? old : `${old}; ${replica.refusal}`;
  }
  const { logEndOffset: end, highWatermark } = replica;
  const leads = newestLeader?.logEndOffset ?? 0;
  if (end > leads) return `b${id} has ${end} records, more than its leader, and does not cut them`;
  const has = `b${id} follows and has ${end} of ${leads} records, ${highWatermark} of them committed`;
  return replica.refusal === null ? has : `${has}; ${replica.refusal}`;
}
