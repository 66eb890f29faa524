/**
 * NoCommittedRecordLost, NoAcknowledgedWriteLost and the committed part of OffsetImmutability.
 *
 * Each new leader must have the whole committed log [C-6], and so must every ISR member at the end
 * of the trial. An acks=all write may be acknowledged only when every member of the committed ISR
 * has the records [I-8].
 */
import type { ProduceAnswered, ReplicaStopped } from "../../../model/kafka/observations.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { KEPT_COPIES, NO_DATA_LOSS } from "../premises.ts";
import { isRealLoss, type PartitionShadow } from "../shadow/partition-shadow.ts";
import { batchOf, type Loss, lostValue } from "./committed-log.ts";

export const COMMITTED_RECORDS = {
  guarantees: {
    NoAcknowledgedWriteLost: {
      description:
        "A record acknowledged with acks=all is on every member of the ISR and on every later leader.",
      source: "KIP-101",
      promisedWhen: KEPT_COPIES,
      clauses: ["C-1", "C-2", "C-8", "C-9", "C-16"],
      harms: ["loss"],
    },
    NoCommittedRecordLost: {
      description:
        "A record that was once below a leader's high watermark is on every later leader.",
      source: "Vanlightly NoCommittedRecordLostGlobally, LeaderCompleteness",
      promisedWhen: `${KEPT_COPIES}; for acks=0 and acks=1, once the record is committed`,
      clauses: ["C-1", "C-2", "C-6", "C-8", "C-9", "C-16"],
      harms: ["loss"],
    },
    OffsetImmutability: {
      description: "A committed record never changes, and no append overwrites existing records.",
      source: "C-42, Vanlightly ConsistentRead",
      promisedWhen: NO_DATA_LOSS,
      clauses: ["C-1", "C-8", "C-42"],
    },
  },
  watch: (context) => void new CommittedRecords(context),
} satisfies Invariants;

class CommittedRecords {
  readonly #committed: Check;
  readonly #acknowledged: Check;
  readonly #immutable: Check;
  /**
   * Replicas whose log was deleted. Their earlier writes may still be acknowledged with the rest of
   * a request.
   */
  readonly #deleted = new Set<string>();

  constructor({ kafka, observers, check, onFinish }: CheckContext) {
    this.#committed = check("NoCommittedRecordLost");
    this.#acknowledged = check("NoAcknowledgedWriteLost");
    this.#immutable = check("OffsetImmutability");
    observers.on("BecameLeader", () => {
      this.#committed.evaluated++;
    });
    kafka.onLoss((partition, loss) => {
      if (isRealLoss(partition, loss)) this.#lost(partition, loss);
    });
    observers.on("ReplicaStopped", (o) => {
      if (o.deleted) this.#deleted.add(keyOf(o));
    });
    observers.on("ProduceAnswered", (o, _node, at) => {
      if (o.acks !== -1 || o.errorCode !== 0 || o.baseOffset < 0) return;
      this.#acknowledged.evaluated++;
      const partition = kafka.partition(o.topic, o.partition);
      if (o.lastOffset < partition.committed.highWatermark) return;
      const isOfDeleted = partition.replica(o.broker).log.end <= o.lastOffset;
      if (isOfDeleted && this.#deleted.has(keyOf(o))) return;
      this.#checkResponse(partition, o, at);
    });
    onFinish((at) => {
      for (const partition of kafka.partitions) this.#checkEnd(partition, at);
    });
  }

  #lost(partition: PartitionShadow, loss: Loss): void {
    const who = `broker ${loss.leader} leads ${partition.name} in epoch ${loss.leaderEpoch}`;
    const detail = loss.replaced ? "replaced" : "missing";
    const subject = (offset: number) => ({
      partition,
      offset,
      writtenIn: batchOf(loss, offset)?.partitionLeaderEpoch,
      brokers: [loss.leader],
      record: lostValue(loss, offset),
    });
    /** `one` for a single offset, `several` for a range. */
    const words = (from: number, one: string, several: string) => {
      const single = from === loss.to - 1;
      const lacks = single ? "without it" : "without them";
      const how = loss.replaced ? "with different records there" : lacks;
      return `${single ? `offset ${from} ${one}` : `offsets ${from} to ${loss.to - 1} ${several}`}; ${who} ${how}`;
    };
    if (loss.committedFrom !== null) {
      const from = loss.committedFrom;
      const observed = words(from, "was committed", "were committed");
      this.#committed.fail(loss.at, failure(detail, observed), subject(from));
    }
    if (loss.acknowledgedFrom !== null) {
      const from = loss.acknowledgedFrom;
      const observed = words(from, "holds an acknowledged record", "hold acknowledged records");
      this.#acknowledged.fail(loss.at, failure(detail, observed), subject(from));
    }
    if (loss.replaced && loss.committedFrom !== null) {
      const from = loss.committedFrom;
      const observed = `offset ${from} was committed with one record; ${who} with another`;
      this.#immutable.fail(loss.at, failure("replaced", observed), subject(from));
    }
  }

