/** Describes a cluster's control plane. */
import type { Scenario } from "../../scenario/scenario.ts";
import { plural } from "../../util/numbers.ts";

export function formatControlPlane({
  zookeeper,
  controllers,
  voters,
}: Scenario["cluster"]): string {
  if (controllers !== undefined) {
    const all = plural(controllers, "controller");
    return voters === undefined ? all : `${all} (${plural(voters, "voter")})`;
  }
  return plural(zookeeper, "ZooKeeper server");
}
