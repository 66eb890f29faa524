/**
 * A consumer's membership in a classic group, driven by `poll` [GRP-80..86]: joining, callbacks, commits and
 * initial positions [CON-1]. Heartbeats run independently.
 */

import { ErrorCode, isRetriable } from "../../../../protocol/errors.ts";
import { type Flow, MILLISECOND, type Micros } from "../../../../sim/index.ts";
import type { KafkaClientError, RebalanceListener, TopicPartition } from "../../api.ts";
import { brokerError } from "../../errors.ts";
import { backOff } from "../../network/backoff.ts";
import { observe } from "../../observe.ts";
import type { PartitionCountsReviewed } from "../../steps.ts";
import { Committer, type CommitterParts } from "./committer.ts";
import { CoordinatorLink } from "./coordinator-link.ts";
import { Heartbeats } from "./heartbeats.ts";
import { JoinAttempt } from "./join.ts";
import { commitOnClose, LastCommit } from "./last-commit.ts";
import { type Generation, MemberState, NO_MEMBERSHIP } from "./member-state.ts";
import { Ownership, without } from "./ownership.ts";
import { type GroupClientParts, Starts } from "./starts.ts";
import { isCooperative, type StrategyName, strategiesOf } from "./strategies.ts";
import { Topics, type WantedTopics } from "./topics.ts";

