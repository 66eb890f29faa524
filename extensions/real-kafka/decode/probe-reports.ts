/** Parses the lines in which the probe reports a server's state at the end of a turn. See java/probe. */

import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import type { TransactionChanged } from "../../../src/model/kafka/coordinator/transaction/observations.ts";
import type { QuorumRole } from "../../../src/model/kafka/quorum/observations.ts";
import type { LogInspected } from "../../../src/model/kafka/steps.ts";
import { partitionOf } from "../../../src/scenario/validation/admin-operations.ts";
import { configOf, type EffectiveConfig } from "./effective-config.ts";

/** A broker's Partition and its log. */
export interface ReplicaState {
  readonly kind: "replica";
  readonly topic: string;
  readonly partition: number;
  /** Empty if the log has none. */
  readonly topicId: string;
  /** -1 if the partition has no leader, and null until the replica has a role. */
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** The committed ISR, as a leader knows it. */
  readonly isr: readonly number[];
  /** Increases whenever the controller gives it an ISR, even the same one. */
  readonly isrUpdates: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  /** The base offset of the active segment. */
  readonly activeSegment: number;
  readonly recoveryPoint: number;
  readonly lastStableOffset: number;
}

/** The metadata that a KRaft node has loaded. */
export interface LoaderState {
  readonly kind: "loader";
  readonly endOffset: number;
  /** The end of the committed metadata in its own log, or -1 if it does not know. */
  readonly highWatermark: number;
  /** How many snapshots it has started to load. */
  readonly snapshots: number;
  readonly logStartOffset: number;
}

