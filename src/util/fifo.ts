/** A first-in, first-out queue. Unlike an array's `shift`, its own does not get slower with the length. */

/** Copying a short array is not worth it. */
const FEWEST_TO_DISCARD = 64;

export class Fifo<Item> {
  #items: Item[] = [];
  /** The items before this index have been taken. */
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  get first(): Item | undefined {
    return this.#items[this.#head];
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  shift(): Item | undefined {
    const item = this.first;
    if (this.length > 0) this.#head++;
    if (this.#head >= FEWEST_TO_DISCARD && this.#head >= this.length) {
      this.#items = this.toArray();
      this.#head = 0;
    }
    return item;
  }

  /** `item` must be in the queue. */
  replace(item: Item, others: readonly Item[]): void {
    this.#items.splice(this.#items.indexOf(item, this.#head), 1, ...others);
  }

  toArray(): Item[] {
    return this.#items.slice(this.#head);
  }

  /** Removes and returns all items. */
  drain(): Item[] {
    return this.#items.splice(this.#head);
  }
}
