# What is said about Kafka in KRaft mode, and what of it holds. The form is that of claims.yaml.

# --- the quorum of controllers ---------------------------------------------------------------------------------------
- id: K-1
  description: What the controllers have committed stays, as long as most of them keep their disks.
  truth: with exceptions
  fact: For any number of crashes and power losses, since controllers flush before they say that they have something. A single
    controller answers before it has flushed.
  searches:
    - under: "any number of power losses, of controllers too"
      scenario: power-loss
      set: &kraft { mode: kraft }
      checks: &quorum [ QuorumKeepsCommitted, QuorumLeaderPerEpoch, QuorumVotesOnce, BrokersApplyCommitted ]
    - under: crashes, pauses, partitions, clocks that go wrong
      scenario: no-data-loss
      set: *kraft
      checks: *quorum
  exhibits:
    - file: K-1
      description: the only controller loses power right after its answer
      shows: { check: QuorumKeepsCommitted }
    - &K-6
      file: K-6
      clause: K-1
      description: "one controller is behind, one is down, and the third gets an empty disk: two of them elect a leader without what was
        committed"
      shows: { check: QuorumKeepsCommitted }
  explored:
    - protocol: Quorum
      sizes: "3,2,2"
      property: leadersHaveCommitted
      description: whoever leads has all that was committed
    - protocol: Quorum
      sizes: "3,2,2"
      variant: quorum-state-is-not-stored
      property: oneLeaderPerEpoch
      steps: 7
      description: a disk that loses the vote and keeps the log lets a controller vote twice

- id: K-2
  description: Only one controller is active at a time.
  truth: with exceptions
  fact: One per epoch of the quorum. For a second or two a former one may still take itself for active, but it can commit nothing.
  searches:
    - under: "every fault: one leader per epoch"
      scenario: any-fault
      set: *kraft
      checks: [ QuorumLeaderPerEpoch, ControllerFencing, ControllerEpochMonotonic ]
      excused: [ K-1 ]
  exhibits:
    - file: K-2
      description: a controller was elected while another, cut off, still took itself for the active one
      shows: { witness: two active controllers }
  explored:
    - protocol: Quorum
      sizes: "3,2,2"
      property: oneLeaderPerEpoch
      description: an epoch has one leader

- id: K-3
  description: A controller that is cut off with a minority can do nothing.
  truth: with exceptions
  fact: Nothing that counts. It goes on deciding for itself until it gives up, and all of that is cut from its log, unless a voter that
    has it wins the next election.
  searches:
    - under: "partitions of every shape: what is committed stays, and nothing else is applied"
      scenario: partition
      set: *kraft
      checks: *quorum
  exhibits:
    - file: K-3
      description: it fences all brokers, which it does not hear, and nobody ever learns of that
      shows: { witness: decisions of a cut-off controller vanished }

- id: K-4
  description: Who is told NOT_CONTROLLER, or told nothing, knows that nothing was done.
  truth: false
  fact: "The outcome is open: the change may be on other controllers already, and be committed by the next leader."
  unsearched: "whatever comes of a request that failed is allowed, so no run can contradict it"
  exhibits:
    - &K-5
      file: K-5
      description: "partitions are added, the answer is lost, and the operator is told that it did not work"
      shows: { witness: "refused, and done" }

- id: K-5
  description: What an operator asks for is carried out once at most.
  truth: false
  fact: A broker hands the request to the controller again, whole, when the answer is lost. A topic may so be refused because it exists
    since the first attempt.
  unsearched: "a second execution changes nothing that a check could miss: it ends in an error"
  exhibits:
    - *K-5

- id: K-6
  description: A controller with a new disk can simply be started again.
  truth: false
  fact: With static voters only if all others have everything that is committed. It votes without memory, and can make a leader of one
    that lacks some. Where the voters stand in the metadata log (kraft.version 1), a new disk has no vote.
  searches:
    - under: "the same faults as below, and the voters in the metadata log"
      scenario: K-6
      set: { kraft.version: 1 }
      checks: *quorum
    - under: "a new disk for one controller, while the others are up and in step"
      scenario: new-controller-disk
      checks: *quorum
  exhibits:
    - *K-6

