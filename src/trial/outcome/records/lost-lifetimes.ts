/** Finds out for how long a record that was lost in the end could still have been read. */
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";

export interface LostRecord {
  readonly partition: string;
  readonly producer: string;
  readonly acknowledgedAt: Micros;
  /** It is negative for a record that was sent with acks=0 and never seen. */
  readonly offset: number;
}

/**
 * A record exists while the broker that took it acts as the leader, and then until a broker that lacks it
 * begins to lead. Returns the time of the acknowledgment if nothing shows that the record existed for
 * longer.
 */
export function existedUntil(record: LostRecord, watch: ClusterWatch): Micros {
  const { partition, producer, acknowledgedAt: since } = record;
  const leader = brokerName(
    watch.statesOf(partition).findLast(({ at }) => at <= since)?.leader ?? -1,
  );
  const holder =
    watch.traffic.routesOf(producer, partition).findLast(({ at }) => at <= since)?.broker ?? leader;
  if (watch.machineAt(holder, since) === "down" || !watch.actsAsLeader(partition, holder, since))
    return since;
  const offset = record.offset >= 0 ? record.offset : offsetOn(holder, record, watch);
  if (offset < 0) return since;
  const exit = watch.stopsOf(holder).find(({ state, at }) => state === "down" && at >= since);
  const resignation = watch.beliefs
    .of(partition)
    .find(
      (role) =>
        role.at >= since && brokerName(role.broker) === holder && role.leader !== role.broker,
    );
  const ledUntil = Math.min(exit?.at ?? Infinity, resignation?.at ?? Infinity);
  if (ledUntil === Infinity) return since;
  if (holder !== leader) return ledUntil;
  const successor = watch.logs
    .of(partition)
    .find(({ kind, at, end }) => kind === "leads" && at >= since && end <= offset);
  return Math.max(ledUntil, successor?.at ?? 0);
}

/** With acks=0, only the broker knows whether a record arrived. Returns -1 unless it took one right away. */
function offsetOn(
  broker: string,
  { partition, acknowledgedAt }: LostRecord,
  watch: ClusterWatch,
): number {
  const next = watch.stalls
    .appendsTo(partition)
    .find((append) => append.at >= acknowledgedAt && brokerName(append.broker) === broker);
  return next !== undefined && next.at - acknowledgedAt < LATE_FROM ? next.offset : -1;
}
