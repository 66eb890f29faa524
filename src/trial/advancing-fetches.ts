/**
 * Finds the fetches that get further through existing data. Such data is no work of any client, so it can
 * take far more fetches than the rest of a trial. The records of the load cost more to write than to fetch.
 */
import type { ExistingDataView } from "../observe/state/existing-data.ts";
import { existingEnd } from "../protocol/existing-data.ts";
import { lastOffset } from "../protocol/records.ts";
import type { World } from "../sim/index.ts";
import { getOrCreate } from "../util/maps.ts";

/** Calls `listener` with the follower that has advanced, or with the broker from which a consumer has. */
export function onAdvancingFetch(
  { observers }: World,
  existing: ExistingDataView,
  listener: (node: number) => void,
): void {
  /** A replica that truncates and fetches the same offsets again stays below its mark. */
  const marks = new Map<string, number>();
  observers.on("LogLoaded", ({ topic, partition }, node) => {
    marks.delete(`${node} ${topic}-${partition}`);
  });
  observers.on("LogAppended", ({ topic, partition, batch }, node) => {
    if (batch.existing === undefined) return;
    const replica = `${node} ${topic}-${partition}`;
    if (lastOffset(batch) <= (marks.get(replica) ?? -1)) return;
    marks.set(replica, lastOffset(batch));
    listener(node);
  });
  /** For each partition, how many responses have ended before each offset and were not yet continued. */
  const continuations = new Map<object, Map<number, number>>();
  observers.on("FetchServed", (served, node) => {
    const partition = existing.of(served);
    if (partition === undefined || served.fetchOffset >= existingEnd(partition.data)) return;
    const open = getOrCreate(continuations, partition, () => new Map<number, number>());
    const readers = open.get(served.fetchOffset) ?? 0;
    if (readers > 1) open.set(served.fetchOffset, readers - 1);
    else open.delete(served.fetchOffset);
    open.set(served.lastOffset + 1, (open.get(served.lastOffset + 1) ?? 0) + 1);
    if (readers > 0) listener(node);
  });
}
