/**
 * In ZooKeeper mode, a partition's epoch is the version of its state znode. Dual write raises that version
 * once for all the changes in a metadata delta, so the epoch goes back in a revert. A broker that remembers
 * the higher one skips new states, and the controller rejects its ISR changes.
 */
import type { PartitionView } from "../../../observe/state/cluster-view.ts";
import {
  defineCause,
  type Micros,
  recoveryTime,
  STALLED,
  time,
  type Waiver,
  type Watch,
} from "../cause.ts";

export const VERSION_BEHIND_AFTER_REVERT = defineCause({
  name: "version-behind-after-revert",
  clause: "C-66",
  reason: "a reverted migration set a partition's epoch back",
  fact: "when ZooKeeper took over again, a partition's znode had KRaft's state, but a version below its partition epoch",
  reach:
    "the next version, and the partition until its brokers have restarted or accepted a new leader epoch",
  waives: [...STALLED, "PartitionStateMonotonic"],
  bug: {
    summary:
      "After a migration is reverted, partition epochs can go back, and brokers then ignore new leaders and ISRs.",
    versions: { on: ["3.9"], with: "a migration" },
    harm: "leaves partitions without a leader",
    evidence: "real",
    scenario: "docs/finds/version-behind-after-revert.yaml",
    command: "trial run version-behind-after-revert --seed 1 --real",
    needs: { features: { kraft: false }, has: ["reverted-migration"] },
    isOnlyReal: true,
  },
  watch(context) {
    const { shadow, facts, observers } = context;
    const { planes, ensemble, topics } = shadow.view;
    const stalls: Stall[] = [];
    let hasReverted = false;
    planes.onHandover((to) => {
      hasReverted = to === "zookeeper";
    });
    ensemble.onCommitted((_txn, _zxid, at) => {
      if (!hasReverted) return;
      hasReverted = false;
      for (const view of [...topics.values()].flat()) {
        const stall = waiveIfBehind(view, at, context);
        if (stall !== null) stalls.push(stall);
      }
    });
    for (const kind of ["BrokerStarting", "BecameLeader", "BecameFollower"] as const) {
      observers.on(kind, ({ broker }, _node, at) => {
        for (const { view, leaderEpoch, brokers, waiver } of stalls) {
          if (view.replicas[broker]?.leaderEpoch !== leaderEpoch) brokers.delete(broker);
          if (brokers.size === 0) waiver.close(at + recoveryTime(facts));
        }
      });
    }
  },
});

interface Stall {
  readonly view: PartitionView;
  /** The leader epoch at the time of the revert. */
  readonly leaderEpoch: number;
  /** The brokers that still have the role that KRaft gave them in that epoch. */
  readonly brokers: Set<number>;
  readonly waiver: Waiver;
}

/** Returns null unless the znode's version is behind, and a running broker has KRaft's state. */
function waiveIfBehind(view: PartitionView, at: Micros, { shadow, waive }: Watch): Stall | null {
  const { zookeeper, kraft } = shadow.view.planes;
  const stored = zookeeper.states.get(view.name);
  const committed = kraft.states.get(view.name);
  if (!stored || !committed || stored.partitionEpoch >= committed.partitionEpoch) return null;
  const { leaderEpoch } = committed;
  // A change that never reached ZooKeeper is another failure.
  if (stored.leaderEpoch !== leaderEpoch || stored.isr.join() !== committed.isr.join()) return null;
  const because = `the state of ${view.name} had version ${stored.partitionEpoch} when ZooKeeper took over at ${time(at)}, but partition epoch ${committed.partitionEpoch} in KRaft`;
  const fact = { at, because, partition: shadow.partition(view.topic, view.partition) };
  const isNextVersion = (): boolean =>
    view.state?.partitionEpoch === stored.partitionEpoch + 1 &&
    view.state.leaderEpoch >= leaderEpoch;
  waive({ ...fact, checks: ["PartitionStateMonotonic"], isReached: isNextVersion });
  const brokers = new Set(
    view.replicas.flatMap((replica) =>
      replica?.leaderEpoch === leaderEpoch && replica.role !== "none" ? replica.broker : [],
    ),
  );
  if (brokers.size === 0) return null;
  return { view, leaderEpoch, brokers, waiver: waive({ ...fact, checks: STALLED }) };
}
