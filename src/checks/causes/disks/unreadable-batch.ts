/**
 * Corruption on a running broker's disk. Followers reject the batch and consumers get an error, but
 * the leader finds out only at its next start [LOG-16].
 *
 * No checksum covers a batch's length. If it points beyond the end of the file, `FileLogInputStream` reports the
 * end of the segment, and `LocalLog.read` continues with the next one. The follower accepts the gap, as it
 * must for a compacted log. Only real Kafka shows this, because the model's batches have no length field.
 */
import type { Micros, OfReplica, ReplicaShadow, Waiver } from "../cause.ts";
import { defineCause, GONE, MISSED, SKIPS, STALLED, time } from "../cause.ts";

interface Rot {
  readonly waiver: Waiver;
  /** The log end offset when the disk corrupted data. Later batches are intact. */
  readonly end: number;
}

export const UNREADABLE_BATCH = defineCause({
  name: "unreadable-batch",
  clause: "C-1",
  reason: "a batch on the leader's disk is corrupt",
  fact: "a batch on the leader's disk is corrupt, so the records after it cannot be read or replicated, or a follower skips the rest of its segment",
  reach:
    "the partitions that the broker leads, until it has recovered or replaced their logs. A loss is waived only for the offsets that a follower skipped",
  remedies: ["three-replicas"],
  waives: [...STALLED, ...SKIPS, "lost-write", ...MISSED],
  watch({ observers, effectsOf, shadow, waive }) {
    const open = new Map<ReplicaShadow, Rot[]>();
    const repaired = (o: OfReplica, at: Micros): void => {
      if (open.size === 0) return;
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      for (const { waiver } of open.get(replica) ?? []) waiver.close(at);
    };
    // Recovery scans only the unflushed segments, so it can drop one corrupt batch and keep another.
    observers.onStep("SegmentsRecovered", (step, _node, at) => {
      if (step.isIntact) repaired(step, at);
    });
    observers.on("LogLoaded", (o, _node, at) => {
      if (o.logEndOffset === 0) repaired(o, at);
    });
    observers.on(
      "LogAppended",
      ({ topic, partition: index, broker, asLeader, batch }, _node, at) => {
        if (open.size === 0 || asLeader) return;
        const partition = shadow.partition(topic, index);
        const follower = partition.replica(broker);
        const [from, to] = [follower.endBeforeAppend, batch.baseOffset];
        const leader = partition.replicas[follower.leader];
        if (from >= to || leader === undefined) return;
        const skipped = leader.log.batchAt(from);
        if (skipped === null || leader.emptied.has(skipped)) return;
        const rot = open
          .get(leader)
          ?.findLast(({ waiver, end }) => waiver.until > at && from < end);
        if (rot === undefined) return;
        const because =
          `the disk of broker ${leader.broker} corrupted data at ${time(rot.waiver.extent.at)}, and broker ${broker} ` +
          `copied its log of ${partition.name} without offsets ${from} to ${to - 1} at ${time(at)}`;
        const gap = { at, because, partition, from, to };
        waive({ ...gap, checks: [...SKIPS, ...GONE, ...MISSED] });
      },
    );
    observers.on("FaultStarted", ({ fault, targets }, _node, at) => {
      if (!effectsOf(fault).disk?.corrupts) return;
      for (const partition of shadow.partitions) {
        for (const replica of partition.replicas) {
          if (replica === undefined || replica.log.end === 0) continue;
          const { broker } = replica;
          if (!targets.includes(`b${broker}`)) continue;
          const because =
            `the disk of broker ${broker} corrupted data at ${time(at)}, and that broker leads ` +
            `${partition.name}; records after a corrupt batch cannot be read or replicated`;
          const isReached = () => partition.newestLeader?.broker === broker;
          const waiver = waive({ at, because, partition, isReached, checks: STALLED });
          open.set(replica, [...(open.get(replica) ?? []), { waiver, end: replica.log.end }]);
        }
      }
    });
  },
});
