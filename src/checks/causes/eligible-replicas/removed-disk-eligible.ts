/** The list of eligible replicas names brokers, not their log directories. */
import { defineCause, LACKS } from "../cause.ts";
import { Disks } from "../shared/disks.ts";

export const REMOVED_DISK_ELIGIBLE = defineCause({
  name: "removed-disk-eligible",
  clause: "K-31",
  reason: "a replica stayed eligible after its disk was removed",
  fact: "a broker restarted without one of its disks and stays eligible to lead the partitions that were on it",
  reach:
    "the partition from the first offset that the new leader lacks, until all replicas are in sync again",
  waives: LACKS,
  bug: {
    summary:
      "A replica that restarts empty on another log directory stays eligible, and can be elected without its records.",
    versions: { from: "4.3", to: "4.4" },
    harm: "loses a whole partition",
    scenario: "scenarios/claims/K-31-removed-disk.yaml",
    evidence: "real",
    command: "trial compare removed-disk-eligible --kafka 4.4",
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true },
      replicas: 2,
      has: ["min-isr-above-one", "log-directories"],
    },
  },
  watch({ observers, shadow, use, waive }) {
    const disks = use(Disks);
    observers.on("LogLoaded", ({ topic, partition: number, broker }, _node, at) => {
      const partition = shadow.partition(topic, number);
      const loss = partition.replica(broker).shortenings.findLast((one) => one.at === at);
      if (loss === undefined || !partition.state?.eligible?.includes(broker)) return;
      const removal = disks.removalOf(broker, loss.since);
      if (removal === null) return;
      const because = `${removal}, so its log of ${partition.name} is empty, but it is still eligible for leadership`;
      waive({
        at,
        because,
        partition,
        from: loss.from,
        epochs: partition.state.leaderEpoch,
        untilInSync: true,
      });
    });
  },
});
