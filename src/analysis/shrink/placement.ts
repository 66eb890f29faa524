/** Records each topic's replica assignment at creation. */
import type { ClusterView } from "../../observe/state/cluster-view.ts";

/** Returns a map from topic to its first replica assignment, filled in as the trial runs. */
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
