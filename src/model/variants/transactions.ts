/** Variants for transactions: the coordinator, partitions and read_committed consumers. */

import { ErrorCode } from "../../protocol/errors.ts";
import { abortedAmong } from "../kafka/log/aborted-transactions.ts";
import { READ_COMMITTED } from "../kafka/replica/decisions.ts";
import type { VariantEntry } from "./entry.ts";

export const TRANSACTIONS_VARIANTS = {
  "last-stable-offset-ignored": {
    description: "read_committed consumers are served up to the high watermark",
    source: "KIP-98 [TXN-40]",
    caughtBy: ["OpenTransactionsHidden", "G1a"],
    tier: 1,
    needs: [],
    replaces: { replica: { visibleEnd: ({ highWatermark }) => highWatermark } },
  },
  "aborted-transactions-not-listed": {
    description: "The leader does not list aborted transactions in fetch responses",
    source: "KAFKA-13727 [TXN-41]",
    caughtBy: ["AbortedNotRead", "G1a"],
    tier: 1,
    needs: [],
    replaces: { replica: { abortedAmong: () => [] } },
  },
  "aborted-transactions-not-rebuilt": {
    description:
      "A follower does not index aborted transactions, so it has none when it becomes leader",
    source: "KIP-98 [TXN-41]",
    caughtBy: ["AbortedNotRead", "G1a"],
    tier: 1,
    needs: ["kill"],
    replaces: { log: { notesAbortedTransaction: (asLeader) => asLeader } },
  },
  "complete-without-markers": {
    description: "The coordinator treats a failed marker write as successful",
    source: "[TXN-22, TXN-23]",
    caughtBy: ["DecisionsCarriedOut"],
    tier: 2,
    needs: ["kill"],
    replaces: { transactions: { isMarked: () => true } },
  },
  "decisions-not-resumed": {
    description: "A new coordinator does not write the markers of already decided transactions",
    source: "[TXN-32]",
    caughtBy: ["DecisionsCarriedOut"],
    tier: 2,
    needs: ["kill"],
    replaces: { transactions: { resumesDecisions: () => false } },
  },
  "transactional-offsets-forgotten": {
    description: "The group coordinator discards the offsets of a committed transaction",
    source: "KAFKA-15784, KAFKA-16371 [TXN-25]",
    caughtBy: ["StreamedOnce"],
    tier: 1,
    needs: ["kill"],
    replaces: { groups: { countsAfterMarker: () => false } },
  },
  "commit-despite-failed-batch": {
    description: "The producer commits a transaction although one of its records has failed",
    source: "[TXN-60, TXN-61]",
    caughtBy: ["SumKept"],
    tier: 1,
    needs: ["kill"],
    replaces: { producer: { failsWithBatch: () => false } },
  },
  "markers-count-before-replication": {
    description: "A transaction becomes readable before its marker is replicated",
    source: "KAFKA-9807 [TXN-40]",
    caughtBy: ["OpenTransactionsHidden"],
    tier: 1,
    needs: [],
    replaces: {
      replica: {
        visibleEnd: ({ highWatermark, producers }, isolationLevel) =>
          isolationLevel === READ_COMMITTED
            ? Math.min(highWatermark, producers.transactions.firstOpen)
            : highWatermark,
      },
    },
  },
  "open-transactions-not-rebuilt": {
    description:
      "A follower does not track open transactions, so it knows none when it becomes leader",
    source: "KIP-98 [TXN-40, PID-4]",
    caughtBy: ["OpenTransactionsHidden"],
    tier: 1,
    needs: ["kill"],
    replaces: { log: { notesOpenTransaction: (asLeader) => asLeader } },
  },
  "aborted-transactions-listed-by-begin": {
    description:
      "The leader lists an aborted transaction only in a response that contains its first record",
    source: "KAFKA-13727 [TXN-41]",
    caughtBy: ["AbortedNotRead"],
    tier: 1,
    needs: [],
    replaces: {
      replica: {
        abortedAmong: (aborted, fetchOffset, records) =>
          abortedAmong(aborted, fetchOffset, records).filter(
            ({ firstOffset }) => firstOffset >= (records[0]?.baseOffset ?? 0),
          ),
      },
    },
  },
  "aborted-producer-stays-skipped": {
    description:
      "A read_committed consumer keeps skipping a producer's records after the abort marker",
    source: "[TXN-42]",
    caughtBy: ["lost-write", "poll-skip"],
    tier: 1,
    needs: [],
    replaces: { consumer: { endsAtMarker: () => false } },
  },
  "markers-cleaned-before-their-records": {
    description: "Compaction removes a marker while records of its transaction are left",
    source: "KAFKA-8351, KAFKA-14055 [LOG-53]",
    caughtBy: ["MarkersOutliveRecords"],
    tier: 2,
    needs: [],
    replaces: { log: { discardsMarker: () => true } },
  },
  "partitions-not-verified": {
    description: "A leader opens transactions without verifying them with the coordinator",
    source: "KIP-890, KAFKA-14402 [TXN-50]",
    caughtBy: ["NoHangingTransactions"],
    tier: 2,
    needs: ["delay-messages"],
    replaces: { replica: { verifiesTransactions: () => false } },
  },
  "markers-acknowledged-before-replication": {
    description: "A leader acknowledges a marker before it is replicated",
    source: "[TXN-24]",
    caughtBy: ["NoHangingTransactions"],
    tier: 2,
    needs: ["partition", "kill"],
    replaces: { transactions: { acksOfMarker: () => 1 } },
  },
  "decisions-answered-before-replication": {
    description: "The transaction coordinator responds before its decision is replicated",
    source: "[TXN-4, TXN-21]",
    caughtBy: ["CoordinatorWritesReplicated", "lost-write"],
    tier: 2,
    needs: ["partition", "kill"],
    replaces: { transactions: { acksOfDecision: () => 1 } },
  },
  "decided-commit-aborted-at-failover": {
    description: "A new coordinator aborts what the old one had decided to commit",
    source: "[TXN-32]",
    caughtBy: ["DecisionsCarriedOut", "CoordinatorLoadsWholeLog"],
    tier: 2,
    needs: ["kill"],
    replaces: {
      transactions: {
        takenOver: (record) =>
          record.state === "PrepareCommit" ? { ...record, state: "PrepareAbort" } : record,
      },
    },
  },
  "open-transaction-inherited": {
    description:
      "A restarted producer continues the transaction that its previous incarnation left open",
    source: "KIP-98 [TXN-12]",
    caughtBy: ["TransactionsFenced", "StreamedOnce"],
    tier: 1,
    needs: ["kill"],
    replaces: { transactions: { abortsOnInit: () => false } },
  },
  "fenced-end-answered-as-success": {
    description: "A fenced producer's EndTxn returns success",
    source: "KAFKA-6119 [TXN-20]",
    caughtBy: ["lost-write"],
    tier: 1,
    needs: ["pause"],
    replaces: { transactions: { errorOfFencedEnd: () => ErrorCode.NONE } },
  },
  "transactional-offsets-count-at-once": {
    description: "Transactional offsets take effect before their transaction ends",
    source: "KAFKA-15784 [TXN-62]",
    caughtBy: ["OffsetsWaitForCommitMarker", "StreamedOnce"],
    tier: 1,
    needs: ["kill"],
    replaces: { groups: { countsBeforeMarker: () => true } },
  },
  "offsets-of-aborted-transactions-count": {
    description: "The group coordinator applies the offsets of an aborted transaction",
    source: "[TXN-25]",
    caughtBy: ["StreamedOnce"],
    tier: 1,
    needs: ["kill"],
    replaces: { groups: { countsAfterMarker: () => true } },
  },
  "transactional-commits-unfenced": {
    description:
      "Transactional offset commits are not checked against the member id and generation",
    source: "KIP-447 [TXN-62]",
    caughtBy: ["GroupRequestsFenced", "StreamedOnce"],
    tier: 2,
    needs: ["pause"],
    replaces: { groups: { fencesTransactionalCommits: () => false } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
