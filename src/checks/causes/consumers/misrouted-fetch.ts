/**
 * A consumer that means to fetch from the leader reaches a follower, which has taken over the leader's address.
 * The follower rejects a position beyond its log, and the consumer takes that for the leader's word (KIP-1242).
 */
import type { Micros, PartitionShadow } from "../cause.ts";
import { defineCause, getOrCreate, mapIn, REPEATS, SKIPS, time } from "../cause.ts";
import { Moves, madeOf } from "../shared/moves.ts";

/** The log of a broker that a client reached by mistake, when it could first have fetched from there. */
interface Reached {
  readonly broker: number;
  readonly end: number;
  readonly at: Micros;
}

export const MISROUTED_FETCH = defineCause({
  name: "misrouted-fetch",
  clause: "C-49",
  reason: "a broker's old address led a consumer to a replica that was behind",
  fact: "a consumer was connected to another broker than it meant, whose log ended below its position, and it was reset before it read any further",
  reach: "the offsets that this reset skips or repeats",
  waives: ["StreamedOnce", ...SKIPS, ...REPEATS],
  watch({ observers, shadow, effectsOf, use, waive }) {
    const moves = use(Moves);
    const brokerOn = new Map<number, number>();
    /** By a client's node: the brokers that its misrouted connections lead to. */
    const routes = new Map<number, Set<number>>();
    /** By a client's node. */
    const reached = new Map<number, Map<PartitionShadow, Reached[]>>();
    const look = (node: number, partition: PartitionShadow, at: Micros): Reached[] =>
      [...(routes.get(node) ?? [])]
        .filter((broker) => partition.assigned?.includes(broker))
        .map((broker) => ({ broker, end: partition.replica(broker).log.end, at }));

    observers.on("BecameFollower", ({ broker }, node) => void brokerOn.set(node, broker));
    observers.onStep("ConnectionMisrouted", (step, node, at) => {
      const broker = brokerOn.get(step.reached);
      if (broker === undefined || routes.get(node)?.has(broker)) return;
      getOrCreate(routes, node, () => new Set<number>()).add(broker);
      const own = mapIn(reached, node);
      for (const partition of shadow.partitions)
        own.set(partition, [...(own.get(partition) ?? []), ...look(node, partition, at)]);
    });
    observers.on("FaultEnded", ({ fault }) => {
      if (effectsOf(fault).link?.hindrance === "old-address") routes.clear();
    });
    observers.on("RecordsPolled", (o, node, at) => {
      const own = reached.get(node);
      if (own === undefined) return;
      const partition = shadow.partition(o.topic, o.partition);
      own.set(partition, look(node, partition, at));
    });
    moves.moved.listen(({ at, node, consumer, partition, from, to, cause, extent, epoch }) => {
      const isReset = epoch === undefined;
      const behind = reached
        .get(node)
        ?.get(partition)
        ?.find(({ end }) => end < from);
      if (!isReset || behind === undefined) return;
      const because =
        `an old address led consumer ${consumer} to broker ${behind.broker}, whose log of ${partition.name} ` +
        `ended at ${behind.end} at ${time(behind.at)}, before the position ${from}; ${cause}`;
      waive({ ...extent, because });
      if (to < from) waive({ at, because, records: madeOf(partition), checks: ["StreamedOnce"] });
    });
  },
});
