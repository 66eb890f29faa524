/**
 * The files of a machine on which a JVM runs: real ones, in a folder of its own. After a loss of power a
 * file is as long as it was when it was synced last.
 */
import { readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";

export class JvmDisk {
  readonly #folder: string;
  /** Length that is safe, by inode. */
  readonly #safe = new Map<number, number>();

  /** What is in the folder now is safe. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const { inode, length } of this.#files()) this.#safe.set(inode, length);
  }

  synced(inode: number, length: number): void {
    this.#safe.set(inode, length);
  }

  /** `isKept`: files that keep what was not synced. */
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
