/** The disk of a node of real Kafka: real files in a folder, subject to the faults of a simulated disk. */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import type { CorruptionStep } from "../../../src/observe/corruption.ts";
import { splitBatches } from "../../../src/protocol/record-batch.ts";
import {
  Disk,
  type ExternalFile,
  type Micros,
  type PowerLoss,
  type ProcessContext,
  type RandomStream,
  recoverFiles,
  whenDiskResponds,
} from "../../../src/sim/index.ts";
import { type DiskOfJvm, JvmDisk } from "../../runtime/jvm/index.ts";
import { METADATA_LOG } from "./first-voters.ts";
import { logFolderOf } from "./log-folders.ts";

const HEALTHY = "-";
/** Tells the agent what to count toward a crash point. Syncs are counted here. */
const STEP_PREFIXES = { write: "", sync: "", delete: "d", truncate: "t" } as const;
const CLEAN_SHUTDOWN = ".kafka_cleanshutdown";
/** `LogManager.loadLogs` reads this file of a log directory before any of its logs. */
const RECOVERY_POINTS = "recovery-point-offset-checkpoint";

/** Kafka memory-maps its indexes and rebuilds them after an unclean shutdown. */
export function isIndex(path: string): boolean {
  return path.endsWith("index");
}

export class RealDisk extends Disk implements DiskOfJvm {
  override canRot = true;
  readonly #folder: string;
  readonly #files: JvmDisk;
  /** When each inode was last synced. */
  readonly #syncedAt = new Map<number, Micros>();
  readonly #syncedPaths: string[] = [];
  #context: ProcessContext | null = null;
  #reported = HEALTHY;
  #syncs = 0;
  #hasLied = false;
  #mustRecover = false;
  /** Called when the disk reports a file as synced up to `length`. */
  onSynced: (inode: number, length: number) => void = () => {};
  /** Called if `rot` has hit the length of a batch, or the metadata log. */
  onCorrupted: (step: CorruptionStep) => void = () => {};

  /**
   * The folder's current contents count as synced. `isMapped` selects memory-mapped files, which
   * never lose data.
   */
  constructor(folder: string, isMapped: (path: string) => boolean = () => false) {
    super();
    this.#folder = folder;
    this.#files = new JvmDisk(folder, { isMapped, lastWriteEnd: lastBatchEnd });
  }

  /** Called when a process starts, so that it is notified of the disk's condition. */
  begin(context: ProcessContext): void {
    this.#context = context;
    this.#reported = `0 ${HEALTHY}`;
    this.#syncs = 0;
    this.#mustRecover = this.recoveryDelays.size > 0 && !this.#isClean();
  }

  #isClean(): boolean {
    const has = (name: string): string[] =>
      readdirSync(this.#folder).filter((logs) => existsSync(join(this.#folder, logs, name)));
    return has(CLEAN_SHUTDOWN).length >= has("meta.properties").length;
  }

  get blockedFiles(): string {
    if (this.hang !== null) return "*";
    return this.#mustRecover ? `*/${RECOVERY_POINTS}` : "";
  }

  blocked(path: string, done: () => void): void {
    const context = this.#context as ProcessContext;
    const release = (): void =>
      whenDiskResponds(context, () => {
        this.#syncs--;
        done();
      });
    this.#syncs++;
    if (this.#mustRecover && basename(path) === RECOVERY_POINTS) {
      this.#mustRecover = false;
      recoverFiles(context).onSettled(release);
    } else release();
  }

  /** True while a thread of the process waits for a sync, or is blocked at a file. */
  get isSyncing(): boolean {
    return this.#syncs > 0;
  }

  /** True if the process has not waited for a sync of the whole file. False if that is unknown. */
  isUnsynced(path: string): boolean {
    const { ino, size } = statSync(path);
    return !this.#hasLied && this.#files.syncedLength(ino) < size;
  }

  /** When the last sync of a file or directory ended, or -1 if there was none. */
  syncedAt(path: string): Micros {
    return this.#syncedAt.get(statSync(path).ino) ?? -1;
  }

