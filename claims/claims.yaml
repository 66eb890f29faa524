# Common claims about Kafka, and how far each holds. See src/validate/claims/claim.ts for the fields; all values are text.
# Each exhibit is a file in scenarios/claims, and its name starts with its clause.
- id: C-1
  description: With RF=3, min.insync.replicas=2, acks=all and clean elections, no acknowledged record is lost if at
    most one broker fails.
  truth: with exceptions
  fact: No trial has lost a record to process crashes alone. With failures that lose stored data, it holds as long as
    some ISR member always has the record and no member without it stays in the ISR. A leader that misses an
    intervening election can lose a record without any disk failure [C-1h], and so can a KRaft leader that forgets its
    ISR proposal, which is the known bug proposal-forgotten. Since 4.1, the last known leader is elected after all
    replicas have crashed, even if it lost data [K-31]. A single power loss just after a segment has rolled can leave
    a gap that the broker never refills, which is the known bug gap-between-segments.
  searches:
    - under: any number of crashes, pauses, partitions and expired sessions; no storage loss
      scenario: no-data-loss
      checks: &loss [ NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write, unseen ]
      excused: [ C-1h ]
    - under: kills and fast restarts, including all brokers at once
      scenario: crash
      checks: *loss
    - under: at most one power loss
      scenario: one-power-loss
      checks: *loss
    - under: "any number of power losses: only the listed exceptions occur"
      scenario: power-loss
      checks: *loss
      excused: [ C-1, C-1a, C-1c, C-1d, C-1g, C-1h, C-9, K-31 ]
  exhibits:
    - file: C-1-gap
      description: one broker loses power just after a segment has rolled, recovers with a gap in its log, and leads again
      shows: { check: NoAcknowledgedWriteLost }
    - &C-1a
      file: C-1a
      description: all ISR members lose power together
      shows: { check: NoAcknowledgedWriteLost }
      from: { scenario: power-loss }
    - &C-9
      file: C-9
      description: the last ISR member loses power and is reelected with a shorter log
      shows: { check: NoAcknowledgedWriteLost }
      from: { scenario: power-loss }
    - file: C-1c
      description: a replica joins the ISR based on data that it has since lost (KIP-903)
      shows: { check: HighWatermarkBelowIsr }
    - &C-1d
      file: C-1d
      description: a broker loses data and registers again before any controller notices
      shows: { check: NoAcknowledgedWriteLost }
      from: { scenario: power-loss }
    - file: C-1g
      description: ZooKeeper loses committed transactions
      shows: { check: ZabCommittedLogDurability }
    - file: C-1h
      description: a leader is deposed and reelected, and a controller failover hides the first change from it. It
        counts a follower that has since truncated, acknowledges a record, and dies in the second before that follower
        fetches again. No disk fails
      shows: { check: NoAcknowledgedWriteLost }
    - file: C-1h-kraft
      description: "the same in KRaft, without a controller failover: the leader receives no metadata for a second,
        and then applies both elections at once"
      shows: { check: NoAcknowledgedWriteLost }

- id: C-2
  description: acks=all means that all replicas have the record.
  truth: false
  fact: It means that all current ISR members have it. With the default min.insync.replicas=1, that may be only the
    leader.
  exhibits:
    - file: C-2
      description: a leader that is alone in the ISR acknowledges a record and loses power
      shows: { check: NoAcknowledgedWriteLost }
      from: { scenario: power-loss, set: { min.insync.replicas: 1 } }

- id: C-3
  description: min.insync.replicas protects every producer.
  truth: false
  fact: It protects only producers with acks=all. Writes with acks=0 or acks=1 are accepted regardless of the ISR
    size.
  searches:
    - under: acks=all, min.insync.replicas=2, no storage loss
      scenario: no-data-loss
      checks: *loss
      excused: [ C-1h ]
  exhibits:
    - file: C-4
      description: acks=1 loses an acknowledged record with min.insync.replicas=2
      shows: { check: lost-write }
      from: { scenario: no-data-loss, set: { acks: 1 } }

