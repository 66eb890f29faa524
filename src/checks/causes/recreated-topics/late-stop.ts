/** A StopReplica request names a topic, but not which incarnation of it. */
import type { Micros, PartitionShadow } from "../cause.ts";
import { defineCause, LACKS, mapIn, STALLED, time } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";

export const LATE_STOP = defineCause({
  name: "late-stop",
  clause: "C-28",
  reason: "a delayed StopReplica stopped a replica of a recreated topic",
  fact: "a delayed StopReplica request for a deleted topic stopped or deleted a replica of the recreated topic",
  reach:
    "the partition, until the controller sends its state to that broker again; the records of a deleted replica, until all replicas are in sync again",
  remedies: ["newer-release"],
  waives: [...STALLED, ...LACKS],
  bug: {
    summary:
      "A delayed StopReplica request for a deleted topic stops or deletes the replica of the recreated topic.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "loses acknowledged records",
    evidence: "real",
    command: "trial compare late-stop",
    needs: { features: { kraft: false }, actions: ["delete-topic", "create-topic"] },
  },
  watch({ observers, shadow, use, waive }) {
    const idle = use(IdleReplicas);
    /** When each topic was last deleted, and when each replica was last given a role. */
    const deletions = new Map<string, Micros>();
    const roles = new Map<PartitionShadow, Map<number, Micros>>();
    shadow.view.onAssigned(({ topic, assignment }, _before, { at }) => {
      if (assignment === null) deletions.set(topic, at);
    });
    for (const kind of ["BecameFollower", "BecameLeader"] as const) {
      observers.on(kind, (o, _node, at) => {
        mapIn(roles, shadow.partition(o.topic, o.partition)).set(o.broker, at);
      });
    }
    observers.onStep("LateStopReplica", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const deletedAt = deletions.get(o.topic);
      if (deletedAt === undefined || (roles.get(partition)?.get(o.broker) ?? -1) < deletedAt)
        return;
      const isFenced =
        o.leaderEpoch >= 0 && o.leaderEpoch < partition.replica(o.broker).leaderEpoch;
      if (isFenced || !partition.assigned?.includes(o.broker)) return;
      const because =
        `${o.topic} was deleted and recreated; a delayed StopReplica request reached broker ` +
        `${o.broker} at ${time(at)} and ${o.deletes ? "deleted" : "stopped"} its new replica of ${o.topic}-${o.partition}`;
      idle.stall(waive, o, { at, because });
      if (!o.deletes) return;
      const lost = { partition, to: partition.replica(o.broker).log.end, untilInSync: true };
      waive({ at, because, ...lost, checks: LACKS });
    });
  },
});
