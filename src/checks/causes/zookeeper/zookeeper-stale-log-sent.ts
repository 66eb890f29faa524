/** A ZooKeeper leader that synchronizes a follower from log files which a SNAP has made obsolete. */
import { defineCause, time } from "../cause.ts";
import { MISSING_TRANSACTIONS, watchMissingTransactions } from "../shared/missing-transactions.ts";

export const ZOOKEEPER_STALE_LOG_SENT = defineCause({
  name: "zookeeper-stale-log-sent",
  clause: "C-1g",
  reason: "a ZooKeeper leader sent a follower a log with a gap",
  fact: "a real ZooKeeper server logged the same gap that an earlier SNAP has left in its leader's log files",
  ...MISSING_TRANSACTIONS,
  bug: {
    summary:
      "A ZooKeeper leader that once caught up by SNAP synchronizes a follower from its log files, which lack those transactions (ZOOKEEPER-2846).",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "makes ZooKeeper servers diverge; that it loses records is only suspected",
    evidence: "real",
    scenario: "docs/finds/zookeeper-stale-log-sent.yaml",
    command: "trial run zookeeper-stale-log-sent --seed 2 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
  watch: (context) =>
    watchMissingTransactions(
      context,
      "diff",
      (server, at) =>
        `ZooKeeper server ${server} logged a DIFF at ${time(at)} that lacks what its leader has only in a snapshot`,
    ),
});
