/** A decoded recording, indexed by time for display. It is built once per recording. */
import { effectsOf } from "../../../faults/plan.ts";
import type { Leadership } from "../../../model/kafka/zookeeper/znodes.ts";
import { KRaftMetadata } from "../../../observe/state/kraft-metadata.ts";
import { QuorumView } from "../../../observe/state/quorum-view.ts";
import { readTxn } from "../../../observe/state/zookeeper-metadata.ts";
import { Observers } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { fromDeltas } from "../recording/columns.ts";
import type { RecordedFact, Recording } from "../recording/format.ts";
import { TrailPlayer } from "../recording/trail-player.ts";
import { keeperLanes, QuorumRoles } from "./quorum-roles.ts";
import { type Batches, lastAtOrBefore, ReplicaLog } from "./replica-log.ts";

/** The node groups that are not clients. */
export const SERVERS: readonly string[] = ["zookeeper", "controller", "broker"];

/** A state that lasts for a time range. */
export interface Segment {
  readonly from: number;
  to: number;
  readonly tone: string;
  readonly label: string;
}

/** A fault or an outage. Several can share a line. */
export interface FaultBar extends Segment {
  readonly instant: boolean;
}

export interface LaneNode {
  readonly id: number;
  readonly name: string;
  readonly group: string;
  /** When the node was down, powered off or paused. */
  readonly status: Segment[];
  /** When a fault partitioned the node from others. */
  readonly cut: Segment[];
  /** ZooKeeper's role, or the broker's registration. */
  readonly role: Segment[];
}

/** A committed value, with its time and transaction. */
export interface Committed<T> {
  readonly at: number;
  readonly txn: number;
  readonly value: T;
}

export interface PartitionLane {
  readonly index: number;
  readonly name: string;
  /** A null state means that the partition was deleted. */
  readonly states: Committed<Leadership | null>[];
  readonly replicas: ReplicaLog[];
  /** When each node acted as leader, with its epoch. */
  readonly leading: Map<number, Segment[]>;
}

/** One producer's completed sends by outcome, sorted by time. */
export interface ClientLane {
  readonly node: LaneNode;
  readonly ok: number[];
  /** Acknowledged, but missing at the end. These are not in `ok`. */
  readonly lost: number[];
  readonly failed: number[];
  readonly indeterminate: number[];
  readonly polled: number[];
}

export class Timeline {
  readonly recording: Recording;
  /** Virtual microseconds. */
  readonly end: number;
  readonly nodes: readonly LaneNode[];
  /** ZooKeeper servers or KRaft controllers, including combined ones. */
  readonly keepers: readonly LaneNode[];
  readonly partitions: readonly PartitionLane[];
  readonly partitionsByName: ReadonlyMap<string, PartitionLane>;
  readonly controller: Segment[] = [];
  /** The committed controller's broker ID, or null while there is none. */
  readonly controllers: Committed<number | null>[] = [];
  /** The brokers that ZooKeeper has a registration for, after each change. */
  readonly registrations: Committed<readonly number[]>[] = [];
  readonly clients: readonly ClientLane[];
  readonly batches: Batches;
  readonly transitions: readonly RecordedFact[];
  readonly transitionTimes: Float64Array;
  /** The key of each state change, as `time node kind`. */
  readonly transitionKeys: ReadonlySet<string>;
  /** The times of all observations, ascending. */
  readonly factTimes: Float64Array;
  readonly appliedAt: Float64Array;
  readonly #trails = new Map<number, TrailPlayer>();

  constructor(recording: Recording) {
    this.recording = recording;
    this.end = Math.max(1, recording.trial.virtualMicros);
    this.nodes = recording.nodes.map(({ name, group }, id) => {
      return { id, name, group, status: [], cut: [], role: [] };
    });
    this.keepers = keeperLanes(recording.nodes, this.nodes);
    this.transitions = recording.facts.filter((fact) => fact[4] !== undefined);
    this.transitionTimes = Float64Array.from(this.transitions, ([at]) => at);
    this.transitionKeys = new Set(
      this.transitions.map(([at, node, { kind }]) => `${at} ${node} ${kind}`),
    );
    this.factTimes = Float64Array.from(recording.facts, ([at]) => at);
    this.batches = decodeBatches(recording);
    this.partitions = recording.partitions.map((name, index) => ({
      name,
      index,
      states: [],
      replicas: [],
      leading: new Map(),
    }));
    this.partitionsByName = new Map(this.partitions.map((lane) => [lane.name, lane]));
    this.#decodeLogs();
    this.#walkFacts();
    this.#walkFaults();
    this.appliedAt = fromDeltas(recording.zookeeper.at);
    this.#walkTxns();
    this.#walkMetadata();
    this.clients = this.#clientLanes();
  }

