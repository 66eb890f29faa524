/** Replicas that do nothing until they are given their role again. */
import type {
  Context,
  Extent,
  KafkaShadow,
  Occurrence,
  OfReplica,
  PartitionShadow,
  Waive,
  Waiver,
} from "../cause.ts";
import { mapIn, STALLED } from "../cause.ts";

export class IdleReplicas {
  readonly #shadow: KafkaShadow;
  /** The open waiver of each replica, by broker. */
  readonly #open = new Map<PartitionShadow, Map<number, Waiver>>();

  constructor({ observers, shadow }: Context) {
    this.#shadow = shadow;
    for (const kind of ["BecameFollower", "BecameLeader"] as const) {
      observers.on(kind, ({ topic, partition, broker }, _node, at) => {
        this.#open.get(shadow.partition(topic, partition))?.get(broker)?.close(at);
      });
    }
    // A restarted broker is sent the state of all its partitions.
    observers.on("BrokerStarting", ({ broker }, _node, at) => {
      for (const open of this.#open.values()) open.get(broker)?.close(at);
    });
    // A broker that is no longer a replica holds nothing up.
    shadow.view.onAssigned(({ topic, partition, assignment }, _before, { at }) => {
      for (const [broker, waiver] of this.#open.get(shadow.partition(topic, partition)) ?? []) {
        if (assignment?.replicas.includes(broker) === false) waiver.close(at);
      }
    });
  }

  /** Waives the partition's stalls, in place of any earlier reason for this replica to be idle. */
  stall(waive: Waive, o: OfReplica, fact: Occurrence & Pick<Extent, "isUnconfirmedForm">): void {
    const partition = this.#shadow.partition(o.topic, o.partition);
    const open = mapIn(this.#open, partition);
    open.get(o.broker)?.close(fact.at);
    open.set(o.broker, waive({ ...fact, partition, checks: STALLED }));
  }
}
