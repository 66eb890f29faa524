/** A broker does not replace a log that has another topic ID. */
import { beginsTopic, defineCause, STALLED, time } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";

export const REPLICA_LEFT_BEHIND = defineCause({
  name: "replica-left-behind",
  clause: "C-28",
  reason: "a broker kept a replica of a deleted topic",
  fact: "a broker still has a replica of a deleted topic and rejects the recreated topic of the same name",
  reach:
    "the partition, until the broker accepts the new replica, restarts or is no longer a replica",
  remedies: ["newer-release"],
  waives: STALLED,
  bug: {
    summary:
      "A broker that misses the removal of its replica keeps the log, and rejects a recreated topic of that name.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "leaves a replica offline",
    evidence: "real",
    command: "trial compare replica-left-behind",
    needs: { features: { kraft: false }, actions: ["reassign", "delete-topic", "create-topic"] },
  },
  watch({ observers, shadow, use, waive }) {
    const idle = use(IdleReplicas);
    observers.on("StrayReplica", (o, _node, at) => {
      if (shadow.partition(o.topic, o.partition).writes.filter(beginsTopic).length < 2) return;
      const because =
        `broker ${o.broker} still has ${o.topic}-${o.partition} from a deleted topic of the same name, and ` +
        `rejected the new replica at ${time(at)} because the topic IDs differ`;
      idle.stall(waive, o, { at, because });
    });
  },
});
