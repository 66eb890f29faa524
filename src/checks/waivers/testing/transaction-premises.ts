import { offsetKey, offsetValue } from "../../../model/kafka/coordinator/offset-records.ts";
import { markerBatch } from "../../../model/protocol/transaction-marker.ts";
import { newBatch, type RecordBatch, stampBatch } from "../../../protocol/records.ts";
import { MILLISECOND } from "../../../sim/index.ts";
import { Stream } from "../../testing/stream.ts";
import {
  batchAt,
  cluster,
  ended,
  internalRecordLost,
  lastRecordLost,
  leads,
  OFFSETS,
  transactional,
  X,
} from "./client-situations.ts";
import { configured, emit, emitStep, type PremiseCases, stall, waiverOf } from "./premises.ts";

const TRANSACTION_LOG = { topic: "__transaction_state", partition: 0 };
const ORDERS = [{ name: "orders", partitions: [0] }];
const T1 = { transactionalId: "t1", producerId: 5, producerEpoch: -1 };
const called = (stream: Stream, call: string): Stream =>
  emit(stream, "TransactionCalled", { producer: "t1", ...T1, call });
const changed = (
  stream: Stream,
  to: string,
  startTimestamp = 0,
  from = "Ongoing",
  producer: object = {},
): Stream =>
  emit(stream, "TransactionChanged", {
    broker: 1,
    home: 0,
    coordinatorEpoch: 0,
    ...T1,
    ...producer,
    from,
    to,
    topics: ORDERS,
    startTimestamp,
  });
/** The transaction log loses a record while t1 is in epoch 5, and `producer` then commits for t1. */
function committedAfterLoss(producer: object): string | null {
  const stream = ended(transactional(cluster()), true).commit(1, 3);
  changed(stream, "Ongoing", 0, "Empty", { producerEpoch: 5 });
  internalRecordLost(stream, TRANSACTION_LOG, "t1", true);
  changed(stream, "Ongoing", 0, "Empty", producer);
  changed(stream, "CompleteCommit", 0, "PrepareCommit", producer).write(1, "b").commit(1, 4);
  return waiverOf(stream, "AbortedNotRead", { offset: 4 });
}
const clockChanged = (): Stream =>
  emit(cluster(), "FaultStarted", { fault: { kind: "clock-jump" }, targets: ["b1"] });
/** A transaction's offsets and commit markers are replicated, and the next offsets follow after a pause. */
function afterMarkers({ markers = 2, pause = 0, coordinatorRuntime = false }): string | null {
  const stream = leads(cluster({ coordinatorRuntime }), OFFSETS, 1, 0);
  const place = { ...OFFSETS, broker: 1, leaderEpoch: 0 };
  const append = (batch: RecordBatch): Stream =>
    emit(stream, "LogAppended", { ...place, asLeader: true, batch });
  const marker = markerBatch({ ...T1, committed: true, coordinatorEpoch: 0 }, 0);
  const to = markers + 1;
  append(batchAt(0, "first", true));
  for (let offset = 1; offset < to; offset++) append(stampBatch(marker, offset, 0));
  emit(stream, "HighWatermarkMoved", { ...place, from: 0, to, isLeader: true, logEndOffset: to });
  stream.at += pause;
  append(batchAt(to, "next", true));
  const about = { ...OFFSETS, offset: to, brokers: [1] };
  return waiverOf(stream, "OffsetsWaitForCommitMarker", {
    ...about,
    excusedAs: "offsets-before-marker",
  });
}
/** Broker 1 has a committed transaction for an open one. Producers expire after one second. */
function reopened({ idle = 1_000, isTruncated = true }): Stream {
  const stream = ended(
    transactional(new Stream({ producerIdExpirationMs: 1_000 }).committed("a")),
    true,
  );
  stream.at += idle * MILLISECOND;
  return emitStep(stream, "LogInspected", {
    after: isTruncated ? "truncation" : "load",
    logEndOffset: 3,
    expiredAt: -1_000,
    epochs: [],
    aborted: [],
    producers: [{ producerId: 5, currentTxnStartOffset: 1 }],
  });
}
/** After a truncation, broker 1 does not know of the open transaction in its log. */
function unnoticed(idle: number): Stream {
  const stream = transactional(new Stream({ producerIdExpirationMs: 1_000 }).committed("a"));
  stream.at += idle * MILLISECOND;
  const state = { logEndOffset: 2, epochs: [], aborted: [], producers: [], expiredAt: -1_000 };
  return emitStep(stream, "LogInspected", { after: "truncation", ...state });
}
/** Broker 1 truncates a marker, and has fetched it again when its log is inspected. */
function refetched({ committed = false, isIndexed = false }): string | null {
  const stream = transactional(new Stream({ producerIdExpirationMs: 1_000 }).committed("a"));
  ended(stream, committed).at += 1_000 * MILLISECOND;
  ended(stream.truncate(1, 2), committed);
  const entry = { producerId: 5, firstOffset: 1, lastOffset: 2, lastStableOffset: 3 };
  const aborted = isIndexed ? [entry] : [];
  const state = { logEndOffset: 3, epochs: [], aborted, producers: [], expiredAt: -1_000 };
  emitStep(stream, "LogInspected", { after: "truncation", ...state });
  return waiverOf(stream, "AbortedNotRead", X);
}
const markedAgain = (stream: Stream, committed: boolean): Stream =>
  stream.append(
    1,
    stampBatch(markerBatch({ ...T1, committed, coordinatorEpoch: 0 }, 0), 3, 0),
    true,
  );
