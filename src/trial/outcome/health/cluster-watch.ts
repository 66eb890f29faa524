/**
 * Records the state that explains outages: leaders, ISRs, node states and rejected writes. Attach
 * it before the cluster boots, and query it after the trial.
 */

import { javaHash } from "../../../model/protocol/internal-topics.ts";
import type { Span } from "../../../observe/spans.ts";
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import { brokerName, controllerName } from "../../../observe/state/roles.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import {
  type Micros,
  type ObservationKind,
  type ObservationOf,
  SECOND,
  type World,
} from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { ActionLog } from "../actions/action-log.ts";
import { ThrottleUse } from "../actions/throttle-use.ts";
import { Backoffs } from "../outages/backoffs.ts";
import { DiskWaits } from "../outages/disk-waits.ts";
import { type ErrorCounts, watchRejections } from "../outages/error-counts.ts";
import { type Freeze, watchFrozenTimers } from "../outages/frozen-timers.ts";
import { GroupReaders } from "../outages/group-readers.ts";
import { LibraryErrors } from "../outages/library-errors.ts";
import { OpenTransactions } from "../outages/open-transactions.ts";
import { type Recovery, watchRecoveries } from "../outages/recoveries.ts";
import { type Belief, ReplicaBeliefs } from "../outages/replica-beliefs.ts";
import { ReplicationStalls } from "../outages/replication-stalls.ts";
import { SessionExpiries } from "../outages/session-expiries.ts";
import { LogEvents } from "../records/log-events.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { Traffic } from "../traffic/traffic.ts";
import { OperatorLog } from "./operator-log.ts";

export interface RecordedState {
  /** Broker id, or -1 if there is no leader. */
  readonly leader: number;
  readonly isr: readonly number[];
  /** The replicas that can win a clean election without being in the ISR [ELR-4]. */
  readonly eligible: readonly number[];
  readonly replicas: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly at: Micros;
  /** The leader epoch in which this leader took over. */
  readonly electedIn: number;
}

/** A run of responses with the same error. */
export interface ErrorRun {
  readonly error: string;
  readonly from: Micros;
  to: Micros;
}

export type MachineState = "running" | "down" | "paused";

export interface MachineChange {
  readonly at: Micros;
  readonly state: MachineState;
  readonly kind: ObservationKind;
}

const STATES: { readonly [Kind in ObservationKind]?: MachineState } = {
  NodeStarted: "running",
  NodeResumed: "running",
  NodeKilled: "down",
  NodeExited: "down",
  NodePoweredOff: "down",
  NodePaused: "paused",
};
/** Clients retry at least this often, so errors further apart belong to separate runs. */
const RETRIED_WITHIN: Micros = 5 * SECOND;
/** Transient errors that only mean stale metadata or a slow response. */
const PASSING: readonly number[] = [
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
];

/** A node took over a role that only one can have. */
interface Term {
  readonly at: Micros;
  readonly node: string;
}

function holdersWithin(terms: readonly Term[], { from, to }: Span): string[] {
  const within = terms.filter(({ at }, i) => at <= to && (terms[i + 1]?.at ?? Infinity) >= from);
  return [...new Set(within.map(({ node }) => node))];
}

function idOf(broker: string): number {
  return Number(broker.slice(1));
}

