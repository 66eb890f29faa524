/**
 * Updates the shadow state when a log start moves. Records below the newest leader's log start are
 * deleted, and no replica needs to have them [I-7, LOG-41, LOG-45].
 *
 * A follower may even have different records there, because the leader cannot detect a divergence
 * below its log start [EPO-4]. Once the follower's own log start passes them, its log is compared
 * from that offset.
 */
import type { PartitionShadow, ReplicaShadow } from "../shadow/partition-shadow.ts";
import type { ReplicaLog } from "../shadow/replica-log.ts";

/** Records that a replica's log now starts at `offset`. */
export function noteLogStart(
  partition: PartitionShadow,
  replica: ReplicaShadow,
  offset: number,
): void {
  if (replica === partition.newestLeader && replica.role === "leader") noteDeleted(partition);
  if (offset > partition.deletedBelow) return;
  const { log } = replica;
  if (log.end < offset || reaching(partition, offset).sharedBelow(offset, log)) return;
  forgetBelow(partition, replica, offset);
}

/**
 * The committed log if it reaches `offset`, otherwise the newest leader's log. A restarted leader
 * may load a high watermark above the committed log from an old checkpoint and delete up to it
 * [REP-100, REP-101].
 */
function reaching({ committed, newestLeader }: PartitionShadow, offset: number): ReplicaLog {
  return committed.end >= offset ? committed.log : (newestLeader?.log ?? committed.log);
}

/**
 * True if a follower differs from the newest leader only in deleted records. A follower moves its
 * log start after appending the same fetch response [REP-82], so this anticipates that move.
 */
export function differsInDeletedOnly(partition: PartitionShadow, replica: ReplicaShadow): boolean {
  const { deletedBelow, newestLeader } = partition;
  if (newestLeader === null || newestLeader === replica) return false;
  const { log } = replica;
  // It is still copying deleted records, which a restarted leader may serve again [LOG-32].
  if (log.end < deletedBelow && newestLeader.log.end >= deletedBelow) return true;
  // A leader whose log ends below the deleted range reuses those offsets [C-42].
  const deleted = log.end < deletedBelow ? newestLeader.logStartOffset : deletedBelow;
  // Its own retention may have deleted more than the leader's [C-45].
  const start = Math.max(deleted, replica.deletedByItself);
  if (start === 0 || log.end < start) return false;
  if (!log.sharedBetween(start, log.end, newestLeader.log)) return false;
  forgetBelow(partition, replica, start);
  return true;
}

/** Compares the replica's log only from `offset`. A batch that spans the offset is kept whole. */
function forgetBelow(partition: PartitionShadow, replica: ReplicaShadow, offset: number): void {
  const { log } = replica;
  const first = log.batchAt(offset);
  const start = first === null ? offset : first.baseOffset;
  const trusted = partition.newestLeader ?? partition.committed;
  log.rebase(start, trusted.log.hashAt(start) ?? partition.committed.log.hashAt(start));
  replica.differsBelow = -1;
}

/** The newest leader decides what is deleted. */
export function noteDeleted(partition: PartitionShadow): void {
  const start = partition.newestLeader?.logStartOffset ?? 0;
  if (start > partition.deletedBelow) partition.deletedBelow = start;
}
