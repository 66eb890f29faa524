/**
 * Flushes one log and tracks its recovery point [LOG-25].
 *
 * The recovery point advances once all files below it are synced. A sync that overlaps a truncation
 * does not count, because the offsets may hold different records by then. On a disk with a rate, an append
 * also waits while writeback is too far behind.
 */
import {
  type DiskQueue,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  SyncingThread,
} from "../../../sim/index.ts";
import type { TopicConfig } from "../config.ts";
import { LOG, type LogDecisions, type NamedLog } from "./decisions.ts";
import type { LogSegment } from "./segment.ts";

export interface Flushable {
  readonly segments: readonly LogSegment[];
  readonly logEndOffset: number;
}

/** A step of a broker whose latest append has to wait for the rate of its disk. */
export interface AppendBlocked {
  readonly kind: "AppendBlocked";
  /** How long it waits at least. */
  readonly time: Micros;
  readonly bytesPerSecond: number;
}

export class LogFlusher {
  readonly #context: ProcessContext;
  readonly #log: Flushable;
  /** Everything below it is flushed. Never above the log end. */
  #recoveryPoint: number;
  /** True if flush.messages requires the latest append to wait for a flush [C-11]. */
  due = false;
  /** Called whenever the recovery point may have changed. */
  onRecoveryPoint: (recoveryPoint: number) => void = () => {};
  /** The number of flushes for flush.messages that have not finished. */
  #awaited = 0;
  #truncations = 0;
  readonly #decisions: LogDecisions;
  /** When the last flush started, or when the log was opened. */
  #lastFlush: number;
  /** The thread that holds the log's lock. Null unless a roll has waited for the disk. */
  #roller: SyncingThread | null = null;
  /** The queue of the log's disk if that has a rate, and its position after the latest append. */
  #queue: DiskQueue | null = null;
  #position = 0;

  constructor(
    context: ProcessContext,
    log: Flushable,
    recoveryPoint: number,
    decisions: LogDecisions = LOG,
  ) {
    this.#decisions = decisions;
    this.#context = context;
    this.#log = log;
    this.#recoveryPoint = recoveryPoint;
    this.#lastFlush = context.now();
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  /** Kafka holds the log's lock during a flush for flush.messages, so even a duplicate has to wait. */
  get delaysWrites(): boolean {
    return this.#awaitsSync || this.awaitsWriteback;
  }

  get #awaitsSync(): boolean {
    return this.due || this.#awaited > 0 || this.isRolling;
  }

  /** True if the operating system blocks the latest append, because too much is waiting to be written. */
  get awaitsWriteback(): boolean {
    return this.#queue?.blocks(this.#position) === true;
  }

  get isRolling(): boolean {
    return this.#roller?.isBlocked === true;
  }

  /** Called when a segment starts at `base`. The segments before it are flushed in the background. */
  rolled(base: number): void {
    if (this.#decisions.rollAwaitsSnapshot()) {
      this.#roller ??= new SyncingThread(this.#context, { isOfLog: true });
      this.#roller.sync(1);
    }
    this.flush(base, () => {});
  }

  /** Calls `done` once the syncs and the writeback that the latest append has to wait for have ended. */
  finishAppend(done: () => void): void {
    const [queue, position] = [this.#queue, this.#position];
    if (queue !== null && (this.due || this.awaitsWriteback))
      this.#context.observeStep<AppendBlocked>({
        kind: "AppendBlocked",
        time: queue.timeToWrite(position, this.due),
        bytesPerSecond: queue.bytesPerSecond,
      });
    if (queue === null) this.#finishSyncs(done);
    else if (!this.#awaitsSync) queue.awaitWriteback(this.#context, position, done);
    else this.#finishSyncs(() => queue.awaitWriteback(this.#context, position, done));
  }

  #finishSyncs(done: () => void): void {
    const afterRoll = (): void => (this.#roller === null ? done() : this.#roller.run(done));
    if (this.isRolling && !this.due && this.#awaited === 0) afterRoll();
    else this.flush(this.#log.logEndOffset, afterRoll);
  }

  /** Called after each append. */
  appended(config: TopicConfig, log: NamedLog, asLeader: boolean): void {
    if (this.#context.disk.volumes !== null) {
      this.#queue = this.#log.segments.at(-1)?.file.volume?.queue ?? null;
      this.#position = this.#queue?.position ?? 0;
    }
    const unflushed = this.#log.logEndOffset - this.#recoveryPoint;
    if (this.#decisions.flushesAppend(unflushed, config["flush.messages"], log, asLeader))
      this.due = true;
  }

  /** Called periodically. Flushes if `flush.ms` has passed since the last flush [LOG-27]. */
  flushIfDue(config: TopicConfig): void {
    const since = this.#context.now() - this.#lastFlush;
    if (since >= config["flush.ms"] * MILLISECOND) this.flush(this.#log.logEndOffset, () => {});
  }

  /** Flushes the log below `offset`, then calls `done`, synchronously if there is nothing to flush. */
  flush(offset: number, done: () => void): void {
    const awaited = Number(this.due);
    this.#awaited += awaited;
    this.due = false;
    this.#lastFlush = this.#context.now();
    const truncations = this.#truncations;
    const files = this.#log.segments.filter(
      ({ baseOffset, file }) => baseOffset < offset && file.claimedLength < file.length,
    );
    let waiting = files.length;
    this.#recoveryPoint = this.#decisions.recoveryPointDuringFlush(this.#recoveryPoint, offset);
    this.onRecoveryPoint(this.#recoveryPoint);
    const finish = () => {
      this.#awaited -= awaited;
      if (truncations === this.#truncations && offset > this.#recoveryPoint) {
        this.#recoveryPoint = Math.min(offset, this.#log.logEndOffset);
      }
      this.onRecoveryPoint(this.#recoveryPoint);
      done();
    };
    if (waiting === 0) {
      finish();
      return;
    }
    for (const { file } of files) {
      this.#context.sync(file, () => {
        waiting--;
        if (waiting === 0) finish();
      });
    }
  }

  truncated(offset: number): void {
    this.#truncations++;
    this.#recoveryPoint = this.#decisions.recoveryPointAfterTruncation(this.#recoveryPoint, offset);
    this.onRecoveryPoint(this.#recoveryPoint);
    this.#context.assert(
      this.#recoveryPoint <= offset,
      "the recovery point is not above the truncation offset",
    );
  }
}

/** Finishes the appends to `logs`, which must not be empty, and then calls `done`. */
export function finishAppends(
  logs: readonly { readonly flusher: LogFlusher }[],
  done: () => void,
): void {
  let waiting = logs.length;
  for (const log of logs) {
    log.flusher.finishAppend(() => {
      waiting--;
      if (waiting === 0) done();
    });
  }
}
