/**
 * The transaction log on disk, with group commit [ZFS-1].
 *
 * One fsync is in flight at a time, and entries appended meanwhile go into the next. Entries are
 * always contiguous, because a SNAP empties the log. As in ZooKeeper, a torn last entry is dropped
 * at startup.
 */
import { type AppendFile, DiskError, type ProcessContext } from "../../sim/index.ts";
import type { Zxid } from "./txn.ts";
import type { TxnRecord } from "./txn-record.ts";

export interface LogEntry {
  readonly record: TxnRecord;
  /** Position in the total order, from 1. */
  readonly index: number;
  readonly prefixHash: number;
}

interface Waiter {
  readonly length: number;
  readonly done: () => void;
}

export class TxnLog {
  readonly #context: ProcessContext;
  readonly #file: AppendFile<LogEntry>;
  /** Called when an fsync completes. */
  onSynced: (() => void) | null = null;
  #syncing = false;
  /** Incremented on truncation, so that an earlier fsync does not cover entries appended later. */
  #generation = 0;
  #waiters: Waiter[] = [];

  constructor(context: ProcessContext) {
    this.#context = context;
    this.#file = context.disk.appendFile<LogEntry>("zookeeper/log");
  }

  /**
   * Drops a torn tail. Returns false if an earlier entry is corrupt, in which case the server must
   * not start.
   */
  recover(): boolean {
    const file = this.#file;
    for (let i = 0; i < file.length; i++) {
      if (file.intact(i)) continue;
      if (i < file.length - 1) return false;
      file.truncate(i);
    }
    return true;
  }

  get length(): number {
    return this.#file.length;
  }

  get(position: number): LogEntry {
    return this.#file.get(position);
  }

  get last(): LogEntry | null {
    return this.#file.length === 0 ? null : this.#file.get(this.#file.length - 1);
  }

  /** The last zxid covered by a completed fsync, or 0. */
  get syncedZxid(): Zxid {
    const length = this.#file.claimedLength;
    return length === 0 ? 0 : this.#file.get(length - 1).record.zxid;
  }

  get durable(): boolean {
    return this.#file.claimedLength >= this.#file.length;
  }

  /** Throws DiskError. */
  append(entry: LogEntry): void {
    this.#file.append(entry, entry.record.bytes);
  }

  /** Position of the first entry whose zxid is greater than `zxid`; `length` if there is none. */
  positionAfter(zxid: Zxid): number {
    let low = 0;
    let high = this.#file.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#file.get(middle).record.zxid <= zxid) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Durably drops the entries from `position` on. */
  truncate(position: number): void {
    this.#file.truncate(position);
    this.#generation++;
    this.#syncing = false;
  }

  /** Starts an fsync unless one is in flight or everything is durable. */
  sync(): void {
    if (this.#syncing || this.durable) return;
    this.#syncing = true;
    const generation = this.#generation;
    this.#context.sync(this.#file as AppendFile<unknown>, () => {
      if (generation === this.#generation) this.#synced();
    });
  }

  #synced(): void {
    this.#syncing = false;
    this.sync();
    if (this.#waiters.length > 0) {
      const waiters = this.#waiters;
      const reached = this.#file.claimedLength;
      this.#waiters = waiters.filter((waiter) => waiter.length > reached);
      for (const waiter of waiters) if (waiter.length <= reached) this.#notify(waiter);
    }
    this.onSynced?.();
  }

  /** The callback may write to disk too, and the server exits if that fails. */
  #notify({ done }: Waiter): void {
    try {
      done();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#context.exit();
    }
  }

  /** Calls `done` once all current entries are durable, or immediately if they already are. */
  whenDurable(done: () => void): void {
    if (this.durable) {
      done();
      return;
    }
    this.#waiters.push({ length: this.#file.length, done });
    this.sync();
  }

  /** Removes the callbacks of a role that has ended. */
  detach(): void {
    this.onSynced = null;
    this.#waiters = [];
  }
}
