/** Keeps a partition's existing data in its committed log, as a few ranges. */
import type { PartitionShadow } from "./partition-shadow.ts";
import { endOf, type ReplicaLog } from "./replica-log.ts";

/** Existing data counts as acknowledged with acks=all, once every replica has been given it. */
export function commitExisting(partition: PartitionShadow, log: ReplicaLog): void {
  const { assigned, committed } = partition;
  if (!assigned?.every((broker) => holds(partition, broker, log))) return;
  committed.extend(log, log.end, assigned.length);
  committed.highWatermark = log.end;
  committed.acknowledge(0, log.end - 1);
}

function holds(partition: PartitionShadow, broker: number, log: ReplicaLog): boolean {
  return log.sharedBelow(log.end, partition.replica(broker).log);
}

/**
 * If a new leader lacks existing data, this divides it wherever a replica's share begins or ends. Each part is
 * then lost or kept as a whole, and has one cause.
 */
export function splitExisting(partition: PartitionShadow, leader: ReplicaLog): void {
  const committed = partition.doomed ?? partition.committed;
  const { log } = committed;
  if (log.batches[0]?.existing === undefined || log.sharedBelow(log.end, leader)) return;
  for (const replica of partition.replicas) {
    for (const { from, to } of replica?.shortenings ?? []) {
      committed.splitAt(from);
      committed.splitAt(to);
    }
    for (const batch of replica?.log.batches ?? []) {
      if (batch.existing === undefined) break;
      committed.splitAt(batch.baseOffset);
      committed.splitAt(endOf(batch));
    }
  }
}
