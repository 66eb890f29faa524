/**
 * A machine's limited disks, one for each mounted directory, and the page cache that they share.
 *
 * The cache holds the bytes that were appended last. A file notes the cache's `clock` for each entry, so an
 * entry that was not appended since the machine got power is never cached.
 */
import { type DiskLimits, Volume } from "./disk-volume.ts";
import type { Kernel } from "./kernel.ts";

export class Volumes {
  /** In the order in which they were mounted. */
  readonly all: Volume[] = [];
  /** Counts the bytes that have passed through the cache. */
  clock = 0;
  readonly #kernel: Kernel;
  readonly #node: number;
  #limits: DiskLimits;
  /** The volume of each mounted path prefix. */
  readonly #mounts = new Map<string, Volume>();

  constructor(kernel: Kernel, node: number, limits: DiskLimits) {
    this.#kernel = kernel;
    this.#node = node;
    this.#limits = limits;
  }

  /** Both paths end in a slash. The files under `prefix` go on the disk of the directory `root`. */
  mount(prefix: string, root: string): void {
    const directory = root.slice(0, -1);
    let volume = this.all.find((known) => known.directory === directory);
    if (volume === undefined) {
      volume = new Volume(this.#kernel, this.#node, directory, this.#limits);
      this.all.push(volume);
    }
    this.#mounts.set(prefix, volume);
  }

  of(path: string): Volume | null {
    for (const [prefix, volume] of this.#mounts) if (path.startsWith(prefix)) return volume;
    return null;
  }

  isCached(clockAtAppend: number): boolean {
    return this.clock - clockAtAppend <= this.#limits.cache;
  }

  /** Gives each disk this size, unless it is larger already. */
  enlarge(size: number): void {
    this.#limits = { ...this.#limits, size: Math.max(size, this.#limits.size) };
    for (const volume of this.all) volume.enlarge(size);
  }

  losePower(): void {
    this.clock += this.#limits.cache + 1;
    for (const { queue } of this.all) queue?.clear();
  }
}
