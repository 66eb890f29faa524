/** A ZooKeeper server that lost power while two of its log files had unsynced transactions. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_UNSYNCED_ROLL = defineCause({
  name: "zookeeper-unsynced-roll",
  clause: "C-1g",
  reason: "a ZooKeeper server began a log before it had synced the previous one",
  fact: "a real ZooKeeper server's new log survived without the end of the previous one, so that its replay skips transactions",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "A ZooKeeper server begins a new log before it has synced the previous one, so a power loss can make it skip transactions.",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "loses ZooKeeper transactions",
    evidence: "real",
    scenario: "docs/finds/zookeeper-unsynced-roll.yaml",
    command: "trial run zookeeper-unsynced-roll --seed 5 --real",
    needs: { features: { kraft: false } },
    isOnlyReal: true,
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "roll",
      (server, at) =>
        `at ${time(at)}, the logs of ZooKeeper server ${server} skipped transactions, because a new log had survived without the end of the previous one`,
    ),
});
