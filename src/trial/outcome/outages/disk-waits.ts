/** Records which work of the model's servers waited for a slow or stalled disk. Real servers report none. */

import { isInternal } from "../../../model/protocol/internal-topics.ts";
import type { DiskTask, Micros, World } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import type { Traffic } from "../traffic/traffic.ts";

export interface ReportedWait {
  readonly task: DiskTask;
  readonly from: Micros;
  to: Micros;
  /** The process stopped before the wait had ended. */
  isCutShort: boolean;
}

export class DiskWaits {
  readonly #traffic: Traffic;
  /** By partition and node. The partition is null for the tasks of a whole server. */
  readonly #waits = new Map<string | null, Map<string, ReportedWait[]>>();

  constructor(world: World, traffic: Traffic) {
    const { observers } = world;
    this.#traffic = traffic;
    observers.onStep("DiskAwaited", ({ task, partition, isDone }, id, at) => {
      const nodes = getOrCreate(this.#waits, partition, () => new Map<string, ReportedWait[]>());
      const waits = listOf(nodes, world.node(id).name);
      // A new coordinator accepts requests at once, and rejects only its followers.
      const isCoordinator = task === "takeover" && isInternal(topicOfKey(partition ?? ""));
      const own = isCoordinator ? "new-epoch" : task;
      const open = waits.find((wait) => wait.task === own && wait.to === Infinity);
      if (!isDone) waits.push({ task: own, from: at, to: Infinity, isCutShort: false });
      else if (open !== undefined) open.to = at;
    });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      observers.on(kind, (_, id, at) => {
        for (const nodes of this.#waits.values())
          for (const wait of nodes.get(world.node(id).name) ?? [])
            if (wait.to === Infinity) Object.assign(wait, { to: at, isCutShort: true });
      });
    }
  }

  /** Returns a node's waits in the order of their start. */
  of(node: string, partition: string | null): readonly ReportedWait[] {
    return this.#waits.get(partition)?.get(node) ?? [];
  }

  /** Returns the times at which the waits of servers, and those for these partitions, began and ended. */
  changesOf(partitions: readonly string[]): Micros[] {
    return [null, ...partitions].flatMap((partition) =>
      [...(this.#waits.get(partition) ?? [])].flatMap(([node, waits]) =>
        waits
          .filter((wait) => this.#traffic.slowSyncsOf(node, wait).length > 0)
          .flatMap(({ from, to }) => [from, to]),
      ),
    );
  }
}
