/**
 * What must be true of a log, its leader epoch cache and its producer state.
 *
 * These hold whatever a disk has lost and whatever a client sends. They compare a log only with
 * itself, and leave the comparison of replicas to the checks, whose findings can be waived.
 */
import { ErrorCode } from "../../../protocol/errors.ts";
import { isRemoved, lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { TopicConfig } from "../config.ts";
import type { LeaderEpochCache } from "./leader-epoch-cache.ts";
import type { ProducerStates } from "./producer-state.ts";
import type { LogSegment } from "./segment.ts";
import { REMEMBERED_BATCHES, type SequenceDecision } from "./sequence-check.ts";

/** The parts of a `Log` that the assertions read. */
interface Log {
  readonly identity: { readonly context: ProcessContext };
  readonly config: TopicConfig;
  readonly segments: readonly LogSegment[];
  readonly epochs: LeaderEpochCache;
  readonly producers: ProducerStates;
  readonly flusher: { readonly recoveryPoint: number };
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

function activeSegment({ segments }: Log): LogSegment {
  return segments[segments.length - 1] as LogSegment;
}

/** Holds after every operation, and takes constant time. */
export function assertOffsets(log: Log): void {
  const { context } = log.identity;
  const { logStartOffset: start, highWatermark, logEndOffset: end } = log;
  context.assert(
    (log.segments[0] as LogSegment).baseOffset <= start,
    "the log start is within a segment",
  );
  context.assert(start <= highWatermark, "the high watermark is not below the log start");
  context.assert(highWatermark <= end, "the high watermark is not above the log end");
  context.assert(log.flusher.recoveryPoint <= end, "the recovery point is not above the log end");
}

export function assertSegmentFound(
  { identity, segments }: Log,
  offset: number,
  index: number,
): void {
  identity.context.assert(
    (index === 0 || (segments[index] as LogSegment).baseOffset <= offset) &&
      (index === segments.length - 1 || (segments[index + 1] as LogSegment).baseOffset > offset),
    "an offset is looked up in the last segment that starts at or below it",
  );
}

// --- appends --------------------------------------------------------------------------------------

/** The leader has checked a producer's batch, and has not written it yet. */
export function assertChecked(log: Log, batch: RecordBatch, decision: SequenceDecision): void {
  const { context } = log.identity;
  const knownEpoch = log.producers.view(batch.producerId)?.epoch ?? -1;
  if (decision.kind === "append") {
    context.assert(
      knownEpoch < 0 || batch.producerEpoch >= knownEpoch,
      "a leader appends no batch of a fenced producer epoch",
    );
  } else if (decision.kind === "duplicate") {
    const { firstSequence, firstOffset } = decision.of;
    context.assert(
      batch.producerEpoch === knownEpoch,
      "a duplicate has its producer's current epoch",
    );
    context.assert(firstSequence === batch.baseSequence, "a duplicate has its original's sequence");
    context.assert(
      firstOffset < log.logEndOffset,
      "the original of a duplicate is below the log end",
    );
  } else assertRejected(log, batch, decision.errorCode);
}

/** A producer recovers from most wrong rejections with a new epoch, so no check would notice them. */
function assertRejected(log: Log, batch: RecordBatch, errorCode: number): void {
  const { context } = log.identity;
  const { producerId, producerEpoch, baseSequence, isTransactional, isControl } = batch;
  const { epoch = -1, batches = [] } = log.producers.view(producerId) ?? {};
  context.assert(
    errorCode !== ErrorCode.INVALID_PRODUCER_EPOCH || producerEpoch < epoch + (isControl ? 1 : 0),
    "only an old producer epoch is fenced",
  );
  if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return;
  context.assert(isTransactional || epoch >= 0, "an unknown producer may start at any sequence");
  const next = producerEpoch === epoch ? (batches.at(-1)?.lastSequence ?? -1) + 1 : 0;
  context.assert(
    baseSequence !== next || baseSequence > log.producers.verifications.lowestSequence(producerId),
    "the next sequence is not out of order",
  );
}

/** A batch has been written. `segmentBytes` is the topic's `segment.bytes`. */
export function assertAppended(log: Log, batch: RecordBatch, segmentBytes: number): void {
  const { context } = log.identity;
  const active = activeSegment(log);
  context.assert(
    active.baseOffset <= batch.baseOffset,
    "a batch is not below its segment's base offset",
  );
  context.assert(
    active.nextOffset === log.logEndOffset,
    "an append ends the active segment at the log end",
  );
  context.assert(
    active.length === 1 || active.bytes <= segmentBytes,
    "only a single batch may exceed segment.bytes",
  );
  context.assert(
    log.epochs.latestEpoch === batch.partitionLeaderEpoch,
    "the last batch has the latest cached epoch",
  );
  context.assert(log.highWatermark <= batch.baseOffset, "an append overwrites no committed offset");
}

export function assertStamped(log: Log, batch: RecordBatch, leaderEpoch: number): void {
  const { context } = log.identity;
  context.assert(batch.baseOffset === log.logEndOffset, "a leader assigns offsets without a gap");
  context.assert(
    batch.partitionLeaderEpoch === leaderEpoch,
    "a leader stamps a batch with its epoch",
  );
  context.assert(
    log.config["message.timestamp.type"] !== "LogAppendTime" ||
      (batch.timestampType === "LogAppendTime" && batch.maxTimestamp === context.wallMillis()),
    "with LogAppendTime, a leader stamps a batch with its own time",
  );
}

/** `openedAt` is where the producer's open transaction started before this batch, or -1. */
export function assertProducerUpdated(log: Log, batch: RecordBatch, openedAt: number): void {
  const { context } = log.identity;
  // Compaction has removed this marker's content.
  if (batch.isControl && isRemoved(batch, 0)) return;
  const { transactions } = log.producers;
  const { epoch, batches = [] } = log.producers.view(batch.producerId) ?? {};
  const startsAt = transactions.startOf(batch.producerId);
  context.assert(
    epoch === batch.producerEpoch,
    "a producer's state has the epoch of its last batch",
  );
  context.assert(
    batches.length <= REMEMBERED_BATCHES,
    "at most five batches are kept for a producer",
  );
  if (batch.isControl) {
    context.assert(startsAt < 0, "a marker ends its producer's transaction");
    context.assert(
      openedAt < 0 || transactions.firstOffset <= openedAt,
      "a transaction is unstable until its marker is committed",
    );
    return;
  }
  const last = batches[batches.length - 1];
  context.assert(last?.lastOffset === lastOffset(batch), "a producer's state has its last offset");
  context.assert(
    last?.firstSequence === batch.baseSequence,
    "a producer's state has its last sequence",
  );
  const expected = openedAt < 0 && batch.isTransactional ? batch.baseOffset : openedAt;
  context.assert(startsAt === expected, "a transaction starts at its first batch");
  context.assert(
    startsAt < 0 || transactions.firstOffset <= startsAt,
    "an open transaction holds back the last stable offset",
  );
}

export function assertMayRoll(log: Log): void {
  const { context } = log.identity;
  context.assert(activeSegment(log).length > 0, "an empty segment is not rolled");
  context.assert(
    activeSegment(log).baseOffset < log.logEndOffset,
    "a new segment has a higher base offset",
  );
}

// --- removals and recovery ------------------------------------------------------------------------

export function assertMayDelete(log: Log, count: number): void {
  const { context } = log.identity;
  const kept = log.segments[count];
  context.assert(kept !== undefined, "the active segment is not deleted");
  context.assert(
    (kept?.baseOffset ?? 0) <= log.highWatermark,
    "retention deletes only committed segments",
  );
}

export function assertStartAdvanced(log: Log): void {
  const { context } = log.identity;
  const [first] = log.epochs.entries;
  assertOffsets(log);
  context.assert(
    first === undefined || first.startOffset >= log.logStartOffset,
    "no cached epoch starts below the log start",
  );
}

/** The log has been truncated to `offset`, or has started over there. */
export function assertTruncated(log: Log, offset: number): void {
  const { context } = log.identity;
  const last = log.epochs.entries.at(-1);
  context.assert(log.logEndOffset === offset, "a truncation ends the log at the requested offset");
  context.assert(
    last === undefined || last.startOffset < offset,
    "a truncation removes the epochs of the removed records",
  );
  assertRebuilt(log);
}

export function assertStartedOver(log: Log, offset: number): void {
  const { identity, epochs, producers } = log;
  identity.context.assert(
    epochs.entries.length === 0,
    "a log that starts over has no leader epochs",
  );
  identity.context.assert(
    producers.active.length === 0 && producers.aborted.all.length === 0,
    "a log that starts over has no producers and no transactions",
  );
  assertTruncated(log, offset);
}

/** Examines all state that is derived from the batches, after a load or a truncation. */
export function assertRebuilt(log: Log): void {
  const { context } = log.identity;
  const { segments, producers, logEndOffset: end } = log;
  assertOffsets(log);
  assertEpochs(log);
  context.assert(
    activeSegment(log).nextOffset <= end,
    "no batch of the active segment is above the log end",
  );
  context.assert(
    segments.every(({ baseOffset }, i) => baseOffset > (segments[i - 1]?.baseOffset ?? -1)),
    "segments are in the order of their base offsets",
  );
  context.assert(
    (producers.snapshotOffsets.at(-1) ?? 0) <= end,
    "no producer snapshot is above the log end",
  );
  context.assert(
    (producers.aborted.all.at(-1)?.lastOffset ?? -1) < end,
    "the marker of each indexed abort is below the log end",
  );
  for (const { producerId, currentTxnStartOffset: startsAt } of producers.active) {
    const last = producers.view(producerId)?.batches.at(-1);
    context.assert((last?.firstOffset ?? -1) < end, "a producer's last batch is below the log end");
    context.assert(startsAt < end, "an open transaction starts below the log end");
    context.assert(
      startsAt < 0 || producers.transactions.firstOffset <= startsAt,
      "a restored transaction holds back the last stable offset",
    );
  }
}

export function assertEpochs({ identity: { context }, epochs, logEndOffset }: Log): void {
  let before = { epoch: Number.NEGATIVE_INFINITY, startOffset: -1 };
  for (const entry of epochs.entries) {
    context.assert(entry.epoch > before.epoch, "cached leader epochs increase");
    context.assert(
      entry.startOffset > before.startOffset,
      "the start offsets of cached epochs increase",
    );
    before = entry;
  }
  context.assert(before.startOffset <= logEndOffset, "no cached epoch starts above the log end");
  context.assert(
    epochs.latestEpoch === Math.max(before.epoch, -1),
    "the latest epoch is that of the last entry",
  );
}
