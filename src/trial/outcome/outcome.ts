/**
 * The effect of a trial on the user's data: what happened to acknowledged records, when clients
 * could not write or read, and how long writes took. It is plain data, computed once per trial, and
 * is independent of what Kafka guarantees.
 */

import type { DiskUse, SaturatedDisk } from "../../observe/disk-use.ts";
import type { EndlessState, Health, TopicHealth } from "../../observe/state/health.ts";
import type { AbsentVoter } from "../../observe/state/quorum-health.ts";
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Micros } from "../../sim/index.ts";
import type { NotCounted } from "../../workloads/history-recorder.ts";
import type { EndlessCopy } from "../progress/endless-copies.ts";
import type { Volume, Volumes } from "../volume.ts";
import type { ProcedureTime } from "./actions/action-result.ts";
import type { ExistingOutcome } from "./existing-outcome.ts";
import type { Load, SaturatedNetwork } from "./health/load.ts";
import type { Resync } from "./health/resync-watch.ts";
import type { UnlimitedWork } from "./health/unlimited-work.ts";
import type { BlamedFault, RootCause } from "./outages/root-causes.ts";
import type { Wait } from "./outages/wait-for.ts";

/** What happened to the clients' records in a trial, whether or not Kafka guarantees otherwise. */
export interface Outcome {
  /** Present if a served cluster could not count all records. The other fields leave those out. */
  readonly notCounted?: NotCounted;
  /**
   * Present if applications or a served cluster's clients sent records. Only their requests are
   * visible, so `outOfOrder` follows first attempts on the wire and leaves out reordering inside a
   * client library. `equalRecords` counts the written records that repeat the topic, key and value of
   * another one. They count as separate records, although each may be a duplicate. `assumedRetries`
   * counts the attempts without a sequence number that were taken for retries, because an equal record
   * had just failed.
   */
  readonly wireOnly?: { readonly equalRecords: number; readonly assumedRetries: number };
  /** Records whose write was acknowledged to the client. */
  readonly acknowledged: number;
  /** How many of those were sent with `acks=0`, so that no broker responded. Absent if none were. */
  readonly unconfirmed?: number;
  /**
   * Acknowledged records that are missing at the end and were not deleted on purpose. Here, and in `unreadable`
   * and `skipped`, each batch of a topic's existing data counts as a record.
   */
  readonly lost: number;
  /** How many of those were sent with `acks=0`. Absent if none were. */
  readonly lostUnconfirmed?: number;
  /** Acknowledged records in partitions that could not be read to the end. */
  readonly unreadable: number;
  /** For the partitions with unreadable records that lost brokers leave without a leader. Absent if none. */
  readonly uncleanElections?: readonly UncleanElection[];
  /** The states that nodes lost for good leave the cluster in. `health` has only their time in the trial. */
  readonly endlessStates?: readonly EndlessState[];
  /** Present if no final read was completed. `unreadable` then counts unchecked records, not damage. */
  readonly isReadBackSkipped?: true;
  /** Acknowledged records removed by retention, compaction or an operator. */
  readonly deleted: number;
  /** What became of the topics' existing data, in bytes. Absent unless a topic has a `size`. */
  readonly existing?: ExistingOutcome;
  /** Records that were seen at more than one offset. */
  readonly duplicated: number;
  /**
   * Records stored after a record that the same producer sent later to the same partition, or first read
   * after a later record with the same key in another partition.
   */
  readonly outOfOrder: number;
  /** How many of those came after a later record with their own key. Absent if no record is out of order. */
  readonly outOfOrderPerKey?: number;
  /** Records that a consumer or group moved past and never processed. */
  readonly skipped: number;
  /** How many times a group or a stream application processed a record again. */
  readonly reprocessed: number;
  /** The largest consumer lag, or null if no record ever waited for a reader. */
  readonly lag: Lag | null;
  /** The readers that fell behind, worst first. */
  readonly backlogs: readonly Backlog[];
  /** The readers that read nothing at all, although records waited. Absent if there are none. */
  readonly silent?: readonly SilentReader[];
  /** The clients that had not recovered when the trial ended. Absent if there are none. */
  readonly stuck?: readonly StuckClient[];
  /** The members that their group did not admit because of a setting. Absent if there are none. */
  readonly lockedOut?: readonly LockedOut[];
  /**
   * Records that were due but never sent, because their producer had `maxOpen` sends in flight.
   */
  readonly unsent: number;
  /** Those of `unsent` that were skipped by the limit that a search, such as the swarm, sets for speed. */
  readonly unsentForSpeed?: number;
  /** Non-transactional sends that definitely failed. */
  readonly refused: number;
  /** Non-transactional sends whose result the client never learned. */
  readonly indeterminate: number;
  /** The part of each count that producers with a `throughput` sent, or that is existing data, in bytes. */
  readonly volumes?: Volumes;
  /** Details for the partitions with lost, unreadable, duplicated, reordered or skipped records. */
  readonly partitions: readonly PartitionOutcome[];
  /** The figures of each topic, in the order of their names. Absent unless clients used several topics. */
  readonly topics?: readonly TopicOutcome[];
  /** The figures of each group, and of each consumer without one. Absent unless there are several. */
  readonly readers?: readonly ReaderOutcome[];
  /** The figures for a condition that is limited to a topic or a group. Absent in earlier releases. */
  readonly scopes?: readonly ScopeOutcome[];
  /**
   * The longest outage of each group member in committing offsets and in joining its group, longest first.
   * They belong to no partition, so `outages` leaves them out. Absent if there are none.
   */
  readonly memberOutages?: readonly MemberOutage[];
  /**
   * Outages in order of their start. At most 200 are listed, which are the longest of each period, of each
   * topic, and of all.
   */
  readonly outages: readonly Outage[];
  /** The length of the longest outage, or 0 if there was none. */
  readonly longestOutage: Micros;
  /**
   * The time in which any client could not write or read. Reads include the gaps in which no record
   * was waiting, because the partition had no running leader or its writes were out.
   */
  readonly downtime: { readonly writes: Micros; readonly reads: Micros };
  /** The longest span in which a partition had no running leader. Absent if there was none. */
  readonly longestLeaderless?: { readonly from: Micros; readonly to: Micros };
  /**
   * Share of the load phase, from 0 to 1, in which clients could write and read. Null if there were
   * no such clients.
   */
  readonly available: { readonly writes: number | null; readonly reads: number | null };
  /**
   * Like `available`, but a client with nothing to do also counts as unable to work while it has no
   * working leader. Screens show these shares.
   */
  readonly actuallyAvailable: Outcome["available"];
  /** How often and how long producers waited across a change of leader. */
  readonly failover: { readonly count: number; readonly longest: Micros };
  /** Controller elections during the load phase. */
  readonly controllerElections: number;
  /** Time from `send` to the acknowledgment. */
  readonly latency: Latency;
  /** The load of the scenario's producers. Absent without one. */
  readonly load?: Load;
  /** The networks that were saturated for two seconds or more, longest first. Absent if there are none. */
  readonly saturated?: readonly SaturatedNetwork[];
  /** Each disk that has a size, at its fullest. The fullest comes first. Absent if there are none. */
  readonly disks?: readonly DiskUse[];
  /** The disks that were saturated for two seconds or more, longest first. Absent if there are none. */
  readonly saturatedDisks?: readonly SaturatedDisk[];
  /** The figures that operators watch. Absent if they were not measured. */
  readonly health?: Health;
  /**
   * Like `health`, but it includes what a second failure hid from Kafka's metrics. `--fail-on`
   * tests these figures. Absent if they are those of `health`.
   */
  readonly actualHealth?: Health;
  /** The actual health of the user's topics and of the internal ones. Absent if it was not measured. */
  readonly topicHealth?: TopicHealth;
  /** Set if `topicHealth` is unknown, so that the user's topics cannot be told from the internal ones. */
  readonly isHealthUndivided?: true;
  /** The voters that stayed out of a working quorum for a second or longer. Absent if there are none. */
  readonly absentVoters?: readonly AbsentVoter[];
  /** How long restarted brokers took to be in sync. Absent if none restarted. */
  readonly resync?: Resync;
  /** The copies and recoveries of 100 KB or more that no rate limited. Absent if there are none. */
  readonly unlimitedWork?: readonly UnlimitedWork[];
  /**
   * The faults and actions whose `patience` ran out, and a written move or copy that never ends. Each fails the
   * trial. Absent if there are none.
   */
  readonly stuckProcedures?: readonly StuckProcedure[];
  /** The total time of each rolling restart, plan of moves and chain of waits. Absent if there are none. */
  readonly procedures?: readonly ProcedureTime[];
  /** The replicas that never catch up at this load, whether or not that fails the trial. */
  readonly endlessCopy?: EndlessCopy & StuckProcedure;
  /**
   * The partitions that replicas were still copying when the load ended, after the user's faults and moves.
   * Without the load, they were out of sync for less time. Absent if there are none.
   */
  readonly unfinishedCopies?: readonly string[];
  /** Present if a written `duration` ended the load before the written faults and actions had ended. */
  readonly cutPlan?: Pick<UntestedRequirement, "reason" | "bearsOn">;
}

