/** Variants of the high watermark, the ISR that it waits for, and what is answered by it. */

import { ErrorCode } from "../../protocol/errors.ts";
import { lastOffset } from "../../protocol/records.ts";
import type { HighWatermarkQuestion } from "../kafka/replica/high-watermark.ts";
import { mayJoin, type ReplicaProgress } from "../kafka/replica/isr.ts";
import type { VariantEntry } from "./entry.ts";

/** The smallest log end of the leader and of those replicas that count. */
function smallestLogEnd(
  { leaderLogEndOffset, replicas }: HighWatermarkQuestion,
  counts: (replica: Readonly<ReplicaProgress>) => boolean,
): number {
  const ends = replicas.filter(counts).map(({ logEndOffset }) => logEndOffset);
  return Math.min(leaderLogEndOffset, ...ends);
}

export const HIGH_WATERMARK_VARIANTS = {
  "acknowledge-before-commit": {
    description: "acks=all is answered after the leader's own append",
    source: "KAFKA-1555",
    caughtBy: ["WritesNeedLeaderAndIsr", "NoAcknowledgedWriteLost"],
    tier: 1,
    needs: [],
    replaces: { replica: { awaitsCommit: () => false } },
  },
  "timeout-answered-as-success": {
    description: "A produce request that waits for the ISR too long is answered with success",
    source: "KAFKA-13574",
    caughtBy: ["NoAcknowledgedWriteLost"],
    tier: 1,
    needs: ["partition"],
    replaces: { replica: { errorOfTimeout: () => ErrorCode.NONE } },
  },
  "leader-change-answered-as-success": {
    description: "A produce request that waits when the leader is deposed is answered with success",
    source: "KAFKA-13574, [REP-34]",
    caughtBy: ["NoAcknowledgedWriteLost"],
    tier: 2,
    needs: ["session-expiry"],
    replaces: { replica: { errorOfDeposed: () => ErrorCode.NONE } },
  },
  "expose-uncommitted": {
    description: "Consumers are served up to the log end offset instead of the high watermark",
    source: "KAFKA-9196, KAFKA-9835",
    caughtBy: ["ReadBelowHighWatermark"],
    tier: 1,
    needs: [],
    replaces: { replica: { visibleEnd: ({ logEndOffset }) => logEndOffset } },
  },
  "high-watermark-ignores-isr": {
    description: "The high watermark follows the leader's log end offset and waits for nobody",
    source: "[REP-41]",
    caughtBy: ["HighWatermarkFromFetches", "HighWatermarkBelowIsr", "NoCommittedRecordLost"],
    tier: 1,
    needs: [],
    replaces: {
      replica: { highWatermarkCandidate: ({ leaderLogEndOffset }) => leaderLogEndOffset },
    },
  },
  "high-watermark-over-committed-isr": {
    description: "The high watermark ignores a replica whose joining is still pending",
    source: "KIP-497, TLA+ ASYNC_ISR_NO_PENDING",
    caughtBy: ["HighWatermarkBelowIsr"],
    tier: 1,
    needs: ["kill"],
    replaces: {
      replica: { highWatermarkCandidate: (leader) => smallestLogEnd(leader, ({ inIsr }) => inIsr) },
    },
  },
  "high-watermark-skips-unheard-replicas": {
    description:
      "A new leader does not wait for members of the ISR that have not fetched from it yet",
    source: "[REP-42]",
    caughtBy: ["HighWatermarkBelowIsr"],
    tier: 1,
    needs: ["kill"],
    replaces: {
      replica: {
        highWatermarkCandidate: (leader) =>
          smallestLogEnd(
            leader,
            ({ inMaximalIsr, logEndOffset }) => inMaximalIsr && logEndOffset >= 0,
          ),
      },
    },
  },
  "high-watermark-regresses": {
    description:
      "A leader lowers its high watermark when an in-sync replica reports a smaller offset",
    source: "[REP-41]",
    caughtBy: ["MonotonicHighWatermark"],
    tier: 1,
    needs: ["kill"],
    replaces: { replica: { movesHighWatermark: (candidate) => candidate >= 0 } },
  },
  "high-watermark-beyond-log-end": {
    description:
      "A follower takes over the leader's high watermark although its own log is shorter",
    source: "KAFKA-3978, [REP-41]",
    caughtBy: ["HighWatermarkInLog"],
    tier: 1,
    needs: [],
    replaces: { log: { boundHighWatermark: (offset) => offset } },
  },
  "leader-counts-sent-records": {
    description: "The leader counts what it sent to a follower as appended there",
    source: "[REP-41]",
    caughtBy: ["HighWatermarkBelowIsr"],
    tier: 1,
    needs: [],
    replaces: {
      replica: {
        reachedBy: (fetchOffset, records) => {
          const last = records.at(-1);
          return last === undefined ? fetchOffset : lastOffset(last) + 1;
        },
      },
    },
  },
  "expand-isr-without-catching-up": {
    description: "A follower joins the ISR on its first fetch, wherever it is",
    source: "TLA+ OLD_EXPAND, KAFKA-7128",
    caughtBy: [
      "IsrProposalsJustified",
      "JoinsCaughtUp",
      "HighWatermarkBelowIsr",
      "NoCommittedRecordLost",
    ],
    tier: 1,
    needs: ["kill"],
    replaces: { replica: { mayJoin: () => true } },
  },
  "expand-isr-without-epoch-start": {
    description:
      "A follower joins the ISR at the leader's lagging high watermark, below the start of its epoch",
    source: "KAFKA-7128, TLA+ EXPAND_WITHOUT_EPOCH",
    caughtBy: ["JoinsCaughtUp", "HighWatermarkBelowIsr"],
    tier: 3,
    needs: ["kill", "partition"],
    replaces: {
      replica: { mayJoin: (replica, highWatermark) => mayJoin(replica, highWatermark, 0) },
    },
  },
  "shrink-before-commit": {
    description:
      "A leader stops waiting for those whom it asks to remove before the removal is committed",
    source: "KIP-497, [REP-2]",
    caughtBy: ["HighWatermarkBelowIsr"],
    tier: 1,
    needs: ["partition"],
    replaces: { replica: { maximalIsrWhileShrinking: (_isr, remaining) => remaining } },
  },
  "high-watermark-forgotten-at-start": {
    description:
      "A broker that starts takes 0 for its high watermark, and cuts to it as brokers did before 0.11",
    source: "KIP-101, [REP-100]",
    caughtBy: ["NoCommittedRecordLost", "HighWatermarkRemembered"],
    tier: 2,
    needs: ["kill"],
    replaces: { log: { highWatermarkAtStart: () => 0 } },
  },
  "follower-high-watermark-is-log-end": {
    description: "A follower takes the end of its own log for its high watermark",
    source: "[REP-41]",
    caughtBy: ["FollowerObeysCurrentLeader", "FollowerHighWatermark"],
    tier: 1,
    needs: [],
    replaces: { replica: { highWatermarkOfFollower: (_ofLeader, logEndOffset) => logEndOffset } },
  },
  "high-watermark-checkpointed-at-stop-only": {
    description: "Only an orderly stop writes the high watermarks to the disk",
    source: "[REP-100]",
    caughtBy: ["HighWatermarkRemembered"],
    tier: 1,
    needs: ["kill"],
    replaces: { replica: { checkpointsHighWatermarks: () => false } },
  },
  "high-watermark-rests-after-shrink": {
    description: "A leader whose ISR has shrunk does not look at its high watermark anew",
    source: "KAFKA-13091",
    caughtBy: ["WritesProceed", "Convergence"],
    tier: 2,
    needs: ["partition"],
    replaces: { replica: { advancesAfterIsrChange: () => false } },
  },
  "lagging-replica-stays-in-isr": {
    description: "A leader waits for a replica that lags for as long as its broker lives",
    source: "[REP-52]",
    caughtBy: ["WritesProceed"],
    tier: 1,
    needs: ["partition"],
    replaces: { replica: { membersToRemove: () => [] } },
  },
  "isr-answer-of-old-epoch-applied": {
    description: "A leader takes over the ISR that was answered to a proposal of its former epoch",
    source: "KAFKA-12686",
    caughtBy: ["BrokerEpochsMonotonic"],
    tier: 3,
    needs: ["partition"],
    replaces: { replica: { appliesIsr: (_isAwaited, _answer, { isLeader }) => isLeader } },
  },
  "isr-proposal-not-repeated": {
    description: "A proposal for the ISR whose answer was lost is not sent again",
    source: "[ISR-6]",
    caughtBy: ["Convergence"],
    tier: 2,
    needs: ["partition"],
    replaces: { replica: { repeatsProposals: () => false } },
  },
  "minimum-isr-ignored": {
    description: "acks=all is content with any ISR, whatever min.insync.replicas asks for",
    source: "KAFKA-1555, [REP-32]",
    caughtBy: ["EnoughCopies"],
    tier: 1,
    needs: ["kill"],
    replaces: { replica: { minIsr: () => 1 } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
