/** Looks up the faults that were seen to affect nodes and connections in a span of the past. */

import type { ClusterFacts } from "../../../checks/invariants/index.ts";
import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf, KINDS } from "../../../faults/plan.ts";
import { NO_LIMIT } from "../../../model/kafka/config.ts";
import { TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import type { Span } from "../../../observe/spans.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { DiskTask } from "../../../sim/index.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { ClusterWatch, RecordedState } from "../health/cluster-watch.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import type { ConnectionLog, Holdup } from "../traffic/connection-log.ts";
import { suspectsOf, targetsBehind } from "../traffic/fault-effects.ts";
import {
  type DiskWait,
  diskWaitOf,
  isClosingForFault,
  restartWaitOf,
  slowVoters,
} from "../waits/disks.ts";
import { blame, delayOf, faultsOfStop, isActive, isSevere, isSlight } from "./blame.ts";
import { diskBehindStop } from "./failed-disk.ts";
import { limitedDisk } from "./limited-disks.ts";
import { lostQuorum, slowElection } from "./lost-quorum.ts";
import {
  faultsOf,
  joinRoots,
  type RootCause,
  recoveringNodes,
  stoppedNodes,
} from "./root-causes.ts";

export interface Recorded {
  readonly watch: ClusterWatch;
  readonly facts: ClusterFacts;
  /** The faults that were injected. */
  readonly faults: readonly AppliedFault[];
  /** The shortest delay that can explain the harm in question. */
  readonly leastDelay?: Micros;
}

/** A client notices a fault only with its next request, so the wait can start this much later. */
export const NOTICED_WITHIN: Micros = 2 * SECOND;

/** A lost quorum is looked for before this many recoveries. */
const RECOVERIES = 4;

/** A reset holds nothing up, so its kind describes no obstacle. */
const RESET = { of: "network", subject: "connections", state: "reset", isMild: true } as const;

/** Brokers send at least two heartbeats in each session timeout. In parts per million. */
const TWICE_AS_FAST = 1_000_000;
const FAST_CLOCK = { of: "machine", subject: "the clock", state: "fast" } as const;

/** A longer list of a fault's peers is left out. */
const PEERS_LISTED = 5;

function placeOf({ fault, targets }: AppliedFault, hit: readonly string[]): string {
  const named = "peers" in fault ? (fault.peers?.split(/,\s*/) ?? []) : [];
  // A cut between two sides is named whole, because the node that a message was for may not matter.
  const hasTwoSides = named.length > 0 && !named.some((peer) => targets.includes(peer));
  const nodes = hasTwoSides && targets.length <= PEERS_LISTED ? targets : hit;
  const peers = named.filter((peer) => !nodes.includes(peer));
  const isListed =
    (hasTwoSides || nodes.length === 1) && peers.length > 0 && peers.length <= PEERS_LISTED;
  return isListed
    ? `between ${nodes.join(", ")} and ${peers.join(", ")}`
    : `at ${nodes.join(", ")}`;
}

export class PastState {
  readonly recorded: Recorded;
  /** The nodes of the KRaft voters or the ZooKeeper servers. */
  readonly voters: readonly string[];
  readonly isKRaft: boolean;
  readonly at: Micros;
  /** The time from which evidence counts, up to `at`. */
  readonly span: Span;
  /** The time that is being explained. It decides whether a fault is described as over. */
  readonly #now: Micros;
  #ignoresSlight: boolean | undefined;
  #ignoresOldReads = false;
  #quorum: RootCause | null | undefined;
  /** One chain asks about the same nodes and connections many times. */
  readonly #roots = new Map<string, RootCause | null>();

  /** `since` is when the wait started. */
  constructor(recorded: Recorded, at: Micros, since: Micros, now = at) {
    const { watch, facts } = recorded;
    this.recorded = recorded;
    this.at = at;
    this.span = { from: since - NOTICED_WITHIN, to: at };
    this.#now = now;
    this.voters = watch.votersAt(at);
    // After a migration, the facts describe only the last control plane.
    this.isKRaft =
      facts.zookeeperServers.length === 0
        ? facts.features.kraft === true
        : this.voters.some((name) => name.startsWith("ctl"));
  }

  /** Two states of the same `recorded` give the same answers if their keys are equal. */
  get key(): string {
    return `${this.span.from} ${this.at} ${this.#now} ${this.#hasSevereFault()}`;
  }

  /** Narrows or widens the evidence to exactly this span. */
  during(from: Micros, to = this.at): PastState {
    const state = new PastState(this.recorded, to, from + NOTICED_WITHIN, this.#now);
    state.#ignoresSlight = this.#hasSevereFault();
    state.#ignoresOldReads = this.#ignoresOldReads;
    return state;
  }

  /** Like `during`, for work that reads only from the page cache, so a disk that others read from is no cause. */
  withoutOldReads(from: Micros): PastState {
    const state = this.during(from);
    state.#ignoresOldReads = true;
    return state;
  }

  /** Like `during`, for work with many round trips, in which delays below an outage add up. */
  withShortDelays(from: Micros): PastState {
    const { leastDelay: _leastDelay, ...recorded } = this.recorded;
    return new PastState(recorded, this.at, from + NOTICED_WITHIN, this.#now);
  }

  /** True if the node's process is down, paused, or recovering its logs. */
  isStopped(node: string): boolean {
    const { watch } = this.recorded;
    return (
      watch.machineAt(node, this.at) !== "running" ||
      watch.recoveries.some(
        (recovery) => recovery.node === node && recovery.from <= this.at && this.at < recovery.to,
      )
    );
  }

  /** Next to a severe fault, a slight one explains nothing. */
  #hasSevereFault(): boolean {
    const { faults, leastDelay } = this.recorded;
    return (this.#ignoresSlight ??= faults.some(
      (fault) =>
        isActive(fault, this.span.from, this.at + NOTICED_WITHIN) &&
        isSevere(fault) &&
        !isSlight(fault, leastDelay),
    ));
  }

  #isIgnored(fault: AppliedFault): boolean {
    if (this.#hasSevereFault()) return isSlight(fault, this.recorded.leastDelay);
    // Unlike a slow machine or a narrow link, latency builds no queue that could grow into an outage.
    return effectsOf(fault).link?.latency !== undefined && isSlight(fault);
  }

  /** Returns the node's last stop up to `time`, with the faults behind it. */
  stopOf(node: string, time: Micros = this.at): RootCause | null {
    const { watch, faults } = this.recorded;
    for (const stop of watch.stopsOf(node).reverse()) {
      if (stop.at > time) continue;
      const endedAt = watch.restartAfter(node, stop);
      const behind = faultsOfStop(node, stop, Math.min(this.at, endedAt), faults);
      if (behind.length > 0 && behind.every((one) => this.#isIgnored(one))) continue;
      const failed = diskBehindStop(this.recorded, node, stop);
      const exitReason = failed ? `the ${failed.disk} was ${failed.state}` : undefined;
      const isOver = endedAt <= this.#now;
      return {
        ...stoppedNodes(stop.state === "paused" ? "paused" : "down", [node], isOver, exitReason),
        ...(isOver && { endedAt }),
        faults: behind.map((fault) => blame(fault, faults)),
      };
    }
    return null;
  }

  /** Returns the node's last slow recovery. */
  #recoveryOf(node: string): RootCause | null {
    const { watch, faults } = this.recorded;
    const last = watch.recoveries.findLast((one) => one.node === node && one.from <= this.at);
    if (last === undefined) return null;
    const isOver = last.to <= this.#now;
    const slowing = faults.filter((one) => {
      if (!one.targets.includes(node)) return false;
      const effects = effectsOf(one);
      if (effects.node?.slowsRecovery) return isActive(one, last.loadsFrom);
      const lowersRate = last.readsDisk && effects.disk?.rate !== undefined;
      return lowersRate && isActive(one, last.loadsFrom, Math.min(last.to, this.at));
    });
    const slowed = {
      ...recoveringNodes([node], isOver),
      faults: slowing.map((one) => blame(one, faults)),
    };
    // The unclean stop is why there is anything to read.
    const stop = last.readsDisk ? this.stopOf(node, last.from) : null;
    return {
      ...slowed,
      ...(isOver && { endedAt: last.to }),
      faults: faultsOf([stop, slowed]),
    };
  }

  /** Returns the node's last stop or its last recovery, whichever ends later. */
  #absenceOf(node: string): RootCause | null {
    const [stop, recovery] = [this.stopOf(node), this.#recoveryOf(node)];
    if (stop === null || recovery === null) return stop ?? recovery;
    return (stop.endedAt ?? Infinity) > (recovery.endedAt ?? Number.MAX_VALUE) ? stop : recovery;
  }

  nodeFault(node: string): RootCause | null {
    return getOrCreate(this.#roots, node, () => this.#findNodeFault(node));
  }

  #findNodeFault(node: string): RootCause | null {
    const stop = this.#absenceOf(node);
    if (stop !== null && stop.isOver !== true) return stop;
    // The node has not started yet.
    if (stop === null && this.recorded.watch.machineAt(node, this.at) === "down")
      return stoppedNodes("down", [node]);
    const restart = restartWaitOf(this.recorded, node, this.at);
    if (restart !== undefined) {
      const root = this.#rootOfWait(restart, node);
      const cause = restart.task === "shutdown" && !restart.isCutShort ? null : stop;
      return { ...root, faults: faultsOf([root, cause]) };
    }
    const own = this.recorded.faults
      .filter(
        (fault) => fault.targets.includes(node) && KINDS[fault.kind].obstacle?.of === "machine",
      )
      .filter((fault) => this.#heldUp(fault, node) && !this.#isIgnored(fault))
      .reverse();
    return joinRoots([
      (stop?.endedAt ?? 0) >= this.span.from ? stop : null,
      this.#shutdownForAddress(node),
      limitedDisk(this.recorded, node, this.span, this.#ignoresOldReads),
      ...own.map((fault) => this.#rootOf(fault, [node])),
    ]);
  }

  /** Returns the fault of the disk that one of these tasks is waiting for. It blocks the task for now. */
  diskFault(node: string, tasks: readonly DiskTask[], partition: string | null): RootCause | null {
    const wait = diskWaitOf(this.recorded, node, tasks, partition, this.at);
    if (wait === undefined) return null;
    const { isMild: _isMild, ...root } = this.#rootOfWait(wait, node);
    return root;
  }

  /** Also looks at the waits that have just ended, after which clients and followers still back off. */
  recentDiskFault(
    node: string,
    tasks: readonly DiskTask[],
    partition: string | null,
  ): RootCause | null {
    const { recorded, at } = this;
    const wait = diskWaitOf(recorded, node, tasks, partition, at, at - NOTICED_WITHIN);
    return wait === undefined ? null : this.#rootOfWait(wait, node);
  }

  /** The wait was observed, so the root needs no estimate of its delay. */
  #rootOfWait({ fault }: DiskWait, node: string): RootCause {
    const { delay: _delay, ...root } = this.#rootOf(fault, [node]);
    return root;
  }

  /** A broker shuts down before it moves to a new address. */
  #shutdownForAddress(node: string): RootCause | null {
    const move = this.recorded.faults.findLast(
      ({ fault, targets, at }) =>
        targets.includes(node) &&
        at <= this.at &&
        this.at < at + (effectsOf(fault).node?.downtime?.(fault) ?? 0),
    );
    return move === undefined ? null : this.#rootOf(move, [node], KINDS.stop.obstacle);
  }

  /** A node may get by without its timers, so the root is mild unless it is a broker that stays fenced. */
  clockFault(node: string): RootCause | null {
    const { at } = this;
    const { watch, facts, faults } = this.recorded;
    const freeze = watch.freezes.find((one) => one.node === node && one.from <= at && at < one.to);
    if (freeze === undefined) return null;
    const later = at + facts.patience.election;
    const staysFenced =
      /^b\d+$/.test(node) &&
      later < freeze.to &&
      [at, later].every(
        (time) =>
          watch.machineAt(node, time) === "running" &&
          !watch.isRegistered(Number(node.slice(1)), time),
      );
    const setback = faults.findLast(
      ({ fault, targets, at }) =>
        effectsOf(fault).clock?.shift && targets.includes(node) && at <= freeze.from,
    );
    const description = `the clock of ${node} was set back, which froze its KRaft timers`;
    return {
      kind: "machine",
      nodes: [node],
      description,
      faults: setback === undefined ? [] : [blame(setback, faults)],
      ...(staysFenced ? {} : { isMild: true }),
    };
  }

  /** Returns the drift, if it makes one of these nodes time sessions out much too early. */
  fastClock(nodes: readonly string[]): RootCause | null {
    for (const applied of this.recorded.faults) {
      const { fault, targets } = applied;
      const own = nodes.filter((node) => targets.includes(node));
      const isFast = (effectsOf(fault).clock?.driftPpm?.(fault) ?? 0) >= TWICE_AS_FAST;
      if (isFast && own.length > 0 && isActive(applied, this.span.from, this.at))
        return this.#rootOf(applied, [...new Set(own)], FAST_CLOCK);
    }
    return null;
  }

  #heldUp(fault: AppliedFault, node: string): boolean {
    const { kind, at, end, note } = fault;
    if (KINDS[kind].needsBroker && note !== null) return false;
    if (effectsOf(fault).disk?.rate !== undefined) return false;
    const { watch, facts } = this.recorded;
    // A log directory that has failed stays offline until the broker restarts.
    const failedAt = effectsOf(fault).disk?.rejectsWrites
      ? watch.directoryFailedAt(node, this.at)
      : null;
    if (failedAt !== null && isActive(fault, failedAt)) return true;
    if (!slowsSyncs(effectsOf(fault))) return isActive(fault, this.span.from, this.at);
    const syncs = watch.traffic
      .slowSyncsOf(node, this.span)
      .filter(({ from }) => isActive(fault, from));
    if (!/^b\d+$/.test(node) || this.voters.includes(node)) return syncs.length > 0;
    if (
      syncs.every(({ isCheckpoint }) => isCheckpoint) ||
      isClosingForFault(this.recorded, node, this.at)
    )
      return false;
    // A broker's requests wait for an fsync only if it flushes, or when its roles change.
    return (
      facts.topics.some(({ flushMessages }) => flushMessages < NO_LIMIT) ||
      watch.isReconfiguredWithin(at, end ?? Infinity)
    );
  }

  /** Returns the fault that hindered messages between two nodes, whichever of them had connected. */
  linkFault(node: string, peer: string): RootCause | null {
    return joinRoots([this.connectionFault(node, peer), this.connectionFault(peer, node)]);
  }

  /** Returns the fault that hindered a node's requests to another, or their responses. */
  connectionFault(opener: string, acceptor: string): RootCause | null {
    return getOrCreate(this.#roots, `${opener} to ${acceptor}`, () => {
      const holdups = this.recorded.watch.traffic.holdupsOf(opener, this.span);
      return (
        this.#faultBehind(
          holdups.filter(({ connection }) => connection.acceptor.name === acceptor),
        ) ?? this.#saturation(opener, acceptor, this.span)
      );
    });
  }

  faultOn(connection: ConnectionLog, span: Span): RootCause | null {
    const holdups = this.recorded.watch.traffic.holdupsOf(connection.opener.name, span);
    return (
      this.#faultBehind(holdups.filter((holdup) => holdup.connection === connection)) ??
      this.#saturation(connection.opener.name, connection.acceptor.name, span)
    );
  }

  #saturation(node: string, peer: string, { from, to }: Span): RootCause | null {
    const span = { from: Math.min(from, to - 1), to };
    const main = this.recorded.watch.traffic.mainSaturation(node, peer, span);
    return (
      main && { kind: "machine", nodes: [main.node], description: `${main.port} was saturated` }
    );
  }

  #faultBehind(holdups: readonly Holdup[]): RootCause | null {
    if (holdups.length === 0) return null;
    const longestFirst = holdups.toSorted((a, b) => b.delay - a.delay || 0);
    const roots = suspectsOf(holdups, this.recorded.faults).map((fault) => {
      if (fault.at > this.at) return null;
      const holdup = longestFirst.find((candidate) => targetsBehind(candidate, fault).length > 0);
      if (holdup === undefined || this.#isIgnored(fault)) return null;
      const root = this.#rootOf(fault, targetsBehind(holdup, fault));
      if (effectsOf(fault).link?.hindrance !== "old-address") return root;
      const { opener, acceptor } = holdup.connection;
      const verb = root.isOver ? "had used" : "still used";
      return { ...root, description: `${opener.name} ${verb} the old address of ${acceptor.name}` };
    });
    return joinRoots(roots.reverse());
  }

  quorumFault(): RootCause | null {
    if (this.#quorum === undefined)
      this.#quorum =
        lostQuorum(this) ??
        this.#slowElection() ??
        this.#silentElection() ??
        this.#lastLostQuorum();
    return this.#quorum;
  }

  #slowElection(): RootCause | null {
    const slow = slowVoters(this.recorded, this.at);
    const [first] = slow;
    if (first === undefined) return null;
    const alike = slow.filter(({ wait }) => wait.fault.kind === first.wait.fault.kind);
    const disks = this.#rootOf(
      first.wait.fault,
      alike.map(({ voter }) => voter),
    );
    const faults = faultsOf(slow.map(({ voter, wait }) => this.#rootOfWait(wait, voter)));
    return slowElection(this, { ...disks, faults });
  }

  /** ZooKeeper's servers do not notice that the connections for their votes are dead. */
  #silentElection(): RootCause | null {
    const { at, recorded } = this;
    if (this.isKRaft || !recorded.watch.lacksZooKeeperLeader(at)) return null;
    const running = this.voters.filter((voter) => !this.isStopped(voter));
    const dead = running
      .flatMap((voter) => recorded.watch.traffic.holdupsOf(voter, { from: at - 1, to: at }))
      .filter(
        ({ hindrance, connection }) =>
          hindrance === "dead-path" && running.includes(connection.acceptor.name),
      );
    const root = this.#faultBehind(dead);
    return root && slowElection(this, root);
  }

  /** Returns the stops of the voters that made the control plane lose commits, if it did so since a time. */
  lostCommits(since: Micros): RootCause | null {
    const lostAt = this.recorded.watch.lostCommits.findLast((at) => since <= at && at <= this.at);
    if (lostAt === undefined) return null;
    const faults = faultsOf(this.voters.map((voter) => this.stopOf(voter, lostAt))).filter(
      (fault) => effectsOf(fault).disk?.loses,
    );
    const description = `${this.isKRaft ? "the controllers" : "ZooKeeper"} had lost committed metadata`;
    // The servers work again, so none of them is faulty.
    return { kind: "quorum", nodes: [], description, faults };
  }

  /** Looks at the moments just before the voters' latest recoveries. A first start is not one. */
  #lastLostQuorum(): RootCause | null {
    const { at, voters } = this;
    const stops = voters.flatMap((node) => this.recorded.watch.stoppedSpans(node));
    const times = new Set([
      ...stops.map(({ to }) => to).filter((to) => to > this.span.from && to <= at),
      ...this.recorded.faults.flatMap(({ end, kind }) => {
        const { obstacle } = KINDS[kind];
        const blocks = obstacle !== undefined && obstacle.isMild !== true;
        return blocks && end !== null && end > this.span.from && end <= at ? end : [];
      }),
    ]);
    for (const time of [...times].sort((a, b) => b - a).slice(0, RECOVERIES)) {
      const root = lostQuorum(new PastState(this.recorded, time - 1, time));
      if (root === null || time <= this.span.from) continue;
      return { ...root, isOver: true, endedAt: time, isEarlier: true };
    }
    return null;
  }

  #rootOf(
    fault: AppliedFault,
    nodes: readonly string[],
    obstacle = KINDS[fault.kind].obstacle ?? RESET,
  ): RootCause {
    const { end } = fault;
    const isOver = end !== null && end <= this.#now;
    const { subject, state, isMild } = obstacle;
    const delay = delayOf(fault);
    const verb = isOver ? "had been" : subject.endsWith("s") ? "were" : "was";
    return {
      kind: obstacle.of === "machine" ? "machine" : "network",
      nodes,
      description: `${subject} ${verb} ${state} ${placeOf(fault, nodes)}`,
      faults: [blame(fault, this.recorded.faults)],
      ...(isOver ? { isOver, endedAt: end } : {}),
      ...(isMild ? { isMild } : {}),
      ...(isMild && delay !== undefined && { delay }),
    };
  }

  /** Returns the partition's committed states so far. */
  statesOf(partition: string): RecordedState[] {
    return this.recorded.watch.statesOf(partition).filter(({ at }) => at <= this.at);
  }

  leaderOf(partition: string): string | null {
    const { leader = -1 } = this.statesOf(partition).at(-1) ?? {};
    return leader < 0 ? null : brokerName(leader);
  }

  /** Returns the smallest ISR that accepts writes with acks=all. */
  minIsrOf(partition: string): number {
    const { watch, facts } = this.recorded;
    const topic = topicOfKey(partition);
    const replicas = this.statesOf(partition).at(-1)?.replicas.length;
    return effectiveMinIsr(facts, topic, watch.minIsrAt(topic, this.at), replicas);
  }
}

/** `observed` replaces the scenario's `min.insync.replicas`. Newer releases cap it at the replicas. */
export function effectiveMinIsr(
  facts: ClusterFacts,
  topic: string,
  observed: number | null | undefined,
  replicas = Infinity,
): number {
  const own = facts.topics.find(({ name }) => name === topic);
  const configured = own?.firstMinIsr ?? own?.minInsyncReplicas;
  const fallback = facts.minIsrs?.[topic === TRANSACTIONS_TOPIC ? "ofTransactions" : "byDefault"];
  const least = observed ?? configured ?? fallback ?? 1;
  return facts.features.minIsrCapped === false ? least : Math.min(least, replicas);
}
