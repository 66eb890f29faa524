/**
 * What an all-knowing observer holds about one partition: its replicas' logs and roles, its state in
 * ZooKeeper with all earlier ones, and its committed log. Data only; kafka-ghost.ts fills it.
 */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { PartitionView, ReplicaView } from "../../observe/state/cluster-view.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import type { Micros } from "../../sim/index.ts";
import { CommittedLog, type Loss } from "./committed-log.ts";
import { EmptiedBatches } from "./emptied-batches.ts";
import { ReplicaLog } from "./replica-log.ts";
import { SequenceStack } from "./sequence-stack.ts";

/** What is committed of a partition [ZK-30]; `version` is its partition epoch [ZK-31]. */
export interface PartitionState extends Leadership {
  readonly version: number;
}

/** One committed write of the `state` znode. */
export interface StateWrite {
  readonly at: Micros;
  readonly state: PartitionState;
  /** null for the first, and where an earlier write may have been missed. */
  readonly previous: PartitionState | null;
  /** The last one seen before, whether or not others may have come in between. */
  readonly before: PartitionState | null;
  /**
   * The newer state that ZooKeeper lost, and with it the znode fell back to this one [C-1g]; null for what
   * somebody wrote.
   */
  readonly undoes: PartitionState | null;
  /** Written by a controller; false for a leader's own change of its ISR [ISR-10]. */
  readonly byController: boolean;
  /** Together with a check of the controller's epoch [ZK-4]: a leader has none. */
  readonly fenced: boolean;
  /** By broker: up to which offset its log agreed with the committed log at this moment. */
  readonly agreed: readonly (number | undefined)[];
  /** End of the committed log at this moment. */
  readonly committedEnd: number;
  /** Members of the ISR that the controller was about to take out, a reassignment being complete. */
  readonly leaving: readonly number[];
}

/** Whether a topic of this name was created with a state [ZK-31]: ZooKeeper did not fall back to it. */
export function beginsTopic({ state, undoes }: StateWrite): boolean {
  return state.version === 0 && undoes === null;
}

/**
 * Whether a leader took over without records that it had to have: not what was deleted, what only a deposed
 * leader committed, or what belongs to a topic that goes away.
 */
export function isRealLoss({ deleting }: PartitionGhost, { deleted, deposed }: Loss): boolean {
  return !deleted && deposed === null && !deleting;
}

/** Records that left a replica's log: [from, to). */
export interface Shortening {
  readonly at: Micros;
  /**
   * `lost`: missing when the log was loaded; `truncated`: cut by the broker itself; `hole`: missing
   * when the log was loaded, or not to be read, while the log end lies beyond.
   */
  readonly kind: "lost" | "truncated" | "hole";
  readonly from: number;
  readonly to: number;
  /** When the log was loaded before this: what caused a loss came later. */
  readonly since: Micros;
  /** Whom the replica followed when it cut; -1 unless `truncated`. */
  readonly leader: number;
  /**
   * Of a cut, as the broker states it; `compacted`: what is `lost` was on the disk no more; `torn`: the
   * `hole` begins with a batch at which every reader gets stuck.
   */
  readonly reason: string;
  /** What a failure took: `lost` or a `hole`. */
  readonly batches?: readonly RecordBatch[];
}

/** A replica read its log again, or cut it, and rebuilt its producer states from what it has [PID-11]. */
export interface ProducerReload {
  readonly at: Micros;
  /** Log end offset; what was appended later is in its window of five batches. */
  readonly end: number;
}

/**
 * A leader without any state of the producer took a batch, whatever its sequence: what came before it
 * on its way, or was in the log already, it could not tell.
 */
export interface UnfoundedAppend {
  readonly at: Micros;
  readonly broker: number;
  readonly batch: RecordBatch;
}

/** A broker heard of its election and took over. */
export interface LeaderTerm {
  readonly at: Micros;
  readonly leaderEpoch: number;
}

