/**
 * Derives the steps of a real partition leader. The probe shows only the ends of turns, so a turn has
 * steps only if the leader's ISR and limits stayed the same in it.
 */

import { TASK_MARGIN } from "../../../src/checks/invariants/duties/deadlines.ts";
import type {
  FollowersReviewed,
  HighWatermarkRaised,
  LeaderState,
  ReplicaStep,
  WriteAdmitted,
} from "../../../src/model/kafka/steps.ts";
import type { RecordBatch } from "../../../src/protocol/records.ts";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import type { ReplicaLimits, ReplicaState } from "../decode/probe-reports.ts";

/** A leader at the end of a turn. */
export interface ProbedLeader extends ReplicaState {
  readonly limits: ReplicaLimits;
}

export interface LeaderSources {
  /** The highest offset at which a follower has fetched from this process, or -1. */
  fetchedBy(follower: number, state: ReplicaState): number;
  batchAt(offset: number, state: ReplicaState): RecordBatch | null;
  /** True if the cleaner has removed all records from this offset up to the high watermark. */
  isCompactedFrom(offset: number, state: ReplicaState): boolean;
  observe(step: FollowersReviewed | HighWatermarkRaised | WriteAdmitted): void;
}

/** A follower has not fetched up to `offset`, which the leader has had since a given working time. */
interface Lag {
  readonly offset: number;
  readonly since: Micros;
}

/** Follows one replica for as long as its leader epoch, partition epoch and limits stay the same. */
export class LeaderSteps {
  readonly #place: ReplicaStep;
  readonly #sources: LeaderSources;
  readonly #lags = new Map<number, Lag>();
  #state: ProbedLeader;

  constructor(state: ProbedLeader, sources: LeaderSources) {
    this.#place = {
      broker: state.leader as number,
      topic: state.topic,
      partition: state.partition,
    };
    this.#state = state;
    this.#sources = sources;
  }

  /** Returns false, and reports nothing, if more than the offsets has changed. */
  advance(state: ProbedLeader): boolean {
    const before = this.#state;
    if (state.limits !== before.limits || state.isrUpdates !== before.isrUpdates) return false;
    if (state.leader !== before.leader || state.leaderEpoch !== before.leaderEpoch) return false;
    this.#state = state;
    // A checkpointed high watermark may be in a compacted range. Its first use moves it to the next batch.
    if (
      state.highWatermark > before.highWatermark &&
      !this.#sources.isCompactedFrom(before.highWatermark, state)
    ) {
      this.#sources.observe({
        kind: "HighWatermarkRaised",
        ...this.#common(),
        to: state.highWatermark,
      });
    }
    if (state.logEndOffset > before.logEndOffset && this.#needsAllAcks(before.logEndOffset)) {
      this.#sources.observe({ kind: "WriteAdmitted", ...this.#common(), acks: -1 });
    }
    return true;
  }

  /**
   * A leader looks for lagging followers every half of replica.lag.time.max.ms. It has proposed no change,
   * so its last check, which is at most that long ago, kept every follower.
   */
  review(workingTime: Micros): void {
    const { isr, logEndOffset, highWatermark, limits } = this.#state;
    if (limits.isIsrPending) return;
    const followers = isr
      .filter((id) => id !== this.#place.broker)
      .map((id) => this.#follower(id, workingTime));
    if (this.#lags.size === 0) return;
    const lagTimeMax = limits.maxLagMs * MILLISECOND;
    this.#sources.observe({
      kind: "FollowersReviewed",
      ...this.#place,
      after: "lag check",
      isr,
      leaving: [],
      followers,
      logEndOffset,
      highWatermark,
      minIsr: limits.minInsyncReplicas,
      now: workingTime - lagTimeMax / 2 - TASK_MARGIN,
      lagTimeMax,
    });
  }

  /** Updates a follower's lag, and returns the most progress that the leader can have credited it with. */
  #follower(brokerId: number, workingTime: Micros): FollowersReviewed["followers"][number] {
    const { logEndOffset: end, limits } = this.#state;
    const isReplica = limits.followers.includes(brokerId);
    const fetched = isReplica ? Math.min(end, this.#sources.fetchedBy(brokerId, this.#state)) : end;
    if (fetched === end) this.#lags.delete(brokerId);
    else if (fetched >= (this.#lags.get(brokerId)?.offset ?? -1)) {
      this.#lags.set(brokerId, { offset: end, since: workingTime });
    }
    // A time of 0 would mean that it has never caught up.
    const lastCaughtUpTime = Math.max(1, this.#lags.get(brokerId)?.since ?? workingTime);
    return { brokerId, logEndOffset: fetched, lastCaughtUpTime };
  }

  #common(): Omit<HighWatermarkRaised, "kind" | "to"> {
    const { isr, limits } = this.#state;
    const fetched: number[] = [];
    for (const follower of limits.followers) {
      const offset = this.#sources.fetchedBy(follower, this.#state);
      if (offset >= 0) fetched[follower] = offset;
    }
    const leader: LeaderState = {
      replicas: [this.#place.broker, ...limits.followers],
      isr,
      pending: limits.joining < 0 ? null : [...isr, limits.joining],
      fetched,
    };
    return { ...this.#place, minInsyncReplicas: limits.minInsyncReplicas, leader };
  }

  /** Idempotence requires acks=all. The group coordinator writes with acks=1 and waits by itself. */
  #needsAllAcks(offset: number): boolean {
    if (this.#state.topic.startsWith("__")) return false;
    return (this.#sources.batchAt(offset, this.#state)?.producerId ?? -1) >= 0;
  }
}
