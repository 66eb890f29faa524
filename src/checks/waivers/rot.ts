/**
 * Corruption on a running broker's disk. Followers reject the batch and consumers get an error, but
 * the leader finds out only at its next start [LOG-16].
 */
import type { LogLoaded } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import type { ReplicaShadow } from "../invariants/partition-shadow.ts";
import type { FaultFact } from "./disks.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

export function watchRot(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const open = new Map<ReplicaShadow, Waiver[]>();
  const repaired = (o: Pick<LogLoaded, "topic" | "partition" | "broker">, at: Micros): void => {
    if (open.size === 0) return;
    const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
    for (const waiver of open.get(replica) ?? []) waiver.close(at);
  };
  // Recovery scans only the unflushed segments, so it can drop one corrupt batch and keep another.
  observers.onStep("SegmentsRecovered", (step, _node, at) => {
    if (step.isIntact) repaired(step, at);
  });
  observers.on("LogLoaded", (o, _node, at) => {
    if (o.logEndOffset === 0) repaired(o, at);
  });
  observers.on<FaultFact>("FaultStarted", ({ fault, targets }, _node, at) => {
    if (fault.kind !== "bit-rot") return;
    for (const partition of shadow.partitions) {
      for (const replica of partition.replicas) {
        if (replica === undefined || replica.log.end === 0) continue;
        const { broker } = replica;
        if (!targets.includes(`b${broker}`)) continue;
        const because =
          `the disk of broker ${broker} corrupted data at ${time(at)}, and that broker leads ` +
          `${partition.name}; records after a corrupt batch cannot be read or replicated`;
        const isReached = () => partition.newestLeader?.broker === broker;
        const waiver = registry.open("unreadable-batch", { at, because, partition, isReached });
        open.set(replica, [...(open.get(replica) ?? []), waiver]);
      }
    }
  });
}
