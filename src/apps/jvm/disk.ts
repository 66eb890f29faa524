/**
 * A JVM machine's disk, which is a real folder. Power loss truncates each file to its last synced
 * length.
 */
import { readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";

/**
 * A folder next to the disk in which the agent keeps hard links to files, so that their inodes are
 * not reused.
 */
export const INODES = "inodes";

export class JvmDisk {
  readonly #folder: string;
  /** Each file's synced length, by inode. */
  readonly #safe = new Map<number, number>();

  /** Treats the folder's current contents as synced. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const { inode, length } of this.#files()) this.#safe.set(inode, length);
  }

  synced(inode: number, length: number): void {
    this.#safe.set(inode, length);
  }

  /** `isKept` selects files that keep their unsynced data. */
  losePower(isKept: (path: string) => boolean = () => false): void {
    for (const { path, inode, length } of this.#files()) {
      const safe = this.#safe.get(inode) ?? 0;
      if (safe < length && !isKept(path)) truncateSync(path, safe);
    }
  }

  #files(): { readonly path: string; readonly inode: number; readonly length: number }[] {
    const names = readdirSync(this.#folder, { recursive: true }) as string[];
    return names.flatMap((name) => {
      const path = join(this.#folder, name);
      const { ino: inode, size: length } = statSync(path);
      return statSync(path).isFile() ? [{ path, inode, length }] : [];
    });
  }
}
