/**
 * The shadow state of one partition: its replicas' logs and roles, the history of its committed
 * state, and its committed log. Data only; the cluster's shadow state fills it.
 */
import type { Leadership } from "../../../model/kafka/zookeeper/znodes.ts";
import type { PartitionView, ReplicaView } from "../../../observe/state/cluster-view.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { DeletedValues } from "../logs/deleted-values.ts";
import { EmptiedBatches } from "../logs/emptied-batches.ts";
import { CommittedLog, type Loss } from "../replication/committed-log.ts";
import { endOf, ReplicaLog } from "./replica-log.ts";
import { SequenceStack } from "./sequence-stack.ts";

/** The committed state of a partition [ZK-30]. `version` is its partition epoch [ZK-31]. */
export interface PartitionState extends Leadership {
  readonly version: number;
}

/** One committed write of the `state` znode. */
export interface StateWrite {
  readonly at: Micros;
  readonly state: PartitionState;
  /** null for the first write, and if an earlier write may have been missed. */
  readonly previous: PartitionState | null;
  /** The last observed state, even if writes were missed in between. */
  readonly before: PartitionState | null;
  /**
   * If ZooKeeper lost a newer state and reverted to this one, the lost state [C-1g]. null for a
   * real write.
   */
  readonly undoes: PartitionState | null;
  /** Written by a controller; false for a leader's own change of its ISR [ISR-10]. */
  readonly byController: boolean;
  /**
   * True if the write was conditional on the controller epoch, which a leader's write is not
   * [ZK-4].
   */
  readonly fenced: boolean;
  /** For each broker, the offset up to which its log matched the committed log at this time. */
  readonly agreed: readonly (number | undefined)[];
  /** End of the committed log at this moment. */
  readonly committedEnd: number;
  /** ISR members that the controller was about to remove after a completed reassignment. */
  readonly leaving: readonly number[];
}

/**
 * True if the write is the first state of a new topic, as opposed to ZooKeeper reverting to it
 * [ZK-31].
 */
export function beginsTopic({ state, undoes }: StateWrite): boolean {
  return state.version === 0 && undoes === null;
}

/**
 * True if a new leader lacked records that it had to have. Excludes deleted records, records
 * committed only by a deposed leader, and topics being deleted.
 */
export function isRealLoss({ deleting }: PartitionShadow, { deleted, deposed }: Loss): boolean {
  return !deleted && deposed === null && !deleting;
}

/** Records that left a replica's log: [from, to). */
export interface Shortening {
  readonly at: Micros;
  /**
   * - `lost`: missing from the end when the log was loaded.
   * - `truncated`: removed by the broker.
   * - `hole`: missing or unreadable when the log was loaded, with later records present.
   */
  readonly kind: "lost" | "truncated" | "hole";
  readonly from: number;
  readonly to: number;
  /** When the log was previously loaded. The cause of a loss came after this. */
  readonly since: Micros;
  /** The leader that the replica followed when it truncated; -1 for other kinds. */
  readonly leader: number;
  /**
   * The broker's reason for a truncation. `compacted` means the lost batches had already been
   * compacted away. `torn` means the hole starts with a batch that blocks every reader.
   */
  readonly reason: string;
  /** True if recovery dropped batches because they were damaged. */
  readonly isDamaged?: boolean;
  /** The batches of a `lost` range or a `hole`. */
  readonly batches?: readonly RecordBatch[];
}

/** A replica loaded or truncated its log and rebuilt its producer state from it [PID-11]. */
export interface ProducerReload {
  readonly at: Micros;
  /** The log end offset. Later appends are in the five-batch deduplication window. */
  readonly end: number;
}

/**
 * A leader with no state for the producer accepted a batch with any sequence, so it could not
 * detect gaps or duplicates.
 */
export interface UnfoundedAppend {
  readonly at: Micros;
  readonly broker: number;
  readonly batch: RecordBatch;
}

/** A broker learned of its election and became leader. */
export interface LeaderTerm {
  readonly at: Micros;
  readonly leaderEpoch: number;
}

export class ReplicaShadow {
  readonly view: ReplicaView;
  readonly broker: number;
  readonly log = new ReplicaLog();
  readonly emptied = new EmptiedBatches();
  /** Kept by producer-sequence.ts. */
  readonly sequences = new SequenceStack();
  /** True if the replica belongs to a deleted topic with the same name, which the checks ignore. */
  stray = false;
  highWatermark = 0;
  /** The log end offset before the newest append, where that append should have started. */
  endBeforeAppend = 0;
  /** True if HighWatermarkBelowIsr has reported that this replica lacks records. */
  lacking = false;
  /** LogMatching has reported differences up to this offset; -1 if there are none. */
  differsBelow = -1;
  readonly shortenings: Shortening[] = [];
  /** Time of the last load; -1 before the first. */
  loadedAt = -1;
  readonly reloads: ProducerReload[] = [];
  readonly terms: LeaderTerm[] = [];
  /** Restarts that loaded a high watermark above the previous incarnation's [REP-100]. */
  readonly raises: { readonly at: Micros; readonly from: number; readonly to: number }[] = [];

