/**
 * Replicas that restore a log start offset that a truncation had taken back.
 *
 * A follower that truncates below its log start offset, as after an unclean election, starts its log again
 * at the lower offset. The checkpoint file keeps the higher one until it is next written. If the broker
 * crashes before then, it deletes the records that it has fetched below the checkpoint, and never fetches
 * them again.
 */
import type { Micros, PartitionShadow, ReplicaShadow } from "../cause.ts";
import { defineCause, GONE, LACKS, time } from "../cause.ts";

interface LogStart {
  readonly offset: number;
  /** The truncation that moved the start back, if the checkpoint may still be above `offset`. */
  readonly takenBack?: { readonly from: number; readonly at: Micros } | undefined;
}

interface Dropped {
  readonly partition: PartitionShadow;
  readonly from: number;
  readonly to: number;
  readonly because: string;
}

export const STALE_LOG_START_CHECKPOINT = defineCause({
  name: "stale-log-start-checkpoint",
  clause: "C-1",
  reason: "a replica restored a log start offset that it had taken back",
  fact: "a replica truncated below its log start offset, and restarted with the checkpoint from before",
  reach:
    "the offsets that it dropped and has not fetched again: on that replica, and on all once it leads",
  waives: [...LACKS, ...GONE],
  bug: {
    summary:
      "A follower that truncates below its log start offset and then crashes restores the old start, and stays in sync without the records below it.",
    versions: { on: ["3.9", "4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/stale-log-start-checkpoint.yaml",
    evidence: "real",
    command: "trial run stale-log-start-checkpoint --seed 1 --real",
    needs: { replicas: 2, has: ["deleted-records"] },
  },
  watch({ observers, shadow, waive }) {
    const starts = new Map<ReplicaShadow, LogStart>();
    /** The replicas that have dropped records, and have not led since. */
    const pending = new Map<ReplicaShadow, Dropped>();
    observers.on("LogStartMoved", (o, _node, at) => {
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      const { offset = 0, takenBack } = starts.get(replica) ?? {};
      const isBack = o.reason === "truncation" && o.logStartOffset < offset;
      const from = Math.max(offset, takenBack?.from ?? 0);
      starts.set(replica, {
        offset: o.logStartOffset,
        takenBack: isBack ? { from, at } : takenBack,
      });
    });
    observers.on("LogLoaded", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const replica = partition.replica(o.broker);
      const { offset = 0, takenBack } = starts.get(replica) ?? {};
      const { logStartOffset: restored } = o;
      starts.set(replica, { offset: restored });
      if (takenBack === undefined || restored <= offset || restored > takenBack.from) return;
      const because =
        `broker ${o.broker} moved the start of ${partition.name} back from ${takenBack.from} when it truncated at ` +
        `${time(takenBack.at)}; it restarted at ${time(at)} with a checkpoint of ${restored}, and dropped its log from offset ${offset}`;
      // An offset is no longer covered once the replica has fetched its record again.
      const has = (missing: number): boolean => {
        if (missing < offset || missing >= restored) return false;
        const batch = partition.committed.log.batchAt(missing);
        return batch === null || !replica.log.has(batch);
      };
      const extent = { at, because, partition, offsets: { has }, brokers: [o.broker] };
      waive(extent);
      pending.set(replica, { because, partition, from: offset, to: restored });
    });
    // The followers adopt their leader's log start offset, so the records are now lost on every replica.
    observers.on("BecameLeader", (o, _node, at) => {
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      const dropped = pending.get(replica);
      pending.delete(replica);
      const to = Math.min(dropped?.to ?? 0, starts.get(replica)?.offset ?? 0);
      if (dropped === undefined || to <= dropped.from) return;
      const because = `${dropped.because}; it was elected at ${time(at)}`;
      waive({ ...dropped, at, because, to, epochs: o.leaderEpoch - 1 });
    });
  },
});
