/** The faults that a scenario's `nemesis:` draws from the seed, for the cluster as it was built. */

import type { Cluster } from "../cluster/cluster.ts";
import { drawNemesis, type NemesisDraw } from "../faults/nemesis.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { type Micros, SECOND, type SimNode, type World } from "../sim/index.ts";

/** null: the scenario has none. */
export function nemesisOf(
  scenario: Scenario,
  world: World,
  cluster: Cluster,
  clients: readonly SimNode[],
  duration: Micros,
): NemesisDraw | null {
  const { nemesis } = scenario;
  if (nemesis === undefined) return null;
  // What makes the load is struck where the scenario says so.
  const struck = clients.filter(({ group }) => group !== "load").map(({ name }) => name);
  if (nemesis.clients === "only" && struck.length === 0) return null;
  const isKRaft = cluster.controllers.length > 0;
  return drawNemesis(world.random.stream("configure/nemesis"), {
    start: SECOND,
    end: duration,
    intensity: nemesis.intensity,
    reactive: nemesis.reactive,
    ...(nemesis.kinds === undefined ? {} : { kinds: nemesis.kinds }),
    allow: { dataLoss: nemesis.dataLoss, clients: nemesis.clients ?? false },
    sessionTimeout:
      cluster.config[isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms"] * 1000,
    topology: {
      brokers: cluster.brokers.map(({ name }) => name),
      isKRaft,
      hasApplications: scenario.apps.length > 0,
      hasServices: clients.some(({ group }) => group === "service"),
      hasTransactions: scenario.transfers !== undefined || scenario.streams !== undefined,
      zookeeper: [...cluster.zooKeepers, ...cluster.controllers].map(({ name }) => name),
      clients: struck,
      topics: scenario.topics.map(({ name, partitions }) => ({ name, partitions })),
    },
  });
}
