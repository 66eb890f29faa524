/**
 * Text as people's editors save it: UTF-8 with or without a byte-order mark, UTF-16, any line ends. Another
 * encoding is refused by name, because guessing it would garble somebody's text in silence.
 */
import { closeSync, openSync, readSync } from "node:fs";
import { TextDecoder } from "node:util";
import { UsageError } from "../util/usage-error.ts";

const CHUNK_BYTES = 4 * 1024 * 1024;

type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/** By the mark, else by the zero bytes that plain letters have in UTF-16. */
function encodingOf(head: Uint8Array): Encoding {
  const [first, second] = head;
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  if (first !== 0 && second === 0) return "utf-16le";
  return first === 0 && second !== 0 && second !== undefined ? "utf-16be" : "utf-8";
}

/** Decodes a file part by part. */
export class TextReader {
  readonly #argument: string;
  #decoder: TextDecoder | null = null;
  #lines = 1;

  /** `argument` is the file as the user named it, for messages. */
  constructor(argument: string) {
    this.#argument = argument;
  }

  /** Throws UsageError where the bytes are no text. */
  read(bytes: Uint8Array, last: boolean): string {
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    try {
      // A carriage return alone ends a line, too. One that ends a part may yet get its line feed.
      const text = this.#decoder.decode(bytes, { stream: !last }).replace(/\r(?=[^\n])/g, "\n");
      for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) this.#lines++;
      return text;
    } catch {
      throw new UsageError(`${this.#argument}${this.#complaint(bytes)}`);
    }
  }

  #complaint(bytes: Uint8Array): string {
    const encoding = this.#decoder?.encoding ?? "utf-8";
    if (encoding !== "utf-8") return `: expected text, found damaged ${encoding.toUpperCase()}`;
    const place = firstForeign(bytes);
    let line = this.#lines;
    for (let i = 0; i < place; i++) if (bytes[i] === 10) line++;
    const byte = (bytes[place] ?? 0).toString(16).padStart(2, "0");
    return `:${line}: expected UTF-8, found the byte 0x${byte}, as Windows-1252 and Latin-1 have it. Save the file as UTF-8.`;
  }
}

/** Place of the first byte that begins no character of UTF-8. */
function firstForeign(bytes: Uint8Array): number {
  let good = 0;
  let bad = bytes.length;
  // The longest beginning that can be decoded, found by halves.
  while (bad - good > 1) {
    const middle = (good + bad) >> 1;
    try {
      new TextDecoder("utf-8", { fatal: true }).decode(bytes.subarray(0, middle), { stream: true });
      good = middle;
    } catch {
      bad = middle;
    }
  }
  return good;
}

export function decodeText(bytes: Uint8Array, argument: string): string {
  return new TextReader(argument).read(bytes, true);
}

/**
 * Visits the lines of a file that may be longer than a string can be, until a visit returns false. Throws
 * UsageError where it is no text.
 */
export function eachLine(path: string, argument: string, visit: (line: string) => unknown): void {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const reader = new TextReader(argument);
    let rest = "";
    for (;;) {
      const length = readSync(file, chunk, 0, CHUNK_BYTES, null);
      const lines = (rest + reader.read(chunk.subarray(0, length), length === 0)).split("\n");
      rest = lines.pop() ?? "";
      if (lines.some((line) => visit(line) === false)) return;
      if (length === 0) break;
    }
    if (rest !== "") visit(rest);
  } finally {
    closeSync(file);
  }
}
