/** A copy of a large buffer that shares its unchanged blocks with an earlier copy. */

const BLOCK_BYTES = 64 * 1024;

function bufferOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

export class SavedBytes {
  readonly length: number;
  readonly #blocks: Buffer[] = [];

  /** Comparing a block is much faster than allocating one, and a trial changes few of them. */
  constructor(view: ArrayBufferView, earlier?: SavedBytes) {
    const bytes = bufferOf(view);
    this.length = bytes.length;
    for (let start = 0; start < bytes.length; start += BLOCK_BYTES) {
      const block = bytes.subarray(start, start + BLOCK_BYTES);
      const known = earlier === undefined ? undefined : earlier.#blocks[start / BLOCK_BYTES];
      this.#blocks.push(known?.equals(block) ? known : Buffer.from(block));
    }
  }

  /** Overwrites `view`, and fills the rest of it with zeros. */
  copyTo(view: ArrayBufferView): void {
    const bytes = bufferOf(view);
    for (const [index, block] of this.#blocks.entries()) bytes.set(block, index * BLOCK_BYTES);
    bytes.fill(0, this.length);
  }
}