- id: K-7
  description: 2f+1 controllers tolerate f failures.
  truth: with exceptions
  fact: Of processes and machines. One dead link between two that live is enough to depose a healthy leader, again and
    again if it is the wrong one, as long as nobody asks before standing for election (KIP-996, since 4.0). And most disks replaced
    at once are a quorum that never comes back, where the voters stand in the metadata log.
  searches:
    - under: "one controller of three down at a time: what needs a controller goes on"
      scenario: one-controller-down
      checks: [ Convergence, WritesProceed, QuorumKeepsCommitted, NoAcknowledgedWriteLost ]
  exhibits:
    - file: K-7
      description: a link fails, no controller does, and the active one is deposed
      shows: { witness: controllers were deposed without failing }

- id: K-8
  description: Failover is instantaneous, because standby controllers are up to date.
  truth: false
  fact: They have nothing to load, but they have to miss the active one first, which takes two seconds by default, and longer where two
    stand for election at once.
  unsearched: "no check has an opinion on how long an election may take, beyond what converges in the end"
  exhibits:
    - file: K-8
      description: nobody was active for longer than a follower waits for its leader
      shows: { witness: no controller for a while }

- id: K-9
  description: To restart or reconnect a controller that does not lead is harmless.
  truth: with exceptions
  fact: For what is committed, always. But one that was alone has raised its epoch again and again, and deposes a healthy leader when it is
    back (until 4.0).
  searches:
    - under: "one controller of three down at a time: nothing is lost, and the cluster comes to rest"
      scenario: one-controller-down
      checks: [ Convergence, QuorumKeepsCommitted ]
  exhibits:
    - file: K-9
      description: a controller comes back, and the active one has to go
      shows: { witness: controllers were deposed without failing }

- id: K-10
  description: Clocks do not matter.
  truth: with exceptions
  fact: Not for safety, because nothing rests on leases. But the quorum's timers go by wall clocks. One that jumps ahead ends a
    leadership; one that is set back can stop all changes of metadata for as long.
  searches:
    - under: "clocks are off, drift and jump: one leader per epoch, and nothing is lost"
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
  description: To change the set of voters cannot split the quorum.
  truth: with exceptions
  fact: Not if the set stands in the metadata log, and changes by one at a time. With a list in each node's own file, two lists that
    differ by enough have a majority each.
  searches:
    - under: "voters come and go while controllers fail"
      scenario: voters-change
      checks: &voting [ QuorumLeaderPerEpoch, QuorumVotesOnce, QuorumKeepsCommitted ]
  explored:
    - protocol: QuorumOfTwoLists
      sizes: "1,1"
      property: oneLeaderPerEpoch
      steps: 7
      description: "two of five controllers know three voters only: two leaders of one epoch"

- id: K-12
  description: The leader of the quorum cannot be taken out of the set of voters.
  truth: false
  fact: It can. It leads until that is committed, and then resigns.
  searches:
    - under: "voters come and go while controllers fail, the active one too"
      scenario: voters-change
      checks: *voting
  exhibits:
    - file: K-12
      description: the active controller loses its vote, and resigns
      shows: { witness: controllers were deposed without failing }
    - file: K-12-alone
      description: "the leader of two voters takes itself out, and the other does not hear of it: nobody can be elected any more"
      shows: { check: Convergence }

- id: K-13
  description: Brokers take part in the quorum of the metadata.
  truth: false
  fact: They read its log. They have no vote, and nobody waits for them.
  searches:
    - under: "all faults: brokers go by what the controllers have committed"
      scenario: any-fault
      set: *kraft
      checks: [ BrokersApplyCommitted ]
      excused: [ K-1 ]
  exhibits:
    - file: K-13
      description: metadata are committed while no broker lives
      shows: { witness: metadata committed without brokers }

# --- the control plane and brokers -------------------------------------------------------------------------------------
- id: K-14
  description: Without a quorum of controllers the cluster stands still.
  truth: false
  fact: "Reads and writes go on. What needs a change of metadata waits: new leaders, other ISRs, topics, brokers that start."
  searches:
    - under: "most controllers are down for a while: nothing is lost, and all comes back"
      scenario: no-quorum
      checks: &kept [ NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write, unseen, Convergence ]
  exhibits:
    - &K-14
      file: K-14
      description: writes are acknowledged while most controllers are down
      shows: { witness: acknowledged without a quorum }

- id: K-15
  description: A broker that reaches no controller stops serving.
  truth: false
  fact: It goes on for as long as its clients and followers reach it. It never fences itself.
  searches:
    - under: "acks=all, partitions of every shape: whoever goes on, nothing acknowledged is lost"
      scenario: partition
      set: *kraft
      checks: &loss [ NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write, unseen ]
      excused: &missed [ C-1h, K-20 ]
  exhibits:
    - &K-16
      file: K-16
      description: a leader without controllers is fenced, and acknowledges records with acks=1
      shows: { witness: a fenced broker served clients }

