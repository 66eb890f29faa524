/**
 * A global view of the KRaft quorum: each voter's local state, and the sequence of committed
 * records.
 *
 * A record is committed when a leader first knows that a majority has it. If a majority's disks
 * were wiped or ignored fsync, a later leader may have different records at those offsets. The lost
 * records are then dropped from the sequence.
 */
import type { QuorumRole } from "../../model/kafka/quorum/observations.ts";
import {
  endOfBatch,
  type MetadataBatch,
  type MetadataRecord,
} from "../../model/protocol/metadata-records.ts";
import { MILLISECOND, type Micros, type Observers } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";

export class VoterView {
  readonly id: number;
  /** ID of the voter's node, or -1 until its first observation. */
  node = -1;
  role: QuorumRole = "unattached";
  epoch = 0;
  /** The leader as this voter knows it, possibly itself, or -1 for none. */
  leader = -1;
  /** False while its process is down, or has not loaded its log and taken a role yet. */
  hasRole = false;
  /** Whether it can vote with its current disk. */
  hasVote = true;
  /** True if any voter set that lists it means a disk that it no longer has [KRA-27]. */
  hasNewDisk = false;
  /** Its whole log, as observed. */
  readonly log: MetadataBatch[] = [];
  /** When its process last started, or -1 if never. */
  loadedAt = -1;
  /** The batches that were missing at its last start. */
  lost: readonly MetadataBatch[] = [];

  constructor(id: number) {
    this.id = id;
  }

  get endOffset(): number {
    const last = this.log[this.log.length - 1];
    return last === undefined ? 0 : endOfBatch(last);
  }

  /** The latest voter set in its log, which applies even if it is uncommitted. Null if there is none. */
  get knownVoters(): number[] | null {
    const isSet = (record: MetadataRecord): boolean => record.type === "Voters";
    const set = this.log.findLast(({ records }) => records.some(isSet))?.records.findLast(isSet);
    return set?.type === "Voters" ? set.voters.map(({ voterId }) => voterId) : null;
  }

  /** Truncates the log and returns the removed batches. */
  cutTo(offset: number): MetadataBatch[] {
    const place = this.log.findIndex(({ baseOffset }) => baseOffset >= offset);
    return place < 0 ? [] : this.log.splice(place);
  }

  /** True if the log has this batch, and therefore all earlier ones. */
  has(batch: MetadataBatch): boolean {
    const own = this.log.find(({ baseOffset }) => baseOffset === batch.baseOffset);
    return own?.prefixHash === batch.prefixHash;
  }
}

/** The committed records that the quorum lost, and the ones that remain. */
export interface ForgottenMetadata {
  readonly kept: readonly MetadataBatch[];
  readonly lost: readonly MetadataBatch[];
  readonly at: Micros;
}

export class QuorumView {
  /** The observed controllers, by ID. */
  readonly voters = new Map<number, VoterView>();
  /** IDs in the latest committed voter set. Empty for a static quorum. */
  voterIds: readonly number[] = [];
  /** All committed batches, in order. */
  readonly committed: MetadataBatch[] = [];
  /** When a deposed leader first committed something that the current leader lacks. */
  bypassedAt: Micros | null = null;
  /** When all clocks that were set back will have caught up. Their timers stall until then [KRA-8]. */
  clocksCaughtUpAt: Micros = 0;
  readonly #committed: ((batch: MetadataBatch, at: Micros) => void)[] = [];
  readonly #forgotten: ((lost: ForgottenMetadata) => void)[] = [];

