/** Detects points in the middle of an exchange between replicas. */
import type { ObservationOf, Observers } from "../../sim/index.ts";

/** A follower and its leader, by broker ID. */
export interface Following {
  readonly topic: string;
  readonly partition: number;
  readonly follower: number;
  readonly leader: number;
}

interface Epoch {
  readonly number: number;
  /** The leader's log end offset when it took over, or -1 until it has. */
  start: number;
  /** Followers that learned of the epoch before the leader did, with their log end offsets. */
  readonly waiting: { readonly following: Following; readonly end: number }[];
}

/**
 * Fires when a follower's log extends past the start of its leader's epoch, so that its next fetch
 * will find a divergence. Either broker may learn of its role first.
 */
export function watchDivergences(observers: Observers, fire: (following: Following) => void): void {
  const epochs = new Map<string, Epoch>();
  const reached = (fact: ObservationOf<"BecameLeader" | "BecameFollower">): Epoch | null => {
    const key = `${fact.topic} ${fact.partition}`;
    const known = epochs.get(key);
    if (known !== undefined && known.number > fact.leaderEpoch) return null;
    if (known?.number === fact.leaderEpoch) return known;
    const epoch = { number: fact.leaderEpoch, start: -1, waiting: [] };
    epochs.set(key, epoch);
    return epoch;
  };
  observers.on("BecameLeader", (fact) => {
    const epoch = reached(fact);
    if (epoch === null) return;
    epoch.start = fact.logEndOffset;
    for (const { following, end } of epoch.waiting.splice(0))
      if (end > epoch.start) fire(following);
  });
  observers.on("BecameFollower", (fact) => {
    if (fact.leader < 0) return;
    const epoch = reached(fact);
    if (epoch === null) return;
    const { topic, partition, broker: follower, leader, logEndOffset: end } = fact;
    const following = { topic, partition, follower, leader };
    if (epoch.start < 0) epoch.waiting.push({ following, end });
    else if (end > epoch.start) fire(following);
  });
}

/** Fires at a follower's first append after a truncation. */
export function watchRefetches(
  observers: Observers,
  fire: (replica: ObservationOf<"LogAppended">) => void,
): void {
  // Appends are frequent, so they are inspected only while some replica has truncated.
  const cut = new Set<string>();
  observers.on("LogTruncated", ({ topic, partition, broker, from, to }) => {
    if (to < from) cut.add(`${broker} ${topic} ${partition}`);
  });
  observers.on("LogAppended", (fact) => {
    if (cut.size === 0) return;
    const { topic, partition, broker, asLeader } = fact;
    if (cut.delete(`${broker} ${topic} ${partition}`) && !asLeader) fire(fact);
  });
}
