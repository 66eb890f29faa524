/**
 * One replica that a broker hosts: its role, its ISR if it leads, and its high watermark
 * [REP-1..57].
 *
 * A partition changes its own state and emits observations. `waiters` decides which requests that
 * wakes.
 */

import { NO_LEADER, RECOVERED } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { LeaderAndIsrPartitionState } from "../../../protocol/messages/control.ts";
import type { FetchPartitionResponse } from "../../../protocol/messages/data.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { TopicConfig } from "../config.ts";
import type { IsrProposal, IsrResponse } from "../contracts.ts";
import type { AppendOutcome } from "../log/append-outcome.ts";
import type { Appender } from "../log/appender.ts";
import type { Log } from "../log/log.ts";
import { reportLeaderEpoch, reportLogState } from "../log/log-steps.ts";
import {
  assertAccepted,
  assertAdvanced,
  assertEpochBegan,
  assertMayAppend,
  assertMayExpand,
  assertMayShrink,
  assertProgress,
  assertRole,
} from "./assertions.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { HighWatermarkQuestion } from "./high-watermark.ts";
import { newReplicaProgress, noteFetch, type ReplicaProgress } from "./isr.ts";
import { reportFollowers, reportStep, reportWrite } from "./replica-steps.ts";
import { followerFact, leaderFact } from "./role-observations.ts";
import { PartitionWaiters, type WaiterQueue } from "./waiters.ts";

/** A change of the ISR that was proposed and is not committed [ISR-7]. */
interface PendingIsr {
  readonly proposal: IsrProposal;
  /** The committed ISR plus a joining member. Leaving members are still included [REP-2]. */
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
  /** NO_LEADER until the first LeaderAndIsr. */
  leaderId: number = NO_LEADER;
  isLeader = false;
  /**
   * True while it leads on a broker that has not registered. Its coordinator can append, but nobody
   * can reach it, so the checks do not count it as a leader yet [BRK-1].
   */
  isUnregistered = false;
  leaderEpoch = -1;
  partitionEpoch = -1;
  controllerEpoch = -1;
  /** Includes adding and removing replicas. */
  assignment: readonly number[] = [];
  /** Committed ISR; empty on a follower. */
  isr: readonly number[] = [];
  pending: PendingIsr | null = null;
  /** Log end when this broker became leader of this epoch; -1 otherwise. */
  leaderEpochStartOffset = -1;
  /** How often this broker has gone from leader to follower. */
  timesDeposed = 0;
  /** Until then, a new leader rejects its followers' fetches. See `epoch-syncs.ts`. */
  servesFollowersFrom = 0;
  /** True while a slow disk keeps a new leader from serving clients. */
  isTakingOver = false;
  /** The other replicas of the assignment, as their leader sees them. */
  replicas: readonly ReplicaProgress[] = [];
  /** StopReplica deleted it, so this object must no longer be used. */
  deleted = false;
  /** Its log directory failed. Every request gets KAFKA_STORAGE_ERROR until the next restart. */
  offline = false;
  /** The metadata cache's `removals` count when the partition was last found there; -1 if never. */
  listedSince = -1;
  /** The last empty fetch response. Messages are immutable, so it can be shared. */
  emptyResponse: FetchPartitionResponse | null = null;
  /** The current time, for computing the high watermark. */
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

  /** Returns NONE or the fencing error for this leader epoch. -1 is not checked [REP-10]. */
  checkEpoch(currentLeaderEpoch: number): number {
    return this.#options.decisions.leaderEpochError(currentLeaderEpoch, this.leaderEpoch, this);
  }

  // --- roles --------------------------------------------------------------------------------------

