/** Lets the producers send again for a while after their load has stopped. */
export class Resumption {
  #isActive = false;
  /** By producer: restarts the timer of its latest incarnation. */
  readonly #wakers = new Map<string, () => void>();

  get isActive(): boolean {
    return this.#isActive;
  }

  register(producer: string, wake: () => void): void {
    this.#wakers.set(producer, wake);
  }

  /** The producers send while `run` runs the world. */
  during(run: () => void): void {
    this.#isActive = true;
    for (const wake of this.#wakers.values()) wake();
    run();
    this.#isActive = false;
  }
}
