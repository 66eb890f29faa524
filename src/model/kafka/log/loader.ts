/**
 * Loads one log from disk, with recovery after an unclean shutdown [LOG-30..33].
 *
 * Recovery scans the unflushed part and truncates at the first batch with a bad checksum or an
 * out-of-order offset. A suffix lost in a power loss leaves no trace: the log is just shorter
 * [LOG-31].
 */

import type { TracedBatch } from "../../protocol/traced.ts";
import type { LogLoaded } from "../observations.ts";
import type { SegmentsRecovered } from "../steps.ts";
import { assertRebuilt } from "./assertions.ts";
import { completeSwaps } from "./cleaner.ts";
import { type EpochEntry, LeaderEpochCache } from "./leader-epoch-cache.ts";
import { Log } from "./log.ts";
import type { LogIdentity } from "./log-identity.ts";
import { reportLogState, reportOpened, reportRecoveryPoint } from "./log-steps.ts";
import { ProducerStates } from "./producer-state.ts";
import { LogSegment, scanSegments, segmentOffsets, segmentPath } from "./segment.ts";

/** The log's values in the checkpoint files; zero if absent. */
export interface Checkpointed {
  highWatermark: number;
  recoveryPoint: number;
  logStartOffset: number;
  /** Running hash of the log below `logStartOffset`. */
  logStartHash: number;
}

export function nothingCheckpointed(): Checkpointed {
  return { highWatermark: 0, recoveryPoint: 0, logStartOffset: 0, logStartHash: 0 };
}

/**
 * Opens the log or creates an empty one, and emits LogLoaded [LOG-33]. `existing` is the data that a new
 * log has just been given. Throws DiskError.
 */
export function loadLog(
  identity: LogIdentity,
  from: Checkpointed,
  clean: boolean,
  isNew = false,
  existing: TracedBatch | null = null,
): Log {
  const { context, directory } = identity;
  const { disk } = context;
  completeSwaps({ disk, directory });
  const scanFrom = clean ? Number.POSITIVE_INFINITY : from.recoveryPoint;
  const { segments, dropped } = loadSegments(identity, scanFrom);
  const end = segments[segments.length - 1]?.nextOffset ?? -1;
  if (end < from.logStartOffset) {
    // Everything that survived is below the log start.
    for (const segment of segments) segment.delete(disk);
    segments.length = 0;
    segments.push(LogSegment.create(disk, directory, from.logStartOffset, from.logStartHash));
  }
  const logEndOffset = (segments[segments.length - 1] as LogSegment).nextOffset;
  const firstOffset = (segments[0] as LogSegment).baseOffset;
  const logStartOffset = Math.max(from.logStartOffset, firstOffset);
  const producers = new ProducerStates(disk, directory);
  const highWatermark = Math.min(Math.max(from.highWatermark, logStartOffset), logEndOffset);
  const expiredAt = context.wallMillis() - identity.producerIdExpirationMs;
  for (const [i, segment] of segments.entries()) {
    const isScanned = (segments[i + 1]?.baseOffset ?? Number.MAX_SAFE_INTEGER) > scanFrom;
    if (isScanned)
      producers.recover({ segments, logStart: from.logStartOffset, expiredAt }, segment);
  }
  producers.removeStraySnapshots(segments);
  producers.reload({ segments, logStart: logStartOffset, expiredAt }, logEndOffset);
  producers.transactions.highWatermarkMoved(highWatermark);
  const log = new Log(identity, {
    segments,
    epochs: loadEpochs(identity, segments, scanFrom, logStartOffset, logEndOffset),
    producers,
    logStartOffset,
    highWatermark,
    recoveryPoint: clean ? logEndOffset : Math.min(from.recoveryPoint, logEndOffset),
  });
  log.state({
    kind: "LogLoaded",
    broker: identity.brokerId,
    topic: identity.topic,
    partition: identity.partition,
    logStartOffset,
    logEndOffset,
    highWatermark,
    prefixHash: log.prefixHash,
    droppedBatches: dropped,
    ...(existing && { unseen: [existing] }),
    ...holesIn(segments),
  });
  reportOpened(log, identity.home.root, isNew);
  assertRebuilt(log);
  reportLogState(log, "load");
  reportRecoveryPoint(log, log.flusher.recoveryPoint);
  return log;
}

