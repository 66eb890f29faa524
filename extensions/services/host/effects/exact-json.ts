/** Parses JSON without rounding its numbers, since a balance may have more digits than a double. */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
const LONG_NUMBER = /[\d.]{16}/;

/** A number that a double cannot hold becomes a string. Throws SyntaxError. */
export function parseExactly(text: string): unknown {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text);
  const quoted = text.replace(TOKEN, (token) => {
    if (token.startsWith('"') || /e/i.test(token)) return token;
    const digits = token.includes(".") ? token.replace(/\.?0*$/, "") : token;
    return LONG_NUMBER.test(digits) && String(Number(digits)) !== digits ? `"${digits}"` : token;
  });
  return JSON.parse(quoted);
}
