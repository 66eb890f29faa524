/**
 * A leader hint (KIP-951) does not say which topic of that name it is about. A producer that takes one
 * from a deleted topic ignores the recreated topic's lower leader epochs as stale [CTL-99].
 */
import type { Micros, PartitionShadow } from "../cause.ts";
import { defineCause, getOrCreate, time, topicCreatedAt } from "../cause.ts";

/** NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH. */
const ERRORS_WITH_HINT: readonly number[] = [6, 74];

export const HINT_OF_DELETED_TOPIC = defineCause({
  name: "hint-of-deleted-topic",
  clause: "C-28",
  reason: "a producer kept the leader epoch of a deleted topic",
  fact: "a lagging broker or a delayed response gave a producer the leader of a deleted topic, whose epoch is higher than the recreated topic's",
  reach: "writes to the partition, until its leader epoch has caught up",
  remedies: ["fresher-metadata"],
  waives: ["ProducersMoveOn", "EverybodyGoesOn"],
  bug: {
    summary:
      "A producer that takes a leader hint about a deleted topic ignores the recreated topic's lower leader epochs, and keeps sending to the wrong broker.",
    versions: { on: ["3.9", "4.4"] },
    harm: "stops a producer's writes",
    scenario: "docs/finds/hint-of-deleted-topic.yaml",
    evidence: "real",
    command:
      "trial compare hint-of-deleted-topic --kafka 4.4 && trial run hint-of-deleted-topic --seed 7 --real",
    needs: { actions: ["delete-topic", "create-topic"] },
  },
  watch({ observers, shadow, waive }) {
    const rejections = new Map<PartitionShadow, Micros[]>();
    observers.on("ProduceAnswered", (o, _node, at) => {
      if (!ERRORS_WITH_HINT.includes(o.errorCode)) return;
      const partition = shadow.partition(o.topic, o.partition);
      getOrCreate(rejections, partition, () => []).push(at);
    });
    observers.onStep("LeaderHintTaken", (hint, _node, at) => {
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
      // Unless this response was delayed past the recreation, the hint came from a lagging broker.
      const wasDelayed =
        rejections.get(partition)?.some((one) => hint.sentAt <= one && one < createdAt) === true;
      const extent = { at, because, partition, isReached, isUnconfirmedForm: !wasDelayed };
      waive(extent);
    });
  },
});
