/**
 * A private JavaScript world for one life of an application: own globals, own promises, and no event loop
 * but the simulation's.
 *
 * Its promises have a queue of their own, which is worked off at the end of each turn. So a turn is over
 * when it returns: callbacks, `process.nextTick` and promises have run, in Node's order, and the simulation
 * goes on synchronously. Promises of the outer world never settle in here: whatever hands out promises
 * makes them with `Promise` of this realm.
 */
import type { AsyncLocalStorage } from "node:async_hooks";
import { createContext, Script } from "node:vm";

const DRAIN = new Script("0");
const GLOBAL = new Script("globalThis");

/** Node's own name for what works off its queues; it also tells of promises that nobody has handled. */
const { _tickCallback: tellRejections } = process as unknown as { _tickCallback?: () => void };

interface Tick {
  readonly callback: (...words: unknown[]) => void;
  readonly words: readonly unknown[];
}

type InnerGlobal = { [name: string]: unknown } & {
  readonly Promise: PromiseConstructor;
  readonly Error: ErrorConstructor;
  readonly TypeError: TypeErrorConstructor;
};

export class Realm {
  /** Whose turn it is; null between turns. */
  static current: Realm | null = null;
  readonly name: string;
  readonly context = createContext({}, { microtaskMode: "afterEvaluate" });
  readonly global = GLOBAL.runInContext(this.context) as InnerGlobal;
  readonly storages: AsyncLocalStorage<unknown>[] = [];
  readonly #uncaught: (error: unknown) => void;
  readonly #rejected: (reason: unknown, promise: unknown) => void;
  readonly #idle: () => boolean;
  #ticks: Tick[] = [];
  #ended = false;

  constructor(parts: {
    readonly name: string;
    /** What a callback threw. */
    readonly uncaught: (error: unknown) => void;
    readonly rejected: (reason: unknown, promise: unknown) => void;
    /** A turn is over; true: something has been called again, and may have begun more. */
    readonly idle: () => boolean;
  }) {
    this.name = parts.name;
    this.#uncaught = parts.uncaught;
    this.#rejected = parts.rejected;
    this.#idle = parts.idle;
  }

  /** Of this tool's own text. */
  evaluate(text: string): unknown {
    return new Script(text, { filename: "kafka-trial:realm" }).runInContext(this.context);
  }

  /** An error as the application's own code would make it, with a code as Node's have. */
  error(
    message: string,
    details: { readonly code: string; readonly [name: string]: unknown },
  ): Error {
    return Object.assign(new this.global.Error(message), details);
  }

  /** Nothing of it runs any more. */
  end(): void {
    this.#ended = true;
    this.#ticks = [];
  }

  /** Runs a callback and all that follows from it. */
  turn(action: () => void): void {
    if (this.#ended) return;
    if (Realm.current !== null) {
      action();
      return;
    }
    Realm.current = this;
    try {
      this.#guarded(action);
      let more = true;
      while (more && !this.#ended) {
        this.#settleAll();
        more = false;
        this.#guarded(() => {
          more = !this.#ended && this.#idle();
        });
      }
    } finally {
      Realm.current = null;
    }
  }

  /** What handlers of rejections have started belongs to the same turn. */
  #settleAll(): void {
    this.#settle();
    let before: number;
    do {
      before = this.#reported;
      tellRejections?.();
      if (before !== this.#reported && !this.#ended) this.#settle();
    } while (before !== this.#reported);
  }

  #reported = 0;

  /** A promise was rejected in this turn, and nobody handles it. */
  rejection(reason: unknown, promise: unknown): void {
    this.#reported++;
    if (!this.#ended) this.#rejected(reason, promise);
  }

  /** A callback that will see what the application's storages hold now. */
  bound(callback: Tick["callback"]): Tick["callback"] {
    return this.storages.reduce((inner, storage) => {
      const store = storage.getStore();
      return store === undefined ? inner : (...words) => storage.run(store, inner, ...words);
    }, callback);
  }

  nextTick(callback: Tick["callback"], words: readonly unknown[]): void {
    if (!this.#ended) this.#ticks.push({ callback: this.bound(callback), words });
  }

  /** A function that answers at once, as one that takes a callback and calls it in the next tick. */
  calledBack(work: (...words: never[]) => unknown): (...words: unknown[]) => void {
    return (...words) => {
      const done = words.pop() as Tick["callback"];
      try {
        this.nextTick(done, [null, work(...(words as never[]))]);
      } catch (error) {
        this.nextTick(done, [error]);
      }
    };
  }

  /** As Node does after each callback: all ticks, all promises, and again while there are new ticks. */
  #settle(): void {
    do {
      const ticks = this.#ticks;
      for (let i = 0; i < ticks.length && !this.#ended; i++) {
        const { callback, words } = ticks[i] as Tick;
        this.#guarded(() => callback(...words));
      }
      if (this.#ended) return;
      this.#ticks = [];
      DRAIN.runInContext(this.context);
    } while (this.#ticks.length > 0);
  }

  #guarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!this.#ended) this.#uncaught(error);
    }
  }
}
