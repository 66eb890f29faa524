/** Builds a regular expression from a long list of alternatives. */

/** `alternatives` are separated by whitespace, so a space within one is written as `\s`. */
export function anyOf(alternatives: string, flags = ""): RegExp {
  return new RegExp(alternatives.trim().replace(/\s+/g, "|"), flags);
}
