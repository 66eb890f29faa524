/**
 * What a broker reads after an unclean stop [LOG-30]: each segment from the one that holds the recovery
 * point, and from its first byte, even if all of it was synced.
 *
 * Each log directory has its own recovery threads. They share its disk's rate, so their number shortens
 * only the syncs.
 */
import type { AppendFile, DiskQueue } from "../../../sim/index.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { Log } from "./log.ts";
import type { LogDirectory } from "./log-directory.ts";
import type { LogSegment } from "./segment.ts";

/** A step of a broker whose recovery has read bytes in no time, because their disks have no rate. */
export interface RecoveredWithoutRate {
  readonly kind: "RecoveredWithoutRate";
  readonly broker: number;
  readonly bytes: number;
}

/** Call it before the logs are used. Loading has already removed what follows a corrupt batch. */
export function scannedFiles(directories: readonly LogDirectory[]): AppendFile<unknown>[] {
  return directories
    .filter(({ clean, offline }) => !clean && !offline)
    .flatMap(({ logs }) => logs.flatMap(unflushedSegments))
    .map(({ file }) => file);
}

/** The segment that holds the recovery point, and those after it. */
export function unflushedSegments({ segments, flusher }: Log): LogSegment[] {
  const first = segments.findLastIndex(({ baseOffset }) => baseOffset <= flusher.recoveryPoint);
  return segments.slice(Math.max(0, first));
}

/** Each segment that is recovered gets a producer snapshot, unless it is empty. */
export function syncsToLoad(log: Log, isClean: boolean): number {
  const recovered = isClean ? [] : unflushedSegments(log).filter(({ length }) => length > 0);
  const syncsEpochs = log.epochs.latestEpoch >= 0 && log.identity.decisions.loadAwaitsEpochs();
  return recovered.length + (syncsEpochs ? SYNCS_PER_CHECKPOINT : 0);
}

/** Returns the bytes that miss the page cache, for each disk with a rate that has any. */
export function diskReadsOf(files: readonly AppendFile<unknown>[]): Map<DiskQueue, number> {
  const reads = new Map<DiskQueue, number>();
  for (const file of files) {
    const queue = file.volume?.queue;
    if (!queue) continue;
    const bytes = file.uncachedBytes;
    if (bytes > 0) reads.set(queue, (reads.get(queue) ?? 0) + bytes);
  }
  return reads;
}

export function bytesWithoutRate(files: readonly AppendFile<unknown>[]): number {
  return files.reduce((sum, { volume, bytes }) => (volume?.queue ? sum : sum + bytes), 0);
}
