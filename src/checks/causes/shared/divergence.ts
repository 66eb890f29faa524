/** Compares the logs of a partition's replicas, to tell whether the cause of a waiver is still in effect. */
import type { PartitionShadow } from "../cause.ts";

/** True if all replicas are in the ISR, have the committed records, and hold a prefix of the leader's log. */
export function isInSync(partition: PartitionShadow): boolean {
  const { state, assigned, newestLeader, replicas, committed } = partition;
  const isr = state?.isr ?? [];
  if (newestLeader === null || isr.length === 0) return false;
  if (isr.length < (assigned?.length ?? 0)) return false;
  return isr.every((id) => {
    const end = replicas[id]?.log.end ?? -1;
    return end >= committed.end && !divergesFromLeader(partition, id);
  });
}

/** True if some replica has records that its leader does not have, which can keep it from fetching. */
export function hasDivergedReplica(partition: PartitionShadow): boolean {
  return (partition.assigned ?? []).some((id) => divergesFromLeader(partition, id));
}

function divergesFromLeader({ newestLeader, replicas }: PartitionShadow, broker: number): boolean {
  const log = replicas[broker]?.log;
  if (log === undefined || newestLeader === null) return false;
  return log.end > newestLeader.log.end || !newestLeader.log.sharedBelow(log.end, log);
}
