/**
 * A KRaft broker does not sync its copy of the metadata log, and acts on whatever its first fetch returns.
 * After a power loss, that can be older than what it had applied before [BRK-1, MET-1].
 */
import { type Context, type Occurrence, time } from "../cause.ts";

interface Broker {
  /** The offset that its current process has applied, and the highest of any earlier one. */
  applied: number;
  former: number;
  /** True once its current process has applied an offset below `former`. */
  hasGoneBack: boolean;
}

export class MetadataSetbacks {
  readonly #brokers = new Map<number, Broker>();
  /** By broker: its latest restart without a part of its metadata log. */
  readonly #losses = new Map<number, Occurrence>();

  constructor({ observers, shadow }: Context) {
    observers.on("NodePoweredOff", ({ losses }, node, at) => {
      if (!losses.some(({ path }) => path.includes("__cluster_metadata"))) return;
      for (const [broker, own] of shadow.nodes) {
        if (own === node)
          this.#losses.set(broker, {
            at,
            because: `broker ${broker} lost power and unflushed metadata at ${time(at)}`,
          });
      }
    });
    observers.on("BrokerStarting", ({ broker }) => {
      const { applied = -1, former = -1 } = this.#brokers.get(broker) ?? {};
      this.#brokers.set(broker, {
        applied: -1,
        former: Math.max(applied, former),
        hasGoneBack: false,
      });
    });
    const reached = ({ broker, offset }: { broker: number; offset: number }): void => {
      const own = this.#brokers.get(broker);
      if (own === undefined) return;
      own.applied = offset;
      own.hasGoneBack ||= offset < own.former;
    };
    observers.on("MetadataApplied", reached);
    observers.onStep("MetadataReplayed", reached);
  }

  /** Like `of`, but also after the broker has caught up, for as long as that process runs. */
  sinceStartOf(broker: number): Occurrence | null {
    return this.#brokers.get(broker)?.hasGoneBack ? (this.#losses.get(broker) ?? null) : null;
  }

  /** Describes the failure after which a broker is still behind its former metadata, or returns null. */
  of(broker: number): Occurrence | null {
    const own = this.#brokers.get(broker);
    return own !== undefined && own.applied < own.former
      ? (this.#losses.get(broker) ?? null)
      : null;
  }
}