  /** Keeps the log and the high watermark [REP-20, REP-21]. Returns false if the state is stale. */
  makeLeader(state: LeaderAndIsrPartitionState): boolean {
    if (!this.#accepts(state)) return false;
    const { context, brokerId, decisions } = this.#options;
    context.assert(state.leader === brokerId, "a broker becomes leader only if the state names it");
    const now = context.now();
    const missed = decisions.missedElection(state.leaderEpoch, this.leaderEpoch);
    const wasLeader = this.isLeader && !missed;
    const newEpoch = state.leaderEpoch !== this.leaderEpoch;
    const endBefore = this.log.logEndOffset;
    this.#adopt(state);
    this.isLeader = true;
    if (newEpoch) {
      const end = wasLeader ? this.log.logEndOffset : decisions.endOfNewLeader(this.log);
      if (end < this.log.logEndOffset) {
        this.log.truncateTo(end, "highWatermark", state.leaderEpoch);
      }
      this.leaderEpochStartOffset = this.log.logEndOffset;
      reportLeaderEpoch(this.log, state.leaderEpoch);
      this.log.epochs.assign(state.leaderEpoch, this.leaderEpochStartOffset);
    }
    this.#setReplicas(state.replicas.filter((id) => id !== brokerId));
    this.#setIsr(state.isr, null);
    if (newEpoch) {
      for (const replica of this.replicas) this.#resetReplica(replica, wasLeader, now);
      assertEpochBegan(this, endBefore, wasLeader);
    }
    assertRole(this);
    if (this.isUnregistered) this.#leadUnregistered();
    else this.#beginServing(wasLeader);
    return true;
  }

  /** No follower can reach it, so it commits its records only if it is the whole ISR. */
  #leadUnregistered(): void {
    const { context } = this.#options;
    reportStep(this.log, { kind: "LeadsUnregistered", isr: this.isr });
    if (this.isr.length === 1) this.#raiseHighWatermark(context.now());
  }

  /** Called when the broker has registered. */
  registered(): void {
    if (!this.isUnregistered) return;
    this.isUnregistered = false;
    if (this.isLeader) this.#beginServing(false);
  }

