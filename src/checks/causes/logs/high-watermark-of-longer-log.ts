/** The checkpoint of a high watermark does not say which log it was written for. */
import { defineCause, LACKS, time } from "../cause.ts";

export const HIGH_WATERMARK_OF_LONGER_LOG = defineCause({
  name: "high-watermark-of-longer-log",
  clause: "C-1",
  reason: "a replica restored a stale high watermark",
  fact: "a restarted replica restored a high watermark that it had checkpointed before it lost records",
  reach: "the offsets that it wrongly considers committed, until all replicas are in sync again",
  remedies: ["flush"],
  waives: LACKS,
  bug: {
    name: "stale-high-watermark-checkpoint",
    summary:
      "A replica that lost or truncated records and fetched others can restore the high watermark of its old log, and treat uncommitted records as committed.",
    versions: { on: ["3.9", "4.4"] },
    harm: "exposes uncommitted records; that it loses them is only suspected",
    evidence: "real",
    command: "trial compare stale-high-watermark-checkpoint --kafka 4.4",
    needs: { replicas: 2 },
  },
  watch({ observers, shadow, waive }) {
    observers.on("LogLoaded", ({ topic, partition: index, broker }, _node, at) => {
      const partition = shadow.partition(topic, index);
      const raise = partition.replica(broker).staleRaiseAt(at);
      if (raise === undefined) return;
      const because =
        `broker ${broker} restarted at ${time(at)} with a high watermark that it had checkpointed for a longer log, ` +
        `and treated offsets ${raise.from} to ${raise.to - 1} of ${partition.name} as committed`;
      const { from, to } = raise;
      const extent = { at, because, partition, from, to };
      waive({ ...extent, epochs: partition.state?.leaderEpoch ?? 0, untilInSync: true });
      // The loss that shortened the log has its own waiver, which must not explain the restored value.
      const own = { brokers: [broker], checks: ["FollowerHighWatermark"] as const, until: at };
      waive({ ...extent, ...own });
    });
  },
});
