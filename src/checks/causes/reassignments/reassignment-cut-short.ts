/**
 * The leader commits without the departing replicas, but the next controller keeps them in the ISR
 * [CTL-84].
 */
import type { PartitionShadow, StateWrite } from "../cause.ts";
import { defineCause, LACKS, time } from "../cause.ts";

export const REASSIGNMENT_CUT_SHORT = defineCause({
  name: "reassignment-cut-short",
  clause: "C-34",
  reason: "the controller failed while completing a reassignment",
  fact: "the controller failed after it sent the target replicas of a reassignment to the leader, but before it removed the old replicas from the ISR",
  reach: "records committed since then, until all replicas are in sync again",
  remedies: ["newer-release"],
  waives: LACKS,
  bug: {
    summary:
      "A controller failover at the end of a reassignment leaves replicas in the ISR that the leader no longer waits for.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "loses acknowledged records",
    evidence: "real",
    command: "trial compare reassignment-cut-short",
    needs: { features: { kraft: false }, actions: ["reassign"] },
  },
  watch({ shadow, waive }) {
    /** The write that told the leader to stop waiting for replicas that are still in the ISR. */
    const reported = new Map<PartitionShadow, StateWrite>();
    shadow.onStateWritten((partition, write) => {
      const { state, before, leaving, at } = write;
      const left = reported.get(partition);
      const member = left?.leaving.find((id) => state.isr.includes(id));
      if (left !== undefined && member === undefined) reported.delete(partition);
      else if (left !== undefined && state.controllerEpoch > left.state.controllerEpoch) {
        const because =
          `broker ${left.state.leader}, the leader of ${partition.name}, learned at ${time(left.at)} that a reassignment ` +
          `removes broker ${member}, and stopped waiting for it; the ` +
          `controller failed before it removed broker ${member} from the ISR, and the next one kept ` +
          `it there at ${time(at)}`;
        waive({ at, because, partition, from: left.committedEnd, untilInSync: true });
      }
      const raised = before !== null && state.leaderEpoch > before.leaderEpoch;
      if (raised && leaving.length > 0 && !reported.has(partition)) reported.set(partition, write);
    });
  },
});
