/** The wait `min isr`, which is the rule of Strimzi's `KafkaRoller` and `KafkaAvailability`. */
import { leaderlessQuorum } from "../../cluster/in-sync.ts";
import type { FaultInjector } from "../../faults/injector.ts";
import { effectsOf } from "../../faults/plan.ts";
import type { ClusterView, PartitionView } from "../../observe/state/cluster-view.ts";
import type { World } from "../../sim/index.ts";
import type { Obstacle } from "./procedure.ts";

interface Sources {
  readonly world: World;
  readonly view: ClusterView;
  readonly injector: FaultInjector;
}

export function restartObstacle(sources: Sources, next: string | null): Obstacle | null {
  return unreadyNode(sources) ?? (next === null ? null : neededBroker(sources, next));
}

/** The plan of a replay has the earlier restarts as faults of their own, so this looks at all faults. */
function unreadyNode({ world, view, injector }: Sources): Obstacle | null {
  const restart = injector.applied.findLast(
    ({ fault, end }) => end !== null && effectsOf(fault).node?.shutdown === "graceful",
  );
  const whyNotReady = (name: string): string | undefined => {
    const node = world.nodeNamed(name);
    if (node?.running !== true) return `${name} is not running`;
    if (node.group === "controller") return leaderlessQuorum(world.nodes, view)?.reason;
    const id = Number(name.slice(1));
    const isRegistered = view.liveBrokers.has(id) && view.brokers[id]?.registered === true;
    return node.group !== "broker" || isRegistered ? undefined : `${name} is not registered`;
  };
  for (const name of restart?.targets ?? []) {
    const reason = whyNotReady(name);
    if (reason !== undefined) return { awaited: `for ${name} to be ready`, describe: () => reason };
  }
  return null;
}

function neededBroker({ world, view }: Sources, name: string): Obstacle | null {
  if (world.nodeNamed(name)?.group !== "broker") return null;
  const broker = Number(name.slice(1));
  for (const partition of [...view.topics.values()].flat()) {
    const minIsr = view.settings.minIsrOn(broker, partition.topic) ?? 1;
    if (!needs(partition, broker, minIsr)) continue;
    const reason = `${partition.name} has ${partition.state?.isr.length} in sync, and min.insync.replicas is ${minIsr}`;
    return { awaited: `for the partitions to be able to spare ${name}`, describe: () => reason };
  }
  return null;
}

/** A partition that is already below its minimum also needs the replicas that are catching up. */
function needs({ assignment, state }: PartitionView, broker: number, minIsr: number): boolean {
  if (assignment === null || state === null || assignment.replicas.length <= minIsr) return false;
  if (state.isr.length < minIsr) return assignment.replicas.includes(broker);
  return state.isr.length === minIsr && state.isr.includes(broker);
}
