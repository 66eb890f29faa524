/**
 * A reusable timer on a process's monotonic clock. Setting it again replaces the deadline.
 *
 * Canceling takes effect immediately, even if the timer has expired and is waiting in a paused
 * process's backlog.
 */
import type { EventHandle } from "./event-queue.ts";
import { EventKind, type Kernel, type Task } from "./kernel.ts";
import type { Micros } from "./time.ts";

/** The part of a process that a timer needs. */
export interface TimerOwner {
  readonly kernel: Kernel;
  readonly alive: boolean;
  readonly node: number;
  readonly machine: { readonly clock: { toTrue(now: Micros, delay: Micros): Micros } };
  dispatch(task: Task, arg: number, data: unknown): void;
}

/** A process's timer, which can be set again and canceled. */
export class Timer implements Task {
  readonly #owner: TimerOwner;
  readonly #callback: () => void;
  #handle: EventHandle = 0;
  /**
   * Incremented when an expired timer is canceled, so that its queued turn can detect that it is
   * stale.
   */
  #generation = 0;
  #expired = false;

  constructor(owner: TimerOwner, callback: () => void) {
    this.#owner = owner;
    this.#callback = callback;
  }

  get node(): number {
    return this.#owner.node;
  }

  /** True between `set` and the run of the callback. */
  get armed(): boolean {
    return this.#handle !== 0 || this.#expired;
  }

  /**
   * Arms the timer to fire after `delay` microseconds on the node's clock. A negative delay counts
   * as 0.
   */
  set(delay: Micros): void {
    if (this.#handle !== 0 || this.#expired) this.cancel();
    const owner = this.#owner;
    if (!owner.alive) return;
    const { kernel } = owner;
    const wait = delay > 0 ? owner.machine.clock.toTrue(kernel.now, delay) : 0;
    this.#handle = kernel.queue.push(kernel.now + wait, EventKind.Timer, 0, this, null);
  }

  cancel(): void {
    if (this.#handle !== 0) {
      this.#owner.kernel.queue.cancel(this.#handle);
      this.#handle = 0;
    }
    if (this.#expired) {
      this.#expired = false;
      this.#generation++;
    }
  }

  /** Called by the kernel at the deadline. */
  expire(): void {
    this.#handle = 0;
    if (!this.#owner.alive) return;
    this.#expired = true;
    this.#owner.dispatch(this, this.#generation, null);
  }

  run(generation: number): void {
    if (generation !== this.#generation || !this.#expired) return;
    this.#expired = false;
    this.#callback();
  }
}
