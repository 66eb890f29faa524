/** What the checks must know of a trial's configuration: types only. */
import type { Micros } from "../../sim/index.ts";

export interface TopicFacts {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly minInsyncReplicas: number;
  /** The largest that an operator ever gives it; absent: it stays. */
  readonly strictestMinIsr?: number;
  readonly uncleanLeaderElection: boolean;
  /** `flush.messages`. */
  readonly flushMessages: number;
}

export interface ProducerFacts {
  /** As client observations name it. */
  readonly name: string;
  readonly acks: -1 | 0 | 1;
  readonly idempotent: boolean;
  /** `max.in.flight.requests.per.connection`. */
  readonly maxInFlight: number;
}

/** How long things take at most that nothing disturbs, as the settings have it; in microseconds. */
export interface Patience {
  /** `replica.high.watermark.checkpoint.interval.ms`. */
  readonly checkpoint: Micros;
  /** Until a leader has committed what it appended, whoever of its followers is away. */
  readonly commit: Micros;
  /** Until somebody is elected in the place of a dead leader. */
  readonly election: Micros;
  /** Until a ZooKeeper server that hears nothing of its leader gives it up. */
  readonly silence: Micros;
  /** KRaft: until a quorum leader that hears no majority gives up. */
  readonly contact: Micros;
  /** KRaft: between two heartbeats of a broker. */
  readonly heartbeat: Micros;
  /** KRaft: until a broker is fenced that is not heard of. */
  readonly session: Micros;
  /** Until the first members of a group have their partitions. */
  readonly joining: Micros;
  /** Delays of messages up to this are taken for usual ones. */
  readonly delay: Micros;
}

export interface StreamFacts {
  /** Topics that the stream application reads and writes. */
  readonly from: string;
  readonly to: string;
  /** Milliseconds of a window; null: each record has a result of its own. */
  readonly window: number | null;
  readonly changelog: string | null;
  /** Results and offsets are committed in one transaction. */
  readonly exactlyOnce: boolean;
}

export interface ClusterFacts {
  /** In a story, `topics` and `producers` grow while the cluster runs. Do not copy them at startup. */
  readonly topics: readonly TopicFacts[];
  readonly producers: readonly ProducerFacts[];
  readonly features: {
    /** Leaders ask whether a record belongs to an open transaction [TXN-50]; absent: they do. */
    readonly transactionsVerified?: boolean;
    readonly hwGatedByMinIsr: boolean;
    readonly truncation: "hw" | "epoch";
    /** `min.insync.replicas` counts up to the number of replicas only; absent: it does. */
    readonly minIsrCapped?: boolean;
    /** A reassignment waits for the replicas that it adds; absent: for all that are to stay [QCT-40]. */
    readonly reassignmentAwaitsAdded?: boolean;
    /** The cluster runs KRaft, not ZooKeeper. This flag and the following ones are false if absent. */
    readonly kraft?: boolean;
    /** Every transaction bumps the producer epoch (KIP-890). */
    readonly transactionsV2?: boolean;
    /** Eligible leader replicas (KIP-966) are enabled. */
    readonly eligibleLeaderReplicas?: boolean;
    /** The `feature.*` settings of the same names, each of which fixes a known bug. */
    readonly registrationLeavesIsr?: boolean;
    readonly onlyReplicasAreEligible?: boolean;
    readonly missedElectionsCount?: boolean;
    readonly knownStateIsNoNews?: boolean;
  };
  /** Some producers write in transactions. */
  readonly transactions?: boolean;
  readonly streams?: StreamFacts;
  readonly patience: Patience;
  /** Number of brokers. */
  readonly brokers: number;
  /** Ids of the ensemble's servers. */
  readonly zookeeperServers: readonly number[];
  /** What a right wall clock shows at the beginning, in milliseconds since 1970; absent: 0. */
  readonly startDate?: number;
}