export class ReplicaGhost {
  readonly view: ReplicaView;
  readonly broker: number;
  readonly log = new ReplicaLog();
  readonly emptied = new EmptiedBatches();
  /** Kept by producer-sequence.ts. */
  readonly sequences = new SequenceStack();
  /** Belongs to a deleted topic of this name, of which its broker knows late: nothing to this partition. */
  stray = false;
  highWatermark = 0;
  /** Log end offset before the newest append: where that should have begun. */
  endBeforeAppend = 0;
  /** Whether its log was wiped or cut since the checks last complained about it. */
  lacking = false;
  /** Up to here LogMatching has told how its log differs from others'; -1 if it does not. */
  differsBelow = -1;
  readonly shortenings: Shortening[] = [];
  /** Time of the last load; -1 before the first. */
  loadedAt = -1;
  readonly reloads: ProducerReload[] = [];
  readonly terms: LeaderTerm[] = [];
  /** Restarts that found a high watermark above the one that the process had had [REP-100]. */
  readonly raises: { readonly at: Micros; readonly from: number; readonly to: number }[] = [];

  constructor(view: ReplicaView) {
    this.view = view;
    this.broker = view.broker;
  }

  get role(): ReplicaView["role"] {
    return this.view.role;
  }

  /** Whom it follows, or itself; -1 before the first role of a process. */
  get leader(): number {
    return this.view.leader;
  }

  /** As last applied by the process that runs; -1 before its first role [I-5]. */
  get leaderEpoch(): number {
    return this.view.leaderEpoch;
  }

  /** As told by the controller or, to a leader, by the success of its own change of the ISR. */
  get partitionEpoch(): number {
    return this.view.partitionEpoch;
  }

  /** Where its log began when its own retention had deleted something. */
  deletedByItself = 0;

  get logStartOffset(): number {
    return this.view.logStartOffset;
  }

  /** From the checkpoint, when its log is loaded. */
  restoreHighWatermark(to: number, at: Micros): void {
    const from = this.highWatermark;
    if (to > from && this.loadedAt >= 0) this.raises.push({ at, from, to });
    this.highWatermark = to;
  }

  /** Whether a failure has taken this very batch from its log. */
  hasLost(batch: RecordBatch | null): boolean {
    // Asked at each commit: most lie beyond what was lost.
    return batch !== null && this.shortenings.some((known) => hasTaken(known, batch));
  }
}

/** Whether a failure took this very batch: its offset may have been given away anew. */
export function hasTaken({ batches, from, to }: Shortening, batch: RecordBatch): boolean {
  if (batches === undefined || batch.baseOffset < from || batch.baseOffset >= to) return false;
  return batches.some(
    ({ baseOffset, partitionLeaderEpoch, crc }) =>
      baseOffset === batch.baseOffset &&
      partitionLeaderEpoch === batch.partitionLeaderEpoch &&
      crc === batch.crc,
  );
}

/**
 * Hash of a log up to a batch, by base offset and leader epoch. Lists of offsets and hashes per
 * epoch, because a map of some hundred thousand entries misses the cache at each append; nearly
 * every question is about the last few.
 */
export class BatchHashes {
  /** By leader epoch: base offsets, ascending, and the hash at each. */
  readonly #epochs = new Map<number, { readonly offsets: number[]; readonly hashes: number[] }>();

  get(baseOffset: number, epoch: number): number | undefined {
    const entries = this.#epochs.get(epoch);
    if (entries === undefined) return undefined;
    const at = placeOf(entries.offsets, baseOffset);
    return entries.offsets[at] === baseOffset ? entries.hashes[at] : undefined;
  }

  set(baseOffset: number, epoch: number, hash: number): void {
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
  }

