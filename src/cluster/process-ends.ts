/**
 * Calls `settle` whenever the process on a node ends, whether by a kill, a power loss or its own
 * exit.
 */
import type { Micros, SimNode, World } from "../sim/index.ts";

export function onProcessEnd(world: World, node: SimNode, settle: (at: Micros) => void): void {
  for (const kind of ["NodeKilled", "NodePoweredOff", "NodeExited"] as const) {
    world.observers.on(kind, (_, id, at) => {
      if (id === node.id) settle(at);
    });
  }
}
