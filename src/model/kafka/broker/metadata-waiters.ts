/**
 * Holds admin requests until the metadata cache shows their effect or they time out [CTL-70]. Used
 * for creating, growing and deleting topics, and for elections.
 */
import {
  Completion,
  type Flow,
  MILLISECOND,
  type ProcessContext,
  type Timer,
} from "../../../sim/index.ts";

interface Waiter {
  readonly ready: () => boolean;
  readonly done: Completion<void>;
  readonly timer: Timer;
}

export class MetadataWaiters {
  readonly #context: ProcessContext;
  #waiters: Waiter[] = [];

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  /** Waits up to `timeoutMs` for a cache update after which `ready` is true. */
  *until(ready: () => boolean, timeoutMs: number): Flow<void> {
    if (ready()) return;
    const done = new Completion<void>();
    const timer = this.#context.after(timeoutMs * MILLISECOND, () => done.resolve());
    const waiter = { ready, done, timer };
    this.#waiters.push(waiter);
    yield* done.wait();
    timer.cancel();
    this.#waiters = this.#waiters.filter((other) => other !== waiter);
  }

  /** The metadata cache changed. */
  metadataUpdated(): void {
    for (const { ready, done } of this.#waiters) if (ready()) done.resolve();
  }
}
