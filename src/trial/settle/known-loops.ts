/** Finds the known bug that can keep two nodes in a loop. */
import type { CheckName } from "../../checks/catalogue.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Route } from "../repetitions.ts";

/** Returns the bug whose waiver covers a stall of the cluster, or of a partition that both nodes have. */
export function bugBehindLoop(
  { world, waivers }: Pick<Cluster, "world" | "waivers">,
  view: ClusterView,
  { from, to }: Route,
): string | null {
  const shared = [...view.topics.values()].flat().filter(({ assignment }) => {
    const brokers = assignment?.replicas.map(brokerName) ?? [];
    return brokers.includes(from.name) && brokers.includes(to.name);
  });
  const check: CheckName = "Convergence";
  const stall = { check, at: world.now, description: "", observed: "" } as const;
  for (const place of [{}, ...shared.map(({ topic, partition }) => ({ topic, partition }))]) {
    const bug = waivers?.outside({ ...stall, ...place })?.bug;
    if (bug !== undefined) return bug.name;
  }
  return null;
}