export class GroupClient {
  readonly #parts: GroupClientParts;
  readonly #link: CoordinatorLink;
  readonly #state = new MemberState();
  readonly #heartbeats: Heartbeats;
  readonly #starts: Starts;
  readonly #topics: Topics;
  readonly #strategies: readonly StrategyName[];
  readonly #cooperative: boolean;
  readonly committer: Committer;
  readonly #ownership: Ownership;
  #attempt: JoinAttempt | null = null;
  #lastCommit: LastCommit | null = null;
  #retryAt: Micros = 0;
  #joined: Generation = NO_MEMBERSHIP;
  /** The partition counts that this member used as leader. A change triggers a rebalance [GRP-85]. */
  #assignedBy: ReadonlyMap<string, number> | null = null;
  /** True if the metadata or the assignment has changed since the counts were last reported. */
  #hasNewCounts = false;
  #previous: { partitions: readonly TopicPartition[]; generation: number } = {
    partitions: [],
    generation: -1,
  };

  constructor(parts: GroupClientParts) {
    const { network, updater, config, subscription, clientId } = parts;
    const { context } = network;
    this.#parts = parts;
    this.#strategies = strategiesOf(config["partition.assignment.strategy"]);
    this.#cooperative = isCooperative(this.#strategies);
    this.#link = new CoordinatorLink(network, updater, config, parts.decisions);
    this.#heartbeats = new Heartbeats(context, this.#link, this.#state, parts);
    this.#topics = new Topics(updater);
    this.#ownership = new Ownership(parts, this.#state);
    const commits: CommitterParts = {
      context,
      clientId,
      link: this.#link,
      state: this.#state,
      config,
      subscription,
      subscribed: () => this.#topics.subscribed,
      decisions: parts.decisions,
    };
    this.committer = new Committer(commits);
    this.#starts = new Starts(parts, this.#link, this.committer);
  }

  /** True if records are withheld because their partitions are about to be revoked [GRP-80]. */
  get withholds(): boolean {
    return this.#lastCommit !== null && !this.#cooperative;
  }

  /**
   * True while Java's `ConsumerCoordinator.poll` would spend each poll's whole timeout in search of a
   * coordinator. The consumer then skips `updateFetchPositions`, and fetches only as a poll ends.
   */
  get blocksPoll(): boolean {
    if (!this.#link.isMissing || !this.#topics.subscribed) return false;
    return this.#parts.subscription.partitions.length > 0;
  }

  get generation(): number {
    return this.#state.generation.id;
  }

  /**
   * The last completed generation, even if it has since been lost. A stale value causes fencing
   * [TXN-62].
   */
  get joined(): Generation {
    return this.#joined;
  }

  subscribe(topics: WantedTopics, listener: RebalanceListener): void {
    if ("regex" in topics) throw new Error("a regex needs group.protocol=consumer");
    this.#topics.subscribe(topics);
    this.#ownership.listener = listener;
  }

  /** With manual assignment, the group only stores offsets. */
  assignedByHand(): void {
    if (this.#topics.subscribed) throw new Error("assign after subscribe");
    this.committer.restart();
  }

  // --- poll -----------------------------------------------------------------------------------------

  /** Does all work that is due and returns the time of the next poll. */
  *poll(): Flow<Micros> {
    this.#heartbeats.polled();
    if (this.#link.fatal !== null) throw this.#link.fatal;
    const { fatalError } = this.#heartbeats;
    this.#heartbeats.fatalError = ErrorCode.NONE;
    if (fatalError !== ErrorCode.NONE) throw this.#error(fatalError);
    if (this.#topics.subscribed) {
      this.#seekCoordinator();
      yield* this.#join();
    }
    this.committer.commitIfDue();
    const positionsAt = this.#starts.look();
    const now = this.#parts.network.context.now();
    const times = [this.#retryAt, this.#lastCommit?.retryAt ?? 0, positionsAt];
    return Math.min(this.committer.dueAt, ...times.filter((at) => at > now));
  }

  /**
   * Java checks the coordinator's connection in every poll. The model leaves that to the next heartbeat,
   * unless a position is about to move to a new leader, which depends on the result.
   */
  #seekCoordinator(): void {
    if (this.#parts.subscription.hasNewLeader) this.#link.checkConnection();
    if (this.blocksPoll) this.#link.ready();
  }

  #error(errorCode: number): KafkaClientError {
    const { network, clientId: consumer, config } = this.#parts;
    if (errorCode === ErrorCode.FENCED_INSTANCE_ID) {
      const who = { group: config["group.id"], groupInstanceId: config["group.instance.id"] };
      const memberId = this.#state.formerId;
      observe(network.context, { kind: "InstanceFenced", consumer, ...who, memberId });
    }
    return brokerError(errorCode, `group ${this.#parts.config["group.id"]}`, true);
  }

  *#join(): Flow<void> {
    const { context } = this.#parts.network;
    if (!this.#topics.known) return;
    if (this.#topics.changed || this.#countsChanged()) this.#state.rejoinNeeded = true;
    if (this.#hasNewCounts) this.#reportCounts();
    while (this.#state.rejoinNeeded || this.#attempt !== null) {
      if (context.now() < this.#retryAt || !this.#link.ready()) return;
      if (this.#attempt === null) {
        if (!this.#topics.fresh) return;
        if (!this.#state.prepared && !(yield* this.#prepare())) return;
        this.#state.prepared = true;
        // The connection may have been lost during a slow callback.
        if (!this.#link.ready()) return;
        this.#attempt = this.#begin();
      }
      const { errorCode } = this.#attempt;
      if (errorCode === null) return;
      const attempt = this.#attempt;
      this.#attempt = null;
      if (errorCode !== ErrorCode.NONE) this.#failed(errorCode);
      else if (this.#state.phase === "stable") yield* this.#complete(attempt);
      // A heartbeat ended the generation before the join completed.
      else this.#state.reset(true);
    }
  }

  #begin(): JoinAttempt {
    const { config, updater } = this.#parts;
    const parts = {
      context: this.#parts.network.context,
      link: this.#link,
      state: this.#state,
      updater,
      config,
      strategies: this.#strategies,
      decisions: this.#parts.decisions,
      joined: () => this.#heartbeats.start(),
      settled: () => this.#parts.wake(),
    };
    const { owned } = this.#ownership;
    const topics = this.#topics.take();
    const attempt = new JoinAttempt(parts, { topics, owned, previous: this.#previous });
    attempt.send();
    return attempt;
  }

  /** Retries a failed join unless the error is fatal [GRP-86]. */
  #failed(errorCode: number): void {
    const { joinsAgain, revokesAgain } = this.#parts.decisions;
    this.#state.rejoinNeeded = joinsAgain() || errorCode === ErrorCode.MEMBER_ID_REQUIRED;
    if (!revokesAgain()) this.#state.prepared = true;
    switch (errorCode) {
      case ErrorCode.UNKNOWN_MEMBER_ID:
      case ErrorCode.ILLEGAL_GENERATION:
      case ErrorCode.REBALANCE_IN_PROGRESS:
      case ErrorCode.MEMBER_ID_REQUIRED:
        return;
      default: {
        if (!isRetriable(errorCode)) throw this.#error(errorCode);
        const { network, config } = this.#parts;
        this.#retryAt = backOff(
          network.context,
          "coordinator",
          config["retry.backoff.ms"] * MILLISECOND,
        );
      }
    }
  }

  /** Until a join is completed, the counts are still those of the previous assignment. */
  get #isSettled(): boolean {
    return this.#state.phase === "stable" && this.#attempt === null;
  }

  /** Only the leader checks this, and only for the topics that it assigned. */
  #countsChanged(): boolean {
    if (this.#assignedBy === null || !this.#isSettled) return false;
    if (!this.#parts.decisions.noticesAddedPartitions()) return false;
    const { metadata } = this.#parts.updater;
    for (const [topic, count] of this.#assignedBy) {
      if ((metadata.topic(topic)?.partitions.length ?? 0) !== count) return true;
    }
    return false;
  }

  #reportCounts(): void {
    if (this.#assignedBy === null || !this.#isSettled) return;
    this.#hasNewCounts = false;
    const { network, updater, clientId: consumer } = this.#parts;
    network.context.observeStep<PartitionCountsReviewed>({
      kind: "PartitionCountsReviewed",
      consumer,
      topics: [...this.#assignedBy].map(([topic, assigned]) => {
        return { topic, assigned, known: updater.metadata.topic(topic)?.partitions.length ?? 0 };
      }),
      rejoins: this.#state.rejoinNeeded,
    });
  }

  // --- revoking and assigning --------------------------------------------------------------------

  /**
   * Runs the last commit and the callbacks before JoinGroup [GRP-80, GRP-81]. Returns false until
   * done.
   */
  *#prepare(): Flow<boolean> {
    if (this.committer.automatic) {
      this.#lastCommit ??= new LastCommit(this.#parts, this.committer);
      if (!this.#lastCommit.isOver(true)) return false;
    }
    this.#lastCommit = null;
    const { owned } = this.#ownership;
    const { id, memberId } = this.#state.generation;
    if (id < 0 || memberId === "") {
      if (owned.length > 0) yield* this.#ownership.giveUp(owned, true);
      return true;
    }
    if (!this.#parts.decisions.revokesBeforeJoining()) return true;
    const leaving = owned.filter(
      ({ topic }) => !this.#cooperative || !this.#topics.includes(topic),
    );
    if (leaving.length > 0 || !this.#cooperative) yield* this.#ownership.giveUp(leaving, false);
    return true;
  }

  *#complete(attempt: JoinAttempt): Flow<void> {
    this.#state.prepared = false;
    this.#joined = this.#state.generation;
    this.#assignedBy = attempt.assignedBy;
    this.#hasNewCounts = true;
    const assigned = attempt.partitions;
    if (assigned.some(({ topic }) => !this.#topics.includes(topic))) {
      // The subscription has changed since it joined [GRP-85].
      this.#state.rejoinNeeded = true;
      return;
    }
    const revoked = without(this.#ownership.owned, assigned);
    if (revoked.length > 0) {
      yield* this.#ownership.giveUp(revoked, false);
      this.#state.rejoinNeeded = true;
    }
    this.#previous = { partitions: assigned, generation: this.#state.generation.id };
    this.committer.restart();
    yield* this.#ownership.take(assigned);
  }

  // --- outside poll ------------------------------------------------------------------------------

  networkChanged(): void {
    this.#link.changed();
  }

  metadataUpdated(): void {
    this.#hasNewCounts = true;
    this.#attempt?.metadataUpdated();
    if (this.#topics.metadataUpdated()) this.#parts.wake();
  }

  /** Commits, revokes and leaves the group, all within one timeout [CON-6]. */
  *leave(): Flow<void> {
    const { context } = this.#parts.network;
    const deadline = yield* commitOnClose(this.#parts, this.committer);
    let isNotified = false;
    if (this.#topics.subscribed) {
      const { owned } = this.#ownership;
      const { generation, phase } = this.#state;
      const lost = generation.id < 0 || phase !== "stable";
      if (owned.length > 0) yield* this.#ownership.giveUp(owned, lost);
      isNotified = this.#heartbeats.leave(() => {
        isNotified = false;
        this.#link.changed();
      });
    }
    // At the broker, LeaveGroup queues behind any JoinGroup in flight, so this waits for both.
    while ((isNotified || this.committer.pending > 0) && context.now() < deadline) {
      yield* this.#link.pause(deadline - context.now());
    }
  }

  close(): void {
    this.#heartbeats.close();
    this.#link.close();
  }
}