  /** Forgets what lies below `to`. */
  fold(to: number): void {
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

export class PartitionGhost {
  readonly view: PartitionView;
  readonly topic: string;
  readonly partition: number;
  /** `orders-0`. */
  readonly name: string;
  /** By broker id. */
  readonly replicas: (ReplicaGhost | undefined)[] = [];
  committed = new CommittedLog();
  /**
   * What was committed when the topic's deletion began. No leader has to have it any more, but consumers
   * read on until the replicas are gone, and go back where one lacks it.
   */
  doomed: CommittedLog | null = null;
  /** As committed; null when unknown. */
  state: PartitionState | null = null;
  /** Left the assignment, and may still stand in the ISR until the controller takes them out [I-1]. */
  readonly leaving = new Set<number>();
  /** The controller is taking the topic away: nothing is committed any more, nothing can be lost. */
  deleting = false;
  readonly writes: StateWrite[] = [];
  readonly losses: Loss[] = [];
  /** Kept by producer-sequence.ts: what leaders took that knew nothing of the producer [PID-2]. */
  readonly unfounded: UnfoundedAppend[] = [];
  /**
   * Log start of the newest leader: what lies below was deleted on purpose. It falls only to the end
   * of a new leader's log, from where on offsets are given away anew.
   */
  deletedBelow = 0;
  /** Hash of the log up to a batch, by (base offset, leader epoch): all logs must agree [I-9]. */
  readonly batchHashes = new BatchHashes();
  /** Of what lies below, only the committed log knows the hashes. */
  foldedBelow = 0;

  constructor(view: PartitionView) {
    this.view = view;
    this.topic = view.topic;
    this.partition = view.partition;
    this.name = view.name;
  }

  /** The replica that became leader in the highest epoch so far; null before the first. */
  get newestLeader(): ReplicaGhost | null {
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

  /** Of these: leave when the running reassignment completes [CTL-80]. */
  get removing(): readonly number[] {
    return this.view.assignment?.removingReplicas ?? [];
  }

  /** Whether a topic id is that of a deleted topic, whatever has become of its name. */
  isFormer(topicId: string): boolean {
    return this.view.isFormer(topicId);
  }

  replica(broker: number): ReplicaGhost {
    let replica = this.replicas[broker];
    if (replica === undefined) {
      replica = new ReplicaGhost(this.view.replica(broker));
      this.replicas[broker] = replica;
    }
    return replica;
  }

  /**
   * Whether a member of the ISR does not count any more: everybody who stays is in sync, so the
   * controller has told the leader of the new replicas already and takes the others out [CTL-84].
   */
  isLeaving(member: number): boolean {
    if (this.leaving.has(member)) return true;
    const { assigned, removing, state } = this;
    if (assigned === null || state === null || !removing.includes(member)) return false;
    return assigned.every((id) => removing.includes(id) || state.isr.includes(id));
  }

  /** Whether `other` has what `log` has below `offset`, but for what is deleted. */
  shared(log: ReplicaLog, offset: number, other: ReplicaLog): boolean {
    if (offset <= this.deletedBelow || log.sharedBelow(offset, other)) return true;
    return this.deletedBelow > 0 && log.sharedBetween(this.deletedBelow, offset, other);
  }

  /** The hash that logs have had at the batch of this offset and epoch. */
  hashOf(baseOffset: number, epoch: number): number | undefined {
    const known = this.batchHashes.get(baseOffset, epoch);
    if (known !== undefined || baseOffset >= this.foldedBelow) return known;
    return this.committed.hashOf(baseOffset, epoch);
  }

  /** Whether a broker's log has the committed log up to `offset`. */
  has(broker: number, offset: number): boolean {
    if (offset === 0) return true;
    const replica = this.replicas[broker];
    return replica !== undefined && this.shared(this.committed.log, offset, replica.log);
  }

  /**
   * On how many replicas a record is when it is committed: all of the ISR, perhaps some that left. Who
   * had it and lost it by a failure counts, because the leader does not know: it was told before.
   */
  copiesOf(log: ReplicaLog, end: number): number {
    const members = this.state?.isr.length ?? 0;
    if (members > 1) return members;
    let copies = 0;
    for (const replica of this.replicas) {
      if (replica === undefined) continue;
      if (log.sharedBelow(end, replica.log) || replica.hasLost(log.batchAt(end - 1))) copies++;
    }
    return copies;
  }
}
