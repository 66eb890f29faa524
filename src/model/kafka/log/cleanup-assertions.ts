/**
 * What must be true after compaction and retention. The checks object if either removes too much, and these
 * assertions also object if either leaves its work undone.
 */
import { isRemoved, type Record, type RecordBatch } from "../../../protocol/records.ts";
import type { CleanedSegments, CleaningRules } from "./compaction.ts";
import type { Log } from "./log.ts";
import { type LogSegment, segmentOffsets } from "./segment.ts";

function remaining(batch: RecordBatch): Record[] {
  return batch.records.filter((_, position) => !isRemoved(batch, position));
}

/** The cleaner has decided what to keep of some segments. */
export function assertCleaned(
  log: Log,
  { removed, batches }: CleanedSegments,
  rules: CleaningRules,
): void {
  const { context } = log.identity;
  const { latest, nowMillis } = rules;
  for (const { batch, positions, aborted } of removed) {
    const horizon = batch.cleaned?.deleteHorizonMs ?? -1;
    const isObsolete = (position: number): boolean => {
      const { key } = batch.records[position] as Record;
      return (
        !batch.isControl && (key === null || (latest.get(key) ?? -1) > batch.baseOffset + position)
      );
    };
    context.assert(
      aborted === true || positions.every(isObsolete) || (horizon >= 0 && horizon <= nowMillis),
      "a tombstone or marker stays until its delete horizon",
    );
  }
  for (const batch of batches) {
    if (batch.baseOffset >= rules.end || remaining(batch).every(({ value }) => value !== null))
      continue;
    context.assert(
      (batch.cleaned?.deleteHorizonMs ?? -1) >= nowMillis,
      "a tombstone that the cleaner keeps has a delete horizon that has not passed",
    );
  }
}

/** The cleaner has finished with the dirty range [from, to). */
export function assertCompacted(log: Log, from: number, to: number): void {
  const seen = new Set<string | null>();
  for (const segment of log.segments) {
    for (let i = 0; segment.baseOffset < to && i < segment.length; i++) {
      const batch = segment.batch(i);
      // Whether a record of a transaction supersedes another one depends on the outcome.
      if (batch.isTransactional || batch.baseOffset >= to) continue;
      for (const { key } of remaining(batch)) {
        log.identity.context.assert(
          batch.baseOffset < from || !seen.has(key),
          "compaction leaves one record of each key that was dirty",
        );
        seen.add(key);
      }
    }
  }
}

/** The cleaner gives up on a group of a live log that has not been truncated. */
export function assertOvertaken(log: Log, group: readonly LogSegment[]): void {
  log.identity.context.assert(
    group.some((segment) => !log.segments.includes(segment)),
    "the cleaner discards its work only if the segments have changed",
  );
}

/** A file that is left behind would bring its records back at the next start. */
export function assertFiles({ identity, disk, segments }: Log): void {
  identity.context.assert(
    `${segmentOffsets(disk, identity.directory)}` === `${segments.map((one) => one.baseOffset)}`,
    "a log's directory has exactly the files of its segments",
  );
}

/** Retention has run on a log whose `cleanup.policy` includes `delete`. */
export function assertRetained(log: Log, nowMillis: number): void {
  const { context } = log.identity;
  const [oldest, next] = log.segments;
  if (oldest === undefined || next === undefined || next.baseOffset > log.highWatermark) return;
  const { "retention.ms": ms, "retention.bytes": bytes } = log.config;
  context.assert(next.baseOffset > log.logStartOffset, "no segment stays below the log start");
  context.assert(
    ms < 0 || nowMillis - oldest.maxTimestamp <= ms,
    "no segment outlasts retention.ms",
  );
  context.assert(
    bytes < 0 || log.sizeInBytes - oldest.bytes < bytes,
    "no segment stays in excess of retention.bytes",
  );
}

/** A directory's periodic retention check has ended. */
export function assertAllRetained(
  logs: readonly Log[],
  hasConfigs: boolean,
  nowMillis: number,
): void {
  for (const log of hasConfigs ? logs : []) {
    if (log.config["cleanup.policy"] === "delete") assertRetained(log, nowMillis);
  }
}

export function assertProducersExpired(logs: readonly Log[], idleSinceMillis: number): void {
  for (const { identity, producers } of logs) {
    identity.context.assert(
      producers.active.every(
        (one) => one.lastTimestamp > idleSinceMillis || one.currentTxnStartOffset >= 0,
      ),
      "only a producer with an open transaction outlasts producer.id.expiration.ms",
    );
  }
}
