/** Compares what each node knows with the committed metadata and settings. */
import type { CachedMetadata } from "../../model/kafka/broker/metadata-cache.ts";
import type { MetadataBatch, MetadataRecord } from "../../model/protocol/metadata-records.ts";
import type { Observers } from "../../sim/index.ts";
import type { BrokerView } from "./beliefs.ts";
import type { Ensemble } from "./ensemble.ts";
import type { LostNodes } from "./lost-nodes.ts";
import type { PartitionView } from "./partition-view.ts";
import type { QuorumView } from "./quorum-view.ts";
import type { SettingsView } from "./settings-view.ts";

interface Cluster {
  readonly ensemble: Ensemble;
  readonly quorum: QuorumView;
  readonly settings: SettingsView;
  readonly lost: LostNodes;
  readonly topics: ReadonlyMap<string, readonly PartitionView[]>;
  readonly liveBrokers: ReadonlySet<number>;
  readonly brokers: readonly (BrokerView | undefined)[];
}

export interface Difference {
  readonly detail: "settings" | "role" | "cache" | "offset";
  readonly text: string;
  readonly broker?: number;
  readonly controller?: number;
  readonly partition?: PartitionView;
}

/** The records that brokers act on. An idle quorum keeps writing others. */
const CHANGES = new Set<MetadataRecord["type"]>([
  "Partition",
  "PartitionChange",
  "RemoveTopic",
  "Config",
  "BrokerRegistrationChange",
]);

export class NodeMetadata {
  /** False once the control plane has lost committed state, which the nodes may still have. */
  #isIntact = true;
  readonly #view: Cluster;
  readonly #caches = new Map<number, CachedMetadata>();
  readonly #applied = new Map<number, number>();
  /** The nodes with a failed log directory, whose replicas are no longer updated. */
  readonly #damaged = new Set<number>();
  #lastChange: MetadataBatch | null = null;

  constructor(observers: Observers, view: Cluster) {
    this.#view = view;
    const lost = (): void => {
      this.#isIntact = false;
    };
    view.ensemble.onForgotten(lost);
    view.ensemble.onGapServed(lost);
    view.quorum.onForgotten(lost);
    observers.on("ZkUncommittedKept", lost);
    view.quorum.onCommitted((batch) => {
      if (batch.records.some(({ type }) => CHANGES.has(type))) this.#lastChange = batch;
    });
    observers.on("NodeStarted", (_, node) => void this.#damaged.delete(node));
    observers.on("LogDirectoryFailed", (_, node) => void this.#damaged.add(node));
    observers.on("BrokerStarting", ({ broker }) => {
      this.#caches.delete(broker);
      this.#applied.delete(broker);
    });
    observers.onStep("MetadataCached", ({ broker, cache }) => void this.#caches.set(broker, cache));
    observers.on("MetadataApplied", ({ broker, offset }) => void this.#applied.set(broker, offset));
  }

  get isComparable(): boolean {
    return this.#isIntact;
  }

  /** False if a broker's cache is known to lack a partition. With ZooKeeper, a leader's can. */
  knows(broker: number, { topic, partition }: PartitionView): boolean {
    const cache = this.#caches.get(broker);
    return cache === undefined || cache.topics.get(topic)?.partitions[partition] !== undefined;
  }

  /** Those of all running nodes. */
  *differences(): Generator<Difference> {
    if (!this.isComparable) return;
    const { liveBrokers, brokers, topics, quorum } = this.#view;
    const { baseOffset: changed = -1 } = this.#lastChange ?? {};
    const lacks = `lacks the metadata at offset ${changed}`;
    for (const broker of liveBrokers) {
      if (brokers[broker]?.registered !== true) continue;
      yield* this.ofSettings(broker);
      for (const partition of [...topics.values()].flat()) yield* this.ofRole(broker, partition);
      const cache = this.#caches.get(broker);
      if (cache !== undefined) yield* this.#ofCache(broker, cache);
      else if ((this.#applied.get(broker) ?? Infinity) <= changed)
        yield { detail: "offset", broker, text: `broker ${broker} ${lacks}` };
    }
    for (const { id, hasRole, hasVote, endOffset } of quorum.voters.values()) {
      if (hasRole && hasVote && endOffset <= changed)
        yield { detail: "offset", controller: id, text: `controller ${id} ${lacks}` };
    }
  }

  *ofSettings(broker: number): Generator<Difference> {
    for (const [topic, partitions] of this.#view.topics) {
      const partition = partitions.find((one) => this.#hosts(broker, one));
      if (partition === undefined) continue;
      const [wrong] = this.#view.settings.wrongOn(broker, topic);
      if (wrong === undefined) continue;
      const text = `broker ${broker} uses ${wrong.key}=${wrong.used} for ${topic}, but ${wrong.committed} is committed`;
      yield { detail: "settings", broker, partition, text };
    }
  }

  *ofRole(broker: number, partition: PartitionView): Generator<Difference> {
    const { name, state, replicas } = partition;
    if (!this.#hosts(broker, partition) || replicas[broker]?.role !== "leader") return;
    if (state === null || state.leader === broker) return;
    const text = `broker ${broker} still leads ${name}, but the committed leader is ${state.leader}`;
    yield { detail: "role", broker, partition, text };
  }

  #hosts(broker: number, { assignment, replicas }: PartitionView): boolean {
    if (this.#damaged.has(this.#view.brokers[broker]?.node ?? -1)) return false;
    return (
      assignment?.replicas.includes(broker) === true &&
      (replicas[broker]?.role ?? "none") !== "none"
    );
  }

  *#ofCache(broker: number, cache: CachedMetadata): Generator<Difference> {
    const { topics, liveBrokers } = this.#view;
    const compare = (what: string, own: string, committed: string): Difference[] => {
      const text = `broker ${broker} reports ${what} as ${own}, but ${committed} is committed`;
      return own === committed ? [] : [{ detail: "cache", broker, text }];
    };
    yield* compare("the live brokers", sorted(cache.alive), sorted(liveBrokers));
    // With ZooKeeper, no controller repeats a deletion to a broker that was away and had no replica.
    const isKRaft = this.#lastChange !== null;
    if (isKRaft) yield* compare("the topics", sorted(cache.topics.keys()), sorted(topics.keys()));
    const describe = (state?: { leader: number; isr: readonly number[] } | null): string =>
      state
        ? `leader ${state.leader}${isKRaft ? ` with ISR ${sorted(state.isr)}` : ""}`
        : "unknown";
    for (const partition of [...topics.values()].flat()) {
      if (this.#view.lost.blocksDeletion(partition.topic)) continue;
      const own = cache.topics.get(partition.topic)?.partitions[partition.partition];
      const { state } = partition;
      // Nearly all partitions match, and need no descriptions.
      if (state && own?.leader === state.leader && (!isKRaft || isSameList(own.isr, state.isr)))
        continue;
      for (const one of compare(partition.name, describe(own), describe(state)))
        yield { ...one, partition };
    }
  }
}

function isSameList(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((id, index) => id === other[index]);
}

function sorted(items: Iterable<string | number>): string {
  return `[${[...items].sort().join(", ")}]`;
}
