/** An operation is one value: how to bring it about, who takes part, and the events that delimit it. */
import type { ObservationKind, StepKind } from "../../sim/index.ts";
import type { Fields } from "../fields.ts";
import type { Owed } from "../schema/owed-schema.ts";

/** The cluster that the user's settings ask for. */
export interface Site {
  readonly isKRaft: boolean;
  readonly release: string;
  readonly isReal: boolean;
  /** The replicas of `orders-0`, with the leader first. */
  readonly replicas: readonly number[];
  /** A broker without a replica, which an operation may add. Null if the user's cluster has none. */
  readonly spare: number | null;
  /** The size of the quorum, if the user has set it. */
  readonly quorum: number | null;
  /** The number of partitions of `orders`. */
  readonly partitions: number;
  /** The user's settings of `orders`. */
  readonly topicConfig: Fields;
  /** True if the user's settings flush logs by count or by time. */
  readonly flushes: boolean;
  /** The user's `group.protocol`. */
  readonly groupProtocol: string | null;
  /** The partitions of Kafka's own topics that hold the group `billing` and the transactional ID `t1`. */
  readonly homes: { readonly __consumer_offsets: number; readonly __transaction_state: number };
  /** The session timeout of a broker. */
  readonly sessionMs: number;
  /** The session timeout of a group's member. */
  readonly memberSessionMs: number;
}

export const ROLES = [
  "leader",
  "follower",
  "newcomer",
  "coordinator",
  "controller",
  "voter",
  "client",
] as const;
export type Role = (typeof ROLES)[number];

/** An event that a trigger can wait for. */
export interface Mark {
  readonly kind: ObservationKind | StepKind;
  readonly fields: Fields;
  /** The default is any node, or the fault's target if the operation is local. */
  readonly node?: string;
}

export function mark(kind: Mark["kind"], fields: Fields = {}): Mark {
  return { kind, fields };
}

/** How an operation plays out. Times are milliseconds since the start of the load. */
export interface Script {
  /** Earlier events do not count. The default is `START`. */
  readonly at?: number;
  /** How long after that it may take to end on a healthy cluster, beyond half a second. */
  readonly takes?: number;
  /** Shows that it is about to begin. Without a cue, it is due at `at`. */
  readonly cue?: Mark;
  /** For periodic work, whose cue is the end of its last round: the time until just before the next. */
  readonly cueDelay?: number;
  readonly begins: Mark;
  /** Absent if nothing can come between its start and its end. */
  readonly ends?: Mark;
  /** Shows that it took effect, if a fault can keep its end from being reported. */
  readonly effect?: Mark;
  /** The fields of a `crash-point` that strikes between its disk operations. */
  readonly crashPoint?: Fields;
  /** Replaces the usual targets of some roles. */
  readonly targets?: { readonly [Name in Role]?: string };
  readonly cluster?: Fields;
  readonly config?: Fields;
  readonly topicConfig?: Fields;
  /** Selects the times at which the producer sends. */
  readonly sendsAt?: (time: number) => boolean;
  /** Further fields of the scenario. Its `topics` are in addition to `orders`. */
  readonly scenario?: Fields & { readonly topics?: readonly Fields[] };
  readonly admin?: readonly Fields[];
  /** The faults that bring it about. */
  readonly faults?: readonly Fields[];
  /** The default is all of the outcome. */
  readonly owed?: Owed;
}

export interface Operation {
  readonly name: string;
  readonly roles: readonly Role[];
  /** True for work that each node does on its own disk. The fault then waits for its target's work. */
  readonly isLocal?: true;
  readonly needs?: readonly Need[];
  script(site: Site): Script;
}

/** Returns why an operation cannot apply, or null. */
export type Need = (site: Site) => string | null;

export const KRAFT: Need = ({ isKRaft }) => (isKRaft ? null : "it needs KRaft");
export const KAFKA_4: Need = ({ release }) =>
  Number.parseInt(release, 10) >= 4 ? null : "it needs Kafka 4";
export const FOLLOWER: Need = ({ replicas }) =>
  replicas.length > 1 ? null : "it needs a second replica";
export const SPARE: Need = ({ spare }) =>
  spare === null ? "it needs a broker without a replica" : null;
export const VOTERS: Need = ({ quorum }) =>
  (quorum ?? 3) >= 3 ? null : "it needs a quorum of three";

/** By this time, groups have formed and committed. A send at this time starts the third segment. */
export const START = 1_300;
/** The period of all background tasks. */
export const INTERVAL = 500;
export const SMALL_SEGMENTS: Fields = { "segment.ms": 500 };
export const ORDERS: Fields = { topic: "orders" };

export function ms(time: number): string {
  return `${time}ms`;
}
