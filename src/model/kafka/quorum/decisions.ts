/** The decision points of KRaft voters and observers. Variants override them. */
import type { MetadataSnapshot } from "../../protocol/metadata-records.ts";
import type { QuorumRole } from "./observations.ts";
import type { QuorumVote } from "./transitions.ts";
import { grantsPreVote, grantsVote, pauseAfterLoss } from "./voting.ts";

export const QUORUM = {
  // --- elections ----------------------------------------------------------------------------------

  grantsVote,
  grantsPreVote,

  /** The election state that a node starts with [KRA-2]. */
  voteAtStart: (stored: QuorumVote | null): QuorumVote | null => stored,

  /** What a node takes from a stored snapshot [KRA-25]. */
  snapshotToLoad: (stored: MetadataSnapshot): MetadataSnapshot => stored,

  /** True if a restarted leader resigns its epoch [KRA-6]. */
  resignsAtStart: (): boolean => true,

  /**
   * True if a follower keeps its vote, so that a losing candidate becomes a candidate again after a
   * restart.
   */
  followerKeepsVote: (): boolean => false,

  /**
   * True if the leader resends BeginQuorumEpoch to a voter, given whether that voter fetched
   * recently [KRA-15].
   */
  announcesTo: (_isFetching: boolean): boolean => true,

  /** True if a node runs a pre-vote first (KIP-996). */
  usesPreVote: (_voters: number): boolean => false,

  /** True if a resigned leader becomes a candidate after its timeout, instead of unattached. */
  standsAfterResigning: (isVoter: boolean): boolean => isVoter,

  /**
   * A candidate's backoff in milliseconds after its `attempt`-th consecutive lost election [KRA-7].
   * If null, it waits for the election timeout.
   */
  pauseAfterLoss,

  /** How long a follower waits for the next response after it has heard from its leader [KRA-22]. */
  silenceLimitMs: (fetchTimeoutMs: number): number => fetchTimeoutMs,

  /** True if a node that has no leader may stand for election. */
  mayStand: (isVoter: boolean, _isController: boolean): boolean => isVoter,

  /** True if a leader needs fetches from a majority to remain leader [KRA-16]. */
  needsMajority: (voters: number): boolean => voters > 1,

  /**
   * True if a node's controller becomes active. `isInformed` means it has replayed all earlier
   * commits [QCT-10].
   */
  mayBecomeActive: (role: QuorumRole, isInformed: boolean): boolean =>
    role === "leader" && isInformed,

  // --- replication --------------------------------------------------------------------------------

  /**
   * True if parked fetches complete when the high watermark advances. If not, followers learn it up
   * to 500 ms later (known weakness) [MET-2].
   */
  tellsCommitted: (): boolean => false,

  /**
   * A fetch returns the batches that start below this offset. The model's batches are too small to reach
   * Kafka's limit on the size of a response [KRA-18].
   */
  endOfFetch: (_fetchOffset: number, logEnd: number): number => logEnd,

  /** True if an observer tries any voter after its fetch timeout expires [KRA-22]. */
  observerTriesOtherVoters: (): boolean => true,

  /** True if the leader counts itself toward the commit majority [KRA-28]. */
  countsItself: (isVoter: boolean): boolean => isVoter,

  /** Nothing commits until a record after this offset does [KRA-19]. */
  commitsBehind: (epochStart: number): number => epochStart,

  /** The leader's next high watermark, given what a majority has newly reached. Null keeps it [KRA-19]. */
  nextHighWatermark: (
    ofMajority: number | null,
    _leader: { readonly ends: ReadonlyMap<number, number>; readonly epochStart: number },
    _highWatermark: number,
    _logEnd: number,
  ): number | null => ofMajority,

  /** True if a controller flushes what it has fetched before it fetches on [KRA-3]. */
  flushesFetched: (_isVoter: boolean): boolean => true,

  /** The high watermark that a follower or observer adopts [KRA-20]. */
  committedOf: (ofLeader: number, _logEnd: number, _isController: boolean): number => ofLeader,

  /**
   * True if a follower may truncate to `to`. It never truncates records that it knows are committed
   * [KRA-21].
   */
  mayTruncate: (to: number, committed: number): boolean => to >= committed,
};

export type QuorumDecisions = typeof QUORUM;