/** A fault or an action that gave up waiting. */
export interface StuckProcedure {
  /** When it gave up. */
  readonly at: Micros;
  /** What it waited for, with the partitions and replicas. */
  readonly description: string;
}

/** The part of a trial's outcome that concerns one partition. */
export interface PartitionOutcome {
  /** The partition's name, such as `orders-0`. */
  readonly partition: string;
  /** Acknowledged records that are missing at the end and were not deleted on purpose. */
  readonly lost: number;
  /** First and last lost offset, or null if the client never learned the offsets. */
  readonly lostOffsets: readonly [first: number, last: number] | null;
  /** When the first and last lost records were acknowledged. */
  readonly lostSpan: readonly [from: Micros, to: Micros] | null;
  /** Acknowledged records that could not be checked, because the partition could not be read to the end. */
  readonly unreadable: number;
  /** Records that were seen at more than one offset. */
  readonly duplicated: number;
  /** Records that were stored or read out of order. */
  readonly outOfOrder: number;
  /** Records that a consumer or group moved past and never processed. */
  readonly skipped: number;
}

/** What an unclean election would do for a partition whose possible leaders are gone for good. */
export interface UncleanElection {
  /** The partition's name, such as `orders-0`. */
  readonly partition: string;
  /** The broker that it would elect, such as `b2`. */
  readonly leader: string;
  /** How many of the unreadable records this broker has. The others would be lost. */
  readonly records: number;
  /** The part of `records` that has a size. Absent if there is none. */
  readonly volume?: Volume | undefined;
}

