/** Where the replicas of each topic were placed when it was created. */
import type { ClusterView } from "../../observe/state/cluster-view.ts";

/** By topic: the replicas of each partition at its first creation. Filled while the trial runs. */
export function watchPlacement(view: ClusterView): ReadonlyMap<string, readonly number[][]> {
  const placed = new Map<string, number[][]>();
  view.onAssigned(({ topic }) => {
    const partitions = view.topics.get(topic);
    if (partitions === undefined || placed.has(topic)) return;
    placed.set(
      topic,
      partitions.map(({ assignment }) => [...(assignment?.replicas ?? [])]),
    );
  });
  return placed;
}
