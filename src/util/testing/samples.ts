/**
 * Gives one test a small, fixed sample in the gate, and a large, fresh one in the soak. `npm run soak` runs
 * every test file that imports this one, with `SOAK_SEED` set.
 */

const { SOAK_SEED } = process.env;

/** The first of the fresh seeds, or null in the gate. */
export const soakSeed: number | null = SOAK_SEED === undefined ? null : Number(SOAK_SEED);

/** Chooses a size, such as fast-check's `numRuns`. setup.ts gives fast-check the soak's seed. */
export function sized<Size>(inGate: Size, inSoak: Size): Size {
  return soakSeed === null ? inGate : inSoak;
}

/**
 * Returns the gate's sample. The soak appends a fresh one, so whatever the gate's sample is known to
 * reach is reached there too.
 */
export function withFresh<Item>(
  inGate: readonly Item[],
  fresh: (seed: number) => readonly Item[],
): Item[] {
  return [...inGate, ...(soakSeed === null ? [] : fresh(soakSeed))];
}

/** Returns the gate's seeds, for which a number N means 1 to N. The soak appends `freshCount` others. */
export function seeds(inGate: number | readonly number[], freshCount: number): number[] {
  const from = (first: number, length: number) => Array.from({ length }, (_, i) => first + i);
  const fixed = typeof inGate === "number" ? from(1, inGate) : inGate;
  return withFresh(fixed, (first) => from(first, freshCount));
}

/** Returns the rows of a table that the gate keeps, or all of them in the soak. */
export function subset<Row>(
  rows: readonly Row[],
  isInGate: (row: Row, index: number) => boolean,
): Row[] {
  const kept = rows.filter(isInGate);
  if (kept.length === 0) throw new Error("the gate would keep no row of this table");
  return sized(kept, [...rows]);
}

/** Returns rows that only the soak runs. Put them beside a row that the gate keeps. */
export function soakOnly<Row>(...rows: Row[]): Row[] {
  return sized([], rows);
}
