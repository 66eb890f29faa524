/** What a server of ZooKeeper decides. */
import type { Replaced } from "../decisions.ts";
import { commitInOrder } from "./committing.ts";
import { betterVote } from "./election-messages.ts";
import { makeZxid, type Zxid } from "./txn.ts";

export function isQuorum(count: number, ensembleSize: number): boolean {
  return 2 * count > ensembleSize;
}

/** How far the history of a server goes. */
interface History {
  readonly epoch: number;
  readonly zxid: Zxid;
}

export const ZOOKEEPER = {
  // --- election and discovery ---------------------------------------------------------------------

  betterVote,

  /** Whether a follower has more than the one that was elected, who must do without it then [ZAB-12]. */
  isAhead: (follower: History, leader: History): boolean =>
    follower.epoch > leader.epoch ||
    (follower.epoch === leader.epoch && follower.zxid > leader.zxid),

  /** The epoch of a new leader, given the highest that a quorum has accepted [ZAB-10]. */
  newEpoch: (highestAccepted: number): number => highestAccepted + 1,

  /** The zxid that the proposals of a new leader follow, whose history ends with `_last` [ZAB-30]. */
  zxidBeforeEpoch: (epoch: number, _last: Zxid): Zxid => makeZxid(epoch, 0),

  /** Whether a follower counts for the epoch that it is offered [ZAB-11]. */
  acknowledgesEpoch: (offered: number, accepted: number): boolean => offered > accepted,

  /** Whether a follower writes down which epoch it has accepted. */
  storesAcceptedEpoch: (): boolean => true,

  // --- synchronisation ----------------------------------------------------------------------------

  /** Up to where a leader brings a follower, of the `applied` entries of its log [ZAB-21]. */
  endOfHistory: (applied: number): number => applied,

  /** Whether a follower takes over the leader's epoch before its history [ZAB-22]. */
  adoptsEpochFirst: (): boolean => false,

  /** Whether a follower gives up what the leader does not have [ZAB-22]. */
  truncates: (): boolean => true,
  snapshotReplacesLog: (): boolean => true,
  truncationRebuildsTree: (): boolean => true,

  /** Whether the leader's history is logged before it is acknowledged [ZAB-22]. */
  logsHistoryFirst: (): boolean => true,

  /** Whether a proposal belongs to that history, which is known to be committed up to `_committed`. */
  isOfHistory: (_zxid: Zxid, _committed: Zxid): boolean => true,

  /** Whether what was committed while a follower joined is applied when it has joined [ZAB-22]. */
  appliesEarlyCommits: (): boolean => true,

  /** Whether a leader may serve that so many servers follow, itself included [ZAB-23]. */
  mayServe: isQuorum,

  // --- broadcast ----------------------------------------------------------------------------------

  /** Whether a server acknowledges what its disk has not confirmed [ZAB-31]. */
  acknowledgesUnsynced: (): boolean => false,

  /** Whether a transaction is committed that `acks` servers have logged, the leader perhaps among them. */
  isCommitted: (acks: number, ensembleSize: number, _hasLeader: boolean): boolean =>
    isQuorum(acks, ensembleSize),

  /** Whom the leader tells what is committed: who gets the proposals [ZAB-21]. */
  hearsCommits: (follower: { readonly forwarding: boolean; readonly synced: boolean }): boolean =>
    follower.forwarding,

  /** Whether a follower applies a proposal when it logs it. */
  appliesProposals: (): boolean => false,

  /** How a follower applies what is committed. */
  committing: commitInOrder,

  /** Only of a message that came twice. */
  isRepeatedCommit: (zxid: Zxid, lastApplied: Zxid): boolean => zxid <= lastApplied,

  /** Whether a leader that has heard of `heard` servers goes on, itself included [ZAB-33]. */
  mayGoOn: isQuorum,

  /** Whether a follower leaves a leader that is silent for too long [ZAB-33]. */
  leavesSilentLeader: (): boolean => true,

  // --- clients ------------------------------------------------------------------------------------

  /** Whether a client has seen more than this server, and must go elsewhere [SES-5]. */
  isBehindClient: (lastSeen: Zxid, lastProcessed: Zxid): boolean => lastSeen > lastProcessed,

  /** Whether a server waits for the leader's word on a session that it knows [SES-5]. */
  asksForKnownSession: (): boolean => true,

  /** Whether a new leader knows the sessions of its history [SES-4]. */
  inheritsSessions: (): boolean => true,

  /** Whether the leader validates a write against the writes that are not committed yet [ZOP-4]. */
  seesPendingWrites: (): boolean => true,

  sessionTimeout: (negotiatedMs: number): number => negotiatedMs,

  /** Which of a session's ephemeral znodes go with it [SES-3]. */
  endingWithSession: (ephemerals: readonly string[]): readonly string[] => ephemerals,

  /** Whether a client that sets its watch again is told that the children have changed since [WAT-5]. */
  hasMissedChildren: (changedAt: Zxid, lastSeen: Zxid): boolean => changedAt > lastSeen,
};

export type ZooKeeperDecisions = typeof ZOOKEEPER;

/** What a variant replaces of them. */
export type ReplacedInZooKeeper = Replaced<{ readonly zookeeper: ZooKeeperDecisions }>;
