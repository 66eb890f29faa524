/** Truncating to the high watermark can drop committed records [C-16, C-17]. */
import { defineCause, LACKS, type Micros, type ReplicaShadow, SECOND, time } from "../cause.ts";

/** Twice the default of `replica.high.watermark.checkpoint.interval.ms`. */
const CHECKPOINT_AGE = 10 * SECOND;

interface Mark {
  readonly at: Micros;
  readonly checkpointed: number;
  readonly newest: number;
}

export const CUT_TO_HIGH_WATERMARK = defineCause({
  name: "cut-to-high-watermark",
  clause: "C-16",
  reason: "followers truncate to their high watermark before Kafka 0.11",
  fact: "before 0.11, a follower truncates to its own high watermark and can drop committed records",
  reach:
    "the partition from the replica's last checkpointed high watermark, until all replicas are in sync again",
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
    affects: (facts) => facts.features.truncation === "hw",
  },
  watch({ observers, facts, shadow, waive }) {
    /** The high watermark that each replica must have checkpointed by now. */
    const marks = new Map<ReplicaShadow, Mark>();
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (facts.features.truncation === "epoch") return;
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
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
      // Its high watermark cannot be older than the last checkpoint.
      const from = Math.max(o.to, marks.get(partition.replica(o.broker))?.checkpointed ?? 0);
      const epochs = partition.state?.leaderEpoch ?? 0;
      waive({ at, because, partition, from, epochs, untilInSync: true });
    });
  },
});
