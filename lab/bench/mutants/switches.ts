/** Turns mutants on and off, and counts how often each one's code runs. */

/**
 * Replaces the helpers that Stryker puts at the top of each file. Those allow only one mutant at a time, and
 * slow down hot code.
 */
export function withOwnSwitches(source: string): string {
  return source
    .replace(/stryMutAct_\w+\("(\d+)"\)/g, "MUTANTS.isActive($1)")
    .replace(/stryCov_\w+\((?="\d)[^)]*\)/g, "0");
}

export class Switches {
  /** By mutant: how often its code has run since `select`. */
  hits: Float64Array;
  readonly #limits: Float64Array;

  /** Mutants are numbered from 0 to `count` - 1. */
  constructor(count: number) {
    this.hits = new Float64Array(count);
    this.#limits = new Float64Array(count);
    Reflect.set(globalThis, "MUTANTS", this);
  }

  /** Activates the mutants that are keys of the map. Each throws once it has run more often than its value. */
  select(limits: ReadonlyMap<number, number>): void {
    this.hits = new Float64Array(this.hits.length);
    this.#limits.fill(0);
    for (const [id, limit] of limits) this.#limits[id] = limit;
  }

  isActive(id: number): boolean {
    const hits = (this.hits[id] ?? 0) + 1;
    this.hits[id] = hits;
    const limit = this.#limits[id] ?? 0;
    if (limit > 0 && hits > limit) throw new Error("an endless loop");
    return limit > 0;
  }
}
