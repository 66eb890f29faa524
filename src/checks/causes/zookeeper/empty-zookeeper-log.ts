/** A ZooKeeper server that keeps exiting at startup, because a transaction log has no header. */

import { defineCause, STALLED, time } from "../cause.ts";
import { UnstartableServers } from "../shared/unstartable-servers.ts";

export const EMPTY_ZOOKEEPER_LOG = defineCause({
  name: "empty-zookeeper-log",
  clause: "C-1g",
  reason: "a ZooKeeper server cannot start with an empty transaction log",
  fact: "a ZooKeeper server went down after it created a transaction log and before the header was on disk, and can no longer start",
  reach: "the cluster, or only that server if ZooKeeper keeps a majority, until that server starts",
  remedies: ["more-voters"],
  waives: STALLED,
  bug: {
    summary:
      "A ZooKeeper server that goes down between creating a transaction log and writing its header never starts again (ZOOKEEPER-2332).",
    versions: { zooKeeper: ["3.8.4"] },
    harm: "keeps a ZooKeeper server down",
    evidence: "real",
    scenario: "docs/finds/empty-zookeeper-log.yaml",
    command: "trial run empty-zookeeper-log --seed 1 --real",
    needs: { features: { kraft: false }, zooKeeper: { to: "3.9.2" } },
  },
  watch({ use, waive }) {
    use(UnstartableServers).onFailed(({ server, emptyLog }, at, isReached) => {
      if (emptyLog !== true) return;
      const because = `ZooKeeper server ${server} found an empty transaction log at ${time(at)}, and cannot start`;
      waive({ at, because, isReached });
    });
  },
});
