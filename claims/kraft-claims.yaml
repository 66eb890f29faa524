# Common claims about Kafka in KRaft mode, and how far each holds. The format is the same as in claims.yaml.

# --- the controller quorum ---- ---------------------------------------------------------------------------------------
- id: K-1
  description: Committed metadata is durable as long as a majority of controllers keep their disks.
  truth: with exceptions
  fact: This holds for any number of crashes and power losses, because controllers flush before they acknowledge. The
    exception is a single controller, which responds before it flushes.
  searches:
    - under: any number of power losses, including controllers
      scenario: power-loss
      set: &kraft { mode: kraft }
      checks: &quorum [ QuorumKeepsCommitted, QuorumLeaderPerEpoch, QuorumVotesOnce, BrokersApplyCommitted ]
    - under: crashes, pauses, partitions and clock errors
      scenario: no-data-loss
      set: *kraft
      checks: *quorum
  exhibits:
    - file: K-1
      description: the only controller loses power right after responding
      shows: { check: QuorumKeepsCommitted }
    - &K-6
      file: K-6
      clause: K-1
      description: "one controller lags, one is down, and the third gets an empty disk: the two that are running elect
        a leader that lacks committed records"
      shows: { check: QuorumKeepsCommitted }

- id: K-2
  description: Only one controller is active at a time.
  truth: with exceptions
  fact: There is one per quorum epoch. A deposed controller may consider itself active for a second or two, but it
    cannot commit anything.
  searches:
    - under: "every fault: one leader per epoch"
      scenario: any-fault
      set: *kraft
      checks: [ QuorumLeaderPerEpoch, ControllerFencing, ControllerEpochMonotonic ]
      excused: [ K-1 ]
  exhibits:
    - file: K-2
      description: a controller is elected while its isolated predecessor still considers itself active
      shows: { witness: two active controllers }

- id: K-3
  description: A controller in a minority partition cannot do anything.
  truth: with exceptions
  fact: It cannot commit anything. It keeps making decisions locally until it resigns. They are later truncated from
    its log, unless a voter that has them wins the next election.
  searches:
    - under: "partitions of every shape: committed records survive, and no others are applied"
      scenario: partition
      set: *kraft
      checks: *quorum
  exhibits:
    - file: K-3
      description: it receives no heartbeats and fences all brokers, but no other node ever sees that
      shows: { witness: decisions of a cut-off controller vanished }

- id: K-4
  description: NOT_CONTROLLER, or no response at all, means that the request had no effect.
  truth: false
  fact: The outcome is unknown. The change may already have been replicated, and the next leader may commit it.
  unsearched: a failed request may have any outcome, so no trial can contradict the claim
  exhibits:
    - &K-5
      file: K-5
      description: partitions are added, the response is lost, and the operator gets an error
      shows: { witness: "refused, and done" }

- id: K-5
  description: An admin request is executed at most once.
  truth: false
  fact: If the response is lost, the broker forwards the whole request again. Creating a topic can therefore fail
    because the first attempt already created it.
  unsearched: a second execution fails with an error, so it changes nothing that a check could miss
  exhibits:
    - *K-5

- id: K-6
  description: A controller with a new disk can simply be started again.
  truth: false
  fact: With static voters, only if all other controllers have every committed record. The controller votes with an
    empty log and can elect a leader that lacks some. When the voters are stored in the metadata log (kraft.version 1),
    a new disk has no vote.
  searches:
    - under: the same faults as below, with the voters stored in the metadata log
      scenario: K-6
      set: { kraft.version: 1 }
      checks: *quorum
    - under: one controller gets a new disk while the others are healthy and caught up
      scenario: new-controller-disk
      checks: *quorum
  exhibits:
    - *K-6

- id: K-7
  description: 2f+1 controllers tolerate f failures.
  truth: with exceptions
  fact: They tolerate f process or machine failures. Without pre-vote (KIP-996, since 4.0), one broken link between
    two live controllers can depose a healthy leader, possibly again and again. When the voters are stored in the
    metadata log, replacing a majority of the disks at once loses the quorum permanently.
  searches:
    - under: "one of three controllers down at a time: controller operations continue"
      scenario: one-controller-down
      checks: [ Convergence, WritesProceed, QuorumKeepsCommitted, NoAcknowledgedWriteLost ]
  exhibits:
    - file: K-7
      description: a link fails, and the active controller is deposed although no controller failed
      shows: { witness: controllers were deposed without failing }

