/**
 * LogMatching, EpochCache and the local part of OffsetImmutability, checked at every append.
 *
 * Two replicas that have a batch with the same base offset and leader epoch must have the same log
 * up to it [I-9, C-22]. One table per partition, from (offset, epoch) to the log's hash, therefore
 * catches a divergence at the next append. After a divergence, which may be waived, logs are
 * compared batch by batch and each difference is reported once.
 *
 * Appends never overwrite [C-42]. Epochs never decrease along a log, and a leader stamps its own
 * epoch [I-10, REP-32].
 */
import type { LogAppended } from "../../../model/kafka/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { differsInDeletedOnly } from "../logs/log-starts.ts";
import { ALWAYS } from "../premises.ts";
import type { PartitionShadow, ReplicaShadow } from "../shadow/partition-shadow.ts";
import { endOf } from "../shadow/replica-log.ts";

export const LOG_MATCHING = {
  guarantees: {
    LogMatching: {
      description: "Two logs with a record of the same offset and leader epoch are equal up to it.",
      source: "Vanlightly LogMatching, KIP-279",
      promisedWhen: "truncation uses leader epochs, and no replica loses data unnoticed",
      clauses: ["C-1", "C-17", "C-18", "C-22"],
    },
    EpochCache: {
      description: "Leader epochs never decrease along a log, and a leader stamps its own epoch.",
      source: "KIP-101",
      promisedWhen: ALWAYS,
      clauses: ["C-22"],
    },
  },
  watch: (context) => void new LogMatching(context),
} satisfies Invariants;

class LogMatching {
  readonly #matching: Check;
  readonly #immutable: Check;
  readonly #epochs: Check;
  readonly #facts: CheckContext["facts"];

  constructor({ kafka, observers, facts, check }: CheckContext) {
    this.#matching = check("LogMatching");
    this.#immutable = check("OffsetImmutability");
    this.#epochs = check("EpochCache");
    this.#facts = facts;
    observers.on("LogAppended", (o, _node, at) => {
      const partition = kafka.partition(o.topic, o.partition);
      const replica = partition.replica(o.broker);
      this.#checkPosition(o, partition, replica, at);
      this.#checkEpoch(o, partition, replica, at);
      const { log } = replica;
      // Each follower gets existing data in other ranges. The hash at the next record covers all of them.
      if (!log.prefixKnown || replica.stray || o.batch.existing !== undefined) return;
      this.#matching.evaluated++;
      const { baseOffset, partitionLeaderEpoch } = o.batch;
      const known = partition.hashOf(baseOffset, partitionLeaderEpoch);
      const { hash } = log;
      if (known === undefined) partition.batchHashes.set(baseOffset, partitionLeaderEpoch, hash);
      else if (known !== hash) this.#differs(o, partition, replica, at);
    });
  }

