/** Writes Kafka's primitive types into a growable buffer. */
import { WireError } from "./reader.ts";

const HIGH = 4_294_967_296;
/** 2^63. Kafka's "no limit" is 2^63 - 1, which a JavaScript number rounds up to this. */
const ABOVE_LONGS = 2_147_483_648 * HIGH;

export class Writer {
  #bytes: Uint8Array;
  #view: DataView;
  #length = 0;

  constructor(capacity = 256) {
    this.#bytes = new Uint8Array(capacity);
    this.#view = new DataView(this.#bytes.buffer);
  }

  get length(): number {
    return this.#length;
  }

  /** Returns a view of the written bytes. The next write may invalidate it. */
  written(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /** Reserves `length` bytes and returns their position. This may replace `#view`. */
  #grow(length: number): number {
    const from = this.#length;
    const needed = from + length;
    if (needed > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
      larger.set(this.written());
      this.#bytes = larger;
      this.#view = new DataView(larger.buffer);
    }
    this.#length = needed;
    return from;
  }

  int8(value: number): void {
    const at = this.#grow(1);
    this.#view.setInt8(at, value);
  }

  int16(value: number): void {
    const at = this.#grow(2);
    this.#view.setInt16(at, value);
  }

  int32(value: number): void {
    const at = this.#grow(4);
    this.#view.setInt32(at, value);
  }

  /** Overwrites a placeholder that was written earlier. */
  patchInt32(at: number, value: number): void {
    this.#view.setInt32(at, value);
  }

  int64(value: number): void {
    const from = this.#grow(8);
    if (value >= ABOVE_LONGS) {
      this.#view.setUint32(from, 0x7fffffff);
      this.#view.setUint32(from + 4, 0xffffffff);
      return;
    }
    const high = Math.floor(value / HIGH);
    this.#view.setInt32(from, high);
    this.#view.setUint32(from + 4, value - high * HIGH);
  }

  varuint(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.int8((rest % 0x80) + 0x80);
      rest = Math.floor(rest / 0x80);
    }
    this.int8(rest);
  }

  /** Writes a signed, zigzag-encoded varint or varlong. */
  varint(value: number): void {
    this.varuint(value >= 0 ? value * 2 : -value * 2 - 1);
  }

  raw(bytes: Uint8Array): void {
    const from = this.#grow(bytes.length);
    this.#bytes.set(bytes, from);
  }

  /** Writes UTF-8. An unpaired surrogate becomes U+FFFD. */
  text(text: string): void {
    for (const character of text) {
      const code = character.codePointAt(0) as number;
      const plain = code >= 0xd800 && code < 0xe000 ? 0xfffd : code;
      if (plain < 0x80) this.int8(plain);
      else if (plain < 0x800) this.#sequence(plain, 0xc0, 1);
      else if (plain < 0x10000) this.#sequence(plain, 0xe0, 2);
      else this.#sequence(plain, 0xf0, 3);
    }
  }

  #sequence(code: number, mark: number, more: number): void {
    const from = this.#grow(more + 1);
    this.#bytes[from] = mark | (code >> (6 * more));
    for (let i = 1; i <= more; i++) {
      this.#bytes[from + i] = 0x80 | ((code >> (6 * (more - i))) & 0x3f);
    }
  }
}

/** Returns a string's length in UTF-8 bytes. */
export function textLength(text: string): number {
  let length = 0;
  for (const character of text) {
    const code = character.codePointAt(0) as number;
    length += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
  }
  return length;
}

const LONGEST_SHORT = 32_767;

/** Checks that a length fits in 16 bits. Throws WireError. */
export function shortLength(length: number): number {
  if (length <= LONGEST_SHORT) return length;
  throw new WireError(`a string of ${length} bytes exceeds the maximum of ${LONGEST_SHORT}`);
}
