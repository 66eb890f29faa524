/** A fetcher's state for one followed partition [REP-4]. */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import type { Flow } from "../../../sim/index.ts";
import { FetchPartition } from "../../protocol/fetch-partition.ts";
import type { FollowerFailed, LogTruncated } from "../observations.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { Partition } from "./partition.ts";

/** What the multi-step operations need from the fetch loop. */
export interface FollowerOperations {
  readonly options: ReplicaManagerOptions;
  /** Includes `state` in the next request. */
  list(state: FollowerState): void;
  /** True if `state` is still followed. Check this after every wait. */
  follows(state: FollowerState): boolean;
  /** Backs off from fetching the partition. `errorCode` is the leader's error, if any. */
  delay(state: FollowerState, errorCode?: number): void;
  /** Stops fetching the partition until the next LeaderAndIsr [REP-83]. */
  fail(state: FollowerState, reason: FollowerFailed["reason"]): void;
  /** Handles FENCED_LEADER_EPOCH for the epoch that was sent, by default that of `state` [REP-83]. */
  fenced(state: FollowerState, epoch?: number): void;
  /** Truncates the log and resumes fetching there [REP-87]. Throws DiskError. */
  truncate(state: FollowerState, offset: number, reason: LogTruncated["reason"]): void;
  /** Sends one request to the leader. Returns the response, or null on failure. */
  request<A extends "ListOffsets" | "OffsetForLeaderEpoch">(
    api: A,
    body: RequestBody[A],
  ): Flow<ResponseBody[A] | null>;
}

export class FollowerState {
  readonly #owner: FollowerOperations;
  readonly partition: Partition;
  /** The epoch of the leader being followed. */
  readonly leaderEpoch: number;
  /**
   * The next offset to fetch. It is the log end, except for an empty log that starts at its high
   * watermark.
   */
  fetchOffset: number;
  /** The log must be truncated before fetching. */
  truncating: boolean;
  /** The end of the backoff, on the monotonic clock. */
  delayedUntil = 0;
  /** The offset that the leader has in the fetch session; -1 if the partition is not in it. */
  requestedOffset = -1;
  /** Leader epoch that was sent with it. */
  requestedEpoch = -1;
  /** How far it was below the leader's high watermark when it last got records; -1 if unknown. */
  lag = -1;
  /** The error in the last response, or 0. */
  lastError = 0;
  /** Its place in the fetcher's order. */
  turn = 0;
  /** True if the fetcher will examine it for its next request. */
  listed = false;
  /** This fetcher no longer follows the partition. */
  removed = false;
  /** The last request entry, reused while nothing changes. */
  lastRequested: FetchPartition | null = null;

  constructor(
    owner: FollowerOperations,
    partition: Partition,
    leaderEpoch: number,
    fetchOffset: number,
    truncating: boolean,
  ) {
    this.#owner = owner;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.fetchOffset = fetchOffset;
    this.truncating = truncating;
  }

  /** Marks the partition for the next request. */
  changed(): void {
    if (!this.listed) this.#owner.list(this);
  }

  /**
   * The partition was re-added while the fetch `sent` is in flight. Its response applies if the
   * epoch is the same [REP-81, REP-91].
   */
  awaitResponse(sent: FetchPartition | null): void {
    if (this.truncating || sent === null) return;
    this.requestedOffset = sent.fetchOffset;
    this.requestedEpoch = sent.currentLeaderEpoch;
  }

  /** The entry for the next request. */
  nextRequest(maxBytes: number, sendsEpochs: boolean, sendsLeaderEpoch: boolean): FetchPartition {
    const { log, index } = this.partition;
    const lastFetchedEpoch = sendsEpochs ? log.epochs.latestEpoch : -1;
    const last = this.lastRequested;
    this.requestedOffset = this.fetchOffset;
    this.requestedEpoch = this.leaderEpoch;
    if (
      last !== null &&
      last.fetchOffset === this.fetchOffset &&
      last.lastFetchedEpoch === lastFetchedEpoch &&
      last.logStartOffset === log.logStartOffset
    ) {
      return last;
    }
    this.lastRequested = new FetchPartition(
      index,
      sendsLeaderEpoch ? this.leaderEpoch : -1,
      this.fetchOffset,
      lastFetchedEpoch,
      log.logStartOffset,
      maxBytes,
    );
    return this.lastRequested;
  }
}