  constructor(view: ReplicaView) {
    this.view = view;
    this.broker = view.broker;
  }

  get role(): ReplicaView["role"] {
    return this.view.role;
  }

  /** Its leader, which may be itself; -1 until the incarnation gets a role. */
  get leader(): number {
    return this.view.leader;
  }

  /** The epoch that the current incarnation last applied; -1 until it gets a role [I-5]. */
  get leaderEpoch(): number {
    return this.view.leaderEpoch;
  }

  /** From the controller's last request, or from the leader's own successful ISR change. */
  get partitionEpoch(): number {
    return this.view.partitionEpoch;
  }

  /** The log start after its own retention last deleted records. */
  deletedByItself = 0;

  get logStartOffset(): number {
    return this.view.logStartOffset;
  }

  /** Applies the checkpointed value when the log is loaded. */
  restoreHighWatermark(to: number, at: Micros): void {
    const from = this.highWatermark;
    if (to > from && this.loadedAt >= 0) this.raises.push({ at, from, to });
    this.highWatermark = to;
  }

  /** The raise by a load at `at`, if the log once reached that offset and was shortened afterward. */
  staleRaiseAt(at: Micros): { readonly from: number; readonly to: number } | undefined {
    const raise = this.raises.at(-1);
    if (raise?.at !== at) return undefined;
    const wasLonger = this.shortenings.some(({ from, to }) => from < raise.to && raise.to <= to);
    return wasLonger ? raise : undefined;
  }

  /** True if a failure removed this exact batch from the log. */
  hasLost(batch: RecordBatch | null): boolean {
    // Called at each commit, usually for a batch beyond any loss.
    return batch !== null && this.shortenings.some((known) => hasTaken(known, batch));
  }
}

/** True if a failure removed this exact batch. Its offset may have been reused since. */
export function hasTaken({ batches, from, to }: Shortening, batch: RecordBatch): boolean {
  if (batches === undefined || batch.baseOffset < from || batch.baseOffset >= to) return false;
  if (batch.existing !== undefined)
    return batches.some((one) => one.existing !== undefined && endOf(one) > batch.baseOffset);
  return batches.some(
    ({ baseOffset, partitionLeaderEpoch, crc }) =>
      baseOffset === batch.baseOffset &&
      partitionLeaderEpoch === batch.partitionLeaderEpoch &&
      crc === batch.crc,
  );
}

/**
 * The hash of a log up to each batch, by base offset and leader epoch. It uses sorted arrays per
 * epoch because a map with hundreds of thousands of entries misses the CPU cache on each append,
 * and most lookups are for the last few batches.
 */
export class BatchHashes {
  /** By leader epoch: base offsets, ascending, and the hash at each. */
  readonly #epochs = new Map<number, { readonly offsets: number[]; readonly hashes: number[] }>();
  /** The entry that was set last, which is the one that followers usually ask for. */
  #lastOffset = -1;
  #lastEpoch = -1;
  #lastHash = 0;

