/**
 * The disk of a machine that runs a native program: a real folder, subject to the faults of a simulated
 * disk. Power loss undoes unsynced writes, using the journals that kernel/disk.c and lockstep/disk.c keep.
 *
 * Creating, truncating, renaming and deleting files is durable at once, as on the simulated disk.
 */
import { execFileSync } from "node:child_process";
import {
  closeSync,
  copyFileSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { Disk, type PowerLoss, type RandomStream } from "../../../src/sim/index.ts";

/** The unit in which a torn write reaches the disk. */
const PAGE = 4096;
const JOURNAL_HEADER = 24;
const ENTRY_HEADER = 40;

interface Write {
  readonly offset: number;
  readonly length: number;
  readonly previousSize: number;
  /** The bytes that it replaced. */
  readonly saved: Buffer;
}

export class NativeDisk extends Disk {
  /** The machine's folder. The program may write anywhere in it. */
  readonly folder: string;
  /** The program's working directory. */
  readonly files: string;
  readonly #journals: string;
  /** True once the disk has been full or failing, or has ignored a sync, while a program ran. */
  hasMisbehaved = false;
  override readonly canRot = false;
  override readonly seesRemovals = false;

  constructor(folder: string) {
    super();
    this.folder = folder;
    this.files = join(folder, "disk");
    this.#journals = join(folder, "journal");
    this.wipe();
  }

  override wipe(): void {
    super.wipe();
    empty(this.files);
    empty(this.#journals);
  }

  override writeBack(): void {
    empty(this.#journals);
  }

  /** Gives this empty disk the files and the unsynced writes of another. */
  copyFrom(other: NativeDisk): void {
    // Node's own copy loses hard links, and refuses sockets and FIFOs.
    execFileSync("cp", ["-a", `${other.files}/.`, this.files]);
    const journals = new Set(readdirSync(other.#journals));
    for (const path of regularFiles(other.files)) {
      const inode = inodeOf(join(other.files, path));
      if (!journals.has(inode)) continue;
      copyFileSync(
        join(other.#journals, inode),
        join(this.#journals, inodeOf(join(this.files, path))),
      );
    }
  }

  /** Each file keeps a prefix of its unsynced writes, and the next write may be torn. */
  override losePower(random: RandomStream): PowerLoss[] {
    const losses: PowerLoss[] = [];
    const journals = new Set(readdirSync(this.#journals));
    for (const path of regularFiles(this.files).sort()) {
      const inode = inodeOf(join(this.files, path));
      // A file with several names is handled once.
      const writes = journals.delete(inode) ? unsyncedWrites(join(this.#journals, inode)) : [];
      if (writes.length === 0 || this.unsynced === "kept") continue;
      const lost = writes.slice(this.unsynced === "lost" ? 0 : random.below(writes.length + 1));
      const [first] = lost;
      if (first === undefined) continue;
      const tears = this.tearing && random.chance(this.tearPerMille, 1000);
      const keptBytes = tears ? tornLength(first, random) : 0;
      undo(join(this.files, path), [withoutStart(first, keptBytes), ...lost.slice(1)]);
      losses.push({ path, lostEntries: lost.length, torn: keptBytes > 0 });
    }
    this.writeBack();
    return losses;
  }
}

const inodeOf = (path: string): string => String(statSync(path, { bigint: true }).ino);

/** Paths relative to `root`. Symbolic links are not followed, because they may lead to the host's files. */
function regularFiles(root: string, folder = ""): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return regularFiles(root, path);
    return entry.isFile() ? [path] : [];
  });
}

function empty(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

function unsyncedWrites(journal: string): Write[] {
  const bytes = readFileSync(journal);
  const field = (at: number, index: number) => Number(bytes.readBigInt64LE(at + 8 * index));
  const [synced, end] = [field(0, 1), field(0, 2)];
  const writes: Write[] = [];
  for (let at = JOURNAL_HEADER; at < end; at += ENTRY_HEADER + field(at, 4)) {
    if (field(at, 0) <= synced) continue;
    const saved = bytes.subarray(at + ENTRY_HEADER, at + ENTRY_HEADER + field(at, 4));
    writes.push({ offset: field(at, 1), length: field(at, 2), previousSize: field(at, 3), saved });
  }
  return writes;
}

/** Picks a page boundary inside the write. Returns 0 if there is none. */
function tornLength({ offset, length }: Write, random: RandomStream): number {
  const first = PAGE - (offset % PAGE);
  return first >= length ? 0 : first + PAGE * random.below(Math.ceil((length - first) / PAGE));
}

function withoutStart(write: Write, count: number): Write {
  if (count === 0) return write;
  const offset = write.offset + count;
  return {
    offset,
    length: write.length - count,
    previousSize: Math.max(write.previousSize, offset),
    saved: write.saved.subarray(count),
  };
}

/** Never grows the file, because it may have been truncated since a write. */
function undo(path: string, writes: readonly Write[]): void {
  const file = openSync(path, "r+");
  let { size } = fstatSync(file);
  for (const { offset, length, previousSize, saved } of [...writes].reverse()) {
    if (offset + length > previousSize) size = Math.min(size, previousSize);
    writeSync(file, saved.subarray(0, Math.max(0, size - offset)), 0, undefined, offset);
  }
  ftruncateSync(file, size);
  closeSync(file);
}
