/**
 * Kafka keeps a fetch's partitions in a linked map and walks all of them. The model lists only those that
 * changed, and gives each partition a number from which it restores Kafka's order.
 */

export interface Turn {
  readonly turn: number;
}

/** Insertion allocates nothing, but is quadratic. */
const MAX_INSERTED = 32;

const byTurn = (a: Turn, b: Turn): number => a.turn - b.turn;

/** Sorts the first `count` items in place. It is cheap if they are few or already sorted. */
export function sortByTurn<Item extends Turn>(items: Item[], count: number): void {
  for (let i = 1; i < count; i++) {
    const item = items[i] as Item;
    if ((items[i - 1] as Item).turn <= item.turn) continue;
    if (count > MAX_INSERTED) {
      const sorted = items.slice(0, count).sort(byTurn);
      for (let j = 0; j < count; j++) items[j] = sorted[j] as Item;
      return;
    }
    let to = i;
    for (; to > 0 && (items[to - 1] as Item).turn > item.turn; to--)
      items[to] = items[to - 1] as Item;
    items[to] = item;
  }
}
