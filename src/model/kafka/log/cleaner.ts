/**
 * A broker's log cleaner: chooses which log to compact and replaces its segments [LOG-50..52,
 * LOG-54..56]. It also applies retention to compacted topics [LOG-42].
 *
 * One thread cleans the dirtiest log, one group of segments at a time. The compacted file is
 * written and synced next to the old ones and then swapped in, so a crash leaves either the old
 * segments or the new one. A truncation or deletion during the sync aborts the swap. Not modeled:
 * throttling, CPU time, multiple threads.
 */

import { lastOffset } from "../../../protocol/records.ts";
import type { Micros, ProcessContext, Timer } from "../../../sim/index.ts";
import type { TracedBatch } from "../../protocol/traced.ts";

import { type BrokerConfig, isCompacted } from "../config.ts";
import type { LogCleaned } from "../observations.ts";
import { afterReading } from "./cleaner-reads.ts";
import {
  assertCleaned,
  assertCompacted,
  assertFiles,
  assertOvertaken,
} from "./cleanup-assertions.ts";
import { type CleaningRules, cleanSegments, latestOffsets } from "./compaction.ts";
import type { LogDecisions } from "./decisions.ts";
import type { Log } from "./log.ts";
import { applyRetention } from "./retention.ts";
import { LogSegment, segmentPath } from "./segment.ts";
import { TransactionCleaning } from "./transaction-cleaning.ts";

/** What the cleaner needs from the log manager. */
export interface CleanerHost {
  /** Visits the logs of all online directories. */
  eachLog(visit: (log: Log) => void): void;
  /** False when the log was deleted, or its directory is offline. */
  isLive(log: Log): boolean;
  /** Runs `action`. On a disk error, takes the log's directory offline and returns false. */
  guard(log: Log, action: () => void): boolean;
  /** The offset up to which the log was cleaned; 0 if never [LOG-50]. */
  cleanedUpTo(log: Log): number;
  /** Checkpoints that offset. Throws DiskError. */
  noteCleaned(log: Log, offset: number): void;
}

/** The range to clean: [from, to). */
interface Dirty {
  readonly log: Log;
  readonly from: number;
  readonly to: number;
  /** The dirty fraction of the bytes below `to`. */
  readonly ratio: number;
}

const SUFFIX_WRITING = ".cleaned";
const SUFFIX_SWAPPING = ".swap";

export class LogCleaner {
  readonly #context: ProcessContext;
  readonly #brokerId: number;
  readonly #backoffMs: number;
  readonly #decisions: LogDecisions;
  readonly #host: CleanerHost;
  readonly #timer: Timer;
  /** Logs with a corrupt batch, which are skipped until the broker restarts. */
  readonly #uncleanable = new Set<Log>();

  constructor(
    identity: { context: ProcessContext; brokerId: number; decisions: LogDecisions },
    config: BrokerConfig,
    host: CleanerHost,
  ) {
    this.#context = identity.context;
    this.#brokerId = identity.brokerId;
    this.#decisions = identity.decisions;
    this.#backoffMs = config["log.cleaner.backoff.ms"];
    this.#host = host;
    this.#timer = this.#context.timer(() => this.#next());
    this.#timer.set(this.#context.firstDelay(this.#backoff));
  }

  stop(): void {
    this.#timer.cancel();
  }

  /** A backoff of 0 is a busy loop in Kafka. Here it polls once per millisecond. */
  get #backoff(): Micros {
    return Math.max(this.#backoffMs, 1) * 1000;
  }

