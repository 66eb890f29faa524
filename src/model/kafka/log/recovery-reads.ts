/**
 * What a broker reads after an unclean stop [LOG-30]: each segment from the one that holds the recovery
 * point, and from its first byte, even if all of it was synced.
 *
 * Each log directory has its own recovery threads. They share its disk's rate, and each validates the
 * batches of one log at a time, whether or not those are in the page cache.
 */
import {
  type AppendFile,
  type Flow,
  type ProcessContext,
  type RecoveryReads,
  SECOND,
  scanDisk,
} from "../../../sim/index.ts";
import { sum } from "../../../util/numbers.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { Log } from "./log.ts";
import type { LogDirectory } from "./log-directory.ts";
import { onRecoveryThreads } from "./recovery-threads.ts";
import type { LogSegment } from "./segment.ts";

/** How fast one thread validates batches and rebuilds the indexes, as measured on Kafka 3.9.2. */
const VALIDATED_BYTES_PER_SECOND = 500_000_000;

/** A step of a broker whose recovery has read bytes in no time, because their disks have no rate. */
export interface RecoveredWithoutRate {
  readonly kind: "RecoveredWithoutRate";
  readonly broker: number;
  readonly bytes: number;
}

/** Call it before the logs are used. Loading has already removed what follows a corrupt batch. */
function scannedFiles({ clean, offline, logs }: LogDirectory): AppendFile<unknown>[] {
  return clean || offline ? [] : logs.flatMap(unflushedSegments).map(({ file }) => file);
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

/** Starts the recovery threads of each directory whose disk has a rate. */
export function startRecoveryReads(
  context: ProcessContext,
  directories: readonly LogDirectory[],
  threads: number,
): RecoveryReads {
  const busy = directories.filter((directory) => bytesWithRate(directory) > 0);
  const ends = busy.map(({ logs }) => {
    const work = onRecoveryThreads(context, threads, logs, (log) => recoverLog(context, log));
    return context.spawn("log recovery", work).done;
  });
  return { bytes: sum(busy.map(bytesWithRate)), ends };
}

/** The disk reads ahead while the thread validates. The cached bytes are the last of a segment. */
function* recoverLog(context: ProcessContext, log: Log): Flow<void> {
  for (const { file } of unflushedSegments(log)) {
    const { volume, bytes, uncachedBytes } = file;
    if (!volume?.queue) continue;
    const read = scanDisk(context, volume.queue, uncachedBytes);
    yield* validate(context, uncachedBytes);
    yield* read.wait();
    yield* validate(context, bytes - uncachedBytes);
  }
}

function* validate(context: ProcessContext, bytes: number): Flow<void> {
  if (bytes > 0) yield* context.sleep(Math.ceil((bytes * SECOND) / VALIDATED_BYTES_PER_SECOND));
}

function bytesWithRate(directory: LogDirectory): number {
  return sum(scannedFiles(directory).map(({ volume, bytes }) => (volume?.queue ? bytes : 0)));
}

export function bytesWithoutRate(directories: readonly LogDirectory[]): number {
  const files = directories.flatMap(scannedFiles);
  return sum(files.map(({ volume, bytes }) => (volume?.queue ? 0 : bytes)));
}
