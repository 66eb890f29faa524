/**
 * Decides which records compaction keeps [LOG-51, LOG-52, LOG-54].
 *
 * These are pure functions; cleaner.ts handles the files. The offset map's memory limit is not
 * modeled.
 */
import {
  cleanedBatch,
  isRemoved,
  lastOffset,
  type Record,
  type RecordBatch,
} from "../../../protocol/records.ts";
import { type TracedBatch, type TracedCleaning, traced } from "../../protocol/traced.ts";
import type { LogSegment } from "./segment.ts";
import type { TransactionCleaning } from "./transaction-cleaning.ts";

/** The offset of each key's latest record in the dirty range. */
export type LatestOffsets = ReadonlyMap<string, number>;

/** Maps the keys of the records in [from, to) [LOG-51]. */
export function latestOffsets(
  segments: readonly LogSegment[],
  from: number,
  to: number,
  transactions: TransactionCleaning,
): LatestOffsets {
  const latest = new Map<string, number>();
  for (const segment of segments) {
    if (segment.nextOffset <= from || segment.baseOffset >= to) continue;
    for (let i = segment.indexAtOrAfter(from); i < segment.length; i++) {
      const batch = segment.batch(i);
      if (batch.baseOffset >= to) break;
      // Markers and aborted records do not supersede older records.
      if (transactions.discards(batch) || batch.isControl) continue;
      eachRemaining(batch, ({ key }, offset) => {
        if (key !== null && offset >= from) latest.set(key, offset);
      });
    }
  }
  return latest;
}

/** The inputs of one cleaning. */
export interface CleaningRules {
  readonly latest: LatestOffsets;
  /** Batches at or after this offset are left unchanged. */
  readonly end: number;
  /** The broker's wall clock. */
  readonly nowMillis: number;
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number;
  /** True if the batch is the last one of an active producer [LOG-54]. */
  readonly isProducersLast: (batch: RecordBatch) => boolean;
  readonly transactions: TransactionCleaning;
}

/** The positions of the records removed from a batch. */
export interface RemovedRecords {
  readonly batch: RecordBatch;
  readonly positions: readonly number[];
  /** The whole batch was removed. */
  readonly whole: boolean;
  /** Their transaction was aborted. */
  readonly aborted?: boolean;
}

export interface CleanedSegments {
  /** The remaining batches. The last one is always kept, so that no offset is reused. */
  readonly batches: readonly TracedBatch[];
  readonly removed: readonly RemovedRecords[];
  /** False if the cleaning changed nothing. */
  readonly changed: boolean;
}

/** Cleans adjacent segments into one list of batches. */
export function cleanSegments(
  segments: readonly LogSegment[],
  rules: CleaningRules,
): CleanedSegments {
  const batches: TracedBatch[] = [];
  const removed: RemovedRecords[] = [];
  let changed = segments.length > 1;
  let removedBefore: RecordBatch[] = [];
  let end = (segments[0] as LogSegment).baseOffset;
  const last = segments.findLast(({ length }) => length > 0);
  for (const segment of segments) {
    for (let i = 0; i < segment.length; i++) {
      const batch = segment.batch(i);
      // The keys of existing data are never written again.
      if (batch.existing !== undefined) {
        batches.push(batch);
        end = lastOffset(batch) + 1;
        continue;
      }
      const isLast = segment === last && i === segment.length - 1;
      const outcome = batch.baseOffset >= rules.end ? wholeOf(batch) : cleanBatch(batch, rules);
      for (const known of batch.cleaned?.removedBefore ?? []) {
        if (known.baseOffset >= end) removedBefore.push(known);
      }
      end = lastOffset(batch) + 1;
      const empty = outcome.kept.length === 0;
      const whole = empty && !isLast && !rules.isProducersLast(batch);
      if (outcome.gone.length > 0) {
        const { gone: positions, aborted = false } = outcome;
        removed.push({ batch, positions, whole, ...(aborted ? { aborted } : {}) });
      }
      if (whole) {
        removedBefore.push(batch);
        changed = true;
        continue;
      }
      const cleaned: TracedCleaning = {
        kept: outcome.kept,
        deleteHorizonMs: outcome.deleteHorizonMs,
        removedBefore,
      };
      if (isUntouched(batch, cleaned)) batches.push(batch);
      else {
        batches.push(traced(cleanedBatch(batch, cleaned)));
        changed = true;
      }
      removedBefore = [];
    }
  }
  return { batches, removed, changed };
}

