/** Fallbacks for work whose failure is an ordinary result. */

/** Returns `fallback` if the action throws. */
export function orElse<Result, Fallback>(
  action: () => Result,
  fallback: Fallback,
): Result | Fallback {
  try {
    return action();
  } catch {
    return fallback;
  }
}

/** Returns undefined if the text is not JSON. */
export function jsonOf(text: string): unknown {
  return orElse(() => JSON.parse(text), undefined);
}
