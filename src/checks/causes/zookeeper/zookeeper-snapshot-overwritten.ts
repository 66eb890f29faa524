/** A ZooKeeper server that destroyed its only copy of the leader's snapshot. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_SNAPSHOT_OVERWRITTEN = defineCause({
  name: "zookeeper-snapshot-overwritten",
  clause: "C-1g",
  reason: "a ZooKeeper server overwrote its only copy of some transactions",
  fact: "a ZooKeeper server overwrote the snapshot from its leader with one of its own, and went down before that was on disk",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "A ZooKeeper server overwrites a synced snapshot in place, so a crash loses transactions that it has acknowledged.",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "loses ZooKeeper transactions",
    scenario: "docs/finds/zookeeper-snapshot-overwritten.yaml",
    evidence: "real",
    command: "trial run zookeeper-snapshot-overwritten --seed 1 --real",
    needs: { features: { kraft: false } },
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "snapshot",
      (server, at) =>
        `ZooKeeper server ${server} restarted at ${time(at)} without the snapshot from its leader, which it had overwritten`,
    ),
});
