/** How a follower applies its leader's commits [ZAB-31]. */
import type { TxnResult } from "./data-tree.ts";
import type { Database } from "./database.ts";
import type { Zxid } from "./txn.ts";
import type { TxnRecord } from "./txn-record.ts";
import type { Watches } from "./watches.ts";

/** What committing needs from the server. */
export interface CommittingPeer {
  readonly database: Database;
  readonly clients: {
    readonly watches: Watches;
    applied(record: TxnRecord, result: TxnResult): void;
  };
  readonly decisions: { isRepeatedCommit(zxid: Zxid, lastApplied: Zxid): boolean };
  halt(): void;
}

/** Applies the commits of one leader. */
export type Commit = (zxid: Zxid) => void;

/** Commits in log order. The real server exits if a commit is not for the next pending transaction. */
export function commitInOrder(peer: CommittingPeer): Commit {
  const { database, clients, decisions } = peer;
  return (zxid) => {
    const next = database.nextToCommit;
    if (next === null || next.record.zxid !== zxid) {
      if (!decisions.isRepeatedCommit(zxid, database.lastAppliedZxid)) peer.halt();
      return;
    }
    const result = database.commitNext(clients.watches);
    clients.applied(next.record, result);
  };
}
