/** The logs without a header that the fix for `empty-zookeeper-log` does not repair. */
import { defineCause, STALLED, time } from "../cause.ts";
import { UnstartableServers } from "../shared/unstartable-servers.ts";

export const ZOOKEEPER_LOG_HEADER_LOST = defineCause({
  name: "zookeeper-log-header-lost",
  clause: "C-1g",
  reason: "a ZooKeeper server cannot start with a log whose header is incomplete",
  fact: "a real ZooKeeper server cannot start, because a log that it never synced has part of a header, or is empty and not the last",
  reach: "the cluster, or only that server if ZooKeeper keeps a majority, until that server starts",
  remedies: ["more-voters"],
  waives: STALLED,
  bug: {
    summary:
      "A ZooKeeper server never starts again if a power loss tears the header of a new log, or empties a log that is not the last (ZOOKEEPER-1621).",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "keeps a ZooKeeper server down",
    evidence: "real",
    scenario: "docs/finds/zookeeper-log-header-lost.yaml",
    command: "trial run zookeeper-log-header-lost --seed 1 --real --zookeeper 3.9.3",
    needs: { features: { kraft: false } },
    isOnlyReal: true,
  },
  watch({ use, waive }) {
    use(UnstartableServers).onFailed(({ server, lostHeader }, at, isReached) => {
      if (lostHeader !== true) return;
      const because = `ZooKeeper server ${server} found an unsynced transaction log without a complete header at ${time(at)}, and cannot start`;
      waive({ at, because, isReached });
    });
  },
});
