/** The surroundings of the model's parts when they stand alone: time that passes when a step says so. */
import type { Disk, Micros, ProcessContext, RandomStream } from "../../sim/index.ts";

interface Armed {
  at: Micros;
  /** Of two for the same moment the one that was set first comes first. */
  order: number;
  readonly callback: () => void;
}

export class ManualTime {
  now: Micros = 0;
  /** How long the present request has waited for its turn. */
  waited: Micros = 0;
  readonly #armed = new Set<Armed>();
  #order = 0;

  /** Without any timer. */
  pass(time: Micros): void {
    this.now += time;
  }

  /** Every timer runs, be it early: what is due by then is done, whenever it would have been looked for. */
  jump(time: Micros): void {
    this.now += time;
    for (const one of [...this.#armed]) this.#run(one);
    for (let due = this.#next(this.now); due !== null; due = this.#next(this.now)) this.#run(due);
  }

  /** Each timer has its moment; `after` follows each. */
  advance(time: Micros, after: () => void = () => {}): void {
    const end = this.now + time;
    for (let due = this.#next(end); due !== null; due = this.#next(end)) {
      this.now = Math.max(this.now, due.at);
      this.#run(due);
      after();
    }
    this.now = end;
  }

  /** The timer that was set last runs now: what it stands for takes no time. */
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

  /** What of a process's context such parts use. */
  context(random: RandomStream, disk?: Disk): ProcessContext {
    const time = this;
    const context = {
      now: () => time.now,
      wallMillis: () => Math.floor(time.now / 1000),
      get waited() {
        return time.waited;
      },
      observe: () => {},
      assert: (holds: boolean, what: string) => {
        if (!holds) throw new Error(`not so: ${what}`);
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
