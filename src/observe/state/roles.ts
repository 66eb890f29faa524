/**
 * Maps the current roles to nodes, so that faults can target them. By convention, broker n runs on
 * the node named `b<n>`. KRaft controllers `ctl1`, `ctl2` and so on have IDs from 3001, because
 * brokers and controllers share one ID space.
 */
import { javaHash, OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { SimNode, World } from "../../sim/index.ts";
import { ClusterView } from "./cluster-view.ts";

/** Identifies one partition of a topic. */
export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** Returns the broker's node name, `b<id>`. */
export function brokerName(id: number): string {
  return `b${id}`;
}

const BEFORE_CONTROLLERS = 3000;

/** Returns the ID of the nth KRaft controller, counting from 1. */
export function controllerId(number: number): number {
  return BEFORE_CONTROLLERS + number;
}

/** Returns the controller's node name, such as `ctl1`. */
export function controllerName(id: number): string {
  return `ctl${id - BEFORE_CONTROLLERS}`;
}

/**
 * Finds the node that currently holds a role, such as a partition's leader or the controller.
 * Custom faults use it to pick their targets. Partition roles reflect committed metadata, not what
 * each broker believes.
 *
 * @example
 * ```ts
 * const leader = roles.leader("orders", 0); // null while the partition is offline
 * ```
 */
export class Roles {
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #byName = new Map<string, SimNode>();

  /** If you pass no view, call this before the world boots, or earlier observations are missed. */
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

  /** The group's coordinator, or null before the offsets topic exists. */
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

  /** The active controller, running or not, or null while there is none. */
  controller(): SimNode | null {
    return this.#brokers([this.#view.activeController ?? -1])[0] ?? null;
  }

  /** In KRaft, the controller that believes it leads the quorum in the highest epoch, or null. */
  controllerLeader(): SimNode | null {
    const { leader } = this.#view.quorum;
    return leader === null ? null : this.#world.node(leader.node);
  }

  /** The serving ZooKeeper leader, or null if there is none. */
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

  /** Looks up an existing partition by topic ID. Returns null if there is none. */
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
