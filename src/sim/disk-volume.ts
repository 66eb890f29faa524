/**
 * One of a machine's limited disks, which holds one directory. It counts the bytes of its files.
 *
 * A write that does not fit takes the remaining space, as a short write does. Every later write therefore
 * fails too, until files are deleted or the disk is enlarged.
 */
import { DiskQueue } from "./disk-queue.ts";
import type { Kernel } from "./kernel.ts";
import type { Micros } from "./time.ts";

/** Each amount is in bytes, or in bytes per second. Infinity is no limit. */
export interface DiskLimits {
  readonly size: number;
  readonly rate: number;
  /** The machine's page cache, which all its disks share. */
  readonly cache: number;
}

/** A step of the simulator: a disk has rejected a write because its files have reached its size. */
export interface DiskFilled {
  readonly kind: "DiskFilled";
  readonly directory: string;
}

/** The moment at which the largest share of a disk was in use. */
export interface PeakUse {
  bytes: number;
  size: number;
  at: Micros;
}

export class Volume {
  /** Without a trailing slash. */
  readonly directory: string;
  /** Null if it has no rate. */
  readonly queue: DiskQueue | null;
  readonly peak: PeakUse;
  /** The times at which it became full. */
  readonly filledAt: Micros[] = [];
  readonly #kernel: Kernel;
  readonly #node: number;
  #size: number;
  #used = 0;
  /** The part of `#used` that is in files whose deletion has been put off. */
  #doomed = 0;
  #isFull = false;

  constructor(kernel: Kernel, node: number, directory: string, limits: DiskLimits) {
    this.#kernel = kernel;
    this.#node = node;
    this.directory = directory;
    this.#size = limits.size;
    this.queue = limits.rate === Infinity ? null : new DiskQueue(kernel, node, limits);
    this.peak = { bytes: 0, size: limits.size, at: kernel.now };
  }

  get size(): number {
    return this.#size;
  }

  get usedBytes(): number {
    return this.#used;
  }

  /** Returns false, and leaves the disk full, if the bytes do not fit. */
  admits(bytes: number): boolean {
    if (!this.#isFull && this.#used + bytes <= this.#size) return true;
    if (!this.#isFull) this.filledAt.push(this.#kernel.now);
    this.#isFull = true;
    this.#notePeak(this.#size);
    const step: DiskFilled = { kind: "DiskFilled", directory: this.directory };
    this.#kernel.observeStep(step, this.#node);
    return false;
  }

  /** A negative number frees space. */
  grow(bytes: number): void {
    this.#used += bytes;
    if (bytes < 0) this.#isFull = false;
    else this.#notePeak(this.#used);
  }

  /** Keeps the space of a file that has left the directory, until `reclaim`. */
  putOff(bytes: number): void {
    this.#doomed += bytes;
  }

  /** Frees the space of files whose deletion was put off, by default of all. */
  reclaim(bytes: number = this.#doomed): void {
    const freed = Math.min(bytes, this.#doomed);
    this.#doomed -= freed;
    this.grow(-freed);
  }

  enlarge(size: number): void {
    if (size <= this.#size) return;
    this.#size = size;
    this.#isFull = false;
  }

  clear(): void {
    this.#used = 0;
    this.#doomed = 0;
    this.#isFull = false;
  }

  #notePeak(bytes: number): void {
    const { peak } = this;
    if (bytes / this.#size <= peak.bytes / peak.size) return;
    peak.bytes = bytes;
    peak.size = this.#size;
    peak.at = this.#kernel.now;
  }
}
