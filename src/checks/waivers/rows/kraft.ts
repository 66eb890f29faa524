/** Waivers for KRaft: the quorum, its controller, and how metadata reaches the brokers. */
import { LACKS, LOGS_DIFFER, QUORUM, STALLED, UNFOUNDED } from "../groups-of-checks.ts";
import type { WaiverRows } from "./row.ts";

const LOCKOUT = {
  clause: "K-31",
  reason: "every controller fails on a broker's request",
  reach: "the cluster, until that broker is unfenced",
  waives: [...STALLED, "BrokersComeAndGo", "LoneControllerLeads"],
} as const;

export const KRAFT_WAIVERS = {
  "quorum-lost-metadata": {
    kind: "by-design",
    clause: "K-1",
    reason: "the controllers' disks lost committed metadata",
    fact: "the KRaft quorum lost committed metadata because a disk ignored fsync or was wiped, or the only controller lost power",
    reach:
      "the cluster until every broker follows the new metadata log, and from then on whatever the lost records had changed",
    waives: [...QUORUM, ...UNFOUNDED],
  },
  "files-unreadable": {
    kind: "by-design",
    clause: "K-1",
    reason: "a disk corrupted files that a node needs to start",
    fact: "a real Kafka node can no longer start because its disk ignored fsync or corrupted a file",
    reach: "the cluster, until that disk is replaced",
    waives: STALLED,
  },
  "proposal-forgotten": {
    kind: "known-bug",
    bugs: ["proposal-forgotten"],
    clause: "K-20",
    reason: "a leader forgot a pending ISR expansion",
    fact: "a leader replayed a partition state that it already knew and forgot the replica that it had proposed for the ISR",
    reach:
      "records committed before the leader gets a newer state, until all replicas are in sync again",
    waives: LACKS,
  },
  "former-replica-eligible": {
    kind: "known-bug",
    bugs: ["former-replica-eligible"],
    clause: "K-31",
    reason: "a removed replica stayed eligible for leadership",
    fact: "a replica that was removed while the ISR was too small stays eligible without its log, and can be elected once it is added back",
    reach:
      "the partition from the first offset that the new leader lacks, until all replicas are in sync again",
    waives: LACKS,
  },
  "removed-disk-eligible": {
    kind: "known-bug",
    bugs: ["removed-disk-eligible"],
    clause: "K-31",
    reason: "a replica stayed eligible after its disk was removed",
    fact: "a broker restarted without one of its disks and stays eligible to lead the partitions that were on it",
    reach:
      "the partition from the first offset that the new leader lacks, until all replicas are in sync again",
    waives: LACKS,
  },
  "nobody-eligible": {
    kind: "known-bug",
    bugs: ["only-former-replicas-eligible", "eligible-replicas-cleared"],
    clause: "K-31",
    reason: "no replica is eligible for leadership",
    fact: "the ISR is empty and the eligible leader replicas were cleared by a change of min.insync.replicas or are no longer replicas, so no leader can be elected",
    reach: "the partition, until it has a leader",
    waives: [...STALLED, "IsrWithinReplicas"],
  },
  "endless-rollback": {
    kind: "known-bug",
    bugs: ["endless-rollback"],
    clause: "K-31",
    reason: "a reassignment that is rolled back never completes",
    fact: "a reassignment was rolled back by naming the original replicas, so one replica is both added and removed and the reassignment never completes",
    reach: "the partition, until the reassignment is canceled or replaced",
    waives: ["Convergence"],
  },
  "broker-locked-out": {
    kind: "known-bug",
    bugs: ["broker-locked-out"],
    fact: "the active controller throws and resigns on a broker's request, because its state refers to a deleted topic",
    ...LOCKOUT,
  },
  "former-leader-not-a-replica": {
    kind: "known-bug",
    bugs: ["former-leader-not-a-replica"],
    fact: "the active controller throws and resigns on a broker's request, because it tries to elect a removed replica",
    ...LOCKOUT,
  },
  "registration-taken-over": {
    kind: "known-bug",
    bugs: ["registration-taken-over"],
    clause: "K-19",
    reason: "a delayed registration displaced a running broker",
    fact: "a delayed registration from a broker's previous incarnation displaced the running one, which does not register again",
    reach: "the cluster, until that broker restarts",
    waives: [...STALLED, "BrokersComeAndGo"],
  },
  "stale-leadership": {
    kind: "known-bug",
    bugs: ["stale-leadership"],
    clause: "K-20",
    reason: "a restarted broker led again in an old epoch",
    fact: "a broker lost records, replayed old metadata and led again in its previous epoch, in which its coordinators can write",
    reach:
      "the partition from that broker's log end offset, in leader epochs up to that one; stalls while a replica cannot fetch or its coordinator cannot load the log",
    waives: [...LACKS, ...LOGS_DIFFER, ...STALLED, "HighWatermarkInLog"],
  },
  "voters-without-disks": {
    kind: "by-design",
    clause: "K-7",
    reason: "a majority of the controllers lost their disks",
    fact: "a majority of the KRaft voters have new disks and no longer count as voters, so no leader can be elected",
    reach: "the cluster, while that majority is missing",
    waives: STALLED,
  },
  "leader-removed-itself": {
    kind: "known-bug",
    bugs: ["leader-removed-itself"],
    clause: "K-12",
    reason: "the leader of two voters removed itself",
    fact: "the leader of two voters removed itself and the other voter never received the change, so neither can be elected",
    reach: "the cluster, while the quorum has no leader",
    waives: STALLED,
  },
  "quorum-clock-set-back": {
    kind: "known-bug",
    bugs: ["quorum-clock-set-back"],
    clause: "K-10",
    reason: "a clock was set back, which freezes KRaft's timers",
    fact: "setting a node's clock back freezes its KRaft timers until the clock has caught up",
    reach:
      "until the clock has caught up or the process restarts: a broker's partitions and clients, or the cluster while that controller leads or the quorum is recovering from an election",
    waives: [
      ...STALLED,
      "QuorumLeadersAreHeard",
      "BrokersComeAndGo",
      "RemovedReplicasGo",
      "ReplicasAsAssigned",
    ],
  },
} as const satisfies WaiverRows;