/** The part of a trial's outcome that concerns one topic. `Outcome.partitions` has its damaged records. */
export interface TopicOutcome {
  /** The topic's name. An internal topic is listed only if a client had an outage in it. */
  readonly topic: string;
  /** Records whose write was acknowledged to the client. */
  readonly acknowledged: number;
  /** Non-transactional sends that failed, or whose result the client never learned. */
  readonly failedSends: number;
  /** The longest outage of writes in any of its partitions, or 0 if there was none. */
  readonly noWrites: Micros;
  /** The longest outage of reads in any of its partitions, or 0 if there was none. */
  readonly noReads: Micros;
  /** As `Load.p99`. Absent if none of the scenario's producers wrote to the topic. */
  readonly p99?: Micros | null;
  /** As in `Outcome`, for this topic. */
  readonly volumes?: Volumes;
}

/** The part of a trial's outcome that concerns one consumer group, or one consumer without a group. */
export interface ReaderOutcome {
  /** The consumer's name, or its group's name if it has one. */
  readonly client: string;
  /** Records that it moved past and never processed. */
  readonly skipped: number;
  /** How many times it processed a record again. */
  readonly reprocessed: number;
  /** As in `Outcome`, for this reader. */
  readonly volumes?: Volumes;
  /** Its longest outage in any partition, or 0 if there was none. */
  readonly noReads: Micros;
}

/** The figures of one topic or consumer group, with the meaning that they have in `Outcome`. */
export interface ScopeOutcome {
  /** Whether it is about a topic or a consumer group. */
  readonly kind: "topic" | "group";
  /** The name of that topic or group. */
  readonly name: string;
  /** The topics that a group reads, or the groups and consumers that read a topic. */
  readonly related: readonly string[];
  /** A group has only the figures of its reading, and counts the records of its topics as `acknowledged`. */
  readonly figures: Pick<
    Outcome,
    | "acknowledged"
    | "lost"
    | "unreadable"
    | "duplicated"
    | "outOfOrder"
    | "skipped"
    | "reprocessed"
    | "refused"
    | "indeterminate"
    | "volumes"
    | "lag"
    | "longestOutage"
    | "load"
    | "health"
  >;
}

/** A span in which a member of a group tried to commit offsets, or to join, and could not. */
export interface MemberOutage {
  readonly of: "commits" | "joins";
  readonly client: string;
  readonly group: string;
  readonly from: Micros;
  readonly to: Micros;
}

/** Acknowledged records in one partition that a consumer or group had not read yet. */
export interface Lag {
  readonly records: number;
  /** The part of `records` that producers with a `throughput` sent. Absent if there is none. */
  readonly volume?: Volume;
  readonly partition: string;
  /** The consumer's name, or its group's name if it has one. */
  readonly client: string;
  readonly at: Micros;
}

/** The largest lag of a consumer or group, over all of its partitions. */
export interface Backlog extends Omit<Lag, "partition"> {
  /** When the lag was down to 5% of this peak, or null if it never was. */
  readonly caughtUpAt: Micros | null;
  /** The lag at the end of the trial. */
  readonly left: number;
  /** As `volume`, for `left`. */
  readonly volumeLeft?: Volume;
}

/** A reader that read nothing at all, although records waited. */
export interface SilentReader {
  /** The consumer's name, or its group's name if it has one. */
  readonly client: string;
  /** The acknowledged records in its partitions. */
  readonly records: number;
  /** The part of `records` that producers with a `throughput` sent. Absent if there is none. */
  readonly volume?: Volume;
}

