/** Remembers the log start offsets of replicas that a reassignment has removed. */
import type { LogStartMoved, ReplicaStopped } from "../../model/kafka/observations.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, ReplicaShadow } from "../invariants/shadow/partition-shadow.ts";

export interface RemovedStart {
  readonly broker: number;
  readonly offset: number;
  readonly removedAt: Micros;
  readonly topicId: string | null;
}

/** The returned function leaves out the replicas of a deleted topic with the same name. */
export function trackRemovedStarts(
  observers: Observers,
  shadow: KafkaShadow,
): (partition: PartitionShadow) => readonly RemovedStart[] {
  const starts = new Map<ReplicaShadow, Omit<RemovedStart, "removedAt">>();
  const removed = new Map<PartitionShadow, RemovedStart[]>();
  observers.on<LogStartMoved>(
    "LogStartMoved",
    ({ topic, partition: index, broker, logStartOffset }) => {
      const partition = shadow.partition(topic, index);
      const replica = partition.replica(broker);
      if (!replica.stray)
        starts.set(replica, { broker, offset: logStartOffset, topicId: partition.view.topicId });
    },
  );
  observers.on<ReplicaStopped>("ReplicaStopped", (o, _node, removedAt) => {
    const partition = shadow.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const start = starts.get(replica);
    if (!o.deleted || start === undefined) return;
    starts.delete(replica);
    removed.set(partition, [...(removed.get(partition) ?? []), { ...start, removedAt }]);
  });
  return (partition) =>
    removed.get(partition)?.filter(({ topicId }) => topicId === partition.view.topicId) ?? [];
}
