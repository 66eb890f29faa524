/**
 * A leader that cannot find a fetch offset behind a corrupt batch length takes the follower to be at its log
 * end, and commits records that the follower lacks.
 */
import type { Micros, OfReplica, ReplicaShadow } from "../cause.ts";
import { defineCause, LACKS, time } from "../cause.ts";

type Raise = OfReplica & { readonly to: number };

export const CORRUPT_LENGTH_COMMITS = defineCause({
  name: "corrupt-length-commits",
  clause: "C-1",
  reason: "a leader with a corrupt batch length committed records that its followers lacked",
  fact: "bit rot hit the length of a batch on a real broker, which then raised its high watermark beyond a follower's log",
  reach:
    "the offsets between that follower's log end and the high watermark, up to that leader epoch",
  waives: [...LACKS, "HighWatermarkFromFetches"],
  bug: {
    summary:
      "A leader with a corrupt batch length takes its followers to be caught up, and acknowledges writes that only it has.",
    versions: { on: ["4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/corrupt-length-commits.yaml",
    evidence: "real",
    command: "trial run corrupt-length-commits --seed 2 --real",
    needs: { replicas: 2 },
    isOnlyReal: true,
  },
  watch({ observers, shadow, waive }) {
    const corrupt = new Map<ReplicaShadow, Micros>();
    observers.onStep("BatchLengthCorrupted", ({ log }, node, at) => {
      const partition = shadow.partitions.find(({ name }) => name === log);
      for (const [broker, own] of shadow.nodes) {
        if (own === node && partition !== undefined) corrupt.set(partition.replica(broker), at);
      }
    });
    observers.on("LogLoaded", ({ topic, partition, broker, logEndOffset }) => {
      if (logEndOffset === 0) corrupt.delete(shadow.partition(topic, partition).replica(broker));
    });
    const raised = ({ topic, partition: index, broker, to }: Raise, at: Micros): void => {
      if (corrupt.size === 0) return;
      const partition = shadow.partition(topic, index);
      const leader = partition.replica(broker);
      const since = corrupt.get(leader);
      if (since === undefined) return;
      const from = Math.min(
        ...(partition.assigned ?? []).map((id) => partition.replica(id).log.end),
      );
      if (from >= to) return;
      const because =
        `a batch length in the log of ${partition.name} on broker ${broker} was corrupted at ${time(since)}, ` +
        `and that broker committed offsets ${from} to ${to - 1} before its followers had them`;
      const cause = { at, because, partition };
      waive({ ...cause, from, to, epochs: leader.leaderEpoch, checks: LACKS });
      waive({ ...cause, until: at, checks: ["HighWatermarkFromFetches"] });
    };
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (o.isLeader) raised(o, at);
    });
    observers.onStep("HighWatermarkRaised", (step, _node, at) => raised(step, at));
  },
});