- id: K-8
  description: Failover is instantaneous, because standby controllers are up to date.
  truth: false
  fact: They have nothing to load, but they must first detect the failure. That takes two seconds by default, and
    longer after a split vote.
  unsearched: no check limits how long an election takes, as long as the cluster eventually converges
  exhibits:
    - file: K-8
      description: there is no active controller for longer than the fetch timeout
      shows: { witness: no controller for a while }

- id: K-9
  description: Restarting or reconnecting a standby controller is harmless.
  truth: with exceptions
  fact: It never affects committed metadata. However, before 4.0 an isolated controller keeps increasing its epoch,
    and deposes a healthy leader when it reconnects.
  searches:
    - under: "one of three controllers down at a time: nothing is lost, and the cluster converges"
      scenario: one-controller-down
      checks: [ Convergence, QuorumKeepsCommitted ]
  exhibits:
    - file: K-9
      description: a controller reconnects and deposes the active one
      shows: { witness: controllers were deposed without failing }

- id: K-10
  description: Clocks do not matter.
  truth: with exceptions
  fact: They do not affect safety, because nothing depends on leases. However, the quorum's timers use wall clocks. A
    forward jump makes the leader resign, and a backward jump can block all metadata changes for the length of the
    jump.
  searches:
    - under: "clocks are offset, drift and jump: one leader per epoch, and nothing is lost"
      scenario: clocks
      checks: [ QuorumLeaderPerEpoch, QuorumKeepsCommitted, NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write ]
  exhibits:
    - file: K-10
      description: the clock of the active controller jumps ahead, and it resigns
      shows: { witness: controllers were deposed without failing }
    - file: K-10-back
      description: "the clock is set back: the controller stays active, and commits nothing until the clock has caught up"
      shows: { witness: metadata stood still under a living controller }

- id: K-11
  description: Changing the set of voters cannot split the quorum.
  truth: with exceptions
  fact: This holds if the set is stored in the metadata log and changes by one voter at a time. With static lists in
    each node's configuration, two lists that differ enough can each have a majority. The model does not try that.
  searches:
    - under: voters are added and removed while controllers fail
      scenario: voters-change
      checks: &voting [ QuorumLeaderPerEpoch, QuorumVotesOnce, QuorumKeepsCommitted ]

- id: K-12
  description: The quorum leader cannot be removed from the set of voters.
  truth: false
  fact: It can. It stays the leader until the change is committed, and then resigns.
  searches:
    - under: voters are added and removed while controllers fail, including the active one
      scenario: voters-change
      checks: *voting
  exhibits:
    - file: K-12
      description: the active controller is removed from the voters and resigns
      shows: { witness: controllers were deposed without failing }
    - file: K-12-alone
      description: the leader of two voters removes itself while partitioned from the other, so neither can be elected
      shows: { check: Convergence }

- id: K-13
  description: Brokers take part in the metadata quorum.
  truth: false
  fact: They only read its log. They do not vote, and commits do not wait for them.
  searches:
    - under: "all faults: brokers apply only committed metadata"
      scenario: any-fault
      set: *kraft
      checks: [ BrokersApplyCommitted ]
      excused: [ K-1 ]
  exhibits:
    - file: K-13
      description: metadata is committed while all brokers are down
      shows: { witness: metadata committed without brokers }

# --- the control plane and brokers -------------------------------------------------------------------------------------
- id: K-14
  description: Without a controller quorum, the cluster stops.
  truth: false
  fact: "Reads and writes continue. Anything that changes metadata has to wait: elections, ISR changes, topic
    operations and broker startup."
  searches:
    - under: "the quorum is down for a while: nothing is lost, and the cluster recovers"
      scenario: no-quorum
      checks: &kept [ NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write, unseen, Convergence ]
  exhibits:
    - &K-14
      file: K-14
      description: writes are acknowledged while a majority of controllers are down
      shows: { witness: acknowledged without a quorum }

- id: K-15
  description: A broker that cannot reach a controller stops serving.
  truth: false
  fact: It keeps serving as long as its clients and followers can reach it. It never fences itself.
  searches:
    - under: "acks=all, partitions of every shape: no acknowledged record is lost"
      scenario: partition
      set: *kraft
      checks: &loss [ NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write, unseen ]
      excused: &missed [ C-1h, K-20 ]
  exhibits:
    - &K-16
      file: K-16
      description: a leader partitioned from the controllers is fenced but still acknowledges acks=1 writes
      shows: { witness: a fenced broker served clients }