export class ClusterWatch {
  readonly #states = new Map<string, RecordedState[]>();
  readonly #rejections = new Map<string, ErrorRun[]>();
  readonly #machines = new Map<string, MachineChange[]>();
  /** Changes of `min.insync.replicas`, by topic. */
  readonly #minIsr = new Map<string, { readonly at: Micros; readonly value: number }[]>();
  /** Registration changes, by broker. */
  readonly #registrations = new Map<number, { readonly at: Micros; readonly isLive: boolean }[]>();
  /** Times of controller elections. */
  readonly controllers: Micros[] = [];
  readonly #controllerTerms: Term[] = [];
  readonly #voters: { readonly at: Micros; readonly nodes: readonly string[] }[] = [];
  readonly #servers: () => readonly string[];
  /** When brokers became leaders, by partition. */
  readonly #roles = new Map<
    string,
    { at: Micros; broker: number; epoch: number; topicId: string }[]
  >();
  readonly beliefs: ReplicaBeliefs;
  readonly #zooKeeperLeaders: Term[] = [];
  /** When each ZooKeeper server began to look for a leader. */
  readonly #zooKeeperElections = new Map<string, Micros[]>();
  /** When log directories failed, by node. */
  readonly #directoryFailures = new Map<string, Micros[]>();
  /** When deletions started, by topic. */
  readonly #deletions = new Map<string, Micros[]>();
  readonly traffic: Traffic;
  readonly backoffs: Backoffs;
  readonly diskWaits: DiskWaits;
  readonly expiries: SessionExpiries;
  readonly logs: LogEvents;
  readonly rejected: ErrorCounts;
  readonly libraries: LibraryErrors;
  readonly stalls: ReplicationStalls;
  readonly operator: OperatorLog;
  readonly actions: ActionLog;
  readonly throttles: ThrottleUse;
  readonly existing: ClusterView["existing"];
  readonly transactions: OpenTransactions;
  readonly groups: GroupReaders;
  readonly freezes: readonly Freeze[];
  readonly recoveries: readonly Recovery[];
  /** When ZooKeeper or the KRaft quorum began to serve without something that it had committed. */
  readonly lostCommits: Micros[] = [];
  /** When a rollout began to shut each server down. */
  readonly shutdowns: { readonly server: string; readonly at: Micros }[] = [];

