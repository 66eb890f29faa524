/** Stops a search before it needs more than 4 GB. */

/** A table that grows is copied into one of twice its size, so the limit leaves room for that. */
const MOST_BYTES = 2.5 * 2 ** 30;

export class MemoryLimit {
  /** A test that calls a search may already use a lot. */
  readonly #before = process.memoryUsage.rss();

  get isReached(): boolean {
    return process.memoryUsage.rss() - this.#before > MOST_BYTES;
  }
}
