/**
 * A URL or a Redis key may have a random ID that does not look like one, which makes it a place of its own.
 * Runs with other random numbers show where such IDs are.
 */
import type { Entry } from "./end-state.ts";

type Located = Pick<Entry, "kind" | "place">;

/** A shorter part is too small for a random ID. */
const LONG_PART = { call: /(?<=[^/]\/)[^/*]{6,}(?=\/|$)/g, value: /(?<=^Redis |:)[^:*]{6,}/g };

/** Returns the place with `*` for each part in turn that could be an ID. */
function patternsOf({ kind, place }: Located): string[] {
  if (kind !== "call" && kind !== "value") return [];
  return [...place.matchAll(LONG_PART[kind])].map(
    ({ index, 0: part }) => `${place.slice(0, index)}*${place.slice(index + part.length)}`,
  );
}

/** The distinct URLs and keys of a run, as one text. Two runs with equal ones also have equal places. */
export function addressesIn(entries: readonly Entry[]): string {
  const addresses = entries.flatMap(({ kind, fields }) =>
    fields.filter(
      ([path]) => `${kind} ${path}` === "call url" || `${kind} ${path}` === "value key",
    ),
  );
  return [...new Set(addresses.map(([, text]) => text))].sort().join("\n");
}

export class RandomPlaces {
  /** The places that all runs have. */
  readonly #fixed: ReadonlySet<string>;
  readonly #patterns: ReadonlySet<string>;

  /** Takes the entries of runs that had the same inputs and no faults. */
  constructor(runs: readonly (readonly Located[])[]) {
    const inAll = (lists: readonly string[][]): Set<string> => {
      const sets = lists.map((list) => new Set(list));
      return new Set(lists[0]?.filter((name) => sets.every((set) => set.has(name))));
    };
    this.#fixed = inAll(runs.map((entries) => entries.map(({ place }) => place)));
    const candidates = runs.map((entries) =>
      entries.filter(({ place }) => !this.#fixed.has(place)).flatMap(patternsOf),
    );
    // Either other IDs in that position were recognized, or every run has new names there.
    const recognized = candidates.flat().filter((pattern) => this.#fixed.has(pattern));
    const renamed = inAll(candidates);
    this.#patterns = new Set([...recognized, ...renamed]);
  }

  /** Returns the entry with `*` for a random ID in its place. */
  generalized(entry: Entry): Entry {
    if (this.#patterns.size === 0 || this.#fixed.has(entry.place)) return entry;
    const place = patternsOf(entry).find((pattern) => this.#patterns.has(pattern));
    return place === undefined ? entry : { ...entry, place };
  }
}