- id: C-4
  description: acks=1 loses data only if the leader's disk fails.
  truth: false
  fact: Any leader change loses the records that followers have not fetched yet. The claim holds only while the leader
    does not change.
  searches:
    - under: acks=1, no failures or leader changes; packets are lost and delayed
      scenario: slow-network
      set: { acks: 1 }
      checks: *loss
  exhibits:
    - file: C-4
      description: only the leader acknowledged the record, and its successor never received it
      shows: { check: lost-write }
      from: { scenario: no-data-loss, set: { acks: 1 } }

- id: C-5
  description: acks=0 gives at-most-once delivery.
  truth: true
  fact: The producer expects no response, so it never retries. Any failure can lose records silently.
  searches:
    - under: acks=0, every fault
      scenario: any-fault
      set: { acks: 0, enable.idempotence: false }
      checks: [ duplicate ]
      never: [ record sent again ]
  exhibits:
    - file: C-5
      description: a record sent with acks=0 is lost silently
      shows: { check: unseen }
      from: { scenario: no-data-loss, set: { acks: 0, enable.idempotence: false } }

- id: C-6
  description: A committed record is never lost or replaced.
  truth: with exceptions
  fact: The conditions of C-1 apply, to committed records instead of acknowledged ones.
  searches:
    - under: both acks=1 and acks=all, no storage loss
      scenario: no-data-loss
      set: { acks: 1 }
      checks: [ NoCommittedRecordLost, OffsetImmutability ]
      excused: [ C-1h ]
    - under: min.insync.replicas=1, no storage loss
      scenario: no-data-loss
      set: { min.insync.replicas: 1 }
      checks: [ NoCommittedRecordLost, OffsetImmutability ]
      excused: [ C-1h ]
  exhibits:
    - *C-1a
    - *C-9
    - *C-1d

- id: C-7
  description: Consumers never see uncommitted records.
  truth: with exceptions
  fact: No broker returns records above its high watermark. However, a record that was consumed can still be lost in
    the cases that C-1 and C-8 describe.
  searches:
    - under: every fault, including unclean elections
      scenario: any-fault
      set: { unclean.leader.election.enable: true }
      checks: [ ReadBelowHighWatermark, G1a, garbage-read ]
      excused: [ C-1g ]
  exhibits:
    - file: C-8-rewritten
      description: after an unclean election, an offset that was already read holds a different record
      shows: { check: inconsistent-offsets }
      from: { scenario: no-data-loss, set: { unclean.leader.election.enable: true, min.insync.replicas: 1 } }

- id: C-8
  description: Unclean leader election may lose data, but keeps replicas consistent.
  truth: true
  fact: Every record that the new leader lacks is lost, even if it was acknowledged. With leader epochs, all replicas
    converge on the new leader's log.
  searches:
    - under: "unclean elections, no storage loss: replicas agree"
      scenario: no-data-loss
      set: { unclean.leader.election.enable: true, min.insync.replicas: 1 }
      checks: [ LogMatching, EpochCache ]
  exhibits:
    - file: C-8
      description: an out-of-sync replica is elected, and the records it lacks are lost
      shows: { check: NoAcknowledgedWriteLost }
      from: { scenario: no-data-loss, set: { unclean.leader.election.enable: true, min.insync.replicas: 1 } }
    - file: C-46
      description: a consumer keeps reading after the log was replaced
      shows: { check: nonmonotonic-poll }
      from: { scenario: no-data-loss, set: { unclean.leader.election.enable: true, min.insync.replicas: 1 } }

- id: C-9
  description: If one replica with the data survives, the data survives.
  truth: false
  fact: A replica outside the ISR normally cannot be elected, even if it has the data. Since 4.1 it can if it left an
    ISR that fell below min.insync.replicas and has not crashed since (eligible leader replicas, KIP-966).
  exhibits:
    - *C-9

- id: C-10
  description: RF=N tolerates N-1 failures.
  truth: false
  fact: Writes with acks=all tolerate RF - min.insync.replicas failures. Reads and weaker writes continue if the
    failures happen one at a time and the last replica survives.
  searches:
    - under: "RF=3, min.insync.replicas=2, one broker down at a time: writes are never rejected"
      scenario: one-broker-down
      checks: *loss
      never: [ produce refused with NOT_ENOUGH_REPLICAS ]
  exhibits:
    - file: C-10
      description: two of three brokers are down, so acks=all writes are rejected
      shows: { goal: produce refused with NOT_ENOUGH_REPLICAS }
    - file: C-10-offline
      description: "the survivor is not in the ISR: the partition is offline"
      shows: { goal: partition went offline }

