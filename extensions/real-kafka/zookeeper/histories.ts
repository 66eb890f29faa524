/** All sequences of transactions that real servers have stored, as a tree. Equal prefixes are shared. */
import type { HistoryPoint } from "../../../src/model/zookeeper/steps.ts";
import type { Txn } from "../../../src/model/zookeeper/txn.ts";
import { eachZnodeWrite } from "../../../src/observe/state/znodes.ts";
import { finish, mix, mixLong } from "../../../src/sim/index.ts";
import { listOf } from "../../../src/util/maps.ts";
import {
  decodeTxn,
  isSameFailure,
  type LoggedTxn,
  lacksClosedPaths,
} from "../decode/zookeeper-log.ts";

/** A transaction with all that precede it. */
export interface Entry {
  readonly zxid: number;
  /** Its position, from 1. */
  readonly index: number;
  readonly prefixHash: number;
  readonly txn: Txn;
  readonly previous: Entry | null;
  readonly logged: LoggedTxn;
}

/** Returns the entries up to `last` whose position is above `index`, oldest first. */
export function entriesAfter(index: number, last: Entry | null): Entry[] {
  const entries: Entry[] = [];
  for (let entry = last; entry !== null && entry.index > index; entry = entry.previous)
    entries.push(entry);
  return entries.reverse();
}

export function prefixUpTo(zxid: number, last: Entry | null): Entry | null {
  let entry = last;
  while (entry !== null && entry.zxid > zxid) entry = entry.previous;
  return entry;
}

export function commonPrefix(first: Entry | null, second: Entry | null): Entry | null {
  let [a, b] = [first, second];
  while (a !== b && a !== null && b !== null) {
    if (a.index > b.index) a = a.previous;
    else b = b.previous;
  }
  return a === b ? a : null;
}

export function isCopyOf({ logged }: Entry, txn: LoggedTxn): boolean {
  return (
    logged.zxid === txn.zxid && (logged.checksum === txn.checksum || isSameFailure(logged, txn))
  );
}

export class Histories {
  readonly #byZxid = new Map<number, Entry[]>();

  /** Returns the entry as it was first logged, or null if no server has logged it. */
  original(zxid: number): Entry | null {
    return this.#byZxid.get(zxid)?.[0] ?? null;
  }

  /** Returns a transaction as a server has logged it after `point`, or null if none has. */
  continuing(point: HistoryPoint, zxid: number): Entry | null {
    const continues = (entry: Entry): boolean =>
      prefixUpTo(point.zxid, entry)?.prefixHash === point.prefixHash;
    return this.#byZxid.get(zxid)?.find(continues) ?? null;
  }

  extend(previous: Entry | null, logged: LoggedTxn): Entry {
    const { zxid, checksum } = logged;
    const copies = listOf(this.#byZxid, zxid);
    const known = copies.find((entry) => entry.previous === previous && isCopyOf(entry, logged));
    if (known !== undefined) return known;
    const txn = decodeTxn(logged);
    const entry: Entry = {
      zxid,
      index: (previous?.index ?? 0) + 1,
      prefixHash: finish(mix(mixLong(previous?.prefixHash ?? 0, zxid), checksum)),
      txn:
        txn.type === "closeSession" && lacksClosedPaths(logged)
          ? { ...txn, paths: ephemeralsOf(txn.session, previous) }
          : txn,
      previous,
      logged,
    };
    copies.push(entry);
    return entry;
  }
}

/** What such a server really deletes shows in the digest of its tree, and in its clients' reads. */
function ephemeralsOf(session: number, last: Entry | null): string[] {
  const paths = new Set<string>();
  for (const { txn } of entriesAfter(0, last)) {
    eachZnodeWrite(txn, (write) => {
      if (write.op === "delete") paths.delete(write.path);
      else if (write.ephemeralOwner === session) paths.add(write.path);
    });
  }
  return [...paths];
}
