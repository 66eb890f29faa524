/** The fix for `empty-zookeeper-log` also deletes the log that a running server is writing. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_OPEN_LOG_DELETED = defineCause({
  name: "zookeeper-open-log-deleted",
  clause: "C-1g",
  reason: "a ZooKeeper server logged transactions to a file that it had deleted",
  fact: "a real ZooKeeper server deleted its newest transaction log while it was running, because that was empty",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "If the first write to a new log fails, a ZooKeeper server deletes that file and keeps writing to it, so a restart loses what it has acknowledged.",
    versions: { zooKeeper: ["3.9.3", "3.9.6"] },
    harm: "loses ZooKeeper transactions, and so acknowledged records",
    evidence: "real",
    scenario: "docs/finds/zookeeper-open-log-deleted.yaml",
    command: "trial run zookeeper-open-log-deleted --seed 1 --real --zookeeper 3.9.3",
    needs: { features: { kraft: false }, zooKeeper: { from: "3.9.3" } },
    isOnlyReal: true,
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "creation",
      (server, at) =>
        `ZooKeeper server ${server} deleted its open transaction log at ${time(at)}, because it was empty`,
    ),
});
