/**
 * The cluster as it is: as committed, and as each node believes. Whoever wants to know who leads, asks here.
 *
 *     const view = new ClusterView(world.observers);      // before anything starts
 *     const orders = view.partition("orders", 0);
 *     orders.state?.leader          // who leads, as committed: a broker id, -1 for nobody
 *     orders.state?.isr             // and the epochs; `assignment` has the replicas
 *     orders.replicas[2]?.role      // what broker 2 takes itself for; its epochs, log end, high watermark
 *     view.controller               // broker id or null; `controllerEpoch`, `liveBrokers`, `topics`
 *     view.lives[node]              // whether a machine and its process run
 *     view.onState((partition, before, { at }) => ...)    // each committed change, when it is in force
 *
 * Everything follows from observations; nothing is asked of a process. What is committed comes through
 * metadata.ts, which a reader of each control plane calls; what nodes believe is kept by beliefs.ts. The
 * view listens before whoever asks it, so that it has an observation when they hear of it.
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type {
  Leadership,
  ReplicaAssignment,
  TopicNode,
} from "../../model/kafka/zookeeper/znodes.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import { Beliefs, type BrokerView, type Life } from "./beliefs.ts";
import { Ensemble } from "./ensemble.ts";
import { KRaftMetadata } from "./kraft-metadata.ts";
import type { Commit, Metadata } from "./metadata.ts";
import { Partitions, type PartitionView } from "./partition-view.ts";
import { QuorumView } from "./quorum-view.ts";
import { readRestored, readTxn } from "./zookeeper-metadata.ts";

export type { Commit } from "./metadata.ts";
export type { PartitionView, ReplicaView } from "./partition-view.ts";

type Of<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;

/** The partition has the new value already. */
type Changed<T> = (partition: PartitionView, before: T | null, commit: Commit) => void;

export class ClusterView {
  /** ZooKeeper: its servers, and the one sequence of what they committed. */
  readonly ensemble: Ensemble;
  /** KRaft: the controllers, and the one sequence of what they committed. */
  readonly quorum: QuorumView;
  /** Partitions of each topic that exists, in order of creation. */
  readonly topics = new Map<string, readonly PartitionView[]>();
  /** Topics whose deletion was asked for and is not complete. */
  readonly deletions = new Set<string>();
  /** Ids of the brokers that are registered. */
  readonly liveBrokers = new Set<number>();
  /** Broker id, as committed; null between two controllers. */
  controller: number | null = null;
  controllerEpoch: number | null = null;
  /** The one that has heard of its election, until it resigns or its registration as such is gone. */
  activeController: number | null = null;
  #activeEpoch = -1;
  readonly #partitions = new Partitions();
  readonly #beliefs: Beliefs;
  readonly #assigned: Changed<ReplicaAssignment>[] = [];
  readonly #states: Changed<Leadership>[] = [];
  readonly #elections: ((broker: number) => void)[] = [];
  readonly #registrations: ((broker: number, isLive: boolean, at: Micros) => void)[] = [];

