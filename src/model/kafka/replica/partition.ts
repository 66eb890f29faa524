/**
 * One replica that a broker hosts: its role, the ISR it leads, its high watermark [REP-1..57].
 *
 * A partition changes its own state and states it; whom that wakes up is the business of `waiters`.
 */

import { NO_LEADER, RECOVERED } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { LeaderAndIsrPartitionState } from "../../../protocol/messages/control.ts";
import type { FetchPartitionResponse } from "../../../protocol/messages/data.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { TopicConfig } from "../config.ts";
import type { IsrAnswer, IsrProposal } from "../contracts.ts";
import type { AppendOutcome } from "../log/append-outcome.ts";
import type { Appender } from "../log/appender.ts";
import type { Log } from "../log/log.ts";
import { reportLogState } from "../log/log-steps.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { HighWatermarkQuestion } from "./high-watermark.ts";
import { newReplicaProgress, noteFetch, type ReplicaProgress } from "./isr.ts";
import { reportStep, reportWrite } from "./replica-steps.ts";
import { followerFact, leaderFact } from "./role-facts.ts";
import { PartitionWaiters, type WaiterQueue } from "./waiters.ts";

/** A change of the ISR that was proposed and is not committed [ISR-7]. */
interface PendingIsr {
  readonly proposal: IsrProposal;
  /** The committed ISR with the joining member, or with those that leave [REP-2]. */
  readonly maximalIsr: readonly number[];
}

export class Partition implements HighWatermarkQuestion {
  readonly topic: string;
  readonly index: number;
  readonly topicId: string;
  readonly log: Log;
  readonly waiters: PartitionWaiters;
  readonly #options: ReplicaManagerOptions;
  readonly lagTimeMax: number;
  /** This broker, another, or NO_LEADER before the first LeaderAndIsr. */
  leaderId: number = NO_LEADER;
  isLeader = false;
  leaderEpoch = -1;
  partitionEpoch = -1;
  controllerEpoch = -1;
  /** Assignment, adding and removing replicas included. */
  assignment: readonly number[] = [];
  /** Committed ISR; empty on a follower. */
  isr: readonly number[] = [];
  pending: PendingIsr | null = null;
  /** Log end when this broker became leader of this epoch; -1 otherwise. */
  leaderEpochStartOffset = -1;
  /** The other replicas of the assignment, as their leader sees them. */
  replicas: readonly ReplicaProgress[] = [];
  /** StopReplica took it away: nobody may use this object any more. */
  deleted = false;
  /** Its log directory failed: every request is answered KAFKA_STORAGE_ERROR until the next start. */
  offline = false;
  /** `removals` of the metadata cache when the partition was last found in it; -1: never. */
  listedSince = -1;
  /** The last answer to a fetch that found nothing here; messages are immutable and may be shared. */
  emptyAnswer: FetchPartitionResponse | null = null;
  /** Time at which the question for the high watermark is asked. */
  now = 0;

  constructor(options: ReplicaManagerOptions, queue: WaiterQueue, log: Log) {
    this.#options = options;
    this.log = log;
    this.topic = log.topic;
    this.index = log.partition;
    this.topicId = log.identity.topicId;
    this.waiters = new PartitionWaiters(queue);
    log.onStartMoved = () => this.waiters.startMoved();
    this.lagTimeMax = options.config["replica.lag.time.max.ms"] * 1000;
  }

  get config(): TopicConfig {
    return this.#options.topicConfigs.get(this.topic);
  }

  get leaderLogEndOffset(): number {
    return this.log.logEndOffset;
  }

  get maximalIsr(): readonly number[] {
    return this.pending === null ? this.isr : this.pending.maximalIsr;
  }

  /** How many in-sync replicas a write with acks=all needs [REP-32.2]. */
  get minIsr(): number {
    const configured = this.config["min.insync.replicas"];
    return this.#options.decisions.minIsr(configured, this.assignment.length);
  }

  replica(brokerId: number): ReplicaProgress | undefined {
    const { replicas } = this;
    for (let i = 0; i < replicas.length; i++) {
      const replica = replicas[i] as ReplicaProgress;
      if (replica.brokerId === brokerId) return replica;
    }
    return undefined;
  }

