/** Logs with no leader epoch to compare, because all their records were deleted [LOG-30, EPO-4]. */
import type { Micros, OfReplica, PartitionShadow } from "../cause.ts";
import { defineCause, LACKS, mapIn, time } from "../cause.ts";

export const RESTARTED_LOG = defineCause({
  name: "restarted-log",
  clause: "C-45",
  reason: "each replica applies retention on its own",
  fact: "a replica whose log was emptied by retention continues at a later offset, without the leader's earlier records",
  reach: "that replica, below its new log start offset",
  waives: [...LACKS, "LogMatching"],
  watch({ observers, shadow, waive }) {
    /** By broker: its log start offset. */
    const starts = new Map<PartitionShadow, Map<number, number>>();
    /**
     * A log that restarts above the leader's log start offset lacks the earlier records [C-45,
     * REP-88, REP-90].
     */
    const restartedLog = (o: OfReplica, from: number, at: Micros) => {
      const partition = shadow.partition(o.topic, o.partition);
      const had = starts.get(partition)?.get(o.broker) ?? 0;
      const because =
        `broker ${o.broker} had deleted its whole log of ${partition.name}, up to offset ${had}, and continued at ${from} at ` +
        `${time(at)} without fetching the earlier records`;
      // A record that the replica had fetched before it deleted it is not affected.
      const has = (offset: number): boolean => {
        if (offset >= from) return false;
        const batch = partition.committed.log.batchAt(offset);
        return batch === null || !partition.replica(o.broker).log.has(batch);
      };
      waive({ at, because, partition, offsets: { has }, brokers: [o.broker] });
    };
    observers.on("LogStartMoved", (o, _node, at) => {
      const own = mapIn(starts, shadow.partition(o.topic, o.partition));
      const before = own.get(o.broker) ?? 0;
      const { logStartOffset: start } = o;
      if (o.reason === "truncation" && before > start) restartedLog(o, start, at);
      own.set(o.broker, start);
    });
    /**
     * The log ends at its start offset, or below it after a power loss. It has no leader epoch, so
     * the follower continues from there whatever the leader has below.
     */
    const emptied = (o: OfReplica, end: number, at: Micros) => {
      const had = starts.get(shadow.partition(o.topic, o.partition))?.get(o.broker) ?? 0;
      if (end > 0 && had >= end) restartedLog(o, end, at);
    };
    observers.on("BecameFollower", (o, _node, at) => emptied(o, o.logEndOffset, at));
    observers.on("LogTruncated", (o, _node, at) => {
      if (o.reason === "divergence") emptied(o, o.to, at);
    });
  },
});
