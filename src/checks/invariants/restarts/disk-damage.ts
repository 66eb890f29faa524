/** Tracks the files in which a fault has taken synced data. A node cannot be expected to load that. */
import type { Observers } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";

export const HEALTHY_DISK = "the disk is not wiped, honors fsync and does not corrupt data";
export const DAMAGED_LOG = "for a log whose disk lost synced data";

export class DiskDamage {
  /** By node. */
  readonly #paths = new Map<number, string[]>();

  /** `onWiped` gets the node whose disk was replaced by an empty one. */
  constructor(observers: Observers, onWiped: (node: number) => void) {
    observers.onStep("DiskDamaged", ({ path }, node) => {
      if (path !== null) listOf(this.#paths, node).push(path);
      else {
        this.forget(node);
        onWiped(node);
      }
    });
  }

  affects(node: number, directory: string): boolean {
    return this.#paths.get(node)?.some((path) => path.startsWith(directory)) ?? false;
  }

  /** Call this once a node has validated all of its files. */
  forget(node: number): void {
    this.#paths.delete(node);
  }
}
