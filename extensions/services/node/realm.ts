/**
 * An isolated JavaScript realm for one incarnation of an application, with separate globals and
 * promises. The simulation is its only event loop.
 *
 * Its microtask queue is drained at the end of each turn. When a turn returns, its callbacks, ticks
 * and promises have all run in Node's order, and the simulation continues synchronously. Host
 * promises never settle in here, so APIs must create promises with this realm's `Promise`.
 */
import type { AsyncLocalStorage } from "node:async_hooks";
import { createContext, Script } from "node:vm";

const DRAIN = new Script("0");
const GLOBAL = new Script("globalThis");

/** Node's internal function for draining its queues, which also reports unhandled rejections. */
const { _tickCallback: reportRejections } = process as unknown as { _tickCallback?: () => void };

interface Tick {
  readonly callback: (...args: unknown[]) => void;
  readonly args: readonly unknown[];
}

type InnerGlobal = { [name: string]: unknown } & {
  readonly Promise: PromiseConstructor;
  readonly Error: ErrorConstructor;
  readonly TypeError: TypeErrorConstructor;
};

export class Realm {
  /** The realm whose turn is running, or null between turns. */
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
    /** Called with an exception that a callback threw. */
    readonly uncaught: (error: unknown) => void;
    readonly rejected: (reason: unknown, promise: unknown) => void;
    /** Called at the end of a turn. Returns true if it ran code that may have queued more work. */
    readonly idle: () => boolean;
  }) {
    this.name = parts.name;
    this.#uncaught = parts.uncaught;
    this.#rejected = parts.rejected;
    this.#idle = parts.idle;
  }

  /** Evaluates our own source text inside the realm. */
  evaluate(text: string): unknown {
    return new Script(text, { filename: "kafka-trial:realm" }).runInContext(this.context);
  }

  /** Creates an error in the application's realm, with a Node-style code. */
  error(
    message: string,
    details: { readonly code: string; readonly [name: string]: unknown },
  ): Error {
    return Object.assign(new this.global.Error(message), details);
  }

  /** Stops all further execution. */
  end(): void {
    this.#ended = true;
    this.#ticks = [];
  }

  /** Runs a callback and all the ticks and promises that it triggers. */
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
      // An exit inside an async function rejects its promise, which must not outlive this turn.
      if (this.#ended) reportRejections?.();
    } finally {
      Realm.current = null;
    }
  }

  /** Also runs any work that rejection handlers start, in the same turn. */
  #settleAll(): void {
    this.#settle();
    let before: number;
    do {
      before = this.#reported;
      reportRejections?.();
      if (before !== this.#reported && !this.#ended) this.#settle();
    } while (before !== this.#reported);
  }

  #reported = 0;

  /** Handles an unhandled rejection from this turn. */
  rejection(reason: unknown, promise: unknown): void {
    this.#reported++;
    if (!this.#ended) this.#rejected(reason, promise);
  }

  /** Binds a callback to the current values of the application's async storages. */
  bound(callback: Tick["callback"]): Tick["callback"] {
    return this.storages.reduce((inner, storage) => {
      const store = storage.getStore();
      return store === undefined ? inner : (...args) => storage.run(store, inner, ...args);
    }, callback);
  }

  nextTick(callback: Tick["callback"], args: readonly unknown[]): void {
    if (!this.#ended) this.#ticks.push({ callback: this.bound(callback), args });
  }

  /** Converts a synchronous function to one that calls a callback on the next tick. */
  calledBack(work: (...args: never[]) => unknown): (...args: unknown[]) => void {
    return (...args) => {
      const done = args.pop() as Tick["callback"];
      try {
        this.nextTick(done, [null, work(...(args as never[]))]);
      } catch (error) {
        this.nextTick(done, [error]);
      }
    };
  }

  /**
   * Runs all ticks and then all promises until both queues are empty, as Node does after each
   * callback.
   */
  #settle(): void {
    do {
      const ticks = this.#ticks;
      for (let i = 0; i < ticks.length && !this.#ended; i++) {
        const { callback, args } = ticks[i] as Tick;
        this.#guarded(() => callback(...args));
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
