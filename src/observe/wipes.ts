/**
 * Notices that a node's disk was wiped. A broker reports nothing about the logs that it has lost,
 * until the controller assigns it those partitions again.
 */
import type { Micros, Observers } from "../sim/index.ts";

type NodeListener = (node: number, at: Micros) => void;

export function onDiskWiped(observers: Observers, listener: NodeListener): void {
  observers.onStep("DiskDamaged", ({ path }, node, at) => {
    if (path === null) listener(node, at);
  });
}

/** Calls `listener` when a node starts for the first time after its disk was wiped. */
export function onEmptyRestart(observers: Observers, listener: NodeListener): void {
  const wiped = new Set<number>();
  onDiskWiped(observers, (node) => wiped.add(node));
  observers.on("NodeStarted", (_, node, at) => {
    if (wiped.delete(node)) listener(node, at);
  });
}
