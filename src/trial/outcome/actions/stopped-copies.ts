/** Records the long spans in which a replica of a partition that was moved appended nothing. */
import type { Span } from "../../../observe/spans.ts";
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import { type Micros, type Observers, SECOND } from "../../../sim/index.ts";

/** A throttle pauses a copy for a shorter time, with Kafka's default windows. */
export const STOPPED_FROM: Micros = 15 * SECOND;

interface Pauses {
  readonly ended: Span[];
  /** The start of the latest one. */
  from: Micros;
}

export class StoppedCopies {
  readonly #observers: Observers;
  readonly #view: ClusterView;
  /** By partition and broker. */
  readonly #pauses = new Map<PartitionView, Map<number, Pauses>>();

  constructor(observers: Observers, view: ClusterView) {
    this.#observers = observers;
    this.#view = view;
  }

  /** Follows the target replicas of a move from its request on. */
  watch(
    place: Pick<PartitionView, "topic" | "partition">,
    brokers: readonly number[],
    at: Micros,
  ): void {
    if (this.#pauses.size === 0) this.#listen();
    const partition = this.#view.partition(place.topic, place.partition);
    const own = this.#pauses.get(partition) ?? new Map<number, Pauses>();
    for (const broker of brokers) if (!own.has(broker)) own.set(broker, { ended: [], from: at });
    this.#pauses.set(partition, own);
  }

  of(place: Pick<PartitionView, "topic" | "partition">, broker: number): Span[] {
    const pauses = this.#pauses
      .get(this.#view.partition(place.topic, place.partition))
      ?.get(broker);
    return pauses === undefined ? [] : [...pauses.ended, { from: pauses.from, to: Infinity }];
  }

  #listen(): void {
    this.#observers.on("LogAppended", ({ topic, partition, broker }, _node, at) => {
      const pauses = this.#pauses.get(this.#view.partition(topic, partition))?.get(broker);
      if (pauses === undefined) return;
      if (at - pauses.from >= STOPPED_FROM) pauses.ended.push({ from: pauses.from, to: at });
      pauses.from = at;
    });
  }
}