- id: K-16
  description: Who is fenced serves nothing that is out of date.
  truth: false
  fact: The controller fences, and the broker hears of it when it reads the metadata. Until then it serves what is committed, but old, and
    takes writes with acks=1 that will be lost.
  searches:
    - under: "partitions of every shape: what consumers get is committed"
      scenario: partition
      set: *kraft
      checks: [ ReadBelowHighWatermark, inconsistent-offsets ]
      excused: *missed
  exhibits:
    - *K-16

- id: K-17
  description: A dead broker is noticed within broker.session.timeout.ms.
  truth: with exceptions
  fact: If the controller stays. The next one gives everybody a whole new session, and without a quorum nobody is ever fenced.
  searches:
    - under: "processes are killed, of controllers too: no dead broker leads for ever"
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
  fact: Only one whose heartbeats do not arrive. How old its metadata are is not asked, once it has been unfenced.
  unsearched: "how far a broker may lag has no limit that a run could break"
  exhibits:
    - &K-18
      file: K-18
      description: a broker reads no metadata for many sessions, and stays the leader
      shows: { witness: a broker went by old metadata }

- id: K-19
  description: A broker that restarts has been fenced before.
  truth: with exceptions
  fact: The next process is refused until the session of the former one is over, and since 4.0 it leaves its ISRs when it registers.
    In 3.9 a new controller looks at sessions only once it has heard of a broker.
  searches:
    - under: "processes are killed: each life of a broker has an epoch of its own, and no fenced one leads"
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
  description: All brokers go by the same metadata.
  truth: false
  fact: Each by a part of the same history, from its begin, and by the last state of it alone. One may be far behind, and none goes back.
  searches:
    - under: "all faults but loss of data: nobody goes back, or by what was not committed"
      scenario: no-data-loss
      set: *kraft
      checks: [ BrokersApplyCommitted ]
  exhibits:
    - file: K-20
      description: "a leader reads metadata that it knew already, forgets whom it has proposed for the ISR since, and commits without that one,
        which is elected"
      shows: { check: NoAcknowledgedWriteLost }
    - *K-18

- id: K-21
  description: When CreateTopics has succeeded, records can be sent.
  truth: with exceptions
  fact: As soon as the brokers have read of the topic, which takes milliseconds (before 4.1 up to half a second).
    Producers ask again until then.
  searches:
    - under: "a topic is deleted and created under load: whatever is acknowledged stays"
      scenario: topics-come-and-go
      checks: *kept
  exhibits:
    - file: K-21
      description: the topic is there, and its leader has not heard of it
      shows: { witness: a new topic refused records }

- id: K-22
  description: To delete a topic all its brokers have to be there.
  truth: false
  fact: "One record deletes it, whoever is down. That was so with ZooKeeper."
  searches:
    - under: "topics are deleted and created again while brokers restart"
      scenario: topics-come-and-go
      checks: [ Convergence, LogMatching ]
  exhibits:
    - file: K-22
      description: a topic is deleted and created again, while one of its brokers is down
      shows: { witness: deleted while a broker was down }

- id: K-23
  description: A topic that is created again never gets records of the former one.
  truth: with exceptions
  fact: Not from replicas, which know topics by their ids. Producers of 3.9 know them by name.
  searches:
    - under: "topics are deleted and created again while brokers restart: replicas agree"
      scenario: topics-come-and-go
      checks: [ LogMatching, OffsetImmutability ]
  exhibits:
    - file: K-23
      description: a late request of a producer goes into the next topic of that name
      shows: { witness: a record came into the next topic of its name }

- id: K-24
  description: Partitions of a broker that stops in good order are served to the end.
  truth: with exceptions
  fact: If somebody can take over. Else they are offline as soon as it begins to stop, not only when it has.
  searches:
    - under: "RF=3; brokers stop and start in good order"
      scenario: leader-moves
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-24
      description: with RF=1 nobody leads from the begin of the stop on
      shows: { goal: partition went offline }

- id: K-25
  description: Preferred leaders come back when more than 10 % of the leaders are elsewhere.
  truth: false
  fact: That was so with ZooKeeper. In KRaft one partition is enough, five minutes later at most, unless the controller changes.
  searches:
    - under: "leadership moves back under load: acks=all loses nothing"
      scenario: leader-moves
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-25
      description: leader.imbalance.per.broker.percentage is 90, and leadership goes back all the same
      shows: { goal: preferred leader elected }

