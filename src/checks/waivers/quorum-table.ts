/** Rows of table.ts: facts of KRaft, its quorum and the way of metadata to the brokers. */
import { LACKS, LOGS_DIFFER, QUORUM, STALLED, UNFOUNDED } from "./groups-of-checks.ts";

export const QUORUM_WAIVERS = {
  "quorum-lost-metadata": {
    clause: "K-1",
    fact: "the controllers of KRaft lost committed metadata: a disk lied or was wiped, or the only one lost power",
    reach: "the cluster from then on",
    waives: [...QUORUM, ...UNFOUNDED],
  },
  "files-unreadable": {
    clause: "K-1",
    fact: "a node of Kafka's own code does not start any more: its disk has lied about fsync, or damaged a file",
    reach: "the cluster from then on",
    waives: STALLED,
  },
  "proposal-forgotten": {
    clause: "K-20",
    fact: "a leader read a state that it knew already, and forgot the replica that it had proposed for the ISR since",
    reach: "what the partition commits from then on, until all its replicas are in sync",
    waives: LACKS,
  },
  "former-replica-eligible": {
    clause: "K-31",
    fact: "a replica was removed while the ISR was too small: it stays eligible without its log, and may lead once it is added again",
    reach: "the partition from where its log differs, until all replicas are in sync again",
    waives: LACKS,
  },
  "removed-disk-eligible": {
    clause: "K-31",
    fact: "a disk was taken out of a broker, which starts with empty logs for what was there, and stays eligible as leader",
    reach: "the partition from where its log differs, until all replicas are in sync again",
    waives: LACKS,
  },
  "nobody-eligible": {
    clause: "K-31",
    fact: "the ISR is empty, and the eligible brokers are no replicas, or were forgotten: nobody may be elected",
    reach: "the partition until somebody leads it",
    waives: [...STALLED, "IsrWithinReplicas"],
  },
  "endless-rollback": {
    clause: "K-31",
    fact: "a reassignment was taken back by naming the old replicas: one is added and removed at once, and it never ends",
    reach: "the partition until the reassignment is cancelled or replaced",
    waives: ["Convergence"],
  },
  "broker-locked-out": {
    clause: "K-31",
    fact: "each controller fails on a broker's request because a list names what is gone (a deleted topic, a former leader), and resigns",
    reach: "the cluster from then on",
    waives: [...STALLED, "BrokersComeAndGo"],
  },
  "registration-taken-over": {
    clause: "K-19",
    fact: "a late registration of a broker's former process took its id from the current one, which does not register again",
    reach: "the cluster until that process is started again",
    waives: [...STALLED, "BrokersComeAndGo"],
  },
  "stale-leadership": {
    clause: "K-20",
    fact: "a broker came back without records, and led in its former epoch because of old metadata: its coordinators may write there",
    reach: "the partition from the end of its log on, in epochs up to that one",
    waives: [...LACKS, ...LOGS_DIFFER, "Convergence"],
  },
  "voters-without-disks": {
    clause: "K-7",
    fact: "a majority of KRaft's voters got new disks, and count as other voters: nobody can be elected",
    reach: "the cluster from then on",
    waives: STALLED,
  },
  "leader-removed-itself": {
    clause: "K-12",
    fact: "of two voters the leader removed itself, and the other did not hear of it: nobody can be elected",
    reach: "the cluster until somebody leads the quorum",
    waives: STALLED,
  },
  "quorum-clock-set-back": {
    clause: "K-10",
    fact: "a clock that is set back stops the timers of KRaft on its node until it has caught up",
    reach: "the cluster until then",
    waives: [
      ...STALLED,
      "QuorumLeadersAreHeard",
      "BrokersComeAndGo",
      "RemovedReplicasGo",
      "ReplicasAsAssigned",
    ],
  },
} as const;
