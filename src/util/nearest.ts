/** Did-you-mean suggestions for unknown names. */
import { closest, distance } from "fastest-levenshtein";

/** Returns the closest of `words`, or null if none is close enough. */
export function nearest(word: string, words: readonly string[]): string | null {
  if (words.length === 0) return null;
  // A prefix matches its shortest completion, so `jepsen` suggests `jepsen-2013`.
  const begun = words.filter((one) => word.length >= 3 && one.startsWith(word));
  if (begun.length > 0) return begun.reduce((a, b) => (b.length < a.length ? b : a));
  const best = closest(word, [...words]);
  return distance(word, best) <= Math.max(2, Math.floor(word.length / 3)) ? best : null;
}

/**
 * A stricter `nearest` that allows one wrong letter in six. Use it when the name may be unrelated
 * rather than misspelled.
 */
export function misspelt(word: string, words: readonly string[]): string | null {
  if (words.length === 0) return null;
  const best = closest(word, [...words]);
  return distance(word, best) <= Math.floor(word.length / 6) ? best : null;
}

/** Returns ` Did you mean "x"?`, or lists the valid names if none is close and there are few. */
export function suggestion(word: string, words: readonly string[]): string {
  const best = nearest(word, words);
  if (best !== null) return ` Did you mean "${best}"?`;
  return words.length <= 12 ? ` Known: ${words.join(", ")}.` : "";
}