- id: K-26
  description: No two producers get the same id.
  truth: true
  fact: Controllers give them out by the thousand, and a lost answer leaves a gap. Only lost metadata could repeat some.
  searches:
    - under: "processes are killed, of controllers too, and producers start again"
      scenario: crash
      set: *kraft
      checks: [ duplicate, SequenceContinuity ]
      excused: [ C-38 ]

- id: K-27
  description: Processes that are broker and controller at once cost nothing but resources.
  truth: false
  fact: One crash takes a broker and a voter. If that one was active, its partitions wait for the next controller, and then for a whole
    session.
  searches:
    - under: "such processes are killed and start again: it takes longer, and nothing is lost"
      scenario: crash
      set: { mode: kraft, cluster.combined: true }
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-27
      description: the active controller dies, and its own broker is fenced later than any other would be
      shows: { witness: a dead broker was fenced late }

# --- partitions and data ------------------------------------------------------------------------------------------------
- id: K-28
  description: In KRaft partitions are replicated by Raft.
  truth: false
  fact: Only the log of the metadata is. Records follow the ISR, as ever, and what is said from C-1 to C-60 goes on.
  searches:
    - under: "C-1 in KRaft: crashes, pauses, partitions; no disk loses anything"
      scenario: no-data-loss
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - file: K-28
      description: one replica of three is enough to acknowledge a record
      shows: { witness: acknowledged by a minority of the replicas }

- id: K-29
  description: KRaft has ended the loss by the last replica standing.
  truth: false
  fact: Eligible leader replicas do, the default of new clusters since 4.1, if min.insync.replicas is more than 1.
    Without them it is as with ZooKeeper (C-9).
  searches:
    - under: "eligible leader replicas; the last replica in sync loses power"
      scenario: last-power-loss
      set: &elr { mode: kraft, eligible.leader.replicas.enable: true }
      checks: *loss
  exhibits:
    - &K-29
      file: K-29
      clause: C-9
      description: the last replica in sync loses power, and leads again with less
      shows: { check: NoAcknowledgedWriteLost }
  explored:
    - protocol: Partition
      sizes: "3,2,1"
      property: committedKept
      steps: 6
      description: one restart that loses records is enough
    - protocol: PartitionWithElr
      sizes: "3,2,1"
      property: committedKept
      description: with eligible leader replicas it is not

- id: K-30
  description: With eligible leader replicas nobody needs to flush.
  truth: false
  fact: They bear the loss of one disk less than min.insync.replicas, until all have caught up again. Machines that lose power together lose
    what was acknowledged.
  searches:
    - under: "eligible leader replicas, one power loss at most"
      scenario: one-power-loss
      set: *elr
      checks: *loss
  exhibits:
    - file: K-30
      clause: K-31
      description: all machines lose power together, and with it what nobody had flushed
      shows: { check: NoAcknowledgedWriteLost }
  explored:
    - protocol: PartitionWithElr
      sizes: "3,2,2"
      property: committedKept
      steps: 8
      description: "min.insync.replicas is 2, and two brokers restart before they have caught up"
    - protocol: PartitionWithElr
      sizes: "3,1,1"
      property: committedKept
      steps: 6
      description: "min.insync.replicas is 1, and one does"

- id: K-31
  description: unclean.leader.election.enable=false excludes loss.
  truth: false
  fact: It keeps replicas outside of the ISR from leading. A member that lost data may lead all the same; and where nobody is eligible any
    more, who led last is elected, whatever is set.
  searches:
    - under: "clean election, crashes alone"
      scenario: crash
      set: *kraft
      checks: *loss
      excused: *missed
  exhibits:
    - *K-29
    - file: K-31
      description: no replica is eligible, and the last leader is elected with less
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-rebuilt
      clause: K-31
      description: the followers of a partition are rebuilt, and one of them is elected without a record
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-moved
      clause: K-31
      description: a reassignment is cancelled and begun again, and a replica without a log is elected
      shows: { check: NoAcknowledgedWriteLost }
    - file: K-31-removed-disk
      clause: K-31
      description: a disk is taken out of a broker, which is elected for what it had there
      shows: { check: NoAcknowledgedWriteLost }

- id: K-32
  description: To allow unclean election brings a partition back at once.
  truth: false
  fact: The controller looks every five minutes, and a change of the controller starts the wait again. An operator who asks for the election
    gets it at once.
  unsearched: "no check has an opinion on how long an election may take, beyond what converges in the end"
  exhibits:
    - file: K-32
      clause: C-8
      description: unclean election is allowed, and takes place when the controller's interval is over
      shows: { witness: an allowed unclean election took its time }

