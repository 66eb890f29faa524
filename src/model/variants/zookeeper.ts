/** Variants for ZooKeeper: atomic broadcast, epochs, sessions and watches. */
import { type Commit, type CommittingPeer, commitInOrder } from "../zookeeper/committing.ts";
import { epochOf, makeZxid } from "../zookeeper/txn.ts";
import type { VariantEntry } from "./entry.ts";

/** Delays a commit that has a successor in the log, and applies the two in reverse order. */
function commitSwapped(peer: CommittingPeer): Commit {
  const { clients, database } = peer;
  const commit = commitInOrder(peer);
  let isWaiting = false;
  return (zxid) => {
    const first = database.nextToCommit;
    if (first === null || (!isWaiting && database.uncommittedCount < 2)) {
      commit(zxid);
      return;
    }
    isWaiting = !isWaiting;
    if (isWaiting) return;
    const second = database.log.get(database.log.positionAfter(first.record.zxid));
    const [firstResult, secondResult] = database.commitSwapped(clients.watches);
    clients.applied(second.record, secondResult);
    clients.applied(first.record, firstResult);
  };
}

export const ZOOKEEPER_VARIANTS = {
  "zookeeper-commit-without-quorum": {
    description: "The ZooKeeper leader commits on its own acknowledgment alone",
    source: "[ZAB-31]",
    caughtBy: [
      "ZabQuorumAtEachPhase",
      "ZabCommittedLogDurability",
      "ZabPrefixConsistency",
      "ZabLeaderLogCompleteness",
    ],
    tier: 1,
    needs: [],
    replaces: { zookeeper: { isCommitted: (_acks, _size, hasLeader) => hasLeader } },
  },
  "zookeeper-vote-ignores-zxid": {
    description: "Votes are compared by server id only",
    source: "[FLE-1]",
    caughtBy: [
      "ZabVotesForNewestHistory",
      "ZabLeaderLogCompleteness",
      "ZabCommittedLogDurability",
      "ZnodeWritesPersist",
    ],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { betterVote: (a, b) => a.leader > b.leader, isAhead: () => false } },
  },
  "zookeeper-acknowledge-before-sync": {
    description: "Proposals and the leader's history are acknowledged before the log is synced",
    source: "ZOOKEEPER-4646",
    caughtBy: ["ZabDurableBeforeAck", "ZabCommittedLogDurability", "ZabLeaderLogCompleteness"],
    tier: 3,
    needs: ["power-off"],
    replaces: { zookeeper: { acknowledgesUnsynced: () => true } },
  },
  "zookeeper-acknowledges-unlogged-history": {
    description: "A follower acknowledges NEWLEADER and logs the leader's history afterwards",
    source: "ZOOKEEPER-3911",
    caughtBy: ["ZabCommittedLogDurability"],
    tier: 3,
    needs: ["kill"],
    replaces: { zookeeper: { logsHistoryFirst: () => false } },
  },
  "zookeeper-sync-drops-proposals": {
    description: "A proposal between the leader's history and NEWLEADER is lost",
    source: "ZOOKEEPER-4785, ZOOKEEPER-4394",
    caughtBy: ["ZabCommittedLogDurability", "ZabPrefixConsistency"],
    tier: 3,
    needs: ["kill"],
    replaces: { zookeeper: { isOfHistory: (zxid, committed) => zxid <= committed } },
  },
  "zookeeper-no-truncation": {
    description: "A follower ignores the leader's TRUNC",
    source: "ZOOKEEPER-2845",
    caughtBy: ["ZabPrefixConsistency", "ZabCommittedLogDurability"],
    tier: 2,
    needs: ["kill"],
    replaces: { zookeeper: { truncates: () => false, isRepeatedCommit: () => false } },
  },
  "zookeeper-snapshot-keeps-log": {
    description: "A follower keeps its log when it installs the leader's snapshot",
    source: "ZOOKEEPER-3104, ZOOKEEPER-1549",
    caughtBy: ["ZabPrefixConsistency"],
    tier: 3,
    needs: ["kill"],
    replaces: { zookeeper: { snapshotReplacesLog: () => false } },
  },
  "zookeeper-applies-uncommitted": {
    description: "A follower applies proposals when it logs them",
    source: "ZOOKEEPER-1549, [ZAB-31]",
    caughtBy: ["ZabPrefixConsistency", "ZabCommittedLogDurability", "ZabLeaderLogCompleteness"],
    tier: 1,
    needs: [],
    replaces: { zookeeper: { appliesProposals: () => true } },
  },
  "zookeeper-reordered-commit": {
    description: "A follower applies two pending transactions in reverse order",
    source: "[ZAB-31]",
    caughtBy: ["ZabTotalOrder"],
    tier: 1,
    needs: [],
    replaces: { zookeeper: { committing: commitSwapped } },
  },
  "zookeeper-serves-before-quorum": {
    description: "A leader starts serving before a quorum has synchronized with it",
    source: "[ZAB-23]",
    caughtBy: ["ZabCommittedLogDurability"],
    tier: 1,
    needs: [],
    replaces: { zookeeper: { mayServe: () => true } },
  },
  "zookeeper-epoch-not-raised": {
    description: "A new ZooKeeper leader keeps the epoch of its predecessor",
    source: "ZOOKEEPER-335",
    caughtBy: ["ZabSingleLeaderPerEpoch", "ZabPrefixConsistency"],
    tier: 1,
    needs: ["kill"],
    replaces: {
      zookeeper: {
        newEpoch: (highest) => Math.max(1, highest),
        zxidBeforeEpoch: (epoch, last) => (epochOf(last) === epoch ? last : makeZxid(epoch, 0)),
        acknowledgesEpoch: () => true,
      },
    },
  },
  "zookeeper-epoch-promise-forgotten": {
    description: "A follower does not persist the epoch that it has accepted",
    source: "ZOOKEEPER-1291, ZOOKEEPER-1282",
    caughtBy: ["ZabSingleLeaderPerEpoch", "ZabPrefixConsistency"],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { storesAcceptedEpoch: () => false } },
  },
  "zookeeper-watch-missed-on-reconnect": {
    description:
      "A child watch that is restored on another server does not fire for changes made in the meantime",
    source: "ZOOKEEPER-3145, ZOOKEEPER-3125",
    caughtBy: ["WatchesFireBeforeReads", "Convergence", "WatchesFireInOrder"],
    tier: 2,
    needs: ["partition"],
    replaces: { zookeeper: { hasMissedChildren: () => false } },
  },
  "zookeeper-session-goes-back": {
    description:
      "A server accepts a known session immediately, even if the client has seen a later zxid",
    source: "Hunt et al. 2010 §4.4, [SES-5]",
    caughtBy: ["ZabMonotonicReads", "SingleSystemImage"],
    tier: 2,
    needs: ["partition"],
    replaces: { zookeeper: { isBehindClient: () => false, asksForKnownSession: () => false } },
  },
  "zookeeper-sessions-forgotten": {
    description: "A new leader does not track the sessions in its history",
    source: "ZOOKEEPER-1367, [SES-4]",
    caughtBy: ["Convergence", "AbandonedSessionsEnd"],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { inheritsSessions: () => false } },
  },
  "zookeeper-ephemerals-survive": {
    description: "Closing a session leaves its ephemeral znodes",
    source: "ZOOKEEPER-3144",
    caughtBy: ["EphemeralLifetime"],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { endingWithSession: () => [] } },
  },
  "zookeeper-expires-early": {
    description: "The leader expires a session that was touched in time",
    source: "[SES-2]",
    caughtBy: ["SessionLifetime"],
    tier: 1,
    needs: [],
    replaces: { zookeeper: { sessionTimeout: (negotiatedMs) => Math.floor(negotiatedMs / 4) } },
  },
  "zookeeper-commits-missed-while-joining": {
    description:
      "A follower that is synchronizing does not receive the commits made in the meantime",
    source: "[ZAB-21]",
    caughtBy: ["Convergence"],
    tier: 2,
    needs: ["kill"],
    replaces: { zookeeper: { receivesCommits: ({ synced }) => synced } },
  },
  "zookeeper-early-commits-forgotten": {
    description: "A follower does not apply the commits that it received before UPTODATE",
    source: "[ZAB-22]",
    caughtBy: ["Convergence"],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { appliesEarlyCommits: () => false } },
  },
  "zookeeper-history-ends-early": {
    description: "The leader omits the last transaction when it synchronizes a follower",
    source: "[ZAB-21]",
    caughtBy: [
      "ZabFollowerKeepsUp",
      "ZabPrefixConsistency",
      "ZabCommittedLogDurability",
      "ZabLeaderLogCompleteness",
    ],
    tier: 1,
    needs: ["kill"],
    replaces: { zookeeper: { endOfHistory: (applied) => applied - 1 } },
  },
  "zookeeper-epoch-before-history": {
    description: "A follower stores the leader's epoch before the leader's history is on disk",
    source: "ZOOKEEPER-4643",
    caughtBy: ["ZabDurableBeforeAck"],
    tier: 3,
    needs: ["power-off"],
    replaces: { zookeeper: { adoptsEpochFirst: () => true } },
  },
  "zookeeper-tree-survives-truncation": {
    description: "A server truncates its log but keeps its in-memory znodes",
    source: "ZOOKEEPER-1549",
    caughtBy: ["ZabServersAgree", "ZnodeReadsCommitted"],
    tier: 2,
    needs: ["kill"],
    replaces: { zookeeper: { truncationRebuildsTree: () => false } },
  },
  "zookeeper-silent-leader-followed": {
    description: "A follower does not time out on a silent leader",
    source: "[ZAB-33]",
    caughtBy: ["ZabSilentLeaderLeft", "ZabServersAgree"],
    tier: 1,
    needs: ["partition"],
    replaces: { zookeeper: { leavesSilentLeader: () => false } },
  },
  "zookeeper-leader-stays-without-quorum": {
    description: "A leader that has lost its quorum keeps leading",
    source: "[ZAB-33]",
    caughtBy: ["Convergence", "ZabServersAgree", "ZnodeReadsTimely"],
    tier: 1,
    needs: ["partition"],
    replaces: { zookeeper: { keepsLeading: () => true } },
  },
  "zookeeper-accepts-moved-session": {
    description: "The leader accepts a late write from a server that its session has left",
    source: "ZOOKEEPER-417 [SES-6]",
    caughtBy: ["ZnodeWritesSerialize", "ZnodeWritesInOrder"],
    tier: 3,
    needs: ["delay-messages", "reset"],
    replaces: { zookeeper: { rejectsMovedSession: () => false } },
  },
  "zookeeper-multi-drops-deletions": {
    description: "A multi succeeds without deleting what it should",
    source: "[ZOP-4]",
    caughtBy: ["ZnodeWritesAtomic"],
    tier: 3,
    needs: [],
    replaces: {
      zookeeper: {
        partsOfMulti: (ops) =>
          ops.map((part) => (part.op === "delete" ? { ...part, op: "check" } : part)),
      },
    },
  },
  "zookeeper-accepts-old-version": {
    description: "A conditional write succeeds if the znode has at least the expected version",
    source: "[ZOP-4]",
    caughtBy: ["ZnodeVersionsHonored"],
    tier: 3,
    needs: [],
    replaces: { zookeeper: { matchesVersion: (expected, version) => expected <= version } },
  },
  "zookeeper-reuses-sequence-numbers": {
    description: "A sequential znode is named after the number of its siblings",
    source: "ZOOKEEPER-1046 [ZOP-2]",
    caughtBy: ["SequentialNamesRise"],
    tier: 3,
    needs: [],
    replaces: { zookeeper: { sequenceNumber: ({ childCount }) => childCount } },
  },
  "zookeeper-sync-stays-local": {
    description: "A server responds to a sync without asking the leader",
    source: "[ZOP-7]",
    caughtBy: ["SyncCatchesUp"],
    tier: 3,
    needs: ["clog"],
    replaces: { zookeeper: { syncsWithLeader: () => false } },
  },
  "zookeeper-ignores-pending-writes": {
    description:
      "The leader validates a write against the committed tree only, ignoring writes in flight",
    source: "[ZOP-4]",
    caughtBy: ["ZnodeWritesSerialize"],
    tier: 2,
    needs: [],
    replaces: { zookeeper: { seesPendingWrites: () => false } },
  },
  "zookeeper-snapshot-loses-sessions": {
    description: "A restarted server does not load the sessions in its snapshot",
    source: "[ZAB-2], [SES-4]",
    caughtBy: ["ZabStateRestored"],
    tier: 2,
    needs: ["kill"],
    replaces: { zookeeper: { snapshotAtStart: (newest) => ({ ...newest, sessions: [] }) } },
  },
  "zookeeper-snapshot-taken-for-exact": {
    description:
      "A restarted server does not replay the transactions that it applied while it wrote its snapshot",
    source: "[ZFS-1]",
    caughtBy: ["ZabStateRestored"],
    tier: 2,
    needs: ["kill"],
    replaces: { zookeeper: { replaysFromSnapshotStart: () => false } },
  },
  "zookeeper-leader-snapshot-unsynced": {
    description: "A follower acknowledges the leader's snapshot without syncing it",
    source: "ZOOKEEPER-2872, [ZAB-22]",
    caughtBy: ["ZabStateRestored"],
    tier: 2,
    needs: ["power-off"],
    replaces: { zookeeper: { syncsLeaderSnapshot: () => false } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
