/** Summarizes searches, so that a test can compare them. */
import type { Harm } from "../partition/client-rules.ts";
import type { RowEvent } from "../row-search.ts";

/** For each kind of harm, 100 times the fewest faults, plus the fewest steps with that many. */
export function shortest(searches: readonly { run(): Iterable<RowEvent> }[]): {
  [Kind in Harm]?: number;
} {
  const found: { [Kind in Harm]?: number } = {};
  for (const search of searches) {
    for (const event of search.run()) {
      if (event.kind !== "harm") continue;
      const { harm, path } = event;
      const length = 100 * path.filter(({ isFault }) => isFault).length + path.length;
      found[harm] = Math.min(length, found[harm] ?? length);
    }
  }
  return found;
}
