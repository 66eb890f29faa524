/**
 * Flushing of one log: what is durable, and who waits for it [LOG-25].
 *
 * The recovery point rises when all files below it were synced. A truncation in the meantime makes
 * the answer of a sync in progress worthless for it, because other records may stand there by now.
 */
import { MILLISECOND, type ProcessContext } from "../../../sim/index.ts";
import type { TopicConfig } from "../config.ts";
import { LOG, type LogDecisions } from "./decisions.ts";
import type { LogSegment } from "./segment.ts";

/** The part of a log that is flushed. */
export interface Flushable {
  readonly segments: readonly LogSegment[];
  readonly logEndOffset: number;
}

export class LogFlusher {
  readonly #context: ProcessContext;
  readonly #log: Flushable;
  /** Everything below is known to be flushed. Invariant: never above the log's end. */
  #recoveryPoint: number;
  /** True when flush.messages asks that the append just made waits for a flush [C-11]. */
  due = false;
  /** Called whenever the recovery point may have changed. */
  onRecoveryPoint: (recoveryPoint: number) => void = () => {};
  #truncations = 0;
  readonly #decisions: LogDecisions;
  /** Begin of the last flush, or of the log's use. */
  #lastFlush: number;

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

  /** An append happened on a topic that sets flush.messages. */
  appended(config: TopicConfig): void {
    const unflushed = this.#log.logEndOffset - this.#recoveryPoint;
    if (unflushed >= config["flush.messages"]) this.due = true;
  }

  /** The flush task comes by: flushes if the last time was `flush.ms` ago [LOG-27]. */
  flushIfDue(config: TopicConfig): void {
    const since = this.#context.now() - this.#lastFlush;
    if (since >= config["flush.ms"] * MILLISECOND) this.flush(this.#log.logEndOffset, () => {});
  }

  /** Flushes the log below `offset`, then calls `done`; at once if there is nothing to flush. */
  flush(offset: number, done: () => void): void {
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
      "what was cut off does not count as flushed",
    );
  }
}

/** Flushes all of `logs` to their ends, then calls `done`. At least one log. */
export function flushAll(
  logs: readonly { readonly flusher: LogFlusher; readonly logEndOffset: number }[],
  done: () => void,
): void {
  let waiting = logs.length;
  for (const log of logs) {
    log.flusher.flush(log.logEndOffset, () => {
      waiting--;
      if (waiting === 0) done();
    });
  }
}
