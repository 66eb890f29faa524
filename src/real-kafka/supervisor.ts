/**
 * Starts a process again that has ended by itself. It waits longer after each start that fails, as
 * supervisors do, and each start costs seconds of CPU time.
 */
import { type Micros, SECOND, type SimNode, type World } from "../sim/index.ts";

/** Seconds. A broker's starts fail for as long as its last session at ZooKeeper lasts, 18 s. */
const PAUSES = [1, 2, 4, 4, 4, 4, 8, 16, 32];
/** A process that ends sooner has failed to start. */
const STARTED = 4 * SECOND;
/** Of a JVM that has stopped in good order after SIGTERM. */
export const STOPPED = 143;

export class Supervisor {
  readonly #world: World;
  readonly #restarts = new Map<SimNode, { readonly at: Micros; readonly failed: number }>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns how many of its restarts in a row have failed. */
  restart(node: SimNode): number {
    const world = this.#world;
    const last = this.#restarts.get(node);
    const failed = last !== undefined && world.now - last.at < STARTED ? last.failed + 1 : 0;
    const at = world.now + (PAUSES[Math.min(failed, PAUSES.length - 1)] as number) * SECOND;
    this.#restarts.set(node, { at, failed });
    const { incarnation } = node;
    world.at(at, () => {
      // What a fault has ended meanwhile stays down.
      if (node.powered && node.incarnation === incarnation) world.start(node);
    });
    return failed;
  }
}
