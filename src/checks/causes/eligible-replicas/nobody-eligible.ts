/**
 * A partition with no leader, an empty ISR and no eligible replica needs an unclean election
 * [ELR-5, ELR-7].
 */
import { NO_LEADER } from "../../../protocol/constants.ts";
import type { BugEntry, KafkaShadow, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, time } from "../cause.ts";

const ELIGIBLE_REPLICAS_CLEARED: BugEntry = {
  name: "eligible-replicas-cleared",
  summary:
    "Changing min.insync.replicas while a partition has no leader clears its eligible leader replicas, and the partition stays offline.",
  versions: { from: "4.1", to: "4.4" },
  harm: "leaves a partition offline",
  scenario: "docs/finds/eligible-replicas-cleared.yaml",
  evidence: "real",
  command: "trial run eligible-replicas-cleared --seed 1 --real",
  needs: {
    features: { kraft: true, eligibleLeaderReplicas: true },
    replicas: 2,
    has: ["min-isr-above-one", "changed-min-isr"],
  },
};

export const NOBODY_ELIGIBLE = defineCause({
  name: "nobody-eligible",
  clause: "K-31",
  reason: "no replica is eligible for leadership",
  fact: "the ISR is empty and the eligible leader replicas were cleared by a change of min.insync.replicas or are no longer replicas, so no leader can be elected",
  reach: "the partition, until it has a leader",
  waives: [...STALLED, "IsrWithinReplicas"],
  bug: {
    name: "only-former-replicas-eligible",
    summary:
      "A partition stays offline when all of its eligible leader replicas are brokers that are no longer replicas.",
    versions: { from: "4.1", to: "4.4" },
    harm: "leaves a partition offline",
    scenario: "scenarios/claims/K-31-last-replica.yaml",
    evidence: "real",
    command: "trial run only-former-replicas-eligible --seed 1 --real",
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true, onlyReplicasAreEligible: false },
      replicas: 2,
      has: ["min-isr-above-one"],
      actions: ["reassign"],
    },
  },
  otherBugs: [ELIGIBLE_REPLICAS_CLEARED],
  watch({ shadow, waive }) {
    const open = new Map<PartitionShadow, Waiver>();
    shadow.onStateWritten((partition, { state, before, at }) => {
      const { isr, leader, eligible } = state;
      const known = open.get(partition);
      const isForgotten =
        eligible === undefined &&
        (known !== undefined ||
          (before?.eligible !== undefined && changesMinIsr(shadow, partition)));
      const areStrangers =
        eligible !== undefined &&
        eligible.length > 0 &&
        !eligible.some((id) => partition.assigned?.includes(id));
      if (leader !== NO_LEADER || isr.length > 0 || !(isForgotten || areStrangers)) {
        known?.close(at);
        open.delete(partition);
      } else if (known === undefined) {
        const who =
          eligible === undefined
            ? "a change of min.insync.replicas cleared its eligible leader replicas"
            : `the eligible brokers [${eligible.join(", ")}] are no longer replicas`;
        const because = `at ${time(at)} the ISR of ${partition.name} was empty and ${who}, so no leader can be elected`;
        const bug = areStrangers ? undefined : ELIGIBLE_REPLICAS_CLEARED;
        open.set(partition, waive({ at, because, bug, partition }));
      }
    });
  },
});

/** True if the batch that is being applied sets `min.insync.replicas` for the topic or for all brokers. */
function changesMinIsr({ view }: KafkaShadow, { topic }: PartitionShadow): boolean {
  return (view.quorum.committed.at(-1)?.records ?? []).some(
    (record) =>
      record.type === "Config" &&
      record.name === "min.insync.replicas" &&
      (record.resourceName === topic || record.resourceName === ""),
  );
}
