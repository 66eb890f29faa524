/** Stops a search before it exhausts the memory of a usual machine. */

/** A table that grows is copied into one of twice its size, which can briefly double this amount. */
const MOST_BYTES = 2.5 * 2 ** 30;

export class MemoryLimit {
  /** A test that calls a search may already use a lot. */
  readonly #before = process.memoryUsage.rss();

  get isReached(): boolean {
    return process.memoryUsage.rss() - this.#before > MOST_BYTES;
  }
}