  constructor(observers: Observers) {
    observers.on("QuorumRoleChanged", (o, node) => {
      const { role, epoch, leader } = o;
      const hasVote = o.isObserver !== true;
      const voter = Object.assign(this.voter(o.controller), { node, role, epoch, leader, hasVote });
      // An observer that is still listed as a voter is listed with its previous disk.
      if (voter.knownVoters?.includes(voter.id) ?? true) voter.hasNewDisk = !hasVote;
    });
    observers.on("QuorumVotersChanged", ({ voters }) => {
      for (const id of voters) if (!this.voterIds.includes(id)) this.voter(id).hasVote = true;
      for (const voter of this.voters.values()) {
        if (!voters.includes(voter.id)) voter.hasVote = false;
      }
      this.voterIds = voters;
    });
    observers.on("QuorumClockSetBack", ({ by }, _node, at) => {
      this.clocksCaughtUpAt = Math.max(this.clocksCaughtUpAt, at + by * MILLISECOND);
    });
    /** By node: the batches of an append in progress. After a crash, some may be in the log. */
    const writing = new Map<number, MetadataBatch[]>();
    observers.onStep("MetadataBatchWritten", ({ batch }, node) => writing.get(node)?.push(batch));
    observers.on("MetadataLoaded", (o, node, at) => {
      const voter = this.voter(o.controller);
      voter.node = node;
      voter.lost = voter.cutTo(o.logEndOffset);
      const unreported = writing.get(node) ?? [];
      voter.log.push(...unreported.filter((batch) => endOfBatch(batch) <= o.logEndOffset));
      writing.set(node, []);
      voter.loadedAt = at;
      voter.hasRole = true;
    });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      observers.on(kind, (_, node) => {
        for (const voter of this.voters.values()) if (voter.node === node) voter.hasRole = false;
      });
    }
    observers.on("MetadataAppended", ({ controller, batches }, node) => {
      writing.get(node)?.splice(0);
      const voter = this.voter(controller);
      const changesVoters =
        voter.role === "leader" &&
        batches.some(({ records }) => records.some(({ type }) => type === "Voters"));
      const before = changesVoters ? voter.knownVoters : null;
      voter.log.push(...batches);
      if (before === null) return;
      // A leader adds a voter with its current disk.
      for (const id of voter.knownVoters ?? [])
        if (!before.includes(id)) this.voter(id).hasNewDisk = false;
    });
    observers.on("MetadataTruncated", ({ controller, to }) => {
      if (controller >= 0) this.voter(controller).cutTo(to);
    });
    observers.on("MetadataSnapshotFetched", (o) => {
      if (o.controller < 0) return;
      // The snapshot stands in for the leader's records up to its end offset.
      const known = this.voter(o.leader).log.filter((batch) => endOfBatch(batch) <= o.endOffset);
      this.voter(o.controller).log.splice(0, Number.POSITIVE_INFINITY, ...known);
    });
    observers.on("MetadataCommitted", ({ batches }, node, at) => {
      for (const batch of batches) {
        if (this.#isBypassed(batch, node)) this.bypassedAt ??= at;
        else this.#commit(batch, at);
      }
    });
  }

  voter(id: number): VoterView {
    return getOrCreate(this.voters, id, () => new VoterView(id));
  }

  /** The voter that believes it leads in the highest epoch, or null if there is none. */
  get leader(): VoterView | null {
    let newest: VoterView | null = null;
    for (const voter of this.voters.values()) {
      if (voter.role === "leader" && voter.epoch > (newest?.epoch ?? -1)) newest = voter;
    }
    return newest;
  }

  /** True if the controller on this node has taken a role since it started. */
  hasRoleOn(node: number): boolean {
    for (const voter of this.voters.values()) if (voter.node === node) return voter.hasRole;
    return false;
  }

  onCommitted(listener: (batch: MetadataBatch, at: Micros) => void): void {
    this.#committed.push(listener);
  }

  onForgotten(listener: (lost: ForgottenMetadata) => void): void {
    this.#forgotten.push(listener);
  }

  /** The end offset of the committed log. */
  get endOffset(): number {
    const last = this.committed[this.committed.length - 1];
    return last === undefined ? 0 : endOfBatch(last);
  }

  /** Returns the committed batch that ends at `offset`, or null. It is nearly always a recent one. */
  endingAt(offset: number): MetadataBatch | null {
    const last = this.committed.findLast(({ baseOffset }) => baseOffset < offset);
    return last !== undefined && endOfBatch(last) === offset ? last : null;
  }

  /** True if a deposed leader commits a batch on its own, after a majority has moved on without it. */
  #isBypassed(batch: MetadataBatch, node: number): boolean {
    const { leader } = this;
    if (leader === null || leader.node === node || !leader.hasRole) return false;
    const voters = [...this.voters.values()].filter(({ hasVote }) => hasVote);
    const epoch = voters.find((voter) => voter.node === node)?.epoch ?? Infinity;
    return (
      2 * voters.filter((voter) => voter.epoch > epoch).length > voters.length && !leader.has(batch)
    );
  }

  #commit(batch: MetadataBatch, at: Micros): void {
    const { committed } = this;
    if (batch.baseOffset < this.endOffset) {
      const place = committed.findIndex(({ baseOffset }) => baseOffset >= batch.baseOffset);
      // A new leader reports commits that its predecessor already reported.
      if (committed[place]?.prefixHash === batch.prefixHash) return;
      const lost = committed.splice(place);
      for (const listener of this.#forgotten) listener({ kept: committed, lost, at });
    }
    committed.push(batch);
    for (const listener of this.#committed) listener(batch, at);
  }
}
