/**
 * A running 64-bit digest of every event in a trial, kept as two 32-bit lanes.
 *
 * The same scenario, seed and build must give the same sixteen hex digits. Any difference in an
 * event's time, order, node, kind or content changes them. The digest is not cryptographic.
 */

export class Fingerprint {
  #a = 0x9e3779b9 | 0;
  #b = 0x7f4a7c15 | 0;

  /** Folds two int32 words in. */
  add(x: number, y: number): void {
    let a = Math.imul(this.#a ^ x, 0x85ebca6b);
    a ^= a >>> 15;
    let b = Math.imul((this.#b ^ y) + a, 0xc2b2ae35);
    b ^= b >>> 13;
    this.#a = (a + Math.imul(b, 0x27d4eb2f)) | 0;
    this.#b = b | 0;
  }

  /** One lane, for comparing two runs event by event. */
  get lane(): number {
    return this.#a;
  }

  /** Sixteen lower-case hex digits. */
  toString(): string {
    const hex = (n: number) => (n >>> 0).toString(16).padStart(8, "0");
    return hex(this.#a) + hex(this.#b);
  }
}
