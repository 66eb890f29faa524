/** Tracks how long `replica.fetch.min.bytes` can keep a follower from copying a partition. */
import type { Span } from "../../../observe/spans.ts";
import type { ClusterView } from "../../../observe/state/cluster-view.ts";
import { BATCH_OVERHEAD } from "../../../protocol/records.ts";
import { MILLISECOND, type Micros, type Observers } from "../../../sim/index.ts";

const ROUND_TRIP: Micros = 10_000;

export class HeldFetches {
  /** By follower: how long its fetch may wait although the leader has records. */
  readonly #waits = new Map<number, Micros>();
  /**
   * The followers whose maximum for a partition is below their minimum, and by leader, the latest span in
   * which each of their fetches brought records. A fetch may bring only one batch, so partitions take turns.
   */
  readonly #copying = new Map<number, Map<number, Span>>();

  constructor(observers: Observers, view: ClusterView) {
    for (const kind of ["BrokerConfigured", "PropertiesRead"] as const) {
      observers.onStep(kind, ({ broker, config }) => {
        const minBytes = config["replica.fetch.min.bytes"];
        const wait = config["replica.fetch.wait.max.ms"] * MILLISECOND + ROUND_TRIP;
        this.#waits.set(broker, minBytes > BATCH_OVERHEAD ? wait : 0);
        if (config["replica.fetch.max.bytes"] < minBytes) this.#copying.set(broker, new Map());
        else this.#copying.delete(broker);
      });
    }
    observers.on("LogAppended", ({ broker, topic, partition, asLeader }, _node, at) => {
      const spans = this.#copying.get(broker);
      if (spans === undefined || asLeader) return;
      const leader = view.partition(topic, partition).state?.leader ?? -1;
      const wait = this.#waits.get(broker) ?? 0;
      const last = spans.get(leader);
      const from = last !== undefined && at <= last.to ? last.from : at - wait;
      spans.set(leader, { from, to: at + wait });
    });
  }

  /** True if held fetches are enough to explain why a follower got none of a partition's records in `stall`. */
  explains(follower: number, leader: number, stall: Span): boolean {
    if (stall.to - stall.from <= (this.#waits.get(follower) ?? 0)) return true;
    const copying = this.#copying.get(follower)?.get(leader);
    return copying !== undefined && copying.from <= stall.from && stall.to <= copying.to;
  }
}