- id: K-33
  description: An unclean election takes the replica with the longest log.
  truth: false
  fact: It takes the first in the assignment that lives. Lengths are never compared.
  searches:
    - under: "unclean election, no loss of data: replicas agree in the end"
      scenario: no-data-loss
      set: { mode: kraft, unclean.leader.election.enable: true, min.insync.replicas: 1 }
      checks: [ LogMatching, EpochCache ]
  exhibits:
    - file: K-33
      clause: C-8
      description: the longer of two logs is passed over
      shows: { witness: a longer log was passed over }

- id: K-34
  description: After a power loss of all brokers the one with the most complete log leads.
  truth: false
  fact: Whoever was fenced last does, as the last of the ISR. After mere crashes nothing is missing anywhere.
  searches:
    - under: "all processes are killed and start again"
      scenario: crash
      set: *kraft
      checks: [ NoCommittedRecordLost, HighWatermarkBelowIsr ]
      excused: *missed
  exhibits:
    - file: K-34
      description: a longer log is there, and the shorter one leads
      shows: { witness: a longer log was passed over }

- id: K-35
  description: A broker whose disk was replaced cannot lead what it had.
  truth: false
  fact: Where it was the last of the ISR it can, with an empty log.
  searches:
    - under: "one replaced disk, the others in sync"
      scenario: new-broker-disk
      checks: *loss
  exhibits:
    - file: K-35
      clause: C-9
      description: the last replica in sync gets an empty disk, and leads with that
      shows: { check: NoAcknowledgedWriteLost }

- id: K-36
  description: A replica that restarted does not join the ISR because of what it fetched before.
  truth: with exceptions
  fact: "Since 3.5: a proposal names the life of each member, and one of a former life is refused. It does not help where nobody noticed the
    restart, nor for a broker that fetches before it is registered: that one has no life to name."
  searches:
    - under: "any number of power losses: nobody joins by what it fetched before it was registered last"
      scenario: power-loss
      set: *kraft
      checks: [ JoinsInPresentLife, JoinsCaughtUp, HighWatermarkBelowIsr ]
      # C-1c: one that died has joined, and its session had not ended.
      # K-31: the last known leader is elected, and does not join.
      excused: [ C-1, C-1a, C-1c, C-1d, C-1h, C-2, C-9, C-32, K-20, K-31 ]
  exhibits:
    - *K-19
    - file: K-36
      clause: C-1c
      description: a follower fetches before it is registered, loses power, joins in its next life by the late proposal, and is elected
      shows: { check: NoAcknowledgedWriteLost }
  explored:
    - protocol: PartitionWithElr
      sizes: "3,2,1"
      variant: isr-joins-in-any-life
      property: committedKept
      steps: 9
      description: "before 3.5, when nobody asked for the life of a member: committed records are lost"

- id: K-37
  description: The leader epoch rises with each change of the ISR.
  truth: false
  fact: Since 3.6 only where a leader is named, a new one or none.
  searches:
    - under: "every fault: one leader per epoch, and epochs never fall"
      scenario: any-fault
      set: *kraft
      checks: [ SingleLeaderPerEpoch, PartitionStateMonotonic ]
      excused: [ K-1 ]
  exhibits:
    - file: K-37
      description: a follower dies, and the ISR changes within an epoch
      shows: { witness: the ISR changed within a leader epoch }

- id: K-38
  description: The partition epoch rises by one with each change that is committed.
  truth: true
  fact: Changes that a deposed controller takes back have used numbers, too, but nobody has seen them.
  searches:
    - under: every fault
      scenario: any-fault
      set: *kraft
      checks: [ PartitionStateMonotonic ]
      excused: [ K-1 ]

- id: K-39
  description: A reassignment ends in one step.
  truth: with exceptions
  fact: One record ends it, and brokers read it one after the other. For a moment nobody may lead.
  searches:
    - under: "replicas move under load: all is in sync at the end, and nothing is lost"
      scenario: replicas-move
      checks: [ ReassignmentInSync, NoAcknowledgedWriteLost, NoCommittedRecordLost, lost-write ]
      excused: *missed
  exhibits:
    - file: K-39
      description: the former leader has deleted its replica, and the next does not know yet that it leads
      shows: { witness: nobody led when a reassignment ended }
