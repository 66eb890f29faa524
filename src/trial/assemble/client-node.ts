/** Adds the machine of a workload's client, with a driver if the scenario has `clients:`. */

import type { Cluster } from "../../cluster/cluster.ts";
import type { ProcessFactory, SimNode } from "../../sim/index.ts";
import type { ClientLibrary } from "../../workloads/client-factory.ts";

export function addClientNode(
  { cluster, drivers }: { readonly cluster: Cluster; readonly drivers?: ClientLibrary | undefined },
  name: string,
  factory: ProcessFactory,
): SimNode {
  return (
    drivers?.addNode(name, factory) ?? cluster.world.addNode({ name, group: "client", factory })
  );
}
