/**
 * The quorum of controllers as an all-knowing observer sees it: what each voter takes itself for, and the one
 * sequence of what they committed.
 *
 * A record is committed when a quorum leader first knows it to be on a majority. Where the disks of a
 * majority lied or were wiped, a later leader may have others in its place: from then on the quorum never
 * had them.
 */
import type {
  MetadataAppended,
  MetadataCommitted,
  MetadataLoaded,
  MetadataSnapshotFetched,
  MetadataTruncated,
  QuorumClockSetBack,
  QuorumRole,
  QuorumRoleChanged,
  QuorumVotersChanged,
} from "../../model/kafka/quorum/observations.ts";
import { endOfBatch, type MetadataBatch } from "../../model/protocol/metadata-records.ts";
import { MILLISECOND, type Micros, type Observers } from "../../sim/index.ts";

export class VoterView {
  readonly id: number;
  /** The node that it runs on; -1 until it has said something. */
  node = -1;
  role: QuorumRole = "unattached";
  epoch = 0;
  /** Whom it follows, or itself; -1: nobody. */
  leader = -1;
  /** With the disk that it has now. */
  hasVote = true;
  /** All that it has, as it stated it. */
  readonly log: MetadataBatch[] = [];
  /** When its process started last; -1 before the first time. */
  loadedAt = -1;
  /** What was missing when it started last. */
  lost: readonly MetadataBatch[] = [];

  constructor(id: number) {
    this.id = id;
  }

  get endOffset(): number {
    const last = this.log[this.log.length - 1];
    return last === undefined ? 0 : endOfBatch(last);
  }

  /** Cuts its log, and gives what was behind. */
  cutTo(offset: number): MetadataBatch[] {
    const place = this.log.findIndex(({ baseOffset }) => baseOffset >= offset);
    return place < 0 ? [] : this.log.splice(place);
  }

  /** Whether it has a batch, and with it all before that. */
  has(batch: MetadataBatch): boolean {
    const own = this.log.find(({ baseOffset }) => baseOffset === batch.baseOffset);
    return own?.prefixHash === batch.prefixHash;
  }
}

/** What the quorum forgot, and what is left of its log. */
export interface ForgottenMetadata {
  readonly kept: readonly MetadataBatch[];
  readonly lost: readonly MetadataBatch[];
  readonly at: Micros;
}

export class QuorumView {
  /** By id, of those that have said something. */
  readonly voters = new Map<number, VoterView>();
  /** Ids of the voters, as committed last; empty where they never change. */
  voterIds: readonly number[] = [];
  /** All that was committed, in order. */
  readonly committed: MetadataBatch[] = [];
  /** When the clocks that were set back have caught up: their timers stand still until then [KRA-8]. */
  clocksCaughtUpAt: Micros = 0;
  readonly #committed: ((batch: MetadataBatch, at: Micros) => void)[] = [];
  readonly #forgotten: ((lost: ForgottenMetadata) => void)[] = [];

  constructor(observers: Observers) {
    observers.on<QuorumRoleChanged>("QuorumRoleChanged", (o, node) => {
      const { role, epoch, leader } = o;
      const hasVote = o.isObserver !== true;
      Object.assign(this.voter(o.controller), { node, role, epoch, leader, hasVote });
    });
    observers.on<QuorumVotersChanged>("QuorumVotersChanged", ({ voters }) => {
      for (const id of voters) if (!this.voterIds.includes(id)) this.voter(id).hasVote = true;
      for (const voter of this.voters.values()) {
        if (!voters.includes(voter.id)) voter.hasVote = false;
      }
      this.voterIds = voters;
    });
    observers.on<QuorumClockSetBack>("QuorumClockSetBack", ({ by }, _node, at) => {
      this.clocksCaughtUpAt = Math.max(this.clocksCaughtUpAt, at + by * MILLISECOND);
    });
    observers.on<MetadataLoaded>("MetadataLoaded", (o, node, at) => {
      const voter = this.voter(o.controller);
      voter.node = node;
      voter.lost = voter.cutTo(o.logEndOffset);
      voter.loadedAt = at;
    });
    observers.on<MetadataAppended>("MetadataAppended", ({ controller, batches }) => {
      this.voter(controller).log.push(...batches);
    });
    observers.on<MetadataTruncated>("MetadataTruncated", ({ controller, to }) => {
      if (controller >= 0) this.voter(controller).cutTo(to);
    });
    observers.on<MetadataSnapshotFetched>("MetadataSnapshotFetched", (o) => {
      if (o.controller < 0) return;
      // It stands for the records that its leader had.
      const known = this.voter(o.leader).log.filter((batch) => endOfBatch(batch) <= o.endOffset);
      this.voter(o.controller).log.splice(0, Number.POSITIVE_INFINITY, ...known);
    });
    observers.on<MetadataCommitted>("MetadataCommitted", ({ batches }, _node, at) => {
      for (const batch of batches) this.#commit(batch, at);
    });
  }

  voter(id: number): VoterView {
    let voter = this.voters.get(id);
    if (voter === undefined) {
      voter = new VoterView(id);
      this.voters.set(id, voter);
    }
    return voter;
  }

  /** Who leads in the newest epoch, as it believes; null while nobody does. */
  get leader(): VoterView | null {
    let newest: VoterView | null = null;
    for (const voter of this.voters.values()) {
      if (voter.role === "leader" && voter.epoch > (newest?.epoch ?? -1)) newest = voter;
    }
    return newest;
  }

  onCommitted(listener: (batch: MetadataBatch, at: Micros) => void): void {
    this.#committed.push(listener);
  }

  onForgotten(listener: (lost: ForgottenMetadata) => void): void {
    this.#forgotten.push(listener);
  }

  /** Where what was committed ends. */
  get endOffset(): number {
    const last = this.committed[this.committed.length - 1];
    return last === undefined ? 0 : endOfBatch(last);
  }

  /** The committed batch that ends at an offset, nearly always one of the newest; null: none does. */
  endingAt(offset: number): MetadataBatch | null {
    const last = this.committed.findLast(({ baseOffset }) => baseOffset < offset);
    return last !== undefined && endOfBatch(last) === offset ? last : null;
  }

  #commit(batch: MetadataBatch, at: Micros): void {
    const { committed } = this;
    if (batch.baseOffset < this.endOffset) {
      const place = committed.findIndex(({ baseOffset }) => baseOffset >= batch.baseOffset);
      // A new leader tells again what its predecessor has told.
      if (committed[place]?.prefixHash === batch.prefixHash) return;
      const lost = committed.splice(place);
      for (const listener of this.#forgotten) listener({ kept: committed, lost, at });
    }
    committed.push(batch);
    for (const listener of this.#committed) listener(batch, at);
  }
}