  /** NONE, or why a request with this leader epoch is refused; -1 is not checked [REP-10]. */
  checkEpoch(currentLeaderEpoch: number): number {
    return this.#options.decisions.leaderEpochError(currentLeaderEpoch, this.leaderEpoch);
  }

  // --- roles --------------------------------------------------------------------------------------

  /** Nothing is truncated, the high watermark stays [REP-20, REP-21]; false if the state is old news. */
  makeLeader(state: LeaderAndIsrPartitionState): boolean {
    if (!this.#accepts(state)) return false;
    const { context, brokerId, decisions } = this.#options;
    context.assert(state.leader === brokerId, "a broker leads what it is told to lead");
    const now = context.now();
    const missed = decisions.missedElection(state.leaderEpoch, this.leaderEpoch);
    const wasLeader = this.isLeader && !missed;
    const newEpoch = state.leaderEpoch !== this.leaderEpoch;
    this.#adopt(state);
    this.isLeader = true;
    if (newEpoch) {
      const end = wasLeader ? this.log.logEndOffset : decisions.endOfNewLeader(this.log);
      if (end < this.log.logEndOffset) {
        this.log.truncateTo(end, "highWatermark", state.leaderEpoch);
      }
      this.leaderEpochStartOffset = this.log.logEndOffset;
      this.log.epochs.assign(state.leaderEpoch, this.leaderEpochStartOffset);
    }
    this.#setReplicas(state.replicas.filter((id) => id !== brokerId));
    this.#setIsr(state.isr, null);
    if (newEpoch) {
      for (const replica of this.replicas) this.#resetReplica(replica, wasLeader, now);
    }
    this.log.state(leaderFact(this, brokerId));
    if (!wasLeader) reportLogState(this.log, "election");
    this.advanceHighWatermark(now);
    return true;
  }

  /** [REP-25]; false if the state is older than what is known. */
  makeFollower(state: LeaderAndIsrPartitionState): boolean {
    if (!this.#accepts(state)) return false;
    const { context, brokerId } = this.#options;
    context.assert(state.leader !== brokerId, "a broker does not follow itself");
    this.#adopt(state);
    this.isLeader = false;
    this.leaderEpochStartOffset = -1;
    this.#setReplicas([]);
    this.#setIsr([], null);
    this.log.state(followerFact(this, this.#options.brokerId));
    return true;
  }

  /**
   * Another state of the epoch that it is in already [MET-5]; false: of another epoch or role. One that
   * is known makes a leader forget what it has proposed since (known weakness) [MET-6].
   */
  refresh(state: LeaderAndIsrPartitionState): boolean {
    if (state.leaderEpoch !== this.leaderEpoch || state.leader !== this.leaderId) return false;
    if (state.partitionEpoch < this.partitionEpoch) return true;
    const isNewer = state.partitionEpoch > this.partitionEpoch;
    const isNews = this.#options.decisions.isNews(isNewer, this.pending !== null);
    this.#adopt(state);
    if (!this.isLeader) return true;
    // The answer to a proposal does not bring the assignment.
    this.#setReplicas(state.replicas.filter((id) => id !== this.#options.brokerId));
    if (isNews) this.#committed(state);
    return true;
  }

  /** The log directory failed: nothing is led or followed here any more [REP-10]. */
  goOffline(): void {
    this.offline = true;
    this.isLeader = false;
    this.leaderEpochStartOffset = -1;
    this.#setReplicas([]);
    this.#setIsr([], null);
    this.waiters.leadershipChanged();
  }

  #accepts(state: LeaderAndIsrPartitionState): boolean {
    const { decisions } = this.#options;
    return decisions.acceptsPartitionEpoch(state.partitionEpoch, this.partitionEpoch);
  }

  #adopt(state: LeaderAndIsrPartitionState): void {
    const { context } = this.#options;
    context.assert(state.leaderEpoch >= this.leaderEpoch, "a leader epoch never falls");
    this.controllerEpoch = state.controllerEpoch;
    this.leaderId = state.leader;
    this.leaderEpoch = state.leaderEpoch;
    this.partitionEpoch = state.partitionEpoch;
    this.assignment = state.replicas;
    reportStep(this.log, { kind: "AssignmentApplied", replicas: state.replicas });
  }

  #setReplicas(brokerIds: readonly number[]): void {
    this.replicas = brokerIds.map((id) => this.replica(id) ?? newReplicaProgress(id));
  }

  #resetReplica(replica: ReplicaProgress, wasLeader: boolean, now: number): void {
    replica.lastCaughtUpTime = replica.inIsr ? now : 0;
    if (wasLeader) {
      replica.lastFetchLeaderLogEndOffset = this.log.logEndOffset;
      replica.lastFetchTime = replica.inIsr ? now : 0;
    } else {
      replica.logEndOffset = -1;
      replica.brokerEpoch = -1;
      replica.lastFetchLeaderLogEndOffset = -1;
      replica.lastFetchTime = 0;
    }
  }

