/**
 * Restarts a process that has exited on its own. Like a real supervisor, it backs off after each
 * failed start, which also saves seconds of CPU time per attempt.
 */
import { nextRestart, type Restart } from "../../../src/model/kafka/restart-pauses.ts";
import type { SimNode, World } from "../../../src/sim/index.ts";

/** The exit code of a JVM after a graceful shutdown on SIGTERM. */
export const STOPPED = 143;

export class Supervisor {
  readonly #world: World;
  readonly #restarts = new Map<SimNode, Restart>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the number of consecutive failed restarts. */
  restart(node: SimNode): number {
    const world = this.#world;
    const { at, failed } = nextRestart(world.now, this.#restarts.get(node));
    this.#restarts.set(node, { at, failed });
    const { incarnation } = node;
    world.at(at, () => {
      // A node that a fault has taken down in the meantime stays down.
      if (node.powered && !node.staysDown && node.incarnation === incarnation) world.start(node);
    });
    return failed;
  }
}
