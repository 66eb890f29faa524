/** Adding partitions rewrites the topic's whole assignment without checking its version [CTL-72]. */
import type { Micros, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, STATES, time } from "../cause.ts";

export const REASSIGNMENT_OVERWRITTEN = defineCause({
  name: "reassignment-overwritten",
  clause: "C-34",
  reason: "adding partitions overwrote a reassignment",
  fact: "a write that added partitions overwrote a concurrent reassignment in ZooKeeper",
  reach:
    "the partition, until a controller has read or rewritten its assignment and all replicas are in sync",
  remedies: ["newer-release"],
  waives: [...STATES, ...STALLED],
  bug: {
    summary:
      "Adding partitions rewrites the whole assignment of a topic and can undo a concurrent reassignment.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "undoes a reassignment",
    evidence: "real",
    command: "trial compare reassignment-overwritten",
    needs: { features: { kraft: false }, actions: ["reassign"] },
  },
  watch({ observers, shadow, waive }) {
    const open = new Map<PartitionShadow, Waiver>();
    /** The controller and ZooKeeper agree again, after which the partition can recover. */
    const agree = (partition: PartitionShadow, at: Micros): void => {
      const waiver = open.get(partition);
      if (waiver === undefined) return;
      open.delete(partition);
      waiver.close(at);
      waive({ ...waiver.extent, at, untilInSync: true });
    };
    // The next controller reads the assignment from ZooKeeper.
    observers.on("ControllerElected", (_o, _node, at) => {
      for (const partition of [...open.keys()]) agree(partition, at);
    });
    shadow.view.onAssigned((view, before, { at, fenced, restored }) => {
      const { assignment } = view;
      const partition = shadow.partition(view.topic, view.partition);
      // A controller writes the assignments of all the topic's partitions from its memory.
      if (fenced) agree(partition, at);
      if (fenced || restored || before === null || assignment === null) return;
      const [had, has] = [before.replicas.join(", "), assignment.replicas.join(", ")];
      if (had === has) return;
      const because =
        `the write that added partitions to ${view.topic} at ${time(at)} restored the replicas [${has}] of ` +
        `${partition.name}, but the controller had reassigned it to [${had}] and keeps using those`;
      open.get(partition)?.close(at);
      open.set(partition, waive({ at, because, partition }));
    });
  },
});