/**
 * Finds the ranges that a power loss removed from the end of an inner segment, or left torn in any
 * segment.
 */
function holesIn(segments: readonly LogSegment[]): Pick<LogLoaded, "holes"> {
  const holes: { from: number; to: number; torn: boolean }[] = [];
  for (const [i, segment] of segments.entries()) {
    const from = readableEnd(segment);
    const to = segments[i + 1]?.baseOffset ?? segment.nextOffset;
    if (from < to) holes.push({ from, to, torn: from < segment.nextOffset });
  }
  return holes.length === 0 ? {} : { holes };
}

/**
 * A torn batch outside the scanned range survives. This happens if the disk lied about fsync. A batch that
 * has rotted is no hole, wherever it is in its segment.
 */
function readableEnd(segment: LogSegment): number {
  const last = segment.length - 1;
  if (last < 0 || !segment.file.isTorn(last)) return segment.nextOffset;
  return segment.batch(last).baseOffset;
}

interface LoadedSegments {
  readonly segments: LogSegment[];
  readonly dropped: number;
}

/**
 * Opens all segments. Those that extend past `scanFrom` are scanned and truncated at the first
 * corrupt batch.
 */
function loadSegments(identity: LogIdentity, scanFrom: number): LoadedSegments {
  const { context, directory } = identity;
  const { disk } = context;
  const segments: LogSegment[] = [];
  const offsets = segmentOffsets(disk, directory);
  let dropped = 0;
  let cut = false;
  let scannedFrom = Number.POSITIVE_INFINITY;
  let validEnd = Number.POSITIVE_INFINITY;
  let hash = offsets[0] === undefined ? 0 : LogSegment.keptBaseHash(disk, directory, offsets[0]);
  for (const [position, baseOffset] of offsets.entries()) {
    const file = disk.appendFile<TracedBatch>(segmentPath(directory, baseOffset));
    const segment = new LogSegment(file, baseOffset, hash);
    if (cut) {
      dropped += segment.length;
      segment.delete(disk);
      continue;
    }
    const next = offsets[position + 1] ?? Number.MAX_SAFE_INTEGER;
    if (next > scanFrom) {
      scannedFrom = Math.min(scannedFrom, baseOffset);
      const valid = identity.decisions.batchesRecovered(segment.validLength);
      if (valid < segment.length) {
        dropped += segment.length - valid;
        disk.step("truncate");
        segment.truncate(valid);
        validEnd = Math.min(validEnd, segment.nextOffset);
        cut = true;
      }
    }
    hash = segment.endHash;
    segments.push(segment);
  }
  if (segments.length === 0) segments.push(LogSegment.create(disk, directory, 0, 0));
  const { brokerId: broker, topic, partition } = identity;
  const logEndOffset = (segments.at(-1) as LogSegment).nextOffset;
  const firstOffset = offsets[0] ?? 0;
  const recovered = { broker, topic, partition, firstOffset, scannedFrom, validEnd, logEndOffset };
  const isIntact = segments.every(({ file }) => file.intactLength === file.length);
  context.observeStep<SegmentsRecovered>({ kind: "SegmentsRecovered", ...recovered, isIntact });
  return { segments, dropped };
}

/**
 * Reads the epoch file, adds the epochs of scanned batches, and trims the result to the log
 * [LOG-30].
 */
function loadEpochs(
  identity: LogIdentity,
  segments: readonly LogSegment[],
  scanFrom: number,
  logStartOffset: number,
  logEndOffset: number,
): LeaderEpochCache {
  const path = `${identity.directory}leader-epoch-checkpoint`;
  const cell = identity.context.disk.cell<readonly EpochEntry[]>(path);
  const epochs = new LeaderEpochCache(cell.read() ?? [], (entries) => cell.write(entries));
  if (scanFrom < logEndOffset) {
    const from = segments.findLast((segment) => segment.baseOffset <= scanFrom) ?? segments[0];
    scanSegments(segments, from?.baseOffset ?? 0, logEndOffset, (batch) => {
      // Keep a newer epoch that the file already has; it was written before the batch.
      if (batch.partitionLeaderEpoch > epochs.latestEpoch) {
        epochs.assign(batch.partitionLeaderEpoch, batch.baseOffset);
      }
    });
  }
  epochs.truncateFromEnd(logEndOffset);
  epochs.truncateFromStart(logStartOffset);
  return epochs;
}
