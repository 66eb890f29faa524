/**
 * Restarts a process that has exited on its own. Like a real supervisor, it backs off after each
 * failed start, which also saves seconds of CPU time per attempt.
 */
import { type Micros, SECOND, type SimNode, type World } from "../../../src/sim/index.ts";

/**
 * In seconds. A broker fails to start until its previous ZooKeeper session expires, which takes 18
 * s.
 */
const PAUSES = [1, 2, 4, 4, 4, 4, 8, 16, 32];
/** A process that exits sooner than this has failed to start. */
const STARTED = 4 * SECOND;
/** The exit code of a JVM after a graceful shutdown on SIGTERM. */
export const STOPPED = 143;

export class Supervisor {
  readonly #world: World;
  readonly #restarts = new Map<SimNode, { readonly at: Micros; readonly failed: number }>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the number of consecutive failed restarts. */
  restart(node: SimNode): number {
    const world = this.#world;
    const last = this.#restarts.get(node);
    const failed = last !== undefined && world.now - last.at < STARTED ? last.failed + 1 : 0;
    const at = world.now + (PAUSES[Math.min(failed, PAUSES.length - 1)] as number) * SECOND;
    this.#restarts.set(node, { at, failed });
    const { incarnation } = node;
    world.at(at, () => {
      // A node that a fault has taken down in the meantime stays down.
      if (node.powered && node.incarnation === incarnation) world.start(node);
    });
    return failed;
  }
}
