/**
 * Damage on a disk that serves: followers refuse the batch, consumers get an error at it, and the leader
 * finds out only when it starts the next time [LOG-16].
 */
import type { LogLoaded } from "../../model/kafka/observations.ts";
import { type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { ReplicaGhost } from "../invariants/partition-ghost.ts";
import type { FaultFact } from "./disks.ts";
import type { Ledger, Waiver } from "./ledger.ts";

export function watchRot(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  const open = new Map<ReplicaGhost, Waiver[]>();
  // Recovery that drops the corrupt batches repairs the log, and so does starting over with an empty one.
  observers.on<LogLoaded>("LogLoaded", (o, _node, at) => {
    if (o.droppedBatches === 0 && o.logEndOffset > 0) return;
    const replica = ghost.partition(o.topic, o.partition).replica(o.broker);
    for (const waiver of open.get(replica) ?? []) waiver.close(at);
  });
  observers.on<FaultFact>("FaultStarted", ({ fault, targets }, _node, at) => {
    if (fault.kind !== "bit-rot") return;
    for (const partition of ghost.partitions) {
      for (const replica of partition.replicas) {
        if (replica === undefined || replica.log.end === 0) continue;
        const { broker } = replica;
        if (!targets.includes(`b${broker}`)) continue;
        const because =
          `the disk of broker ${broker} damaged what it held at ${time(at)}, and broker ${broker} leads ` +
          `${partition.name}: what lies behind a damaged batch is neither read nor copied`;
        const isReached = () => partition.newestLeader?.broker === broker;
        const waiver = ledger.open("unreadable-batch", { at, because, partition, isReached });
        open.set(replica, [...(open.get(replica) ?? []), waiver]);
      }
    }
  });
}
