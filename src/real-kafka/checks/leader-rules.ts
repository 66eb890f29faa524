/**
 * The step rules for a partition leader on real Kafka. The probe shows only the ends of turns, so a rule
 * applies to a turn in which the leader's ISR and limits stayed the same.
 */
import { list } from "../../checks/invariants/steps/step-rule.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { formatTime, MILLISECOND, type Micros } from "../../sim/index.ts";
import type { ReplicaLimits, ReplicaState } from "../decode/probe-reports.ts";
import { TASK_MARGIN } from "../watchers/working-time.ts";
import type { Evaluations } from "./evaluations.ts";

export const LEADER_CHECKS = [
  "HighWatermarkFromFetches",
  "WritesNeedLeaderAndIsr",
  "LaggingFollowersLeave",
] as const;

/** A leader at the end of a turn. */
export interface LeaderState extends ReplicaState {
  readonly limits: ReplicaLimits;
}

export interface LeaderSources {
  /** The highest offset at which a follower has fetched from this process, or -1. */
  fetchedBy(follower: number, state: ReplicaState): number;
  batchAt(offset: number, state: ReplicaState): RecordBatch | null;
}

/** A follower has not fetched up to `offset`, which the leader has had since a given working time. */
interface Lag {
  readonly offset: number;
  readonly since: Micros;
}

/** Checks one replica for as long as its leader epoch, partition epoch and limits stay the same. */
export class LeaderRules {
  readonly #broker: number;
  readonly #sources: LeaderSources;
  readonly #evaluations: Evaluations;
  readonly #lags = new Map<number, Lag>();
  #state: LeaderState;

  constructor(state: LeaderState, sources: LeaderSources, evaluations: Evaluations) {
    this.#broker = state.leader as number;
    this.#state = state;
    this.#sources = sources;
    this.#evaluations = evaluations;
  }

  /** Returns false, and checks nothing, if more than the offsets has changed. */
  advance(state: LeaderState): boolean {
    const before = this.#state;
    if (state.limits !== before.limits || state.isrUpdates !== before.isrUpdates) return false;
    if (state.leader !== before.leader || state.leaderEpoch !== before.leaderEpoch) return false;
    this.#state = state;
    if (state.highWatermark > before.highWatermark) {
      this.#evaluate("HighWatermarkFromFetches", this.#highWatermarkProblem());
    }
    if (state.logEndOffset > before.logEndOffset) this.#appended(before.logEndOffset);
    return true;
  }

  /** A leader looks for lagging followers every half of replica.lag.time.max.ms. */
  review(workingTime: Micros): void {
    const { isr, logEndOffset, limits } = this.#state;
    if (limits.isIsrPending) return;
    for (const follower of limits.followers) {
      if (!isr.includes(follower)) continue;
      const fetched = this.#sources.fetchedBy(follower, this.#state);
      const lag = this.#lags.get(follower);
      if (lag === undefined || fetched >= lag.offset) {
        if (fetched >= logEndOffset) this.#lags.delete(follower);
        else this.#lags.set(follower, { offset: logEndOffset, since: workingTime });
        continue;
      }
      const duration = workingTime - lag.since;
      if (duration <= 1.5 * limits.maxLagMs * MILLISECOND + TASK_MARGIN) {
        this.#evaluate("LaggingFollowersLeave", null);
        continue;
      }
      this.#lags.delete(follower);
      const problem = `kept broker ${follower} in ISR ${list(isr)}, although it has not reached offset ${lag.offset} for ${formatTime(duration)}, with replica.lag.time.max.ms=${limits.maxLagMs}`;
      this.#evaluate("LaggingFollowersLeave", problem);
    }
  }

  /** Describes the ISR if it is too small, or returns null. */
  get #shortage(): string | null {
    const { isr, limits } = this.#state;
    const required = Math.min(limits.minInsyncReplicas, limits.followers.length + 1);
    return isr.length < required ? `ISR ${list(isr)}, below min.insync.replicas=${required}` : null;
  }

  #highWatermarkProblem(): string | null {
    const { highWatermark, isr, limits } = this.#state;
    const raised = `raised its high watermark to ${highWatermark}`;
    if (this.#shortage !== null) return `${raised} with ${this.#shortage}`;
    for (const follower of limits.followers) {
      if (!isr.includes(follower) && follower !== limits.joining) continue;
      const fetched = this.#sources.fetchedBy(follower, this.#state);
      if (fetched >= highWatermark) continue;
      const member = isr.includes(follower) ? "in its ISR" : "in its proposed ISR";
      const progress = fetched < 0 ? "not fetched yet" : `fetched at ${fetched}`;
      return `${raised}, but broker ${follower} is ${member} and has ${progress}`;
    }
    return null;
  }

  /** Idempotence requires acks=all. The group coordinator writes with acks=1 and waits by itself. */
  #appended(offset: number): void {
    if (this.#state.topic.startsWith("__")) return;
    if ((this.#sources.batchAt(offset, this.#state)?.producerId ?? -1) < 0) return;
    const shortage = this.#shortage;
    this.#evaluate(
      "WritesNeedLeaderAndIsr",
      shortage && `accepted an acks=all write with ${shortage}`,
    );
  }

  #evaluate(check: (typeof LEADER_CHECKS)[number], problem: string | null): void {
    const { topic, partition, limits } = this.#state;
    const observed = problem && `${limits.name}: broker ${this.#broker} ${problem}`;
    this.#evaluations.add(check, observed, { topic, partition, brokers: [this.#broker] });
  }
}
