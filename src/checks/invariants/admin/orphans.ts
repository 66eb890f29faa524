/** Records that a deposed leader exposed as committed although only it had them [REP-121]. */
import type { ProduceAnswered } from "../../../model/kafka/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Loss } from "../replication/committed-log.ts";
import type { PartitionShadow, ReplicaShadow } from "../shadow/partition-shadow.ts";
import { endOf, type ReplicaLog } from "../shadow/replica-log.ts";

/**
 * True if a newer leader lacks what `replica` has below `end`. False if `replica` has been
 * reelected, because it will continue with its own log even if it does not know yet.
 */
export function isDeposed(
  partition: PartitionShadow,
  replica: ReplicaShadow,
  end: number,
): boolean {
  const { newestLeader, newestLeaderEpoch, state, committed } = partition;
  if (newestLeader === null || newestLeader === replica) return false;
  const { broker } = replica;
  if (state?.leader === broker && partition.has(broker, committed.end)) return false;
  // As a follower it may still acknowledge earlier commits that other partitions of the request
  // delayed.
  if (replica.role === "leader" && replica.leaderEpoch >= newestLeaderEpoch) return false;
  const newest = newestLeader.log;
  return !partition.shared(replica.log, end, newest) || isReplaced(replica.log, end - 1, newest);
}

/** True if `newest` has another batch at `offset`, even a deleted one. Clients may have seen both. */
function isReplaced(log: ReplicaLog, offset: number, newest: ReplicaLog): boolean {
  const batch = log.batchAt(offset);
  return batch !== null && newest.batchAt(offset) !== null && !newest.has(batch);
}

/** Records that a deposed leader acknowledged or served although the newest leader lacks them. */
export function orphans(
  partition: PartitionShadow,
  o: Pick<ProduceAnswered, "broker" | "baseOffset" | "lastOffset">,
  shown: { log: ReplicaLog; at: Micros },
): Loss {
  const { log, at } = shown;
  const batches: RecordBatch[] = [];
  for (let i = log.indexOf(o.baseOffset); i < log.batches.length; i++) {
    const batch = log.batches[i] as RecordBatch;
    if (batch.baseOffset > o.lastOffset) break;
    batches.push(batch);
  }
  return {
    at,
    leader: partition.newestLeader?.broker ?? -1,
    leaderEpoch: partition.newestLeaderEpoch,
    deposed: o.broker,
    deleted: false,
    from: o.baseOffset,
    to: o.lastOffset + 1,
    retainedFrom: o.baseOffset,
    replaced: true,
    batches,
    committedFrom: null,
    acknowledgedFrom: o.baseOffset,
    copies: batches.map((batch) => partition.copiesOf(log, endOf(batch))),
  };
}
