/** Stands in for Vitest and for `fc.assert`, and only collects the tests and their claims. */
import { format } from "node:util";
import * as fc from "fast-check";

export * from "fast-check";
export { expect } from "vitest";

export interface Test {
  readonly name: string;
  readonly run: () => unknown;
}

export const TESTS: Test[] = [];

export function test(name: string, run: () => unknown): void {
  TESTS.push({ name, run });
}

test.each =
  (rows: readonly unknown[]) =>
  (name: string, run: (...row: unknown[]) => unknown): void => {
    for (const row of rows.map((cells) => (Array.isArray(cells) ? cells : [cells])))
      test(name.includes("%") ? format(name, row[0]) : name, () => run(...row));
  };

export const it = test;

export function describe(_name: string, define: () => void): void {
  define();
}

export interface Asserted {
  readonly property: fc.IProperty<unknown>;
  readonly seed: number;
  readonly numRuns: number;
}

/** The calls of `fc.assert` that have not been taken out yet. */
export const ASSERTED: Asserted[] = [];

export function assert(property: fc.IProperty<unknown>, { seed = 1, numRuns = 100 } = {}): void {
  ASSERTED.push({ property, seed, numRuns });
}

export default { ...fc, assert };
