/** Where readers begin in a partition with existing data. */

import type { StartOffset } from "../model/clients/consumer/position-keeper.ts";
import type { ClusterView } from "../observe/state/cluster-view.ts";
import { existingEnd } from "../protocol/existing-data.ts";
import { hasExistingData, sizeReadBy } from "../scenario/cluster/existing-data.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { ExistingReads } from "../workloads/positions.ts";

interface Parts {
  readonly cluster: { readonly view: ClusterView };
  readonly scenario: Scenario;
}

/** The offset after the existing data that the newest leader has. Records may have replaced the rest. */
function keptEnd(view: ClusterView, topic: string, partition: number): number {
  const leader = view.partition(topic, partition).newestLeader;
  return view.existing.of({ topic, partition })?.endOn(leader?.broker ?? -1) ?? 0;
}

/**
 * A reader without a position starts as if it had read the existing data, except for its `behind`. That is
 * spread over its partitions by their size. Returns undefined if the scenario has no existing data.
 */
export function existingReads(
  { cluster: { view }, scenario }: Parts,
  consumer: Pick<Scenario["consumers"][number], "topics" | "behind"> = {},
): ExistingReads | undefined {
  if (!hasExistingData(scenario)) return undefined;
  const share = consumer.behind ? consumer.behind / sizeReadBy(scenario, consumer) : 0;
  const startOffset: StartOffset = ({ topic, partition, position, resetStrategy }, listed) => {
    const known = view.existing.of({ topic, partition });
    if (known === undefined || position >= 0) return listed;
    const end = existingEnd(known.data);
    const kept = keptEnd(view, topic, partition);
    const start = end - Math.round(end * share);
    if (resetStrategy !== "latest") return Math.max(listed, Math.min(start, kept));
    return start < kept ? start : listed;
  };
  return { startOffset, endOf: ({ topic, partition }) => keptEnd(view, topic, partition) };
}

/** The final reads never enter existing data, whose loss is counted from the replicas' logs. */
export function finalReads(parts: Parts): ExistingReads | undefined {
  const reads = existingReads(parts);
  if (reads === undefined) return undefined;
  return { ...reads, startOffset: (place, listed) => Math.max(listed, reads.endOf(place)) };
}
