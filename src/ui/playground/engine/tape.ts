/** The data that the engine sends to the page about one cluster, in time order. */
import type { CommandOutcome } from "../../../stories/status/command-tracker.ts";
import type { GroupStatus } from "../../../stories/status/group-tracker.ts";
import type { RecordTotals, TrackedRecord } from "../../../stories/status/record-tracker.ts";
import type { Status } from "../../../stories/status/status.ts";

/**
 * A story command and its time, in microseconds since the scene was ready. -1 means right after the
 * previous action.
 */
export type Action = readonly [at: number, command: string];

/** The commands that set up a cluster before its clock starts. The first one is `cluster`. */
export type Scene = readonly string[];

export type NodeStatus = "up" | "paused" | "down";

/**
 * A record in a log: its offset, its text as `send` takes it, and the leader epoch in which it was
 * written.
 */
export type Entry = readonly [offset: number, word: string, epoch: number];

/** One broker's log of a partition, and the role that it believes it has. */
export interface Replica {
  readonly broker: number;
  readonly role: "none" | "leader" | "follower";
  /** The leader that it follows, or -1. */
  readonly leader: number;
  readonly epoch: number;
  /** On a leader, the ISR that it knows to be committed. */
  readonly isr: readonly number[];
  readonly start: number;
  readonly end: number;
  readonly highWatermark: number;
  /** The most recent records. */
  readonly log: readonly Entry[];
}

export interface Partition {
  readonly topic: string;
  readonly partition: number;
  /** The elected leader, or -1. */
  readonly leader: number;
  readonly epoch: number;
  readonly isr: readonly number[];
  /** The smallest ISR that accepts writes with acks=all. */
  readonly minIsr: number;
  readonly replicas: readonly Replica[];
}

/** A client application. `group` is set for a member of a consumer group. */
export interface Client {
  readonly type: string;
  readonly group: string | null;
}

/** The cluster at one moment. */
export interface Frame {
  readonly t: number;
  /** `b1` with ZooKeeper, `ctl1` with KRaft. */
  readonly controller: string | null;
  /** The brokers that the controller considers alive. */
  readonly registered: readonly number[];
  /** The brokers that a KRaft controller knows, and has fenced. */
  readonly fenced: readonly number[];
  /** The brokers that have ever been started. */
  readonly brokers: readonly number[];
  /** The status of each node, by name. */
  readonly lives: { readonly [machine: string]: NodeStatus };
  readonly clients: { readonly [name: string]: Client };
  /** The nodes whose links are cut. */
  readonly cut: readonly string[];
  readonly partitions: readonly Partition[];
  readonly groups: readonly GroupStatus[];
  /** Every record that has been sent. Those of the scene have a negative `sentAt`. */
  readonly records: readonly Readonly<TrackedRecord>[];
  readonly totals: RecordTotals;
  /** The outcome of each action so far. */
  readonly commands: readonly CommandOutcome[];
  readonly status: Status;
  readonly settings: InForce;
}

/**
 * The settings of the cluster and of the scene's topic, producer and group. Where partitions differ, a
 * setting lists their values.
 */
export interface InForce {
  readonly mode: "kraft" | "zookeeper";
  readonly brokers: string;
  readonly partitions: string;
  readonly replicas: string;
  readonly min: string;
  readonly acks: string;
  readonly members: string;
  /** The seconds of silence after which a broker's session ends. */
  readonly sessionTimeout: number;
}

export type FlightKind =
  | "produce"
  | "data"
  | "fetch"
  | "mark"
  | "ok"
  | "error"
  | "control"
  | "group";

/** A message that is animated. */
export interface Flight {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** null while it is in flight, or if it was lost. */
  readonly arrived: number | null;
  readonly kind: FlightKind;
  /** The key of its label in the page's texts, or the records that it carries. */
  readonly description: string;
  readonly value: string;
}

/** An event that the page reports to the user. */
export type News = { readonly t: number } & (
  | {
      readonly kind: "sent";
      readonly word: string;
      readonly attempt: number;
      readonly partition: string;
    }
  | {
      readonly kind: "acknowledged";
      readonly word: string;
      readonly partition: number;
      readonly offset: number;
      readonly acks: number;
    }
  | { readonly kind: "failed"; readonly word: string; readonly code: string }
  | {
      readonly kind: "processed";
      readonly member: string;
      readonly partition: string;
      readonly offset: number;
      readonly word: string;
      /** The ID of the record in `Frame.records`. */
      readonly record: number;
    }
  | { readonly kind: "lost"; readonly word: string }
  | { readonly kind: "status" }
  | { readonly kind: "node"; readonly node: string; readonly life: NodeStatus }
  | {
      readonly kind: "leads";
      readonly broker: number;
      readonly partition: string;
      readonly epoch: number;
    }
  | { readonly kind: "isr"; readonly partition: string; readonly isr: readonly number[] }
  | { readonly kind: "fenced" | "unfenced"; readonly broker: number }
  | { readonly kind: "controller"; readonly node: string }
  | {
      readonly kind: "truncated" | "expired" | "compacted";
      readonly broker: number;
      readonly partition: string;
      readonly records: number;
    }
  | { readonly kind: "rebalance"; readonly group: string; readonly reason: string }
  | { readonly kind: "assigned"; readonly group: string }
  | { readonly kind: "printed"; readonly command: string; readonly lines: readonly string[] }
);

export type NewsKind = News["kind"];

/** Everything new since the last response. `arrivals` complete flights from earlier responses. */
export interface Reel {
  readonly now: number;
  readonly frames: readonly Frame[];
  readonly flights: readonly Flight[];
  readonly arrivals: readonly (readonly [id: number, at: number])[];
  readonly news: readonly News[];
  /** When each action so far has finished. */
  readonly ends: readonly number[];
}

export interface Ask {
  readonly id: number;
  /** Identifies one of the clusters that run side by side. */
  readonly lane: number;
  readonly scene: Scene;
  readonly actions: readonly Action[];
  /** The time to run to, at most. */
  readonly until: number;
  /** True if playback stops after the next event and its immediate consequences. */
  readonly next: boolean;
  /** The last `reported` value that the page received for this cluster, or 0. */
  readonly known: number;
}

export interface Answer {
  readonly id: number;
  /** True if the reel restarts from the beginning. */
  readonly anew: boolean;
  readonly reel: Reel | null;
  /** A counter of responses, which the page sends back as `known`. */
  readonly reported: number;
  readonly failure: Failure | null;
}

/** Why a cluster could not go on. */
export interface Failure {
  /** The index of the action that failed, or -1 if it was none of them. */
  readonly action: number;
  /** The core's message, in English. */
  readonly message: string;
  /** The word that was not understood, and the closest known one. */
  readonly unknown: { readonly word: string; readonly near: string | null } | null;
}
