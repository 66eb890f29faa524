/**
 * The Kafka bugs that waivers recognize. A finding caused by one of them is reported as a known bug, not as
 * expected behavior, and only on clusters that have the bug.
 */
import type { ClusterFacts } from "../invariants/facts.ts";

/** A known bug as results report it. */
export interface KnownBug {
  /** For example `former-replica-eligible`. */
  readonly name: string;
  /** One sentence. */
  readonly summary: string;
  /** The affected Kafka versions, for example "4.1 to 4.4". */
  readonly versions: string;
  /** A URL in Apache's JIRA, or the path of a page in this package's `docs` folder. */
  readonly report: string;
}

interface BugEntry extends Omit<KnownBug, "name"> {
  /** True if a cluster has the bug. If absent, every cluster does. */
  readonly affects?: (facts: ClusterFacts) => boolean;
}

const jira = (key: string): string => `https://issues.apache.org/jira/browse/${key}`;
const find = (page: string): string => `docs/finds/${page}.md`;
/** For bugs that the model shows and that have no upstream report or reproducer of their own. */
const FOUND_IN_MODEL = "docs/finds/model/README.md";
const SIMULATED = "docs/finds/simulated/README.md";

export const usesZooKeeper = (facts: ClusterFacts): boolean => facts.features.kraft !== true;
const usesKRaft = (facts: ClusterFacts): boolean => !usesZooKeeper(facts);
const hasEligibleReplicas = (facts: ClusterFacts): boolean =>
  usesKRaft(facts) && facts.features.eligibleLeaderReplicas === true;
const keepsFormerReplicasEligible = (facts: ClusterFacts): boolean =>
  hasEligibleReplicas(facts) && facts.features.onlyReplicasAreEligible !== true;