const decidedUnder = (maxBytes: number): Stream =>
  changed(configured(cluster(), { "max.message.bytes": `${maxBytes}` }), "PrepareAbort");
/** A record fails after a call, and the next transaction's record gets its sequence number. */
function resent(call: string, producerEpoch: number): string | null {
  const stream = called(called(cluster(), "begin"), call);
  const record = { producer: "t1", producerId: 5, sequence: 0, attempt: 1 };
  emit(stream, "RecordSent", { ...record, value: "w", producerEpoch: 0 });
  emit(stream, "RecordFailed", { ...record, value: "w", definite: false });
  emit(called(stream, "begin"), "RecordSent", { ...record, value: "x", producerEpoch });
  return waiverOf(stream, "lost-write", X);
}
/** t1 processes offsets 0 and 1 in a transaction each. The second one writes `offsets`, and t2 takes over. */
function overwritten({
  offsets = [2, 1],
  committed = true,
  epoch = 0,
  repeated = 1,
  transactionsV2 = false,
}): string | null {
  const stream = emit(called(cluster({ transactionsV2 }), "begin"), "TaskBegan", { member: "t1" });
  let end = 0;
  const append = (batch: RecordBatch): Stream =>
    emit(stream, "LogAppended", {
      ...OFFSETS,
      broker: 1,
      asLeader: true,
      batch: stampBatch(batch, end++, 0),
    });
  for (const [input, own] of [[1], offsets].entries()) {
    const producer = { producerId: 5, producerEpoch: input * epoch };
    emit(stream, "ResultMade", { member: "t1", offset: input, value: `r${input}` });
    for (const offset of own) {
      const value = offsetValue({ offset, leaderEpoch: 0, metadata: "", commitTimestamp: 0 });
      const records = [{ key: offsetKey("g", "orders", 0), value, timestamp: 0, headers: [] }];
      append(newBatch({ ...producer, records, isTransactional: true }));
    }
    append(markerBatch({ ...producer, committed, coordinatorEpoch: 0 }, 0));
  }
  emit(stream, "ResultMade", { member: "t2", offset: 1, value: "again" });
  return waiverOf(stream, "StreamedOnce", { record: "again", others: [`r${repeated}`] });
}
/** The marker for the offsets of a transaction with the result "x" is skipped, and another one follows. */
function offsetsUnmarked({
  decision = "PrepareCommit",
  nextCommits = false,
  result = "x",
}): string | null {
  const stream = leads(
    cluster({ skipsLeaderlessMarkers: true, transactionsV2: true }),
    OFFSETS,
    1,
    0,
  );
  const commit = (batch: RecordBatch): void => {
    const [at, to] = [{ ...OFFSETS, broker: 1, leaderEpoch: 0 }, batch.baseOffset + 1];
    emit(stream, "LogAppended", { ...at, asLeader: true, batch });
    emit(stream, "HighWatermarkMoved", {
      ...at,
      from: to - 1,
      to,
      isLeader: true,
      logEndOffset: to,
    });
  };
  changed(called(stream, "begin").sent("t1", "x"), "Ongoing");
  commit(batchAt(0, "offsets", true));
  called(changed(stream, decision), "begin").sent("t1", "y");
  emit(stream, "PartitionTakenForDeleted", { ...OFFSETS, broker: 2, ...T1, isLeaderless: true });
  commit(stampBatch(markerBatch({ ...T1, committed: nextCommits, coordinatorEpoch: 0 }, 0), 1, 0));
  return waiverOf(stream, "StreamedOnce", { record: "again", others: [result] });
}
/** The coordinator skips the marker for offset 1. The producer's next marker is at offset 2. */
function markedLater(highWatermark: number): Stream {
  const stream = emit(transactional(cluster()), "PartitionTakenForDeleted", { broker: 2, ...T1 });
  return ended(stream, false).commit(1, highWatermark);
}
/** The marker for "x" is skipped, and another one follows. Its transaction has "w" in another partition. */
function unreadElsewhere({
  decision = "PrepareAbort",
  nextCommits = true,
  record = "w",
}): string | null {
  const stream = transactional(called(cluster(), "begin").sent("t1", "w").sent("t1", "x"));
  called(changed(stream, decision), "begin").sent("t1", "y");
  emit(stream, "PartitionTakenForDeleted", { broker: 2, ...T1 });
  return waiverOf(ended(stream, nextCommits).commit(1, 3), "unseen", { partition: 1, record });
}
/** A transaction that started in epoch -1 is aborted in another one. */
function abortedInEpoch(producerEpoch: number, fenceBumpsTwice: boolean): string | null {
  const stream = changed(cluster({ transactionsV2: true, fenceBumpsTwice }), "Ongoing");
  const abort = { broker: 1, home: 0, coordinatorEpoch: 0, from: "Ongoing", to: "PrepareAbort" };
  emit(stream, "TransactionChanged", { ...abort, ...T1, producerEpoch, topics: ORDERS });
  return waiverOf(stream, "TransactionsFenced");
}
/** Producer 5 loses its record at offset 1. Then `producerId` writes "y" and commits it at offset 2. */
function tornAndMarked(producerId: number): Stream {
  const marker = markerBatch(
    { producerId, producerEpoch: 0, committed: true, coordinatorEpoch: 0 },
    0,
  );
  const stream = lastRecordLost(transactional(cluster()), true).append(
    1,
    batchAt(1, "y", true),
    true,
  );
  return stream.append(1, stampBatch(marker, 2, 2), true).commit(1, 3);
}