  /** Returns what traces the records of a partition. */
  trail(partition: number): TrailPlayer {
    return getOrCreate(this.#trails, partition, () => new TrailPlayer(this.recording, partition));
  }

  /** Returns the node for a broker ID. */
  broker(id: number): LaneNode | undefined {
    return this.nodes.find(({ name, group }) => group === "broker" && name === `b${id}`);
  }

  /** Returns the previous or next state change, optionally of one node, or null if there is none. */
  transitionFrom(at: number, forward: boolean, node: number | null): RecordedFact | null {
    const { transitions } = this;
    let index = lastAtOrBefore(this.transitionTimes, forward ? at : at - 1);
    if (forward) index++;
    while (index >= 0 && index < transitions.length) {
      const fact = transitions[index] as RecordedFact;
      if (node === null || fact[1] === node) return fact;
      index += forward ? 1 : -1;
    }
    return null;
  }

  #decodeLogs(): void {
    const { log } = this.recording;
    const count = this.recording.partitions.length;
    const at = fromDeltas(log.at);
    const value = fromDeltas(log.value);
    const replicas: ReplicaLog[] = [];
    for (let i = 0; i < at.length; i++) {
      const number = log.replica[i] as number;
      let replica = replicas[number];
      if (replica === undefined) {
        const partition = number % count;
        replica = new ReplicaLog((number - partition) / count, partition, this.batches);
        replicas[number] = replica;
        (this.partitions[partition] as PartitionLane).replicas.push(replica);
      }
      replica.push(at[i] as number, log.change[i] as number, value[i] as number);
    }
    for (const { replicas: own } of this.partitions) own.sort((a, b) => a.node - b.node);
  }

