/** Compares the logs of a partition's replicas, to tell whether the cause of a waiver is still in effect. */
import type { OffsetsReached, PartitionShadow, Waive } from "../cause.ts";
import { LACKS, LOGS_DIFFER, STALLED } from "../cause.ts";

/** What a cause shares with others that leave two replicas with different records at the same offsets. */
export const DIVERGED = {
  clause: "C-17",
  reach:
    "the partition from the first lost or differing offset, until all replicas are in sync and have the same log",
  waives: [...LACKS, ...LOGS_DIFFER, ...STALLED],
} as const;

/** Nothing reconciles such logs. They stall only while they really differ. */
export function waiveDiverged(waive: Waive, extent: OffsetsReached): void {
  const differ = (): boolean => hasDivergedReplica(extent.partition);
  const span = { ...extent, untilInSync: true, persists: differ };
  waive({ ...span, checks: [...LACKS, ...LOGS_DIFFER] });
  waive({ ...span, checks: STALLED, isReached: differ });
}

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
