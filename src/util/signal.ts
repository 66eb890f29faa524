/** One kind of event. Its listeners are called synchronously, in the order in which they subscribed. */
export class Signal<Arguments extends readonly unknown[]> {
  readonly #listeners: ((...event: Arguments) => void)[] = [];

  listen(listener: (...event: Arguments) => void): void {
    this.#listeners.push(listener);
  }

  emit(...event: Arguments): void {
    for (const listener of this.#listeners) listener(...event);
  }
}
