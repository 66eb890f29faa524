/**
 * What power loss does to a JVM's files, which are real files in a folder. A file keeps its synced data,
 * and the fault decides about the rest.
 *
 * Directory operations are durable, as in a journaling file system: a rename or deletion is never
 * undone.
 */
import {
  closeSync,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join, relative } from "node:path";
import type { Disk, PowerLoss, RandomStream } from "../../../src/sim/index.ts";

/**
 * A folder next to the disk in which the agent keeps hard links to files, so that their inodes are
 * not reused.
 */
export const INODES = "inodes";

/** The unit of atomic writes. Pages may reach the disk in any order. */
const PAGE = 4096;
/** Large enough for checkpoints and other files that are rewritten as a whole. */
const SMALL_FILE = 64 * 1024;

export interface DiskFile {
  readonly path: string;
  readonly inode: number;
  readonly length: number;
}

/** What is known about the way in which a program writes its files. */
export interface FileHabits {
  /** Selects the memory-mapped files whose syncs are not reported. They never lose data. */
  readonly isMapped?: (path: string) => boolean;
  /** The end of the last complete write within a file's first `kept` bytes, or null if unknown. */
  readonly lastWriteEnd?: (path: string, kept: number) => number | null;
  /** If true, a small file that was overwritten gets its synced content back. */
  readonly overwrites?: boolean;
}

/** The settings of a power loss, as a fault puts them on a simulated disk. */
export type PowerLossSettings = Pick<Disk, "unsynced" | "tearing" | "tearPerMille">;

export class JvmDisk {
  readonly #folder: string;
  readonly #habits: FileHabits;
  /** Each file's synced length, by inode. */
  readonly #lengths = new Map<number, number>();
  /** Each small file's synced content, by inode. It is kept only with `overwrites`. */
  readonly #contents = new Map<number, Buffer>();

  /** Treats the folder's current contents as synced. */
  constructor(folder: string, habits: FileHabits = {}) {
    this.#folder = folder;
    this.#habits = habits;
    this.writeBack();
  }

  syncedLength(inode: number): number {
    return this.#lengths.get(inode) ?? 0;
  }

  synced(inode: number, length: number): void {
    this.#lengths.set(inode, length);
    if (this.#habits.overwrites !== true) return;
    const link = this.#linkOf(inode);
    if (length <= SMALL_FILE && existsSync(link)) {
      this.#contents.set(inode, readFileSync(link).subarray(0, length));
    } else this.#contents.delete(inode);
  }

  /** Call it after a truncation. What is appended in place of the synced data is not synced. */
  noteTruncations(): void {
    for (const { inode, length } of this.files())
      if (length < this.syncedLength(inode)) this.synced(inode, length);
  }

  /** Makes all files durable as they are. */
  writeBack(): void {
    this.#lengths.clear();
    this.#contents.clear();
    mkdirSync(join(this.#folder, "..", INODES), { recursive: true });
    for (const { path, inode, length } of this.files()) {
      if (!existsSync(this.#linkOf(inode))) linkSync(path, this.#linkOf(inode));
      this.synced(inode, length);
    }
  }

  /** Returns the files that lost data. What remains is durable afterward. */
  losePower(random: RandomStream, settings: PowerLossSettings): PowerLoss[] {
    const losses = this.files().flatMap((file) => {
      const loss = this.#loseUnsynced(file, random, settings);
      if (loss === null) return [];
      return { path: relative(this.#folder, file.path), lostEntries: 1, torn: loss === "torn" };
    });
    this.writeBack();
    return losses;
  }

  /** All files in the folder, sorted by path. */
  files(): DiskFile[] {
    if (!existsSync(this.#folder)) return [];
    return regularFilesIn(this.#folder)
      .sort()
      .map((path) => {
        const { ino: inode, size: length } = statSync(path);
        return { path, inode, length };
      });
  }

  #loseUnsynced(
    { path, inode, length }: DiskFile,
    random: RandomStream,
    { unsynced, tearing, tearPerMille }: PowerLossSettings,
  ): "lost" | "torn" | null {
    const { isMapped, lastWriteEnd } = this.#habits;
    const content = unsynced === "kept" ? undefined : this.#contents.get(inode);
    // Overwriting synced content with the same bytes does not put it at risk again.
    if (content !== undefined && !content.equals(readFileSync(path).subarray(0, content.length))) {
      writeFileSync(path, content);
      return "lost";
    }
    const safe = Math.min(this.syncedLength(inode), length);
    if (safe === length || isMapped?.(path) === true) return null;
    const sampled = safe + random.below(length - safe + 1);
    const kept = unsynced === "random" ? sampled : unsynced === "kept" ? length : safe;
    if (kept < length && random.chance(tearing ? tearPerMille : 0, 1000)) {
      const left = Math.max(kept, safe + 1);
      truncateSync(path, left);
      losePage(path, safe, left, random);
      return "torn";
    }
    // If the boundaries of the writes are unknown, the unsynced part counts as one write.
    const left = Math.max(safe, lastWriteEnd?.(path, kept) ?? (kept === length ? length : 0));
    if (left === length) return null;
    truncateSync(path, left);
    return "lost";
  }

  #linkOf(inode: number): string {
    return join(this.#folder, "..", INODES, String(inode));
  }
}

/** A symbolic link may lead to the host's files, which a power loss must not touch. */
function regularFilesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return regularFilesIn(path);
    return entry.isFile() ? path : [];
  });
}

/** Pages reach the disk in any order, so an unsynced page may be missing while later ones survive. */
function losePage(path: string, safe: number, length: number, random: RandomStream): void {
  const first = Math.ceil(safe / PAGE);
  const whole = Math.floor(length / PAGE) - first;
  if (whole < 1) return;
  const open = openSync(path, "r+");
  writeSync(open, Buffer.alloc(PAGE), 0, PAGE, (first + random.below(whole)) * PAGE);
  closeSync(open);
}
