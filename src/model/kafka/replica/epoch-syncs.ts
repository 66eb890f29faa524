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
 * The model changes the roles at once. A healthy disk delays only replication, and not for the first
 * leader of a new topic, so that a trial's load can start at once. On a slow disk, each partition also
 * waits for its turn before it serves clients.
 */

import { type Micros, reportBacklog, SyncingThread } from "../../../sim/index.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { Partition } from "./partition.ts";

export class EpochSyncs {
  readonly #options: ReplicaManagerOptions;
  /** The thread that changes roles. */
  readonly thread: SyncingThread;
  /** The end of the last sync on a healthy disk, on the monotonic clock. */
  #busyUntil: Micros = 0;

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
    this.thread = new SyncingThread(options.context);
  }

  /** The time until a healthy disk has ended all syncs. */
  get remaining(): Micros {
    return Math.max(0, this.#busyUntil - this.#options.context.now());
  }

  /** Queues the sync of the epoch in which the partition has just become leader. */
  add(partition: Partition, wasLeader: boolean): void {
    const { leaderEpoch } = partition;
    partition.servesFollowersFrom = this.#healthyEnd(leaderEpoch);
    this.thread.sync(SYNCS_PER_CHECKPOINT);
    if (!wasLeader) partition.isTakingOver = this.thread.isBlocked;
    if (!this.thread.isBlocked) return;
    reportBacklog(
      this.#options.context,
      this.thread,
      wasLeader ? "new-epoch" : "takeover",
      partition,
    );
    const { servesFollowersFrom } = partition;
    partition.servesFollowersFrom = Number.POSITIVE_INFINITY;
    const { timesDeposed } = partition;
    this.thread.run(() => {
      if (partition.timesDeposed === timesDeposed) partition.isTakingOver = false;
      if (partition.leaderEpoch === leaderEpoch)
        partition.servesFollowersFrom = servesFollowersFrom;
    });
  }

  #healthyEnd(leaderEpoch: number): Micros {
    const { context, decisions } = this.#options;
    if (leaderEpoch === 0) return 0;
    const start = context.now() + this.remaining;
    this.#busyUntil = start + SYNCS_PER_CHECKPOINT * context.disk.syncLatency;
    return decisions.rejectsFetchDuringSync() ? this.#busyUntil : start;
  }
}