  get(baseOffset: number, epoch: number): number | undefined {
    if (baseOffset === this.#lastOffset && epoch === this.#lastEpoch) return this.#lastHash;
    const entries = this.#epochs.get(epoch);
    if (entries === undefined) return undefined;
    const at = placeOf(entries.offsets, baseOffset);
    return entries.offsets[at] === baseOffset ? entries.hashes[at] : undefined;
  }

  set(baseOffset: number, epoch: number, hash: number): void {
    this.#lastOffset = baseOffset;
    this.#lastEpoch = epoch;
    this.#lastHash = hash;
    let entries = this.#epochs.get(epoch);
    if (entries === undefined) {
      entries = { offsets: [], hashes: [] };
      this.#epochs.set(epoch, entries);
    }
    const at = placeOf(entries.offsets, baseOffset);
    if (at === entries.offsets.length) {
      entries.offsets.push(baseOffset);
      entries.hashes.push(hash);
    } else if (entries.offsets[at] === baseOffset) entries.hashes[at] = hash;
    else {
      entries.offsets.splice(at, 0, baseOffset);
      entries.hashes.splice(at, 0, hash);
    }
  }

  clear(): void {
    this.#epochs.clear();
    this.#lastOffset = -1;
  }

  /** Drops the entries below `to`. */
  fold(to: number): void {
    if (this.#lastOffset < to) this.#lastOffset = -1;
    for (const { offsets, hashes } of this.#epochs.values()) {
      const count = placeOf(offsets, to);
      offsets.splice(0, count);
      hashes.splice(0, count);
    }
  }
}

/** Index of the first entry that is not below `offset`. */
function placeOf(offsets: readonly number[], offset: number): number {
  let low = 0;
  let high = offsets.length;
  if (high > 8 && (offsets[high - 8] as number) < offset) low = high - 7;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((offsets[middle] as number) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class PartitionShadow {
  readonly view: PartitionView;
  readonly topic: string;
  readonly partition: number;
  /** `orders-0`. */
  readonly name: string;
  /** By broker id. */
  readonly replicas: (ReplicaShadow | undefined)[] = [];
  committed = new CommittedLog();
  /**
   * The committed log when the topic's deletion started. Leaders need not keep it, but consumers
   * read until the replicas are gone and rewind if a leader lacks it.
   */
  doomed: CommittedLog | null = null;
  /** As committed; null when unknown. */
  state: PartitionState | null = null;
  /**
   * Replicas that left the assignment and may stay in the ISR until the controller removes them
   * [I-1].
   */
  readonly leaving = new Set<number>();
  /** The controller is deleting the topic, so nothing more is committed or counted as lost. */
  deleting = false;
  readonly writes: StateWrite[] = [];
  readonly losses: Loss[] = [];
  /**
   * Batches that leaders accepted without state for their producer [PID-2]. Kept by
   * producer-sequence.ts.
   */
  readonly unfounded: UnfoundedAppend[] = [];
  /**
   * The newest leader's log start; records below it were deleted on purpose. It decreases only to
   * the log end of a new leader that reuses the offsets.
   */
  deletedBelow = 0;
  /** Includes those of deleted topics with the same name. */
  readonly deletedValues = new DeletedValues();
  /** By value: the records that retention deleted although no committed setting has allowed it yet. */
  readonly deletedEarly = new Map<string, { readonly offset: number; readonly broker: number }>();
  /** Hash of the log up to a batch, by (base offset, leader epoch): all logs must agree [I-9]. */
  readonly batchHashes = new BatchHashes();
  /** Below this offset, only the committed log has the hashes. */
  foldedBelow = 0;

  constructor(view: PartitionView) {
    this.view = view;
    this.topic = view.topic;
    this.partition = view.partition;
    this.name = view.name;
  }

  /** The replica that became leader in the highest epoch so far; null before the first. */
  get newestLeader(): ReplicaShadow | null {
    const { newestLeader } = this.view;
    return newestLeader === null ? null : this.replica(newestLeader.broker);
  }

  get newestLeaderEpoch(): number {
    return this.view.newestLeaderEpoch;
  }

  /** Assigned replicas; null when unknown. */
  get assigned(): readonly number[] | null {
    return this.view.assignment?.replicas ?? null;
  }

  /** Assigned replicas that leave when the current reassignment completes [CTL-80]. */
  get removing(): readonly number[] {
    return this.view.assignment?.removingReplicas ?? [];
  }

  /** True if the topic id belongs to a deleted topic, even if its name was reused. */
  isFormer(topicId: string): boolean {
    return this.view.isFormer(topicId);
  }

  replica(broker: number): ReplicaShadow {
    let replica = this.replicas[broker];
    if (replica === undefined) {
      replica = new ReplicaShadow(this.view.replica(broker));
      this.replicas[broker] = replica;
    }
    return replica;
  }

  /**
   * True if an ISR member no longer counts. Once all target replicas are in sync, the controller
   * has sent the leader the new assignment and is removing the others [CTL-84].
   */
  isLeaving(member: number): boolean {
    if (this.leaving.has(member)) return true;
    const { assigned, removing, state } = this;
    if (assigned === null || state === null || !removing.includes(member)) return false;
    return assigned.every((id) => removing.includes(id) || state.isr.includes(id));
  }

  /** True if `other` matches `log` below `offset`, ignoring deleted records. */
  shared(log: ReplicaLog, offset: number, other: ReplicaLog): boolean {
    if (offset <= this.deletedBelow || log.sharedBelow(offset, other)) return true;
    return this.deletedBelow > 0 && log.sharedBetween(this.deletedBelow, offset, other);
  }

  /** The offset up to which `other` matches `log`, ignoring deleted records. */
  sharedEnd(log: ReplicaLog, other: ReplicaLog): number {
    const { deletedBelow } = this;
    const agreed = log.agreedEnd(other);
    if (agreed >= deletedBelow) return agreed;
    return log.lackedFrom(deletedBelow, Math.max(deletedBelow, log.end), other);
  }

  /** The hash that logs had at the batch with this offset and epoch. */
  hashOf(baseOffset: number, epoch: number): number | undefined {
    const known = this.batchHashes.get(baseOffset, epoch);
    if (known !== undefined || baseOffset >= this.foldedBelow) return known;
    return this.committed.hashOf(baseOffset, epoch);
  }

  /** True if a broker's log has the committed log up to `offset`. */
  has(broker: number, offset: number): boolean {
    if (offset === 0) return true;
    const replica = this.replicas[broker];
    return replica !== undefined && this.shared(this.committed.log, offset, replica.log);
  }

  /**
   * How many replicas have a record when it is committed: the ISR, and possibly former members. A
   * replica that lost it in a failure counts, because the leader does not know about the loss.
   */
  copiesOf(log: ReplicaLog, end: number): number {
    const members = this.state?.isr.length ?? 0;
    if (members > 1) return members;
    let copies = 0;
    for (const replica of this.replicas) {
      if (replica === undefined) continue;
      const batch = log.batchAt(end - 1);
      // The logs can differ before this record, if the leader's has a hole.
      const hasRecord =
        log.sharedBelow(end, replica.log) || (batch !== null && replica.log.has(batch));
      if (hasRecord || replica.hasLost(batch)) copies++;
    }
    return copies;
  }
}
