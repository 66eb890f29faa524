/**
 * A topic that is queued for deletion gets no new leader, and each UpdateMetadata request makes a
 * remaining leader reject the new replicas.
 */
import { defineCause, type PartitionShadow, time, type Waiver } from "../cause.ts";

export const DELETED_DURING_REASSIGNMENT = defineCause({
  name: "deleted-during-reassignment",
  clause: "C-34",
  reason: "a topic deletion and a reassignment are waiting for each other",
  fact: "with ZooKeeper, a postponed topic deletion waits for a reassignment that cannot complete, because the topic is no longer served",
  reach: "the deletion of that topic, until the reassignment completes",
  remedies: ["newer-release"],
  waives: ["Convergence"],
  bug: {
    summary:
      "If the controller fails over while a topic is being both reassigned and deleted, the two operations wait for each other.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "blocks a topic's deletion",
    evidence: "real",
    command: "trial compare deleted-during-reassignment",
    needs: { features: { kraft: false }, actions: ["reassign", "delete-topic"] },
  },
  watch({ observers, shadow, waive }) {
    const { view } = shadow;
    const open = new Map<string, Waiver>();
    observers.on("TopicDeletionIneligible", (o, _node, at) => {
      if (o.reason !== "reassignment") return;
      const because = `the deletion of ${o.topic} has been waiting for a reassignment since ${time(at)}`;
      const isReached = (partition: PartitionShadow | null) =>
        (partition === null || partition.topic === o.topic) &&
        view.deletions.has(o.topic) &&
        (view.topics.get(o.topic) ?? []).some(
          ({ assignment }) => assignment?.addingReplicas.length,
        );
      open.get(o.topic)?.close(at);
      open.set(o.topic, waive({ at, because, isReached }));
    });
    view.onAssigned(({ topic, assignment }, _before, { at }) => {
      if (assignment === null) open.get(topic)?.close(at);
    });
  },
});
