/**
 * A leader that cannot find a fetch offset behind a corrupt batch length takes the follower to be at its log
 * end, and commits records that the follower lacks.
 */
import type { HighWatermarkMoved } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { ReplicaShadow } from "../invariants/shadow/partition-shadow.ts";
import { LACKS } from "./groups-of-checks.ts";
import type { WaiverRegistry } from "./registry.ts";

type Raise = Pick<HighWatermarkMoved, "topic" | "partition" | "broker" | "to">;

export function watchCorruptLengths(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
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
    const from = Math.min(...(partition.assigned ?? []).map((id) => partition.replica(id).log.end));
    if (from >= to) return;
    const because =
      `a batch length in the log of ${partition.name} on broker ${broker} was corrupted at ${time(since)}, ` +
      `and that broker committed offsets ${from} to ${to - 1} before its followers had them`;
    const cause = { at, because, partition };
    registry.open("corrupt-length-commits", {
      ...cause,
      from,
      to,
      epochs: leader.leaderEpoch,
      checks: LACKS,
    });
    registry.open("corrupt-length-commits", {
      ...cause,
      until: at,
      checks: ["HighWatermarkFromFetches"],
    });
  };
  observers.on("HighWatermarkMoved", (o, _node, at) => {
    if (o.isLeader) raised(o, at);
  });
  observers.onStep("HighWatermarkRaised", (step, _node, at) => raised(step, at));
}
