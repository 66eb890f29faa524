/** Computes the contents that znodes revert to when the ensemble loses transactions [C-1g]. */
import type { Txn } from "../../model/zookeeper/txn.ts";
import { eachZnodeWrite } from "./znodes.ts";

export interface Znode {
  readonly data: string;
  readonly version: number;
  /** The owning session, or 0 for a persistent znode. */
  readonly ephemeralOwner: number;
}

export interface RestoredZnode {
  readonly path: string;
  /** Null if the znode no longer exists. */
  readonly znode: Znode | null;
}

/** Returns each znode written by `lost`, with its contents after `kept`, in order of last write. */
export function restoredZnodes(kept: readonly Txn[], lost: readonly Txn[]): RestoredZnode[] {
  const znodes = new Map<string, Znode | null>();
  for (const txn of lost) {
    eachZnodeWrite(txn, ({ path }) => znodes.set(path, null));
  }
  for (const txn of kept) {
    eachZnodeWrite(txn, (write) => {
      const { path } = write;
      const before = znodes.get(path);
      if (before === undefined) return;
      znodes.delete(path);
      if (write.op === "delete") {
        znodes.set(path, null);
        return;
      }
      const { data, version } = write;
      const ephemeralOwner = write.op === "create" ? write.ephemeralOwner : before?.ephemeralOwner;
      znodes.set(path, { data, version, ephemeralOwner: ephemeralOwner ?? 0 });
    });
  }
  return [...znodes].map(([path, znode]) => ({ path, znode }));
}