/** A client that had not recovered after the faults had ended and its own timeouts had passed. */
export interface StuckClient {
  /** The client's name, or its group's name if it has one. */
  readonly client: string;
  readonly of: "writes" | "reads" | "commits" | "transactions";
  /** The first partition that it is stuck on. For transactions, that is its coordinator's. */
  readonly partition: string;
  /** The acknowledged records that a group or consumer never got to. */
  readonly unread?: number;
  /** The part of `unread` that producers with a `throughput` sent. Absent if there is none. */
  readonly volume?: Volume;
  /** The last error that the client reported, or null if it was just waiting. */
  readonly error: string | null;
  /** Why it is stuck, or null if the trial does not show that. */
  readonly reason: string | null;
  /** Set if the reason is that the cluster did not recover, or that the partition does not exist. */
  readonly obstacle?: "cluster-down" | "no-partition";
  /** The name of the waiver that gives the reason, if one does. */
  readonly waiver?: string;
}

/** A member that its group did not admit because of a setting. */
export interface LockedOut {
  readonly client: string;
  readonly group: string;
  /** Kafka's name for the error. */
  readonly error: string;
  /** Names the setting. */
  readonly reason: string;
}

/** A span in which a client tried to write or read a partition and made no progress. */
export interface Outage {
  readonly of: "writes" | "reads";
  /** The partition's name, or `ZooKeeper` for one of the `zookeeperClients`. */
  readonly partition: string;
  /** The client's name, or its group's name if it has one. */
  readonly client: string;
  readonly from: Micros;
  readonly to: Micros;
  /** Consecutive spans that cover the whole outage. */
  readonly spans: readonly OutageSpan[];
  /**
   * The requests that brokers rejected meanwhile. Produce requests include those of the partition's other
   * producers.
   */
  readonly rejected: readonly ErrorCount[];
  /** The errors that the client's library returned meanwhile, under its own names. */
  readonly reported: readonly ErrorCount[];
}

/** What can keep a client from making progress. Later releases may add states. */
export type BlockingState =
  | "no-quorum"
  | "no-controller"
  | "no-leader"
  | "leader-stopped"
  | "leader-not-ready"
  | "under-min-isr"
  | "replication"
  | "follower-backoff"
  | "network"
  | "saturated"
  | "disk"
  | "read-replica"
  | "former-leader"
  | "no-response"
  | "client-backoff"
  | "errors"
  | "unassigned"
  | "open-transaction"
  | "setting"
  | "indirect"
  | "unknown";

/** A part of an outage, with its blocking state and the faults behind it. */
export interface OutageSpan extends BlockedSpan {
  /** The injected faults at which its chains of waits end, in the order of injection. */
  readonly faults: readonly BlamedFault[];
  /** The chains of waits that held during the span. They are consecutive, and cover all of it. */
  readonly causes: readonly Cause[];
}

/** A period with a blocking state that was true for all of it. */
export interface BlockedSpan {
  readonly from: Micros;
  readonly to: Micros;
  readonly state: BlockingState;
  /**
   * The partition that the state is about. It can be another one that the client needs, such as its
   * coordinator's.
   */
  readonly partition: string;
  /** The state as a clause, such as `the leader b2 waits for b1, which is down`. */
  readonly description: string;
  /** Set if that partition has no leader because its topic was deleted. */
  readonly isDeleted?: true;
}

/** How often one kind of request failed with one error during an outage. */
export interface ErrorCount {
  /** A Kafka API such as `Produce`, or the client's `send` or `poll`. */
  readonly request: string;
  /** The internal topic that the request depends on, if that is known. */
  readonly topic?: string;
  /** The error's name. */
  readonly error: string;
  /** The message of the first error, if a real client library returned one. */
  readonly message?: string;
  /** The number of requests or calls. */
  readonly count: number;
  /** When the first one failed. */
  readonly from: Micros;
}

/** Why a client made no progress during a span of an outage, or a part of one. */
export interface Cause {
  readonly from: Micros;
  readonly to: Micros;
  /** Kafka's name for the error, or null if the client was just waiting. */
  readonly error: string | null;
  /** The root cause and the chain, such as `b3 was down, so the producer waited for the leader b3`. */
  readonly reason: string;
  /** Null if no fault explains the wait. */
  readonly root: RootCause | null;
  /** The operator's action that the chain starts at, if any. */
  readonly operation?: { readonly at: Micros; readonly description: string };
  /** The wait-for chain, from the client to the root. */
  readonly waits: readonly Wait[];
}

/** A distribution of latencies: their number, percentiles and maximum. */
export interface Latency {
  readonly count: number;
  readonly p50: Micros;
  readonly p90: Micros;
  readonly p99: Micros;
  readonly max: Micros;
  /** The non-empty histogram buckets, which allow latencies to be merged across trials. */
  readonly classes: readonly (readonly [from: Micros, count: number])[];
}
