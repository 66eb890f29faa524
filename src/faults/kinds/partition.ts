/** Network partitions, in the shapes that are known to be dangerous. */
import type { RandomStream, SimNode } from "../../sim/index.ts";
import type { FaultSampler } from "../sampler.ts";
import { DIRECTION, PEERS, word } from "./fields.ts";
import { type FaultOf, linkFault, type Sides, UNTIL_HEAL } from "./kind.ts";

const FIELDS = {
  shape: word(
    ["cut", "halves", "bridge", "ring"],
    "cut separates the target from its peers; halves splits the targets; bridge leaves one node connected to both halves; ring gives each node a different majority",
  ),
  peers: PEERS,
  direction: DIRECTION,
};

type Partition = FaultOf<"partition", typeof FIELDS>;
type Split = readonly Sides<Partition>[] | string;

export const PARTITION = linkFault({
  kind: "partition",
  description: "Messages between two groups of nodes are dropped",
  duration: UNTIL_HEAL,
  fields: FIELDS,
  usual: true,
  obstacle: { of: "network", subject: "the network", state: "cut" },
  effects: { link: { hindrance: "blocked", blocks: "sides" } },
  forms: [{}, { direction: "out" }],
  denseRank: 6,
  sample(sampler) {
    const duration = sampler.duration();
    if (sampler.target === undefined) return { duration, ...sampleShape(sampler) };
    const { target, peers } = sampler.sides();
    return { duration, target, peers, direction: sampler.direction(), shape: "cut" };
  },
  between: ({ direction }, links) => links.cut(direction),
  split(fault, nodes, random) {
    if (fault.shape === "halves") return halves(fault, nodes, random);
    if (fault.shape === "bridge") return bridge(fault, nodes, random);
    return fault.shape === "ring" ? ring(fault, nodes, random) : null;
  },
});

function sampleShape(
  sampler: FaultSampler,
): Pick<Partition, "target" | "peers" | "direction" | "shape"> {
  const { random, context } = sampler;
  const { clients, zooKeeper } = context;
  const form = clients === "only" ? 0 : random.below(zooKeeper ? 10 : 8);
  const direction = sampler.direction();
  if (form <= 4) return { direction, ...sampler.sides(), shape: "cut" };
  if (form === 5) {
    const target = zooKeeper ? "servers" : "brokers";
    return { direction, target, peers: null, shape: random.pick(["halves", "bridge"] as const) };
  }
  if (form === 6) return { direction, target: "brokers", peers: null, shape: "ring" };
  // The controller keeps its session and its clients, but cannot reach the other brokers.
  if (form === 7) return { direction, target: "controller", peers: "brokers", shape: "cut" };
  const shape = random.pick(["halves", "ring"] as const);
  return { direction, target: "zookeeper", peers: null, shape };
}

function halves(fault: Partition, nodes: readonly SimNode[], random: RandomStream): Split {
  if (nodes.length < 2) return "two halves need two nodes";
  return inTwo(fault, random.shuffle(nodes));
}

/** Two halves that are both connected to one remaining node (Jepsen's bridge). */
function bridge(fault: Partition, nodes: readonly SimNode[], random: RandomStream): Split {
  if (nodes.length < 3) return "a bridge needs three nodes";
  const [, ...others] = random.shuffle(nodes);
  return inTwo(fault, others);
}

function inTwo(fault: Partition, nodes: readonly SimNode[]): Split {
  const half = Math.floor(nodes.length / 2);
  const [targets, peers] = [byId(nodes.slice(0, half)), byId(nodes.slice(half))];
  return [{ fault: { ...fault, shape: "cut" }, targets, peers }];
}

/**
 * Each node receives from a different majority (Jepsen's majorities-ring). The nodes form a ring,
 * and each receives only from a window around itself.
 */
function ring(fault: Partition, nodes: readonly SimNode[], random: RandomStream): Split {
  if (nodes.length < 3) return "a ring needs three nodes";
  const order = random.shuffle(nodes);
  const count = order.length;
  const majority = Math.floor(count / 2) + 1;
  const before = Math.floor(majority / 2);
  return order.map((node, position) => {
    const received = new Set<SimNode>();
    for (let i = 0; i < majority; i++) {
      received.add(order[(position - before + i + count) % count] as SimNode);
    }
    const peers = byId(order.filter((other) => !received.has(other)));
    return { fault: { ...fault, shape: "cut", direction: "in" }, targets: [node], peers };
  });
}

function byId(nodes: readonly SimNode[]): SimNode[] {
  return [...nodes].sort((a, b) => a.id - b.id);
}
