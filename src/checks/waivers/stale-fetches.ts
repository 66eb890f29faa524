/**
 * Followers that append the response to a Fetch from an earlier leader epoch (KAFKA-18991). If the follower
 * has led in between, the append removes entries from its leader epoch cache. It then reports an epoch that
 * ended long ago, and truncates committed records [REP-91].
 */
import { type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { ReplicaShadow } from "../invariants/shadow/partition-shadow.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchStaleFetches(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** The followers whose latest response is stale. Only the model reports that. */
  const stale = new Set<ReplicaShadow>();
  observers.onStep("FetchResponseApplied", (step) => {
    const replica = shadow.partition(step.topic, step.partition).replica(step.broker);
    if (step.currentLeaderEpoch < 0 || step.currentLeaderEpoch === replica.leaderEpoch)
      stale.delete(replica);
    else stale.add(replica);
  });
  observers.on("LogAppended", ({ topic, partition: index, broker, batch, asLeader }, _node, at) => {
    if (asLeader) return;
    const partition = shadow.partition(topic, index);
    const replica = partition.replica(broker);
    const ledIn = replica.terms.at(-1)?.leaderEpoch ?? -1;
    if (ledIn <= batch.partitionLeaderEpoch) return;
    // Its current leader cannot have sent a batch that it does not have.
    const leader = partition.newestLeader;
    const isForeign = leader?.leaderEpoch === replica.leaderEpoch && !leader.log.has(batch);
    if (!isForeign && !stale.has(replica)) return;
    const because =
      `broker ${broker} had led ${partition.name} in epoch ${ledIn}; at ${time(at)} it appended offset ` +
      `${batch.baseOffset} of epoch ${batch.partitionLeaderEpoch} from the response to an earlier Fetch`;
    const span = { untilInSync: true, persists: () => replica.log.has(batch) };
    registry.open("stale-fetch-response", { at, because, partition, brokers: [broker], ...span });
  });
}
