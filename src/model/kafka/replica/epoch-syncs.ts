/**
 * The time that a broker takes to become a leader [EPO-1, MOD-3].
 *
 * It syncs each partition's leader epoch checkpoint, one partition after another, and starts to
 * follow other leaders only afterward. That decides how long a failover takes:
 *
 * 1. Brokers 2 and 3 learn at the same time that broker 2 leads in epoch 1.
 * 2. Broker 3 fetches within a millisecond, while broker 2 still waits for its disk.
 * 3. Broker 2 responds with UNKNOWN_LEADER_EPOCH, so broker 3 waits for `replica.fetch.backoff.ms`.
 *    No write with acks=all is acknowledged before then.
 *
 * The model changes the roles at once, and delays only replication. A sync takes as long as on a
 * healthy disk. The first leader of a new topic takes no time, so that a trial's load can start at once.
 */
import type { Micros } from "../../../sim/index.ts";
import type { ReplicaManagerOptions } from "./environment.ts";

/** One for the file, and one for its directory after the rename. */
const SYNCS_PER_CHECKPOINT = 2;

export class EpochSyncs {
  readonly #options: ReplicaManagerOptions;
  /** The end of the last sync, on the monotonic clock. */
  #busyUntil: Micros = 0;

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
  }

  /** The time until all syncs have ended. */
  get remaining(): Micros {
    return Math.max(0, this.#busyUntil - this.#options.context.now());
  }

  /** Queues the sync of a new leader epoch. Returns the time from which followers are served. */
  add(leaderEpoch: number): Micros {
    const { context, decisions } = this.#options;
    if (leaderEpoch === 0) return 0;
    const start = context.now() + this.remaining;
    this.#busyUntil = start + SYNCS_PER_CHECKPOINT * context.disk.syncLatency;
    return decisions.rejectsFetchDuringSync() ? this.#busyUntil : start;
  }
}
