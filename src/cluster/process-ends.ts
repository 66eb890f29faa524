/** When the process on a machine ends, however that comes: what it had open is settled then. */
import type { Micros, SimNode, World } from "../sim/index.ts";

export function onProcessEnd(world: World, node: SimNode, settle: (at: Micros) => void): void {
  for (const kind of ["NodeKilled", "NodePoweredOff", "NodeExited"]) {
    world.observers.on(kind, (_, id, at) => {
      if (id === node.id) settle(at);
    });
  }
}
