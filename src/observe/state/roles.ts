/**
 * Who plays which part now, as machines: the leader of a partition, the controller, ZooKeeper's leader.
 * A face of the view for whoever strikes at them; nothing is said about who *believes* to be what. By
 * convention the broker with id n is the node named `b<n>`, and the controllers `ctl1`, `ctl2` of KRaft have
 * ids from 3001 on: brokers and controllers share theirs.
 */
import { javaHash, OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { SimNode, World } from "../../sim/index.ts";
import { ClusterView } from "./cluster-view.ts";

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** `b<id>`. */
export function brokerName(id: number): string {
  return `b${id}`;
}

const BEFORE_CONTROLLERS = 3000;

/** Of the first, second ... controller of KRaft, from 1. */
export function controllerId(number: number): number {
  return BEFORE_CONTROLLERS + number;
}

/** `ctl1`. */
export function controllerName(id: number): string {
  return `ctl${id - BEFORE_CONTROLLERS}`;
}

export class Roles {
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #byName = new Map<string, SimNode>();

  /** Without a view, make it before the world boots: what was stated earlier is not known. */
  constructor(world: World, view: ClusterView = new ClusterView(world.observers)) {
    this.#world = world;
    this.#view = view;
  }

  onControllerChosen(listener: (broker: number) => void): void {
    this.#view.onControllerChosen(listener);
  }

  /** The node with this name, null if there is none. */
  node(name: string): SimNode | null {
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    const node = this.#world.nodeNamed(name) ?? null;
    if (node !== null) this.#byName.set(name, node);
    return node;
  }

  /** The elected leader, running or not; null while the partition is offline or unknown. */
  leader(topic: string, partition: number): SimNode | null {
    return this.#brokers([this.#view.partition(topic, partition).state?.leader ?? -1])[0] ?? null;
  }

  /** Leader of the partition of offsets that a group belongs to; null before there are any. */
  coordinator(group: string): SimNode | null {
    const count = this.#view.topics.get(OFFSETS_TOPIC)?.length ?? 0;
    return count === 0 ? null : this.leader(OFFSETS_TOPIC, javaHash(group) % count);
  }

  /** The committed in-sync replicas, by broker id. */
  isr(topic: string, partition: number): SimNode[] {
    return this.#brokers(this.#view.partition(topic, partition).state?.isr ?? []);
  }

  /** The assigned replicas, in the order of the assignment (the first is preferred). */
  replicas(topic: string, partition: number): SimNode[] {
    return this.#brokers(this.#view.partition(topic, partition).assignment?.replicas ?? []);
  }

  /** The active controller, running or not; null between two controllers. */
  controller(): SimNode | null {
    return this.#brokers([this.#view.activeController ?? -1])[0] ?? null;
  }

  /** KRaft: who leads the quorum in its newest epoch, as it believes; null while nobody does. */
  controllerLeader(): SimNode | null {
    const { leader } = this.#view.quorum;
    return leader === null ? null : this.#world.node(leader.node);
  }

  /** The ZooKeeper server that serves as leader; null while none does. */
  zooKeeperLeader(): SimNode | null {
    const { leader } = this.#view.ensemble;
    return leader === null ? null : this.#world.node(leader.node);
  }

  /** Every partition that exists, by topic name and number. */
  partitions(): PartitionName[] {
    const topics = [...this.#view.topics].sort(([a], [b]) => (a < b ? -1 : 1));
    return topics.flatMap(([, partitions]) =>
      partitions.map(({ topic, partition }) => ({ topic, partition })),
    );
  }

  /** Of a topic that exists, by its id; null if there is none. */
  partitionById(topicId: string, partition: number): PartitionName | null {
    for (const partitions of this.#view.topics.values()) {
      const found = partitions[partition];
      if (found !== undefined && found.topicId === topicId) return found;
    }
    return null;
  }

  #brokers(ids: readonly number[]): SimNode[] {
    return ids
      .map((id) => this.node(brokerName(id)) ?? this.node(controllerName(id)))
      .filter((node) => node !== null);
  }
}
