/** For each waiver about consumers: the same situation with and without its premise. */

import { newBatch, stampBatch } from "../../../protocol/records.ts";
import type { Stream } from "../../testing/stream.ts";
import {
  batchAt,
  cluster,
  ended,
  lastRecordLost,
  producing,
  recordsOf,
  transactional,
} from "./client-situations.ts";
import { emit, type PremiseCases, waiverOf } from "./premises.ts";

const polled = (stream: Stream, offset: number, value: string): Stream =>
  emit(stream, "RecordsPolled", {
    consumer: "c1",
    firstOffset: offset,
    lastOffset: offset,
    offsets: [offset],
    records: recordsOf(value),
  });
/** A client reaches broker 3, which runs on node 13. The consumer on node 0 is then reset. */
function misrouted({ client = 0, isBehind = true }): string | null {
  const stream = cluster().write(1, "x");
  if (!isBehind) stream.fetch(3, 1);
  emit(polled(stream, 1, "x"), "BecameFollower", { broker: 3, leader: 1, leaderEpoch: 0 }, 13);
  stream.observers.emitStep(
    { kind: "ConnectionMisrouted", reached: 13 } as never,
    client,
    stream.at,
  );
  emit(stream, "ConsumerReset", { consumer: "c1", strategy: "earliest", from: 2, to: 0 });
  return waiverOf(stream, "nonmonotonic-poll", { offset: 1 });
}
const skip = (stream: Stream, from: number, to: number): string | null =>
  waiverOf(stream, "poll-skip", { offset: from, wentOnAt: to });
const retention = (stream: Stream, logStartOffset: number): Stream =>
  emit(stream, "LogStartMoved", { broker: 1, logStartOffset, reason: "retention" });
const compacted = (): Stream =>
  emit(producing().write(1, "x"), "LogCleaned", {
    broker: 1,
    removed: [{ batch: batchAt(1, "x"), positions: [0], whole: true }],
  });
/** Broker 2 has a stale batch at 1 and 2, truncates to 2 after retention, restarts without offset 1, and leads. */
function cutInsideBatch(isOneBatch: boolean): Stream {
  const stream = cluster();
  const stale = stampBatch(newBatch({ records: [...recordsOf("b"), ...recordsOf("c")] }), 1, 0);
  for (const batch of isOneBatch ? [stale] : [batchAt(1, "b"), batchAt(2, "c")])
    stream.append(2, batch, false);
  stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "x").commit(1, 2);
  retention(stream, 2).follow(2, 1, 1).truncate(2, 2).isr(1, 1, [1, 2]);
  return stream.kill(2).restart(2, 1).isr(2, 2, [2]).lead(2, 2, [2]);
}

/** Broker 2 has a record of epoch 0 at offset 1, where the cleaner of broker 1 removes one of `epoch`. */
function staleWhereCompacted(epoch: number, isRemoved: boolean, offset: number = 1): string | null {
  const stream = cluster()
    .append(2, batchAt(1, "b"), false)
    .isr(1, 1, [1])
    .lead(1, 1, [1])
    .write(1, "x");
  const batch = { ...batchAt(1, "x"), partitionLeaderEpoch: epoch };
  emit(stream, "LogCleaned", {
    broker: 1,
    removed: [{ batch, positions: isRemoved ? [0] : [], whole: isRemoved }],
  });
  return waiverOf(stream.follow(2, 1, 1), "LogMatching", { offset });
}

export const CONSUMER_PREMISES = {
  "epoch-start-compacted": {
    "the removed batch had a later epoch": (premise) => staleWhereCompacted(premise ? 1 : 0, true),
    "its record was removed": (premise) => staleWhereCompacted(1, premise),
    "the offset was in that batch": (premise) => staleWhereCompacted(1, true, premise ? 1 : 0),
  },
  "offsets-reopened": {
    "the leader lost power": (premise) => {
      const stream = retention(cluster().write(1, "x").commit(1, 2), 2);
      return waiverOf(lastRecordLost(stream, premise), "inconsistent-offsets", { offset: 1 });
    },
  },
  "truncated-inside-batch": {
    "the truncation split a batch": (premise) =>
      waiverOf(cutInsideBatch(premise), "inconsistent-offsets", { offset: 1 }),
    "the offset was in that batch": (premise) =>
      waiverOf(cutInsideBatch(true), "inconsistent-offsets", { offset: premise ? 1 : 2 }),
  },
  compacted: {
    "every skipped offset was removed": (premise) => skip(compacted(), 0, premise ? 2 : 3),
  },
  "not-handed-out": {
    "the skipped transaction was aborted": (premise) =>
      skip(ended(transactional(cluster()), !premise), 0, 3),
  },
  "compacted-unread": {
    "the record was removed": (premise) =>
      waiverOf(compacted(), "lost-write", { record: premise ? "x" : "a" }),
  },
  "deleted-unread": {
    "the record is below the log start": (premise) =>
      waiverOf(retention(cluster(), 1), "lost-write", { offset: premise ? 0 : 1 }),
  },
  "skipped-by-reset": {
    "the record has been removed since": (premise) => {
      const reset = { consumer: "c1", strategy: "latest", from: -1, to: 2 };
      const stream = retention(emit(cluster(), "ConsumerReset", reset), 1);
      return waiverOf(stream, "lost-write", { offset: premise ? 0 : 1 });
    },
  },
  "misrouted-fetch": {
    "the consumer reached that broker by mistake": (premise) =>
      misrouted({ client: premise ? 0 : 9 }),
    "that broker was behind": (premise) => misrouted({ isBehind: premise }),
  },
  "log-replaced": {
    "the leader no longer has what the consumer read": (premise) => {
      const stream = polled(cluster().write(1, "x"), 1, "x")
        .powerOff(1)
        .restart(1, premise ? 1 : 2);
      emit(stream, "ConsumerReset", { consumer: "c1", strategy: "earliest", from: 2, to: 0 });
      return waiverOf(stream, "nonmonotonic-poll", { offset: 1 });
    },
  },
  "position-of-deleted-topic": {
    "the result is for an offset up to the old position": (premise) => {
      const stream = polled(polled(cluster(), 0, "a").recreated(), 1, "y");
      const record = `s1/orders-0@${premise ? 1 : 12}`;
      return waiverOf(stream, "StreamedOnce", { topic: "invoices", record });
    },
    "the topic was recreated between the polls": (premise) => {
      const stream = polled(cluster(), 0, "a");
      return waiverOf(polled(premise ? stream.recreated() : stream, 1, "y"), "lost-write", {
        offset: 0,
      });
    },
  },
} satisfies PremiseCases;
