/**
 * Safety bugs for the model. Language models wrote them from the model's source, without having read the
 * generators or the checks. Do not edit one to make it easier to catch.
 */

export interface PlantedBug {
  readonly name: string;
  readonly description: string;
  /** The file, relative to `src/model`. */
  readonly file: string;
  /** Text that occurs once in the file. The expression between « and » is replaced. */
  readonly site: string;
  /** The wrong expression. Neither expression has side effects. */
  readonly wrong: string;
}

export const CANDIDATES: readonly PlantedBug[] = [
  {
    name: "proposal-dropped-on-stale-version",
    description:
      "A leader drops a pending ISR proposal on INVALID_UPDATE_VERSION, although the controller may have applied it.",
    file: "kafka/replica/partition.ts",
    site: "switch («response.errorCode») {",
    wrong:
      "response.errorCode === ErrorCode.INVALID_UPDATE_VERSION ? ErrorCode.INELIGIBLE_REPLICA : response.errorCode",
  },
  {
    name: "recovery-trusts-high-watermark",
    description:
      "Recovery does not scan below the checkpointed high watermark, so a torn batch survives there.",
    file: "kafka/log/loader.ts",
    site: "Number.POSITIVE_INFINITY : «from.recoveryPoint»;",
    wrong: "Math.max(from.recoveryPoint, from.highWatermark)",
  },
  {
    name: "vote-for-longer-stale-log",
    description: "A KRaft voter grants its vote to a longer log of an older epoch.",
    file: "kafka/quorum/voting.ts",
    site: "one.epoch > other.epoch || («one.epoch === other.epoch && one.offset >= other.offset»)",
    wrong: "one.offset >= other.offset",
  },
  {
    name: "close-misses-pending-ephemeral",
    description:
      "Closing a ZooKeeper session leaves an ephemeral znode whose creation is not committed yet.",
    file: "zookeeper/preparation.ts",
    site: "if («record.exists && record.ephemeralOwner === session») paths.add",
    wrong: "record.exists && record.ephemeralOwner === session && paths.has(path)",
  },
  {
    name: "lossy-replica-stays-eligible",
    description: "A broker stays in the ELR after an unclean restart.",
    file: "kafka/quorum-controller/partition-control.ts",
    site: "!(«lossy && eligibleLeaderReplicas.includes(broker)»)",
    wrong: "false",
  },
  {
    name: "join-one-record-early",
    description: "A follower joins the ISR one record below the high watermark.",
    file: "kafka/replica/isr.ts",
    site: "return «replica.logEndOffset >= highWatermark» &&",
    wrong: "replica.logEndOffset + 1 >= highWatermark",
  },
  {
    name: "stale-epochs-after-recovery",
    description: "Recovery keeps the leader epochs that start beyond the end of the log.",
    file: "kafka/log/loader.ts",
    site: "epochs.truncateFromEnd(«logEndOffset»);",
    wrong:
      "(epochs.entries.at(-1)?.startOffset ?? 0) > logEndOffset ? Number.MAX_SAFE_INTEGER : logEndOffset",
  },
  {
    name: "vote-one-record-short",
    description: "A KRaft voter grants its vote to a log that is one record shorter than its own.",
    file: "kafka/quorum/voting.ts",
    site: "return voter.leaderId < 0 && «isAtLeast(end, voter.logEnd)»;",
    wrong: "isAtLeast({ ...end, offset: end.offset + 1 }, voter.logEnd)",
  },
  {
    name: "trunc-across-epochs",
    description:
      "A ZooKeeper leader sends TRUNC across an epoch boundary, where more entries may differ.",
    file: "zookeeper/synchronization.ts",
    site: "if («epochOf(log.get(from).record.zxid) !== epochOf(peerZxid)») return SNAP;",
    wrong: "false",
  },
  {
    name: "shutdown-elects-outside-isr",
    description: "A controlled shutdown hands the leadership to a replica outside the ISR.",
    file: "kafka/controller/elections.ts",
    site: "«recipients.find((broker) => isr.includes(broker) && !isShuttingDown(broker))»;",
    wrong:
      "recipients.find((broker) => isr.includes(broker) && !isShuttingDown(broker)) ?? recipients.find((broker) => !isShuttingDown(broker))",
  },
  {
    name: "truncation-ignores-own-epoch-end",
    description:
      "A follower truncates to the leader's end of an epoch, even if that epoch ends earlier in its own log.",
    file: "kafka/replica/truncation.ts",
    site: "offset: «Math.min(local.endOffset, bounded)», complete: true",
    wrong: "bounded",
  },
  {
    name: "segments-kept-after-corruption",
    description: "Recovery keeps the segments that follow a corrupt batch.",
    file: "kafka/log/loader.ts",
    site: "    if («cut») {",
    wrong: "false",
  },
  {
    name: "five-voters-commit-with-two",
    description: "A KRaft leader commits with one follower, however many voters there are.",
    file: "kafka/quorum/positions.ts",
    site: "const end = «sorted[Math.floor(sorted.length / 2)]» ?? -1;",
    wrong: "sorted[Math.min(1, Math.floor(sorted.length / 2))]",
  },
  {
    name: "failed-multi-forgets-pending-write",
    description:
      "Rolling back a failed multi also forgets an earlier pending write to the same znode.",
    file: "zookeeper/preparation.ts",
    site: "if («record === undefined») this.#outstanding.delete(path);",
    wrong: "true",
  },
  {
    name: "every-replica-is-eligible",
    description:
      "Every replica outside a small ISR becomes an eligible leader, even one that left it long ago.",
    file: "kafka/quorum-controller/partition-change.ts",
    site: "new Set(«[...partition.eligibleLeaderReplicas, ...partition.isr]»)",
    wrong:
      "partition.replicas.every((id) => partition.isr.includes(id) || partition.eligibleLeaderReplicas.includes(id)) ? [...partition.eligibleLeaderReplicas, ...partition.isr] : partition.replicas",
  },
  {
    name: "divergence-ignores-epoch",
    description: "A leader does not notice that it lacks the follower's last epoch.",
    file: "kafka/replica/truncation.ts",
    site: "return «end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset» ?",
    wrong: "end.endOffset < fetchOffset",
  },
  {
    name: "two-batches-remembered",
    description: "A leader recognizes a retry of only its last two batches from a producer.",
    file: "kafka/log/sequence-check.ts",
    site: "if («of.firstSequence === first && of.lastSequence === last») return",
    wrong: "of.firstSequence === first && of.lastSequence === last && i >= batches.length - 2",
  },
  {
    name: "metadata-divergence-ignores-epoch",
    description: "A KRaft leader compares only offsets when it checks a follower's log.",
    file: "kafka/quorum/positions.ts",
    site: "return «end.epoch !== epoch || end.endOffset < offset» ?",
    wrong: "end.endOffset < offset",
  },
  {
    name: "follower-accepts-older-epoch",
    description:
      "A ZooKeeper follower joins a leader whose epoch is below the one that it has accepted.",
    file: "zookeeper/follower.ts",
    site: "if («epoch < accepted») {",
    wrong: "false",
  },
  {
    name: "last-leader-before-eligible",
    description: "The last known leader is elected although an eligible replica is only fenced.",
    file: "kafka/quorum-controller/decisions.ts",
    site: "boolean => «isr + eligible === 0»,",
    wrong: "isr === 0",
  },
  {
    name: "failed-disk-acknowledges",
    description: "A waiting write is acknowledged when its log directory fails.",
    file: "kafka/replica/delayed-produce.ts",
    site: "status.errorCode = «ErrorCode.KAFKA_STORAGE_ERROR»;",
    wrong: "ErrorCode.NONE",
  },
  {
    name: "flush-counts-after-truncation",
    description: "A flush that overlaps a truncation advances the recovery point.",
    file: "kafka/log/flusher.ts",
    site: "if («truncations === this.#truncations» &&",
    wrong: "true",
  },
  {
    name: "five-voters-elect-with-two",
    description: "Two votes win a KRaft election, however many voters there are.",
    file: "kafka/quorum/voting.ts",
    site: "return «isMajority(this.granted.size, this.#voters)»;",
    wrong: "this.granted.size >= Math.min(2, this.#voters)",
  },
  {
    name: "sync-skips-pending-writes",
    description:
      "A ZooKeeper leader responds to a sync before the proposals ahead of it are committed.",
    file: "zookeeper/leader.ts",
    site: "if («last === undefined») this.#respondToSync(sync);",
    wrong: "true",
  },
  {
    name: "stale-isr-proposal-accepted",
    description: "The KRaft controller accepts an ISR proposal with a stale partition epoch.",
    file: "kafka/quorum-controller/isr-proposals.ts",
    site: "if («partitionEpoch < partition.partitionEpoch») return",
    wrong: "false",
  },
  {
    name: "rejected-isr-applied",
    description: "A leader applies an ISR proposal that the controller rejected as ineligible.",
    file: "kafka/replica/partition.ts",
    site: "case ErrorCode.INELIGIBLE_REPLICA:\n        this.#setIsr(«this.isr», null);",
    wrong: "pending.proposal.newIsr.length < this.isr.length ? pending.proposal.newIsr : this.isr",
  },
  {
    name: "new-epoch-at-any-sequence",
    description: "A leader accepts a producer's new epoch at any sequence number.",
    file: "kafka/log/sequence-check.ts",
    site: "if (epoch > state.epoch) return «first === 0» ?",
    wrong: "true",
  },
  {
    name: "commit-at-epoch-start",
    description:
      "A KRaft leader commits records of earlier epochs before a majority has one of its own.",
    file: "kafka/quorum/positions.ts",
    site: "return «end > epochStart» ? end",
    wrong: "end >= epochStart",
  },
  {
    name: "client-ahead-within-epoch",
    description:
      "A ZooKeeper server accepts a client that has seen later transactions of the same epoch.",
    file: "zookeeper/decisions.ts",
    site: "boolean => «lastSeen > lastProcessed»,",
    wrong: "Math.floor(lastSeen / makeZxid(1, 0)) > Math.floor(lastProcessed / makeZxid(1, 0))",
  },
  {
    name: "preferred-leader-outside-isr",
    description: "The KRaft controller elects a preferred leader that is outside the ISR.",
    file: "kafka/quorum-controller/partition-change.ts",
    site: 'if («election === "preferred" && isElectable(preferred)»)',
    wrong:
      'election === "preferred" && (isElectable(preferred) || (partition.replicas.includes(preferred) && mayLead(preferred)))',
  },
  {
    name: "divergence-of-one-record",
    description: "A leader overlooks a follower whose log diverges by one record.",
    file: "kafka/replica/truncation.ts",
    site: '«end.endOffset < fetchOffset» ? end : "consistent"',
    wrong: "end.endOffset + 1 < fetchOffset",
  },
  {
    name: "old-producer-epoch-accepted",
    description: "A leader appends a batch from a producer's earlier epoch.",
    file: "kafka/log/sequence-check.ts",
    site: "  if (epoch < state.epoch) return «OLD_EPOCH»;\n  if (epoch > state.epoch)",
    wrong: "APPEND",
  },
  {
    name: "metadata-cut-ignores-own-epochs",
    description:
      "A KRaft follower truncates to the leader's end of an epoch, even if that epoch ends earlier in its own log.",
    file: "kafka/quorum/positions.ts",
    site: "return «end.epoch === epoch ? Math.min(end.endOffset, endOffset) : end.endOffset»;",
    wrong: "Math.min(endOffset, own.endOffset)",
  },
  {
    name: "epoch-from-own-history",
    description: "A ZooKeeper leader derives its epoch from its own accepted epoch alone.",
    file: "zookeeper/leader.ts",
    site: "decisions.newEpoch(«highest»);",
    wrong: "database.acceptedEpoch",
  },
  {
    name: "fenced-leader-changes-isr",
    description:
      "The ZooKeeper-based controller does not fence an ISR proposal from an earlier leader epoch.",
    file: "kafka/controller/isr-proposals.ts",
    site: "if («leaderEpoch < current.leaderEpoch») return",
    wrong: "false",
  },
  {
    name: "producers-rebuilt-to-high-watermark",
    description: "A restarted broker rebuilds its producer state only up to the high watermark.",
    file: "kafka/log/loader.ts",
    site: "logStart: logStartOffset, expiredAt }, «logEndOffset»);",
    wrong: "highWatermark",
  },
  {
    name: "diff-from-pruned-log",
    description:
      "A ZooKeeper leader sends a DIFF to a follower that is behind the start of its log.",
    file: "zookeeper/synchronization.ts",
    site: "return from === 0 ? «SNAP» :",
    wrong: '{ kind: "DIFF", from }',
  },
  {
    name: "offline-election-revives-isr",
    description: "An election after a leader's death puts every live replica into the ISR.",
    file: "kafka/controller/elections.ts",
    site: "leader: inSync, isr: «isr.filter(isLive)»,",
    wrong: "recipients.every((broker) => isr.includes(broker)) ? isr.filter(isLive) : recipients",
  },
  {
    name: "metadata-epochs-survive-truncation",
    description: "A KRaft follower keeps the epochs of the records that it truncates.",
    file: "kafka/quorum/metadata-log.ts",
    site: "this.#epochs = «truncateEpochsFromEnd(this.#epochs, this.#endOffset)»;",
    wrong: "this.#epochs",
  },
  {
    name: "leader-ignores-follower-ahead",
    description:
      "A ZooKeeper leader counts a follower that has more of the same epoch than it has.",
    file: "zookeeper/decisions.ts",
    site: "(«follower.epoch === leader.epoch && follower.zxid > leader.zxid»),",
    wrong: "false",
  },
  // The bugs above left only 16 that 1.0.0 misses. A second author added these, under the same rule.
  {
    name: "vote-forgotten-at-restart",
    description:
      "A KRaft voter forgets its vote for another node when it restarts. If it restarts before it learns the winner, it can elect a second leader of that epoch, and the two logs then differ at the same epoch and offset.",
    file: "kafka/quorum/transitions.ts",
    site: 'return { role: "unattached", ...«asVoted» };',
    wrong: "{ ...asVoted, votedFor: -1 }",
  },
  {
    name: "metadata-divergence-beyond-own-end",
    description:
      "A KRaft follower ignores a divergence that is reported at or beyond its log end. If it led an epoch alone, and the next leader has more of the epoch before, it adopts the high watermark and applies its own uncommitted record.",
    file: "kafka/quorum/replication.ts",
    site: "else if («response.divergingEpoch !== null»)",
    wrong:
      "response.divergingEpoch !== null && response.divergingEpoch.endOffset < this.#quorum.log.endOffset",
  },
  {
    name: "candidate-claims-previous-epoch",
    description:
      "A KRaft candidate reports the epoch before its candidacy as that of its last record. A voter that was cut off and has lost an election then looks newer than the others, and wins without their committed records.",
    file: "kafka/quorum/elections.ts",
    site: "lastOffsetEpoch: «lastEpoch»,",
    wrong: "Math.max(lastEpoch, this.#quorum.epoch - 1)",
  },
  {
    name: "follower-acknowledges-next-sync",
    description:
      "After an fsync, a ZooKeeper follower also acknowledges the proposals that arrived during it. If it loses power before the next fsync and the leader is cut off, it forms a quorum with the third server without a committed write.",
    file: "zookeeper/follower.ts",
    site: "const zxid = «this.#peer.database.log.syncedZxid»;",
    wrong: "this.#peer.database.lastLoggedZxid",
  },
  {
    name: "joiner-gets-last-open-proposal",
    description:
      "A ZooKeeper leader sends only its newest open proposal to a joining follower. With two open, the follower's cumulative acknowledgment commits both. If the leader then dies, that follower can be elected with a gap in its log.",
    file: "zookeeper/leader.ts",
    site: "for (const { record } of «this.#outstanding») handler.propose(",
    wrong: "this.#outstanding.slice(-1)",
  },
  {
    name: "diff-for-same-epoch-tail",
    description:
      "A ZooKeeper leader sends a DIFF if it has any transaction of the follower's last epoch. A former leader that logged a proposal alone, and returns after the new epoch has commits, keeps and applies that proposal.",
    file: "zookeeper/synchronization.ts",
    site: "if (before !== null && «before.record.zxid === peerZxid») return",
    wrong: "epochOf(before.record.zxid) === epochOf(peerZxid)",
  },
  {
    name: "produce-waits-for-first-partition",
    description:
      "A Produce request with several partitions waits only for the first. If another partition's followers are behind and the leader dies after the response, that partition's acknowledged batch is lost.",
    file: "kafka/replica/delayed-produce.ts",
    site: "settled = «false»;",
    wrong: "settled && i > 0",
  },
  {
    name: "duplicate-acknowledged-before-commit",
    description:
      "A leader acknowledges a recognized retry without waiting for the original to be replicated. If the first attempt timed out while the followers were cut off, and one of them is then elected, the batch is lost.",
    file: "kafka/log/log.ts",
    site: "decisions.respondToDuplicate(«found.of», this.#logEndOffset);",
    wrong: "{ ...found.of, lastOffset: Math.min(found.of.lastOffset, this.#highWatermark - 1) }",
  },
  {
    name: "producer-snapshot-beyond-log-end",
    description:
      "A replica keeps a producer snapshot beyond the end of its log. If it restarts with an unreplicated batch, truncates it and leads again, it takes the retry for a duplicate and acknowledges a batch that no log has.",
    file: "kafka/log/producer-state.ts",
    site: "this.#snapshots.filter((offset) => «offset > end || offset <= logStart»);",
    wrong: "offset <= logStart",
  },
  {
    name: "restored-batch-starts-at-last-sequence",
    description:
      "A producer snapshot restores a batch with its last sequence as its first. If the response to a batch of several records is lost and the broker restarts and leads, the retry is out of order, so the producer bumps its epoch and writes the batch twice.",
    file: "kafka/log/producer-state.ts",
    site: "last.firstSequence = «subtractFromSequence(entry.lastSequence, entry.offsetDelta)»;",
    wrong: "entry.lastSequence",
  },
  {
    name: "epoch-bump-renumbers-busy-partition",
    description:
      "After one partition bumps the producer's epoch, another switches to it with batches still in flight. They are renumbered, so one that was appended and whose response is lost is written again in the new epoch.",
    file: "clients/producer/producer-id.ts",
    site: "return «sequenced.length === 0 || !this.#stale(partition)»;",
    wrong: "true",
  },
];