  #checkPosition(
    o: LogAppended,
    partition: PartitionShadow,
    replica: ReplicaShadow,
    at: Micros,
  ): void {
    const { baseOffset } = o.batch;
    if (this.#immutable.holds(baseOffset >= replica.endBeforeAppend)) return;
    const observed =
      `broker ${o.broker} appended at offset ${baseOffset} of ${partition.name}, ` +
      `where its log already had records up to ${replica.endBeforeAppend - 1}`;
    this.#immutable.fail(at, observed, { partition, offset: baseOffset, brokers: [o.broker] });
  }

  #checkEpoch(
    o: LogAppended,
    partition: PartitionShadow,
    replica: ReplicaShadow,
    at: Micros,
  ): void {
    const { batches } = replica.log;
    const { baseOffset: offset, partitionLeaderEpoch } = o.batch;
    this.#epochs.evaluated++;
    const before = batches[batches.length - 2] as RecordBatch | undefined;
    const expected = o.asLeader ? o.leaderEpoch : partitionLeaderEpoch;
    // Before KIP-320 a fetch carried no epoch, so the leader may be ahead of the follower.
    const epochsKept = this.#facts.features.truncation === "epoch";
    const ahead = partitionLeaderEpoch > o.leaderEpoch && (epochsKept || o.asLeader);
    if (partitionLeaderEpoch !== expected || ahead) {
      const observed =
        `broker ${o.broker}, in leader epoch ${o.leaderEpoch} of ${partition.name}, appended a ` +
        `batch of epoch ${partitionLeaderEpoch} at offset ${offset}`;
      const subject = { partition, offset, brokers: [o.broker] };
      this.#epochs.fail(at, failure("ahead-of-replica", observed), subject);
    } else if (epochsKept && before !== undefined && endOf(before) > replica.logStartOffset) {
      if (partitionLeaderEpoch >= before.partitionLeaderEpoch) return;
      const observed =
        `broker ${o.broker} appended a batch of epoch ${partitionLeaderEpoch} at offset ` +
        `${offset} of ${partition.name}, after one of epoch ${before.partitionLeaderEpoch}`;
      const subject = { partition, offset, brokers: [o.broker] };
      this.#epochs.fail(at, failure("epoch-fell", observed), subject);
    }
  }

  /** Handles a replica whose newest batch matches other logs but whose earlier records do not. */
  #differs(
    { batch, asLeader }: LogAppended,
    partition: PartitionShadow,
    replica: ReplicaShadow,
    at: Micros,
  ): void {
    const { log, differsBelow } = replica;
    const { baseOffset, partitionLeaderEpoch } = batch;
    const isFirst = differsBelow < 0;
    if (isFirst && differsInDeletedOnly(partition, replica)) return;
    const other = otherWith(partition, replica, batch, false);
    if (other === null && otherWith(partition, replica, batch, true) !== null) {
      // No replica has the other log anymore. This one was reported when its leader wrote or
      // adopted it.
      replica.differsBelow = log.end;
      return;
    }
    const report = (offset: number) =>
      this.#report({ partition, replica, other, offset }, batch, at);
    // After the first difference all hashes differ, so compare batches instead.
    const newest = other === null ? null : newestDifference(replica, other);
    if (isFirst || newest !== null) {
      replica.differsBelow = other?.log.has(batch) ? baseOffset : log.end;
    }
    if (!isFirst) {
      // Report each difference once, however long it is.
      if (newest !== null && newest >= differsBelow) report(newest);
      return;
    }
    const agreed = other === null ? baseOffset : log.agreedEnd(other.log);
    // The remaining records match; at least one side has deleted those that differed.
    if (agreed > baseOffset) return;
    // A log that started over inherits its prefix hash from the leader at that time, which may have
    // changed.
    const isRestarted = log.start > 0 && agreed === log.start;
    if (isRestarted && other !== null && log.sharedBetween(agreed, log.end, other.log)) return;
    // Followers must now match this leader, so each rewritten offset produces one finding.
    if (asLeader) partition.batchHashes.set(baseOffset, partitionLeaderEpoch, log.hash);
    report(agreed);
    // A difference in records that one side has deleted is a separate finding [C-45].
    if (other === null || newest === null) return;
    if (agreed < newest && agreed < commonStart(replica, other)) report(newest);
  }

  #report(
    where: {
      readonly partition: PartitionShadow;
      readonly replica: ReplicaShadow;
      readonly other: ReplicaShadow | null;
      readonly offset: number;
    },
    { baseOffset, partitionLeaderEpoch }: RecordBatch,
    at: Micros,
  ): void {
    const { partition, replica, other, offset } = where;
    const source = other === null ? "" : ` from broker ${other.broker}`;
    const observed =
      `broker ${replica.broker} has the batch of epoch ${partitionLeaderEpoch} at offset ` +
      `${baseOffset} of ${partition.name} like other replicas, but different records before it: ` +
      `its log differs${source} starting at offset ${offset}`;
    const others = other === null ? [] : [other.broker];
    this.#matching.fail(at, observed, { partition, offset, brokers: [replica.broker, ...others] });
  }
}

/** The first offset that neither log has deleted. */
function commonStart(replica: ReplicaShadow, other: ReplicaShadow): number {
  return Math.max(replica.logStartOffset, other.logStartOffset);
}

/**
 * The start of the difference that extends to the replica's newest or second newest batch, or null
 * if the retained records match. Looks back only to the last shared batch or the last reported
 * difference.
 */
function newestDifference(replica: ReplicaShadow, other: ReplicaShadow): number | null {
  const { log, differsBelow } = replica;
  const { batches, end } = log;
  let from = commonStart(replica, other);
  for (let i = batches.length - 2; i >= 0; i--) {
    const batch = batches[i] as RecordBatch;
    const { baseOffset } = batch;
    const differs = baseOffset >= from && !other.log.has(batch);
    if (differs && baseOffset >= differsBelow) continue;
    from = differs ? baseOffset : Math.max(from, endOf(batch));
    break;
  }
  const first = Math.min(
    log.lackedFrom(from, end, other.log),
    other.log.lackedFrom(from, end, log),
  );
  if (first >= end) return null;
  // A batch that spans the common start differs from its first record.
  const begins = ({ log }: ReplicaShadow) => log.batchAt(first)?.baseOffset ?? first;
  return Math.min(begins(replica), begins(other));
}

/**
 * Finds another replica with the same batch and the same (`isSame`) or a different prefix,
 * preferring the newest leader. Returns null if there is none.
 */
function otherWith(
  partition: PartitionShadow,
  replica: ReplicaShadow,
  { baseOffset, partitionLeaderEpoch }: RecordBatch,
  isSame: boolean,
): ReplicaShadow | null {
  const { hash } = replica.log;
  for (const other of [partition.newestLeader, ...partition.replicas]) {
    if (other === replica) continue;
    const own = other?.log.batchAt(baseOffset) ?? null;
    if (other == null || own === null || own.baseOffset !== baseOffset) continue;
    if (own.partitionLeaderEpoch !== partitionLeaderEpoch) continue;
    if ((other.log.hashAt(endOf(own)) === hash) === isSame) return other;
  }
  return null;
}
