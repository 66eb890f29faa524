/**
 * A quorum leader's state for one epoch: follower progress, queued writes and the check-quorum
 * timer.
 */
import type { MetadataBatch, VoterKey } from "../../protocol/metadata-records.ts";
import type { BrokerConfig } from "../config.ts";
import { committedEnd } from "./positions.ts";
import { WallTimer } from "./wall-timer.ts";

/** Wall-clock times for DescribeQuorum. */
interface Contact {
  readonly lastFetchTimestamp: number;
  /** When the replica was last fully caught up, or -1. */
  readonly lastCaughtUpTimestamp: number;
  /** The leader's log end offset at the replica's last fetch. */
  readonly leaderEnd: number;
}

/** The leader's state for an observer controller that may become a voter. */
export interface ObserverState {
  readonly id: number;
  end: number;
  /** The wall-clock time of its last fetch. */
  fetchedAt: number;
  /** It has caught up at least once. */
  wasCaughtUp: boolean;
}

export class LeaderState {
  /** The log end offset at election. Nothing commits until a later record does [KRA-19]. */
  readonly epochStart: number;
  /** Each voter's last valid fetch offset, or -1. The leader's entry is its log end offset. */
  readonly ends = new Map<number, number>();
  /** The offset of the uncommitted voters record, or -1. */
  openVoters = -1;
  /** Observer controllers by directory id [KRA-28]. */
  readonly observers = new Map<string, ObserverState>();
  /** By follower id. */
  readonly #contacts = new Map<number, Contact>();
  /** Batches that are accepted but not yet appended [QCT-2]. */
  readonly queue: MetadataBatch[] = [];
  /** The wall-clock time at which to append the queue, or null if it is empty. */
  drainAt: number | null = null;
  readonly #self: number;
  readonly #contactTimeout: number;
  /** The voters that have fetched since the timer was last reset [KRA-16]. */
  readonly #received = new Set<number>();
  readonly #contact: WallTimer;
  /** The time until BeginQuorumEpoch is resent [KRA-15]. */
  readonly announcement: WallTimer;

  constructor(
    self: number,
    voters: readonly number[],
    epochStart: number,
    { now, config }: { readonly now: number; readonly config: BrokerConfig },
  ) {
    this.#self = self;
    this.epochStart = epochStart;
    for (const id of voters) this.ends.set(id, -1);
    const fetchTimeout = config["controller.quorum.fetch.timeout.ms"];
    this.#contactTimeout = Math.floor(1.5 * fetchTimeout);
    this.#contact = new WallTimer(now, this.#contactTimeout);
    this.announcement = new WallTimer(now, 0);
  }

  /** Switches to a new voter set. A leader outside the set continues but does not count itself. */
  setVoters(voters: readonly VoterKey[], endOffset: number): void {
    const before = new Map(this.ends);
    this.ends.clear();
    for (const { voterId, voterDirectoryId } of voters) {
      const observed = this.observers.get(voterDirectoryId)?.end ?? -1;
      const own = voterId === this.#self ? endOffset : -1;
      this.ends.set(voterId, before.get(voterId) ?? Math.max(observed, own));
      this.observers.delete(voterDirectoryId);
    }
  }

  observed(id: number, directoryId: string, end: number, leaderEnd: number, now: number): void {
    const wasCaughtUp = this.observers.get(directoryId)?.wasCaughtUp || end >= leaderEnd;
    this.observers.set(directoryId, { id, end, fetchedAt: now, wasCaughtUp });
  }

  /**
   * A replica that reaches the leader's end offset as of its previous fetch was caught up at that
   * time.
   */
  fetchedBy(id: number, end: number, leaderEnd: number, now: number): void {
    const last = this.#contacts.get(id);
    const before = last !== undefined && end >= last.leaderEnd ? last.lastFetchTimestamp : null;
    const lastCaughtUpTimestamp =
      end >= leaderEnd ? now : (before ?? last?.lastCaughtUpTimestamp ?? -1);
    this.#contacts.set(id, { lastFetchTimestamp: now, lastCaughtUpTimestamp, leaderEnd });
  }

  /** The leader itself is always caught up. */
  contactOf(id: number, now: number): Omit<Contact, "leaderEnd"> {
    if (id === this.#self) return { lastFetchTimestamp: now, lastCaughtUpTimestamp: now };
    const { lastFetchTimestamp = -1, lastCaughtUpTimestamp = -1 } = this.#contacts.get(id) ?? {};
    return { lastFetchTimestamp, lastCaughtUpTimestamp };
  }

  /** Returns the new high watermark if it is above both `present` and `from`, otherwise null. */
  highWatermark(present: number, from = this.epochStart): number | null {
    const end = committedEnd([...this.ends.values()], from);
    return end !== null && end > present ? end : null;
  }

  /**
   * Records a voter's fetch, and resets the check-quorum timer once a majority has fetched
   * [KRA-16].
   */
  recordFetch(voter: number, now: number): void {
    if (voter === this.#self || !this.ends.has(voter)) return;
    this.#received.add(voter);
    // The leader counts itself if it is a voter.
    const others = Math.floor(this.ends.size / 2) + (this.ends.has(this.#self) ? 0 : 1);
    if (this.#received.size < others) return;
    this.#received.clear();
    this.#contact.reset(now, this.#contactTimeout);
  }

  /** The time until the leader must resign. A sole voter never does. */
  contactLeft(now: number, needsOthers = this.ends.size > 1): number {
    return needsOthers ? this.#contact.remaining(now) : Number.POSITIVE_INFINITY;
  }

  /** The other voters, most caught up first, then by id [KRA-17]. */
  successors(): number[] {
    return [...this.ends]
      .filter(([id]) => id !== this.#self)
      .sort(([a, one], [b, other]) => other - one || a - b)
      .map(([id]) => id);
  }
}
