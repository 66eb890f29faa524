/** Decodes text files: UTF-8, unless a byte order mark says UTF-16. Any line endings are accepted. */
import { closeSync, openSync, readSync } from "node:fs";
import { TextDecoder } from "node:util";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { UsageError } from "../../util/usage-error.ts";

const CHUNK_BYTES = 4 * 1024 * 1024;

/** Decodes a file in chunks. */
class TextReader {
  readonly #argument: string;
  #decoder: TextDecoder | null = null;
  #line = 1;

  /** `argument` is the file as the user named it, for messages. */
  constructor(argument: string) {
    this.#argument = argument;
  }

  /** Throws UsageError if the bytes are not valid text. */
  read(bytes: Uint8Array, last: boolean): string {
    const isFirst = this.#decoder === null;
    this.#decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? "utf-8", { fatal: true });
    const { encoding } = this.#decoder;
    let text: string;
    try {
      text = this.#decoder.decode(bytes, { stream: !last });
    } catch {
      const [valid = ""] = new TextDecoder(encoding).decode(bytes).split("\ufffd", 1);
      this.#line += valid.split("\n").length - 1;
      throw this.#error(`bytes that are not valid ${encoding.toUpperCase()}`);
    }
    if (isFirst && text.slice(0, 2).includes("\0"))
      throw this.#error("a zero byte, as in UTF-16 without a byte order mark");
    // A lone carriage return also ends a line, unless it ends the chunk, where a line feed may follow.
    text = text.replace(last ? /\r(?!\n)/g : /\r(?=[^\n])/g, "\n");
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) this.#line++;
    return text;
  }

  #error(found: string): UsageError {
    return new UsageError(
      `${this.#argument}:${this.#line}: expected text, found ${found}. Save the file as UTF-8.`,
    );
  }
}

export function decodeText(bytes: Uint8Array, argument: string): string {
  return new TextReader(argument).read(bytes, true);
}

/** True if the bytes start as UTF-16 does, with a byte order mark or without one. */
export function isUtf16(bytes: Uint8Array): boolean {
  return (getBOMEncoding(bytes) ?? "utf-8") !== "utf-8" || bytes.subarray(0, 2).includes(0);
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