- id: K-16
  description: A fenced broker never serves stale data.
  truth: false
  fact: A broker learns that it is fenced only when it reads the metadata log. Until then it serves committed but
    stale records, and accepts acks=1 writes that will be lost.
  searches:
    - under: "partitions of every shape: consumers receive only committed records"
      scenario: partition
      set: *kraft
      checks: [ ReadBelowHighWatermark, inconsistent-offsets ]
      excused: *missed
  exhibits:
    - *K-16

- id: K-17
  description: A dead broker is noticed within broker.session.timeout.ms.
  truth: with exceptions
  fact: Only if the controller does not change. A new controller starts a fresh session for every broker, and without
    a quorum no broker is fenced at all.
  searches:
    - under: "processes are killed, including controllers: no dead broker stays the leader forever"
      scenario: crash
      set: *kraft
      checks: [ Convergence, WritesProceed ]
  exhibits:
    - file: K-17
      description: a broker dies together with the active controller
      shows: { witness: a dead broker was fenced late }

- id: K-18
  description: A broker that lags or hangs is fenced.
  truth: false
  fact: A broker is fenced only when its heartbeats stop. Once it has been unfenced, its metadata lag is not checked.
  unsearched: there is no limit on metadata lag that a trial could exceed
  exhibits:
    - &K-18
      file: K-18
      description: a broker reads no metadata for many sessions, and stays the leader
      shows: { witness: a broker went by old metadata }

- id: K-19
  description: A broker that restarts has been fenced before.
  truth: with exceptions
  fact: The new process is rejected until the previous session expires, and since 4.0 it is removed from its ISRs when
    it registers. In 3.9, a new controller does not check sessions until it has received a heartbeat from some broker.
  searches:
    - under: "processes are killed: each broker incarnation has a distinct epoch, and no fenced broker is a leader"
      scenario: crash
      set: *kraft
      checks: [ BrokerEpochsRise, FencedBrokersLeadNothing ]
      excused: [ C-1d ]
  exhibits:
    - &K-19
      file: K-19
      description: all brokers die with the active controller, and the first to come back was never fenced
      shows: { witness: a broker came back without having been fenced }

- id: K-20
  description: All brokers use the same metadata.
  truth: false
  fact: Each broker has applied some prefix of the same log, and acts only on the resulting state. A broker may lag
    far behind, but never moves backward.
  searches:
    - under: "all faults except storage loss: no broker moves backward or applies uncommitted metadata"
      scenario: no-data-loss
      set: *kraft
      checks: [ BrokersApplyCommitted ]
  exhibits:
    - file: K-20
      description: a leader reads metadata that it already knows, forgets its in-flight ISR expansion, and commits
        without the new member, which is then elected
      shows: { check: NoAcknowledgedWriteLost }
    - *K-18

- id: K-21
  description: When CreateTopics has succeeded, records can be sent.
  truth: with exceptions
  fact: Only after the brokers have applied the change, which takes milliseconds (up to half a second before 4.1).
    Producers retry until then.
  searches:
    - under: "a topic is deleted and recreated under load: acknowledged records survive"
      scenario: topics-come-and-go
      checks: *kept
  exhibits:
    - file: K-21
      description: the topic exists, but its leader does not know about it yet
      shows: { witness: a new topic refused records }

- id: K-22
  description: Deleting a topic requires all of its brokers to be up.
  truth: false
  fact: That was true in ZooKeeper mode. In KRaft, one metadata record deletes the topic even if brokers are down.
  searches:
    - under: topics are deleted and recreated while brokers restart
      scenario: topics-come-and-go
      checks: [ Convergence, LogMatching ]
  exhibits:
    - file: K-22
      description: a topic is deleted and recreated while one of its brokers is down
      shows: { witness: deleted while a broker was down }

- id: K-23
  description: A recreated topic never receives records meant for the deleted one.
  truth: with exceptions
  fact: Not through replication, which identifies topics by ID. However, producers in 3.9 identify topics by name.
  searches:
    - under: "topics are deleted and recreated while brokers restart: replicas agree"
      scenario: topics-come-and-go
      checks: [ LogMatching, OffsetImmutability ]
  exhibits:
    - file: K-23
      description: a delayed produce request is appended to the recreated topic
      shows: { witness: a record came into the next topic of its name }

