/** A response may list other inputs, as that of `GET /orders` does. Their IDs say nothing about its own request. */
import { type Item, isInResponse } from "./items.ts";

const isRead = ({ place }: Item): boolean => place.startsWith("GET ");

/** Orders requests by their claim to an ID: those that change something first, and then by time. */
const byClaim = (a: Item, b: Item): number =>
  Number(isRead(a)) - Number(isRead(b)) || (a.at ?? 0) - (b.at ?? 0);

function firstHolders(items: readonly Item[]): Map<string, Item> {
  const holders = new Map<string, Item>();
  for (const item of items)
    for (const id of item.ids.values()) if (!holders.has(id)) holders.set(id, item);
  return holders;
}

/** Removes the IDs of other inputs from responses, except in the `spared` places. */
export function withoutLookups(items: readonly Item[], spared: readonly string[] = []): Item[] {
  const requests = firstHolders(items.filter(({ kind }) => kind === "request").sort(byClaim));
  const records = firstHolders(
    items.filter(({ kind }) => kind === "record").sort((a, b) => (a.at ?? 0) - (b.at ?? 0)),
  );
  return items.map((item) => {
    if (item.kind !== "request" || spared.includes(item.place)) return item;
    // A record's time is rounded down to a millisecond.
    const isOlder = (id: string): boolean =>
      (records.get(id)?.at ?? Number.POSITIVE_INFINITY) + 1000 <= (item.at ?? 0);
    const sent = [...item.ids].flatMap(([path, id]) => (isInResponse(path) ? [] : id));
    const own = [...item.ids].filter(
      ([, id]) =>
        sent.includes(id) || (requests.get(id) === item && !(isRead(item) && isOlder(id))),
    );
    if (own.length === item.ids.size) return item;
    // The rest of a listing belongs to those inputs too, such as the keys of their rows.
    const kept = isRead(item) ? own.filter(([, id]) => sent.includes(id)) : own;
    return { ...item, ids: new Map(kept), text: kept.map(([, id]) => id).join("\n") };
  });
}
