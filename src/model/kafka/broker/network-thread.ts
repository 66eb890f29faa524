/**
 * One of a broker's `num.network.threads`, each of which serves its own share of the connections.
 *
 * A fetch response only refers to a range of a file, which the thread reads while it sends. If that range
 * is not in the page cache, the thread's other connections wait for the disk too (KAFKA-7504). The thread
 * turns to them whenever the socket's buffer is full, which happens only if the disk is faster than the
 * connection.
 */
import {
  type DiskQueue,
  type Micros,
  type ProcessContext,
  SECOND,
  type SendLimits,
  type Transport,
} from "../../../sim/index.ts";
import { sum } from "../../../util/numbers.ts";
import type { OldReads } from "../replica/delayed-fetch.ts";

interface Read {
  /** How long it keeps the thread at a time. Infinity if it does so until it ends. */
  readonly burst: Micros;
  readonly since: Micros;
}

export class NetworkThread {
  readonly #context: ProcessContext;
  readonly #reads = new Set<Read>();
  readonly #held: (() => void)[] = [];
  #isServing = false;

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  /** True if requests and responses must go through `hold`. */
  get isBusy(): boolean {
    return this.#reads.size > 0 && (!this.#isServing || this.#isKept());
  }

  /** Runs the action when the thread next turns to its other connections. */
  hold(action: () => void): void {
    if (this.#held.push(action) === 1) this.#planPause();
  }

  /**
   * Reads the records of a response from the disks. It calls `send` as soon as the disks can read the rest
   * while the response is on its way, so that the slower of the two sets the time.
   */
  read(reads: OldReads, transport: Transport | undefined, send: () => void): void {
    const context = this.#context;
    const limits = transport?.sendLimits() ?? null;
    const bursts = [...reads].map(([queue, bytes]) => burstOf(queue, bytes, limits));
    const read = { burst: Math.max(...bursts), since: context.now() };
    this.#reads.add(read);
    const seconds = leastSecondsToSend(sum([...reads.values()]), limits);
    let [beforeSend, beforeEnd] = [reads.size, reads.size];
    for (const [queue, bytes] of reads) {
      const whileSending = Math.min(bytes, seconds * queue.bytesPerSecond);
      queue.awaitRead(context, bytes - whileSending, () => {
        if (--beforeSend === 0) send();
      });
      queue.awaitRead(context, whileSending, () => {
        if (--beforeEnd > 0) return;
        this.#reads.delete(read);
        this.#serve();
      });
    }
  }

  #planPause(): void {
    const now = this.#context.now();
    let wait = 0;
    for (const { burst, since } of this.#reads) wait += burst - ((now - since) % burst);
    if (wait !== Infinity) this.#context.after(wait, () => this.#serve());
  }

  /** Stops early if an action starts a read that keeps the thread to itself. */
  #serve(): void {
    this.#isServing = true;
    while (this.#held.length > 0 && !this.#isKept()) this.#held.shift()?.();
    this.#isServing = false;
  }

  #isKept(): boolean {
    return [...this.#reads].some(({ burst }) => burst === Infinity);
  }
}

/** The first window needs no round trip. */
function leastSecondsToSend(bytes: number, limits: SendLimits | null): number {
  if (limits === null) return 0;
  return Math.max(bytes / limits.ofNode, (bytes - limits.window) / limits.ofPath, 0);
}

/** The time in which the disk fills the socket's buffer, although the connection drains it meanwhile. */
function burstOf(queue: DiskQueue, bytes: number, limits: SendLimits | null): Micros {
  if (limits === null) return Infinity;
  const time = queue.timeToRead(bytes);
  const fromDisk = (bytes * SECOND) / time;
  // The connections that share the disk share the broker's network too.
  const ownShare = (limits.ofNode * fromDisk) / queue.bytesPerSecond;
  const surplus = fromDisk - Math.min(limits.ofPath, ownShare);
  const burst = Math.ceil((limits.window * SECOND) / surplus);
  return surplus > 0 && burst < time ? burst : Infinity;
}
