/** The decision points of a consumer. Variants override them. */

import type { RecordBatch } from "../../../protocol/records.ts";
import type { Replaced } from "../../decisions.ts";
import { METADATA } from "../network/decisions.ts";
import type { Assign } from "./group/assignors.ts";
import { STRATEGIES, type StrategyName } from "./group/strategies.ts";

export const CONSUMER = {
  // --- fetching -----------------------------------------------------------------------------------

  /**
   * True if a response is used. It is only if the position has not changed since the request
   * [CON-2].
   */
  matchesPosition: (requested: number | undefined, position: number): boolean =>
    requested === position,

  /** The position after the last record of a response [CON-3]. */
  positionBehind: (position: number, _highWatermark: number): number => position,

  /** The reset after a fetch error other than OFFSET_OUT_OF_RANGE. Null keeps the position [CON-4]. */
  resetWhenRefused: (): "earliest" | "latest" | null => null,

  /** The position to use with a new leader. */
  positionForLeader: (position: number): number => position,

  /** True if a producer's batches are returned again after its abort marker [TXN-42]. */
  endsAtMarker: (): boolean => true,

  /** True if a fetch is resent after its connection is lost. */
  fetchesAgain: (): boolean => true,

  /** True if validation restarts if the leader changes while it is in flight [CON-5]. */
  checksAgain: (): boolean => true,

  /** True if the leader has all consumed records, given the end offset of their last epoch [CON-5]. */
  isWithinEpoch: (position: number, endOffset: number): boolean => position <= endOffset,

  /** The position after an offset reset [CON-1]. */
  positionAfterReset: (found: number, _former: number): number => found,

  /** True if a ListOffsets error triggers a metadata refresh [CON-4]. */
  refreshesLeaderOnReset: (): boolean => true,

  ...METADATA,

  // --- in a group ---------------------------------------------------------------------------------

  /** The offset to commit: the next one to return, regardless of what is buffered [CON-6]. */
  offsetToCommit: (position: number, _fetched: readonly RecordBatch[]): number => position,

  /** True if a commit is sent to the coordinator [CON-6]. */
  sendsCommit: (partitions: number): boolean => partitions > 0,

  /** True if a new owner starts at the group's committed offset [CON-1]. */
  beginsAtCommitted: (): boolean => true,

  /** The time from one heartbeat to the next [GRP-82, CGP-40]. */
  heartbeatDelayMs: (intervalMs: number): number => intervalMs,

  /** True if the member retries a failed JoinGroup [GRP-86]. */
  joinsAgain: (): boolean => true,

  /** True if the member rejoins when a heartbeat shows that it was removed [GRP-86]. */
  rejoinsWhenRemoved: (): boolean => true,

  /** True if the member rediscovers a coordinator that has moved or is unreachable [GRP-2]. */
  looksForCoordinator: (): boolean => true,

  /**
   * True if a member that was removed while joining drops its partitions before it rejoins
   * [GRP-81].
   */
  revokesAgain: (): boolean => true,

  /** True if errors for an earlier generation are ignored [GRP-86]. */
  ignoresStaleResponses: (): boolean => true,

  /** True if the member stops retrying its pre-rebalance commit after a timeout [GRP-80]. */
  endsLastCommit: (): boolean => true,

  /** True if partitions are revoked before joining the next generation [GRP-80]. */
  revokesBeforeJoining: (): boolean => true,

  /** True if the group leader watches for added partitions [GRP-85]. */
  noticesAddedPartitions: (): boolean => true,

  /** True if a member confirms an assignment only after it has revoked what it loses [CGP-43]. */
  revokesBeforeAcknowledging: (): boolean => true,

  assignorOf: (name: StrategyName): Assign => STRATEGIES[name].assign,
};

export type ConsumerDecisions = typeof CONSUMER;

/** A variant's overrides of these decisions. */
export type ReplacedInConsumer = Replaced<{ readonly consumer: ConsumerDecisions }>;
