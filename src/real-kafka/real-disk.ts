/**
 * The disk of a machine on which a JVM runs: real files in a folder, under the faults of a simulated disk.
 * After a loss of power a file has what was synced, and of the rest as much as the fault says.
 *
 * Names are as safe as in a file system with a journal: a file that was renamed or deleted stays so.
 */
import {
  closeSync,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { join, relative } from "node:path";
import type { DiskOfJvm } from "../apps/jvm/index.ts";
import { Disk, type PowerLoss, type ProcessContext, type RandomStream } from "../sim/index.ts";

/** What a disk writes at once, in whatever order. */
const PAGE = 4096;
const HEALTHY = "-";
/** Beside the disk: second names of files, as the agent gives them, so that no new file gets their inodes. */
export const INODES = "inodes";

interface File {
  readonly path: string;
  readonly inode: number;
  readonly length: number;
}

/** Kafka maps its indexes into memory, and makes them anew after an unclean end. */
export function isIndex(path: string): boolean {
  return path.endsWith("index");
}

export class RealDisk extends Disk implements DiskOfJvm {
  readonly #folder: string;
  readonly #isMapped: (path: string) => boolean;
  /** Length that is safe, by inode. */
  readonly #safe = new Map<number, number>();
  #context: ProcessContext | null = null;
  #reported = HEALTHY;
  /** Called when so much of a file is said to be safe. */
  onSynced: (inode: number, length: number) => void = () => {};

  /**
   * What is in the folder now is safe. `isMapped`: files that are written by way of the memory, and kept
   * whole.
   */
  constructor(folder: string, isMapped: (path: string) => boolean = () => false) {
    super();
    this.#folder = folder;
    this.#isMapped = isMapped;
    this.writeBack();
  }

  /** A process begins, which has to be told. */
  begin(context: ProcessContext): void {
    this.#context = context;
    this.#reported = `0 ${HEALTHY}`;
  }

  sync(inode: number, length: number, done: () => void): void {
    const context = this.#context as ProcessContext;
    const { lying } = this;
    context.after(this.syncDelay(context.kernel.now), () => {
      if (!lying && length > 0) this.#safe.set(inode, length);
      if (this.tripwire !== null) this.step("sync");
      this.onSynced(inode, length);
      done();
    });
  }

  news(): { readonly writes: number; readonly state: string } | null {
    const writes = this.tripwire?.step === "write" ? this.tripwire.left : 0;
    const health = this.failing ? "e" : this.full ? "f" : HEALTHY;
    const state = health + this.failingPrefixes.map((path) => join(this.#folder, path)).join("\n");
    const now = `${writes} ${state}`;
    if (now === this.#reported) return null;
    this.#reported = now;
    return { writes, state };
  }

  struck(): void {
    if (this.tripwire === null) return;
    this.tripwire.left = 1;
    this.step("write");
  }

  override writeBack(): void {
    this.#safe.clear();
    const inodes = join(this.#folder, "..", INODES);
    mkdirSync(inodes, { recursive: true });
    for (const { path, inode, length } of this.#files()) {
      this.#safe.set(inode, length);
      if (!existsSync(join(inodes, String(inode)))) linkSync(path, join(inodes, String(inode)));
    }
  }

  override wipe(): void {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    for (const name of names) {
      rmSync(join(this.#folder, name), { recursive: true, force: true });
    }
    this.#safe.clear();
  }

  override losePower(random: RandomStream): PowerLoss[] {
    const losses: PowerLoss[] = [];
    const tearPerMille = this.tearing ? this.tearPerMille : 0;
    for (const { path, inode, length } of this.#files()) {
      const safe = Math.min(this.#safe.get(inode) ?? 0, length);
      if (safe === length || this.#isMapped(path)) continue;
      const drawn = safe + random.below(length - safe + 1);
      const kept = this.unsynced === "random" ? drawn : this.unsynced === "kept" ? length : safe;
      const torn = kept < length && random.chance(tearPerMille, 1000);
      // What is not torn ends where something that was written at once ended.
      const left = torn ? Math.max(kept, safe + 1) : Math.max(safe, wholeBatches(path, kept));
      if (left < length) truncateSync(path, left);
      if (torn) losePage(path, safe, left, random);
      if (left < length || torn) {
        losses.push({ path: relative(this.#folder, path), lostEntries: 1, torn });
      }
    }
    this.writeBack();
    return losses;
  }

  /** Turns a bit of one file; its path, null if there is none. */
  override rot(random: RandomStream, prefix: string): string | null {
    const below = join(this.#folder, prefix);
    const files = this.#files().filter(({ path, length }) => {
      return path.startsWith(below) && path.endsWith(".log") && length > 0;
    });
    const file = files[random.below(files.length)];
    if (file === undefined) return null;
    const [at, byte] = [random.below(file.length), Buffer.alloc(1)];
    const open = openSync(file.path, "r+");
    readSync(open, byte, 0, 1, at);
    byte[0] = (byte[0] as number) ^ (1 << random.below(8));
    writeSync(open, byte, 0, 1, at);
    closeSync(open);
    return relative(this.#folder, file.path);
  }

  #files(): File[] {
    if (!existsSync(this.#folder)) return [];
    const names = readdirSync(this.#folder, { recursive: true }) as string[];
    return names.sort().flatMap((name) => {
      const path = join(this.#folder, name);
      const stat = statSync(path);
      return stat.isFile() ? [{ path, inode: stat.ino, length: stat.size }] : [];
    });
  }
}

const BATCH_OVERHEAD = 12;

/** Of a log, the end of the last batch up to a length; other files are written whole. */
function wholeBatches(path: string, kept: number): number {
  if (!path.endsWith(".log")) return kept < statSync(path).size ? 0 : kept;
  const header = Buffer.alloc(BATCH_OVERHEAD);
  const open = openSync(path, "r");
  let at = 0;
  while (readSync(open, header, 0, BATCH_OVERHEAD, at) === BATCH_OVERHEAD) {
    const next = at + header.readInt32BE(8) + BATCH_OVERHEAD;
    if (next > kept || next <= at) break;
    at = next;
  }
  closeSync(open);
  return at;
}

/**
 * Pages reach the disk in any order: one of those that were on their way may be missing before later ones.
 */
function losePage(path: string, safe: number, length: number, random: RandomStream): void {
  const first = Math.ceil(safe / PAGE);
  const whole = Math.floor(length / PAGE) - first;
  if (whole < 1) return;
  const open = openSync(path, "r+");
  writeSync(open, Buffer.alloc(PAGE), 0, PAGE, (first + random.below(whole)) * PAGE);
  closeSync(open);
}
