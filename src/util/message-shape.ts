/** Compares the messages of users' code, which has no other way to say how it failed. */

/** Quoted text, and anything with a digit in it: identifiers, counts, offsets, times and node names. */
const DETAIL = /"[^"]*"|(?<!\w)'[^']*'|[+-]?[\w.:-]*\d[\w.:-]*|\b[a-f]{6,}\b/g;

/**
 * Reduces a message to its fixed text. `order-17 was never charged` and `order-4 was never charged` have the
 * same shape, whereas `null was never charged` and `order-4 was charged 2 times` do not.
 */
export function messageShape(message: string): string {
  const [line = ""] = message.split("\n");
  return line
    .replace(/[\w-]+-[a-f]{6,}\b/g, "#")
    .replace(DETAIL, "#")
    .replace(/#(,? ?(and )?#)+/g, "#")
    .replace(/# (\w+?)s\b/g, "# $1")
    .replace(/ \(and # more\)|, and # more.*/, "");
}
