/** Reads the transaction logs and snapshots of a real ZooKeeper server, as it would at startup. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { FILE_HEADER, type LoggedTxn, readTxnLog } from "../decode/zookeeper-log.ts";

/** A complete snapshot ends with the string "/". */
const END_OF_SNAPSHOT = "\0\0\0\x01/";

interface Contents {
  /** The zxid of the newest complete snapshot, or 0. */
  readonly snapshot: number;
  /** The transactions that would be replayed. */
  readonly txns: readonly LoggedTxn[];
  /** The logged zxids that would be skipped, because the replay starts at a log without transactions. */
  readonly skipped: readonly number[];
}

export class DataFolder {
  readonly #path: string;
  /** By file name, because the host reuses inodes. */
  readonly #syncedLengths = new Map<string, number>();
  /** By file name. */
  readonly #logs = new Map<
    string,
    { readonly bytes: Buffer; readonly txns: readonly LoggedTxn[] }
  >();

  /** `dataDir` is the server's setting. */
  constructor(dataDir: string) {
    this.#path = join(dataDir, "version-2");
  }

  get currentEpoch(): number {
    return Number(readFileSync(join(this.#path, "currentEpoch"), "utf8"));
  }

  get hasEmptyLog(): boolean {
    return this.#logNames().some((name) => this.#size(name) === 0);
  }

  /** True if an unsynced log lacks its header, and is not the empty last one that 3.9.3 deletes. */
  get hasLostHeader(): boolean {
    const names = this.#logNames();
    return names.some((name) => {
      const size = this.#size(name);
      const isRepairable = size === 0 && name === names.at(-1);
      return size < FILE_HEADER && !isRepairable && !this.#syncedLengths.has(name);
    });
  }

  synced(inode: number, length: number): void {
    const name = this.#names().find((file) => statSync(join(this.#path, file)).ino === inode);
    if (name !== undefined) this.#syncedLengths.set(name.replace(/\.tmp$/, ""), length);
  }

  /** True if a snapshot with a zxid in [from, to) was synced once, and is incomplete now. */
  hasOverwrittenSnapshot(from: number, to: number): boolean {
    return this.#syncedSnapshots(from, to).some((zxid) => !this.#isComplete(zxid));
  }

  /** True if the logs go from one zxid straight to the other, and a leader's snapshot lies between. */
  jumpsOverSnapshot(from: number, to: number): boolean {
    const logged = this.#logNames().flatMap((name) => this.#log(name).map(({ zxid }) => zxid));
    return (
      logged[logged.indexOf(to) - 1] === from && this.#syncedSnapshots(from + 1, to).length > 0
    );
  }

  /** ZooKeeper syncs only the snapshots that it gets from a leader. */
  #syncedSnapshots(from: number, to: number): number[] {
    return zxidsIn(this.#names(), "snapshot.").filter(
      (zxid) => from <= zxid && zxid < to && this.#syncedLengths.has(fileName("snapshot", zxid)),
    );
  }

  startsUnsyncedLog(zxid: number): boolean {
    const name = fileName("log", zxid);
    return this.#names().includes(name) && !this.#syncedLengths.has(name);
  }

  /** The logged transactions that no completed sync has covered. */
  unsyncedZxids(): number[] {
    return this.#logNames().flatMap((name) => {
      const length = this.#syncedLengths.get(name) ?? 0;
      return this.#log(name).flatMap(({ zxid, end }) => (end > length ? zxid : []));
    });
  }

  read(): Contents {
    const names = this.#names();
    for (const name of this.#syncedLengths.keys()) {
      if (!names.includes(name) && !names.includes(`${name}.tmp`)) this.#syncedLengths.delete(name);
    }
    const snapshot = zxidsIn(names, "snapshot.").findLast((zxid) => this.#isComplete(zxid)) ?? 0;
    const starts = zxidsIn(names, "log.");
    const first = Math.max(
      0,
      starts.findLastIndex((zxid) => zxid <= snapshot),
    );
    const readLog = (zxid: number): readonly LoggedTxn[] => this.#log(fileName("log", zxid));
    const logs = starts.slice(first).map(readLog);
    const txns = logs.flat();
    const start = txns.findIndex(({ zxid }) => zxid > snapshot);
    const earlier = logs[0]?.length === 0 ? starts.slice(0, first).flatMap(readLog) : [];
    return {
      snapshot,
      txns: start < 0 ? [] : txns.slice(start),
      skipped: earlier.map(({ zxid }) => zxid).filter((zxid) => zxid > snapshot),
    };
  }

  #log(name: string): readonly LoggedTxn[] {
    const bytes = readFileSync(join(this.#path, name));
    const known = this.#logs.get(name);
    const kept = known?.bytes.equals(bytes.subarray(0, known.bytes.length)) ? known.txns : [];
    const txns = [...kept, ...readTxnLog(bytes, kept.at(-1)?.end)];
    this.#logs.set(name, { bytes, txns });
    return txns;
  }

  #isComplete(snapshot: number): boolean {
    const path = join(this.#path, fileName("snapshot", snapshot));
    return readFileSync(path, "latin1").endsWith(END_OF_SNAPSHOT);
  }

  #size(name: string): number {
    return statSync(join(this.#path, name)).size;
  }

  #logNames(): string[] {
    return zxidsIn(this.#names(), "log.").map((zxid) => fileName("log", zxid));
  }

  #names(): string[] {
    return existsSync(this.#path) ? readdirSync(this.#path) : [];
  }
}

function fileName(kind: "log" | "snapshot", zxid: number): string {
  return `${kind}.${zxid.toString(16)}`;
}

/** The zxids in file names such as `log.100000001`, in ascending order. */
function zxidsIn(names: readonly string[], prefix: string): number[] {
  return names
    .filter((name) => name.startsWith(prefix) && !name.endsWith(".tmp"))
    .map((name) => Number.parseInt(name.slice(prefix.length), 16))
    .sort((a, b) => a - b);
}
