/** Tracks which topics each real group coordinator knows, from the metadata that its broker has applied. */

import { effectsOf } from "../../../src/faults/plan.ts";
import type { KnownTopics } from "../../../src/model/kafka/coordinator/request-steps.ts";
import { slowsSyncs } from "../../../src/observe/declared-effects.ts";
import { type Micros, type Observers, SECOND } from "../../../src/sim/index.ts";

/** Returns the topics that a broker has known from a time until now, or null if they may have changed. */
export type TopicsSince = (broker: number, since: Micros) => KnownTopics | null;

/** A coordinator that waits for its disk gets to new metadata this much later, at most. */
const SLOW_DISK_LAG = 10 * SECOND;

export function watchKnownTopics(observers: Observers): TopicsSince {
  let topics: KnownTopics = new Map();
  /** The offset of the last metadata batch that changed `topics`. */
  let changedAt = -1;
  let lag = 0;
  /** When each broker applied that batch. */
  const applied = new Map<number, Micros>();
  observers.on("MetadataCommitted", ({ batches }) => {
    for (const { baseOffset, records } of batches) {
      if (baseOffset <= changedAt) continue;
      for (const one of records) {
        if (one.type !== "Topic" && one.type !== "Partition" && one.type !== "RemoveTopic")
          continue;
        const { topicId: id } = one;
        const next = new Map(topics);
        const [name = "", known] = [...topics].find(([, topic]) => topic.id === id) ?? [];
        if (one.type === "Topic") next.set(one.name, { id, count: 0 });
        else if (one.type === "RemoveTopic") next.delete(name);
        else next.set(name, { id, count: Math.max(known?.count ?? 0, one.partitionId + 1) });
        topics = next;
        changedAt = baseOffset;
        applied.clear();
      }
    }
  });
  observers.on("MetadataApplied", ({ broker, offset }, _node, at) => {
    if (offset > changedAt && !applied.has(broker)) applied.set(broker, at + lag);
  });
  observers.on("BrokerStarting", ({ broker }) => void applied.delete(broker));
  observers.on("FaultStarted", ({ fault }) => {
    const effects = effectsOf(fault);
    const { node, disk } = effects;
    const isUnusable =
      disk?.hangs || disk?.rejectsWrites === "full" || disk?.loses === "everything";
    if (isUnusable || slowsSyncs(effects)) lag = Math.max(lag, SLOW_DISK_LAG);
    if (node?.stalls === "threads") lag = Math.max(lag, fault.duration ?? Infinity);
  });
  return (broker, since) => ((applied.get(broker) ?? Infinity) < since ? topics : null);
}
