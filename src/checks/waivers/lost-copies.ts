/**
 * Committed records that the whole ISR lost, in a partition that has had no leader since. Other
 * losses show when a leader takes over without the records, which never happens here.
 */
import type { LogLoaded } from "../../model/kafka/observations.ts";
import type { Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { GONE } from "./groups-of-checks.ts";
import type { WaiverRegistry } from "./registry.ts";
import type { ReplicaFacts } from "./replicas.ts";

interface Parts {
  readonly shadow: KafkaShadow;
  readonly registry: WaiverRegistry;
  readonly replicas: ReplicaFacts;
}

export function watchLostCopies(observers: Observers, { shadow, registry, replicas }: Parts): void {
  observers.on<LogLoaded>("LogLoaded", ({ topic, partition: index, broker }, _node, at) => {
    const partition = shadow.partition(topic, index);
    const replica = partition.replica(broker);
    const loss = replica.shortenings.at(-1);
    if (replica !== partition.newestLeader || loss?.at !== at || loss.kind !== "lost") return;
    const { from, to } = loss;
    const cause = replicas.lostBy(partition, broker, from);
    if (cause === null) return;
    const epoch = partition.newestLeaderEpoch;
    const isr = (): readonly number[] =>
      partition.writes.findLast(({ state }) => state.isr.length > 0)?.state.isr ?? [];
    // The records are not gone while another member of the ISR can be elected with them.
    const areGone = (offset: number = from): boolean =>
      replica === partition.newestLeader &&
      partition.newestLeaderEpoch === epoch &&
      isr().includes(broker) &&
      isr().every((id) => replicas.lostBy(partition, id, offset) !== null);
    const extent = { at, partition, from, to, checks: GONE };
    const id = partition.assigned?.length === 1 ? "only-copy-lost" : "last-replica-lost-records";
    registry.open(id, {
      ...extent,
      because: `${cause}; it was the last member of the ISR of ${partition.name}`,
      isReached: (_, finding) => isr().length === 1 && areGone(finding?.offset),
    });
    registry.open("all-replicas-lost-records", {
      ...extent,
      because: () => `${cause}; no member of the ISR [${isr().join(", ")}] still had the records`,
      isReached: (_, finding) => isr().length > 1 && areGone(finding?.offset),
    });
  });
}