  sync(inode: number, length: number, done: () => void): void {
    const context = this.#context as ProcessContext;
    const { lying } = this;
    this.#hasLied ||= lying;
    this.#syncs++;
    const path = this.onSync === null ? null : this.#pathOf(inode);
    if (path !== null) this.onSync?.(path, false);
    context.after(this.syncDelay(context.kernel.now), () => {
      this.#syncs--;
      this.#syncedAt.set(inode, context.kernel.now);
      if (!lying && length > 0) this.#files.synced(inode, length);
      if (this.tripwire !== null) this.step("sync");
      this.onSynced(inode, length);
      if (path !== null) this.onSync?.(path, true);
      done();
    });
  }

  /** Returns null for a deleted file. Kafka syncs the same few paths again and again, so those go first. */
  #pathOf(inode: number): string | null {
    const hasInode = (path: string): boolean =>
      statSync(join(this.#folder, path), { throwIfNoEntry: false })?.ino === inode;
    const known = this.#syncedPaths.find(hasInode);
    if (known !== undefined) return known;
    const found = readdirSync(this.#folder, { recursive: true, encoding: "utf8" }).find(hasInode);
    if (found !== undefined) this.#syncedPaths.push(found);
    return found ?? null;
  }

  changedState(): { readonly writes: number; readonly state: string } | null {
    const { step = "write", left = 0 } = this.tripwire ?? {};
    const writes = step === "sync" ? 0 : left;
    const health = this.failing ? "e" : this.full ? "f" : HEALTHY;
    const state =
      STEP_PREFIXES[step] +
      health +
      this.failingPrefixes.map((path) => `${join(this.#folder, logFolderOf(path))}/`).join("\n");
    const now = `${writes} ${state}`;
    if (now === this.#reported) return null;
    this.#reported = now;
    return { writes, state };
  }

  reachedCrashPoint(): void {
    if (this.tripwire === null) return;
    this.tripwire.left = 1;
    this.step(this.tripwire.step);
  }

  noteTruncations(): void {
    this.#files.noteTruncations();
  }

  override readExternal(path: string): ExternalFile {
    const file = join(this.#folder, path);
    return { bytes: readFileSync(file), siblings: readdirSync(dirname(file)) };
  }

  override writeBack(): void {
    this.#files.writeBack();
  }

  override wipe(): void {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    for (const name of names) {
      rmSync(join(this.#folder, name), { recursive: true, force: true });
    }
    this.#files.writeBack();
  }

  override losePower(random: RandomStream): PowerLoss[] {
    return this.#files.losePower(random, this);
  }

  /** Flips a bit in one file. Returns its path, or null if there is no file. */
  override rot(random: RandomStream, prefix: string): string | null {
    const below = join(this.#folder, prefix);
    const files = this.#files.files().filter(({ path, length }) => {
      return path.startsWith(below) && path.endsWith(".log") && length > 0;
    });
    const file = files[random.below(files.length)];
    if (file === undefined) return null;
    const { at, isLength } = detectable(file.path, random.below(file.length));
    const log = basename(dirname(file.path));
    if (isLength) this.onCorrupted({ kind: "BatchLengthCorrupted", log });
    if (log === METADATA_LOG) this.onCorrupted({ kind: "MetadataLogCorrupted" });
    const byte = Buffer.alloc(1);
    const open = openSync(file.path, "r+");
    readSync(open, byte, 0, 1, at);
    byte[0] = (byte[0] as number) ^ (1 << random.below(8));
    writeSync(open, byte, 0, 1, at);
    closeSync(open);
    return relative(this.#folder, file.path);
  }
}

const BATCH_OVERHEAD = 12;
const CHECKSUMMED_FROM = 21;

/**
 * Moves a position from a batch's base offset or leader epoch into its checksummed bytes. Kafka takes those
 * two fields on trust [LOG-1], whereas the checks assume that a corrupt batch can be recognized.
 */
function detectable(path: string, position: number): { at: number; isLength: boolean } {
  let within = position;
  for (const { length } of splitBatches(readFileSync(path))) {
    const isLength = within >= 8 && within < BATCH_OVERHEAD;
    const isTrusted = !isLength && within < BATCH_OVERHEAD + 4;
    if (within < length)
      return { at: isTrusted ? position + CHECKSUMMED_FROM : position, isLength };
    within -= length;
  }
  return { at: position, isLength: false };
}

/** For a log segment, the end of the last complete batch within `kept`. */
function lastBatchEnd(path: string, kept: number): number | null {
  if (!path.endsWith(".log")) return null;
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