  #beginServing(wasLeader: boolean): void {
    const { context, brokerId } = this.#options;
    const { leaderEpochStartOffset: epochStartOffset } = this;
    const hasWritten = !wasLeader && epochStartOffset < this.log.logEndOffset;
    this.log.state({ ...leaderFact(this, brokerId), ...(hasWritten && { epochStartOffset }) });
    if (!wasLeader) reportLogState(this.log, "election");
    this.advanceHighWatermark(context.now());
  }

  /** Returns false if the state is stale [REP-25]. */
  makeFollower(state: LeaderAndIsrPartitionState): boolean {
    if (!this.#accepts(state)) return false;
    const { context, brokerId } = this.#options;
    context.assert(state.leader !== brokerId, "a broker does not follow itself");
    this.#adopt(state);
    if (this.isLeader) this.timesDeposed++;
    this.isLeader = false;
    this.isUnregistered = false;
    this.leaderEpochStartOffset = -1;
    this.#setReplicas([]);
    this.#setIsr([], null);
    assertRole(this);
    this.log.state(followerFact(this, this.#options.brokerId));
    return true;
  }

  /**
   * Applies another state of the current epoch, or returns false if the epoch or leader differs
   * [MET-5]. Even an already known state makes a leader forget its pending proposal (known
   * weakness) [MET-6].
   *
   * In KRaft, the result of a proposal reaches the leader twice: in the response, and later in the
   * metadata log. The second copy can fall into the next proposal:
   *
   * 1. Broker 1 proposes the ISR [1, 2], and the response confirms it.
   * 2. It proposes [1, 2, 3] and starts to wait for broker 3. The controller commits that, and its
   *    response is delayed.
   * 3. The metadata log delivers [1, 2]. Broker 1 applies it and stops waiting for broker 3.
   * 4. It commits offset 1 with broker 2 alone, and dies. Broker 3 is elected without the record.
   *
   * Ignoring a state with a known partition epoch would prevent the loss. No release does that, so
   * the model does it only with `feature.knownStateIsNoNews`. See story `59-proposal-forgotten`.
   */
  refresh(state: LeaderAndIsrPartitionState): boolean {
    if (state.leaderEpoch !== this.leaderEpoch || state.leader !== this.leaderId) return false;
    if (state.partitionEpoch < this.partitionEpoch) return true;
    const isNewer = state.partitionEpoch > this.partitionEpoch;
    const isNews = this.#options.decisions.isNews(isNewer, this.pending !== null);
    this.#adopt(state);
    if (!this.isLeader) return true;
    // The response to a proposal does not include the assignment.
    this.#setReplicas(state.replicas.filter((id) => id !== this.#options.brokerId));
    if (this.isUnregistered) {
      this.#setIsr(state.isr, null);
      this.#leadUnregistered();
    } else if (isNews) this.#committed(state);
    // A write that the new ISR has completed can start another, which may fail the log directory.
    if (!this.offline) assertRole(this);
    return true;
  }

  /** Stops leading or following because the log directory failed [REP-10]. */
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
    context.assert(state.leaderEpoch >= this.leaderEpoch, "the leader epoch never decreases");
    context.assert(
      state.partitionEpoch >= this.partitionEpoch,
      "the partition epoch never decreases",
    );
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

  /**
   * Resets the leader's view of a follower for a new leader epoch [REP-20].
   *
   * A new leader forgets its followers' log ends, because they may have truncated under another
   * leader. A broker that was the leader already keeps them. In KRaft that can be wrong, because a
   * broker applies all the metadata that it has missed at once:
   *
   * 1. Broker 2 leads in epoch 1. Broker 3 has copied offset 1, and broker 1 has not.
   * 2. Broker 2 is paused. Broker 1 leads in epoch 2, so broker 3 truncates offset 1.
   * 3. Broker 1 shuts down, and broker 2 is elected in epoch 3 with the ISR [2, 3].
   * 4. Broker 2 resumes and sees only that it still leads. It counts broker 3's former copy, and
   *    acknowledges offset 1.
   *
   * Treating a jump of more than one epoch as a new leadership would prevent that. No release does,
   * so `wasLeader` is true here unless `feature.missedElectionsCount` is set. See story
   * `57-missed-deposition`.
   */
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

  /** Appends a batch if the ISR is large enough [REP-32]. Throws DiskError. */
  append(batch: RecordBatch, acks: number, appender: Appender): AppendOutcome | number {
    const { decisions } = this.#options;
    if (!decisions.takesWrites(this.isLeader)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (!decisions.hasEnoughReplicas(this, acks)) {
      if (decisions.remembersRefused()) {
        this.log.producers.update({ ...batch, baseOffset: this.log.logEndOffset });
      }
      return ErrorCode.NOT_ENOUGH_REPLICAS;
    }
    assertMayAppend(this, acks);
    if (!this.isUnregistered) reportWrite(this.log, acks);
    const outcome = this.log.appendAsLeader(batch, this.leaderEpoch, appender);
    if (outcome.written) this.waiters.recordsAppended();
    else if (outcome.errorCode !== ErrorCode.NONE)
      reportStep(this.log, { kind: "BatchRejected", batch });
    return outcome;
  }

  /**
   * Records a follower's fetch, then tries to expand the ISR and advance the high watermark
   * [REP-68].
   */
  followerFetched(
    replica: ReplicaProgress,
    fetchOffset: number,
    logStartOffset: number,
    now: number,
  ): void {
    this.#options.context.assert(this.isLeader, "only a leader tracks follower progress");
    const before = replica.logEndOffset;
    if (replica.logStartOffset !== logStartOffset && this.waiters.deletions.length > 0) {
      this.waiters.logStartMoved();
    }
    const heardAt = Math.max(replica.lastCaughtUpTime, replica.lastFetchTime);
    noteFetch(replica, fetchOffset, logStartOffset, this.log.logEndOffset, now);
    assertProgress(this, replica, heardAt, now);
    if (!replica.inMaximalIsr && this.pending === null) this.#maybeExpand(replica);
    // A stale request arrived late. The next one in the follower's session must correct it.
    if (fetchOffset < before) this.waiters.touch();
    if (before === fetchOffset || this.advanceHighWatermark(now)) return;
    if (this.#options.decisions.checksWritesOnFetch()) this.waiters.followerAdvanced();
  }

  // --- high watermark -----------------------------------------------------------------------------

  isEligible({ brokerId, brokerEpoch, logEndOffset }: Readonly<ReplicaProgress>): boolean {
    const { decisions, metadata } = this.#options;
    return decisions.isEligible(metadata.mayJoin(brokerId, brokerEpoch, logEndOffset >= 0));
  }

  /**
   * Tries to advance the high watermark of a leader [REP-40, REP-41]; true if it moved.
   *
   * Since Kafka 3.7, it does not move while the ISR is below `min.insync.replicas`. Rejecting
   * writes with acks=all is not enough, because other records still arrive. With a minimum of 2:
   *
   * 1. Broker 1 leads with the ISR [1, 2] and high watermark 10. Broker 2 drops out.
   * 2. Broker 1 appends offset 10 with acks=1. It is the whole ISR, so `candidate` would be 11, and
   *    consumers would read the record.
   * 3. Broker 1 loses power before it has flushed, and the record is gone.
   *
   * `mayAdvance` prevents a record from being committed with fewer copies than the minimum. It also
   * means that broker 2 still has every committed record after step 1, which is why the controller
   * may elect it (see `eligibleFor` in partition-change.ts). The scenario `min-isr-before-3-7` runs
   * without the rule.
   */
  advanceHighWatermark(now: number): boolean {
    // A produce request may wait for a flush while the replica is deleted.
    if (!this.isLeader || this.deleted || this.isUnregistered) return false;
    return this.#raiseHighWatermark(now);
  }

  #raiseHighWatermark(now: number): boolean {
    const { decisions } = this.#options;
    if (!decisions.mayAdvance(this.isr.length, this.minIsr)) return false;
    const { log } = this;
    this.now = now;
    const candidate = decisions.highWatermarkCandidate(this);
    const before = log.highWatermark;
    if (!decisions.movesHighWatermark(candidate, before)) return false;
    if (!log.setHighWatermark(candidate, true, this.leaderEpoch)) return false;
    assertAdvanced(this, before);
    this.waiters.highWatermarkMoved();
    return true;
  }

  // --- ISR ----------------------------------------------------------------------------------------

  /**
   * Proposes to remove lagging members [REP-52]. The leader never removes itself, even if its
   * session expired [REP-56].
   *
   * Until the controller has committed the smaller ISR, the leader keeps waiting for the members
   * that it wants to remove. From the leader's side, a follower that lags looks the same as a
   * follower that has moved on to a new leader:
   *
   * 1. Broker 1 leads with the ISR [1, 2, 3] and is cut off from broker 3 and the controller. It
   *    appends offset 10, and only broker 2 copies it.
   * 2. It proposes [1, 2], but the request does not arrive.
   * 3. The controller takes broker 1 for dead and elects broker 3, whose log ends at 10.
   *
   * Had broker 1 stopped waiting in step 2, it would have acknowledged offset 10. Keeping the old
   * ISR as the maximal one prevents a deposed leader from committing anything that its successor
   * lacks. See story `11-zombie-leader` and the variant `shrink-before-commit`.
   */
  maybeShrink(now: number): void {
    if (!this.isLeader || this.pending !== null || this.isUnregistered) return;
    const { brokerId, decisions } = this.#options;
    const others = this.isr.filter((id) => id !== brokerId);
    const leaving = decisions.membersToRemove(others, this, now);
    reportFollowers(this, "lag check", leaving, now);
    if (leaving.length === 0) return;
    assertMayShrink(this, leaving);
    const remaining = this.isr.filter((id) => !leaving.includes(id));
    this.#propose(remaining, decisions.maximalIsrWhileShrinking(this.isr, remaining));
  }

  #maybeExpand(replica: ReplicaProgress): void {
    const { decisions } = this.#options;
    if (!decisions.mayJoin(replica, this.log.highWatermark, this.leaderEpochStartOffset, this))
      return;
    if (!this.isEligible(replica)) return;
    assertMayExpand(this, replica);
    const expanded = [...this.isr, replica.brokerId];
    this.#propose(expanded, expanded);
  }

  /**
   * Until the response arrives, the local and committed ISR may differ by this proposal only
   * [REP-57].
   */
  #propose(newIsr: readonly number[], maximalIsr: readonly number[]): void {
    const { context, metadata, brokerEpoch, brokerId } = this.#options;
    context.assert(
      this.isLeader && newIsr.includes(brokerId),
      "a leader is in the ISR that it proposes",
    );
    context.assert(this.pending === null, "a leader has at most one pending ISR proposal");
    context.assert(
      newIsr.length !== this.isr.length && new Set(newIsr).size === newIsr.length,
      "a proposed ISR adds or removes members, and names each once",
    );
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
    assertRole(this);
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
    const taken = isrChanger.submit(pending.proposal, (response) =>
      this.#onResponse(pending, response),
    );
    // An older proposal for this partition is still in flight. Retry on the next fetch.
    if (taken || this.pending !== pending) return;
    const errorCode = ErrorCode.OPERATION_NOT_ATTEMPTED;
    reportStep(this.log, { kind: "IsrProposalFailed", errorCode });
    this.#setIsr(this.isr, null);
  }

  /**
   * Handles the controller's response by applying, dropping or resending the proposal [ISR-6].
   *
   * Only two errors make the leader go back to its committed ISR. Most others do not prove that the
   * proposal had no effect:
   *
   * 1. Broker 1 proposes to grow the ISR from [1, 2] to [1, 2, 3], at partition epoch 4.
   * 2. The KRaft controller commits that as partition epoch 5, and the response is lost.
   * 3. Broker 1 retries. Epoch 4 is stale by now, so it gets INVALID_UPDATE_VERSION.
   *
   * If it dropped the proposal, it would commit records without broker 3, which the controller may
   * elect. Staying pending until the real state arrives prevents that, at the price of no further
   * ISR change in the meantime. A response to a proposal that is no longer pending is ignored, so
   * that it cannot overwrite a newer state (variant `isr-answer-of-old-epoch-applied`).
   */
  #onResponse(pending: PendingIsr, response: IsrResponse): void {
    if (this.deleted || this.offline) return;
    const isAwaited = this.pending === pending;
    if (response.errorCode === ErrorCode.NONE) {
      assertAccepted(this, pending.proposal, response.isr);
      if (this.#options.decisions.appliesIsr(isAwaited, response, this)) this.#committed(response);
      return;
    }
    if (!isAwaited) return;
    reportStep(this.log, { kind: "IsrProposalFailed", errorCode: response.errorCode });
    switch (response.errorCode) {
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
        // Stays pending until a LeaderAndIsr brings the real state.
        return;
      default:
        this.#submit(pending);
    }
  }

  #committed(response: Pick<IsrResponse, "isr" | "partitionEpoch">): void {
    const { context, decisions } = this.#options;
    context.assert(this.isLeader, "only a leader applies a committed ISR");
    context.assert(
      response.partitionEpoch >= this.partitionEpoch,
      "a committed ISR is not older than the known one",
    );
    this.partitionEpoch = response.partitionEpoch;
    this.#setIsr(response.isr, null);
    this.log.state({
      kind: "IsrCommitted",
      broker: this.#options.brokerId,
      topic: this.topic,
      partition: this.index,
      isr: this.isr,
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.partitionEpoch,
    });
    if (decisions.advancesAfterIsrChange()) this.advanceHighWatermark(context.now());
    if (this.isLeader) reportFollowers(this, "ISR change", [], context.now());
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