  // --- writes and fetches ---------------------------------------------------------------------------

  /** Appends a batch if the ISR suffices [REP-32]. Throws DiskError. */
  append(batch: RecordBatch, acks: number, appender: Appender): AppendOutcome | number {
    const { decisions } = this.#options;
    if (!decisions.takesWrites(this.isLeader)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (acks === -1 && this.isr.length < this.minIsr) {
      if (decisions.remembersRefused()) {
        this.log.producers.update({ ...batch, baseOffset: this.log.logEndOffset });
      }
      return ErrorCode.NOT_ENOUGH_REPLICAS;
    }
    reportWrite(this.log, acks);
    const outcome = this.log.appendAsLeader(batch, this.leaderEpoch, appender);
    if (outcome.written) this.waiters.recordsAppended();
    return outcome;
  }

  /** Takes a follower's fetch in: its progress, perhaps its joining, the high watermark [REP-68]. */
  followerFetched(
    replica: ReplicaProgress,
    fetchOffset: number,
    logStartOffset: number,
    now: number,
  ): void {
    this.#options.context.assert(this.isLeader, "only a leader counts what followers have");
    const before = replica.logEndOffset;
    if (replica.logStartOffset !== logStartOffset && this.waiters.deletions.length > 0) {
      this.waiters.logStartMoved();
    }
    noteFetch(replica, fetchOffset, logStartOffset, this.log.logEndOffset, now);
    if (!replica.inMaximalIsr && this.pending === null) this.#maybeExpand(replica);
    // An old request that came late: the next one of the follower's session has to put that right.
    if (fetchOffset < before) this.waiters.touch();
    if (before !== fetchOffset) this.advanceHighWatermark(now);
  }

  // --- high watermark -----------------------------------------------------------------------------

  isEligible({ brokerId, brokerEpoch }: Readonly<ReplicaProgress>): boolean {
    const { decisions, metadata } = this.#options;
    return decisions.isEligible(metadata.mayJoin(brokerId, brokerEpoch));
  }

  /** Tries to advance the high watermark of a leader [REP-40, REP-41]; true if it moved. */
  advanceHighWatermark(now: number): boolean {
    if (!this.isLeader) return false;
    const { decisions } = this.#options;
    if (!decisions.mayAdvance(this.isr.length, this.minIsr)) return false;
    const { log } = this;
    this.now = now;
    const candidate = decisions.highWatermarkCandidate(this);
    if (!decisions.movesHighWatermark(candidate, log.highWatermark)) return false;
    if (!log.setHighWatermark(candidate, true, this.leaderEpoch)) return false;
    this.waiters.highWatermarkMoved();
    return true;
  }

  // --- ISR ----------------------------------------------------------------------------------------

  /**
   * Proposes to remove who does not belong in the ISR [REP-52]. Never this broker itself, whatever
   * became of its session [REP-56].
   */
  maybeShrink(now: number): void {
    if (!this.isLeader || this.pending !== null) return;
    const { brokerId, decisions } = this.#options;
    const others = this.isr.filter((id) => id !== brokerId);
    const leaving = decisions.membersToRemove(others, this, now);
    if (leaving.length === 0) return;
    const remaining = this.isr.filter((id) => !leaving.includes(id));
    this.#propose(remaining, decisions.maximalIsrWhileShrinking(this.isr, remaining));
  }

  #maybeExpand(replica: ReplicaProgress): void {
    const { decisions } = this.#options;
    if (!decisions.mayJoin(replica, this.log.highWatermark, this.leaderEpochStartOffset)) return;
    if (!this.isEligible(replica)) return;
    const expanded = [...this.isr, replica.brokerId];
    this.#propose(expanded, expanded);
  }

