/**
 * BrokersTakeTheirRoles: after startup, a KRaft broker hosts every replica that its metadata
 * assigns to it [MET-5, MET-11].
 *
 * Checked once per incarnation, shortly after the broker has registered and applied its first
 * metadata.
 */
import { type Micros, SECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

export const ROLES = {
  guarantees: {
    BrokersTakeTheirRoles: {
      description: "After startup, a broker hosts every replica that its metadata assigns to it.",
      source: "[MET-5], [MET-11], KAFKA-14616",
      promisedWhen: "its log directories are healthy",
      clauses: [],
    },
  },
  watch: watchRoles,
} satisfies Invariants;

const INTERRUPTIONS = [
  "NodeKilled",
  "NodePoweredOff",
  "NodeExited",
  "NodeStopping",
  "NodePaused",
] as const;

function watchRoles({ observers, kafka, check }: CheckContext): void {
  const roles = check("BrokersTakeTheirRoles");
  /** The first metadata offset that each broker applied, and when. Removed once checked. */
  const begun = new Map<number, { readonly offset: number; readonly at: Micros }>();
  const known = new Set<number>();
  /** When each broker registered. It leads nothing before that. */
  const registered = new Map<number, Micros>();
  /** End offset of the last record that assigned each partition's replicas, by `topic id/partition`. */
  const assigned = new Map<string, number>();

  /** The nodes whose current process has an offline log directory. */
  const damaged = new Set<number>();

  observers.on("NodeStarted", (_o, node) => {
    damaged.delete(node);
    forget(node);
  });
  for (const kind of INTERRUPTIONS) {
    observers.on(kind, (_o, node) => forget(node));
  }
  observers.on("LogDirectoryFailed", ({ broker }, node) => {
    begun.delete(broker);
    // The directory may fail before the broker has any metadata.
    damaged.add(node);
  });
  observers.on("MetadataApplied", ({ broker, offset }, node, at) => {
    if (known.has(broker) || damaged.has(node)) return;
    known.add(broker);
    begun.set(broker, { offset, at });
  });
  observers.on("BrokerRegistered", ({ broker }, _node, at) => {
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
      for (const partition of kafka.partitions) evaluate(partition, broker, offset, at);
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

  function evaluate(partition: PartitionShadow, broker: number, offset: number, at: Micros): void {
    const { view } = partition;
    const since =
      assigned.get(`${view.topicId}/${partition.partition}`) ?? Number.POSITIVE_INFINITY;
    if (since > offset || !partition.assigned?.includes(broker)) return;
    if (roles.holds(view.replica(broker).role !== "none")) return;
    const observed = `broker ${broker} knows that it has a replica of ${partition.name}, but is neither leader nor follower`;
    roles.fail(at, observed, { partition, brokers: [broker] });
  }
}
