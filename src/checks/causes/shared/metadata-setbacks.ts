/**
 * A KRaft broker does not sync its copy of the metadata log, and acts on whatever its first fetch returns. After
 * a power loss, that can be older than what it had applied before [BRK-1, MET-1].
 */
import { type Context, time } from "../cause.ts";

interface Broker {
  /** The offset that its current process has applied, and the highest of any earlier one. */
  applied: number;
  former: number;
}

export class MetadataSetbacks {
  readonly #brokers = new Map<number, Broker>();
  /** By broker: its latest restart without a part of its metadata log. */
  readonly #losses = new Map<number, string>();

  constructor({ observers, shadow }: Context) {
    observers.on("NodePoweredOff", ({ losses }, node, at) => {
      if (!losses.some(({ path }) => path.includes("__cluster_metadata"))) return;
      for (const [broker, own] of shadow.nodes) {
        if (own === node)
          this.#losses.set(
            broker,
            `broker ${broker} lost power and unflushed metadata at ${time(at)}`,
          );
      }
    });
    observers.on("BrokerStarting", ({ broker }) => {
      const { applied = -1, former = -1 } = this.#brokers.get(broker) ?? {};
      this.#brokers.set(broker, { applied: -1, former: Math.max(applied, former) });
    });
    observers.on("MetadataApplied", ({ broker, offset }) => {
      const own = this.#brokers.get(broker);
      if (own !== undefined) own.applied = offset;
    });
  }

  /** Describes the failure after which a broker is still behind its former metadata, or returns null. */
  of(broker: number): string | null {
    const own = this.#brokers.get(broker);
    return own !== undefined && own.applied < own.former
      ? (this.#losses.get(broker) ?? null)
      : null;
  }
}