  /**
   * An acknowledgment above every observed high watermark requires all ISR members to have the
   * records.
   */
  #checkResponse(partition: PartitionShadow, o: ProduceAnswered, at: Micros): void {
    const { state } = partition;
    const { log, stray } = partition.replica(o.broker);
    if (state === null || partition.deleting || stray) return;
    const end = o.lastOffset + 1;
    for (const member of state.isr) {
      if (member === o.broker) continue;
      const replica = partition.replica(member);
      if (partition.shared(log, end, replica.log) || partition.isLeaving(member)) continue;
      // Only the acknowledged range matters; earlier records may differ.
      if (log.sharedBetween(o.baseOffset, end, replica.log)) continue;
      const observed =
        `broker ${o.broker} acknowledged offset ${o.lastOffset} of ${partition.name} to acks=all; ` +
        `broker ${member} is in the ISR and has ${replica.log.end} records`;
      this.#acknowledged.fail(at, failure("not-replicated", observed), {
        partition,
        offset: o.baseOffset,
        writtenIn: log.batchAt(o.baseOffset)?.partitionLeaderEpoch,
        brokers: [member, o.broker],
        record: log.valueAt(o.baseOffset),
      });
      return;
    }
  }

  #checkEnd(partition: PartitionShadow, at: Micros): void {
    const { committed: shadow, newestLeader } = partition;
    if (shadow.end === 0) return;
    const members = partition.state?.isr ?? (newestLeader === null ? [] : [newestLeader.broker]);
    for (const member of members) {
      this.#committed.evaluated++;
      // A replica that left the assignment cannot be elected, even if a late write by the leader
      // kept it in the ISR [I-1].
      if (partition.has(member, shadow.end) || partition.isLeaving(member)) continue;
      // Its own retention may have deleted more than the leader's [C-45].
      const { log, deletedByItself: start } = partition.replica(member);
      if (start > partition.deletedBelow && shadow.log.sharedBetween(start, shadow.end, log))
        continue;
      this.#checkMissing(partition, partition.sharedEnd(shadow.log, log), member, at);
    }
  }

  #checkMissing(partition: PartitionShadow, from: number, member: number, at: Micros): void {
    const { committed: shadow } = partition;
    const subject = {
      partition,
      offset: from,
      writtenIn: shadow.log.batchAt(from)?.partitionLeaderEpoch,
      brokers: [member],
      record: shadow.log.valueAt(from),
      // It is not the leader, so nothing is lost yet, and it may be about to leave the ISR.
      excusedAs: "HighWatermarkBelowIsr" as const,
    };
    const lack = (check: Check, what: string) => {
      // If the leader's log has a gap, an intact replica differs from it too.
      const hasAll = shadow.log.sharedBetween(from, shadow.end, partition.replica(member).log);
      const flaw = hasAll ? "differs from the committed log" : `lacks ${what} records`;
      const observed = `at the end broker ${member} is in the ISR of ${partition.name} and ${flaw} starting at offset ${from}`;
      check.fail(at, failure("missing-at-end", observed), subject);
    };
    const first = shadow.log.indexOf(from);
    // Acknowledged records are also committed, so report only one loss.
    if (shadow.acknowledged.indexOf(true, first) >= 0) lack(this.#acknowledged, "acknowledged");
    else if (from < shadow.highWatermark) lack(this.#committed, "committed");
  }
}

function keyOf(o: ProduceAnswered | ReplicaStopped): string {
  return `${o.broker} ${o.topic} ${o.partition}`;
}
