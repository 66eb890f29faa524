/** Follows IDs from item to item. All the items that belong to one input form its trail. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import { type Item, idsIn } from "./items.ts";

export class Trail {
  readonly ids = new Set<string>();
  /** By place. */
  readonly items = new Map<string, Item[]>();

  /** The trail of an item that nothing else is connected to. */
  static of(item: Item): Trail {
    const trail = new Trail();
    trail.add(item);
    for (const id of item.ids.values()) trail.ids.add(id);
    return trail;
  }

  add(item: Item): void {
    const known = this.items.get(item.place);
    if (known === undefined) this.items.set(item.place, [item]);
    else if (!known.includes(item)) known.push(item);
  }

  at(place: string): readonly Item[] {
    return this.items.get(place) ?? [];
  }

  get all(): Item[] {
    return [...this.items.values()].flat();
  }

  /** The places of its requests. There are several if one used the response of another. */
  get routes(): string[] {
    const requests = this.all.filter(({ kind }) => kind === "request");
    return [
      ...new Set(requests.sort((a, b) => (a.at ?? 0) - (b.at ?? 0)).map(({ place }) => place)),
    ];
  }

  /** What the effects depend on: the last request of a sequence, or else the first item. */
  get input(): Item | undefined {
    return this.at(this.routes.at(-1) ?? "")[0] ?? this.first;
  }

  /** The place of its first row, if it has no request, record or call. */
  get lonelyTable(): string | undefined {
    return this.first === undefined
      ? this.all.find(({ kind }) => kind === "row")?.place
      : undefined;
  }

  /** The earliest item that has a time. */
  get first(): Item | undefined {
    const timed = this.all.filter(
      ({ at, kind }) => at !== null && kind !== "output" && kind !== "key",
    );
    const request = timed.find(({ kind }) => kind === "request");
    return request ?? timed.sort((a, b) => (a.at as number) - (b.at as number))[0];
  }
}

/**
 * Items with the same ID in one of the `fields` share a trail. An item in a place without such fields joins
 * the trails whose IDs it contains, but does not connect them. So does an item that is one of many
 * effects of an input. It also has a trail of its own, in which its own effects are checked.
 */
export function trailsOf(
  items: readonly Item[],
  { ids: fields, fanOut = {} }: Pick<EffectRules, "ids" | "fanOut">,
): Trail[] {
  const trails = new Map<string, Trail>();
  const hasFields = ({ place }: Item): boolean => Object.hasOwn(fields, place);
  for (const item of items.filter(hasFields)) {
    const ids = (fields[item.place] ?? []).flatMap((path) => item.ids.get(path) ?? []);
    const [trail = new Trail(), ...others] = new Set(ids.flatMap((id) => trails.get(id) ?? []));
    for (const other of others) {
      for (const one of other.all) trail.add(one);
      ids.push(...other.ids);
    }
    trail.add(item);
    for (const id of ids) {
      trail.ids.add(id);
      trails.set(id, trail);
    }
  }
  for (const item of items) {
    if (!hasFields(item)) for (const id of idsIn(item.text)) trails.get(id)?.add(item);
    else
      for (const path of fanOut[item.place] ?? []) trails.get(item.ids.get(path) ?? "")?.add(item);
  }
  return [...new Set(trails.values())];
}

/** True if the trail's first record at the branch's input is of the kind that the branch is about. */
export function takes(trail: Trail, { input, when = {} }: Flow): boolean {
  const [record] = trail.at(input);
  return (
    record !== undefined &&
    Object.entries(when).every(([path, text]) => record.labels?.[path] === text)
  );
}

/** Counts the items that a receiver would act on: those with the same idempotency key count once. */
export function distinctCount(items: readonly Item[]): number {
  return new Set(items.map((item) => (item.kind === "row" ? item : (item.idempotencyKey ?? item))))
    .size;
}
