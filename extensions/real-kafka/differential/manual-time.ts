/**
 * A manual clock for running parts of the model in isolation. Time advances only when a step says
 * so.
 */
import type { Disk, Micros, ProcessContext, RandomStream } from "../../../src/sim/index.ts";

interface Armed {
  at: Micros;
  /** Timers due at the same time fire in the order they were set. */
  order: number;
  readonly callback: () => void;
}

export class ManualTime {
  now: Micros = 0;
  /** How long the current request has been queued. */
  waited: Micros = 0;
  readonly #armed = new Set<Armed>();
  #order = 0;

  /** Advances time without firing any timers. */
  pass(time: Micros): void {
    this.now += time;
  }

  /** Advances time and fires every timer, even early, so that all work due by then is done. */
  jump(time: Micros): void {
    this.now += time;
    for (const one of [...this.#armed]) this.#run(one);
    for (let due = this.#next(this.now); due !== null; due = this.#next(this.now)) this.#run(due);
  }

  /** Fires each timer at its own time, calling `after` after each. */
  advance(time: Micros, after: () => void = () => {}): void {
    const end = this.now + time;
    for (let due = this.#next(end); due !== null; due = this.#next(end)) {
      this.now = Math.max(this.now, due.at);
      this.#run(due);
      after();
    }
    this.now = end;
  }

  /** Fires the most recently set timer now, so that the operation it represents takes no time. */
  hurryNewest(): void {
    const newest = [...this.#armed].find(({ order }) => order === this.#order);
    if (newest !== undefined) this.#run(newest);
  }

  #next(until: Micros): Armed | null {
    let next: Armed | null = null;
    for (const one of this.#armed) {
      if (one.at > until) continue;
      if (next === null || one.at < next.at || (one.at === next.at && one.order < next.order)) {
        next = one;
      }
    }
    return next;
  }

  #run(due: Armed): void {
    this.#armed.delete(due);
    due.callback();
  }

  #timer(callback: () => void) {
    const one: Armed = { at: 0, order: 0, callback };
    const armed = this.#armed;
    return {
      get armed() {
        return armed.has(one);
      },
      set: (delay: Micros) => {
        one.at = this.now + delay;
        one.order = ++this.#order;
        armed.add(one);
      },
      cancel: () => void armed.delete(one),
    };
  }

  /** The subset of a process context that these parts use. */
  context(random: RandomStream, disk?: Disk): ProcessContext {
    const time = this;
    const context = {
      kernel: time,
      now: () => time.now,
      firstDelay: (delay: Micros) => delay,
      wallMillis: () => Math.floor(time.now / 1000),
      get waited() {
        return time.waited;
      },
      observe: () => {},
      observeStep: () => {},
      assert: (holds: boolean, what: string) => {
        if (!holds) throw new Error(`assertion failed: ${what}`);
      },
      random,
      disk,
      sync: (_file: unknown, done: () => void) => done(),
      timer: (callback: () => void) => time.#timer(callback),
      after: (delay: Micros, callback: () => void) => {
        const timer = time.#timer(callback);
        timer.set(delay);
        return timer;
      },
    };
    return context as unknown as ProcessContext;
  }
}
