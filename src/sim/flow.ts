/**
 * Flows are multi-step logic written as generators that yield while they wait.
 *
 * A flow reads like blocking code (`const stat = yield* client.exists(path)`) and runs
 * synchronously within its process's turns. If the process crashes, the flow just stops, and its
 * `finally` blocks do not run. Flows are the simulator's only coroutine mechanism.
 */

/**
 * A generator that runs inside a simulated process and returns a `T`. It is the simulator's
 * equivalent of an async function: use `yield*` where you would use `await`.
 *
 * @example
 * ```ts
 * function* tick(context: ProcessContext): Flow<void> {
 *   yield* context.sleep(1_000_000); // one simulated second
 * }
 * ```
 */
export type Flow<T> = Generator<Completion<unknown>, T, void>;

type Settled = (() => void) | null;

/**
 * A result that becomes available later, like a promise, but with synchronous and deterministic
 * callbacks. It settles once, with a value or an error. Inside a flow, wait for it with `yield*
 * completion.wait()`.
 */
export class Completion<T> {
  #state: "pending" | "resolved" | "rejected" = "pending";
  #value: T | undefined;
  #error: unknown;
  #first: Settled = null;
  #others: (() => void)[] | null = null;

  get settled(): boolean {
    return this.#state !== "pending";
  }

  /** The resolved value, or undefined if pending or rejected. */
  get value(): T | undefined {
    return this.#value;
  }

  /** The rejection error, or undefined if pending or resolved. */
  get error(): unknown {
    return this.#error;
  }

  /** Resolves the completion. Does nothing if it has already settled. */
  resolve(value: T): void {
    if (this.#state !== "pending") return;
    this.#state = "resolved";
    this.#value = value;
    this.#notify();
  }

  reject(error: unknown): void {
    if (this.#state !== "pending") return;
    this.#state = "rejected";
    this.#error = error;
    this.#notify();
  }

  /** Calls `listener` once the completion settles, or immediately if it already has. */
  onSettled(listener: () => void): void {
    if (this.#state !== "pending") listener();
    else if (this.#first === null) this.#first = listener;
    else {
      this.#others ??= [];
      this.#others.push(listener);
    }
  }

  /** Waits inside a flow. Returns the value or throws the error. */
  *wait(): Flow<T> {
    if (this.#state === "pending") yield this as Completion<unknown>;
    if (this.#state === "rejected") throw this.#error;
    return this.#value as T;
  }

  #notify(): void {
    const first = this.#first;
    const others = this.#others;
    this.#first = null;
    this.#others = null;
    if (first !== null) first();
    if (others !== null) for (const listener of others) listener();
  }
}

/** A running flow, as its process sees it. */
export class FlowRun<T> {
  readonly name: string;
  readonly done = new Completion<T>();
  readonly #flow: Flow<T>;
  /** Allocated once, because a flow waits many times. */
  readonly #continue: () => void;
  #cancelled = false;

  constructor(name: string, flow: Flow<T>, schedule: (run: FlowRun<unknown>) => void) {
    this.name = name;
    this.#flow = flow;
    this.#continue = () => schedule(this as FlowRun<unknown>);
  }

  /** Stops the flow at its current wait. `done` never settles. */
  cancel(): void {
    this.#cancelled = true;
  }

  get cancelled(): boolean {
    return this.#cancelled;
  }

  /** Runs until the next wait. Errors that the flow does not catch propagate: they are bugs. */
  resume(): void {
    if (this.#cancelled) return;
    const step = this.#flow.next();
    if (step.done) this.done.resolve(step.value);
    else step.value.onSettled(this.#continue);
  }
}
