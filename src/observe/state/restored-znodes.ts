/**
 * What znodes hold again when the ensemble has forgotten transactions [C-1g]: no transaction says so.
 */
import type { Txn } from "../../model/zookeeper/txn.ts";
import { eachZnodeWrite } from "./znodes.ts";

export interface Znode {
  readonly data: string;
  readonly version: number;
  /** Session, 0 for persistent. */
  readonly ephemeralOwner: number;
}

export interface RestoredZnode {
  readonly path: string;
  /** null: it does not exist any more. */
  readonly znode: Znode | null;
}

/** The znodes that `lost` had written as `kept` leaves them, in the order of their last writes. */
export function restoredZnodes(
  kept: readonly (Txn | null)[],
  lost: readonly (Txn | null)[],
): RestoredZnode[] {
  const znodes = new Map<string, Znode | null>();
  for (const txn of lost) {
    if (txn !== null) eachZnodeWrite(txn, ({ path }) => znodes.set(path, null));
  }
  for (const txn of kept) {
    if (txn === null) continue;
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
