/**
 * Tracks the age of each consumer's position: when the record before it was read. A consumer that
 * starts from a committed offset inherits the age of the position that was committed.
 */
import type { KafkaShadow, Micros, Observers, PartitionShadow } from "../cause.ts";
import { mapIn } from "../cause.ts";

interface Committed {
  readonly offset: number;
  readonly since: Micros;
}

const NONE = 0;

export class Positions {
  /** By consumer. */
  readonly #since = new Map<string, Map<PartitionShadow, Micros>>();
  /** By consumer: the end of its last poll. It may commit that offset even after a reset. */
  readonly #polled = new Map<string, Map<PartitionShadow, Committed>>();
  /** By group. */
  readonly #committed = new Map<string, Map<PartitionShadow, Committed>>();

  constructor(observers: Observers, shadow: KafkaShadow) {
    /** Client names by producer ID. A stream application uses one name for reading and writing. */
    const clients = new Map<number, string>();
    observers.on("TransactionCalled", ({ producerId, producer }) => {
      clients.set(producerId, producer);
    });
    observers.on("ConsumerReset", ({ consumer, topic, partition }) => {
      this.#since.get(consumer)?.delete(shadow.partition(topic, partition));
    });
    observers.on("OffsetCommitAnswered", (o) => {
      if (o.errorCode === NONE) this.#commit(o.client, o, shadow.partition(o.topic, o.partition));
    });
    observers.on("OffsetsCommittedByTransaction", (o) => {
      const client = clients.get(o.producerId) ?? "";
      this.#commit(client, o, shadow.partition(o.topic, o.partition));
    });
    observers.on("OffsetsServed", (o) => {
      this.#inherit(o.client, o, shadow.partition(o.topic, o.partition));
    });
    observers.onStep("PositionExchanged", (step) => {
      const client = step.producerId === null ? step.client : (clients.get(step.producerId) ?? "");
      const partition = shadow.partition(step.topic, step.partition);
      if (step.isCommit) this.#commit(client, step, partition);
      else this.#inherit(client, step, partition);
    });
  }

  /**
   * Records a poll, and returns when the previous one happened. Returns undefined after a reset, or
   * if unknown.
   */
  readOn(
    consumer: string,
    partition: PartitionShadow,
    next: number,
    at: Micros,
  ): Micros | undefined {
    mapIn(this.#polled, consumer).set(partition, { offset: next, since: at });
    const own = mapIn(this.#since, consumer);
    const since = own.get(partition);
    own.set(partition, at);
    return since;
  }

  #inherit(
    client: string,
    { group, offset }: { readonly group: string; readonly offset: number },
    partition: PartitionShadow,
  ): void {
    const committed = this.#committed.get(group)?.get(partition);
    if (committed?.offset === offset) mapIn(this.#since, client).set(partition, committed.since);
  }

  #commit(
    client: string,
    { group, offset }: { readonly group: string; readonly offset: number },
    partition: PartitionShadow,
  ): void {
    const polled = this.#polled.get(client)?.get(partition);
    const since =
      polled?.offset === offset ? polled.since : this.#since.get(client)?.get(partition);
    if (since === undefined) this.#committed.get(group)?.delete(partition);
    else mapIn(this.#committed, group).set(partition, { offset, since });
  }
}