const BUGS = {
  "former-replica-eligible": {
    summary:
      "A broker that is removed from a partition stays in its eligible leader replicas, and can be elected with an empty log once it is added back.",
    versions: "4.1 to 4.4",
    report: find("lost-partition"),
    affects: keepsFormerReplicasEligible,
  },
  "only-former-replicas-eligible": {
    summary:
      "A partition stays offline when all of its eligible leader replicas are brokers that are no longer replicas.",
    versions: "4.1 to 4.4",
    report: find("last-replica"),
    affects: keepsFormerReplicasEligible,
  },
  "eligible-replicas-cleared": {
    summary:
      "Changing min.insync.replicas while a partition has no leader clears its eligible leader replicas, and the partition stays offline.",
    versions: "4.1 to 4.4",
    report: find("offline-partition"),
    affects: hasEligibleReplicas,
  },
  "removed-disk-eligible": {
    summary:
      "A replica that restarts empty on another log directory stays eligible, and can be elected without its records.",
    versions: "4.3 to 4.4",
    report: find("removed-disk"),
    affects: hasEligibleReplicas,
  },
  "broker-locked-out": {
    summary:
      "A stale index of eligible leader replicas makes the controller resign each time a crashed broker tries to register.",
    versions: "4.1 to 4.4",
    report: find("locked-out-broker"),
    affects: hasEligibleReplicas,
  },
  "former-leader-not-a-replica": {
    summary:
      "After a canceled reassignment the last known leader may no longer be a replica, and the controller resigns each time it tries to elect it.",
    versions: "4.1 to 4.4",
    report: find("former-leader"),
    affects: hasEligibleReplicas,
  },
  "endless-rollback": {
    summary: "A reassignment that is rolled back by naming the original replicas never completes.",
    versions: "4.3 to 4.4",
    report: find("endless-rollback"),
    affects: (facts) => facts.features.reassignmentAwaitsAdded === true,
  },
  "skipped-marker": {
    summary:
      "A transaction completes without a marker on a partition that has no leader, so the producer's next transaction decides the fate of those records.",
    versions: "4.3 to 4.4",
    report: find("skipped-marker"),
    affects: (facts) => facts.features.skipsLeaderlessMarkers === true,
  },
  "missed-deposition": {
    summary:
      "A leader that is replaced and reelected without noticing commits records based on its followers' old log end offsets.",
    versions: "0.10 to 4.4",
    report: find("lost-record"),
    affects: (facts) => facts.features.missedElectionsCount !== true,
  },
  "proposal-forgotten": {
    summary:
      "A leader that replays a partition epoch it already knows forgets its pending ISR expansion, and commits without the new member.",
    versions: "3.3 to 4.4 with KRaft",
    report: find("forgotten-proposal"),
    affects: (facts) => usesKRaft(facts) && facts.features.knownStateIsNoNews !== true,
  },
  "follower-without-broker-epoch": {
    summary:
      "A follower that fetches before it has registered sends no broker epoch, so it can join the ISR after a restart in which it lost records.",
    versions: "3.5 to 4.4 with KRaft",
    report: SIMULATED,
    affects: usesKRaft,
  },
  "stale-replica-joins-isr": {
    summary: "A delayed ISR expansion can add a replica that has since restarted and lost records.",
    versions: "up to 3.9 with ZooKeeper",
    report: jira("KAFKA-14139"),
    affects: usesZooKeeper,
  },
  "restart-unnoticed": {
    summary:
      "A broker that loses records and registers again during a controller failover stays in the ISR.",
    versions: "up to 3.9",
    report: jira("KAFKA-18106"),
    affects: (facts) =>
      usesZooKeeper(facts) || !(facts.features.registrationLeavesIsr || hasEligibleReplicas(facts)),
  },
  "truncation-to-high-watermark": {
    summary:
      "A follower truncates to its own high watermark, which can drop committed records or leave replicas with different logs.",
    versions: "before 0.11",
    report: jira("KAFKA-1211"),
    affects: (facts) => facts.features.truncation === "hw",
  },
  "zookeeper-kept-uncommitted": {
    summary:
      "A ZooKeeper server that truncates its log keeps a snapshot that contains the truncated transactions.",
    versions: "3.9 with ZooKeeper",
    report: jira("ZOOKEEPER-1549"),
    affects: usesZooKeeper,
  },
  "late-end-of-transaction": {
    summary:
      "A delayed EndTxn request or marker can commit or abort the producer's next transaction.",
    versions: "0.11 to 3.9, and later without transaction.version=2",
    report: jira("KAFKA-17754"),
    affects: (facts) => facts.features.transactionsV2 !== true,
  },
  "late-record-of-transaction": {
    summary: "A delayed Produce request can add its records to the producer's next transaction.",
    versions: "0.11 to 3.9, and later without transaction.version=2",
    report: jira("KAFKA-14402"),
    affects: (facts) => facts.features.transactionsV2 !== true,
  },
  "hanging-transaction": {
    summary:
      "A Produce request that arrives after its transaction has ended opens a transaction that never ends.",
    versions: "before 3.6, or with verification disabled",
    report: jira("KAFKA-14402"),
    affects: (facts) => facts.features.transactionsVerified === false,
  },
  "stale-high-watermark-checkpoint": {
    summary:
      "A replica that lost records and fetched others can restore the high watermark of its old log, and treat uncommitted records as committed.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "log-start-forgotten": {
    summary:
      "A restart discards the leader epochs of deleted records, so a follower cannot find where its log diverges. It stops fetching, or keeps the divergent records.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "truncated-inside-batch": {
    summary:
      "A follower that truncates inside a batch keeps its log end offset only in memory. If it crashes and is elected, it reuses the offsets of deleted records.",
    versions: "3.9 and 4.4",
    report: SIMULATED,
  },
  "producer-state-lost": {
    summary:
      "A leader that has lost an idempotent producer's last batches cannot recognize a retry, so a record can be stored twice or out of order.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "member-id-not-stored": {
    summary:
      "A static member is fenced when its coordinator fails before storing the member's new ID.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "deposed-coordinator": {
    summary:
      "A broker that has not learned that it is no longer the coordinator fences static members whose IDs have changed.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "added-unnoticed": {
    summary:
      "A static group leader that rejoins without a rebalance leaves partitions unassigned that were added, or revoked in an unfinished cooperative rebalance.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "member-without-session": {
    summary:
      "A classic member whose join to a consumer group times out stays in the group without a session. If it then dies, its partitions are not reassigned.",
    versions: "4.0 to 4.4",
    report: FOUND_IN_MODEL,
  },
  "position-of-deleted-topic": {
    summary:
      "A consumer keeps its position when a topic is deleted and recreated, and skips the new topic's first records.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "hint-of-deleted-topic": {
    summary:
      "A producer that takes a leader hint about a deleted topic ignores the recreated topic's lower leader epochs, and keeps sending to the wrong broker.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "end-forgotten": {
    summary:
      "A broker that reloads its log forgets which transaction markers are not replicated yet, and exposes those transactions early.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "taken-for-deleted": {
    summary:
      "A transaction coordinator with stale metadata writes no marker to a partition that it does not know, which leaves the transaction open.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "begin-forgotten": {
    summary:
      "A transaction coordinator acts on unreplicated records of its log, so its successor may not know of an open transaction.",
    versions: "3.9 and 4.4",
    report: FOUND_IN_MODEL,
  },
  "registration-taken-over": {
    summary:
      "A delayed registration from a broker's previous incarnation displaces the running one, which never registers again.",
    versions: "3.9 and 4.4 with KRaft",
    report: FOUND_IN_MODEL,
    affects: usesKRaft,
  },
  "stale-leadership": {
    summary:
      "A restarted broker that replays old metadata briefly leads in its previous epoch, and its coordinators can write records that diverge.",
    versions: "3.9 and 4.4 with KRaft",
    report: SIMULATED,
    affects: usesKRaft,
  },
  "leader-removed-itself": {
    summary:
      "A quorum of two voters cannot elect a leader if the leader removes itself and the other voter misses the change.",
    versions: "3.9 and 4.4 with KRaft",
    report: FOUND_IN_MODEL,
    affects: usesKRaft,
  },
  "quorum-clock-set-back": {
    summary:
      "KRaft's timers follow the wall clock, so setting it back stops elections, fetches and metadata writes until it has caught up.",
    versions: "3.9 and 4.4 with KRaft",
    report: FOUND_IN_MODEL,
    affects: usesKRaft,
  },
  "topic-config-unseen": {
    summary:
      "A broker that reads a new topic's configuration from a lagging ZooKeeper server uses the defaults and never reads it again.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "reassignment-cut-short": {
    summary:
      "A controller failover at the end of a reassignment leaves replicas in the ISR that the leader no longer waits for.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "deleted-replica-in-isr": {
    summary:
      "A replica that a canceled reassignment has deleted can stay in the ISR or be added to it.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "reassignment-overwritten": {
    summary:
      "Adding partitions rewrites the whole assignment of a topic and can undo a concurrent reassignment.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "nobody-left-to-elect": {
    summary:
      "Canceling a reassignment while only the added replicas are in sync leaves the partition without an electable replica.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "deleted-during-reassignment": {
    summary: "Deleting a topic during its reassignment blocks both operations.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "late-isr-write": {
    summary:
      "A delayed ISR update of a deleted topic can be applied to a recreated topic whose state has the same version.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "replica-left-behind": {
    summary:
      "A broker that misses the deletion of a topic keeps its replica and rejects the recreated topic.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "late-stop": {
    summary:
      "A delayed StopReplica request for a deleted topic stops the replica of the recreated topic.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "stale-update-metadata": {
    summary:
      "A broker applies a delayed UpdateMetadata request over a newer one, and forgets a live broker or a recreated topic.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
  "zookeeper-write-retried": {
    summary:
      "When the controller loses ZooKeeper's response to a write, the retry fails and the controller treats the successful write as failed.",
    versions: "3.9 with ZooKeeper",
    report: FOUND_IN_MODEL,
    affects: usesZooKeeper,
  },
} as const satisfies { readonly [name: string]: BugEntry };

export type BugName = keyof typeof BUGS;

export function knownBug(name: BugName): KnownBug {
  const { summary, versions, report } = BUGS[name];
  return { name, summary, versions, report };
}

export const KNOWN_BUGS: readonly KnownBug[] = (Object.keys(BUGS) as BugName[]).map(knownBug);

/** True if a cluster's release and settings have the bug. */
export function hasBug(facts: ClusterFacts, name: BugName): boolean {
  const { affects }: BugEntry = BUGS[name];
  return affects?.(facts) ?? true;
}
