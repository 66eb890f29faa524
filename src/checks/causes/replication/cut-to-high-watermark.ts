/** Truncating to the high watermark can drop committed records [C-16, C-17]. */
import type { Micros, ReplicaShadow, Waiver } from "../cause.ts";
import { defineCause, getOrCreate, LACKS, SECOND, time } from "../cause.ts";

/** Twice the default of `replica.high.watermark.checkpoint.interval.ms`. */
const CHECKPOINT_AGE = 10 * SECOND;

interface Mark {
  readonly at: Micros;
  readonly checkpointed: number;
  readonly newest: number;
}

/** A follower's leader, which may remember a fetch from before a truncation. */
interface Following {
  readonly leader: number;
  /** True if the follower had the same leader before its last role change. */
  readonly isUnchanged: boolean;
}

export const CUT_TO_HIGH_WATERMARK = defineCause({
  name: "cut-to-high-watermark",
  clause: "C-16",
  reason: "followers truncate to their high watermark before Kafka 0.11",
  fact: "before 0.11, a follower truncates to its own high watermark and can drop committed records",
  reach:
    "the partition from the replica's last checkpointed high watermark, until all replicas are in sync again. If the leader is unchanged, the truncated offsets stay covered until the follower has fetched them again",
  remedies: ["newer-release"],
  waives: LACKS,
  bug: {
    name: "truncation-to-high-watermark",
    summary:
      "A follower truncates to its own high watermark, which can drop committed records or leave replicas with different logs.",
    versions: "before 0.11",
    harm: "loses acknowledged records",
    evidence: "upstream",
    ticket: "KAFKA-1211",
    needs: { features: { truncation: "hw" }, replicas: 2 },
  },
  watch({ observers, facts, shadow, waive }) {
    /** The high watermark that each replica must have checkpointed by now. */
    const marks = new Map<ReplicaShadow, Mark>();
    const following = new Map<ReplicaShadow, Following>();
    /** The waivers for the records that each follower has yet to fetch again. */
    const refetching = new Map<ReplicaShadow, Waiver[]>();
    observers.on("BecameFollower", ({ topic, partition, broker, leader }) => {
      if (facts.features.truncation === "epoch") return;
      const replica = shadow.partition(topic, partition).replica(broker);
      following.set(replica, { leader, isUnchanged: following.get(replica)?.leader === leader });
    });
    observers.on("BecameLeader", ({ topic, partition, broker }) => {
      if (following.size > 0) following.delete(shadow.partition(topic, partition).replica(broker));
    });
    const closeRefetched = (replica: ReplicaShadow, at: Micros): void => {
      const waivers = refetching.get(replica);
      if (waivers === undefined) return;
      for (const waiver of waivers)
        if (replica.log.end >= (waiver.extent.to ?? 0)) waiver.close(at);
      if (waivers.every(({ until }) => until <= at)) refetching.delete(replica);
    };
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (facts.features.truncation === "epoch") return;
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      if (refetching.size > 0 && !o.isLeader) closeRefetched(replica, at);
      const mark = marks.get(replica);
      if (mark !== undefined && at - mark.at < CHECKPOINT_AGE) return;
      marks.set(replica, { at, checkpointed: mark?.newest ?? 0, newest: o.to });
    });
    // A loaded high watermark is at most the log end offset, which is 0 for a recreated topic or replica.
    observers.on("LogLoaded", (o) => {
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      const mark = marks.get(replica);
      if (mark === undefined) return;
      marks.set(replica, {
        at: mark.at,
        checkpointed: Math.min(mark.checkpointed, o.logEndOffset),
        newest: Math.min(mark.newest, o.logEndOffset),
      });
    });
    observers.on("LogTruncated", (o, _node, at) => {
      if (facts.features.truncation === "epoch") return;
      if (o.reason !== "highWatermark" || o.to >= o.from) return;
      const partition = shadow.partition(o.topic, o.partition);
      const because =
        `followers truncate to their high watermark before Kafka 0.11, and broker ${o.broker} truncated ` +
        `${partition.name} from ${o.from} to ${o.to} at ${time(at)}`;
      const replica = partition.replica(o.broker);
      // Its high watermark cannot be older than the last checkpoint.
      const from = Math.max(o.to, marks.get(replica)?.checkpointed ?? 0);
      const epochs = partition.state?.leaderEpoch ?? 0;
      const extent = { at, because, partition, from, epochs, untilInSync: true };
      const followed = following.get(replica);
      if (followed?.isUnchanged === true && from < o.from) {
        // A leader that stays in office keeps the follower's last fetch offset. It can commit the truncated
        // records later, even if the follower had every committed record when the ISR became full.
        const persists = (): boolean =>
          partition.state?.leader === followed.leader && replica.log.end < o.from;
        getOrCreate(refetching, replica, () => []).push(waive({ ...extent, to: o.from, persists }));
      }
      waive(extent);
    });
  },
});