- id: K-24
  description: A broker that shuts down gracefully keeps its partitions available until it exits.
  truth: with exceptions
  fact: Only if another replica can take over. Otherwise they go offline as soon as the shutdown starts.
  searches:
    - under: RF=3; brokers restart gracefully
      scenario: leader-moves
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-24
      description: with RF=1 the partition is offline from the start of the shutdown
      shows: { goal: partition went offline }

- id: K-25
  description: Preferred leaders are restored when the leader imbalance exceeds 10%.
  truth: false
  fact: That was true in ZooKeeper mode. In KRaft, one imbalanced partition is enough. It is restored within five
    minutes, unless the controller changes.
  searches:
    - under: "leadership moves back under load: acks=all loses nothing"
      scenario: leader-moves
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-25
      description: leadership returns although leader.imbalance.per.broker.percentage is 90
      shows: { goal: preferred leader elected }

- id: K-26
  description: No two producers get the same ID.
  truth: true
  fact: Controllers allocate IDs in blocks of a thousand, and a lost response leaves a gap. IDs could repeat only if
    metadata were lost.
  searches:
    - under: processes are killed, including controllers, and producers restart
      scenario: crash
      set: *kraft
      checks: [ duplicate, SequenceContinuity ]
      excused: [ C-38 ]

- id: K-27
  description: Combining broker and controller in one process costs only resources.
  truth: false
  fact: One crash takes down both a broker and a voter. If that voter was the active controller, the broker's
    partitions wait for the next controller and then for a full session timeout.
  searches:
    - under: "combined processes are killed and restarted: failover takes longer, but nothing is lost"
      scenario: crash
      set: { mode: kraft, cluster.combined: true }
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-27
      description: the active controller dies, and its broker is fenced later than any other broker would be
      shows: { witness: a dead broker was fenced late }

# --- partitions and data ------------------------------------------------------------------------------------------------
- id: K-28
  description: In KRaft partitions are replicated by Raft.
  truth: false
  fact: Only the metadata log uses Raft. Records are still replicated through the ISR, so claims C-1 to C-60 still
    apply.
  searches:
    - under: "C-1 in KRaft: crashes, pauses and partitions; no storage loss"
      scenario: no-data-loss
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-28
      description: one replica of three is enough to acknowledge a record
      shows: { witness: acknowledged by a minority of the replicas }

- id: K-29
  description: KRaft fixes the last-replica-standing data loss.
  truth: false
  fact: Eligible leader replicas fix it if min.insync.replicas is greater than 1. They are the default for new
    clusters since 4.1. Without them, KRaft behaves like ZooKeeper mode (C-9).
  searches:
    - under: "eligible leader replicas; the last replica in sync loses power"
      scenario: last-power-loss
      set: &elr { mode: kraft, eligible.leader.replicas.enable: true }
      checks: *loss
  exhibits:
    - &K-29
      file: K-29
      clause: C-9
      description: the last in-sync replica loses power and is reelected with a shorter log
      shows: { check: NoAcknowledgedWriteLost }

- id: K-30
  description: With eligible leader replicas, brokers do not need to flush.
  truth: false
  fact: Apart from known bugs, they tolerate data loss on min.insync.replicas - 1 brokers, counted until all replicas
    have caught up again. Machines that lose power together still lose acknowledged records.
  searches:
    - under: eligible leader replicas, at most one power loss
      scenario: one-power-loss
      set: *elr
      checks: *loss
  exhibits:
    - file: K-30
      clause: K-31
      description: all machines lose power together, along with the unflushed records
      shows: { check: NoAcknowledgedWriteLost }

- id: K-31
  description: unclean.leader.election.enable=false rules out data loss.
  truth: false
  fact: It only prevents replicas outside the ISR from being elected. An ISR member that lost data can still be
    elected. If no replica is eligible, the last known leader is elected regardless of this setting.
  searches:
    - under: clean elections, crashes only
      scenario: crash
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - *K-29
    - file: K-31
      description: no replica is eligible, and the last known leader is elected with a shorter log
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-rebuilt
      clause: K-31
      description: a partition's followers are rebuilt, and one is elected with an empty log
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-moved
      clause: K-31
      description: a reassignment is canceled and restarted, and an empty replica is elected
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-removed-disk
      clause: K-31
      description: a broker is elected with an empty log after one of its disks is removed
      shows: { check: NoAcknowledgedWriteLost }

