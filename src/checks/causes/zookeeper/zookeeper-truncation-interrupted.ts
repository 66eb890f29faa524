/** A ZooKeeper server that went down in the middle of `FileTxnLog.truncate`. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_TRUNCATION_INTERRUPTED = defineCause({
  name: "zookeeper-truncation-interrupted",
  clause: "C-1g",
  reason: "a crash during a truncation left a gap in a ZooKeeper log",
  fact: "a ZooKeeper server went down after it truncated one log file and before it deleted the later ones",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "A ZooKeeper server truncates its log files oldest first, so a crash leaves a gap that it does not notice.",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "makes ZooKeeper servers diverge; that it loses records is only suspected",
    scenario: "docs/finds/zookeeper-truncation-interrupted.yaml",
    evidence: "real",
    command: "trial run zookeeper-truncation-interrupted --seed 1 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "truncation",
      (server, at) =>
        `ZooKeeper server ${server} had a gap in its log at ${time(at)}, which an unfinished truncation had left`,
    ),
});
