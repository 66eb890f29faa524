/** Logs with no leader epoch to compare, because all their records were deleted [LOG-30, EPO-4]. */
import type {
  Micros,
  Occurrence,
  OfReplica,
  PartitionShadow,
  ReplicaShadow,
  Watch,
} from "../cause.ts";
import { defineCause, GONE, identityOf, LACKS, mapIn, time, topicCreatedAt } from "../cause.ts";

export const RESTARTED_LOG = defineCause({
  name: "restarted-log",
  clause: "C-45",
  reason: "a replica with an emptied log rejoined without the records at reused offsets",
  fact: "a replica whose log was emptied by retention or DeleteRecords continues at a later offset, without the leader's earlier records",
  reach: "that replica, below its new log start offset",
  waives: [...LACKS, "LogMatching", ...GONE],
  bug: {
    summary:
      "A replica whose log retention has emptied cannot detect that a new leader has reused its offsets. It rejoins the ISR without the records there, and a clean election loses them.",
    versions: { on: ["4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/restarted-log.yaml",
    evidence: "real",
    command: "trial run restarted-log --seed 1 --real",
    needs: { replicas: 2, has: ["deleted-records", "unclean-elections"] },
  },
  watch(context) {
    const { observers, shadow, waive } = context;
    const restarts = watchElections(context);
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
      waive({
        at,
        because,
        partition,
        offsets: { has },
        brokers: [o.broker],
        checks: [...LACKS, "LogMatching"],
      });
      restarts.set(partition.replica(o.broker), { at, because, from });
    };
    observers.on("LogStartMoved", (o, _node, at) => {
      const own = mapIn(starts, shadow.partition(o.topic, o.partition));
      const before = own.get(o.broker) ?? 0;
      const { logStartOffset: start } = o;
      if (o.reason === "truncation" && before > start) restartedLog(o, start, at);
      own.set(o.broker, start);
    });
    observers.on("ReplicaStopped", (o) => {
      if (o.deleted) starts.get(shadow.partition(o.topic, o.partition))?.delete(o.broker);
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

type Restarts = Map<ReplicaShadow, Occurrence & { readonly from: number }>;

/** Once such a replica leads, the records that it skipped are below the log start offset. */
function watchElections({ shadow, waive }: Watch): Restarts {
  const restarts: Restarts = new Map();
  shadow.onStateWritten((partition, { state: { leader }, before, at }) => {
    if (leader < 0 || leader === before?.leader || !before?.isr.includes(leader)) return;
    const replica = partition.replica(leader);
    const restart = restarts.get(replica);
    if (restart === undefined || restart.at < topicCreatedAt(partition, at)) return;
    const skipped = partition.committed.log.batches.filter(
      (batch) =>
        partition.deletedBelow <= batch.baseOffset &&
        batch.baseOffset < Math.min(restart.from, replica.logStartOffset) &&
        !replica.log.has(batch),
    );
    const records = new Set(skipped.flatMap((batch) => batch.records.map(identityOf)));
    if (records.size > 0) waive({ at, because: restart.because, partition, records, checks: GONE });
  });
  return restarts;
}
