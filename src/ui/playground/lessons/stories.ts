/**
 * Turns stories into quiz questions by naming the block to ask before and the correct answer. The
 * wording is in the text files, and the story's printed output confirms the answer.
 */

export interface StoryQuestion {
  /** A name or alias that `trial stories` accepts. It is part of links, so it never changes. */
  readonly id: string;
  /** Zero-based index of the decisive command block. */
  readonly block: number;
  readonly right: number;
}

const TABLE: readonly (readonly [id: string, block: number, right: number])[] = [
  ["high-watermark", 5, 0],
  ["kip-101-loss", 4, 1],
  ["kip-101-divergence", 4, 2],
  ["kip-279", 4, 1],
  ["kip-320", 2, 0],
  ["kip-380", 2, 2],
  ["kip-497", 3, 1],
  ["kip-903", 3, 1],
  ["last-replica-standing", 4, 2],
  ["unclean-election", 3, 1],
  ["zombie-leader", 2, 0],
  ["zombie-controller", 1, 2],
  ["session-moved", 3, 1],
  ["zab-synchronisation", 4, 0],
  ["acks-1", 2, 0],
  ["min-insync-replicas", 2, 1],
  ["idempotence", 1, 0],
  ["retries-reorder", 0, 1],
  ["controller-and-zookeeper-outage", 0, 0],
  ["acks-0-and-fsync", 0, 2],
  ["fast-restart", 0, 1],
  ["controlled-shutdown", 0, 0],
  ["compaction", 2, 2],
  ["unnoticed-deposition", 5, 1],
  ["epoch-raised", 0, 0],
  ["leader-without-metadata", 0, 2],
  ["idle-zookeeper", 1, 1],
  ["gaps-of-idempotence", 1, 2],
  ["leaderless-consumer", 0, 0],
  ["rebalance", 1, 1],
  ["poll-interval", 1, 2],
  ["static-member", 1, 0],
  ["coordinator-failover", 2, 1],
  ["eager-and-cooperative", 1, 1],
  ["zombie-fenced", 2, 2],
  ["too-large", 0, 1],
  ["flush", 1, 1],
  ["deleted-by-time", 1, 0],
  ["out-of-reach", 0, 2],
  ["forgotten-producer", 1, 0],
  ["answer-of-an-older-epoch", 2, 1],
  ["restart-unnoticed", 1, 2],
  ["missing-replicas", 1, 1],
  ["who-notices", 1, 0],
  ["producer-state-lost", 1, 2],
  ["what-a-group-misses", 2, 1],
  ["commits-and-work", 0, 2],
  ["joins-with-less", 0, 0],
  ["hanging-transaction", 2, 1],
  ["late-record", 2, 0],
  ["late-markers", 1, 1],
  ["transaction-coordinator-dies", 3, 2],
  ["changelog-lost", 1, 1],
  ["offsets-expired", 1, 2],
  ["quorum", 2, 0],
  ["fenced-broker", 2, 1],
  ["missed-deposition", 5, 1],
  ["made-anew", 2, 2],
  ["proposal-forgotten", 4, 1],
  ["metadata-snapshots", 1, 0],
  ["voters", 3, 2],
  ["combined", 1, 0],
  ["minority", 3, 1],
  ["eligible-replicas", 3, 2],
  ["there-and-back", 2, 1],
  ["eligible-though-removed", 3, 2],
  ["stopped-in-good-order", 1, 1],
];

export const STORIES: readonly StoryQuestion[] = TABLE.map(([id, block, right]) => ({
  id,
  block,
  right,
}));
