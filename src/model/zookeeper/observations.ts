/**
 * Observations emitted by ZooKeeper servers and clients. Types only.
 *
 * A zxid is a single number, epoch * 2^32 + counter, which is exact below 2^53. `formatZxid` prints
 * it as ZooKeeper does. `prefixHash` is the running hash of a server's transaction log up to that
 * zxid.
 */
import type { Txn } from "./txn.ts";

/** Any observation about ZooKeeper's servers and clients. */
export type ZooKeeperObservation =
  /** A ZooKeeper server started an election, or took the role of leader or follower. */
  | {
      readonly kind: "ZkStateChanged";
      readonly server: number;
      /** The state after the change. `LOOKING` means that the server is in an election. */
      readonly state: "LOOKING" | "FOLLOWING" | "LEADING";
    }
  /** A leader finished discovery and now owns `epoch` [ZAB-13]. */
  | {
      readonly kind: "ZkEpochEstablished";
      readonly server: number;
      /** The new epoch. */
      readonly epoch: number;
      /**
       * The zxid of the last transaction that the leader has applied, which is from an earlier epoch.
       */
      readonly lastZxid: number;
      /** The hash of the leader's history through its last logged transaction. */
      readonly prefixHash: number;
    }
  /** A leader has a quorum of NEWLEADER acknowledgments and starts serving [ZAB-23]. */
  | {
      readonly kind: "ZkLeaderServing";
      readonly server: number;
      /** The leader's epoch. */
      readonly epoch: number;
      /** The leader's last processed zxid after it has begun the epoch. */
      readonly lastZxid: number;
      /** The hash of the leader's history through its last logged transaction. */
      readonly prefixHash: number;
    }
  /** A transaction was appended to a server's log (not yet synced). */
  | {
      readonly kind: "ZkLogged";
      readonly server: number;
      /** The transaction's zxid. */
      readonly zxid: number;
      /** The hash of the server's history through this transaction. */
      readonly prefixHash: number;
    }
  /** A server loaded this log from disk at startup. */
  | {
      readonly kind: "ZkLogLoaded";
      readonly server: number;
      /** The zxid of the last transaction that survived on disk, whether or not it was committed. */
      readonly lastZxid: number;
      /** The hash of the server's history through `lastZxid`. */
      readonly prefixHash: number;
    }
  /** A server could not load its data at startup, and exits. */
  | {
      readonly kind: "ZkLoadFailed";
      readonly server: number;
      /** A description of the error. */
      readonly reason: string;
      /** Set if a transaction log has no header (ZOOKEEPER-2332). */
      readonly emptyLog?: true;
      /** Set if an unsynced log has part of a header, or is empty and not the last (ZOOKEEPER-1621). */
      readonly lostHeader?: true;
    }
  /**
   * A server's files lack the transactions after `from`, up to `upTo`.
   */
  | {
      readonly kind: "ZkTransactionsMissing";
      readonly server: number;
      /**
       * The operation that left the files incomplete. `snapshot` means that the server went down while it
       * overwrote the leader's snapshot. `truncation`, `sync` and `roll` mean that it went down during that
       * operation on its log. `creation` means that it deleted an open log, which starts at `upTo`, after an
       * attempt to create that log had failed. `diff` means that it copied a gap from its leader's log files.
       */
      readonly interrupted: "snapshot" | "truncation" | "sync" | "roll" | "creation" | "diff";
      /** The zxid of the last transaction before the missing ones. */
      readonly from: number;
      /** The zxid up to which transactions are missing. */
      readonly upTo: number;
      /** True if it has later transactions, so that no leader can tell what it lacks. */
      readonly isGap: boolean;
    }
  /** A server committed and applied a transaction. */
  | {
      readonly kind: "ZkApplied";
      readonly server: number;
      /** The transaction's zxid. */
      readonly zxid: number;
      /**
       * The transaction. Its `type`, such as `create` or `closeSession`, determines its other fields.
       */
      readonly txn: Txn;
      /** The 1-based position in this server's history. */
      readonly index: number;
      /** The hash of the server's history through this transaction. */
      readonly prefixHash: number;
      /** A digest of all znodes. Absent if the tree already contains later transactions. */
      readonly treeDigest?: number;
    }
  /** A ZooKeeper server truncated its transaction log to the zxid `to`. */
  | {
      readonly kind: "ZkTruncated";
      readonly server: number;
      /** The zxid of the last transaction that remains. */
      readonly to: number;
      /** The hash of the server's history through `to`. */
      readonly prefixHash: number;
    }
  /**
   * After a truncation, the server loaded a snapshot that goes beyond its log. Its tree contains
   * the transactions after `from` up to `upTo`, committed or not (known weakness) [ZAB-24].
   */
  | {
      readonly kind: "ZkUncommittedKept";
      readonly server: number;
      /** The zxid to which the log was truncated. */
      readonly from: number;
      /** The zxid of the last transaction that the snapshot contains. */
      readonly upTo: number;
    }
  /**
   * The server installed a snapshot from the leader or loaded one at startup. A leader's snapshot
   * counts as committed only after `ZkLeaderServing`. For a disk load, this covers the part of the
   * log known to be committed; `ZkApplied` reports the rest once a leader adopts it, so indexes
   * have no gaps.
   */
  | {
      readonly kind: "ZkSnapshotInstalled";
      readonly server: number;
      /** The zxid of the last transaction that is covered. */
      readonly zxid: number;
      /** The 1-based position of that transaction in the history. */
      readonly index: number;
      /** The hash of the history through that transaction. */
      readonly prefixHash: number;
      /** Whether the state came from the leader or from the server's own disk. */
      readonly source: "leader" | "disk";
    }
  /** The leader decided to expire a session. `sinceTouchMs` is the time since the last touch it saw. */
  | {
      readonly kind: "ZkSessionExpiring";
      readonly server: number;
      /** The ID of the session. */
      readonly session: number;
      /** The session's negotiated timeout, in milliseconds. */
      readonly timeoutMs: number;
      /** The milliseconds since the leader last learned of activity in the session. */
      readonly sinceTouchMs: number;
    }
  // --- clients ------------------------------------------------------------------------------------
  /** The state of a ZooKeeper client's session changed. */
  | {
      readonly kind: "ZkClientState";
      /** The ID of the client's session, or 0 if it has none yet. */
      readonly session: number;
      /** The state after the change. */
      readonly state: "connecting" | "connected" | "disconnected" | "expired" | "closed";
    }
  /** A client received a response that reflects `zxid`. Used to check monotonic reads per session. */
  | {
      readonly kind: "ZkClientAnswer";
      /** The ID of the client's session. */
      readonly session: number;
      /** The zxid in the response's header. Responses to pings are not reported. */
      readonly zxid: number;
    };
