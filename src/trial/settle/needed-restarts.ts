/** Restarts the brokers that Kafka does not bring back by itself, as an operator would. */

import type { FaultInjector } from "../../faults/injector.ts";
import { effectsOf } from "../../faults/plan.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { formatTime, type Micros, SECOND, type SimNode, type World } from "../../sim/index.ts";

/** A broker is killed if its graceful shutdown takes longer than this. */
export const GRACE_PERIOD: Micros = 30 * SECOND;

const UNREGISTERED = "it was unregistered, and a broker registers only when it starts";

export function restart(world: World, node: SimNode): void {
  world.stop(node);
  world.runUntilCondition(() => !node.running, world.now + GRACE_PERIOD);
  world.kill(node);
  world.start(node);
}

export class NeededRestarts {
  /** Describes each restart, because the cluster would not have recovered without it. */
  readonly notes: string[] = [];
  readonly #world: World;
  readonly #lost: ClusterView["lost"];
  /** By node: why its current process cannot recover. */
  readonly #reasons = new Map<number, string>();

  constructor(world: World, view: ClusterView, injector: Pick<FaultInjector, "applied">) {
    this.#world = world;
    this.#lost = view.lost;
    const filled = new Set<number>();
    world.observers.onStep("DiskFilled", (_, id) => void filled.add(id));
    world.observers.on("NodeStarted", (_, id) => {
      this.#reasons.delete(id);
      filled.delete(id);
    });
    world.observers.on("LogDirectoryFailed", ({ directory, remaining }, id) => {
      // A directory that fails on a healthy disk is a bug, which a restart would hide.
      const isInjected = injector.applied.some(
        ({ fault, targets }) =>
          effectsOf(fault).disk?.rejectsWrites && targets.includes(world.node(id).name),
      );
      if (isInjected || (filled.has(id) && remaining > 0))
        this.#reasons.set(
          id,
          `Kafka keeps the failed log directory ${directory} offline until a restart`,
        );
    });
    view.quorum.onCommitted(({ records }) => {
      for (const record of records) {
        const broker =
          record.type === "UnregisterBroker" ? view.brokers[record.brokerId] : undefined;
        if (broker?.registered) this.#reasons.set(broker.node, UNREGISTERED);
      }
    });
  }

  /** True if a running broker has been unregistered. */
  get areDue(): boolean {
    return [...this.#reasons].some(
      ([id, reason]) => reason === UNREGISTERED && !this.#lost.nodes.has(id),
    );
  }

  /** Restarts the affected brokers one after another, which takes virtual time. */
  restartBrokers(): void {
    const world = this.#world;
    for (const node of world.nodes) {
      const reason = this.#reasons.get(node.id);
      if (reason === undefined || this.#lost.has(node.name)) continue;
      restart(world, node);
      this.notes.push(`healing restarted ${node.name} at ${formatTime(world.now)}: ${reason}`);
    }
  }
}