- id: C-11
  description: Kafka fsyncs before it acknowledges.
  truth: false
  fact: "Not by default: durability comes from replication. With flush.messages=1, each replica flushes after every
    append, so a follower's fetch implies that its earlier records are flushed."
  searches:
    - under: flush.messages=1, any number of power losses
      scenario: power-loss
      set: { flush.messages: 1 }
      checks: *loss
  exhibits:
    - *C-1a

- id: C-12
  description: A record acknowledged before a controlled shutdown is on disk.
  truth: true
  fact: On that broker, yes. It hands over its leaderships and then flushes all logs.
  searches:
    - under: all brokers shut down gracefully, then all machines lose power
      scenario: stop-then-power-loss
      checks: *loss

- id: C-14
  description: A failed produce call means that the record is not in the log.
  truth: false
  fact: After a timeout the outcome is unknown, and the record may be committed at any later time. Only errors raised
    before the append prove that it is absent.
  searches:
    - under: "every fault: a record that definitely failed is never read"
      scenario: any-fault
      checks: [ G1a ]
  exhibits:
    - file: C-14
      description: the producer gave up on a record, and a consumer read it
      shows: { witness: "given up, and read" }

- id: C-15
  kafka: 3.9
  description: If the ISR shrinks after the append, the producer gets NOT_ENOUGH_REPLICAS_AFTER_APPEND.
  truth: with exceptions
  fact: Only up to 3.6. Since 3.7 the high watermark waits for min.insync.replicas, so the write either fails with
    REQUEST_TIMED_OUT or eventually succeeds.
  exhibits:
    - file: C-15-until-3.6
      description: "up to 3.6: the producer gets this error"
      shows: { goal: produce answered NOT_ENOUGH_REPLICAS_AFTER_APPEND }
    - file: C-15
      description: "since 3.7: the same faults end in REQUEST_TIMED_OUT"
      shows: { goal: produce timed out at the broker }

- id: C-16
  kafka: 3.9
  description: Truncating to the high watermark on becoming follower is safe (before 0.11).
  truth: false
  fact: A follower's high watermark lags behind the leader's. Truncating to it drops committed records, yet the
    follower stays in the ISR and may be elected before it fetches them again.
  exhibits:
    - file: C-16
      description: committed records are lost after process crashes alone
      shows: { check: NoCommittedRecordLost }
      from: { scenario: crash, set: { feature.truncation: hw } }

- id: C-17
  kafka: 3.9
  description: Even without leader epochs, logs do not diverge.
  truth: false
  fact: After a power loss, two replicas may permanently hold different records at the same offset. With leader
    epochs, the follower detects this and truncates.
  exhibits:
    - file: C-17
      description: two replicas differ below their high watermarks
      shows: { check: LogMatching }
      from: { scenario: power-loss, set: { feature.truncation: hw } }

