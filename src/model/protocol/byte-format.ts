/**
 * Encodes Kafka's primitive types for nested formats: member subscriptions and assignments, and the
 * records of internal topics.
 *
 * Text is UTF-8 and numbers are big-endian. An int64 has 53 bits here.
 */
import type { Bytes } from "../../protocol/records.ts";

const WORD = 4_294_967_296;

export class ByteWriter {
  #bytes = "";

  get bytes(): Bytes {
    return this.#bytes;
  }

  int8(value: number): this {
    this.#bytes += String.fromCharCode(value & 255);
    return this;
  }

  int16(value: number): this {
    this.#bytes += String.fromCharCode((value >> 8) & 255, value & 255);
    return this;
  }

  int32(value: number): this {
    const high = [(value >> 24) & 255, (value >> 16) & 255];
    this.#bytes += String.fromCharCode(...high, (value >> 8) & 255, value & 255);
    return this;
  }

  int64(value: number): this {
    return this.int32(Math.floor(value / WORD)).int32((value % WORD) | 0);
  }

  /** null has the length -1. */
  string(value: string | null): this {
    if (value === null) return this.int16(-1);
    const encoded = encodeText(value);
    this.int16(encoded.length);
    this.#bytes += encoded;
    return this;
  }

  blob(value: Bytes | null): this {
    if (value === null) return this.int32(-1);
    this.int32(value.length);
    this.#bytes += value;
    return this;
  }

  array<T>(items: readonly T[], write: (item: T) => void): this {
    this.int32(items.length);
    for (const item of items) write(item);
    return this;
  }
}

/** Throws RangeError if the input is truncated. */
export class ByteReader {
  readonly #bytes: Bytes;
  #at = 0;

  constructor(bytes: Bytes) {
    this.#bytes = bytes;
  }

  get atEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  #take(length: number): Bytes {
    const from = this.#at;
    this.#at += length;
    if (length < 0 || this.#at > this.#bytes.length)
      throw new RangeError("unexpected end of input");
    return this.#bytes.slice(from, this.#at);
  }

  int8(): number {
    return (this.#take(1).charCodeAt(0) << 24) >> 24;
  }

  int16(): number {
    const bytes = this.#take(2);
    return (((bytes.charCodeAt(0) << 8) | bytes.charCodeAt(1)) << 16) >> 16;
  }

  int32(): number {
    const bytes = this.#take(4);
    const high = (bytes.charCodeAt(0) << 24) | (bytes.charCodeAt(1) << 16);
    return high | (bytes.charCodeAt(2) << 8) | bytes.charCodeAt(3);
  }

  int64(): number {
    const high = this.int32();
    return high * WORD + (this.int32() >>> 0);
  }

  string(): string | null {
    const length = this.int16();
    return length < 0 ? null : decodeText(this.#take(length));
  }

  blob(): Bytes | null {
    const length = this.int32();
    return length < 0 ? null : this.#take(length);
  }

  array<T>(read: () => T): T[] {
    const items: T[] = [];
    for (let count = this.int32(); count > 0; count--) items.push(read());
    return items;
  }
}

function encodeText(text: string): Bytes {
  // Plain ASCII is its own encoding.
  let plain = true;
  for (let i = 0; i < text.length && plain; i++) plain = text.charCodeAt(i) < 128;
  if (plain) return text;
  let bytes = "";
  for (const character of text) {
    const point = character.codePointAt(0) as number;
    if (point < 0x80) bytes += String.fromCharCode(point);
    else if (point < 0x800) bytes += String.fromCharCode(0xc0 | (point >> 6), tail(point));
    else if (point < 0x10000) {
      bytes += String.fromCharCode(0xe0 | (point >> 12), tail(point >> 6), tail(point));
    } else {
      const first = [0xf0 | (point >> 18), tail(point >> 12)];
      bytes += String.fromCharCode(...first, tail(point >> 6), tail(point));
    }
  }
  return bytes;
}

function tail(bits: number): number {
  return 0x80 | (bits & 0x3f);
}

function decodeText(bytes: Bytes): string {
  let text = "";
  for (let i = 0; i < bytes.length; ) {
    const first = bytes.charCodeAt(i);
    const length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    let point = length === 1 ? first : first & (0xff >> (length + 1));
    for (let j = 1; j < length; j++) point = (point << 6) | (bytes.charCodeAt(i + j) & 0x3f);
    text += String.fromCodePoint(point);
    i += length;
  }
  return text;
}
