/**
 * Dual write stamps a partition's state with the quorum's epoch. A controller in ZooKeeper mode that finds a
 * higher epoch than its own there assumes that it has been replaced, and leaves the partition alone.
 */
import { defineCause, recoveryTime, STALLED, time, type Waiver } from "../cause.ts";

export const EPOCH_AHEAD_AFTER_REVERT = defineCause({
  name: "epoch-ahead-after-revert",
  clause: "C-66",
  reason: "a reverted migration left a higher controller epoch in a partition's state",
  fact: "when ZooKeeper took over again, a partition's state had a higher controller epoch than /controller_epoch",
  reach: "the partition, until its state is written again or the controller epoch has caught up",
  waives: STALLED,
  bug: {
    summary:
      "After a migration is reverted, the controller cannot change the leaders of partitions that carry the KRaft quorum's higher epoch.",
    versions: "3.9",
    harm: "leaves partitions without a leader",
    evidence: "upstream",
    ticket: "KAFKA-20488",
    scenario: "docs/finds/epoch-ahead-after-revert.yaml",
    command: "trial run epoch-ahead-after-revert --seed 1 --real",
    needs: { features: { kraft: false }, has: ["reverted-migration"] },
    isOnlyReal: true,
  },
  watch({ shadow, facts, waive }) {
    const { planes, ensemble, topics } = shadow.view;
    const epochOf = (name: string): number =>
      planes.zookeeper.states.get(name)?.controllerEpoch ?? -1;
    const isAhead = (name: string): boolean => epochOf(name) > (planes.zookeeper.epoch ?? 0);
    const open = new Map<string, Waiver>();
    let hasReverted = false;
    planes.onHandover((to) => {
      hasReverted = to === "zookeeper";
    });
    // The transaction that elects the controller also raises the epoch.
    ensemble.onCommitted((_txn, _zxid, at) => {
      for (const [name, waiver] of open) if (!isAhead(name)) waiver.close(at + recoveryTime(facts));
      if (!hasReverted) return;
      hasReverted = false;
      for (const { name, topic, partition } of [...topics.values()].flat()) {
        if (!isAhead(name)) continue;
        const because = `the state of ${name} had controller epoch ${epochOf(name)} when ZooKeeper took over at ${time(at)}, in epoch ${planes.zookeeper.epoch}`;
        open.set(name, waive({ at, because, partition: shadow.partition(topic, partition) }));
      }
    });
  },
});
