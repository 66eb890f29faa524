/**
 * The controller waits for a replica that is both added and removed, but never counts it as caught
 * up [QCT-40].
 */
import { defineCause, type PartitionShadow, time, type Waiver } from "../cause.ts";

export const ENDLESS_ROLLBACK = defineCause({
  name: "endless-rollback",
  clause: "K-31",
  reason: "a reassignment that is rolled back never completes",
  fact: "a reassignment was rolled back by naming the original replicas, so one replica is both added and removed and the reassignment never completes",
  reach: "the partition, until the reassignment is canceled or replaced",
  waives: ["Convergence"],
  bug: {
    summary: "A reassignment that is rolled back by naming the original replicas never completes.",
    versions: { from: "4.3", to: "4.4" },
    harm: "blocks a reassignment",
    scenario: "docs/finds/endless-rollback.yaml",
    evidence: "real",
    command: "trial run endless-rollback --seed 1 --real",
    needs: { features: { reassignmentAwaitsAdded: true }, actions: ["reassign"] },
  },
  watch({ shadow, waive }) {
    const endless = new Map<PartitionShadow, Waiver>();
    // The controller that accepted the request may resign before its record is committed.
    shadow.view.onAssigned(({ topic, partition: index, assignment }, _before, { at }) => {
      const partition = shadow.partition(topic, index);
      endless.get(partition)?.close(at);
      if (assignment === null) return;
      const { replicas, addingReplicas, removingReplicas } = assignment;
      const both = addingReplicas.filter((id) => removingReplicas.includes(id));
      if (both.length === 0) return;
      const because =
        `the reassignment of ${partition.name} was rolled back to [${replicas.join(", ")}] at ${time(at)}; ` +
        `broker ${both.join(", ")} is now both added and removed, so it cannot complete and has to be canceled`;
      endless.set(partition, waive({ at, because, partition }));
    });
  },
});
