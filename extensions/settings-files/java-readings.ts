/** Reads a file as Kafka does, which uses `java.util.Properties`. */

import { isUtf8 } from "node:buffer";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { isSimulated, isVariable, meaningOf } from "../../src/scenario/settings/names/spelling.ts";
import type { FileContents } from "./contents.ts";
import type { Placed } from "./names/owners.ts";
import { type Entry, trimmedByKafka } from "./text/properties.ts";

/** Java reads such a file as Latin-1. */
export const JAVA_FILE = /\.properties$|(^|[/\\])zoo\.cfg$/i;
/** Shells and other programs read these, and may well drop quotes. */
const OTHER_FILE = /\.(env|ini|conf|toml)$|(^|[/\\])\.env\./;
/** The value of such a setting is never shown. */
const SECRET = /pass|secret|jaas|token|credential|key|user|auth|cert|url/i;

const PLACES = ["producer", "consumer", "topic", "broker"] as const;

type Encoding = "Latin-1" | "UTF-8" | "UTF-8 with a byte order mark" | "UTF-16";

export function encodingOf(bytes: Uint8Array): Encoding {
  const marked = getBOMEncoding(bytes);
  if (marked !== null) return marked === "utf-8" ? "UTF-8 with a byte order mark" : "UTF-16";
  return isUtf8(bytes) ? "UTF-8" : "Latin-1";
}

/** Returns null if Kafka gets the entry as it was read. */
function javaDifference({ name, value, inJava }: Entry, owner = "Kafka"): string | null {
  if (inJava === undefined) return null;
  if (inJava?.isMalformed)
    return `${owner} cannot load this file, because \\u needs four hexadecimal digits. Write a backslash as \\\\`;
  if (SECRET.test(name))
    return `${owner} would read ${name} differently, because it keeps quotes and unusual spaces`;
  const read = `${name} is written as ${shown(value)}`;
  if (inJava === null) return `${read}, but ${owner} would take it for a part of the line before`;
  if (inJava.name !== undefined)
    return `${read}, but ${owner} would ignore it, because it gets the name ${shown(inJava.name)}`;
  return `${read}, but ${owner} would get ${shown(trimmedByKafka(inJava.value))}`;
}

/** Escapes the characters that cannot be seen. */
function shown(text: string): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/(?! )[\p{C}\p{Z}]/gu, escaped) || "an empty string";
}

/** Kafka takes each byte for a character. An escape in `row` does not depend on the encoding. */
function asLatin1(text: string, row: string): string {
  return text.replace(/[^\0-\x7f]/gu, (character) =>
    row.includes(character)
      ? String.fromCharCode(...new TextEncoder().encode(character))
      : character,
  );
}

/** Adds the effect of its file's encoding to an entry's reading in Java. */
function withEncoding(entry: Entry, encoding: Encoding, row: string, line: number): Entry {
  const { inJava = { value: entry.value, isMalformed: false } } = entry;
  if (inJava === null || encoding === "Latin-1") return entry;
  const mark = line === 1 && encoding !== "UTF-8" ? "\ufeff" : "";
  const written = inJava.name ?? entry.name;
  const name = asLatin1(mark + written, mark + row);
  const value = asLatin1(inJava.value, row);
  if (name !== written) return { ...entry, inJava: { ...inJava, name } };
  return value === inJava.value ? entry : { ...entry, inJava: { ...inJava, value } };
}

/** Any text is a valid value for these. */
const FREE_TEXT = /(^|\.)(id|rack|dirs?)$|^data(Log)?Dir$|^server\.\d+$/;

/**
 * Returns the entries that their program would apply, with the values that it would get. A line that was
 * meant to set a simulated setting, but does not, rejects the file. Throws ScenarioError.
 */
export function asJavaReads<Read extends Entry>(
  entries: readonly Read[],
  contents: FileContents,
  matters: (entry: Read) => boolean,
  owner = "Kafka",
): Read[] {
  const encodings = new Map<string, Encoding | null>();
  return entries.flatMap((entry) => {
    const { file, line } = contents.locate(entry.line);
    if (OTHER_FILE.test(file) || isVariable(entry.name)) return entry;
    const exported = entry.name === "export" && /^[\w.-]+/.exec(entry.value)?.[0];
    if (exported && matters({ ...entry, name: exported }))
      contents.remark(
        entry.line,
        `${owner} ignores ${exported} after export, and so does this trial`,
        "as-in-kafka",
      );
    if (!encodings.has(file)) {
      const bytes = JAVA_FILE.test(file) ? contents.neighbors.bytesOf?.(file) : null;
      encodings.set(file, bytes ? encodingOf(bytes) : null);
      if (encodings.get(file) === "UTF-16")
        contents.reject(
          entry.line,
          `${owner} would get none of this file's settings, because it is UTF-16`,
        );
    }
    const encoding = encodings.get(file) ?? "Latin-1";
    if (encoding === "UTF-16") return [];
    const read = withEncoding(entry, encoding, contents.row(entry.line), line);
    const { inJava } = read;
    if (inJava === undefined || !(inJava?.isMalformed || matters(entry))) return entry;
    const hint = read === entry ? "" : `. It reads this file as Latin-1, and not as ${encoding}`;
    const text = `${javaDifference(read, owner)}${hint}`;
    const isIgnored = inJava === null || inJava.name !== undefined;
    const isFollowed = owner !== "Kafka" || PLACES.some((place) => isSimulated(entry.name, place));
    if (inJava?.isMalformed || (isFollowed && (isIgnored || !FREE_TEXT.test(entry.name)))) {
      contents.reject(entry.line, text);
      return [];
    }
    contents.remark(entry.line, text, "as-in-kafka");
    return isIgnored ? [] : { ...entry, value: trimmedByKafka(inJava.value) };
  });
}

/** Kafka ignores any other name, whatever its value. */
export function isOfKafka({ name, place }: Placed): boolean {
  return meaningOf(name, place) !== null;
}

/** Returns the first line of a command-line client's file that Kafka would read differently, or null. */
export function clientFileMistake(entries: readonly Entry[], file: string): string | null {
  for (const entry of entries) {
    const isKnown = PLACES.some((place) => isOfKafka({ ...entry, place }));
    const difference = isKnown ? javaDifference(entry) : null;
    if (difference !== null) return `${file}:${entry.line}: ${difference}`;
  }
  return null;
}
