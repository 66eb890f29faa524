/**
 * A JVM machine's disk, which is a real folder. Power loss truncates each file to its last synced
 * length. A small file also gets its synced content back, in case it was overwritten.
 */
import {
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/**
 * A folder next to the disk in which the agent keeps hard links to files, so that their inodes are
 * not reused.
 */
export const INODES = "inodes";

/** Large enough for checkpoints and other files that are rewritten as a whole. */
const SMALL_FILE = 64 * 1024;

export class JvmDisk {
  readonly #folder: string;
  /** Each file's synced length, by inode. */
  readonly #safe = new Map<number, number>();
  readonly #contents = new Map<number, Buffer>();

  /** Treats the folder's current contents as synced. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const { inode, length } of this.#files()) this.#safe.set(inode, length);
  }

  synced(inode: number, length: number): void {
    const link = join(this.#folder, "..", INODES, String(inode));
    if (length <= SMALL_FILE && existsSync(link)) {
      this.#contents.set(inode, readFileSync(link).subarray(0, length));
    } else this.#contents.delete(inode);
    this.#safe.set(inode, length);
  }

  losePower(): void {
    for (const { path, inode, length } of this.#files()) {
      const safe = this.#safe.get(inode) ?? 0;
      const content = this.#contents.get(inode);
      if (content !== undefined) writeFileSync(path, content);
      else if (safe < length) truncateSync(path, safe);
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
