/**
 * A leader hint (KIP-951) does not say which topic of that name it is about. A producer that takes one
 * from a deleted topic ignores the recreated topic's lower leader epochs as stale [CTL-99].
 */
import type { LeaderHintTaken } from "../../model/clients/steps.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import { topicCreatedAt, type WaiverRegistry } from "./registry.ts";

/** NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH. */
const ERRORS_WITH_HINT: readonly number[] = [6, 74];

export function watchLeaderHints(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const rejections = new Map<PartitionShadow, Micros[]>();
  observers.on("ProduceAnswered", (o, _node, at) => {
    if (!ERRORS_WITH_HINT.includes(o.errorCode)) return;
    const partition = shadow.partition(o.topic, o.partition);
    const times = rejections.get(partition) ?? [];
    rejections.set(partition, times);
    times.push(at);
  });
  observers.onStep<LeaderHintTaken>("LeaderHintTaken", (hint, _node, at) => {
    const partition = shadow.partition(hint.topic, hint.partition);
    const isReached = (): boolean => (partition.state?.leaderEpoch ?? 0) < hint.leaderEpoch;
    if (!isReached()) return;
    const createdAt = topicCreatedAt(partition, at);
    const isFormer = partition.writes.some(
      (write) => write.at < createdAt && write.state.leaderEpoch === hint.leaderEpoch,
    );
    if (!isFormer) return;
    const because =
      `${hint.topic} was recreated at ${time(createdAt)}; at ${time(at)} a Produce response gave ${hint.client} ` +
      `the leader of the deleted ${partition.name} in epoch ${hint.leaderEpoch}, so it ignores lower epochs`;
    // Unless this response was delayed past the recreation, the hint came from a broker with stale metadata.
    const wasDelayed =
      rejections.get(partition)?.some((one) => hint.sentAt <= one && one < createdAt) === true;
    const extent = { at, because, partition, isReached, isUnconfirmedForm: !wasDelayed };
    registry.open("hint-of-deleted-topic", extent);
  });
}
