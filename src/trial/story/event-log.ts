/**
 * Keeps the observations that a story may tell. They are rare, and no sentence is written until a story
 * is read, so a campaign pays little for them.
 */
import type { ClusterIdMismatch } from "../../model/kafka/broker/rejection-steps.ts";
import type { TransactionTimeoutChecked } from "../../model/kafka/coordinator/steps.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName, type Roles } from "../../observe/state/roles.ts";
import type { Micros, Observation, ObservationKind, World } from "../../sim/index.ts";
import type { KnownObservation } from "../observation-kinds.ts";
import { Rejections } from "./rejections.ts";

const ALWAYS_KEPT: readonly ObservationKind[] = [
  "BrokerFenced",
  "BrokerSessionExpired",
  "ConsumerReset",
  "ControlledShutdownServed",
  "ControllerElected",
  "ControllerResigned",
  "FollowerFailed",
  "GroupAssigned",
  "LogDirectoryFailed",
  "LogTruncated",
  "MemberRemoved",
  "NodeExited",
  "NodeKilled",
  "NodePaused",
  "NodePoweredOff",
  "NodeResumed",
  "NodeStarted",
  "PollIntervalExceeded",
  "QuorumNodeHalted",
  "QuorumRoleChanged",
  "ReassignmentCompleted",
  "TopicDeleted",
  "TruncationDetected",
  "ZkClientState",
  "ZkLeaderServing",
  "ZkLoadFailed",
  "ZkLogLoaded",
  "ZkSessionExpiring",
  "ZkSnapshotInstalled",
  "ZkStateChanged",
  "ZkTransactionsMissing",
  "ZkTruncated",
];

const OF_RECORDS: readonly ObservationKind[] = [
  "RecordSent",
  "LogAppended",
  "HighWatermarkMoved",
  "RecordAcknowledged",
  "RecordFailed",
  "RecordsPolled",
];

export type LoggedEvent =
  | KnownObservation
  | ClusterIdMismatch
  | TransactionTimeoutChecked
  /** ZooKeeper has committed the end of a session, which deletes these znodes. */
  | { readonly kind: "SessionClosed"; readonly session: number; readonly paths: readonly string[] }
  /** The committed metadata has gained or lost a live broker. */
  | { readonly kind: "LivenessChanged"; readonly isLive: boolean; readonly isKRaft: boolean }
  | { readonly kind: "Described"; readonly description: string };

export interface LogEntry {
  readonly event: LoggedEvent;
  /** The node's name. */
  readonly node: string;
  readonly at: Micros;
}

/** The cluster just before a fault began or ended. */
interface FaultContext {
  readonly controller: string | undefined;
  readonly zooKeeperLeader: string | undefined;
  readonly retransmissions: number;
}

/** The subject of a story that is told in full detail. */
export interface CloseUp {
  /** The partition whose every record is followed, such as `orders-0`. */
  readonly partition: string | null;
  /** Also follow every transaction of ZooKeeper. */
  readonly zooKeeper: boolean;
  /** The story leads up to this time, whatever else the trial finds. */
  readonly until: Micros;
  /** Describes the observations that the core does not know. */
  readonly describe: (observation: Observation, node: string) => string | null;
}

const LOGS = new WeakMap<World, EventLog>();

/** Makes a trial's narrative follow single records. Call it before the trial starts. */
export function followClosely(world: World, closeUp: CloseUp): void {
  LOGS.get(world)?.follow(closeUp);
}

export class EventLog {
  readonly entries: LogEntry[] = [];
  /** The steps of all records, if `keepRecords` was called. */
  readonly ofRecords: LogEntry[] = [];
  readonly rejections: Rejections;
  readonly beforeFaults = new Map<Micros, FaultContext>();
  /** Every partition that has had a state, including deleted ones. */
  readonly partitions = new Set<string>();
  closeUp: CloseUp | null = null;
  readonly #world: World;

  constructor(world: World, view: ClusterView, roles: Roles) {
    const { observers } = world;
    LOGS.set(world, this);
    this.#world = world;
    this.rejections = new Rejections(world);
    for (const kind of ALWAYS_KEPT) observers.on(kind, this.#add);
    observers.onStep("ClusterIdMismatch", this.#add);
    observers.onStep("TransactionTimeoutChecked", (check, node, at) => {
      if (check.isAborted) this.#add(check, node, at);
    });
    view.ensemble.onCommitted((txn, _zxid, at) => {
      if (txn.type !== "closeSession") return;
      this.#add({ kind: "SessionClosed", session: txn.session, paths: txn.paths }, -1, at);
    });
    view.onState(({ name }) => void this.partitions.add(name));
    view.onRegistration((broker, isLive, at) => {
      const event = { kind: "LivenessChanged", isLive, isKRaft: view.isKRaft } as const;
      this.entries.push({ event, node: brokerName(broker), at });
    });
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      observers.on(kind, (_fault, _node, at) => {
        if (this.beforeFaults.has(at)) return;
        this.beforeFaults.set(at, {
          controller: roles.controller()?.name,
          zooKeeperLeader: roles.zooKeeperLeader()?.name,
          retransmissions: world.network.retransmissions,
        });
      });
    }
  }

  /** A user's check can fail at any record, and its story then tells that record's path. */
  keepRecords(): void {
    for (const kind of OF_RECORDS) {
      this.#world.observers.on(kind, (event, node, at) => {
        this.ofRecords.push({ event: event as KnownObservation, node: this.#nameOf(node), at });
      });
    }
  }

  follow(closeUp: CloseUp): void {
    this.closeUp = closeUp;
    this.#world.observers.onAny((observation, node, at) => {
      const event = observation as KnownObservation;
      if (ALWAYS_KEPT.includes(event.kind)) return;
      const description = closeUp.describe(event, this.#nameOf(node));
      if (description !== null) this.#add({ kind: "Described", description }, node, at);
      else if (partitionOf(event) === closeUp.partition) this.#add(event, node, at);
      else if (closeUp.zooKeeper && "server" in event) this.#add(event, node, at);
    });
  }

  readonly #add = (event: LoggedEvent, node: number, at: Micros): void => {
    this.entries.push({ event, node: this.#nameOf(node), at });
  };

  #nameOf(node: number): string {
    return node < 0 ? "" : this.#world.node(node).name;
  }
}

/** Returns the name of the partition that an event or a finding is about. */
export function partitionOf(subject: object | undefined): string | undefined {
  const { topic, partition } = (subject ?? {}) as { topic?: string; partition?: number };
  return topic === undefined || partition === undefined ? undefined : `${topic}-${partition}`;
}