/** What a Partition must respect when it leads. A ReplicaState always follows in the same turn. */
export interface ReplicaLimits {
  readonly kind: "limits";
  readonly name: string;
  readonly followers: readonly number[];
  /** True while an ISR change of this partition is pending, or the broker has queued any other. */
  readonly isIsrPending: boolean;
  /** The follower that this partition's pending change adds, or -1. */
  readonly joining: number;
  readonly minInsyncReplicas: number;
  readonly maxLagMs: number;
  /** True if `cleanup.policy` includes `delete`. */
  readonly deletes: boolean;
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/** A KRaft controller. Each number is -1 if there is none. */
export interface VoterState {
  readonly kind: "voter";
  readonly role: QuorumRole;
  readonly epoch: number;
  /** The leader that it follows. */
  readonly leader: number;
  /** The candidate that it voted for in this epoch. */
  readonly vote: number;
  readonly highWatermark: number;
  readonly activeSegment: number;
  /** The epoch in which it is the active controller. */
  readonly activeEpoch: number;
}

/** A transactional id in its coordinator's memory. */
export interface Transaction
  extends Pick<
    TransactionChanged,
    "transactionalId" | "producerId" | "producerEpoch" | "topics" | "startTimestamp"
  > {
  readonly state: TransactionChanged["to"];
  readonly updateTimestamp: number;
  readonly timeoutMs: number;
}

/** One partition of `__transaction_state` in its coordinator's memory. */
export interface CoordinatorState {
  readonly kind: "transactions";
  readonly home: number;
  readonly coordinatorEpoch: number;
  /** True if the partition was just loaded. Otherwise `transactions` has only those that changed. */
  readonly isLoaded: boolean;
  readonly transactions: readonly Transaction[];
}

/** What a log has derived from its batches. */
export interface DerivedState extends Pick<LogInspected, "logEndOffset" | "epochs" | "producers"> {
  readonly kind: "derived";
  readonly name: string;
}

export type Report =
  | CoordinatorState
  | DerivedState
  | EffectiveConfig
  | LoaderState
  | ReplicaLimits
  | ReplicaState
  | VoterState
  /** The probe has found the Kafka server in the process. */
  | { readonly kind: "found" }
  /** The broker no longer hosts a replica, has compacted or moved it, or has given up fetching it. `name` is like `orders-0`. */
  | { readonly kind: "stopped" | "cleaned" | "moved" | "failed"; readonly name: string }
  /** A log directory has failed. */
  | { readonly kind: "offline"; readonly path: string }
  /** The last metadata record that a broker has applied. */
  | { readonly kind: "applied"; readonly offset: number; readonly epoch: number }
  /** In ZooKeeper mode, the controller as a broker knows it. `epoch` is 0 unless it is active itself. */
  | { readonly kind: "controller"; readonly broker: number; readonly epoch: number }
  /** A ZooKeeper server's role and tree. `zxid` is -1 while it has no tree. */
  | {
      readonly kind: "peer";
      readonly state: PeerState;
      readonly isBroadcasting: boolean;
      readonly zxid: number;
      readonly digest: number;
    }
  | {
      readonly kind: "peer-settings";
      readonly settings: readonly (readonly [key: string, value: string])[];
    }
  /** A thread has ended with an exception, or without being asked to. */
  | { readonly kind: "died"; readonly thread: string }
  /** The cleaner has given up on a partition. */
  | { readonly kind: "uncleanable" };

type PeerState = "LOOKING" | "FOLLOWING" | "LEADING";

const NO_ROLE = -2;

/** The error for a build in which the probe cannot find `what`. */
export function unreadableBuild(what: string): CannotRunKafka {
  return new CannotRunKafka(
    `cannot read the state of this Kafka build: ${what}. The probe in kafka-trial's extensions/real-kafka/java/probe must be adapted to it`,
  );
}

/** Throws CannotRunKafka if the line says that the build lacks a class or a field. */
export function readReport(line: string): Report {
  const [kind, ...fields] = line.split(" ");
  const [first = "", second = ""] = fields;
  switch (kind) {
    case "replica":
      return replicaOf(fields);
    case "config":
      return configOf(line);
    case "limits":
      return limitsOf(fields);
    case "derived":
      return derivedOf(fields);
    case "voter":
      return voterOf(fields);
    case "transactions":
      return coordinatorOf(line);
    case "offline":
      return { kind, path: fields.join(" ") };
    case "found":
    case "uncleanable":
      return { kind };
    case "stopped":
    case "cleaned":
    case "moved":
    case "failed":
      return { kind, name: first };
    case "applied":
      return { kind, offset: Number(first), epoch: Number(second) };
    case "loader":
      return loaderOf(fields);
    case "controller":
      return { kind, broker: Number(first), epoch: Number(second) };
    case "peer":
      return {
        kind,
        state: first as PeerState,
        isBroadcasting: second === "BROADCAST",
        zxid: Number(fields[2]),
        digest: Number(fields[3]),
      };
    case "peer-settings":
      return { kind, settings: fields.map((field) => field.split("=") as [string, string]) };
    case "died":
      return { kind, thread: fields.join(" ") };
    default:
      throw unreadableBuild(fields.join(" "));
  }
}

function replicaOf(fields: readonly string[]): ReplicaState {
  const [name = "", topicId = "", leader, leaderEpoch, partitionEpoch, isr = ""] = fields;
  const [highWatermark, firstUnstable] = [Number(fields[8]), Number(fields[12])];
  return {
    kind: "replica",
    ...partitionOf(name),
    topicId: topicId === "null" ? "" : topicId,
    leader: Number(leader) === NO_ROLE ? null : Number(leader),
    leaderEpoch: Number(leaderEpoch),
    partitionEpoch: Number(partitionEpoch),
    isr: isr.match(/\d+/g)?.map(Number) ?? [],
    isrUpdates: Number(fields[6]),
    logStartOffset: Number(fields[7]),
    highWatermark,
    logEndOffset: Number(fields[9]),
    activeSegment: Number(fields[10]),
    recoveryPoint: Number(fields[11]),
    lastStableOffset: firstUnstable >= 0 ? Math.min(firstUnstable, highWatermark) : highWatermark,
  };
}

function limitsOf(fields: readonly string[]): ReplicaLimits {
  const [name = "", followers = "", isPending, joining, minIsr, maxLag, deletes, ms, bytes] =
    fields;
  return {
    kind: "limits",
    name,
    followers: followers.match(/\d+/g)?.map(Number) ?? [],
    isIsrPending: isPending === "true",
    joining: Number(joining),
    minInsyncReplicas: Number(minIsr),
    maxLagMs: Number(maxLag),
    deletes: deletes === "true",
    retentionMs: Number(ms),
    retentionBytes: Number(bytes),
  };
}

function derivedOf([name = "", end, epochs = "", producers = ""]: readonly string[]): DerivedState {
  const rowsOf = (text: string): number[][] =>
    text
      .split(",")
      .slice(0, -1)
      .map((row) => row.split(":").map(Number));
  return {
    kind: "derived",
    name,
    logEndOffset: Number(end),
    epochs: rowsOf(epochs).map(([epoch = 0, startOffset = 0]) => ({ epoch, startOffset })),
    producers: rowsOf(producers).map(
      ([producerId = 0, producerEpoch = 0, lastSequence = 0, currentTxnStartOffset = 0]) => {
        return { producerId, producerEpoch, lastSequence, currentTxnStartOffset };
      },
    ),
  };
}

function loaderOf(fields: readonly string[]): LoaderState {
  const [endOffset = 0, highWatermark = 0, snapshots = 0, logStartOffset = 0] = fields.map(Number);
  return { kind: "loader", endOffset, highWatermark, snapshots, logStartOffset };
}

function voterOf(fields: readonly string[]): VoterState {
  const [type = "", epoch, leader, vote, highWatermark, activeSegment, activeEpoch] = fields;
  return {
    kind: "voter",
    role: type.replace("State", "").toLowerCase() as QuorumRole,
    epoch: Number(epoch),
    leader: Number(leader),
    vote: Number(vote),
    highWatermark: Number(highWatermark),
    activeSegment: Number(activeSegment),
    activeEpoch: Number(activeEpoch),
  };
}

function coordinatorOf(line: string): CoordinatorState {
  const [head = "", ...transactions] = line.split("\t");
  const [, home, epoch, isLoaded] = head.split(" ");
  return {
    kind: "transactions",
    home: Number(home),
    coordinatorEpoch: Number(epoch),
    isLoaded: isLoaded === "true",
    transactions: transactions.map(transactionOf),
  };
}

function transactionOf(text: string): Transaction {
  const [state, producerId, producerEpoch, started, updated, timeout, names = "", ...id] =
    text.split(" ");
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of names.split(",").filter(Boolean).map(partitionOf)) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  }
  return {
    transactionalId: id.join(" "),
    state: state as Transaction["state"],
    producerId: Number(producerId),
    producerEpoch: Number(producerEpoch),
    startTimestamp: Number(started),
    updateTimestamp: Number(updated),
    timeoutMs: Number(timeout),
    topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
  };
}