  #rest(): void {
    this.#timer.set(this.#backoff);
  }

  #eachOwn(visit: (log: Log) => void): void {
    this.#host.eachLog((log) => {
      if (isCompacted(log.config) && !this.#uncleanable.has(log)) visit(log);
    });
  }

  /** Applies retention to the compacted logs after each round [LOG-42]. */
  #applyRetention(): void {
    const now = this.#context.wallMillis();
    this.#eachOwn((log) => {
      this.#host.guard(log, () => applyRetention(log, now));
    });
  }

  /** Cleans the dirtiest log and repeats; backs off when no log is dirty enough. */
  #next(): void {
    let dirtiest = null as Dirty | null;
    this.#eachOwn((log) => {
      const dirty = this.#dirtyPart(log);
      if (dirty !== null && (dirtiest === null || dirty.ratio > dirtiest.ratio)) dirtiest = dirty;
    });
    if (dirtiest !== null && isDamaged(dirtiest)) {
      this.#uncleanable.add(dirtiest.log);
      this.#rest();
      return;
    }
    if (dirtiest !== null) {
      this.#clean(dirtiest);
      return;
    }
    this.#applyRetention();
    this.#rest();
  }

  /** null when nothing is dirty enough [LOG-50]. */
  #dirtyPart(log: Log): Dirty | null {
    const { config, logStartOffset } = log;
    const now = this.#context.wallMillis();
    const from = Math.max(this.#host.cleanedUpTo(log), logStartOffset);
    const to = this.#cleanableEnd(log, from, now);
    if (from >= to) return null;
    const firstDirty = log.segmentAt(from).baseOffset;
    let clean = 0;
    let dirty = 0;
    let oldest = Number.MAX_SAFE_INTEGER;
    for (const segment of log.segments) {
      if (segment.baseOffset >= to) break;
      if (segment.baseOffset < firstDirty) clean += segment.bytes;
      else {
        dirty += segment.bytes;
        if (segment.length > 0) oldest = Math.min(oldest, segment.firstTimestamp);
      }
    }
    if (dirty === 0) return null;
    const ratio = dirty / (clean + dirty);
    const overdue = now - oldest > config["max.compaction.lag.ms"];
    return ratio > config["min.cleanable.dirty.ratio"] || overdue ? { log, from, to, ratio } : null;
  }

  /** Excludes the active segment and segments with uncommitted or too recent records [LOG-50]. */
  #cleanableEnd(log: Log, from: number, nowMillis: number): number {
    const { segments } = log;
    const lag = log.config["min.compaction.lag.ms"];
    let end = (segments[segments.length - 1] as LogSegment).baseOffset;
    if (lag > 0) {
      const dirty = segments.slice(segments.indexOf(log.segmentAt(from)));
      const tooNew = dirty.find(({ maxTimestamp }) => maxTimestamp > nowMillis - lag);
      if (tooNew !== undefined) end = Math.min(end, tooNew.baseOffset);
    }
    const bound = this.#decisions.compactionBound(log);
    if (bound >= end) return end;
    return segments.findLast(({ baseOffset }) => baseOffset <= bound)?.baseOffset ?? 0;
  }

  #clean(dirty: Dirty): void {
    const { log, from, to } = dirty;
    const { producers, config } = log;
    // Skip aborted transactions whose marker precedes `start`, or the producer's later transactions
    // would count as aborted.
    const cleaning = (start: number) =>
      new TransactionCleaning(producers.aborted.between(start, to), this.#decisions);
    // Kafka collects aborts only from the log start offset, although it cleans the first segment whole.
    const transactions = cleaning(log.logStartOffset);
    const rules: CleaningRules = {
      latest: latestOffsets(log.segments, from, to, cleaning(from)),
      transactions,
      end: to,
      nowMillis: this.#context.wallMillis(),
      deleteRetentionMs: config["delete.retention.ms"],
      isProducersLast: (batch) => producers.isLastBatch(batch),
    };
    const groups = groupsBelow(log, to);
    const active = log.segments.at(-1) as LogSegment;
    const nextGroup = () => {
      const group = groups.shift();
      if (group !== undefined) this.#cleanGroup({ log, active }, group, rules, nextGroup);
      else {
        assertCompacted(log, from, to);
        this.#host.guard(log, () => {
          this.#host.noteCleaned(log, to);
          producers.aborted.keep(({ lastOffset: marker }) => !transactions.emptied.has(marker));
        });
        this.#applyRetention();
        this.#next();
      }
    };
    nextGroup();
  }

  /**
   * Writes and syncs the group's remaining records, swaps the file in, then calls `done`. Aborts if
   * the log was truncated below the formerly active segment, because the superseding records may be
   * gone.
   */
  #cleanGroup(
    { log, active }: { readonly log: Log; readonly active: LogSegment },
    group: readonly LogSegment[],
    rules: CleaningRules,
    done: () => void,
  ): void {
    const lengths = group.map(({ length }) => length);
    const cleaned = cleanSegments(group, rules);
    assertCleaned(log, cleaned, rules);
    const { batches, removed, changed } = cleaned;
    if (!changed) {
      done();
      return;
    }
    const { disk } = log;
    const { baseOffset, baseHash } = group[0] as LogSegment;
    const path = `${segmentPath(log.identity.directory, baseOffset)}${SUFFIX_WRITING}`;
    disk.remove(path);
    const file = disk.appendFile<TracedBatch>(path);
    const written = this.#host.guard(log, () => {
      for (const batch of batches) file.append(batch, batch.sizeInBytes);
    });
    const goOn = () => {
      const isWhole = log.segments.includes(active);
      const same = isWhole && group.every((segment, i) => segment.length === lengths[i]);
      const swapped =
        same && this.#swap(log, group, new LogSegment(file, baseOffset, baseHash), removed);
      if (!swapped) {
        if (same && this.#host.isLive(log)) assertOvertaken(log, group);
        // The log was truncated, deleted or taken offline in the meantime. Retry later.
        disk.remove(path);
        this.#rest();
        return;
      }
      done();
    };
    if (!written) this.#rest();
    else afterReading(this.#context, group, () => this.#context.sync(file, goOn));
  }

  /** Returns false if the group is no longer part of the log or the disk failed [LOG-56]. */
  #swap(
    log: Log,
    group: readonly LogSegment[],
    compacted: LogSegment,
    removed: LogCleaned["removed"],
  ): boolean {
    if (!this.#host.isLive(log) || !log.replaceSegments(group, compacted)) return false;
    const { disk } = log;
    const path = segmentPath(log.identity.directory, compacted.baseOffset);
    return this.#host.guard(log, () => {
      disk.rename(compacted.file.path, `${path}${SUFFIX_SWAPPING}`);
      // From here on, a restart completes the swap.
      if (removed.length > 0) this.#state(log, removed);
      for (const [i, segment] of group.entries()) {
        if (i === 0) disk.delete(segment.file.path);
        else {
          segment.delete(disk);
          log.producers.removeSnapshot(segment.baseOffset);
        }
      }
      disk.rename(`${path}${SUFFIX_SWAPPING}`, path);
      assertFiles(log);
    });
  }

  #state(log: Log, removed: LogCleaned["removed"]): void {
    log.state({
      kind: "LogCleaned",
      broker: this.#brokerId,
      topic: log.topic,
      partition: log.partition,
      removed,
    });
  }
}

