/** Turns the placement that an audit recommends into a plan for `kafka-reassign-partitions`. */
import type { Broker, System } from "../system.ts";

export interface Move {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

/** Returns the IDs that a plan gives to the brokers that have yet to be added. */
export function newBrokerIds({ brokers }: System): number[] {
  const highest = Math.max(...brokers.map(({ id = -1 }) => id));
  return brokers.filter(({ id }) => id === undefined).map((_, i) => highest + i + 1);
}

/** Spreads each partition over the racks. It moves few replicas, and adds to the emptiest brokers. */
export function reassignmentOf(before: System, after: System): Move[] {
  const fresh = newBrokerIds(after);
  const loads = new Map<number, number>();
  const add = (ids: readonly number[], change: number): void => {
    for (const id of ids) loads.set(id, (loads.get(id) ?? 0) + change);
  };
  for (const { replicas } of before.topics.flatMap(({ states = [] }) => states)) add(replicas, 1);
  const rackOf = ({ zone }: Broker): string => (keepsRacks(before, after) ? zone : "");
  const racks = new Map(
    after.brokers.map((broker) => [broker.id ?? (fresh.shift() as number), rackOf(broker)]),
  );
  return after.topics.flatMap(({ name: topic, states, replicationFactor }, i) =>
    (states === undefined ? (before.topics[i]?.states ?? []) : []).flatMap(
      ({ partition, replicas: old }) => {
        const replicas: number[] = [];
        const crowding = (id: number): number =>
          replicas.filter((other) => racks.get(other) === racks.get(id)).length;
        const cost = (id: number): number =>
          old.includes(id) ? old.indexOf(id) - old.length : (loads.get(id) ?? 0);
        while (replicas.length < Math.min(replicationFactor, racks.size)) {
          const free = [...racks.keys()].filter((id) => !replicas.includes(id));
          replicas.push(
            free.reduce((best, id) =>
              (crowding(id) - crowding(best) || cost(id) - cost(best)) < 0 ? id : best,
            ),
          );
        }
        add(old, -1);
        add(replicas, 1);
        return replicas.every((id) => old.includes(id)) ? [] : { topic, partition, replicas };
      },
    ),
  );
}

/** False if the user has yet to choose some broker's rack, so that no plan can spread the replicas. */
export function keepsRacks(before: System, after: System): boolean {
  return (
    before.isRackAware &&
    before.brokers.every(({ id, zone }) =>
      after.brokers.some((broker) => broker.id === id && broker.zone === zone),
    )
  );
}