  /** From here until the answer the ISR here and ZooKeeper's may differ, by this only [REP-57]. */
  #propose(newIsr: readonly number[], maximalIsr: readonly number[]): void {
    const { context, metadata, brokerEpoch, brokerId } = this.#options;
    context.assert(
      this.isLeader && newIsr.includes(brokerId),
      "a leader is in the ISR that it asks for",
    );
    context.assert(this.pending === null, "a leader asks for one ISR at a time");
    const epochOf = (id: number) => this.replica(id)?.brokerEpoch ?? brokerEpoch();
    const proposal: IsrProposal = {
      topic: this.topic,
      topicId: this.topicId,
      partition: this.index,
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.partitionEpoch,
      newIsr,
      ...(metadata.hasBrokerEpochs ? { isrEpochs: newIsr.map(epochOf) } : {}),
      leaderRecoveryState: RECOVERED,
    };
    const pending: PendingIsr = { proposal, maximalIsr };
    this.#setIsr(this.isr, pending);
    const withoutEpoch = newIsr.filter((_, i) => proposal.isrEpochs?.[i] === -1);
    this.log.state({
      kind: "IsrProposed",
      broker: this.#options.brokerId,
      topic: this.topic,
      partition: this.index,
      isr: this.isr,
      proposed: newIsr,
      ...(withoutEpoch.length === 0 ? {} : { withoutEpoch }),
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.partitionEpoch,
    });
    this.#submit(pending);
  }

  /** Through the controller or, before 2.7, straight to ZooKeeper [REP-54]. */
  #submit(pending: PendingIsr): void {
    const { isrChanger } = this.#options;
    const taken = isrChanger.submit(pending.proposal, (answer) => this.#answered(pending, answer));
    // An older proposal of this partition is still on its way: try again with the next fetch.
    if (taken || this.pending !== pending) return;
    const errorCode = ErrorCode.OPERATION_NOT_ATTEMPTED;
    reportStep(this.log, { kind: "IsrProposalFailed", errorCode });
    this.#setIsr(this.isr, null);
  }

  /** The controller's answer to a proposal: committed, to be forgotten, or to be sent again [ISR-6]. */
  #answered(pending: PendingIsr, answer: IsrAnswer): void {
    if (this.deleted || this.offline) return;
    const isAwaited = this.pending === pending;
    if (answer.errorCode === ErrorCode.NONE) {
      if (this.#options.decisions.appliesIsr(isAwaited, answer, this)) this.#committed(answer);
      return;
    }
    if (!isAwaited) return;
    reportStep(this.log, { kind: "IsrProposalFailed", errorCode: answer.errorCode });
    switch (answer.errorCode) {
      case ErrorCode.OPERATION_NOT_ATTEMPTED:
      case ErrorCode.INELIGIBLE_REPLICA:
        this.#setIsr(this.isr, null);
        return;
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      case ErrorCode.UNKNOWN_TOPIC_ID:
      case ErrorCode.FENCED_LEADER_EPOCH:
      case ErrorCode.INVALID_UPDATE_VERSION:
      case ErrorCode.INVALID_REQUEST:
      case ErrorCode.NEW_LEADER_ELECTED:
        // Stays pending until a LeaderAndIsr says what is true.
        return;
      default:
        this.#submit(pending);
    }
  }

  #committed(answer: Pick<IsrAnswer, "isr" | "partitionEpoch">): void {
    this.partitionEpoch = answer.partitionEpoch;
    this.#setIsr(answer.isr, null);
    this.log.state({
      kind: "IsrCommitted",
      broker: this.#options.brokerId,
      topic: this.topic,
      partition: this.index,
      isr: this.isr,
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.partitionEpoch,
    });
    const { context, decisions } = this.#options;
    if (decisions.advancesAfterIsrChange()) this.advanceHighWatermark(context.now());
    this.waiters.run();
  }

  #setIsr(isr: readonly number[], pending: PendingIsr | null): void {
    this.waiters.touch();
    this.isr = isr;
    this.pending = pending;
    const maximal = this.maximalIsr;
    for (const replica of this.replicas) {
      replica.inIsr = isr.includes(replica.brokerId);
      replica.inMaximalIsr = maximal.includes(replica.brokerId);
    }
  }
}
