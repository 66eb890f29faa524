/** Builds the observations that a replica emits when it becomes leader or follower. */

import type { Log } from "../log/log.ts";
import type { BecameFollower, BecameLeader } from "../observations.ts";

interface Replica {
  readonly topic: string;
  readonly index: number;
  readonly topicId: string;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
  readonly log: Log;
}

export function leaderFact(partition: Replica, broker: number): BecameLeader {
  const { topic, index, topicId, leaderEpoch, partitionEpoch, isr, log } = partition;
  return {
    kind: "BecameLeader",
    broker,
    topic,
    partition: index,
    topicId,
    leaderEpoch,
    partitionEpoch,
    isr,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    prefixHash: log.prefixHash,
  };
}

export function followerFact(partition: Replica, broker: number): BecameFollower {
  const { topic, index, leaderId: leader, leaderEpoch, partitionEpoch, log } = partition;
  return {
    kind: "BecameFollower",
    broker,
    topic,
    partition: index,
    leader,
    leaderEpoch,
    partitionEpoch,
    logEndOffset: log.logEndOffset,
  };
}
