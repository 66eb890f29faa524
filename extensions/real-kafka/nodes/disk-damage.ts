/** Tracks what injected faults have done to the disks of real Kafka, so that Kafka is not blamed for it. */

import { basename, dirname } from "node:path";
import { effectsOf } from "../../../src/faults/plan.ts";
import type { DeclaredEffects } from "../../../src/observe/declared-effects.ts";
import type { SimNode, World } from "../../../src/sim/index.ts";

export class DiskDamage {
  readonly #world: World;
  /** The names of the nodes whose disks have ignored fsync. */
  readonly #lying = new Set<string>();
  /** The names of the nodes whose disks have lost or corrupted data that Kafka relies on. */
  readonly #damaged = new Set<string>();
  /** The names of the nodes whose disks have rejected writes, possibly in the middle of a batch. */
  readonly #rejecting = new Set<string>();
  /** The partitions that have lost unsynced records on some replica. */
  readonly #shortened = new Set<string>();
  #hasLostSyncedData = false;

  constructor(world: World) {
    this.#world = world;
    world.observers.on("FaultStarted", ({ fault, targets }) => {
      for (const name of targets) this.#faultStarted(effectsOf(fault), name);
    });
    world.observers.on("NodePoweredOff", ({ losses }, id) => {
      const { name, group } = world.node(id);
      // A single controller commits metadata before it syncs it [KRA-3].
      const isOnlyController =
        group === "controller" && world.nodes.filter((one) => one.group === group).length === 1;
      if (losses.length > 0 && (this.#lying.has(name) || isOnlyController)) this.#damage(name);
      for (const { path } of losses) {
        if (path.endsWith(".log")) this.#shortened.add(basename(dirname(path)));
      }
    });
  }

  /** Every node depends on the metadata, but only a broker itself depends on its files. */
  affects(node: SimNode): boolean {
    return this.#world.nodes.some(
      (one) => this.#damaged.has(one.name) && (one === node || holdsMetadata(one)),
    );
  }

  /** True if the node's segments may have bytes that Kafka's recovery is not expected to remove. */
  mayBeCorrupt({ name }: SimNode): boolean {
    return this.#damaged.has(name) || this.#rejecting.has(name);
  }

  /** Replication spreads a loss, so this applies to all replicas of a partition such as `orders-0`. */
  hasLostData(partition: string): boolean {
    return this.#hasLostSyncedData || this.#shortened.has(partition);
  }

  #damage(name: string): void {
    this.#damaged.add(name);
    this.#hasLostSyncedData = true;
  }

  #faultStarted({ disk }: DeclaredEffects, name: string): void {
    if (disk?.ignoresSyncs) this.#lying.add(name);
    if (disk?.rejectsWrites) this.#rejecting.add(name);
    if (disk?.corrupts) this.#damage(name);
    if (disk?.loses === "everything") {
      this.#damage(name);
      const node = this.#world.nodes.find((one) => one.name === name);
      if (node === undefined || !holdsMetadata(node)) this.#damaged.delete(name);
    }
  }
}

function holdsMetadata({ group }: SimNode): boolean {
  return group === "controller" || group === "zookeeper";
}
