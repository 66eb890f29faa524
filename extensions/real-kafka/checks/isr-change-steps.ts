/**
 * Derives what a real leader had to commit when its ISR changed. The probe does not show the followers'
 * progress, so each step has the least that the leader can have known from their Fetch requests.
 */
import { TASK_MARGIN } from "../../../src/checks/invariants/duties/deadlines.ts";
import type { FollowersReviewed } from "../../../src/model/kafka/steps.ts";
import type { FetchRequest } from "../../../src/protocol/messages/data.ts";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import type { ReplicaLimits, ReplicaState } from "../decode/probe-reports.ts";
import type { WorkingTime } from "../watchers/working-time.ts";
import { findReplica } from "./fetch-steps.ts";

/** Kafka rounds its times to milliseconds, and reads the clock at some point within a turn. */
const CLOCK_MARGIN = 20 * MILLISECOND;

export interface IsrChangeSources {
  readonly broker: number;
  /** The last report of each replica, by a name such as `orders-0`. */
  readonly replicas: ReadonlyMap<string, ReplicaState>;
  readonly time: WorkingTime;
  /** True before Kafka 3.7. During an upgrade, this differs between brokers. */
  readonly commitsBelowMinIsr: boolean;
  observe(step: FollowersReviewed): void;
}

interface Progress {
  readonly requested: number;
  /** A follower asks for a higher offset only once the leader has served the previous one. Otherwise -1. */
  readonly served: number;
}

/** One leader epoch of a partition. */
interface Term {
  /** In working time. Null until the end of its first turn. */
  startedAt: Micros | null;
  readonly followers: Map<number, Progress>;
  state: ReplicaState;
  /** The highest value in this term. */
  minIsr: number;
  /** The change whose outcome has not been reported yet. */
  change: Omit<FollowersReviewed, "highWatermark"> | null;
}

export class IsrChangeSteps {
  readonly #sources: IsrChangeSources;
  readonly #terms = new Map<string, Term>();
  /** By follower: the working time of its last Fetch request or response. It has not caught up since. */
  readonly #activeAt = new Map<number, Micros>();
  /** The followers with such a message in this turn, whose working time is not known yet. */
  readonly #active = new Set<number>();

  constructor(sources: IsrChangeSources) {
    this.#sources = sources;
  }

  fetching(follower: number, topics: FetchRequest["topics"]): void {
    const { replicas } = this.#sources;
    this.#active.add(follower);
    for (const topic of topics) {
      for (const { partition, currentLeaderEpoch, fetchOffset } of topic.partitions) {
        const state = findReplica(replicas, { ...topic, partition });
        const term = state && this.#terms.get(`${state.topic}-${partition}`);
        if (term?.state.leaderEpoch !== currentLeaderEpoch) continue;
        const previous = term.followers.get(follower)?.requested ?? -1;
        if (fetchOffset === previous) continue;
        const served = fetchOffset > previous ? previous : -1;
        term.followers.set(follower, { requested: fetchOffset, served });
      }
    }
  }

  changed(state: ReplicaState, limits: ReplicaLimits): void {
    const { broker, commitsBelowMinIsr } = this.#sources;
    const { name, minInsyncReplicas: minIsr } = limits;
    const term = this.#terms.get(name);
    if (state.leader !== broker) this.stopped(name);
    else if (term?.state.leaderEpoch !== state.leaderEpoch) {
      this.#terms.set(name, { startedAt: null, followers: new Map(), state, minIsr, change: null });
    } else {
      term.minIsr = Math.max(term.minIsr, minIsr);
      const mayCommit = commitsBelowMinIsr || state.isr.length >= term.minIsr;
      if (mayCommit && state.partitionEpoch > term.state.partitionEpoch)
        term.change ??= this.#changeTo(state, term, limits);
      term.state = state;
    }
  }

  stopped(name: string): void {
    this.#terms.delete(name);
  }

  /** A turn can end in the middle of a change, so the high watermark is read a little later. */
  turnEnded(): void {
    const { time, observe } = this.#sources;
    for (const follower of this.#active) this.#activeAt.set(follower, time.elapsed);
    this.#active.clear();
    for (const term of this.#terms.values()) {
      term.startedAt ??= time.elapsed;
      if (term.change === null || time.elapsed - term.change.now < TASK_MARGIN) continue;
      observe({ ...term.change, highWatermark: term.state.highWatermark });
      term.change = null;
    }
  }

  #changeTo(
    { topic, partition, isr }: ReplicaState,
    term: Term,
    limits: ReplicaLimits,
  ): Term["change"] {
    const { broker, time } = this.#sources;
    const followers = limits.followers.map((brokerId) => ({
      brokerId,
      logEndOffset: term.followers.get(brokerId)?.served ?? -1,
      // A time of 0 would mean that it has never caught up.
      lastCaughtUpTime: Math.max(
        1,
        term.startedAt ?? time.elapsed,
        this.#active.has(brokerId) ? time.elapsed : (this.#activeAt.get(brokerId) ?? 0),
      ),
    }));
    return {
      kind: "FollowersReviewed",
      broker,
      topic,
      partition,
      after: "ISR change",
      isr,
      leaving: [],
      followers,
      logEndOffset: term.state.logEndOffset,
      minIsr: term.minIsr,
      now: time.elapsed,
      lagTimeMax: limits.maxLagMs * MILLISECOND + CLOCK_MARGIN,
    };
  }
}
