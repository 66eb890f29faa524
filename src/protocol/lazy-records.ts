/**
 * A list of records that is decoded on first access. Its length is known up front.
 *
 * It behaves like an ordinary array, so the model needs no second kind of batch and pays nothing
 * for its own arrays.
 */
import type { Record } from "./records.ts";

/** `read` must return exactly `count` records. */
export function lazyRecords(count: number, read: () => readonly Record[]): readonly Record[] {
  const records = new Array<Record>(count);
  const handler: ProxyHandler<Record[]> = {
    get(_, name) {
      return name === "length" ? count : Reflect.get(filled(), name);
    },
    has: (_, name) => Reflect.has(filled(), name),
    ownKeys: () => Reflect.ownKeys(filled()),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(filled(), name),
  };
  const filled = () => {
    // Remove the traps, so that later accesses go straight to the filled array.
    for (const trap of Object.keys(handler)) delete handler[trap as keyof typeof handler];
    for (const [i, record] of read().entries()) records[i] = record;
    return records;
  };
  return new Proxy(records, handler);
}
