/** Creates users and databases when clients first ask for them. */
import { Completion, type Flow } from "../../../../src/sim/index.ts";

/** Runs one admission at a time, so that two clients do not create the same thing. Caches the results. */
export class Admissions<Result> {
  readonly #results = new Map<string, Result>();
  #last: Completion<void> | null = null;

  *admit(key: readonly unknown[], work: () => Flow<Result>): Flow<Result> {
    const name = JSON.stringify(key);
    if (this.#results.has(name)) return this.#results.get(name) as Result;
    const [previous, own] = [this.#last, new Completion<void>()];
    this.#last = own;
    try {
      if (previous !== null) yield* previous.wait();
      if (!this.#results.has(name)) this.#results.set(name, yield* work());
      return this.#results.get(name) as Result;
    } finally {
      own.resolve();
    }
  }
}
