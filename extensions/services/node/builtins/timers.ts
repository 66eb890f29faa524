/**
 * Node's timers on a simulated machine's clock.
 *
 * As in Node, an invalid delay becomes one millisecond. However, a timer that keeps rescheduling
 * itself with a negative delay backs off exponentially. Without this, kafkajs would check a
 * thousand times a second for throttling (tulios/kafkajs#1704), which simulated brokers never
 * apply.
 */
import { promisify } from "node:util";
import { MILLISECOND, type ProcessContext } from "../../../../src/sim/index.ts";
import type { Realm } from "../realm.ts";

const LONGEST = 2 ** 31 - 1;
/** The maximum backoff for a negative delay, in milliseconds. */
const MOST_PATIENT = 1024;
/** The minimum duration of an event loop iteration, so that a `setImmediate` loop advances time. */
const LOOP_TURN = 50;

type Callback = (...args: unknown[]) => void;
type Timer = ReturnType<ProcessContext["timer"]>;

function delayOf(delay: unknown): number {
  const milliseconds = Number(delay);
  const known = milliseconds >= 1 && milliseconds <= LONGEST;
  return (known ? Math.trunc(milliseconds) : 1) * MILLISECOND;
}

/** The object that `setTimeout` returns. */
class Timeout {
  readonly id: number;
  readonly #timer: Timer;
  readonly #delay: number;
  readonly #handles: Set<object>;
  #referenced = true;

  /** `run` is called when the timer is due, after an interval has been rearmed. */
  constructor(
    of: { readonly id: number; readonly delay: number; readonly handles: Set<object> },
    timer: Timer,
  ) {
    this.id = of.id;
    this.#delay = of.delay;
    this.#handles = of.handles;
    this.#timer = timer;
    this.refresh();
  }

  ref(): this {
    this.#referenced = true;
    if (this.#timer.armed) this.#handles.add(this);
    return this;
  }

  unref(): this {
    this.#referenced = false;
    this.#handles.delete(this);
    return this;
  }

  hasRef(): boolean {
    return this.#referenced;
  }

  refresh(): this {
    this.#timer.set(this.#delay);
    if (this.#referenced) this.#handles.add(this);
    return this;
  }

  close(): this {
    this.#timer.cancel();
    this.#handles.delete(this);
    return this;
  }

  [Symbol.toPrimitive](): number {
    return this.id;
  }
}

export interface Timers {
  readonly [name: string]: unknown;
  readonly setTimeout: (callback: Callback, delay?: unknown, ...args: unknown[]) => Timeout;
  readonly setInterval: (callback: Callback, delay?: unknown, ...args: unknown[]) => Timeout;
  readonly setImmediate: (callback: Callback, ...args: unknown[]) => Timeout;
  readonly clearTimeout: (timeout: unknown) => void;
}

export function timersOf(realm: Realm, context: ProcessContext, handles: Set<object>): Timers {
  /** Timers by ID, for callers that convert them to numbers. */
  const pending = new Map<number, Timeout>();
  let next = 1;
  const begin = (callback: Callback, delay: number, args: unknown[], again: boolean): Timeout => {
    if (typeof callback !== "function") {
      throw realm.error('The "callback" argument must be of type function.', {
        code: "ERR_INVALID_ARG_TYPE",
      });
    }
    const id = next++;
    const bound = realm.bound(callback);
    const timer = context.timer(() => {
      // As in Node, an interval is measured from the start of its callback.
      if (again) timeout.refresh();
      else {
        handles.delete(timeout);
        pending.delete(id);
      }
      realm.turn(() => bound(...args));
    });
    const timeout = new Timeout({ id, delay, handles }, timer);
    pending.set(id, timeout);
    return timeout;
  };
  /** The backoff of the negative-delay callback that is running, or 0 if there is none. */
  let patience = 0;
  const late = (callback: Callback, args: unknown[]): Timeout => {
    const waited = Math.min(Math.max(1, patience * 2), MOST_PATIENT);
    const patiently = (...same: unknown[]) => {
      patience = waited;
      try {
        callback(...same);
      } finally {
        patience = 0;
      }
    };
    return begin(patiently, waited * MILLISECOND, args, false);
  };
  const clear = (timeout: unknown) => {
    if (timeout === null || timeout === undefined) return;
    const known = timeout instanceof Timeout ? timeout : pending.get(Number(timeout));
    known?.close();
    if (known !== undefined) pending.delete(known.id);
  };
  const timers: Timers = {
    setTimeout: (callback, delay, ...args) =>
      typeof callback === "function" && Number(delay) < 0
        ? late(callback, args)
        : begin(callback, delayOf(delay), args, false),
    setInterval: (callback, delay, ...args) => begin(callback, delayOf(delay), args, true),
    setImmediate: (callback, ...args) => begin(callback, LOOP_TURN, args, false),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  const { setTimeout, setImmediate } = timerPromises(realm, timers) as Timers;
  Object.assign(timers.setTimeout, { [promisify.custom]: setTimeout });
  Object.assign(timers.setImmediate, { [promisify.custom]: setImmediate });
  return timers;
}

/** `node:timers/promises` */
export function timerPromises(realm: Realm, timers: Timers): object {
  const { Promise: Inner } = realm.global;
  type Options = { readonly signal?: AbortSignal };
  const wait = (begin: (done: () => void) => Timeout, value: unknown, { signal }: Options) =>
    new Inner((resolve, reject) => {
      const aborted = () => {
        timeout.close();
        const details = { name: "AbortError", code: "ABORT_ERR" };
        reject(realm.error("The operation was aborted", details));
      };
      const timeout = begin(() => {
        signal?.removeEventListener("abort", aborted);
        resolve(value);
      });
      if (signal?.aborted === true) aborted();
      else signal?.addEventListener("abort", aborted, { once: true });
    });
  const after = (delay?: number, value?: unknown, options: Options = {}) =>
    wait((done) => timers.setTimeout(done, delay), value, options);
  const immediately = (value?: unknown, options: Options = {}) =>
    wait((done) => timers.setImmediate(done), value, options);
  return {
    setTimeout: after,
    setImmediate: immediately,
    setInterval: (delay?: number, value?: unknown, options: Options = {}) => ({
      [Symbol.asyncIterator]() {
        return this;
      },
      next: () => wait((done) => timers.setTimeout(done, delay), { value, done: false }, options),
      return: () => Inner.resolve({ value: undefined, done: true }),
    }),
    scheduler: { wait: after, yield: immediately },
  };
}
