/** Replicas that a canceled reassignment has deleted [C-34, CTL-82]. */
import type { Micros, PartitionShadow } from "../cause.ts";
import { defineCause, LACKS, mapIn, time } from "../cause.ts";

export const DELETED_REPLICA_IN_ISR = defineCause({
  name: "deleted-replica-in-isr",
  clause: "C-34",
  reason: "a canceled reassignment left a deleted replica in the ISR",
  fact: "a replica that a canceled reassignment had deleted stayed in the ISR or was added to it",
  reach: "the partition, until all replicas are in sync again",
  remedies: ["newer-release"],
  waives: LACKS,
  bug: {
    summary:
      "A replica that a canceled reassignment has deleted can stay in the ISR or be added to it.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "loses acknowledged records",
    evidence: "real",
    command: "trial compare deleted-replica-in-isr",
    needs: {
      features: { kraft: false },
      replicas: 2,
      actions: ["reassign", "cancel-reassignment"],
    },
  },
  watch({ observers, shadow, waive }) {
    /** By broker: when it deleted its replica. */
    const deletions = new Map<PartitionShadow, Map<number, Micros>>();
    const open = (partition: PartitionShadow, broker: number, how: string, at: Micros) => {
      const deleted = deletions.get(partition)?.get(broker) ?? at;
      const because =
        `broker ${broker} was removed from ${partition.name} by a change of its reassignment, and deleted its ` +
        `replica at ${time(deleted)}; ${how}`;
      waive({ at, because, partition, untilInSync: true });
    };
    observers.on("ReplicaStopped", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      if (!o.deleted || partition.deleting) return;
      mapIn(deletions, partition).set(o.broker, at);
      const isr = partition.state?.isr ?? [];
      if (isr.length !== 1 || isr[0] !== o.broker) return;
      open(partition, o.broker, "it was the last member of the ISR and stayed in it", at);
    });
    shadow.onStateWritten((partition, { leaving, before, state, at }) => {
      const deleted = deletions.get(partition);
      for (const id of leaving) {
        if (!deleted?.has(id) || before?.isr.includes(id)) continue;
        const how = `broker ${state.leader} did not know that yet and added it to the ISR`;
        open(partition, id, how, at);
      }
    });
  },
});
