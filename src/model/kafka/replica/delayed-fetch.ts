/**
 * A fetch that waits for enough bytes [REP-65]. Pooled, because a follower parks one per round
 * trip.
 */

import type { FetchRequest, FetchResponse } from "../../../protocol/messages/data.ts";
import type { DiskQueue, ProcessContext, Timer } from "../../../sim/index.ts";
import type { Log } from "../log/log.ts";
import type { FetchSession, SessionPartition } from "./fetch-session.ts";
import type { Partition } from "./partition.ts";
import { findDivergence } from "./truncation.ts";
import type { DelayedOperation } from "./waiters.ts";

/** The bytes of a response that each disk must read, because they are not in the page cache. */
export type OldReads = ReadonlyMap<DiskQueue, number>;

export type FetchRespond = (response: FetchResponse, reads?: OldReads) => void;

/** The handler's side of a parked fetch. */
export interface FetchCompletion {
  /** The read limit for a consumer. */
  visibleEnd(partition: Partition, isolationLevel: number): number;
  /** True if a fetch must not wait, because it is beyond the read limit `end`. */
  endsWait(log: Log, fetchOffset: number, end: number): boolean;
  /** True if a throttle keeps the records from this follower. */
  withholds(read: SessionPartition): boolean;
  /** Reads again, sends the response and returns the object to the pool. */
  completed(operation: DelayedFetch, hasExpired: boolean): void;
}

export class DelayedFetch implements DelayedOperation {
  readonly #handler: FetchCompletion;
  readonly #timer: Timer;
  session: FetchSession | null = null;
  request: FetchRequest | null = null;
  respond: FetchRespond | null = null;

  constructor(context: ProcessContext, handler: FetchCompletion) {
    this.#handler = handler;
    this.#timer = context.timer(() => this.#complete(true));
  }

  /** Waits on the session's partitions for at most the request's maxWaitMs. */
  park(session: FetchSession, request: FetchRequest, respond: FetchRespond): void {
    this.session = session;
    this.request = request;
    this.respond = respond;
    session.parked = this;
    this.#timer.set(request.maxWaitMs * 1000);
  }

  tryComplete(): boolean {
    if (!this.#ready()) return false;
    this.#complete(false);
    return true;
  }

  /** Only partitions that are due can end the wait. */
  #ready(): boolean {
    const { due, dueCount, isFollower } = this.session as FetchSession;
    const { minBytes, isolationLevel } = this.request as FetchRequest;
    let bytes = 0;
    for (let i = 0; i < dueCount; i++) {
      const read = due[i] as SessionPartition;
      const { partition, requested } = read;
      if (partition === undefined) return true;
      if (partition.deleted || partition.offline) return true;
      if (isFollower && !partition.isLeader) return true;
      if (partition.checkEpoch(requested.currentLeaderEpoch) !== 0) return true;
      const { log } = partition;
      const { fetchOffset, lastFetchedEpoch, partitionMaxBytes } = requested;
      const end = isFollower
        ? log.logEndOffset
        : this.#handler.visibleEnd(partition, isolationLevel);
      if (this.#handler.endsWait(log, fetchOffset, end)) return true;
      if (!this.#handler.withholds(read))
        bytes += log.availableBytes(fetchOffset, end, partitionMaxBytes, minBytes);
      if (bytes >= minBytes) return true;
      if (lastFetchedEpoch >= 0 && lastFetchedEpoch !== log.epochs.latestEpoch) {
        const { entries } = log.epochs;
        const found = findDivergence(entries, log.logEndOffset, lastFetchedEpoch, fetchOffset);
        if (found !== "consistent") return true;
      }
    }
    return false;
  }

  #complete(hasExpired: boolean): void {
    this.#timer.cancel();
    (this.session as FetchSession).parked = null;
    this.#handler.completed(this, hasExpired);
  }
}
