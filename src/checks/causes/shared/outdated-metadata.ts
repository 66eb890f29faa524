/** What a broker gets wrong while its metadata cache holds a delayed UpdateMetadata request. */
import type { CachedMetadata } from "../../../model/kafka/broker/metadata-cache.ts";
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import type { Micros, PartitionShadow, Subject, Waiver, Watch } from "../cause.ts";
import { STALLED, TRANSACTIONS_TOPIC, time } from "../cause.ts";

/** A broker's current process. */
interface Broker {
  cache: CachedMetadata;
  /** The partitions that were misjudged before the delayed request that it is about to apply. */
  wrongBefore: ReadonlySet<PartitionShadow> | null;
  /** When it last applied a delayed request. */
  lateAt: Micros | null;
  readonly stalls: Map<PartitionShadow, Waiver>;
}

const EMPTY: CachedMetadata = { topics: new Map(), alive: new Set() };

/** The controller repeats nothing, so each of these effects lasts until it has another change to send. */
export class OutdatedMetadata {
  readonly #context: Watch;
  readonly #brokers = new Map<number, Broker>();
  /** By its description: an operation that is retried because of an outdated cache. */
  readonly #rejected = new Map<string, Waiver>();

  constructor(context: Watch) {
    const { observers } = context;
    this.#context = context;
    observers.on("BrokerStarting", ({ broker }, _node, at) => {
      for (const waiver of this.#brokers.get(broker)?.stalls.values() ?? []) waiver.close(at);
      this.#brokers.delete(broker);
    });
    observers.onStep("LateUpdateMetadata", ({ broker }, _node, at) => {
      const own = this.#broker(broker);
      own.wrongBefore = new Set(this.#misjudged(broker));
      own.lateAt = at;
    });
    observers.onStep("MetadataCached", ({ broker, cache }, _node, at) => {
      this.#cached(broker, cache, at);
    });
    observers.onStep("OperationAttempted", ({ operation, description, outcome }, _node, at) => {
      if (outcome === null || operation.kind !== "create-topic") return;
      this.#rejected.get(description)?.close(at);
      this.#creationEnded(description, operation.topic as string, outcome, at);
    });
    observers.on("AdminEnded", ({ operation }, _node, at) => {
      this.#rejected.get(operation)?.close(at);
    });
  }

  #broker(id: number): Broker {
    const known = this.#brokers.get(id);
    const broker = known ?? { cache: EMPTY, wrongBefore: null, lateAt: null, stalls: new Map() };
    this.#brokers.set(id, broker);
    return broker;
  }

  /**
   * The partitions whose leader the broker cannot give to a client, and those that it leads and whose ISR
   * it will not let a live follower join.
   */
  #misjudged(broker: number): PartitionShadow[] {
    const { partitions, view } = this.#context.shadow;
    const { topics, alive } = this.#broker(broker).cache;
    const isMissed = (id: number): boolean => view.liveBrokers.has(id) && !alive.has(id);
    return partitions.filter(({ topic, partition, state, assigned }) => {
      if (state === null || assigned === null || !view.liveBrokers.has(state.leader)) return false;
      const { leader, isr } = state;
      if (topics.get(topic)?.partitions[partition]?.leader !== leader || isMissed(leader))
        return true;
      return leader === broker && assigned.some((id) => isMissed(id) && !isr.includes(id));
    });
  }

  #cached(broker: number, cache: CachedMetadata, at: Micros): void {
    const own = this.#broker(broker);
    const { wrongBefore, stalls } = own;
    own.cache = cache;
    own.wrongBefore = null;
    if (wrongBefore === null && stalls.size === 0) return;
    const wrong = new Set(this.#misjudged(broker));
    for (const [partition, waiver] of stalls) {
      if (wrong.has(partition)) continue;
      waiver.close(at);
      stalls.delete(partition);
    }
    for (const partition of wrong) {
      if (wrongBefore === null || wrongBefore.has(partition) || stalls.has(partition)) continue;
      const because = `${applied(broker, at)}, and then had an outdated leader or live brokers for ${partition.name}`;
      // The clients of a coordinator can stall on any partition.
      const isInternal =
        partition.topic === OFFSETS_TOPIC || partition.topic === TRANSACTIONS_TOPIC;
      const scope = isInternal ? {} : { partition };
      stalls.set(partition, this.#context.waive({ at, because, ...scope, checks: STALLED }));
    }
  }

  /** The controller's broker validates a new topic against its metadata cache. */
  #creationEnded(description: string, topic: string, outcome: string, at: Micros): void {
    const { shadow, waive } = this.#context;
    const { controller, topics, liveBrokers } = shadow.view;
    const own = this.#brokers.get(controller ?? -1);
    if (controller === null || own === undefined || own.lateAt === null) return;
    const isOutdated =
      outcome === "TOPIC_ALREADY_EXISTS"
        ? own.cache.topics.has(topic) && !topics.has(topic)
        : outcome === "INVALID_REPLICATION_FACTOR" && own.cache.alive.size < liveBrokers.size;
    if (!isOutdated) return;
    const because = `${applied(controller, own.lateAt)}, and then rejected the creation of ${topic} with ${outcome}`;
    const isReached = (_: unknown, finding?: Subject): boolean => finding?.detail === "operation";
    this.#rejected.set(description, waive({ at, because, isReached, checks: ["Convergence"] }));
  }
}

export function applied(broker: number, at: Micros): string {
  return `broker ${broker} applied a delayed UpdateMetadata request over a newer one at ${time(at)}`;
}