interface CleanedContent {
  readonly kept: readonly number[];
  readonly gone: readonly number[];
  readonly deleteHorizonMs: number;
  readonly aborted?: boolean;
}

function wholeOf(batch: RecordBatch): CleanedContent {
  const kept = batch.cleaned?.kept ?? batch.records.map((_, position) => position);
  return { kept, gone: [], deleteHorizonMs: batch.cleaned?.deleteHorizonMs ?? -1 };
}

function cleanBatch(batch: RecordBatch, rules: CleaningRules): CleanedContent {
  const discarded = rules.transactions.discards(batch);
  if (batch.isControl) return cleanMarker(batch, discarded, rules);
  if (discarded) {
    const { kept: gone, deleteHorizonMs } = wholeOf(batch);
    return { kept: [], gone, deleteHorizonMs, aborted: true };
  }
  const kept: number[] = [];
  const gone: number[] = [];
  let tombstones = false;
  const horizon = batch.cleaned?.deleteHorizonMs ?? -1;
  const expired = horizon >= 0 && rules.nowMillis >= horizon;
  eachRemaining(batch, (record, offset, position) => {
    const isTombstone = record.value === null;
    if (isSuperseded(record, offset, rules.latest) || (isTombstone && expired)) gone.push(position);
    else {
      kept.push(position);
      tombstones ||= isTombstone;
    }
  });
  const started = horizon < 0 && tombstones;
  const deleteHorizonMs = started ? rules.nowMillis + rules.deleteRetentionMs : horizon;
  return { kept, gone, deleteHorizonMs };
}

/**
 * A marker is removed some time after the last record of its transaction, regardless of its key
 * [LOG-52, LOG-53].
 */
function cleanMarker(
  batch: RecordBatch,
  discarded: boolean,
  { nowMillis, deleteRetentionMs }: CleaningRules,
): CleanedContent {
  const { kept, deleteHorizonMs: horizon } = wholeOf(batch);
  const content = { kept, gone: [], deleteHorizonMs: horizon };
  if (!discarded || kept.length === 0) return content;
  if (horizon < 0) return { ...content, deleteHorizonMs: nowMillis + deleteRetentionMs };
  return nowMillis < horizon ? content : { kept: [], gone: kept, deleteHorizonMs: horizon };
}

/** Records without a key are not kept either [LOG-51]. */
function isSuperseded({ key }: Record, offset: number, latest: LatestOffsets): boolean {
  if (key === null) return true;
  const newest = latest.get(key);
  return newest !== undefined && offset < newest;
}

/** True if the cleaning leaves the batch unchanged. */
function isUntouched(batch: TracedBatch, cleaned: TracedCleaning): boolean {
  if (cleaned.removedBefore.length !== (batch.cleaned?.removedBefore.length ?? 0)) return false;
  if (cleaned.deleteHorizonMs !== (batch.cleaned?.deleteHorizonMs ?? -1)) return false;
  return cleaned.kept.length === (batch.cleaned?.kept.length ?? batch.records.length);
}

function eachRemaining(
  batch: RecordBatch,
  visit: (record: Record, offset: number, position: number) => void,
): void {
  for (const [position, record] of batch.records.entries()) {
    if (!isRemoved(batch, position)) visit(record, batch.baseOffset + position, position);
  }
}