  constructor(observers: Observers) {
    this.ensemble = new Ensemble(observers);
    this.#beliefs = new Beliefs(observers, this.#partitions);
    this.quorum = new QuorumView(observers);
    const metadata = this.#metadata();
    new KRaftMetadata(this.quorum, metadata);
    this.quorum.onCommitted(() => {
      this.#partitions.isKRaft = true;
    });
    this.ensemble.onCommitted((txn, _zxid, at) => readTxn(txn, at, metadata));
    this.ensemble.onForgotten(({ restored, at }) => readRestored(restored, at, metadata));
    observers.on<Of<"ControllerElected">>("ControllerElected", ({ broker, controllerEpoch }) => {
      if (controllerEpoch < this.#activeEpoch) return;
      this.activeController = broker;
      this.#activeEpoch = controllerEpoch;
    });
    observers.on<Of<"ControllerResigned">>("ControllerResigned", ({ broker, controllerEpoch }) => {
      if (this.activeController !== broker || controllerEpoch < this.#activeEpoch) return;
      this.activeController = null;
    });
  }

  /** Of a partition that nobody has heard of, nothing is known. */
  partition(topic: string, partition: number): PartitionView {
    return this.#partitions.get(topic, partition);
  }

  /** Of how many partitions a broker takes itself for the leader. */
  ledBy(broker: number): number {
    return this.#partitions.all().filter(({ replicas }) => replicas[broker]?.role === "leader")
      .length;
  }

  /** By broker id: what each takes itself for; undefined before its first start. */
  get brokers(): readonly (BrokerView | undefined)[] {
    return this.#beliefs.brokers;
  }

  /** By node id; undefined before the first start. */
  get lives(): readonly (Life | undefined)[] {
    return this.#beliefs.lives;
  }

  /** Replicas were assigned, or taken away with the topic: then `assignment` is null. */
  onAssigned(listener: Changed<ReplicaAssignment>): void {
    this.#assigned.push(listener);
  }

  /** A leader, an ISR or an epoch was committed, or deleted: then `state` is null. */
  onState(listener: Changed<Leadership>): void {
    this.#states.push(listener);
  }

  /** A broker was registered, or is so no more; in KRaft unfenced and fenced. */
  onRegistration(listener: (broker: number, isLive: boolean, at: Micros) => void): void {
    this.#registrations.push(listener);
  }

  /** The election of a controller is committed; the winner may not know yet. */
  onControllerChosen(listener: (broker: number) => void): void {
    this.#elections.push(listener);
  }

  #metadata(): Metadata {
    const member = <T>(set: Set<T>) => {
      return (value: T, is: boolean) => void (is ? set.add(value) : set.delete(value));
    };
    return {
      topic: (name, topic, commit) => this.#topic(name, topic, commit),
      state: (topic, partition, state, commit) => {
        this.#state(this.partition(topic, partition), state, commit);
      },
      deletion: member(this.deletions),
      broker: (id, isLive, { at }) => {
        if (this.liveBrokers.has(id) === isLive) return;
        if (isLive) this.liveBrokers.add(id);
        else this.liveBrokers.delete(id);
        for (const listener of this.#registrations) listener(id, isLive, at);
      },
      controller: (broker, { restored }) => {
        this.controller = broker;
        // Who held it before what was lost does not say so again.
        if (broker === null || restored) this.activeController = broker;
        else for (const listener of this.#elections) listener(broker);
      },
      controllerEpoch: (epoch, { restored }) => {
        this.controllerEpoch = epoch;
        if (restored) this.#activeEpoch = epoch ?? -1;
      },
    };
  }

  #topic(name: string, topic: TopicNode | null, commit: Commit): void {
    const assignments = topic?.partitions ?? [];
    const partitions = assignments.map((_, index) => this.partition(name, index));
    if (topic === null) this.topics.delete(name);
    else this.topics.set(name, partitions);
    const changed: (() => void)[] = [];
    for (const partition of this.#partitions.of(name).filter(Boolean)) {
      const before = partition.assignment;
      const assignment = assignments[partition.partition] ?? null;
      if (topic !== null && assignment === null && before === null) continue;
      partition.assignment = assignment;
      // Of a deleted topic it is still known; what never was is no deleted topic.
      if (assignment !== null) partition.topicId = topic?.topicId || null;
      else if (commit.restored) partition.topicId = null;
      else partition.endTopic();
      changed.push(() => {
        for (const listener of this.#assigned) listener(partition, before, commit);
      });
    }
    // Whoever hears of a partition sees the whole topic.
    for (const tell of changed) tell();
  }

  #state(partition: PartitionView, state: Leadership | null, commit: Commit): void {
    const before = partition.state;
    partition.state = state;
    if (commit.restored) {
      // The next leader has a lower epoch than the last.
      const epoch = state?.leaderEpoch ?? -1;
      partition.newestLeaderEpoch = Math.min(partition.newestLeaderEpoch, epoch);
    } else if (state === null) partition.endTopic();
    for (const listener of this.#states) listener(partition, before, commit);
  }
}