  constructor(world: World, view: ClusterView) {
    const { observers } = world;
    this.transactions = new OpenTransactions(observers);
    this.groups = new GroupReaders(observers, view.groups.members);
    this.existing = view.existing;
    this.traffic = new Traffic(world);
    this.backoffs = new Backoffs(world);
    this.diskWaits = new DiskWaits(world, this.traffic);
    this.expiries = new SessionExpiries(observers, view);
    this.logs = new LogEvents(observers);
    this.rejected = watchRejections(world);
    this.libraries = new LibraryErrors(world);
    this.freezes = watchFrozenTimers(world);
    this.recoveries = watchRecoveries(world);
    this.stalls = new ReplicationStalls(observers, view);
    this.#servers = () => world.nodesOf("zookeeper").map(({ name }) => name);
    view.onState((partition, _before, { at }) => this.#changed(partition, at));
    view.onAssigned((partition, _before, { at }) => {
      if (partition.state !== null) this.#changed(partition, at);
    });
    this.#watchRoles(world, view);
    for (const plane of [view.ensemble, view.quorum])
      plane.onForgotten(({ at }) => void this.lostCommits.push(at));
    observers.onStep("RolloutStopsServer", ({ server }, _node, at) => {
      this.shutdowns.push({ server, at });
    });
    this.beliefs = new ReplicaBeliefs(observers);
    observers.on("LogDirectoryFailed", (_, node, at) => {
      listOf(this.#directoryFailures, world.node(node).name).push(at);
    });
    view.onRegistration((broker, isLive, at) => {
      listOf(this.#registrations, broker).push({ at, isLive });
    });
    this.operator = new OperatorLog(observers);
    this.actions = new ActionLog(world, view);
    this.throttles = new ThrottleUse(world, view);
    for (const [kind, state] of Object.entries(STATES)) {
      observers.on(kind as ObservationKind, ({ kind }, node, at) => {
        listOf(this.#machines, world.node(node).name).push({ at, state, kind });
      });
    }
    observers.on(
      "TopicDeletionStarted",
      ({ topic }, _node, at) => void listOf(this.#deletions, topic).push(at),
    );
    observers.on("ProduceAnswered", (response, _node, at) => {
      if (response.errorCode !== ErrorCode.NONE) this.#rejected(response, at);
    });
    observers.on("TopicConfigApplied", (applied, _node, at) => {
      listOf(this.#minIsr, applied.topic).push({ at, value: applied.minInsyncReplicas });
    });
  }

  #changed({ name, state, assignment }: PartitionView, at: Micros): void {
    const { leader = -1, isr = [], eligible = [], leaderEpoch = -1 } = state ?? {};
    const states = listOf(this.#states, name);
    const last = states.at(-1);
    const electedIn = last?.leader === leader ? Math.min(last.electedIn, leaderEpoch) : leaderEpoch;
    states.push({
      at,
      leader,
      isr,
      eligible,
      replicas: assignment?.replicas ?? isr,
      leaderEpoch,
      partitionEpoch: state?.partitionEpoch ?? -1,
      electedIn,
    });
  }

  #watchRoles(world: World, view: ClusterView): void {
    const { observers } = world;
    observers.on("ControllerElected", (_, node, at) => {
      this.controllers.push(at);
      this.#controllerTerms.push({ at, node: world.node(node).name });
      noteVoters(at);
    });
    const noteVoters = (at: Micros) => {
      const ids = [...view.quorum.voters.values()].filter(({ hasVote }) => !hasVote);
      const others = ids.map(({ id }) => world.nodeNamed(controllerName(id)));
      // During a migration, only the servers of the control plane in charge matter.
      const group = view.planes.inCharge === "zookeeper" ? "zookeeper" : "controller";
      const nodes = world.nodesOf(group).filter((node) => !others.includes(node));
      if (nodes.length > 0) this.#voters.push({ at, nodes: nodes.map(({ name }) => name) });
    };
    view.planes.onHandover((_to, at) => noteVoters(at));
    observers.on("QuorumVotersChanged", (_, _node, at) => noteVoters(at));
    observers.on("ZkStateChanged", ({ state }, node, at) => {
      if (state === "LOOKING") listOf(this.#zooKeeperElections, world.node(node).name).push(at);
    });
    observers.on("ZkLeaderServing", (_, node, at) => {
      this.#zooKeeperLeaders.push({ at, node: world.node(node).name });
    });
    observers.on("BecameLeader", (o, _node, at) => {
      const role = { at, broker: o.broker, epoch: o.leaderEpoch, topicId: o.topicId };
      listOf(this.#roles, `${o.topic}-${o.partition}`).push(role);
    });
  }

  #rejected({ topic, partition, errorCode }: ObservationOf<"ProduceAnswered">, at: Micros): void {
    if (PASSING.includes(errorCode)) return;
    const runs = listOf(this.#rejections, `${topic}-${partition}`);
    const last = runs.at(-1);
    const error = errorName(errorCode);
    if (last?.error === error && at - last.to <= RETRIED_WITHIN) last.to = at;
    else runs.push({ error, from: at, to: at });
  }

  /** True if any partition's state changed in the span, or any topic's settings before its end. */
  isReconfiguredWithin(from: Micros, to: Micros): boolean {
    const has = (lists: Iterable<readonly { at: Micros }[]>, since: Micros): boolean =>
      [...lists].some((list) => list.some(({ at }) => at >= since && at <= to));
    return has(this.#states.values(), from) || has(this.#minIsr.values(), 0);
  }

  /** The name of every partition that has had a state. */
  get partitions(): string[] {
    return [...this.#states.keys()];
  }

  /** Returns the partition's states in chronological order. */
  statesOf(partition: string): readonly RecordedState[] {
    return this.#states.get(partition) ?? [];
  }

  /** Returns the spans within `from` to `to` in which the partition had no running leader. */
  offlineSpans(partition: string, from: Micros, to: Micros): Span[] {
    const states = this.statesOf(partition);
    return states.flatMap(({ at, leader, replicas }, i) => {
      const [start, end] = [Math.max(at, from), Math.min(states[i + 1]?.at ?? to, to)];
      // A deleted partition has no replicas.
      if (start >= end || replicas.length === 0 || this.isDeleted(partition, start)) return [];
      const times = [start, ...this.machineChanges(brokerName(leader), start, end), end];
      return times
        .slice(1)
        .map((time, j) => ({ from: times[j] as Micros, to: time }))
        .filter((span) => this.machineAt(brokerName(leader), span.from) !== "running");
    });
  }

  /** True from the start of a topic's deletion until the partition has a leader in a new topic of that name. */
  isDeleted(partition: string, at: Micros): boolean {
    const deletedAt = this.#deletions.get(topicOfKey(partition))?.findLast((time) => time <= at);
    if (deletedAt === undefined) return false;
    const roles = this.#roles.get(partition) ?? [];
    const deleted = new Set(
      roles.filter((role) => role.at <= deletedAt).map(({ topicId }) => topicId),
    );
    return !roles.some((role) => role.at <= at && !deleted.has(role.topicId));
  }

  rejectionsOf(partition: string): readonly ErrorRun[] {
    return this.#rejections.get(partition) ?? [];
  }

  machineAt(name: string, at: Micros): MachineState {
    return this.#machines.get(name)?.findLast((change) => change.at <= at)?.state ?? "down";
  }

  isRegistered(broker: number, at: Micros): boolean {
    const changes = this.#registrations.get(broker);
    return changes?.findLast((change) => change.at <= at)?.isLive ?? false;
  }

  /** Returns the times within a span at which the node started, stopped, paused or resumed. */
  machineChanges(name: string, from: Micros, to: Micros): Micros[] {
    const changes = this.#machines.get(name) ?? [];
    return changes.filter(({ at }) => at > from && at < to).map(({ at }) => at);
  }

  /** Returns the spans in which a node was down or paused after its first start. */
  stoppedSpans(name: string): Span[] {
    const changes = this.#machines.get(name) ?? [];
    return changes.flatMap(({ at, state }, i) =>
      state === "running" ? [] : { from: at, to: changes[i + 1]?.at ?? Infinity },
    );
  }

  /** Returns each event that ended or paused the node's process. */
  stopsOf(name: string): MachineChange[] {
    return (this.#machines.get(name) ?? []).filter(({ state }) => state !== "running");
  }

  /** Returns when the node ran again after a stop, or Infinity. */
  restartAfter(name: string, stop: MachineChange): Micros {
    const changes = this.#machines.get(name) ?? [];
    return (
      changes.slice(changes.indexOf(stop)).find(({ state }) => state === "running")?.at ?? Infinity
    );
  }

  /** The name of every broker that has registered. */
  get brokers(): string[] {
    return [...this.#registrations.keys()].map(brokerName);
  }

  hasNode(name: string): boolean {
    return this.#machines.has(name);
  }

  /** Returns how a node that is running at `to` was last stopped, or null if it ran since `from`. */
  lastStop(name: string, from: Micros, to: Micros): "down" | "paused" | null {
    const changes = this.#machines.get(name) ?? [];
    const last = changes.findLastIndex(({ at }) => at <= to);
    const before = changes[last - 1]?.state ?? "running";
    return before !== "running" && (changes[last]?.at ?? -1) >= from ? before : null;
  }

  votersAt(at: Micros): readonly string[] {
    return this.#voters.findLast((change) => change.at <= at)?.nodes ?? this.#servers();
  }

  controllersWithin(span: Span): string[] {
    return holdersWithin(this.#controllerTerms, span);
  }

  /** Returns the leaders of ZooKeeper or of the KRaft quorum. */
  quorumLeadersWithin(span: Span): string[] {
    const voters = this.votersAt(span.to);
    const leaders = [
      ...holdersWithin(this.#zooKeeperLeaders, span),
      ...this.controllersWithin(span),
    ];
    return leaders.filter((node) => voters.includes(node));
  }

  /** True if ZooKeeper's last leader had stopped or stepped down by then. */
  lacksZooKeeperLeader(at: Micros): boolean {
    const last = this.#zooKeeperLeaders.findLast((term) => term.at <= at);
    if (last === undefined || !this.votersAt(at).includes(last.node)) return false;
    const elections = this.#zooKeeperElections.get(last.node) ?? [];
    return (
      this.machineAt(last.node, at) !== "running" ||
      elections.some((time) => last.at < time && time <= at)
    );
  }

  /** Returns when a broker lost its session, if it was without one at any time in the span. */
  sessionLostAt(broker: string, { from, to }: Span): Micros | null {
    const changes = this.#registrations.get(idOf(broker)) ?? [];
    const lost = changes.findLastIndex(
      ({ at, isLive }, i) => at <= to && !isLive && changes[i - 1]?.isLive,
    );
    const regainedAt = changes.find(({ isLive }, i) => i > lost && isLive)?.at ?? Infinity;
    return regainedAt < from ? null : (changes[lost]?.at ?? null);
  }

  /** Returns when the broker's current process started. */
  startedAt(broker: number, at: Micros): Micros {
    const changes = this.#machines.get(brokerName(broker)) ?? [];
    return changes.findLast((change) => change.kind === "NodeStarted" && change.at <= at)?.at ?? 0;
  }

  /** Like `startedAt`, but returns null once that process has registered. */
  restartedAt(broker: string, at: Micros): Micros | null {
    const started = this.startedAt(idOf(broker), at);
    const changes = this.#registrations.get(idOf(broker)) ?? [];
    return changes.some((change) => change.isLive && change.at > started && change.at <= at)
      ? null
      : started;
  }

  /** Returns when a log directory of the broker's current process failed, or null. */
  directoryFailedAt(broker: string, at: Micros): Micros | null {
    const started = this.startedAt(idOf(broker), at);
    return (
      this.#directoryFailures.get(broker)?.find((time) => time >= started && time <= at) ?? null
    );
  }

  /**
   * Returns the spans in which a leader's log was in a failed directory. Its rejections show which logs
   * are.
   */
  offlineLogSpans(partition: string, broker: number): Span[] {
    return this.offlineDirectorySpans(brokerName(broker)).filter(({ from, to }) =>
      this.rejectionsOf(partition).some((run) => {
        const at = Math.max(from, run.from);
        const { leader } = this.statesOf(partition).findLast((state) => state.at <= at) ?? {};
        return (
          run.error === "KAFKA_STORAGE_ERROR" && at <= Math.min(to, run.to) && leader === broker
        );
      }),
    );
  }

  /** A directory that has failed stays offline until its broker stops. */
  offlineDirectorySpans(broker: string): Span[] {
    return (this.#directoryFailures.get(broker) ?? []).map((from) => {
      const stop = this.stopsOf(broker).find(({ state, at }) => state === "down" && at >= from);
      return { from, to: stop?.at ?? Infinity };
    });
  }

  /** True from the time at which a rollout begins to shut a server down until it runs again. */
  isShutDownByRollout(server: string, at: Micros): boolean {
    const shutdown = this.shutdowns.findLast((step) => step.server === server && step.at <= at);
    if (shutdown === undefined) return false;
    const exit = this.stopsOf(server).find((stop) => stop.at >= shutdown.at);
    return exit === undefined || this.restartAfter(server, exit) >= at;
  }

  #beliefOf(partition: string, broker: number, at: Micros): Belief | undefined {
    return this.beliefs.latest(partition, broker, { from: this.startedAt(broker, at), to: at });
  }

  /** True if the broker takes itself for the leader, rightly or not. */
  actsAsLeader(partition: string, broker: string, at: Micros): boolean {
    return this.#beliefOf(partition, idOf(broker), at)?.leader === idOf(broker);
  }

  /** True if the leader has proposed an ISR, or has yet to learn of the committed one. */
  awaitsIsr(partition: string, leader: string, at: Micros): boolean {
    const { isr } = this.#beliefOf(partition, idOf(leader), at) ?? {};
    const committed = this.statesOf(partition).findLast((state) => state.at <= at)?.isr ?? [];
    return isr?.length !== committed.length || !isr.every((id) => committed.includes(id));
  }

  /** Returns since when a replica has not known the leader epoch, or null if it does. */
  unawareSince(partition: string, broker: number, at: Micros): Micros | null {
    const { leaderEpoch = -1, at: learnedAt = 0 } = this.#beliefOf(partition, broker, at) ?? {};
    const states = this.statesOf(partition).filter((state) => state.at <= at);
    const missed = states[states.findLastIndex((state) => state.leaderEpoch <= leaderEpoch) + 1];
    return missed === undefined ? null : Math.max(missed.at, learnedAt, this.startedAt(broker, at));
  }

  /** True if the leader's current process has taken on the role since its election. */
  knowsItLeads(partition: string, { leader, electedIn }: RecordedState, at: Micros): boolean {
    const started = this.startedAt(leader, at);
    return (this.#roles.get(partition) ?? []).some(
      (role) =>
        role.broker === leader && role.epoch >= electedIn && role.at >= started && role.at <= at,
    );
  }

  /** Returns the size of the ISR that the leader last rejected as too small. */
  rejectedIsr(partition: string, at: Micros): number {
    const run = this.rejectionsOf(partition).findLast(({ from }) => from <= at);
    const time = Math.min(at, run?.to ?? at);
    const sizeAt = (when: Micros) =>
      this.statesOf(partition).findLast((one) => one.at <= when)?.isr.length ?? 0;
    // The leader learns of an expansion a little after its commit.
    return Math.min(sizeAt(time), sizeAt(time - SECOND / 2));
  }

  /** Returns the times at which anything changed that the chains of these partitions use. */
  changesOf(partitions: readonly string[]): Micros[] {
    const spans = [
      ...this.freezes,
      ...this.recoveries,
      ...partitions.flatMap((name) => this.stalls.of(name)),
    ];
    const changes = [
      ...partitions.flatMap((name) => [...this.statesOf(name), ...(this.#roles.get(name) ?? [])]),
      // A deleted topic exists again once its first partition has a leader.
      ...[...this.#deletions.keys()].flatMap((topic) => this.#roles.get(`${topic}-0`) ?? []),
      ...[...this.#machines.values(), ...this.#registrations.values()].flat(),
    ];
    return [
      ...spans.flatMap(({ from, to }) => [from, to]),
      ...changes.map(({ at }) => at),
      ...this.controllers,
      ...this.diskWaits.changesOf(partitions),
      ...[...this.#deletions.values()].flat(),
    ];
  }

  /** Returns the times at which a partition's state or settings changed, or a replica learned of that. */
  ownChangesOf(partition: string): Micros[] {
    const settings = this.#minIsr.get(topicOfKey(partition)) ?? [];
    return [...this.statesOf(partition), ...this.beliefs.of(partition), ...settings].map(
      ({ at }) => at,
    );
  }

  /** Returns the partition that stores `name`, or null if the topic does not exist yet. */
  homeOf(topic: string, name: string): string | null {
    let count = 0;
    while (this.#states.has(`${topic}-${count}`)) count++;
    return count === 0 ? null : `${topic}-${javaHash(name) % count}`;
  }

  /** Returns null if the scenario's value was still in force. */
  minIsrAt(topic: string, at: Micros): number | null {
    return this.#minIsr.get(topic)?.findLast((change) => change.at <= at)?.value ?? null;
  }

  electedWithin(partition: string, from: Micros, to: Micros): boolean {
    const states = this.#states.get(partition) ?? [];
    for (let i = states.length - 1; i > 0; i--) {
      const { at, leader } = states[i] as RecordedState;
      if (at <= from) return false;
      if (at > to || leader < 0) continue;
      const before = states.findLast((state, j) => j < i && state.leader >= 0);
      if (before !== undefined && before.leader !== leader) return true;
    }
    return false;
  }
}
