/** What an operator means by "in sync", for a rollout, a procedure and the time that a broker needs to get there. */
import { isInternal } from "../model/protocol/internal-topics.ts";
import type { ClusterView, PartitionView } from "../observe/state/cluster-view.ts";
import { brokerName } from "../observe/state/roles.ts";
import type { SimNode } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";
import { type Pending, pendingServers } from "./liveness.ts";

const PARTITIONS_NAMED = 3;

/**
 * The first reason why the cluster is not in sync, or null. It is in sync if the servers among `nodes` run, a
 * controller is active, and every partition has a leader, all its replicas in its ISR, and no reassignment.
 */
export function whyNotInSync(nodes: readonly SimNode[], view: ClusterView): Pending | null {
  // Under load, a high watermark may always lag.
  const ends = new Map([...view.topics.values()].flat().map((one) => [one, -1]));
  return leaderlessQuorum(nodes, view) ?? pendingServers(nodes, view, ends) ?? lostReplica(view);
}

/** A cluster converges without a lost broker, but is not in sync while that still has a replica. */
function lostReplica({ lost, topics }: ClusterView): Pending | null {
  if (lost.nodes.size === 0) return null;
  for (const { name, topic, partition, assignment } of [...topics.values()].flat()) {
    const [node] = (assignment?.replicas ?? []).flatMap((id) => lost.broker(id) ?? []);
    if (node === undefined) continue;
    const reason = `${name} has a replica on ${node.name}, which is gone for good`;
    return { detail: "lost-replica", reason, topic, partition };
  }
  return null;
}

export function leaderlessQuorum(
  nodes: readonly SimNode[],
  { quorum }: ClusterView,
): Pending | null {
  if (nodes.every(({ group, isHeld }) => group !== "controller" || isHeld)) return null;
  if (quorum.leader?.hasRole === true && quorum.committed.length > 0) return null;
  return { detail: "quorum", reason: "the controller quorum has no leader" };
}

/** An ISR can still list a broker's previous process, so the current one must have its role too. */
export function isReplicaInSync({ state, replicas }: PartitionView, broker: number): boolean {
  if (state === null || state.leader < 0 || !state.isr.includes(broker)) return false;
  return replicas[broker]?.role === (broker === state.leader ? "leader" : "follower");
}

/** Returns phrases such as `b2 is out of sync in orders-0, orders-1, orders-2 and 9 more`. */
export function describeOutOfSync(view: ClusterView): string[] {
  const lagging = [...view.topics.values()]
    .flat()
    .sort((a, b) => Number(isInternal(a.topic)) - Number(isInternal(b.topic)))
    .flatMap((partition) =>
      (partition.assignment?.replicas ?? [])
        .filter((broker) => !isReplicaInSync(partition, broker))
        .map((broker) => ({ broker, name: partition.name })),
    );
  const byBroker = [...groupBy(lagging, ({ broker }) => broker)].sort(([a], [b]) => a - b);
  const byPlaces = groupBy(byBroker, ([, replicas]) => {
    const named = replicas.slice(0, PARTITIONS_NAMED).map(({ name }) => name);
    const others = replicas.length - named.length;
    return named.join(", ") + (others > 0 ? ` and ${others} more` : "");
  });
  return [...byPlaces].map(([places, alike]) => {
    const brokers = alike.map(([broker]) => brokerName(broker)).join(", ");
    return `${brokers} ${alike.length > 1 ? "are" : "is"} out of sync in ${places}`;
  });
}
