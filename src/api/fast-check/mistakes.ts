/** Tells a bug in a predicate or an invariant from a failed claim. */

const MISTAKES = [TypeError, RangeError, ReferenceError, SyntaxError];

/** An assertion throws none of these. */
export function isMistake(error: unknown): boolean {
  return MISTAKES.some((type) => error instanceof type);
}
