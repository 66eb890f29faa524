/**
 * A node's disk, which distinguishes written data from durable data.
 *
 * Two kinds of file cover Kafka and ZooKeeper. An `AppendFile` is a log of entries, such as record
 * batches. Appends go to the page cache, and `sync` makes them durable. Power loss drops unsynced
 * entries and may tear the last one. A `Cell` is a small file that is replaced atomically by write,
 * sync and rename, so after a crash it holds either the old or the new content. For a file that
 * is not synced, `Cell.stage` keeps the page cache and the disk apart.
 *
 * Creating, renaming, truncating and deleting a file are durable immediately, as they are for real
 * servers. Reads take no time, and `intact` reports damage as a checksum would. With `limit`, each mounted
 * directory is on a `Volume` with a size and a rate.
 *
 * The faults are a full disk, I/O errors, an fsync that does nothing (`lying`), stalls, slow syncs,
 * hangs, slow recovery, bit rot and wiping.
 */
import { CrashPoint, type DiskStep, type Tripwire } from "./crash-point.ts";
import type { Volume } from "./disk-volume.ts";
import type { Volumes } from "./disk-volumes.ts";
import type { Completion } from "./flow.ts";
import type { RandomStream } from "./random.ts";
import type { Micros } from "./time.ts";

export type DiskErrorCode = "full" | "io";

/** Thrown when the disk rejects a write. This is an expected failure, not a bug. */
export class DiskError extends Error {
  readonly code: DiskErrorCode;
  /** The file that could not be written. */
  readonly path: string;
  constructor(code: DiskErrorCode, path: string) {
    super(`${code === "full" ? "no space left on device" : "I/O error"}: ${path}`);
    this.name = "DiskError";
    this.code = code;
    this.path = path;
  }
}

/** What power loss does to unsynced entries: keep a random prefix, lose all, or keep all. */
export type UnsyncedOutcome = "random" | "lost" | "kept";

type Damage = "rot" | "torn";

/** The effect of a power loss on one file. */
export interface PowerLoss {
  readonly path: string;
  readonly lostEntries: number;
  readonly torn: boolean;
}

/** A file of an external process, with the names in its folder. */
export interface ExternalFile {
  readonly bytes: Uint8Array;
  readonly siblings: readonly string[];
}

/** A step that the simulator reports when a fault takes data that a disk had confirmed as synced. */
export interface DiskDamaged {
  readonly kind: "DiskDamaged";
  /** The damaged file, or null if the disk was wiped. */
  readonly path: string | null;
}

export class AppendFile<T> {
  /** Changed by `Disk.rename` only. */
  path: string;
  /** The limited disk that holds it, if any. Changed by `Disk` only. */
  volume: Volume | null = null;
  /** The bytes that were appended to a limited disk since the last sync began. */
  unsyncedBytes = 0;
  /** The clock of the page cache before each append to a disk with a rate. */
  #appendedAt: (number | undefined)[] | null = null;
  #lastRead: { position: number; bytes: number; clock: number } | null = null;
  readonly #disk: Disk;
  #entries: T[] = [];
  #sizes: number[] = [];
  /** The entries whose checksum no longer fits, by index. Nearly always empty. */
  #damaged: Map<number, Damage> | null = null;
  #bytes = 0;
  /** The number of entries guaranteed to survive power loss, from 0 to `length`. */
  #durable = 0;
  /** The number of entries reported as synced. It exceeds `#durable` if the disk ignored fsync. */
  #claimed = 0;

  constructor(path: string, disk: Disk) {
    this.path = path;
    this.#disk = disk;
  }

