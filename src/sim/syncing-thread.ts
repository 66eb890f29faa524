/**
 * A thread that blocks while it syncs small files, such as checkpoints.
 *
 * A `Cell` is durable as soon as it is written, which is close enough on a healthy disk. This adds the time
 * that a slow or stalled disk takes. Each sync meets the disk as it is when that sync starts, so a backlog
 * clears once the fault ends.
 */
import type { Flow } from "./flow.ts";
import { Completion } from "./flow.ts";
import type { ProcessContext } from "./process.ts";

const SYNC = "sync";

export class SyncingThread {
  readonly #context: ProcessContext;
  /** What the thread has yet to do after its current sync. Null while it is not blocked. */
  #backlog: (typeof SYNC | (() => void))[] | null = null;
  readonly #isOfLog: boolean;

  /** `isOfLog` makes its syncs count like those of a log, for which appends wait. */
  constructor(context: ProcessContext, { isOfLog = false } = {}) {
    this.#context = context;
    this.#isOfLog = isOfLog;
  }

  get isBlocked(): boolean {
    return this.#backlog !== null;
  }

  /** Syncs `count` times, one after another. */
  sync(count: number): void {
    const context = this.#context;
    if (count === 0) return;
    if (this.#backlog !== null) {
      for (let i = 0; i < count; i++) this.#backlog.push(SYNC);
      return;
    }
    const delay = context.disk.addedSyncDelay(context.kernel.now, !this.#isOfLog);
    if (delay === 0) return;
    this.#backlog = [];
    this.sync(count - 1);
    context.after(delay, () => this.#resume());
  }

  /** Runs `action` now, or else after the syncs and actions that came before it. */
  run(action: () => void): void {
    if (this.#backlog === null) action();
    else this.#backlog.push(action);
  }

  #resume(): void {
    const backlog = this.#backlog ?? [];
    this.#backlog = null;
    for (const next of backlog) {
      if (!this.#context.alive) return;
      if (next === SYNC) this.sync(1);
      else this.run(next);
    }
  }
}

/** Runs `action` once `count` syncs have ended, which is at once on a healthy disk. */
export function afterSyncs(context: ProcessContext, count: number, action: () => void): void {
  const thread = new SyncingThread(context);
  thread.sync(count);
  thread.run(action);
}

/** The same inside a flow. */
export function* awaitSyncs(context: ProcessContext, count: number): Flow<void> {
  const synced = new Completion<void>();
  afterSyncs(context, count, () => synced.resolve());
  yield* synced.wait();
}
