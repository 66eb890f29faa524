/**
 * The disk of a node that runs a JVM: real files in a folder, subject to the faults of a simulated
 * disk. After a power loss, a file keeps its synced data, and the fault decides about the rest.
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
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { join, relative } from "node:path";
import { type DiskOfJvm, INODES } from "../../runtime/jvm/index.ts";
import { Disk, type PowerLoss, type ProcessContext, type RandomStream } from "../../sim/index.ts";

/** The unit of atomic writes. Pages may reach the disk in any order. */
const PAGE = 4096;
const HEALTHY = "-";

interface File {
  readonly path: string;
  readonly inode: number;
  readonly length: number;
}

/** Kafka memory-maps its indexes and rebuilds them after an unclean shutdown. */
export function isIndex(path: string): boolean {
  return path.endsWith("index");
}

export class RealDisk extends Disk implements DiskOfJvm {
  readonly #folder: string;
  readonly #isMapped: (path: string) => boolean;
  /** The synced length of each file, by inode. */
  readonly #safe = new Map<number, number>();
  #context: ProcessContext | null = null;
  #reported = HEALTHY;
  #syncs = 0;
  #hasLied = false;
  /** Called when the disk reports a file as synced up to `length`. */
  onSynced: (inode: number, length: number) => void = () => {};

  /**
   * The folder's current contents count as synced. `isMapped` selects memory-mapped files, which
   * never lose data.
   */
  constructor(folder: string, isMapped: (path: string) => boolean = () => false) {
    super();
    this.#folder = folder;
    this.#isMapped = isMapped;
    this.writeBack();
  }

  /** Called when a process starts, so that it is notified of the disk's condition. */
  begin(context: ProcessContext): void {
    this.#context = context;
    this.#reported = `0 ${HEALTHY}`;
    this.#syncs = 0;
  }

  /** True while a thread of the process waits for a sync. */
  get isSyncing(): boolean {
    return this.#syncs > 0;
  }

  /** True if the process has not waited for a sync of the whole file. False if that is unknown. */
  isUnsynced(path: string): boolean {
    const { ino, size } = statSync(path);
    return !this.#hasLied && (this.#safe.get(ino) ?? 0) < size;
  }

  sync(inode: number, length: number, done: () => void): void {
    const context = this.#context as ProcessContext;
    const { lying } = this;
    this.#hasLied ||= lying;
    this.#syncs++;
    context.after(this.syncDelay(context.kernel.now), () => {
      this.#syncs--;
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
      // Unless it is torn, the file ends at the boundary of a write.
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

  /** Flips a bit in one file. Returns its path, or null if there is no file. */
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

/**
 * For a log segment, the end of the last complete batch within `kept`. Other files are written as a
 * whole.
 */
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

/** Pages reach the disk in any order, so an unsynced page may be missing while later ones survive. */
function losePage(path: string, safe: number, length: number, random: RandomStream): void {
  const first = Math.ceil(safe / PAGE);
  const whole = Math.floor(length / PAGE) - first;
  if (whole < 1) return;
  const open = openSync(path, "r+");
  writeSync(open, Buffer.alloc(PAGE), 0, PAGE, (first + random.below(whole)) * PAGE);
  closeSync(open);
}