function isDamaged({ log, to }: Dirty): boolean {
  return log.segments.some(({ baseOffset, file }) => {
    return baseOffset < to && file.intactLength < file.length;
  });
}

/** Groups adjacent segments below `to` that together fit into `segment.bytes`. */
function groupsBelow(log: Log, to: number): LogSegment[][] {
  const limit = log.config["segment.bytes"];
  const groups: LogSegment[][] = [];
  let group: LogSegment[] = [];
  let bytes = 0;
  for (const segment of log.segments) {
    if (segment.baseOffset >= to) break;
    if (group.length > 0 && bytes + segment.bytes > limit) {
      groups.push(group);
      group = [];
      bytes = 0;
    }
    group.push(segment);
    bytes += segment.bytes;
  }
  if (group.length > 0) groups.push(group);
  return groups;
}

/**
 * Cleans up a log's directory after a crash: deletes half-written files and completes an
 * interrupted swap [LOG-56].
 */
export function completeSwaps(log: { disk: Log["disk"]; directory: string }): void {
  const { disk, directory } = log;
  for (const path of disk.list(directory)) {
    if (path.endsWith(SUFFIX_WRITING)) disk.delete(path);
    if (!path.endsWith(SUFFIX_SWAPPING)) continue;
    const file = disk.appendFile<TracedBatch>(path);
    const target = path.slice(0, -SUFFIX_SWAPPING.length);
    const base = Number(target.slice(directory.length, -".log".length));
    const end = file.length === 0 ? base : lastOffset(file.get(file.length - 1)) + 1;
    for (const old of disk.list(directory)) {
      if (!old.endsWith(".log")) continue;
      const offset = Number(old.slice(directory.length, -".log".length));
      if (offset < base || offset >= end) continue;
      disk.delete(old);
      if (offset > base) disk.remove(`${old}.prefix`);
    }
    disk.rename(path, target);
  }
}