- id: C-18
  description: KIP-101 alone (the leader returns only an offset) suffices.
  truth: false
  fact: Not with several leader changes in quick succession. The response must also carry the epoch (KIP-279), and
    requests must be fenced (KIP-320).
  # lab/tla/explore.slow.test.ts shows the losses without KIP-279 and without fencing.
  exhibits:
    - file: C-18
      description: only the epoch in the response tells a follower that its log diverges below the returned offset
      shows: { witness: truncated below the leader's end offset }

- id: C-19
  description: A partition has at most one leader.
  truth: with exceptions
  fact: There is one per leader epoch. At a given instant, several brokers may each consider themselves the leader,
    but a zombie cannot commit acks=all writes.
  searches:
    - under: "every fault: at most one leader per epoch"
      scenario: any-fault
      checks: [ SingleLeaderPerEpoch ]
      excused: [ C-1g ]
  exhibits:
    - file: C-19
      description: a deposed leader appends records
      shows: { goal: zombie leader appended }
      from: { scenario: partition, set: { acks: 1 } }

- id: C-20
  description: Reads are linearizable.
  truth: false
  fact: A zombie leader, or a new leader whose high watermark lags, does not show the latest writes.
  exhibits:
    - file: C-20
      description: a deposed leader serves a consumer
      shows: { goal: zombie leader served a read }
      from: { scenario: pause }
    - file: C-21
      clause: C-20
      description: a new leader starts with a lower high watermark than its predecessor
      shows: { goal: high watermark of a new leader was behind }
      from: { scenario: crash }

- id: C-21
  description: The high watermark never decreases.
  truth: with exceptions
  fact: This holds on one leader within one epoch. A new leader may start with a lower high watermark, and a
    follower's may move backward. Neither loses committed records.
  searches:
    - under: "every fault: it never decreases on one leader within an epoch"
      scenario: any-fault
      checks: [ MonotonicHighWatermark ]
  exhibits:
    - file: C-21
      description: a new leader starts with a lower high watermark
      shows: { goal: high watermark of a new leader was behind }
      from: { scenario: crash }
    - file: C-21-follower
      description: a follower's high watermark moves backward
      shows: { goal: follower's high watermark went down }
      from: { scenario: no-data-loss }

- id: C-22
  description: If two replicas have a record with the same offset and leader epoch, their logs are identical up to
    that offset.
  truth: with exceptions
  fact: This holds under process crashes when followers truncate by leader epoch.
  searches:
    - under: no storage loss, with unclean elections
      scenario: no-data-loss
      set: { unclean.leader.election.enable: true }
      checks: [ LogMatching ]
  exhibits:
    - file: C-1d-log-matching
      description: a leader continues in its old epoch with a shorter log
      shows: { check: LogMatching }
      from: { scenario: power-loss }

- id: C-23
  description: Records in a partition are stored in the order in which they were sent.
  truth: with exceptions
  fact: This holds for a single producer that is idempotent or has only one request in flight, as long as no request
    times out. Without idempotence, a request that timed out can be stored after later ones, even with one request in
    flight or retries=0. With idempotence, the exceptions of C-38 apply. Records from different producers interleave
    arbitrarily, and failed sends leave gaps.
  searches:
    - under: idempotent producer, no storage loss
      scenario: no-data-loss
      checks: [ OrderPerKey, nonmonotonic-send ]
      excused: [ C-38 ]
    - under: no idempotence, one request in flight
      scenario: no-data-loss
      set: { enable.idempotence: false, max.in.flight.requests.per.connection: 1 }
      checks: [ OrderPerKey, nonmonotonic-send ]
      excused: [ C-23 ]
  exhibits:
    - file: C-23
      description: a delayed request to the old leader is overtaken by a request to the new leader
      shows: { check: OrderPerKey }

- id: C-24
  description: Retries never reorder.
  truth: false
  fact: Without idempotence, and with more than one request in flight, a rejected batch that is retried is stored
    after the batch that followed it. One request in flight does not rule out reordering, because a request that timed
    out can still arrive after later ones.
  exhibits:
    - file: C-24
      description: a retried batch is overtaken by a later batch
      shows: { check: OrderPerKey }
      from: { scenario: no-data-loss, set: { enable.idempotence: false } }

- id: C-25
  description: There is only one controller.
  truth: with exceptions
  fact: At most one broker can write as the controller. Deposed controllers may consider themselves active until they
    notice.
  searches:
    - under: "every fault: a deposed controller never writes"
      scenario: any-fault
      checks: [ ControllerFencing, ControllerEpochMonotonic ]
      excused: [ C-1g ]
  exhibits:
    - file: C-25
      description: a controller is elected while its predecessor still considers itself active
      shows: { witness: two controllers by their own belief }

- id: C-26
  description: A controller failure stops the cluster.
  truth: false
  fact: Produce and fetch requests continue. Elections, ISR changes and topic operations wait for the next controller.
  exhibits:
    - file: C-26
      description: writes are acknowledged while there is no controller
      shows: { witness: acknowledged without a controller }

- id: C-27
  kafka: 3.9
  description: A ZooKeeper outage stops the cluster.
  truth: false
  fact: Not unless something else fails too. Leaders keep serving, and no session expires while there is no quorum.
  exhibits:
    - file: C-27
      description: writes are acknowledged while no ZooKeeper server runs
      shows: { witness: acknowledged without ZooKeeper }

- id: C-28
  description: The leader epoch increases with every leader change.
  truth: true
  fact: It increases strictly. In ZooKeeper mode it also increases without a leader change when a follower goes
    offline.
  searches:
    - under: every fault
      scenario: any-fault
      checks: [ PartitionStateMonotonic, SingleLeaderPerEpoch, BrokerEpochsMonotonic ]
      excused: [ C-1g ]
  exhibits:
    - file: C-28
      description: the epoch increases without a leader change
      shows: { goal: leader epoch raised under the same leader }
      from: { scenario: crash }

- id: C-29
  kafka: 3.9
  description: A failed broker is detected within zookeeper.session.timeout.ms.
  truth: with exceptions
  fact: A crash is detected within that time plus one tick. A broker that hangs, or that can reach only ZooKeeper, is
    never declared dead and keeps its leaderships.
  exhibits:
    - file: C-29
      description: a leader partitioned from brokers and clients for many session timeouts stays the leader
      shows: { witness: useless leader kept }

- id: C-30
  description: Session expiry means that the broker is down.
  truth: false
  fact: The broker may keep running as a zombie until it notices.
  exhibits:
    - file: C-30
      description: a broker keeps running after its session expires
      shows: { goal: session expired without process death }
      from: { scenario: partition }

- id: C-31
  description: A slow follower leaves the ISR after replica.lag.time.max.ms.
  truth: with exceptions
  fact: It takes 1.0 to 1.5 times that long, plus the AlterPartition round trip. Until then, acks=all writes wait for
    the follower.
  exhibits:
    - file: C-31
      description: a partitioned follower leaves the ISR after 1.0 to 1.5 times replica.lag.time.max.ms
      shows: { witness: left the ISR between 1 and 1.5 lag times }

- id: C-32
  description: A follower in the ISR has all committed records.
  truth: with exceptions
  fact: This holds unless a broker loses stored data, an unclean election takes place, or the leader hits one of the
    known bugs missed-deposition and proposal-forgotten.
  searches:
    - under: no storage loss
      scenario: no-data-loss
      checks: [ HighWatermarkBelowIsr ]
    - under: no storage loss, ISR changes written by the leader (before 2.7)
      scenario: no-data-loss
      set: { kafka: 3.9, feature.alterPartition: false }
      checks: [ HighWatermarkBelowIsr ]
  exhibits:
    - file: C-32
      description: an ISR member loses power and stays in the ISR
      shows: { check: HighWatermarkBelowIsr }
      from: { scenario: power-loss }
    - file: C-1d-isr
      description: an ISR member loses data and restarts unnoticed
      shows: { check: HighWatermarkBelowIsr }
      from: { scenario: power-loss }

- id: C-33
  description: A follower that joins the ISR must have everything up to the leader's log end.
  truth: false
  fact: It only has to reach the high watermark and the start offset of the leader's epoch. From then on the high
    watermark waits for it, so it has every committed record, with the exceptions of C-32.
  # lab/tla/explore.slow.test.ts shows that this rule keeps every committed record, and needs both conditions.
  exhibits:
    - file: C-33
      description: a follower joins with a shorter log than the leader's
      shows: { witness: joined behind the leader's end }

- id: C-34
  description: Preferred leader election and controlled shutdown do not lose data.
  truth: with exceptions
  fact: Both elect only ISR members. However, either can lose the latest records written with acks=1.
  searches:
    - under: acks=all; brokers stop and start, preferred leaders take over
      scenario: leader-moves
      checks: *loss
  exhibits:
    - file: C-4-orderly
      description: a graceful leader change loses records written with acks=1
      shows: { check: lost-write }
      from: { scenario: leader-moves, set: { acks: 1 } }

- id: C-35
  description: Controlled shutdown causes no unavailability.
  truth: with exceptions
  fact: The partition is briefly unavailable until clients learn the new leader. With RF=1 it is offline until the
    broker returns.
  searches:
    - under: "RF=3: no write is lost or rejected for lack of replicas"
      scenario: leader-moves
      checks: *loss
  exhibits:
    - file: C-35
      description: with RF=1 the partition has no leader while its broker is down
      shows: { goal: partition went offline }

- id: C-36
  description: Metadata responses name the current leader.
  truth: false
  fact: Only eventually. Any broker may respond with stale metadata.
  exhibits:
    - file: C-36
      description: a producer sends to a broker that is no longer the leader
      shows: { witness: sent to a former leader }

- id: C-37
  description: Retries give at-least-once delivery.
  truth: true
  fact: With acks=all, under the conditions of C-1. Duplicates are possible.
  searches:
    - under: acks=all, no idempotence, no storage loss
      scenario: no-data-loss
      set: { enable.idempotence: false }
      checks: *loss
      excused: [ C-1h ]
  exhibits:
    - file: C-37
      description: a retried record is stored twice
      shows: { witness: stored twice }

- id: C-38
  description: The idempotent producer stores exactly one copy, in order.
  truth: with exceptions
  fact: This holds for successful sends to one partition within one producer session, unless the leader has lost some
    or all of its state for that producer, or an earlier batch has timed out. Those are the known bugs
    producer-state-lost and renumbered-after-timeout, and both affect Kafka's default producer.
  searches:
    - under: idempotent producer, no storage loss
      scenario: no-data-loss
      checks: [ duplicate, SequenceContinuity, OrderPerKey ]
      excused: [ C-38 ]
  exhibits:
    - file: C-38
      description: a restarted leader remembers only the producer's last batch, so earlier batches are stored twice
      shows: { check: duplicate }

- id: C-40
  description: Sequence numbers cannot have gaps.
  truth: true
  fact: The broker rejects gaps as long as it has state for the producer's epoch. A new epoch starts at sequence 0.
  searches:
    - under: no storage loss
      scenario: no-data-loss
      checks: [ SequenceContinuity ]

- id: C-41
  description: Records with the same key go to the same partition, and are read in the order in which they were sent.
  truth: with exceptions
  fact: This holds under the conditions of C-23, as long as no partitions are added and all producers use the same
    partitioner. Adding partitions remaps keys without moving existing records, so later records may be read before
    earlier ones.
  searches:
    - under: "idempotent producer, no storage loss, no partitions added: each key stays in one partition, in order"
      scenario: no-data-loss
      checks: [ OrderPerKey, nonmonotonic-send, int-nonmonotonic-send ]
      excused: [ C-38 ]
      never: [ key went to another partition ]
  exhibits:
    - file: C-41
      description: partitions are added, and a later record of a key is read before an earlier one
      shows: { witness: key read out of order }

- id: C-42
  description: Offsets are never reused and never change.
  truth: with exceptions
  fact: This holds for committed records, under the conditions of C-1. After a truncation, the offsets of uncommitted
    records are reused.
  searches:
    - under: "acks=1, no storage loss: committed records keep their offsets"
      scenario: no-data-loss
      set: { acks: 1 }
      checks: [ OffsetImmutability ]
      excused: [ C-1h ]
  exhibits:
    - file: C-42
      description: a follower truncates records, and their offsets are reused
      shows: { goal: follower truncated }
      from: { scenario: partition, set: { acks: 1 } }

- id: C-43
  description: Offsets are contiguous.
  truth: false
  fact: Each record keeps its offset, but compaction leaves gaps, and so do control records.
  exhibits:
    - file: C-43
      description: a consumer of a compacted topic sees gaps in the offsets
      shows: { check: int-poll-skip }

- id: C-44
  description: Compaction keeps the latest value of each key.
  truth: true
  fact: The latest committed value is always kept. Older values may be kept or removed, whether or not they have been
    read.
  searches:
    - under: a compacted topic, every fault except storage loss
      scenario: compacted
      checks: [ CompactionKeepsLatest, CompactionKeepsSequences ]
  exhibits:
    - file: C-44
      description: an acknowledged record is compacted away before any consumer reads it
      shows: { check: lost-write }

- id: C-46
  description: A consumer notices when the log is truncated.
  truth: with exceptions
  fact: Only if it learns of the new leader epoch before it fetches further.
  exhibits:
    - file: C-46
      description: a consumer rewinds after the log was replaced
      shows: { check: nonmonotonic-poll }
      from: { scenario: no-data-loss, set: { unclean.leader.election.enable: true, min.insync.replicas: 1 } }

- id: C-48
  description: A partition is processed by one member of a group at a time.
  truth: with exceptions
  fact: Each generation has one owner per partition, and only that owner can commit. However, a member that has not
    noticed losing the partition keeps processing the records it holds, and their side effects remain.
  searches:
    - under: "members, brokers and controllers are killed, paused and partitioned: one owner per generation, and only
        the owner can commit"
      scenario: groups
      checks: [ OneOwnerPerPartition, CommitsFenced ]
  exhibits:
    - file: C-48
      description: a paused member resumes processing records that now belong to another member
      shows: { goal: former owner went on processing }

- id: C-49
  description: Committing after processing means that every record is processed at least once.
  truth: with exceptions
  fact: This holds as long as the records and the committed offsets exist. If retention deletes unread records, or the
    offsets expire while the group is stopped, the group resumes according to auto.offset.reset.
  searches:
    - under: commit after processing; members, brokers and controllers are killed, paused and partitioned
      scenario: groups
      checks: [ CommitsFollowReading ]
      groupsNever: [ skipped ]
    - under: "the same, with automatic commits"
      scenario: groups
      set: { "consumers[0].commit": auto }
      checks: [ CommitsFollowReading ]
      groupsNever: [ skipped ]
  exhibits:
    - file: C-49
      description: a stopped group's offsets expire, and it resumes at the latest offset
      shows: { witness: a group never processed records }
    - file: C-49-retention
      description: retention deleted records before a slow member had read them
      shows: { witness: a group never processed records }

- id: C-50
  description: Committing before processing means that no record is processed twice.
  truth: true
  fact: This holds if the consumer waits for the commit response and processes nothing without it. Some records may
    never be processed.
  searches:
    - under: commit before processing; members, brokers and controllers are killed, paused and partitioned
      scenario: groups
      set: { "consumers[0].commit": before }
      checks: [ CommitsFenced ]
      groupsNever: [ again ]
  exhibits:
    - file: C-50
      description: a member commits and then dies, so its records are never processed
      shows: { witness: a group never processed records }

- id: C-51
  description: Committed offsets survive the failure of the coordinator.
  truth: with exceptions
  fact: Acknowledged commits survive, like any write with acks=all. A commit that got no response may take effect
    anyway, possibly only after the next failover.
  searches:
    - under: members, brokers and controllers are killed, paused and partitioned
      scenario: groups
      checks: [ CommittedOffsetsKept, OneCoordinatorPerEpoch ]
  exhibits:
    - file: C-51
      description: a commit that got no response takes effect under the next coordinator
      shows: { witness: unanswered commit counts }

- id: C-52
  description: Static members restart without a rebalance.
  truth: with exceptions
  fact: This holds if the member returns within session.timeout.ms with the same assignors. Otherwise it is removed
    like any other member.
  searches:
    - under: restarts that are shorter than the session
      scenario: static-members
      checks: [ OneOwnerPerPartition ]
      never: [ static member caused a rebalance ]
  exhibits:
    - file: C-52
      description: a static member is down for longer than its session timeout
      shows: { goal: static member caused a rebalance }

- id: C-53
  description: Cooperative rebalancing does not stop consumption.
  truth: with exceptions
  fact: Members keep consuming the partitions that they retain. A partition that moves is unassigned for one
    generation, and a member that loses its generation loses all of its partitions.
  searches:
    - under: members join and leave gracefully
      scenario: cooperative-members
      checks: [ OneOwnerPerPartition ]
      never: [ partition given up and taken back ]
  exhibits:
    - file: C-53
      description: a paused cooperative member loses its generation, and with it all of its partitions
      shows: { goal: partition given up and taken back }

- id: C-54
  description: Another member takes over within session.timeout.ms.
  truth: false
  fact: The session has to expire first. Then every member has to rejoin, and the rebalance waits for the slowest one.
    That can take up to max.poll.interval.ms.
  exhibits:
    - file: C-54
      description: a busy member delays the rebalance
      shows: { witness: unread for longer than a session }

- id: C-55
  description: A transaction is atomic.
  truth: with exceptions
  fact: It is atomic eventually, and only for read_committed consumers. Markers reach the partitions one at a time, so
    one part may be read before another. The default, read_uncommitted, returns every record.
  searches:
    - under: producers, brokers and controllers are killed, paused and partitioned
      scenario: transfers
      checks: [ SumKept, DecisionsCarriedOut, OpenTransactionsHidden ]
      excused: [ C-55, C-59 ]
  exhibits:
    - file: C-55
      description: a read_committed consumer sees one half of a transaction before the other
      shows: { witness: half of a transaction read first }
    - file: C-55-uncommitted
      description: a read_uncommitted consumer sees aborted records
      shows: { witness: aborted record read }

- id: C-56
  description: When commitTransaction returns, the records can be read.
  truth: false
  fact: At that point the decision is durable and final. The records in a partition become readable once its marker is
    replicated and no earlier transaction is still open there.
  searches:
    - under: every decided transaction completes under kills, pauses and partitions
      scenario: transfers
      checks: [ DecisionsCarriedOut, lost-write, unseen ]
      excused: [ C-55, C-57, C-59 ]
  exhibits:
    - file: C-56
      description: delayed markers make a record visible long after its transaction commits
      shows: { witness: "committed, and read much later" }

- id: C-57
  description: Consumers with read_committed never see aborted records.
  truth: with exceptions
  fact: This holds as long as each record is appended within its own transaction. Kafka 4 ensures that. Up to 3.9, a
    delayed record can become part of the next transaction.
  searches:
    - under: producers, brokers and controllers are killed, paused and partitioned
      scenario: transfers
      checks: [ AbortedNotRead, G1a ]
      excused: [ C-55, C-59 ]
  exhibits:
    - &C-59
      file: C-59
      description: a delayed record from an aborted transaction is committed with the next one
      shows: { check: G1a }

- id: C-58
  description: A fenced producer can do no harm.
  truth: with exceptions
  fact: Its coordinator rejects it, and since 3.6 partition leaders verify transactions with the coordinator. Before
    that, a delayed record could open a transaction that never ended and blocked read_committed consumers forever.
  searches:
    - under: "zombie members keep running after losing their partitions: none of their writes is committed"
      scenario: stream-application
      checks: [ StreamedOnce, NoHangingTransactions ]
      excused: [ C-55, C-59 ]
  exhibits:
    - file: C-58
      description: without verification, as before 3.6, a delayed record opens a transaction that never ends
      shows: { check: NoHangingTransactions }

- id: C-59
  description: Since Kafka 3.6, a delayed request cannot affect a later transaction.
  truth: false
  fact: Only since 4.0, which bumps the producer epoch for every transaction (transaction.version 2). Up to 3.9 the
    epoch stays the same, so a delayed request applies to whichever transaction is open.
  searches:
    - under: records arrive after their transaction has ended
      scenario: late-records
      set: { kafka: 4.4 }
      checks: [ AbortedNotRead, SumKept, NoHangingTransactions ]
  exhibits:
    - *C-59
    - file: C-59-end
      description: a delayed EndTxn request ends the producer's next transaction (KAFKA-17754)
      shows: { check: G1a }

- id: C-60
  description: A consume-transform-produce application processes each record exactly once.
  truth: with exceptions
  fact: This holds if the offsets are committed in the same transaction as the results, and the results are read with
    read_committed. Side effects outside Kafka are not covered.
  searches:
    - under: members, brokers and controllers are killed, paused and partitioned
      scenario: stream-application
      checks: [ StreamedOnce ]
      excused: [ C-55, C-59 ]
  exhibits:
    - file: C-60
      description: results and offsets are committed separately, and a member dies in between
      shows: { witness: a record took effect twice }

- id: C-61
  kafka: 3.9
  description: ZooKeeper's writes are totally ordered, and a session never goes back in time.
  truth: true
  fact: Reads are not linearizable and may be stale. Kafka protects itself with conditional writes.
  searches:
    - under: no storage loss
      scenario: no-data-loss
      checks: [ ZabPrefixConsistency, ZabTotalOrder, ZabCommittedLogDurability, ZabMonotonicReads ]
    - under: "any number of power losses: ZooKeeper flushes before it acknowledges"
      scenario: power-loss
      checks: [ ZabPrefixConsistency, ZabTotalOrder, ZabCommittedLogDurability, ZabMonotonicReads ]

- id: C-63
  kafka: 3.9
  description: The holder of an ephemeral node knows that it still has it.
  truth: false
  fact: The holder does not learn that its session has expired until it reconnects. Safety depends on fencing with
    epochs.
  searches:
    - under: "every fault: no session expires early, and no ephemeral node outlives its session"
      scenario: any-fault
      checks: [ EphemeralLifetime, SessionLifetime ]
      excused: [ C-1g ]
  exhibits:
    - file: C-30
      description: a broker keeps running after its session expires
      shows: { goal: session expired without process death }
      from: { scenario: partition }
