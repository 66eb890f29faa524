/** What a cluster has for its control plane. */
import type { Scenario } from "../../../scenario/scenario.ts";
import { plural } from "./text.ts";

export function controlPlaneWords({ zookeeper, controllers, voters }: Scenario["cluster"]): string {
  if (controllers !== undefined) {
    const all = plural(controllers, "controller");
    return voters === undefined ? all : `${all}, ${voters} of them with a vote`;
  }
  return plural(zookeeper, "ZooKeeper server");
}
