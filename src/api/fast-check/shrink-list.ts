/** Shrinks a long list by removing ever smaller runs of its entries. */
import * as fc from "fast-check";
import { type Shrinks, shrinksOf } from "./versions.ts";

/** The last removal that succeeded: `size` entries, ending before the index `end`. */
interface Removal {
  readonly size: number;
  readonly end: number;
}

/**
 * Removes from the back, because a trial is the same up to the first entry that it lacks. It resumes after
 * the removal in `context`, since starting over is costly. No candidate is shorter than `least`.
 */
export function* shorterLists<T>(
  list: readonly T[],
  context: unknown,
  least: number,
): Generator<fc.Value<readonly T[]>> {
  const removals: Removal[] = [];
  for (let size = 1; size < 2 * list.length; size *= 2) {
    const ends = Array.from(
      { length: Math.ceil(list.length / size) },
      (_, i) => list.length - i * size,
    );
    removals.unshift(...ends.map((end) => ({ size, end })));
  }
  const last = typeof context === "object" ? (context as Removal) : null;
  const isNew = ({ size, end }: Removal): boolean =>
    last === null || size < last.size || (size === last.size && end <= last.end - size);
  const again = removals.filter((removal) => !isNew(removal) && removal.size <= 2);
  for (const removal of [...removals.filter(isNew), ...again]) {
    const shorter = list.filter((_, i) => i < removal.end - removal.size || i >= removal.end);
    if (shorter.length >= least) yield new fc.Value(shorter, removal);
  }
}

/** One given list, which shrinks to any part of itself. */
export class Sublists<T> extends fc.Arbitrary<readonly T[]> {
  readonly #list: readonly T[];

  constructor(list: readonly T[]) {
    super();
    this.#list = list;
  }

  generate(): fc.Value<readonly T[]> {
    return new fc.Value(this.#list, undefined);
  }

  canShrinkWithoutContext(_list: unknown): _list is readonly T[] {
    return false;
  }

  shrink(list: readonly T[], context: unknown): Shrinks<readonly T[]> {
    return shrinksOf(shorterLists(list, context, 0));
  }
}
