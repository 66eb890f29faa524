/**
 * A server's whole state at one zxid, as written to disk or sent in a SNAP.
 *
 * Real snapshots are fuzzy and become exact by replaying the log [ZFS-1]. Here they are taken
 * atomically, which looks the same to a client.
 */
import type { Stat } from "./client-api.ts";
import type { Zxid } from "./txn.ts";

export interface SnapshotNode {
  readonly path: string;
  readonly data: string;
  readonly stat: Stat;
  /** The number of children ever created, used for sequential names [ZOP-2]. */
  readonly created: number;
}

export interface Snapshot {
  /** Last transaction it contains. */
  readonly zxid: Zxid;
  /** Position of that transaction in the total order. */
  readonly index: number;
  /** Running hash of all transactions up to it. */
  readonly prefixHash: number;
  /** `zxid`, or the start of the epoch that this server led if that is later [ZAB-13]. */
  readonly processedZxid: Zxid;
  /** Parents before children. */
  readonly nodes: readonly SnapshotNode[];
  readonly sessions: readonly { readonly session: number; readonly timeoutMs: number }[];
  readonly bytes: number;
}
