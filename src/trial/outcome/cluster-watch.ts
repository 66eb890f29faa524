/**
 * Records the state that explains outages: leaders, ISRs, node states and rejected writes. Attach
 * it before the cluster boots, and query it after the trial.
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { javaHash } from "../../model/protocol/internal-topics.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import { type Micros, SECOND, type World } from "../../sim/index.ts";
import type { AdminObservation } from "../../workloads/admin.ts";
import { GroupReaders } from "./group-readers.ts";
import { listOf } from "./lists.ts";
import { OpenTransactions } from "./open-transactions.ts";

export interface PartitionState {
  readonly at: Micros;
  /** Broker id, or -1 if there is no leader. */
  readonly leader: number;
  readonly isr: readonly number[];
}

/** A run of responses with the same error. */
export interface Refusals {
  readonly error: string;
  readonly from: Micros;
  to: Micros;
}

export type MachineState = "running" | "down" | "paused";

type Of<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;

const STATES: { readonly [kind: string]: MachineState } = {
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

export class ClusterWatch {
  readonly #states = new Map<string, PartitionState[]>();
  readonly #refusals = new Map<string, Refusals[]>();
  readonly #machines = new Map<string, { readonly at: Micros; readonly state: MachineState }[]>();
  /** Changes of `min.insync.replicas`, by topic. */
  readonly #minIsr = new Map<string, { readonly at: Micros; readonly value: number }[]>();
  /** Registration changes, by broker. */
  readonly #registrations = new Map<number, { readonly at: Micros; readonly isLive: boolean }[]>();
  /** Times of controller elections. */
  readonly controllers: Micros[] = [];
  /** The operator's actions, in order. */
  readonly operations: { readonly at: Micros; readonly description: string }[] = [];
  readonly transactions: OpenTransactions;
  readonly groups: GroupReaders;
  readonly #deletedBelow = new Map<string, number>();
  readonly #compacted = new Map<string, Set<number>>();

  constructor(world: World, view: ClusterView) {
    const { observers } = world;
    this.transactions = new OpenTransactions(observers);
    this.groups = new GroupReaders(observers);
    view.onState(({ topic, partition, state }, _before, { at }) => {
      const { leader, isr } = state ?? { leader: -1, isr: [] };
      listOf(this.#states, `${topic}-${partition}`).push({ at, leader, isr });
    });
    view.onRegistration((broker, isLive, at) => {
      listOf(this.#registrations, broker).push({ at, isLive });
    });
    observers.on("ControllerElected", (_, _node, at) => void this.controllers.push(at));
    observers.on<AdminObservation>("AdminRequested", ({ operation }, _node, at) => {
      this.operations.push({ at, description: `operator: ${operation}` });
    });
    for (const [kind, state] of Object.entries(STATES)) {
      observers.on(kind, (_, node, at) => {
        listOf(this.#machines, world.node(node).name).push({ at, state });
      });
    }
    observers.on<Of<"ProduceAnswered">>("ProduceAnswered", (answered, _node, at) => {
      if (answered.errorCode !== ErrorCode.NONE) this.#refused(answered, at);
    });
    observers.on<Of<"TopicConfigApplied">>("TopicConfigApplied", (applied, _node, at) => {
      listOf(this.#minIsr, applied.topic).push({ at, value: applied.minInsyncReplicas });
    });
    observers.on<Of<"LogStartMoved">>("LogStartMoved", (moved) => {
      if (moved.reason !== "retention" && moved.reason !== "deleteRecords") return;
      const name = `${moved.topic}-${moved.partition}`;
      const known = this.#deletedBelow.get(name) ?? 0;
      this.#deletedBelow.set(name, Math.max(known, moved.logStartOffset));
    });
    observers.on<Of<"LogCleaned">>("LogCleaned", (cleaned) => this.#cleaned(cleaned));
  }

  #refused({ topic, partition, errorCode }: Of<"ProduceAnswered">, at: Micros): void {
    if (PASSING.includes(errorCode)) return;
    const runs = listOf(this.#refusals, `${topic}-${partition}`);
    const last = runs.at(-1);
    const error = errorName(errorCode);
    if (last?.error === error && at - last.to <= RETRIED_WITHIN) last.to = at;
    else runs.push({ error, from: at, to: at });
  }

  #cleaned({ topic, partition, removed }: Of<"LogCleaned">): void {
    const name = `${topic}-${partition}`;
    let offsets = this.#compacted.get(name);
    if (offsets === undefined) this.#compacted.set(name, (offsets = new Set()));
    for (const { batch, positions } of removed) {
      for (const position of positions) offsets.add(batch.baseOffset + position);
    }
  }

  /** Returns the partition's states in chronological order. */
  statesOf(partition: string): readonly PartitionState[] {
    return this.#states.get(partition) ?? [];
  }

  refusalsOf(partition: string): readonly Refusals[] {
    return this.#refusals.get(partition) ?? [];
  }

  machineAt(name: string, at: Micros): MachineState {
    return this.#machines.get(name)?.findLast((change) => change.at <= at)?.state ?? "down";
  }

  isRegistered(broker: number, at: Micros): boolean {
    const changes = this.#registrations.get(broker);
    return changes?.findLast((change) => change.at <= at)?.isLive ?? false;
  }

  /** Returns the times at which the broker registered or lost its registration. */
  registrationChanges(broker: number): Micros[] {
    return (this.#registrations.get(broker) ?? []).map(({ at }) => at);
  }

  /** Returns the times within a span at which the node started, stopped, paused or resumed. */
  machineChanges(name: string, from: Micros, to: Micros): Micros[] {
    const changes = this.#machines.get(name) ?? [];
    return changes.filter(({ at }) => at > from && at < to).map(({ at }) => at);
  }

  /**
   * Explains why a group or transactional id had no working coordinator, or returns null if it had
   * one. `topic` is the internal topic that stores it [GRP-1].
   */
  coordinatorTrouble(topic: string, name: string, at: Micros): string | null {
    const home = this.#home(topic, name);
    const broker = this.coordinatorAt(topic, name, at);
    if (home === null) return `${topic} did not exist yet`;
    if (broker === null) return `${home}, which stores ${name}, had no leader`;
    const machine = this.machineAt(broker, at);
    if (machine === "running") return null;
    return `${broker}, the coordinator of ${name}, was ${machine === "paused" ? "paused" : "down"}`;
  }

  /** Returns the leader of the partition that stores `name`, or null if it has none. */
  coordinatorAt(topic: string, name: string, at: Micros): string | null {
    const states = this.#states.get(this.#home(topic, name) ?? "") ?? [];
    const leader = states.findLast((one) => one.at <= at)?.leader ?? -1;
    return leader < 0 ? null : brokerName(leader);
  }

  /** Returns the times at which the coordinator or its state may have changed. */
  coordinatorChanges(topic: string, name: string): Micros[] {
    const states = this.#states.get(this.#home(topic, name) ?? "") ?? [];
    const brokers = new Set(states.map(({ leader }) => brokerName(leader)));
    const machines = [...brokers].flatMap((broker) => this.#machines.get(broker) ?? []);
    return [...states, ...machines].map(({ at }) => at);
  }

  /** Returns the partition that stores `name`, or null if the topic does not exist yet. */
  #home(topic: string, name: string): string | null {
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
      const { at, leader } = states[i] as PartitionState;
      if (at <= from) return false;
      if (at > to || leader < 0) continue;
      const before = states.findLast((state, j) => j < i && state.leader >= 0);
      if (before !== undefined && before.leader !== leader) return true;
    }
    return false;
  }

  deletedBelow(partition: string): number {
    return this.#deletedBelow.get(partition) ?? 0;
  }

  compacted(partition: string, offset: number): boolean {
    const offsets = this.#compacted.get(partition);
    if (offsets === undefined) return false;
    return offset < 0 ? offsets.size > 0 : offsets.has(offset);
  }
}
