/** Builds the short lists that each message needs. */

/**
 * Appends an item to `list`, where null means empty. V8's first push to an empty array allocates 17
 * slots, and most of these lists have one item.
 */
export function withItem<T>(list: T[] | null, item: T): T[] {
  if (list === null) return [item];
  list.push(item);
  return list;
}
