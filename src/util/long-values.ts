/** Keeps only the start of a record's long value in what is written to a file. */

/** A value of up to this many characters stays whole. */
const LONGEST = 1_000;
const KEPT = 100;
const QUOTED = new RegExp(`"([^"]{${LONGEST + 1}}[^"]*)"`, "g");

/** The fields of findings that hold values, and those that quote them. */
const VALUES = ["record", "others", "values"];
const SENTENCES = ["observed", "because", "description"];

/** Values that differ stay different, because the result ends with a digest of the whole. */
export function shortValue(text: string): string {
  if (text.length <= LONGEST) return text;
  let [high, low] = [1, 2];
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    high = Math.imul(high ^ unit, 0x01000193);
    low = Math.imul(low ^ (low >>> 15) ^ unit, 0x85ebca6b);
  }
  const digest = [high, low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
  return `${startOf(text)} (${text.length} characters, ${digest})`;
}

/** For text that identifies nothing. It does not read the rest. */
export function startOf(text: string): string {
  return text.length <= LONGEST ? text : `${text.slice(0, KEPT)}...`;
}

/** Copies findings, or plain data that contains them. */
export function withShortValues<Data>(data: Data): Data {
  return shortened(data, "", []) as Data;
}

function shortened(data: unknown, field: string, named: readonly string[]): unknown {
  if (typeof data === "string") {
    if (VALUES.includes(field)) return shortValue(data);
    if (data.length <= LONGEST || !SENTENCES.includes(field)) return data;
    // A value can contain quotation marks itself.
    return named
      .reduce((text, value) => text.replaceAll(value, () => shortValue(value)), data)
      .replace(QUOTED, (_, value) => `"${shortValue(value)}"`);
  }
  if (Array.isArray(data)) return data.map((item) => shortened(item, field, named));
  if (typeof data !== "object" || data === null) return data;
  const own = VALUES.flatMap((name) => Reflect.get(data, name)).filter(
    (value) => typeof value === "string" && value.length > LONGEST,
  );
  return Object.fromEntries(
    Object.entries(data).map(([name, part]) => [name, shortened(part, name, own)]),
  );
}