  get length(): number {
    return this.#entries.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The number of entries guaranteed to survive power loss. */
  get durableLength(): number {
    return this.#durable;
  }

  /** The number of entries that the disk has reported as synced. */
  get claimedLength(): number {
    return this.#claimed;
  }

  /** Appends to the page cache. Throws DiskError when the disk is full or failing. */
  append(entry: T, bytes: number): void {
    this.#disk.checkWritable(this.path, bytes);
    this.#entries.push(entry);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
    if (this.volume !== null) this.#charge(this.volume, bytes);
  }

  #charge(volume: Volume, bytes: number): void {
    volume.grow(bytes);
    if (volume.queue === null) return;
    const volumes = this.#disk.volumes as Volumes;
    (this.#appendedAt ??= [])[this.#entries.length - 1] = volumes.clock;
    volumes.clock += bytes;
    this.unsyncedBytes += bytes;
    volume.queue.append(bytes);
  }

  /**
   * Notes a read that misses the cache, and returns the bytes that the disk has to read for it. The cache
   * keeps the file's last such read, so a reader that has timed out and tries again does not start over.
   */
  readOld(position: number, bytes: number): number {
    const volumes = this.#disk.volumes as Volumes;
    const last = this.#lastRead;
    const isKept = last?.position === position && volumes.isCached(last.clock - last.bytes);
    if (isKept && bytes <= last.bytes) return 0;
    this.#lastRead = { position, bytes, clock: volumes.clock };
    return isKept ? bytes - last.bytes : bytes;
  }

  /** True if the page cache of a disk with a rate still has the entry. */
  isCached(index: number): boolean {
    const appendedAt = this.#appendedAt?.[index];
    return appendedAt !== undefined && this.#disk.volumes?.isCached(appendedAt) === true;
  }

  /** The bytes that a scan of the whole file takes from a disk with a rate. */
  get uncachedBytes(): number {
    return this.#sizes.reduce((sum, size, index) => (this.isCached(index) ? sum : sum + size), 0);
  }

  get(index: number): T {
    const entry = this.#entries[index];
    if (entry === undefined) throw new RangeError(`${this.path}: no entry ${index}`);
    return entry;
  }

  /** False if the entry is torn or corrupted, so that its checksum would not match. */
  intact(index: number): boolean {
    return this.#damaged === null || !this.#damaged.has(index);
  }

  /** True if a power loss left only a part of the entry. */
  isTorn(index: number): boolean {
    return this.#damaged?.get(index) === "torn";
  }

  /** The length of the intact prefix. */
  get intactLength(): number {
    if (this.#damaged === null) return this.#entries.length;
    return Math.min(this.#entries.length, ...this.#damaged.keys());
  }

  /** Drops the entries from `length` on. This is durable immediately. */
  truncate(length: number): void {
    if (length >= this.#entries.length) return;
    const before = this.#bytes;
    for (let i = length; i < this.#sizes.length; i++) this.#bytes -= this.#sizes[i] as number;
    this.volume?.grow(this.#bytes - before);
    this.#entries.length = length;
    this.#sizes.length = length;
    if (this.#durable > length) this.#durable = length;
    if (this.#claimed > length) this.#claimed = length;
    if (this.#damaged !== null) {
      for (const index of this.#damaged.keys()) if (index >= length) this.#damaged.delete(index);
    }
  }

  /**
   * Durably replaces the entries from `from` up to `to`. This is for a file that stands for a series of
   * real ones, of which any can come or go.
   */
  splice(from: number, to: number, added: readonly T[], bytesOf: (entry: T) => number): void {
    const moved = (index: number): number =>
      index < from ? index : Math.max(index, to) - to + from + added.length;
    this.#entries = this.#entries.slice(0, from).concat(added, this.#entries.slice(to));
    this.#sizes = this.#sizes.slice(0, from).concat(added.map(bytesOf), this.#sizes.slice(to));
    const before = this.#bytes;
    this.#bytes = this.#sizes.reduce((sum, size) => sum + size, 0);
    this.volume?.grow(this.#bytes - before);
    const appendedAt = this.#appendedAt;
    if (appendedAt !== null) {
      // What replaces entries is as old as the first of them.
      const kept = appendedAt.slice(to);
      this.#appendedAt = appendedAt.slice(0, from);
      this.#appendedAt.length = from;
      this.#appendedAt.push(...added.map(() => appendedAt[from]), ...kept);
    }
    this.#durable = moved(this.#durable);
    this.#claimed = moved(this.#claimed);
    if (this.#damaged === null) return;
    const kept = [...this.#damaged].filter(([index]) => index < from || index >= to);
    this.#damaged = new Map(kept.map(([index, damage]) => [moved(index), damage]));
  }

  /** Called by the disk when a sync of the first `length` entries completes. */
  markDurable(length: number, really: boolean): void {
    const reached = Math.min(length, this.#entries.length);
    if (reached > this.#claimed) this.#claimed = reached;
    if (really && reached > this.#durable) this.#durable = reached;
  }

  /** Keeps the durable entries and a prefix of the rest, possibly followed by a torn entry. */
  losePower(
    random: RandomStream,
    tearPerMille: number,
    outcome: UnsyncedOutcome,
  ): PowerLoss | null {
    const unsynced = this.#entries.length - this.#durable;
    if (unsynced === 0) return null;
    const drawn = random.below(unsynced + 1);
    const kept = outcome === "random" ? drawn : outcome === "kept" ? unsynced : 0;
    const length = this.#durable + kept;
    if (length < this.#claimed) this.#disk.onDamaged(this.path);
    const torn = kept < unsynced && random.chance(tearPerMille, 1000);
    this.truncate(torn ? length + 1 : length);
    if (torn) this.damage(length, "torn");
    // Everything that survives a reboot is on disk.
    this.#durable = this.#entries.length;
    this.#claimed = this.#durable;
    return unsynced - kept === 0 ? null : { path: this.path, lostEntries: unsynced - kept, torn };
  }

  /** Marks an entry as damaged by bit rot or a torn write. */
  damage(index: number, how: Damage = "rot"): void {
    this.#damaged ??= new Map();
    if (!this.isTorn(index)) this.#damaged.set(index, how);
  }
}

export class Cell<T> {
  readonly path: string;
  readonly #disk: Disk;
  #content: T | null = null;
  #durable: T | null = null;
  /** True if the disk has reported content as synced that is not durable. */
  #isSyncIgnored = false;

  constructor(path: string, disk: Disk) {
    this.path = path;
    this.#disk = disk;
  }

  /** Returns null if the cell was never written. */
  read(): T | null {
    return this.#content;
  }

  /** Replaces the content atomically and durably. Throws DiskError when full or failing. */
  write(content: T, bytes = 64): void {
    this.#disk.checkWritable(this.path, bytes);
    this.#content = content;
    this.writeBack();
    this.#disk.onSync?.(this.path, false);
    this.#disk.onSync?.(this.path, true);
  }

  /** Like `write`, but if the disk ignores fsync, a power loss leaves `remains`. */
  writeOrLeave(content: T, bytes: number, remains: T): void {
    this.write(content, bytes);
    if (!this.#disk.lying) return;
    this.#durable = remains;
    this.#isSyncIgnored = true;
  }

  /** What a power loss leaves. */
  readDurable(): T | null {
    return this.#durable;
  }

  /** Sets what a read returns and what a power loss leaves. The caller accounts for the write. */
  stage(content: T | null, durable: T | null = content): void {
    this.#content = content;
    this.#durable = durable;
  }

  writeBack(): void {
    this.#durable = this.#content;
    this.#isSyncIgnored = false;
  }

  /** A part of such a file is useless, so it survives only if all unsynced data does. */
  losePower(outcome: UnsyncedOutcome): PowerLoss | null {
    const isLost = outcome !== "kept" && this.#content !== this.#durable;
    if (isLost) this.#content = this.#durable;
    if (isLost && this.#isSyncIgnored) this.#disk.onDamaged(this.path);
    this.writeBack();
    return isLost ? { path: this.path, lostEntries: 1, torn: false } : null;
  }

  clear(): void {
    this.stage(null);
  }
}

export class Disk {
  readonly #files = new Map<string, AppendFile<unknown>>();
  readonly #cells = new Map<string, Cell<unknown>>();
  /**
   * Indexes the paths under each directory, recursively. Keys end in a slash. The index is needed
   * because every log lists its directory when it opens, and a broker may have ten thousand logs.
   */
  readonly #directories = new Map<string, Set<string>>();

  /** Time of one fsync without faults. */
  syncLatency: Micros = 2_000;
  /** Added to each fsync while the disk is slow. */
  extraSyncLatency: Micros = 0;
  /** Virtual time until which no sync completes. */
  stalledUntil: Micros = 0;
  /** Set while reads and writes block. It settles when they no longer do. */
  hang: Completion<void> | null = null;
  /** Each is called when a process starts to recover its files, which lasts until all have settled. */
  readonly recoveryDelays = new Set<() => Completion<void>>();
  /** False if the disk has files that `rot` does not see. */
  readonly canRot: boolean = true;
  /** False if a crash point cannot fall on a deletion or a truncation. */
  readonly seesRemovals: boolean = true;
  full = false;
  failing = false;
  /** Writes under these path prefixes fail, which simulates the failure of one of several disks. */
  failingPrefixes: readonly string[] = [];
  /** If true, fsync reports success without making anything durable. */
  lying = false;
  /** What happens to unsynced entries on power loss. */
  unsynced: UnsyncedOutcome = "random";
  /** A pending crash point, or null. */
  tripwire: Tripwire | null = null;
  /** Called before a write fails. */
  onRejected: () => void = () => {};
  /** Called when synced data is lost or corrupted, with its file, or with null for the whole disk. */
  onDamaged: (path: string | null) => void = () => {};
  /** Called at the start and at the end of each sync. It must not change the world. */
  onSync: ((path: string, hasEnded: boolean) => void) | null = null;
  /** Called when a fault adds `delay` to a sync. It must not change the world. */
  onSlowSync: ((delay: Micros, isCheckpoint: boolean) => void) | null = null;
  /** Whether power loss can tear the last surviving entry. */
  tearing = true;
  /** The chance of a torn entry in each file, per thousand. */
  tearPerMille = 500;
  /** Null unless the disk has limits. */
  volumes: Volumes | null = null;
  /** Called when a file on a volume is removed. If it returns true, the space stays in use until `reclaim`. */
  putsOffDeletion: (file: AppendFile<unknown>, volume: Volume) => boolean = () => false;
  readonly #mounts = new Map<string, string>();

  /** Puts the files under `prefix` on the disk of the directory `root`. It matters only with limits. */
  mount(prefix: string, root: string = prefix): void {
    if (this.#mounts.has(prefix)) return;
    this.#mounts.set(prefix, root);
    this.volumes?.mount(prefix, root);
  }

  /** Applies limits from now on. The existing files take space, and are not in the page cache. */
  limit(volumes: Volumes): void {
    this.volumes = volumes;
    for (const [prefix, root] of this.#mounts) volumes.mount(prefix, root);
    for (const file of this.#files.values()) {
      file.volume = volumes.of(file.path);
      file.volume?.grow(file.bytes);
    }
  }

  /** Opens or creates a file. A path refers to the same file in every incarnation. */
  appendFile<T>(path: string): AppendFile<T> {
    let file = this.#files.get(path);
    if (file === undefined) {
      file = new AppendFile<unknown>(path, this);
      file.volume = this.volumes?.of(path) ?? null;
      this.#files.set(path, file);
      this.#index(path);
    }
    return file as AppendFile<T>;
  }

  /** Opens or creates a small file that is replaced as a whole. */
  cell<T>(path: string): Cell<T> {
    let cell = this.#cells.get(path);
    if (cell === undefined) {
      cell = new Cell<unknown>(path, this);
      this.#cells.set(path, cell);
      this.#index(path);
    }
    return cell as Cell<T>;
  }

  exists(path: string): boolean {
    return this.#files.has(path) || this.#cells.has(path);
  }

  /**
   * Lists the paths under a directory, which must end in a slash, or all paths for "". The result
   * is sorted for determinism.
   */
  list(directory: string): string[] {
    if (directory === "") return [...this.#files.keys(), ...this.#cells.keys()].sort();
    const paths = this.#directories.get(directory);
    return paths === undefined ? [] : [...paths].sort();
  }

  #index(path: string): void {
    for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1)) {
      const directory = path.slice(0, end + 1);
      const paths = this.#directories.get(directory);
      if (paths === undefined) this.#directories.set(directory, new Set([path]));
      else paths.add(path);
    }
  }

  /** Deletes a file as a process does, so that a crash point can come first. */
  delete(path: string): void {
    if (this.exists(path)) this.step("delete");
    this.remove(path);
  }

  /** Removes a file without counting toward a crash point. */
  remove(path: string): void {
    const file = this.volumes === null ? undefined : this.#files.get(path);
    if (file?.volume) {
      const { volume, bytes } = file;
      file.volume = null;
      if (this.putsOffDeletion(file, volume)) volume.putOff(bytes);
      else volume.grow(-bytes);
    }
    this.#unlink(path);
  }

  #unlink(path: string): void {
    this.#files.delete(path);
    this.#cells.delete(path);
    for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1)) {
      const directory = path.slice(0, end + 1);
      const paths = this.#directories.get(directory);
      if (paths?.delete(path) && paths.size === 0) this.#directories.delete(directory);
    }
  }

  /** Atomically and durably renames an append file, replacing any file at `to`. Throws DiskError. */
  rename(from: string, to: string): void {
    const file = this.#files.get(from);
    if (file === undefined) throw new RangeError(`no file ${from}`);
    this.checkWritable(to, 0);
    this.#unlink(from);
    this.remove(to);
    file.path = to;
    this.#files.set(to, file);
    this.#index(to);
  }

  /** Deletes everything, as if the disk were replaced. */
  wipe(): void {
    for (const volume of this.volumes?.all ?? []) volume.clear();
    this.#files.clear();
    this.#cells.clear();
    this.#directories.clear();
    this.onDamaged(null);
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const file of this.#files.values()) bytes += file.bytes;
    return bytes;
  }

  #reject(reason: "io" | "full", path: string): never {
    this.onRejected();
    throw new DiskError(reason, path);
  }

  checkWritable(path: string, bytes: number): void {
    if (this.tripwire !== null) this.step("write");
    if (this.failing) this.#reject("io", path);
    if (this.failingPrefixes.length > 0) {
      for (const prefix of this.failingPrefixes) {
        if (path.startsWith(prefix)) this.#reject("io", path);
      }
    }
    if (this.full) this.#reject("full", path);
    if (this.volumes?.of(path)?.admits(bytes) === false) this.#reject("full", path);
  }

  /** Counts a step toward the crash point, and throws CrashPoint when it is reached. */
  step(step: DiskStep): void {
    const { tripwire } = this;
    if (tripwire?.step !== step || --tripwire.left > 0) return;
    this.tripwire = null;
    throw new CrashPoint(tripwire.strike);
  }

  /**
   * Corrupts one random entry among the files under `prefix`. Returns that file's path, or null if
   * there are no entries.
   */
  rot(random: RandomStream, prefix: string): string | null {
    const candidates: AppendFile<unknown>[] = [];
    let entries = 0;
    for (const path of [...this.#files.keys()].sort()) {
      const file = this.#files.get(path) as AppendFile<unknown>;
      if (!path.startsWith(prefix) || file.length === 0) continue;
      candidates.push(file);
      entries += file.length;
    }
    if (entries === 0) return null;
    let index = random.below(entries);
    for (const file of candidates) {
      if (index < file.length) {
        file.damage(index);
        this.onDamaged(file.path);
        return file.path;
      }
      index -= file.length;
    }
    return null;
  }

  /** How long a sync issued at `now` takes. */
  syncDelay(now: Micros): Micros {
    return this.syncLatency + this.addedSyncDelay(now);
  }

  /** The part of that which is due to faults. A checkpoint is a small file, as opposed to a log. */
  addedSyncDelay(now: Micros, isCheckpoint = false): Micros {
    const stall = this.stalledUntil > now ? this.stalledUntil - now : 0;
    const added = stall + this.extraSyncLatency;
    if (added > 0) this.onSlowSync?.(added, isCheckpoint);
    return added;
  }

  /** True if some file has entries that a power failure could lose. */
  hasUnsyncedData(): boolean {
    for (const file of this.#files.values()) if (file.durableLength < file.length) return true;
    return false;
  }

  /** Returns null unless the files belong to an external process. */
  readExternal(_path: string): ExternalFile | null {
    return null;
  }

  /** Flushes the page cache, as the operating system does periodically. */
  writeBack(): void {
    for (const file of this.#files.values()) file.markDurable(file.length, true);
    for (const cell of this.#cells.values()) cell.writeBack();
  }

  losePower(random: RandomStream): PowerLoss[] {
    const losses: PowerLoss[] = [];
    this.volumes?.losePower();
    const tearPerMille = this.tearing ? this.tearPerMille : 0;
    for (const path of [...this.#files.keys()].sort()) {
      const file = this.#files.get(path) as AppendFile<unknown>;
      const loss = file.losePower(random, tearPerMille, this.unsynced);
      if (loss !== null) losses.push(loss);
    }
    for (const cell of this.#cells.values()) {
      const loss = cell.losePower(this.unsynced);
      if (loss !== null) losses.push(loss);
    }
    return losses;
  }
}
