/** Checks that the same facts excuse. */

/** A replica that leads, or is in the ISR, lacks committed records. */
export const LACKS = [
  "EnoughCopies",
  "NoCommittedRecordLost",
  "NoAcknowledgedWriteLost",
  "OffsetImmutability",
  "HighWatermarkBelowIsr",
  "FollowerHighWatermark",
  "EligibleReplicasComplete",
] as const;
export const LOGS_DIFFER = ["LogMatching", "EpochCache"] as const;
/** A partition does not become whole, nor readable, nor do writes go on. */
export const STALLED = [
  "Convergence",
  "EverybodyGoesOn",
  "unseen",
  "WritesProceed",
  "ProducersMoveOn",
] as const;
export const STATES = [
  "LeaderFromIsr",
  "LeaderInIsr",
  "IsrWithinReplicas",
  "SingleLeaderPerEpoch",
  "OneCoordinatorPerEpoch",
  "PartitionStateMonotonic",
] as const;
/** What the ZooKeeper servers have, and what they show of it. */
export const ENSEMBLE = [
  "ZabPrefixConsistency",
  "ZabTotalOrder",
  "ZabLeaderLogCompleteness",
  "ZabCommittedLogDurability",
  "ZabSingleLeaderPerEpoch",
  "ZabServersAgree",
  "ZabMonotonicReads",
  "EphemeralLifetime",
] as const;
/** What controllers and brokers have of the metadata log. */
export const QUORUM = [
  "QuorumLeaderPerEpoch",
  "QuorumVotesOnce",
  "QuorumKeepsCommitted",
  "QuorumEpochsRise",
  "MetadataOnMajority",
  "ControllersLeadTheQuorum",
  "ControllersAnswerCommitted",
  "JoinsInPresentLife",
  "BrokersApplyCommitted",
  "BrokersComeAndGo",
  "BrokerEpochsRise",
  "FencedBrokersLeadNothing",
] as const;
export const ORDER = ["OrderPerKey", "nonmonotonic-send", "int-nonmonotonic-send"] as const;

/** An acknowledged record was never read. */
export const GONE = ["lost-write", "unseen"] as const;
/** What holds for records and offsets of one transaction. */
export const TRANSACTIONS = [
  "SumKept",
  "StreamedOnce",
  "DecisionsCarriedOut",
  "NoHangingTransactions",
  "AbortedNotRead",
  "OpenTransactionsHidden",
] as const;
/** What a transaction wrote is missed at the end, record by record. */
export const MISSED = ["SumKept", "StreamedOnce"] as const;
/** Offsets mean something else than before. */
export const REWRITTEN = ["inconsistent-offsets", "duplicate", "G1b", ...ORDER] as const;
/** A reader left records out. */
export const SKIPS = ["poll-skip", "int-poll-skip"] as const;
/** A reader went back. */
export const REPEATS = ["nonmonotonic-poll", "int-nonmonotonic-poll"] as const;

/** What rests on the control plane, when that has lost what it had committed. */
export const UNFOUNDED = [
  ...LACKS,
  ...LOGS_DIFFER,
  ...STATES,
  ...STALLED,
  "ReassignmentInSync",
  "JoinsCaughtUp",
  "TruncationByLeader",
  "ControllerEpochMonotonic",
  "ControllerFencing",
  "BrokerEpochsMonotonic",
  "lost-write",
  "inconsistent-offsets",
  ...SKIPS,
  ...REPEATS,
] as const;

/** What a finding is about, besides the offset that it names. */
type Aspect =
  /** One particular record: it was never read, is stored twice, or is out of order. */
  | "record"
  /** All that a reader left out: each record must have its reason. */
  | "skip"
  /** Where a reader went on, too. */
  | "repeat"
  /** Two logs, whichever of them lacks the records; others name first who lacks them. */
  | "difference";

const ASPECTS: ReadonlyMap<string, Aspect> = new Map([
  ...[...GONE, ...ORDER, "duplicate"].map((check) => [check, "record"] as const),
  ...SKIPS.map((check) => [check, "skip"] as const),
  ...REPEATS.map((check) => [check, "repeat"] as const),
  ["LogMatching", "difference"],
]);

export function aspectOf(check: string): Aspect | undefined {
  return ASPECTS.get(check);
}

/** Anomalies of the whole history, whatever ops they are told by: what happened later counts as well. */
export const OF_WHOLE_HISTORY: ReadonlySet<string> = new Set([
  ...GONE,
  "duplicate",
  "inconsistent-offsets",
  "nonmonotonic-send",
  "int-nonmonotonic-send",
]);
