/**
 * Interns the values of a history, giving each distinct (key, text) pair a small integer ID.
 *
 * Texts are packed into one byte array and looked up through an open-addressing hash table. There
 * is no object per value, so a long history puts no load on the garbage collector.
 */

const FIRST_VALUES = 256;
/** Initial bytes reserved per value. The array grows as needed. */
const FIRST_BYTES = 16;
/** Bytes decoded per call, to stay below the limit on argument counts. */
const PIECE = 4096;

export class HistoryValues {
  /** The number of distinct values. IDs start at 0, in order of first appearance. */
  length = 0;
  /** Key of each value. */
  keys = new Int32Array(FIRST_VALUES);
  #hashes = new Int32Array(FIRST_VALUES);
  /** A value's text runs from `#starts[id]` to `#starts[id + 1]` in `#bytes`. */
  #starts = new Float64Array(FIRST_VALUES + 1);
  #bytes = new Uint8Array(FIRST_VALUES * FIRST_BYTES);
  /** Texts with characters beyond Latin-1. Their range in `#bytes` is empty. */
  readonly #wide = new Map<number, string>();
  /**
   * The hash table: ID + 1, or 0 for an empty slot. Its size is a power of two, and it is at most
   * half full.
   */
  #slots = new Int32Array(FIRST_VALUES * 2);
  /** The ID after the one that was found last. A poll often returns values in the order of their IDs. */
  #expected = 0;

  /** Returns the value's ID, assigning one if the text is new for this key. */
  idOf(key: number, text: string): number {
    const expected = this.#expected;
    if (expected < this.length && this.keys[expected] === key && this.#isText(expected, text))
      return this.#expected++;
    const hash = hashOf(key, text);
    const mask = this.#slots.length - 1;
    let slot = hash & mask;
    for (;;) {
      const id = (this.#slots[slot] as number) - 1;
      if (id < 0) break;
      if (this.#hashes[id] === hash && this.keys[id] === key && this.#isText(id, text)) {
        this.#expected = id + 1;
        return id;
      }
      slot = (slot + 1) & mask;
    }
    return this.#add(key, text, hash, slot);
  }

  /** Returns a value's text. Throws RangeError for an unknown ID. */
  textOf(id: number): string {
    if (!(id >= 0 && id < this.length)) throw new RangeError(`no value ${id}`);
    const wide = this.#wide.get(id);
    if (wide !== undefined) return wide;
    const end = this.#starts[id + 1] as number;
    let text = "";
    for (let from = this.#starts[id] as number; from < end; from += PIECE) {
      const piece = this.#bytes.subarray(from, Math.min(end, from + PIECE));
      text += String.fromCharCode.apply(null, piece as unknown as number[]);
    }
    return text;
  }

  #isText(id: number, text: string): boolean {
    const start = this.#starts[id] as number;
    const length = (this.#starts[id + 1] as number) - start;
    if (length !== text.length) return length === 0 && this.#wide.get(id) === text;
    const bytes = this.#bytes;
    for (let i = 0; i < length; i++) if (bytes[start + i] !== text.charCodeAt(i)) return false;
    // A wide text has an empty range, but must not match the empty string.
    return length > 0 || !this.#wide.has(id);
  }

  #add(key: number, text: string, hash: number, slot: number): number {
    const id = this.length++;
    if (id === this.keys.length) this.#growValues();
    this.keys[id] = key;
    this.#hashes[id] = hash;
    this.#store(id, text);
    this.#slots[slot] = id + 1;
    if (this.length * 2 > this.#slots.length) this.#rehash();
    return id;
  }

  #store(id: number, text: string): void {
    const start = this.#starts[id] as number;
    if (start + text.length > this.#bytes.length) {
      const bytes = new Uint8Array(Math.max(this.#bytes.length * 2, start + text.length));
      bytes.set(this.#bytes);
      this.#bytes = bytes;
    }
    const bytes = this.#bytes;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0xff) {
        this.#wide.set(id, text);
        this.#starts[id + 1] = start;
        return;
      }
      bytes[start + i] = unit;
    }
    this.#starts[id + 1] = start + text.length;
  }

  #growValues(): void {
    const { length } = this.keys;
    this.keys = grown(this.keys, new Int32Array(length * 2));
    this.#hashes = grown(this.#hashes, new Int32Array(length * 2));
    this.#starts = grown(this.#starts, new Float64Array(length * 2 + 1));
  }

  #rehash(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    for (let id = 0; id < this.length; id++) {
      let slot = (this.#hashes[id] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = id + 1;
    }
    this.#slots = slots;
  }
}

/** Copies `from` into the longer array `to` and returns it. */
export function grown<A extends Int32Array | Float64Array | Uint8Array>(from: A, to: A): A {
  to.set(from);
  return to;
}

function hashOf(key: number, text: string): number {
  let hash = (key + 1) | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash ^= hash >>> 15;
  hash = Math.imul(hash, 0x85ebca6b);
  return hash ^ (hash >>> 13);
}
