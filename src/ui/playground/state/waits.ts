/** Presents a frame as the cluster state from which wait-for chains are derived. */
import { brokerName } from "../../../observe/state/roles.ts";
import { stoppedNodes } from "../../../trial/outcome/root-causes.ts";
import { type ClusterState, lostQuorum } from "../../../trial/outcome/wait-for.ts";
import type { Frame } from "../engine/tape.ts";

export function clusterStateOf({ statuses, cut, controller, registered }: Frame): ClusterState {
  const sides = cut.map((label) => label.split(","));
  const state: ClusterState = {
    quorumFault: () => lostQuorum(state),
    voters: Object.keys(statuses).filter((name) => /^(ctl|zk)\d/.test(name)),
    isKRaft: !("zk1" in statuses),
    controller,
    isRegistered: (broker) => registered.includes(broker),
    nodeFault(node) {
      const status = statuses[node] ?? "up";
      return status === "up" ? null : stoppedNodes(status, [node]);
    },
    linkFault(one, other) {
      const nodes = sides.find((side) => side.includes(one) !== side.includes(other));
      if (nodes === undefined) return null;
      return { kind: "network", nodes, description: `the network was cut at ${nodes.join(", ")}` };
    },
  };
  return state;
}

/** Returns the ids of the brokers that are among the nodes, in ascending order. */
export function brokersAmong(brokers: readonly number[], nodes: readonly string[]): number[] {
  return brokers.filter((id) => nodes.includes(brokerName(id))).sort();
}
