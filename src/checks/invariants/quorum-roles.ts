/**
 * BrokersTakeTheirRoles: a broker of KRaft that has started plays every replica that its metadata give it
 * [MET-5, MET-11].
 *
 * Judged once in the life of a process, a moment after it is registered and goes by its first metadata: what
 * those had is there then, or never.
 */
import type { KafkaObservation, LogDirectoryFailed } from "../../model/kafka/observations.ts";
import type { MetadataApplied } from "../../model/kafka/quorum/observations.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import type { CheckContext, Invariants } from "./invariant.ts";
import type { PartitionGhost } from "./partition-ghost.ts";

type BrokerRegistered = Extract<KafkaObservation, { kind: "BrokerRegistered" }>;

export const ROLES: Invariants = {
  judges: {
    BrokersTakeTheirRoles: {
      description: "A broker that has started plays every replica that its metadata give it.",
      source: "[MET-5], [MET-11], KAFKA-14616",
      promisedWhen: "its log directories are whole",
      clauses: [],
    },
  },
  watch: watchRoles,
};

function watchRoles({ observers, kafka, check }: CheckContext): void {
  const roles = check("BrokersTakeTheirRoles");
  /** By broker: with which metadata its process has begun, and when; until that is judged. */
  const begun = new Map<number, { readonly offset: number; readonly at: Micros }>();
  const known = new Set<number>();
  /** Since when: until then it leads nothing. */
  const registered = new Map<number, Micros>();
  /** End of the metadata that last said who has the replicas of a partition, `topic id/partition`. */
  const assigned = new Map<string, number>();

  observers.on("NodeStarted", (_o, node) => forget(node));
  for (const kind of ["NodeKilled", "NodePoweredOff", "NodeExited", "NodeStopping", "NodePaused"]) {
    observers.on(kind, (_o, node) => forget(node));
  }
  observers.on<LogDirectoryFailed>("LogDirectoryFailed", ({ broker }) => {
    begun.delete(broker);
    // Maybe before it has any metadata.
    known.add(broker);
  });
  observers.on<MetadataApplied>("MetadataApplied", ({ broker, offset }, _node, at) => {
    if (known.has(broker)) return;
    known.add(broker);
    begun.set(broker, { offset, at });
  });
  observers.on<BrokerRegistered>("BrokerRegistered", ({ broker }, _node, at) => {
    registered.set(broker, at);
  });
  kafka.view.quorum.onCommitted(({ baseOffset, records }, at) => {
    for (const [index, record] of records.entries()) {
      const isNew = record.type === "Partition" || record.type === "PartitionChange";
      if (!isNew || record.replicas === undefined) continue;
      assigned.set(`${record.topicId}/${record.partitionId}`, baseOffset + index + 1);
    }
    for (const [broker, { offset, at: since }] of begun) {
      if (at - Math.max(since, registered.get(broker) ?? at) <= SECOND) continue;
      begun.delete(broker);
      for (const partition of kafka.partitions) judge(partition, broker, offset, at);
    }
  });

  function forget(node: number): void {
    for (const [broker, of] of kafka.nodes) {
      if (of !== node) continue;
      begun.delete(broker);
      known.delete(broker);
      registered.delete(broker);
    }
  }

  function judge(partition: PartitionGhost, broker: number, offset: number, at: Micros): void {
    const { view } = partition;
    const since =
      assigned.get(`${view.topicId}/${partition.partition}`) ?? Number.POSITIVE_INFINITY;
    if (since > offset || !partition.assigned?.includes(broker)) return;
    roles.evaluated++;
    if (view.replica(broker).role !== "none") return;
    const observed = `broker ${broker} knows that it has a replica of ${partition.name}, and plays none`;
    roles.fail(at, observed, { partition, brokers: [broker] });
  }
}