- id: K-32
  description: Enabling unclean election brings a partition back immediately.
  truth: false
  fact: The controller checks every five minutes, and a controller failover resets the timer. An election that an
    operator requests happens immediately.
  unsearched: no check limits how long an election takes, as long as the cluster eventually converges
  exhibits:
    - file: K-32
      clause: C-8
      description: unclean election is enabled and happens at the controller's next periodic check
      shows: { witness: an allowed unclean election took its time }

- id: K-33
  description: An unclean election picks the replica with the longest log.
  truth: false
  fact: It picks the first live replica in the assignment. Log lengths are never compared.
  searches:
    - under: "unclean elections, no storage loss: replicas eventually agree"
      scenario: no-data-loss
      set: { mode: kraft, unclean.leader.election.enable: true, min.insync.replicas: 1 }
      checks: [ LogMatching, EpochCache ]
  exhibits:
    - file: K-33
      clause: C-8
      description: the longer of two logs is passed over
      shows: { witness: a longer log was passed over }

- id: K-34
  description: After all brokers lose power, the one with the most complete log becomes the leader.
  truth: false
  fact: The broker that was fenced last is elected, because it is the last ISR member. After process crashes alone,
    that broker has every committed record.
  searches:
    - under: "all processes are killed and start again"
      scenario: crash
      set: *kraft
      checks: [ NoCommittedRecordLost, HighWatermarkBelowIsr ]
      excused: *missed
  exhibits:
    - file: K-34
      description: the replica with the shorter log is elected
      shows: { witness: a longer log was passed over }

- id: K-35
  description: A broker whose disk was replaced cannot lead its old partitions.
  truth: false
  fact: It can if it was the last ISR member, and then it leads with an empty log.
  searches:
    - under: "one replaced disk, the others in sync"
      scenario: new-broker-disk
      checks: *loss
  exhibits:
    - file: K-35
      clause: C-9
      description: the last in-sync replica gets an empty disk and becomes the leader
      shows: { check: NoAcknowledgedWriteLost }

- id: K-36
  description: A restarted replica cannot join the ISR based on what it fetched before the restart.
  truth: with exceptions
  fact: Since 3.5, an ISR proposal carries each member's broker epoch, and a stale epoch is rejected. This does not
    help if the restart went unnoticed, or if the broker fetched before registering and so had no epoch.
  searches:
    - under: "any number of power losses: no replica joins based on fetches from before its latest registration"
      scenario: power-loss
      set: *kraft
      checks: [ JoinsInPresentLife, JoinsCaughtUp, HighWatermarkBelowIsr ]
      # C-1c: a dead broker joined the ISR before its session expired.
      # K-31: the last known leader enters the ISR by election, not by joining.
      excused: [ C-1, C-1a, C-1c, C-1d, C-1h, C-2, C-9, C-32, K-20, K-31 ]
  exhibits:
    - *K-19
    - file: K-36
      clause: C-1c
      description: a follower fetches before registering, loses power, joins the ISR through the delayed proposal, and
        is elected
      shows: { check: NoAcknowledgedWriteLost }

- id: K-37
  description: The leader epoch increases with every ISR change.
  truth: false
  fact: Since 3.6, it increases only when the leader is set, either to a new broker or to none.
  searches:
    - under: "every fault: one leader per epoch, and epochs never decrease"
      scenario: any-fault
      set: *kraft
      checks: [ SingleLeaderPerEpoch, PartitionStateMonotonic ]
      excused: [ K-1 ]
  exhibits:
    - file: K-37
      description: a follower dies, and the ISR changes within an epoch
      shows: { witness: the ISR changed within a leader epoch }

- id: K-38
  description: The partition epoch increases by one with each committed change.
  truth: true
  fact: A deposed controller's uncommitted changes also use epoch numbers, but no other node ever sees them.
  searches:
    - under: every fault
      scenario: any-fault
      set: *kraft
      checks: [ PartitionStateMonotonic ]
      excused: [ K-1 ]

- id: K-39
  description: A reassignment completes in one step.
  truth: with exceptions
  fact: One metadata record completes it, but brokers apply that record at different times. The partition may briefly
    have no leader.
  searches:
    - under: "replicas are reassigned under load: all end up in sync, and nothing is lost"
      scenario: replicas-move
      checks: [ ReassignmentInSync, NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write ]
      excused: *missed
  exhibits:
    - file: K-39
      description: the old leader has deleted its replica, and the new leader does not know of its election yet
      shows: { witness: nobody led when a reassignment ended }
