/**
 * Turns stories into quiz questions by naming the block to ask before and the correct answer. The
 * wording is in the text files, and the story's printed output confirms the answer.
 */

export interface StoryQuestion {
  /** A name or alias that `trial stories` accepts. It is part of links, so it never changes. */
  readonly id: string;
  /** Zero-based index of the decisive command block. */
  readonly block: number;
  /** The ID of the correct answer in the text files. */
  readonly right: string;
}

const TABLE: readonly (readonly [id: string, block: number, right: string])[] = [
  ["high-watermark", 5, "yes"],
  ["kip-101-loss", 4, "only-new-one"],
  ["kip-101-divergence", 4, "keep-b"],
  ["kip-279", 4, "epoch-1-ended-at"],
  ["kip-320", 2, "committed-records-but-not"],
  ["kip-380", 2, "rejects-request"],
  ["kip-497", 3, "only-up-kafka-26"],
  ["kip-903", 3, "controller-accepts"],
  ["last-replica-standing", 4, "delete"],
  ["unclean-election", 3, "rewinds-where-logs-diverge"],
  ["zombie-leader", 2, "acknowledges-z1"],
  ["zombie-controller", 1, "broker-2-rejects"],
  ["session-moved", 3, "rejected"],
  ["zab-synchronisation", 4, "must-truncate-write"],
  ["acks-1", 2, "a"],
  ["min-insync-replicas", 2, "only-up-kafka-36"],
  ["idempotence", 1, "once"],
  ["retries-reorder", 0, "second-first"],
  ["controller-and-zookeeper-outage", 0, "yes"],
  ["acks-0-and-fsync", 0, "nothing"],
  ["fast-restart", 0, "no-old-session-not"],
  ["controlled-shutdown", 0, "almost-no-time"],
  ["compaction", 2, "for-while-so-slow"],
  ["unnoticed-deposition", 5, "no"],
  ["epoch-raised", 0, "almost-no-time"],
  ["leader-without-metadata", 0, "unknown-topic"],
  ["idle-zookeeper", 1, "server-rejects"],
  ["gaps-of-idempotence", 1, "rejected-as-out-order"],
  ["leaderless-consumer", 0, "keeps-reading"],
  ["rebalance", 1, "all-four"],
  ["poll-interval", 1, "all-four-records"],
  ["static-member", 1, "nothing"],
  ["coordinator-failover", 2, "processes-b-again"],
  ["eager-and-cooperative", 1, "two"],
  ["zombie-fenced", 2, "commit-rejected"],
  ["too-large", 0, "error-once-records-time"],
  ["flush", 1, "only-b-survives"],
  ["deleted-by-time", 1, "latest-record-only"],
  ["out-of-reach", 0, "nothing-at-all"],
  ["forgotten-producer", 1, "written"],
  ["answer-of-an-older-epoch", 2, "only-up-kafka-390"],
  ["restart-unnoticed", 1, "truncate"],
  ["missing-replicas", 1, "yes"],
  ["who-notices", 1, "as-long-as-lasts"],
  ["producer-state-lost", 1, "both-written-twice"],
  ["what-a-group-misses", 2, "gets-only-c"],
  ["commits-and-work", 0, "nobody"],
  ["joins-with-less", 0, "yes"],
  ["hanging-transaction", 2, "b-only-since-kafka"],
  ["late-record", 2, "a-and-b"],
  ["late-markers", 1, "credit-but-not-debit"],
  ["transaction-coordinator-dies", 3, "next-coordinator-completes"],
  ["changelog-lost", 1, "count-2"],
  ["offsets-expired", 1, "nobody"],
  ["quorum", 2, "yes"],
  ["fenced-broker", 2, "x-gets-no-response"],
  ["missed-deposition", 5, "not-in-current-kafka"],
  ["made-anew", 2, "b-gone"],
  ["proposal-forgotten", 4, "x-gone"],
  ["metadata-snapshots", 1, "snapshot-and-changes"],
  ["voters", 3, "never-leader-again"],
  ["combined", 1, "one-with-dedicated-controllers"],
  ["minority", 3, "healthy-leader-step-down"],
  ["eligible-replicas", 3, "truncated-everywhere"],
  ["there-and-back", 2, "no-waits"],
  ["eligible-though-removed", 3, "broker-3-takes-over"],
  ["stopped-in-good-order", 1, "yes-known-everything"],
];

export const STORIES: readonly StoryQuestion[] = TABLE.map(([id, block, right]) => ({
  id,
  block,
  right,
}));
