/** A write waits for the high watermark by offset alone, after all appends of its request [REP-34]. */
import type { Micros, RecordBatch, ReplicaShadow } from "../cause.ts";
import { defineCause, endOf, GONE, getOrCreate, identityOf, time } from "../cause.ts";

const OF_OFFSETS = ["inconsistent-offsets", "OffsetImmutability"] as const;
const OF_RECORDS = [...OF_OFFSETS, "NoAcknowledgedWriteLost", ...GONE] as const;

/** A batch that was above a leader's high watermark when the leader became a follower. */
interface Uncommitted {
  readonly batch: RecordBatch;
  readonly deposedAt: Micros;
}

export const ACKNOWLEDGED_AFTER_TRUNCATION = defineCause({
  name: "acknowledged-after-truncation",
  clause: "C-1",
  reason: "a reelected leader acknowledged a write that it had truncated as a follower",
  fact: "while a produce request waited for another partition, a leader was deposed, truncated the request's uncommitted batch, and was reelected",
  reach: "the records of that batch, and the offsets at which they were acknowledged",
  waives: OF_RECORDS,
  bug: {
    summary:
      "While a produce request waits for one partition's disk, the broker can truncate the request's write to another partition, lead it again, and acknowledge that write.",
    versions: { on: ["3.9", "4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/acknowledged-after-truncation.yaml",
    evidence: "real",
    command: "trial run acknowledged-after-truncation --seed 1 --real",
    needs: { replicas: 2, has: ["flushed-writes"] },
  },
  watch({ observers, shadow, waive }) {
    const leaders = new Set<ReplicaShadow>();
    const uncommitted = new Map<ReplicaShadow, Uncommitted[]>();
    observers.on("BecameLeader", (o) => {
      leaders.add(shadow.partition(o.topic, o.partition).replica(o.broker));
    });
    observers.on("BecameFollower", (o, _node, deposedAt) => {
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      if (!leaders.delete(replica)) return;
      const { log, highWatermark } = replica;
      for (const batch of log.batches.slice(log.indexOf(highWatermark)))
        getOrCreate(uncommitted, replica, () => []).push({ batch, deposedAt });
    });
    observers.onStep("HeldWriteAcknowledged", (step, _node, at) => {
      const { broker, baseOffset } = step;
      const partition = shadow.partition(step.topic, step.partition);
      const replica = partition.replica(broker);
      const first = identityOf(step.batch.records[0]);
      const own = uncommitted
        .get(replica)
        ?.findLast(
          ({ batch }) => batch.baseOffset === baseOffset && identityOf(batch.records[0]) === first,
        );
      if (own === undefined || replica.log.valueAt(baseOffset) === first) return;
      const truncation = replica.shortenings.find(
        (one) => one.kind === "truncated" && one.at >= own.deposedAt && one.from <= baseOffset,
      );
      if (truncation === undefined) return;
      const reelection = replica.terms.find((term) => term.at >= truncation.at);
      if (reelection === undefined) return;
      const because =
        `broker ${broker} truncated offset ${baseOffset} of ${partition.name} at ${time(truncation.at)}, ` +
        `led again in epoch ${reelection.leaderEpoch}, and acknowledged the truncated write at ${time(at)}`;
      const extent = { at, because, partition, from: baseOffset, to: endOf(own.batch) };
      waive({ ...extent, checks: OF_OFFSETS });
      waive({ ...extent, records: new Set(own.batch.records.flatMap(({ value }) => value ?? [])) });
    });
  },
});
