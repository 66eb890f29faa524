/** Restarts the brokers whose disks have been repaired, as an operator would. */
import type { FaultInjector } from "../faults/injector.ts";
import { formatTime, SECOND, type World } from "../sim/index.ts";

/** A broker is killed if its graceful shutdown takes longer than this. */
const GRACE_PERIOD = 30 * SECOND;

/** Kafka keeps a failed log directory offline until the broker restarts, even if the disk works again. */
export class OfflineDirectories {
  /** Describes each restart, because the cluster would not have recovered without it. */
  readonly warnings: string[] = [];
  readonly #world: World;
  /** By node: a directory that its current process has taken offline. */
  readonly #offline = new Map<number, string>();

  constructor(world: World, injector: Pick<FaultInjector, "applied">) {
    this.#world = world;
    world.observers.on("NodeStarted", (_, id) => void this.#offline.delete(id));
    world.observers.on("LogDirectoryFailed", ({ directory }, id) => {
      // A directory that fails on a healthy disk is a bug, which a restart would hide.
      const isInjected = injector.applied.some(
        ({ kind, targets }) =>
          (kind === "io-error" || kind === "disk-full") && targets.includes(world.node(id).name),
      );
      if (isInjected) this.#offline.set(id, directory);
    });
  }

  /** Restarts the affected brokers one after another, which takes virtual time. */
  restartBrokers(): void {
    const world = this.#world;
    for (const node of world.nodes) {
      const directory = this.#offline.get(node.id);
      if (directory === undefined) continue;
      this.warnings.push(
        `healing restarted ${node.name} at ${formatTime(world.now)}: Kafka keeps the failed log directory ${directory} offline until a restart`,
      );
      world.stop(node);
      world.runUntilCondition(() => !node.running, world.now + GRACE_PERIOD);
      world.kill(node);
      world.start(node);
    }
  }
}