export const TRANSACTION_PREMISES = {
  "transactions-torn": {
    "the lost record was transactional": (premise) =>
      waiverOf(
        lastRecordLost(cluster().append(1, batchAt(1, "x", premise), true), true),
        "AbortedNotRead",
      ),
    "the finding is in the same partition": (premise) =>
      waiverOf(lastRecordLost(transactional(cluster()), true), "AbortedNotRead", {
        partition: premise ? 0 : 1,
      }),
    "the producer has no later marker": (premise) =>
      waiverOf(tornAndMarked(premise ? 6 : 5), "AbortedNotRead", { offset: 3 }),
    "the record precedes that marker": (premise) =>
      waiverOf(tornAndMarked(5), "AbortedNotRead", { offset: premise ? 1 : 3 }),
    "the transfer has a side in a torn transaction": (premise) =>
      waiverOf(tornAndMarked(5).append(1, batchAt(3, "z", true), true), "SumKept", {
        partition: 1,
        offset: 0,
        others: [premise ? "y" : "z"],
      }),
    "the coordinator that lost its state has not committed again": (premise) => {
      const stream = changed(ended(transactional(cluster()), true).commit(1, 3), "Ongoing");
      internalRecordLost(stream, TRANSACTION_LOG, "t1", true);
      changed(stream, "Ongoing", 0, "Empty");
      changed(stream, premise ? "CompleteAbort" : "CompleteCommit")
        .write(1, "b")
        .commit(1, 4);
      return waiverOf(stream, "AbortedNotRead", { offset: 4 });
    },
    "the epoch that went back has not caught up": (premise) =>
      committedAfterLoss({ producerEpoch: premise ? 4 : 5 }),
    "the lower epoch is of the same producer ID": (premise) =>
      committedAfterLoss({ producerEpoch: 0, ...(!premise && { producerId: 2000 }) }),
  },
  "end-forgotten": {
    "the marker was not replicated yet": (premise) =>
      waiverOf(
        ended(transactional(cluster()), true).load(1, 3, [], premise ? 1 : 3),
        "OpenTransactionsHidden",
        { ...X, brokers: [1] },
      ),
    "its high watermark is still below the marker": (premise) => {
      const stream = ended(transactional(cluster()), true).load(1, 3, [], 1).lead(1, 1);
      stream.commit(1, premise ? 2 : 3);
      return waiverOf(stream, "OpenTransactionsHidden", { ...X, brokers: [1] });
    },
  },
  "transaction-reopened": {
    "every producer has expired": (premise) => stall(reopened({ idle: premise ? 1_000 : 500 })),
    "the log was truncated": (premise) => stall(reopened({ isTruncated: premise })),
    "the transaction is still open": (premise) =>
      stall(premise ? reopened({}) : markedAgain(reopened({}), true)),
    "the next marker aborts it": (premise) =>
      waiverOf(markedAgain(reopened({}), !premise), "lost-write", X),
    "every producer has expired when a marker is truncated": (premise) =>
      waiverOf(unnoticed(premise ? 1_000 : 500), "AbortedNotRead", X),
    "a marker that was fetched again is an abort": (premise) => refetched({ committed: !premise }),
    "the index lacks that abort": (premise) => refetched({ isIndexed: !premise }),
    "the record is its producer's": (premise) =>
      waiverOf(markedAgain(reopened({}), false), "lost-write", premise ? X : { record: "a" }),
  },
  "epoch-bumped-twice": {
    "the release has the bug": (premise) => abortedInEpoch(1, premise),
    "the epoch rose by two": (premise) => abortedInEpoch(premise ? 1 : 2, true),
  },
  "skipped-marker": {
    "the transaction with the pending offsets was committed": (premise) =>
      offsetsUnmarked({ decision: premise ? "PrepareCommit" : "PrepareAbort" }),
    "the next marker aborts those offsets": (premise) => offsetsUnmarked({ nextCommits: !premise }),
    "the repeated input has a result in that transaction": (premise) =>
      offsetsUnmarked({ result: premise ? "x" : "y" }),
    "the release skips partitions without a leader": (premise) => {
      const stream = cluster({ skipsLeaderlessMarkers: premise });
      const skipped = { broker: 2, ...T1, isLeaderless: true };
      return waiverOf(emit(stream, "PartitionTakenForDeleted", skipped), "NoHangingTransactions");
    },
  },
  "taken-for-deleted": {
    "the producer's next marker is not committed yet": (premise) =>
      waiverOf(markedLater(premise ? 2 : 3), "DecisionsCarriedOut"),
    "the record is before that marker": (premise) =>
      waiverOf(markedLater(3), "AbortedNotRead", { offset: premise ? 1 : 3 }),
    "the transaction of a record that is unread elsewhere was aborted": (premise) =>
      unreadElsewhere({ decision: premise ? "PrepareAbort" : "PrepareCommit" }),
    "the next marker commits a part of that transaction": (premise) =>
      unreadElsewhere({ nextCommits: premise }),
    "the unread record belongs to that transaction": (premise) =>
      unreadElsewhere({ record: premise ? "w" : "y" }),
    "the partition exists": (premise) => {
      const stream = premise ? cluster() : cluster().unassign();
      return waiverOf(
        emit(stream, "PartitionTakenForDeleted", { broker: 2, ...T1 }),
        "NoHangingTransactions",
      );
    },
  },
  "open-until-time-out": {
    "the coordinator's clock was ahead": (premise) =>
      stall(changed(clockChanged(), "Ongoing", premise ? 60_000 : 0)),
    "a fault has changed a clock": (premise) =>
      stall(changed(premise ? clockChanged() : cluster(), "Ongoing", 60_000)),
  },
  "marker-applies-next-offsets": {
    "the marker is a repeat": (premise) => afterMarkers({ markers: premise ? 2 : 1 }),
    "the coordinator may not have acted on it yet": (premise) =>
      afterMarkers({ pause: premise ? 0 : 1e6 }),
    "the release has the old coordinator": (premise) =>
      afterMarkers({ coordinatorRuntime: !premise }),
  },
  "marker-too-large": {
    "the committed limit is below a marker's size": (premise) =>
      stall(decidedUnder(premise ? 77 : 78)),
    "the transaction has not completed": (premise) =>
      stall(premise ? decidedUnder(77) : changed(decidedUnder(77), "CompleteAbort")),
  },
  "late-end-of-transaction": {
    "the producer has asked for this outcome before": (premise) => {
      const stream = called(called(cluster(), premise ? "commit" : "abort"), "begin").sent(
        "t1",
        "x",
      );
      return waiverOf(changed(stream, "PrepareCommit"), "G1a", X);
    },
    "the record is in the transaction that the marker ends, not in the next one": (premise) => {
      const stream = transactional(called(called(cluster(), "commit"), "begin").sent("t1", "x"));
      changed(called(stream.acknowledged("t1", "x", 1), "abort"), "PrepareAbort");
      ended(called(stream, "begin").sent("t1", "y"), true);
      return waiverOf(stream, "G1a", { ...X, record: premise ? "x" : "y" });
    },
    "a record of the same transaction was still in the producer's buffer": (premise) => {
      const stream = called(called(cluster(), "commit"), "begin").sent("t1", "x");
      changed(called(stream.acknowledged("t1", "x", 1), "commit"), "PrepareCommit");
      if (!premise) called(stream, "begin");
      return waiverOf(stream.sent("t1", "y"), "G1a", X);
    },
    "the producer had not asked for this outcome": (premise) => {
      const stream = called(called(cluster(), "commit"), "begin")
        .sent("t1", "x")
        .acknowledged("t1", "x", 1);
      return waiverOf(
        changed(called(stream, premise ? "abort" : "commit"), "PrepareCommit"),
        "G1a",
        X,
      );
    },
    "transactions do not bump the epoch": (premise) => {
      const stream = called(called(cluster({ transactionsV2: !premise }), "commit"), "begin").sent(
        "t1",
        "x",
      );
      return waiverOf(changed(stream, "PrepareCommit"), "G1a", X);
    },
  },
  "hanging-transaction": {
    "the producer's next marker is not committed yet": (premise) => {
      const stream = transactional(cluster({ transactionsVerified: false }));
      return waiverOf(ended(stream, false).commit(1, premise ? 2 : 3), "NoHangingTransactions");
    },
    "the transaction is still open": (premise) => {
      const stream = transactional(cluster({ transactionsVerified: false }));
      return stall(premise ? stream : ended(stream, false).commit(1, 3));
    },
    "the record is before that marker": (premise) => {
      const stream = ended(transactional(cluster({ transactionsVerified: false })), false);
      return waiverOf(stream.commit(1, 3), "AbortedNotRead", { offset: premise ? 1 : 3 });
    },
    "a new coordinator has loaded the transaction as ended": (premise) => {
      const stream = changed(cluster({ transactionsVerified: false }), "Ongoing");
      const [state, topics] = premise ? ["CompleteAbort", []] : ["Ongoing", ORDERS];
      const transactions = [{ ...T1, state, topics }];
      emit(stream, "TransactionsLoaded", { broker: 2, leaderEpoch: 1, transactions });
      return waiverOf(transactional(stream), "NoHangingTransactions", X);
    },
    "leaders do not verify transactions": (premise) =>
      waiverOf(
        transactional(cluster({ transactionsVerified: !premise })),
        "NoHangingTransactions",
        X,
      ),
  },
  "begin-forgotten": {
    "the next coordinator lacks the record": (premise) => {
      const stream = cluster();
      for (const broker of premise ? [2] : [2, 3]) {
        emit(stream, "LogAppended", {
          ...TRANSACTION_LOG,
          broker,
          leaderEpoch: 0,
          batch: batchAt(0, "begin"),
        });
      }
      const begun = { ...T1, state: "Ongoing", topics: ORDERS };
      emit(stream, "TransactionsLoaded", { broker: 2, leaderEpoch: 1, transactions: [begun] });
      emit(transactional(stream), "TransactionsLoaded", {
        broker: 3,
        leaderEpoch: 2,
        transactions: [],
      });
      return waiverOf(stream, "NoHangingTransactions", X);
    },
  },
  "late-record-of-transaction": {
    "the record was sent in an earlier transaction": (premise) => {
      const stream = called(cluster(), "begin").sent("t1", "x");
      if (premise) called(stream, "begin");
      return waiverOf(transactional(changed(stream, "Ongoing")), "G1a", X);
    },
  },
  "late-offsets-of-transaction": {
    "transactions have version 1": (premise) => overwritten({ transactionsV2: !premise }),
    "the old offset is written last": (premise) =>
      overwritten({ offsets: premise ? [2, 1] : [1, 2] }),
    "it was written before in that epoch": (premise) => overwritten({ epoch: premise ? 0 : 1 }),
    "the transaction commits": (committed) => overwritten({ committed }),
    "the input is not below that offset": (premise) => overwritten({ repeated: premise ? 1 : 0 }),
  },
  "sequence-reused-after-abort": {
    "the record failed during a commit": (premise) => resent(premise ? "commit" : "abort", 0),
    "the epoch is the same": (premise) => resent("commit", premise ? 0 : 1),
  },
} satisfies PremiseCases;
