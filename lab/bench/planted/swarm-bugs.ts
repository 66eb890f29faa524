/**
 * Bugs for measuring the scenario `swarm`. A language model wrote them from the model's source, without having
 * read the generators or the checks. Do not edit one to make it easier to catch.
 */
import type { PlantedBug } from "./bugs.ts";

export const SWARM_BUGS: readonly PlantedBug[] = [
  {
    name: "follower-topic-id-unchecked",
    description:
      "A leader checks the topic ID only for consumers. A follower that still has the deleted topic of that name counts as having the new records, and then deletes its log. If it is elected next, they are lost.",
    file: "kafka/replica/fetch-handler.ts",
    site: "if («into.isOfOtherTopic») return",
    wrong: "into.isOfOtherTopic && replicaId < 0",
  },
  {
    name: "unsent-proposal-stays-pending",
    description:
      "An ISR proposal that was not sent, because an older one was in flight, stays pending. The ISR no longer changes, so a lagging follower blocks writes and a recovered one cannot rejoin.",
    file: "kafka/replica/partition.ts",
    site: "if («taken || this.pending !== pending») return;",
    wrong: "true",
  },
  {
    name: "empty-follower-never-restarts-log",
    description:
      "A follower with an empty log does not move it to the leader's log start. After retention or DeleteRecords, a new or wiped replica never catches up, which can keep the ISR below its minimum.",
    file: "kafka/replica/fetcher-range.ts",
    site: "if («earliest.offset > log.logEndOffset») {",
    wrong: "earliest.offset > log.logEndOffset && log.logEndOffset > log.logStartOffset",
  },
  {
    name: "abort-search-stops-early",
    description:
      "The search for aborted transactions stops at the first marker beyond the fetched range. If an overlapping transaction was aborted later, a read_committed consumer gets its records.",
    file: "kafka/log/aborted-transactions.ts",
    site: "if («entry.lastStableOffset >= to») break;",
    wrong: "entry.lastOffset >= to",
  },
  {
    name: "aborted-record-supersedes",
    description:
      "Compaction takes an aborted record for the latest of its key, and removes both it and the last committed value.",
    file: "kafka/log/compaction.ts",
    site: "if («transactions.discards(batch) || batch.isControl») continue;",
    wrong: "batch.isControl",
  },
  {
    name: "size-retention-deletes-too-much",
    description:
      "Retention deletes segments until the log is within retention.bytes, and so deletes one that it must keep. A lagging consumer loses its records.",
    file: "kafka/log/retention.ts",
    site: "if («excess - segment.bytes < 0») return false;",
    wrong: "excess <= 0",
  },
  {
    name: "loaded-transaction-erases-offset",
    description:
      "A loading group coordinator drops a committed offset when it reads a transactional one. If that transaction aborts, the group has no offset, and its next member resets.",
    file: "kafka/coordinator/partition-loader.ts",
    site: "if («!batch.isTransactional») offsets.delete(key);",
    wrong: "!batch.isTransactional || offsets.has(key)",
  },
  {
    name: "empty-group-expires-by-commit-time",
    description:
      "The offsets of an empty classic group expire by the time of their commit. A group that restarts loses the offsets of its quiet partitions, and skips or repeats records.",
    file: "kafka/coordinator/group-cleanup.ts",
    site: "free(entry) && «old(stateSince ?? entry.committed.commitTimestamp)»;",
    wrong: "old(entry.committed.commitTimestamp)",
  },
  {
    name: "plain-heartbeat-ends-revocation",
    description:
      "A consumer group takes a heartbeat without partitions for the end of a revocation. Another member gets the partition while the first still processes it.",
    file: "kafka/coordinator/consumer/reconciliation.ts",
    site: "? «step.owned === null || mayOwn(member.revoking, step)»",
    wrong: "step.owned !== null && mayOwn(member.revoking, step)",
  },
  {
    name: "timed-out-marker-counts",
    description:
      "A transaction coordinator does not retry a marker whose replication timed out. If the leader is then replaced, the transaction hangs or merges with the next one.",
    file: "kafka/coordinator/transaction/marker-sender.ts",
    site: "if («decisions.isMarked(errorCode)») ending",
    wrong: "decisions.isMarked(errorCode) || errorCode === ErrorCode.REQUEST_TIMED_OUT",
  },
  {
    name: "commit-after-timeout-succeeds",
    description:
      "With transaction version 2, any EndTxn from the previous epoch counts as a retry. A producer whose transaction was aborted for its timeout is told that its commit succeeded.",
    file: "kafka/coordinator/transaction/end-request.ts",
    site: "return «isSame» ? ErrorCode.NONE",
    wrong: "true",
  },
  {
    name: "unstable-offset-taken-for-none",
    description:
      "A consumer ignores the errors of single partitions in OffsetFetch. While a commit is pending, it finds no offset and resets, so it skips or repeats records.",
    file: "clients/consumer/group/committer.ts",
    site: "«response?.errorCode || found?.find(({ errorCode }) => errorCode !== 0)?.errorCode»;",
    wrong: "response?.errorCode || undefined",
  },
  {
    name: "retry-does-not-mute-partition",
    description:
      "With one request in flight, a producer mutes a partition only for a first attempt. If the leader changes during a retry, the next batch overtakes it.",
    file: "clients/producer/sender.ts",
    site: "partition.muted = «this.#strictOrder»;",
    wrong: "this.#strictOrder && head.attempts === 0",
  },
  {
    name: "snapshot-omits-producer-ids",
    description:
      "A metadata snapshot omits the next producer ID. A controller that loads it allocates the same IDs again, and leaders take a new producer's batches for duplicates.",
    file: "kafka/metadata/snapshot.ts",
    site: "if («nextProducerId > 0») {",
    wrong: "false",
  },
  {
    name: "leaving-replica-taken-for-stray",
    description:
      "A starting KRaft broker deletes a replica that a running reassignment will remove. If that was the last one in sync, it leads with an empty log.",
    file: "kafka/broker/kraft/metadata-publisher.ts",
    site: "|| «!now.replicas.includes(this.#parts.brokerId)»;",
    wrong:
      "!now.replicas.includes(this.#parts.brokerId) || now.removingReplicas.includes(this.#parts.brokerId)",
  },
  {
    name: "no-snapshot-within-epoch",
    description:
      "A KRaft leader sends no snapshot to a follower that is below its log start in the same epoch. That broker or controller misses the deleted records or never catches up.",
    file: "kafka/quorum/positions.ts",
    site: "if («offset === 0 || offset < startOffset || epoch < oldest.epoch») return true;",
    wrong: "offset === 0 || epoch < oldest.epoch",
  },
  {
    name: "voter-change-before-last-commits",
    description:
      "A KRaft leader accepts a voter change while one that timed out is still uncommitted. A cut-off leader can remove both other voters and commit alone, while they elect another leader.",
    file: "kafka/quorum/voter-changes.ts",
    site: "if («this.#requests !== null || highWatermark() <= log.voters.offset») {",
    wrong: "this.#requests !== null",
  },
  {
    name: "reassignment-awaits-only-new-replicas",
    description:
      "The ZooKeeper-based controller completes a reassignment without waiting for the replicas that stay. If it only removes replicas, it can delete the last one in sync.",
    file: "kafka/controller/reassignments.ts",
    site: "return «targetReplicas(assignment).every((id) => isr.includes(id))»;",
    wrong: "assignment.addingReplicas.every((id) => isr.includes(id))",
  },
  {
    name: "failed-disk-gets-no-election",
    description:
      "The ZooKeeper-based controller holds elections only for leaders whose broker is dead. A partition whose leader loses a log directory stays without a leader.",
    file: "kafka/controller/broker-changes.ts",
    site: "(record) => «!context.isReplicaOnline(record.leadership?.leader ?? -1, record)»)",
    wrong: "!context.isLive(record.leadership?.leader ?? -1)",
  },
  {
    name: "child-watch-restored-by-data-zxid",
    description:
      "A ZooKeeper server restores a child watch by the parent's mzxid. A controller that was reconnecting misses a broker's death or return, and its partitions stay without a leader.",
    file: "zookeeper/client-connection.ts",
    site: "if («decisions.hasMissedChildren(node.stat.pzxid, lastZxid)») {",
    wrong: "decisions.hasMissedChildren(node.stat.mzxid, lastZxid)",
  },
];