  #walkFacts(): void {
    const open = new Map<string, Segment>();
    const begin = (list: Segment[], key: string, at: number, tone: string, label: string) => {
      finish(key, at);
      const segment = { from: at, to: this.end, tone, label };
      list.push(segment);
      open.set(key, segment);
    };
    const finish = (key: string, at: number) => {
      const segment = open.get(key);
      if (segment !== undefined) segment.to = at;
      open.delete(key);
    };
    const roleOf = ({ id }: LaneNode) => `quorum ${id}`;
    const quorum = new QuorumRoles<LaneNode>({
      nodes: this.keepers,
      begin: (node, at, tone, label) => begin(node.role, roleOf(node), at, tone, label),
      finish: (node, at) => finish(roleOf(node), at),
      labelOf: (node) => open.get(roleOf(node))?.label ?? "",
    });
    for (const node of this.nodes) {
      if (SERVERS.includes(node.group)) {
        begin(node.status, `status ${node.id}`, 0, "down", "");
      }
    }
    let elected: { readonly id: number; readonly epoch: unknown } | undefined;
    for (const [at, id, fact] of this.recording.facts) {
      const node = this.nodes[id] as LaneNode;
      const status = `status ${id}`;
      const role = `role ${id}`;
      const partition = (fact["topic"] as string | undefined) ?? "";
      const lane = () => this.partitionsByName.get(`${partition}-${fact["partition"]}`);
      switch (fact.kind) {
        case "NodeStarted":
        case "NodeResumed":
          finish(status, at);
          break;
        case "NodePaused":
          begin(node.status, status, at, "paused", "paused");
          break;
        case "NodeKilled":
        case "NodeExited":
        case "NodePoweredOff": {
          const off = fact.kind === "NodePoweredOff";
          begin(node.status, status, at, off ? "off" : "down", off ? "power off" : "down");
          finish(role, at);
          finish(`quorum ${id}`, at);
          for (const { name } of this.partitions) finish(`lead ${id} ${name}`, at);
          if (elected?.id === id) finish("controller", at);
          break;
        }
        case "ZkStateChanged": {
          const state = fact["state"] as string;
          if (state !== "LEADING") begin(node.role, role, at, state.toLowerCase(), wordOf(state));
          else begin(node.role, role, at, "elected", "elected");
          break;
        }
        case "QuorumRoleChanged":
          quorum.roleChanged(fact, id, at);
          break;
        case "QuorumVotersChanged":
          quorum.votersChanged(fact, at);
          break;
        case "ZkLeaderServing":
          begin(node.role, role, at, "leading", `leads epoch ${fact["epoch"]}`);
          break;
        case "BrokerRegistered":
          begin(node.role, role, at, "registered", "registered");
          break;
        case "BrokerSessionExpired":
        case "BrokerStopped":
          finish(role, at);
          break;
        case "ControllerElected":
          elected = { id, epoch: fact["controllerEpoch"] };
          begin(
            this.controller,
            "controller",
            at,
            node.name,
            `${node.name} e${fact["controllerEpoch"]}`,
          );
          break;
        case "ControllerResigned":
          if (elected?.id === id && elected.epoch === fact["controllerEpoch"]) {
            finish("controller", at);
          }
          break;
        case "BecameLeader": {
          const found = lane();
          if (found === undefined) break;
          const list = listOf(found.leading, id);
          const epoch = String(fact["leaderEpoch"]);
          begin(list, `lead ${id} ${found.name}`, at, epoch, `leads e${epoch}`);
          break;
        }
        case "BecameFollower":
        case "ReplicaStopped":
          finish(`lead ${id} ${partition}-${fact["partition"]}`, at);
          break;
        default:
          break;
      }
    }
  }

  #walkFaults(): void {
    const byName = new Map(this.nodes.map((node) => [node.name, node]));
    for (const { fault, targets, from, to } of this.recording.faults) {
      const blocks = effectsOf(fault).link?.blocks;
      if (blocks === undefined || blocks === "quorum") continue;
      for (const target of targets) {
        const node = byName.get(target);
        const label = blocks === "each-target" ? "clogged" : "partitioned";
        node?.cut.push({ from, to: to ?? this.end, tone: "cut", label });
      }
    }
  }

  /** A transaction counts as committed when the first server applies it. */
  #walkTxns(): void {
    const { txns, txn: applied } = this.recording.zookeeper;
    const live = new Set<number>();
    let txn = 0;
    for (let i = 0; i < applied.length; i++) {
      const at = this.appliedAt[i] as number;
      for (; txn <= (applied[i] as number); txn++) {
        const number = txn;
        readTxn((txns[txn] as (typeof txns)[number])[1], at, {
          controller: (value) => this.controllers.push({ at, txn: number, value }),
          broker: (id, isLive) => {
            if (isLive) live.add(id);
            else live.delete(id);
            this.registrations.push({ at, txn: number, value: [...live].sort((a, b) => a - b) });
          },
          state: (topic, partition, value) => {
            const lane = this.partitionsByName.get(`${topic}-${partition}`);
            lane?.states.push({ at, txn: number, value });
          },
        });
      }
    }
  }

  /** Follows the metadata that KRaft leaders committed. */
  #walkMetadata(): void {
    const observers = new Observers();
    const none = () => {};
    let txn = 0;
    new KRaftMetadata(new QuorumView(observers), {
      settings: none,
      topic: none,
      assignment: none,
      deletion: none,
      broker: none,
      controllerEpoch: none,
      controller: (value, { at }) => void this.controllers.push({ at, txn: txn++, value }),
      state: (topic, partition, value, { at }) => {
        const lane = this.partitionsByName.get(`${topic}-${partition}`);
        lane?.states.push({ at, txn: txn++, value });
      },
    });
    for (const [at, node, fact] of this.recording.facts) {
      if (fact.kind === "MetadataCommitted") observers.emit(fact, node, at);
    }
  }

  #clientLanes(): ClientLane[] {
    const lanes = new Map<number, ClientLane>();
    const lane = (id: number): ClientLane => {
      const node = this.nodes[id] as LaneNode;
      const create = () => ({ node, ok: [], lost: [], failed: [], indeterminate: [], polled: [] });
      return getOrCreate(lanes, id, create);
    };
    const { sends, polls } = this.recording;
    const [sentAt, polledAt] = [fromDeltas(sends.at), fromDeltas(polls.at)];
    const lostSends = new Set(this.recording.lost.map(({ send }) => send));
    for (let i = 0; i < sends.node.length; i++) {
      const at = (sentAt[i] as number) + (sends.took[i] as number);
      const own = lane(sends.node[i] as number);
      const outcome = sends.outcome[i] as number;
      const acknowledged = lostSends.has(i) ? own.lost : own.ok;
      (outcome === 1 ? acknowledged : outcome === 2 ? own.failed : own.indeterminate).push(at);
    }
    for (let i = 0; i < polls.node.length; i++) {
      lane(polls.node[i] as number).polled.push(polledAt[i] as number);
    }
    // Applications use their own clients, so their rows show only the faults that hit them.
    for (const { id, group, status, cut } of this.nodes) {
      const lasted = [...status, ...cut].some(({ from, to }) => to - from > this.end / 100);
      if (!SERVERS.includes(group) && lasted) lane(id);
    }
    const all = [...lanes.values()].sort((a, b) => a.node.id - b.node.id);
    for (const { ok, lost, failed, indeterminate } of all) {
      for (const list of [ok, lost, failed, indeterminate]) list.sort((a, b) => a - b);
    }
    return all;
  }
}

/** Returns the value in force at a time or transaction, or null. */
export function committed<T>(
  list: readonly Committed<T | null>[],
  until: { readonly at: number } | { readonly txn: number },
): T | null {
  const reached = (one: Committed<T | null>) =>
    "at" in until ? one.at <= until.at : one.txn <= until.txn;
  return list.findLast(reached)?.value ?? null;
}

function wordOf(state: string): string {
  return state === "LOOKING" ? "looking" : "follows";
}

function decodeBatches({ batches }: Recording): Batches {
  return { ...batches, baseOffset: fromDeltas(batches.baseOffset) };
}
