/** Replicates the metadata log from the quorum leader to voters and brokers: both sides of Fetch. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { MetadataBatch, MetadataSnapshot } from "../../protocol/metadata-records.ts";
import type {
  FetchMetadataRequest,
  FetchMetadataResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from "../../protocol/quorum-messages.ts";
import type { QuorumLeaderHeard } from "../duty-steps.ts";
import {
  assertAppended,
  assertMayAppend,
  assertMayCommit,
  assertMayCount,
  assertSnapshotLoaded,
  assertTruncated,
} from "./assertions.ts";
import type { Elections } from "./elections.ts";
import { metadataFetchWaitMs } from "./fetch-wait.ts";
import type { LeaderState } from "./leader-state.ts";
import { ParkedFetches } from "./parked-fetches.ts";
import type { Peers, ResponseOutcome } from "./peers.ts";
import { cutAt, divergence, needsSnapshot } from "./positions.ts";
import type { QuorumState, Role } from "./quorum-state.ts";
import type { MetadataBatchWritten, MetadataCommitLearned, VotersMissing } from "./steps.ts";

type Respond = (response: FetchMetadataResponse) => void;
type Follower = Extract<Role, { readonly name: "follower" }>;

export class Replication {
  readonly #quorum: QuorumState;
  readonly #peers: Peers;
  readonly #elections: Elections;
  readonly #parked: ParkedFetches;
  /** Flushes the log, blocking the node until it is durable. */
  readonly #flush: (done: () => void) => void;
  /** -1 on a new leader and before the first fetch response. */
  highWatermark = -1;
  /** The highest high watermark that this process has seen. It never truncates below it [KRA-21]. */
  #known = 0;

  constructor(
    quorum: QuorumState,
    peers: Peers,
    elections: Elections,
    flush: (done: () => void) => void,
  ) {
    this.#quorum = quorum;
    this.#peers = peers;
    this.#elections = elections;
    this.#flush = flush;
    this.#parked = new ParkedFetches(quorum.options.context);
  }

  // --- leader -----------------------------------------------------------------------------------------

  /** A new leader starts without a high watermark [KRA-14]. */
  lead(state: LeaderState): void {
    this.highWatermark = -1;
    const { offset } = this.#quorum.log.voters;
    if (offset >= this.#known) state.openVoters = offset;
  }

  /** Fails parked fetches. Not called when the leader steps down because of a Vote request [KRA-11]. */
  onLeadershipLost(): void {
    this.#parked.release((_request, respond) =>
      respond(this.#reject(ErrorCode.NOT_LEADER_OR_FOLLOWER)),
    );
  }

  /** Appends the leader's queue and serves it to followers before flushing [KRA-3]. */
  append(state: LeaderState, batches: readonly MetadataBatch[], done: () => void): void {
    const { log, options, epoch } = this.#quorum;
    const { offset: votersBefore } = log.voters;
    assertMayAppend(this.#quorum, state, batches);
    for (const batch of batches) this.#appendBatch(batch);
    this.#quorum.observe({ kind: "MetadataAppended", controller: options.id, batches, epoch });
    if (log.voters.offset > votersBefore) {
      state.setVoters(log.voters.latest, log.endOffset);
      options.context.assert(
        batches.some(({ records }) => records.some(({ type }) => type === "Voters")),
        "only a Voters record starts a change of voters",
      );
      state.openVoters = log.voters.offset;
    }
    if (options.decisions.countsItself(state.ends.has(options.id))) {
      state.ends.set(options.id, log.endOffset);
    }
    this.#advance(state);
    this.#parked.release((request, respond) => this.fetched(request, respond));
    this.#flush(done);
  }

  #appendBatch(batch: MetadataBatch): void {
    const { log, options } = this.#quorum;
    const { context } = options;
    context.observeStep<MetadataBatchWritten>({
      kind: "MetadataBatchWritten",
      name: context.name,
      batch,
      prefixHashBefore: log.prefixHash,
    });
    log.append(batch);
    assertAppended(this.#quorum, batch);
  }

  #advance(state: LeaderState): void {
    const { log, options, epoch } = this.#quorum;
    const from = options.decisions.commitsBehind(state.epochStart);
    const ofMajority = state.highWatermark(this.highWatermark, from);
    const candidate = options.decisions.nextHighWatermark(
      ofMajority,
      state,
      this.highWatermark,
      log.endOffset,
    );
    if (candidate === null) return;
    assertMayCommit(this.#quorum, state, this.highWatermark, candidate);
    this.highWatermark = candidate;
    if (this.#tellsCommitted) {
      this.#parked.release((request, respond) => this.fetched(request, respond));
    }
    const batches = log.read(this.#known, candidate);
    if (batches.length === 0) return;
    this.#known = candidate;
    const { id: controller } = options;
    const highWatermark = candidate;
    this.#quorum.observe({ kind: "MetadataCommitted", controller, epoch, highWatermark, batches });
    if (state.openVoters < 0 || state.openVoters >= highWatermark) return;
    state.openVoters = -1;
    this.#quorum.observe({ kind: "QuorumVotersChanged", controller, voters: log.voters.ids });
  }

  get #tellsCommitted(): boolean {
    return this.#quorum.options.decisions.tellsCommitted();
  }

  #reject(errorCode: number): FetchMetadataResponse {
    const response = this.#quorum.responseWith(errorCode);
    return { ...response, highWatermark: -1, divergingEpoch: null, records: [] };
  }

  #rejectionOf({ currentLeaderEpoch }: { readonly currentLeaderEpoch: number }): number {
    const { role, epoch } = this.#quorum;
    if (currentLeaderEpoch < epoch) return ErrorCode.FENCED_LEADER_EPOCH;
    if (currentLeaderEpoch > epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
    return role.name === "leader" ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** A voter's fetch offset means that all earlier records are durable on that voter [KRA-18]. */
  fetched(request: FetchMetadataRequest, respond: Respond): void {
    const { role, log, options } = this.#quorum;
    const { fetchOffset, lastFetchedEpoch, replicaId } = request;
    const rejection = this.#rejectionOf(request);
    if (rejection !== ErrorCode.NONE || role.name !== "leader") {
      respond(this.#reject(rejection));
      return;
    }
    const { latest } = log.snapshots;
    if (latest !== null && needsSnapshot(fetchOffset, lastFetchedEpoch, log)) {
      const { epoch, endOffset } = latest;
      respond({ ...this.#reject(ErrorCode.NONE), snapshotId: { epoch, endOffset } });
      return;
    }
    const divergingEpoch = divergence(fetchOffset, lastFetchedEpoch, log);
    if (divergingEpoch !== null) {
      const result = this.#quorum.responseWith(ErrorCode.NONE);
      respond({ ...result, highWatermark: this.highWatermark, divergingEpoch, records: [] });
      return;
    }
    const { state } = role;
    const { replicaDirectoryId = "" } = request;
    if (replicaId >= 0) state.fetchedBy(replicaId, fetchOffset, log.endOffset, this.#quorum.now);
    if (replicaId !== options.id && log.voters.has(replicaId, replicaDirectoryId)) {
      this.#quorum.reportAccepted("Fetch", request.currentLeaderEpoch);
      assertMayCount(this.#quorum, request.currentLeaderEpoch, fetchOffset);
      state.ends.set(replicaId, fetchOffset);
      state.recordFetch(replicaId, this.#quorum.now);
      this.#advance(state);
    } else if (replicaDirectoryId !== "") {
      const { now } = this.#quorum;
      state.observed(replicaId, replicaDirectoryId, fetchOffset, log.endOffset, now);
    }
    const records = log.read(fetchOffset, options.decisions.endOfFetch(fetchOffset, log.endOffset));
    const result = this.#quorum.responseWith(ErrorCode.NONE);
    const { highWatermark } = this;
    const response = { ...result, highWatermark, divergingEpoch: null, records };
    const isNews = this.#tellsCommitted && highWatermark > request.highWatermark;
    if (records.length > 0 || request.maxWaitMs === 0 || isNews) respond(response);
    else this.#parked.park(request, response, respond);
  }

  /** FetchSnapshot counts toward check-quorum, like Fetch [KRA-16]. */
  onFetchSnapshot(request: FetchSnapshotRequest): FetchSnapshotResponse {
    const { role, log, now } = this.#quorum;
    const rejection = this.#rejectionOf(request);
    if (rejection !== ErrorCode.NONE || role.name !== "leader") {
      return { ...this.#quorum.responseWith(rejection), snapshot: null };
    }
    const { endOffset, epoch } = request.snapshotId;
    const snapshot = log.snapshots.find(endOffset, epoch);
    const { replicaId, replicaDirectoryId = "" } = request;
    const isVoter = log.voters.has(replicaId, replicaDirectoryId);
    if (snapshot !== null && isVoter) role.state.recordFetch(replicaId, now);
    const errorCode = snapshot === null ? ErrorCode.SNAPSHOT_NOT_FOUND : ErrorCode.NONE;
    return { ...this.#quorum.responseWith(errorCode), snapshot };
  }

  // --- follower ---------------------------------------------------------------------------------------

  /** A voter fetches from its leader and starts an election when the fetch timeout expires. */
  followAsVoter(role: Follower, now: number): number {
    const left = role.fetch.remaining(now);
    if (left === 0) {
      this.#quorum.standForElection();
      return 0;
    }
    const free = this.#peers.freeIn(role.leader, now);
    // Only one fetch is in flight, even if the last one went to another voter [KRA-22].
    if (this.#peers.waits) return left;
    if (free === 0) this.#fetch(role.leader);
    else if (this.#peers.hasFailed(role.leader, now))
      return Math.min(left, this.fetchFromAnyVoter(now));
    return free === 0 ? left : Math.min(left, free);
  }

  /** An observer tries any voter when the leader is unknown or unreachable [KRA-22]. */
  followAsObserver(role: Role, now: number): number {
    if (this.#peers.waits) return Number.POSITIVE_INFINITY;
    const looksAround = this.#quorum.options.decisions.observerTriesOtherVoters();
    if (
      role.name === "follower" &&
      !role.lacksAddress &&
      !(looksAround && role.fetch.isExpired(now))
    ) {
      if (this.#peers.freeIn(role.leader, now) === 0) {
        this.#fetch(role.leader);
        return Number.POSITIVE_INFINITY;
      }
    }
    return this.fetchFromAnyVoter(now);
  }

  /**
   * Fetches from a random voter to discover the leader. Returns the milliseconds until it can
   * retry.
   */
  fetchFromAnyVoter(now: number): number {
    if (this.#peers.waits) return Number.POSITIVE_INFINITY;
    const { options } = this.#quorum;
    const others = options.voters.map(({ id }) => id).filter((id) => id !== options.id);
    const free = others.filter((id) => this.#peers.freeIn(id, now) === 0);
    if (others.length === 0) return Number.POSITIVE_INFINITY;
    if (free.length === 0) return Math.min(...others.map((id) => this.#peers.freeIn(id, now)));
    this.#fetch(options.context.random.pick(free));
    return Number.POSITIVE_INFINITY;
  }

  #fetch(voter: number): void {
    const { epoch, log, self, role, options } = this.#quorum;
    options.context.assert(!this.#peers.waits, "a node has one metadata fetch in flight at a time");
    if (role.name === "follower" && role.snapshot !== null && role.leader === voter) {
      const request = { ...self, currentLeaderEpoch: epoch, snapshotId: role.snapshot };
      this.#peers.ask(voter, "FetchSnapshot", request, (response) => this.#loaded(response));
      return;
    }
    const request: FetchMetadataRequest = {
      ...self,
      currentLeaderEpoch: epoch,
      fetchOffset: log.endOffset,
      lastFetchedEpoch: log.lastEpoch,
      highWatermark: this.highWatermark,
      maxWaitMs: metadataFetchWaitMs(this.#quorum.options.config),
    };
    this.#peers.ask(voter, "FetchMetadata", request, (response) => this.#onResponse(response));
  }

  #onResponse(response: FetchMetadataResponse): ResponseOutcome {
    const known = this.#elections.takeIn(response);
    const { role } = this.#quorum;
    if (role.name === "follower" && role.lacksAddress && response.leaderId === role.leader) {
      if (response.errorCode === ErrorCode.NONE) return this.#exitWithoutVoters();
      role.lacksAddress = false;
    }
    if (known !== null) return known;
    if (role.name !== "follower" || response.errorCode !== ErrorCode.NONE) return "nothing new";
    const { options, isVoter } = this.#quorum;
    const heard = { controller: options.id, isVoter, fetchTimeoutMs: this.#fetchTimeout };
    options.context.observeStep<QuorumLeaderHeard>({ kind: "QuorumLeaderHeard", ...heard });
    role.fetch.reset(this.#quorum.now, options.decisions.silenceLimitMs(this.#fetchTimeout));
    role.hasFetched = true;
    if (response.snapshotId !== undefined) role.snapshot = response.snapshotId;
    else if (response.divergingEpoch !== null) this.#cut(response.divergingEpoch);
    else if (response.records.length === 0) this.#follow(response.highWatermark);
    else this.#write(response);
    return "served";
  }

  /**
   * The known bug `voters-forgotten`. Kafka takes the leader's address only from an error or from a new
   * epoch, and throws if the leader itself responds with records.
   */
  #exitWithoutVoters(): ResponseOutcome {
    this.#quorum.options.context.observeStep<VotersMissing>({ kind: "VotersMissing" });
    this.#quorum.halt("it knows the quorum's leader, but its metadata log has no such voter");
    return "nothing new";
  }

  /** Replaces the whole log with the fetched snapshot [KRA-25]. */
  #loaded(response: FetchSnapshotResponse): ResponseOutcome {
    const known = this.#elections.takeIn(response);
    if (known !== null) return known;
    const { role, log, self, now } = this.#quorum;
    if (role.name !== "follower") return "nothing new";
    role.snapshot = null;
    const { snapshot } = response;
    // The leader has deleted this snapshot. The next fetch returns a newer one.
    if (snapshot === null) return "nothing new";
    role.fetch.reset(now, this.#fetchTimeout);
    log.snapshots.add(snapshot);
    if (!log.beginAtLatestSnapshot()) {
      this.#quorum.halt(`a snapshot up to ${snapshot.endOffset} is not beyond its metadata log`);
      return "served";
    }
    assertSnapshotLoaded(this.#quorum);
    const { endOffset, epoch } = snapshot;
    this.highWatermark = endOffset;
    this.#known = Math.max(this.#known, endOffset);
    const { replicaId: controller } = self;
    const { leader } = role;
    this.#quorum.observe({ kind: "MetadataSnapshotFetched", controller, leader, endOffset, epoch });
    return "served";
  }

  get #fetchTimeout(): number {
    return this.#quorum.options.config["controller.quorum.fetch.timeout.ms"];
  }

  /**
   * Controllers flush before the next fetch, because that fetch acknowledges the records [KRA-3].
   *
   * A data partition does without this flush, because a broker that crashes leaves the ISR. The
   * quorum has no such list, so a restarted voter counts as much as any other:
   *
   * 1. Controller 1 appends offset 10. Controller 2 copies it into its page cache and fetches at
   *    11, so the record is committed, and brokers act on it.
   * 2. Controller 2 loses power, and restarts with a log that ends at 10.
   * 3. Controller 1 is cut off. Controllers 2 and 3 elect a leader without the record.
   *
   * The flush prevents one power loss from undoing a commit (variant
   * `metadata-fetched-is-not-flushed`). Observer controllers flush too, because their last fetch
   * offset counts as soon as they become voters (variant `joining-controller-does-not-flush`).
   */
  #write({ records, highWatermark }: FetchMetadataResponse): void {
    const { isController, isVoter, options, epoch } = this.#quorum;
    for (const batch of records) this.#appendBatch(batch);
    if (!isController) {
      this.#follow(highWatermark);
      return;
    }
    const { id: controller, decisions } = options;
    this.#quorum.observe({ kind: "MetadataAppended", controller, batches: records, epoch });
    if (decisions.flushesFetched(isVoter)) this.#flush(() => this.#follow(highWatermark));
    else this.#follow(highWatermark);
  }

  /** Adopts the leader's high watermark, capped at the local log end offset [KRA-20]. */
  #follow(committed: number): void {
    const { log, isController, options } = this.#quorum;
    const reported = options.decisions.committedOf(committed, log.endOffset, isController);
    const highWatermark = Math.min(reported, log.endOffset);
    if (reported < 0 || highWatermark === this.highWatermark) return;
    if (highWatermark < this.highWatermark) {
      this.#quorum.halt(`its high watermark ${this.highWatermark} falls to ${highWatermark}`);
      return;
    }
    this.highWatermark = highWatermark;
    this.#known = Math.max(this.#known, highWatermark);
    const { context } = options;
    context.observeStep<MetadataCommitLearned>({
      kind: "MetadataCommitLearned",
      name: context.name,
      highWatermark,
    });
  }

  /**
   * Truncates the log. The process exits if that would remove records it knows are committed
   * [KRA-21].
   */
  #cut(diverging: NonNullable<FetchMetadataResponse["divergingEpoch"]>): void {
    const { log, options } = this.#quorum;
    const to = cutAt(diverging, log);
    const from = log.endOffset;
    if (!options.decisions.mayTruncate(to, this.#known)) {
      this.#quorum.halt(`it would cut its log to ${to}, below its high watermark ${this.#known}`);
      return;
    }
    log.truncateTo(to);
    assertTruncated(this.#quorum, from, diverging.epoch);
    const known = this.#known;
    this.#known = Math.min(known, to);
    this.highWatermark = Math.min(this.highWatermark, to);
    const { id: controller } = options;
    const { name } = options.context;
    this.#quorum.observe({ kind: "MetadataTruncated", controller, name, from, to, known });
  }

  /**
   * The snapshot that a listener at `offset` must load first, or null if the log is enough. One is
   * needed if the listener has nothing yet or the log starts after `offset`.
   */
  snapshotFrom(offset: number): MetadataSnapshot | null {
    const { snapshots, startOffset } = this.#quorum.log;
    const isNeeded = offset < this.highWatermark && (offset === 0 || offset < startOffset);
    return isNeeded ? snapshots.latest : null;
  }

  /** The committed batches from `offset` on. */
  committedFrom(offset: number): readonly MetadataBatch[] {
    return this.highWatermark <= offset ? [] : this.#quorum.log.read(offset, this.highWatermark);
  }
}
