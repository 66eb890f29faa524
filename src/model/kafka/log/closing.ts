/**
 * The syncs with which a broker closes one log [LOG-26], in the order of `UnifiedLog.flush` and
 * `UnifiedLog.close`. A shutdown has so many that they count even on a healthy disk.
 *
 * As with real brokers in a trial, flushing the memory mapping of an index takes no time.
 */
import { Completion, type Flow, type ProcessContext } from "../../../sim/index.ts";
import type { LogDecisions } from "./decisions.ts";
import type { Log } from "./log.ts";
import { unflushedSegments } from "./recovery-reads.ts";

/** Waits for `count` syncs of files that have nothing to lose in the model. */
export function* syncInTurn(context: ProcessContext, count: number): Flow<void> {
  for (let i = 0; i < count; i++) yield* context.sleep(context.disk.syncDelay(context.kernel.now));
}

/** `writeSnapshot` is called between the flush and the closing of the segments. */
export function* closeLog(log: Log, writeSnapshot: () => void): Flow<void> {
  const { context, decisions } = log.identity;
  if (log.logEndOffset > log.flusher.recoveryPoint || decisions.flushesIdleLog()) yield* flush(log);
  const flushed = new Completion<void>();
  log.flusher.flush(log.logEndOffset, () => flushed.resolve());
  yield* flushed.wait();
  if (log.logEndOffset > (log.producers.snapshotOffsets.at(-1) ?? 0)) {
    writeSnapshot();
    yield* syncInTurn(context, 1);
  }
  yield* syncInTurn(context, log.segments.length * decisions.syncsToCloseSegment());
}

function* flush(log: Log): Flow<void> {
  const { context, decisions } = log.identity;
  const { recoveryPoint } = log.flusher;
  const segments = unflushedSegments(log);
  for (const { file, baseOffset, nextOffset } of segments) {
    const synced = new Completion<void>();
    context.sync(file, () => synced.resolve());
    yield* synced.wait();
    const hasTransactionIndex = log.producers.aborted.all.some(
      ({ lastOffset }) => lastOffset >= baseOffset && lastOffset < nextOffset,
    );
    yield* syncInTurn(context, decisions.indexSyncs() + Number(hasTransactionIndex));
  }
  // The directory is synced only for a new segment.
  if (segments.some(({ baseOffset }) => baseOffset >= recoveryPoint)) yield* syncInTurn(context, 1);
}

/** The syncs that close a log with one new segment: of that, its indexes, the directory and the snapshot. */
export function syncsToCloseNewLog(decisions: LogDecisions): number {
  return 3 + decisions.indexSyncs() + decisions.syncsToCloseSegment();
}
