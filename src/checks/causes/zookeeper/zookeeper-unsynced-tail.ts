/** A ZooKeeper server that relied on the end of a log which its previous process had not synced. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_UNSYNCED_TAIL = defineCause({
  name: "zookeeper-unsynced-tail",
  clause: "C-1g",
  reason: "a ZooKeeper server never synced the log that it recovered",
  fact: "a real ZooKeeper server loaded transactions that its previous process had not synced, and a power loss then took them",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "A restarted ZooKeeper server acknowledges transactions from the page cache without syncing them, so a power loss leaves a gap in its log.",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "loses ZooKeeper transactions",
    evidence: "real",
    scenario: "docs/finds/zookeeper-unsynced-tail.yaml",
    command: "trial run zookeeper-unsynced-tail --seed 1 --real",
    needs: { features: { kraft: false } },
    isOnlyReal: true,
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "sync",
      (server, at) =>
        `ZooKeeper server ${server} restarted at ${time(at)} without transactions that it had loaded before, but never synced`,
    ),
});
