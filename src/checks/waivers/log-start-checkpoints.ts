/**
 * Replicas that restore a log start offset that a truncation had taken back.
 *
 * A follower that truncates below its log start offset, as after an unclean election, starts its log again
 * at the lower offset. The checkpoint file keeps the higher one until it is next written. If the broker
 * crashes before then, it deletes the records that it has fetched below the checkpoint, and never fetches
 * them again.
 */
import type { BecameLeader, LogLoaded, LogStartMoved } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, ReplicaShadow } from "../invariants/shadow/partition-shadow.ts";
import type { WaiverRegistry } from "./registry.ts";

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

export function watchLogStartCheckpoints(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const starts = new Map<ReplicaShadow, LogStart>();
  /** The replicas that have dropped records, and have not led since. */
  const pending = new Map<ReplicaShadow, Dropped>();
  observers.on<LogStartMoved>("LogStartMoved", (o, _node, at) => {
    const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
    const { offset = 0, takenBack } = starts.get(replica) ?? {};
    const isBack = o.reason === "truncation" && o.logStartOffset < offset;
    const from = Math.max(offset, takenBack?.from ?? 0);
    starts.set(replica, { offset: o.logStartOffset, takenBack: isBack ? { from, at } : takenBack });
  });
  observers.on<LogLoaded>("LogLoaded", (o, _node, at) => {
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
    registry.open("stale-log-start-checkpoint", extent);
    pending.set(replica, { because, partition, from: offset, to: restored });
  });
  // The followers adopt their leader's log start offset, so the records are now lost on every replica.
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
    const dropped = pending.get(replica);
    pending.delete(replica);
    const to = Math.min(dropped?.to ?? 0, starts.get(replica)?.offset ?? 0);
    if (dropped === undefined || to <= dropped.from) return;
    const because = `${dropped.because}; it was elected at ${time(at)}`;
    registry.open("stale-log-start-checkpoint", {
      ...dropped,
      at,
      because,
      to,
      epochs: o.leaderEpoch - 1,
    });
  });
}
