/** Reads Kafka's primitive types from bytes. Any input produces either a value or a `WireError`. */

/** Thrown for bytes that are not a valid message, or a value that cannot be encoded. */
export class WireError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "WireError";
  }
}

const HIGH = 4_294_967_296;

export class Reader {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  #at: number;
  readonly #end: number;

  constructor(bytes: Uint8Array, from = 0, to = bytes.length) {
    this.bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#at = from;
    this.#end = to;
  }

  get at(): number {
    return this.#at;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  /** Advances by `length` bytes and returns the previous position. */
  skip(length: number): number {
    const from = this.#at;
    if (length < 0 || length > this.#end - from) {
      throw new WireError(
        `expected ${length} bytes at position ${from}, but only ${this.#end - from} are left`,
      );
    }
    this.#at = from + length;
    return from;
  }

  int8(): number {
    return this.#view.getInt8(this.skip(1));
  }

  int16(): number {
    return this.#view.getInt16(this.skip(2));
  }

  uint16(): number {
    return this.#view.getUint16(this.skip(2));
  }

  int32(): number {
    return this.#view.getInt32(this.skip(4));
  }

  uint32(): number {
    return this.#view.getUint32(this.skip(4));
  }

  /** Exact up to 2^53, which is enough for offsets, timestamps and IDs. */
  int64(): number {
    const from = this.skip(8);
    return this.#view.getInt32(from) * HIGH + this.#view.getUint32(from + 4);
  }

  /** An unsigned varint: seven bits per byte, least significant first. */
  varuint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 5; i++) {
      const byte = this.#view.getUint8(this.skip(1));
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    throw new WireError(`unterminated varint at position ${this.#at}`);
  }

  /** A signed, zigzag-encoded varint. */
  varint(): number {
    const value = this.varuint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  varlong(): number {
    let low = 0;
    let scale = 1;
    for (let i = 0; i < 10; i++) {
      const byte = this.#view.getUint8(this.skip(1));
      low += (byte & 0x7f) * scale;
      if (byte < 0x80) return low % 2 === 0 ? low / 2 : -(low + 1) / 2;
      scale *= 128;
    }
    throw new WireError(`unterminated varlong at position ${this.#at}`);
  }

  /** A view, not a copy. */
  take(length: number): Uint8Array {
    const from = this.skip(length);
    return this.bytes.subarray(from, from + length);
  }

  text(length: number): string {
    const from = this.skip(length);
    return utf8(this.bytes, from, from + length);
  }
}

/** Decodes UTF-8, replacing invalid sequences with U+FFFD. */
function utf8(bytes: Uint8Array, from: number, to: number): string {
  let text = "";
  let at = from;
  while (at < to) {
    const first = bytes[at++] as number;
    if (first < 0x80) {
      text += String.fromCharCode(first);
      continue;
    }
    const more = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : first >= 0xc2 ? 1 : 0;
    let code = more === 0 || first > 0xf4 ? -1 : first & (0x3f >> more);
    for (let i = 0; i < more && code >= 0; i++) {
      const next = at < to ? (bytes[at] as number) : 0;
      if ((next & 0xc0) === 0x80) {
        code = code * 64 + (next & 0x3f);
        at++;
      } else code = -1;
    }
    text += code < 0 || code > 0x10ffff ? "\ufffd" : String.fromCodePoint(code);
  }
  return text;
}
