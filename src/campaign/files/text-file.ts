/**
 * Decodes text files as editors save them: UTF-8 with or without a byte order mark, or UTF-16, with
 * any line endings. Other encodings are rejected, because a wrong guess would silently corrupt the
 * text.
 */
import { closeSync, openSync, readSync } from "node:fs";
import { TextDecoder } from "node:util";
import { UsageError } from "../../util/usage-error.ts";

const CHUNK_BYTES = 4 * 1024 * 1024;

type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/** Detects the encoding from the byte order mark, or from the zero bytes that ASCII has in UTF-16. */
function encodingOf(head: Uint8Array): Encoding {
  const [first, second] = head;
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  if (first !== 0 && second === 0) return "utf-16le";
  return first === 0 && second !== 0 && second !== undefined ? "utf-16be" : "utf-8";
}

/** Decodes a file in chunks. */
export class TextReader {
  readonly #argument: string;
  #decoder: TextDecoder | null = null;
  #lines = 1;

  /** `argument` is the file as the user named it, for messages. */
  constructor(argument: string) {
    this.#argument = argument;
  }

  /** Throws UsageError if the bytes are not valid text. */
  read(bytes: Uint8Array, last: boolean): string {
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    try {
      // A lone carriage return also ends a line, unless it ends the chunk, where a line feed may
      // follow.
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
    return `:${line}: expected UTF-8, found the byte 0x${byte}, which suggests Windows-1252 or Latin-1. Save the file as UTF-8.`;
  }
}

/** Returns the index of the first byte that is not valid UTF-8. */
function firstForeign(bytes: Uint8Array): number {
  let good = 0;
  let bad = bytes.length;
  // Binary search for the longest prefix that decodes.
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
 * Calls `visit` with each line until it returns false. Handles files larger than the maximum string
 * length. Throws UsageError if the file is not text.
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
