/**
 * MonotonicHighWatermark, HighWatermarkInLog and ReadBelowHighWatermark: rules for a replica's own
 * high watermark.
 *
 * A leader never lowers it within an epoch [I-6, C-21], although a follower may [REP-82]. It lies
 * between the log start and the log end [I-4]. Consumers read only below it [I-11, C-7].
 */
import type {
  BecameLeader,
  HighWatermarkMoved,
  LogLoaded,
  LogTruncated,
} from "../../../model/kafka/observations.ts";
import type { Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";

export const HIGH_WATERMARK = {
  guarantees: {
    MonotonicHighWatermark: {
      description: "A leader's high watermark never decreases within its epoch.",
      source: "C-21",
      promisedWhen: ALWAYS,
      clauses: ["C-21"],
    },
    HighWatermarkInLog: {
      description: "The high watermark lies between the start and the end of the replica's log.",
      source: "[REP-41], [REP-101]",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    ReadBelowHighWatermark: {
      description:
        "A consumer gets no offset at or above the high watermark of the serving broker.",
      source: "KAFKA-9196",
      promisedWhen: ALWAYS,
      clauses: ["C-7"],
    },
  },
  watch: watchHighWatermark,
} satisfies Invariants;

function watchHighWatermark(context: CheckContext): void {
  watchFalls(context);
  watchBounds(context);
  watchReads(context);
}

function watchFalls({ kafka, observers, check }: CheckContext): void {
  const monotonic = check("MonotonicHighWatermark");
  observers.on("HighWatermarkMoved", (o, _node, at) => {
    if (!o.isLeader) return;
    if (monotonic.holds(o.to >= o.from)) return;
    const partition = kafka.partition(o.topic, o.partition);
    const observed =
      `broker ${o.broker}, leader of ${partition.name} in epoch ${o.leaderEpoch}, lowered its ` +
      `high watermark from ${o.from} to ${o.to}`;
    monotonic.fail(at, observed, { partition, offset: o.to, brokers: [o.broker] });
  });
}

function watchBounds({ kafka, observers, check }: CheckContext): void {
  const inLog = check("HighWatermarkInLog");
  const evaluate = (
    {
      broker,
      topic,
      partition: index,
    }: BecameLeader | HighWatermarkMoved | LogLoaded | LogTruncated,
    { start, end, mark }: { readonly start: number; readonly end: number; readonly mark: number },
    at: Micros,
  ) => {
    if (inLog.holds(start <= mark && mark <= end)) return;
    const partition = kafka.partition(topic, index);
    const observed =
      `broker ${broker} has high watermark ${mark} of ${partition.name}, ` +
      `outside its log from ${start} to ${end}`;
    inLog.fail(at, observed, { partition, offset: mark, brokers: [broker] });
  };
  observers.on("HighWatermarkMoved", (o, _node, at) => {
    const { log, logStartOffset: start } = kafka.partition(o.topic, o.partition).replica(o.broker);
    evaluate(o, { start, end: Math.min(o.logEndOffset, log.end), mark: o.to }, at);
  });
  observers.on("LogLoaded", (o, _node, at) => {
    evaluate(o, { start: o.logStartOffset, end: o.logEndOffset, mark: o.highWatermark }, at);
  });
  observers.on("LogTruncated", (o, _node, at) => {
    // A full truncation may move the log start, which is reported separately.
    evaluate(o, { start: 0, end: o.to, mark: o.highWatermark }, at);
  });
  observers.on("BecameLeader", (o, _node, at) => {
    const { logStartOffset: start } = kafka.partition(o.topic, o.partition).replica(o.broker);
    evaluate(o, { start, end: o.logEndOffset, mark: o.highWatermark }, at);
  });
}

function watchReads({ kafka, observers, check }: CheckContext): void {
  const readBelow = check("ReadBelowHighWatermark");
  observers.on("FetchServed", (o, _node, at) => {
    if (o.lastOffset < o.fetchOffset) return;
    readBelow.evaluated++;
    const partition = kafka.partition(o.topic, o.partition);
    const { highWatermark } = partition.replica(o.broker);
    if (o.lastOffset < o.highWatermark && o.lastOffset < highWatermark) return;
    const mark = Math.min(highWatermark, o.highWatermark);
    const observed =
      `broker ${o.broker} served offset ${o.lastOffset} of ${partition.name} to a consumer; ` +
      `its high watermark is ${mark}`;
    const offset = Math.max(mark, o.fetchOffset);
    readBelow.fail(at, observed, { partition, offset, brokers: [o.broker] });
  });
}
