/** Presents a frame as the cluster state from which wait-for chains are derived. */
import { brokerName } from "../../../observe/state/roles.ts";
import { stoppedNodes } from "../../../trial/outcome/root-causes.ts";
import { type ClusterState, lostQuorum } from "../../../trial/outcome/wait-for.ts";
import type { Frame } from "../engine/tape.ts";

export function clusterStateOf({ lives, cut, controller, registered }: Frame): ClusterState {
  const sides = cut.map((label) => label.split(","));
  const state: ClusterState = {
    quorumFault: () => lostQuorum(state),
    voters: Object.keys(lives).filter((name) => /^(ctl|zk)\d/.test(name)),
    isKRaft: !("zk1" in lives),
    controller,
    isRegistered: (broker) => registered.includes(broker),
    nodeFault(node) {
      const life = lives[node] ?? "up";
      return life === "up" ? null : stoppedNodes(life, [node]);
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
