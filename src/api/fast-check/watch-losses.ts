/** Observes which data the faults of a trial destroy. */
import type { Trial } from "../../trial/trial.ts";

/** In the order in which a pass lists them. */
export const LOSSES = [
  "a broker restarted without some committed records",
  "a broker lost power",
  "a broker lost data that it had synced",
  "a server of the quorum lost power",
  "a server of the quorum lost data that it had synced",
] as const;

export type Loss = (typeof LOSSES)[number];

const [COMMITTED, BROKER_POWER, BROKER_SYNCED, QUORUM_POWER, QUORUM_SYNCED] = LOSSES;

/** Call it before the trial starts. The set fills as the trial runs. */
export function watchLosses({ world, cluster }: Trial): ReadonlySet<Loss> {
  const losses = new Set<Loss>();
  /** By node and partition: the end of the committed records that the replica had before its disk was hit. */
  const committedEnds = new Map<string, number>();
  const struck = (node: number, ofBroker: Loss, ofQuorum: Loss): void => {
    const isNode = ({ id }: { readonly id: number }): boolean => id === node;
    if ([...cluster.zooKeepers, ...cluster.controllers].some(isNode)) losses.add(ofQuorum);
    const broker = cluster.brokers.find(isNode);
    if (broker === undefined) return;
    losses.add(ofBroker);
    for (const shadow of cluster.invariants?.shadow.partitions ?? []) {
      const end = shadow.replicas[Number(broker.name.slice(1))]?.log.end ?? 0;
      committedEnds.set(`${node} ${shadow.name}`, Math.min(end, shadow.committed.end));
    }
  };
  const { observers } = world;
  observers.on("NodePoweredOff", (_, node) => struck(node, BROKER_POWER, QUORUM_POWER));
  observers.onStep("DiskDamaged", (_, node) => struck(node, BROKER_SYNCED, QUORUM_SYNCED));
  observers.on("LogLoaded", ({ topic, partition, logEndOffset, holes = [] }, node) => {
    const key = `${node} ${topic}-${partition}`;
    const end = committedEnds.get(key) ?? 0;
    committedEnds.delete(key);
    if (logEndOffset < end || holes.some(({ from }) => from < end)) losses.add(COMMITTED);
  });
  return losses;
}
