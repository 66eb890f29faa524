/**
 * One Raft node [KRA-1..5]: a controller that votes, or a broker that observes the metadata log.
 *
 * As in Kafka, a single thread handles one message at a time and blocks while it flushes. After
 * each message it polls its role, delivers committed batches, and sleeps until the next deadline.
 *
 * Not modeled: changes to voters' addresses and versions [KRA-28].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import { DiskError, MILLISECOND, type Timer } from "../../../sim/index.ts";
import type {
  ControllerRequest,
  ControllerResponseBody,
  QuorumApi,
  VoterApi,
} from "../../protocol/controller-service.ts";
import {
  endOfBatch,
  type MetadataBatch,
  type MetadataRecord,
  type MetadataSnapshot,
  type VoterKey,
} from "../../protocol/metadata-records.ts";
import type { QuorumResponse } from "../../protocol/quorum-messages.ts";
import { assertMayDeliver } from "./assertions.ts";
import { Elections } from "./elections.ts";
import { metadataBatch } from "./metadata-log.ts";
import { overNetwork, Peers } from "./peers.ts";
import { type QuorumOptions, QuorumState, type Role } from "./quorum-state.ts";
import { Replication } from "./replication.ts";
import { assertElectionAnswered, type ElectionRequest } from "./response-assertions.ts";
import { SnapshotKeeper } from "./snapshot-keeper.ts";
import type { LeaderBackoffFrozen, MetadataLogOpened } from "./steps.ts";
import { type RespondAboutVoters, VoterChanges } from "./voter-changes.ts";
import { BackwardJumps } from "./wall-timer.ts";

/** A consumer of committed metadata. */
export interface MetadataFollower {
  /** Delivers each batch in order, once per incarnation. */
  committed(batches: readonly MetadataBatch[]): void;
  /** Replaces everything delivered so far. Later committed batches follow [KRA-25]. */
  loaded(snapshot: MetadataSnapshot): void;
}

/** Also receives leadership changes. */
export interface QuorumListener extends MetadataFollower {
  /** This node leads the epoch and has delivered all earlier commits [QCT-10]. */
  elected(epoch: number): void;
  /** The leader or epoch changed. `leaderId` is -1 if unknown. */
  leaderChanged(leaderId: number, epoch: number): void;
}

/** A controller's Raft node, shared with the broker in combined mode [KRA-35]. */
export interface SharedQuorumNode {
  readonly raft: RaftNode;
  start(): void;
  /** Called before `start`. */
  follow(broker: MetadataFollower): void;
}

type Reply = (body: ControllerResponseBody[QuorumApi]) => void;

export class RaftNode {
  readonly #quorum: QuorumState;
  readonly #peers: Peers;
  readonly #elections: Elections;
  readonly #replication: Replication;
  readonly #keeper: SnapshotKeeper;
  readonly #voterChanges: VoterChanges;
  readonly #listener: QuorumListener;
  readonly #wake: Timer;
  /** On the monotonic clock. Infinite while the timer is not armed. */
  #wakeAt = Number.POSITIVE_INFINITY;
  #flushing = false;
  #inbox: (() => void)[] = [];
  /** The end offset delivered to the listener. */
  #delivered = 0;
  /** The last epoch for which `elected` was called, or -1. */
  #announced = -1;
  #stopped: (() => void) | null = null;
  readonly #backwardJumps = new BackwardJumps();

  constructor(options: QuorumOptions, listener: QuorumListener) {
    const { context, voters, config } = options;
    this.#listener = listener;
    this.#quorum = new QuorumState(options);
    this.#peers = new Peers({
      context,
      voters,
      transport: options.transport ?? overNetwork(context),
      requestTimeoutMs: config["controller.quorum.request.timeout.ms"],
      retryBackoffMs: config["controller.quorum.retry.backoff.ms"],
      enter: (work) => this.#enter(work),
      thread: this.#quorum.thread,
    });
    this.#elections = new Elections(this.#quorum, this.#peers);
    this.#replication = new Replication(this.#quorum, this.#peers, this.#elections, (done) =>
      this.#flush(done),
    );
    this.#voterChanges = new VoterChanges({
      quorum: this.#quorum,
      peers: this.#peers,
      highWatermark: () => this.#replication.highWatermark,
      write: (records) => this.#writeNow(records),
      enter: (work) => this.#enter(work),
    });
    this.#keeper = new SnapshotKeeper(this.#quorum);
    this.#wake = context.timer(() => {
      this.#wakeAt = Number.POSITIVE_INFINITY;
      this.#enter(() => {});
    });
  }

  start(): void {
    const { log, options, isController } = this.#quorum;
    if (isController) {
      const { endOffset: logEndOffset, prefixHash } = log;
      const controller = options.id;
      const opened = {
        controller,
        logEndOffset,
        prefixHash,
        snapshotEnd: log.snapshots.latest?.endOffset ?? 0,
      };
      options.context.observeStep<MetadataLogOpened>({ kind: "MetadataLogOpened", ...opened });
      this.#quorum.observe({ kind: "MetadataLoaded", controller, logEndOffset, prefixHash });
    }
    this.#quorum.onChange = () => this.#roleChanged();
    this.#enter(() => this.#quorum.start());
  }

  get epoch(): number {
    return this.#quorum.epoch;
  }

  /** True for a broker whose disk was empty at some time during the trial. */
  get isNewDisk(): boolean {
    return this.#quorum.isNewDisk;
  }

  /** The quorum leader's id, or -1 if unknown. */
  get leaderId(): number {
    return this.#quorum.leaderId;
  }

  get role(): Role["name"] {
    return this.#quorum.role.name;
  }

  get logEndOffset(): number {
    return this.#quorum.log.endOffset;
  }

  /** Handles a request from a voter or observer. */
  handle(request: ControllerRequest<QuorumApi>, send: Reply): void {
    const reply: Reply = (body) => this.#quorum.thread.run(() => send(body));
    this.#enter(() => {
      const { epoch } = this;
      const answer = (body: ElectionRequest, response: QuorumResponse): void => {
        assertElectionAnswered(this.#quorum, epoch, body, response);
        reply(response);
      };
      if (request.api === "Vote") answer(request.body, this.#elections.vote(request.body));
      else if (request.api === "BeginQuorumEpoch")
        answer(request.body, this.#elections.begin(request.body));
      else if (request.api === "EndQuorumEpoch")
        answer(request.body, this.#elections.end(request.body));
      else if (request.api === "FetchMetadata") this.#replication.fetched(request.body, reply);
      else if (request.api === "ApiVersions") reply(this.#quorum.responseWith(ErrorCode.NONE));
      else reply(this.#replication.onFetchSnapshot(request.body));
    });
  }

  /** Handles an admin request about the quorum. */
  handleVoters(request: ControllerRequest<VoterApi>, respond: RespondAboutVoters): void {
    this.#enter(() => {
      if (request.api === "DescribeQuorum") respond(this.#voterChanges.describe());
      else if (request.api === "AddRaftVoter") this.#voterChanges.add(request.body, respond);
      else this.#voterChanges.remove(request.body, respond);
    });
  }

  // --- controller writes -------------------------------------------------------------------------

  /** Offset of the next record that is written here. */
  get nextOffset(): number {
    const { role, log } = this.#quorum;
    const last = role.name === "leader" ? role.state.queue.at(-1) : undefined;
    return last === undefined ? log.endOffset : endOfBatch(last);
  }

  /**
   * Queues records to be appended together after the linger time [QCT-2]. Returns false if not the
   * leader.
   */
  append(epoch: number, records: readonly MetadataRecord[]): boolean {
    const { role, log, options } = this.#quorum;
    if (role.name !== "leader" || epoch !== this.epoch) return false;
    const { queue } = role.state;
    const last = queue[queue.length - 1];
    const baseOffset = last === undefined ? log.endOffset : endOfBatch(last);
    const { prefixHash } = last ?? log;
    queue.push(metadataBatch({ baseOffset, prefixHash }, epoch, records));
    if (role.state.drainAt === null) {
      const linger = options.config["controller.quorum.append.linger.ms"];
      role.state.drainAt = this.#quorum.now + linger;
      this.#sleep(linger);
    }
    return true;
  }

  /** Appends control records without lingering. */
  #writeNow(records: readonly MetadataRecord[]): number | null {
    const { role, epoch } = this.#quorum;
    if (role.name !== "leader" || !this.append(epoch, records)) return null;
    // A clock that was set back can read less than zero.
    role.state.drainAt = Number.NEGATIVE_INFINITY;
    return this.nextOffset;
  }

  /** Called when the controller resigns [QCT-12]. */
  resign(epoch: number): void {
    this.#enter(() => {
      if (epoch === this.epoch) this.#quorum.resign();
    });
  }

  /** Shuts down gracefully. A leader waits up to 5 s for a successor [KRA-9]. */
  shutdown(stopped: () => void): void {
    this.#stopped = stopped;
    const { context } = this.#quorum.options;
    context.after(5000 * MILLISECOND, stopped);
    this.#enter(() => {
      this.#quorum.resign();
      const { isVoter, voterIds } = this.#quorum;
      if (this.role === "follower" || !isVoter || voterIds.length === 1) stopped();
    });
  }

  // --- snapshots --------------------------------------------------------------------------------------

  /** Writes a snapshot of the delivered records [KRA-23]. Disk errors are ignored. */
  writeSnapshot(snapshot: MetadataSnapshot): void {
    this.#keeper.write(snapshot);
  }

  // --- the Raft thread ---------------------------------------------------------------------------

  #enter(work: () => void): void {
    if (this.#flushing) {
      this.#inbox.push(work);
      return;
    }
    const { thread } = this.#quorum;
    if (thread.isBlocked) {
      thread.run(() => this.#enter(work));
      return;
    }
    this.#guard(() => {
      work();
      this.#step();
    });
  }

  #flush(done: () => void): void {
    const { context } = this.#quorum.options;
    context.assert(!this.#flushing, "the Raft thread does nothing while it flushes");
    this.#flushing = true;
    context.sync(this.#quorum.log.file, () => {
      this.#flushing = false;
      const { options, log } = this.#quorum;
      const { endOffset: logEndOffset } = log;
      this.#quorum.observe({ kind: "MetadataFlushed", controller: options.id, logEndOffset });
      this.#enter(done);
      while (!this.#flushing && this.#inbox.length > 0) {
        this.#enter(this.#inbox.shift() as () => void);
      }
    });
  }

  /** A disk error on the metadata log exits the process [KRA-5]. */
  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#quorum.halt(error.message);
    }
  }

  #step(): void {
    const { context } = this.#quorum.options;
    this.#lookAtClock();
    let wait = 0;
    // After a role change, poll the new role immediately.
    while (wait === 0 && !this.#flushing && context.alive) {
      const { role } = this.#quorum;
      const due = this.#act(role, this.#quorum.now);
      wait = role === this.#quorum.role ? Math.max(1, due) : 0;
    }
    if (!context.alive) return;
    this.#voterChanges.look();
    this.#deliver();
    if (!this.#flushing) this.#sleep(wait);
  }

  #lookAtClock(): void {
    const { now, options } = this.#quorum;
    this.#peers.endBackoffs(now);
    const by = this.#backwardJumps.look(now);
    if (by === 0) return;
    this.#quorum.observe({ kind: "QuorumClockSetBack", name: options.context.name, by });
    if (this.role === "follower" && this.#peers.hasFailed(this.leaderId, now))
      options.context.observeStep<LeaderBackoffFrozen>({ kind: "LeaderBackoffFrozen" });
  }

  /** Polls the role. Returns the milliseconds until it is due again. */
  #act(role: Role, now: number): number {
    const { isVoter, isController, options } = this.#quorum;
    const isFollowing = role.name === "follower" || role.name === "unattached";
    if (isFollowing && !options.decisions.mayStand(isVoter, isController)) {
      return this.#replication.followAsObserver(role, now);
    }
    switch (role.name) {
      case "unattached": {
        if (!this.#mayStand) return Number.POSITIVE_INFINITY;
        const left = this.#elections.unattached(role, now);
        return left === 0 ? 0 : Math.min(left, this.#replication.fetchFromAnyVoter(now));
      }
      case "prospective":
      case "candidate":
        return this.#elections.standing(role, now);
      case "follower":
        return this.#replication.followAsVoter(role, now);
      case "resigned":
        return this.#elections.resigned(role, now);
      case "leader":
        return this.#lead(role, now);
    }
  }

  /** A node that is shutting down starts no elections. */
  get #mayStand(): boolean {
    return this.#stopped === null;
  }

  #lead(role: Extract<Role, { readonly name: "leader" }>, now: number): number {
    const { state } = role;
    const { voterIds, options } = this.#quorum;
    const contact = state.contactLeft(now, options.decisions.needsMajority(voterIds.length));
    if (contact === 0) {
      this.#quorum.resign();
      return 0;
    }
    if (state.drainAt !== null && now >= state.drainAt) {
      state.drainAt = null;
      this.#replication.append(state, state.queue.splice(0), () => {});
      return 1;
    }
    const drain = state.drainAt === null ? Number.POSITIVE_INFINITY : state.drainAt - now;
    return Math.min(contact, drain, this.#elections.announce(role, now));
  }

  #roleChanged(): void {
    const { role, epoch, leaderId, options } = this.#quorum;
    this.#peers.forget();
    if (role.name === "follower" || role.name === "resigned") this.#replication.onLeadershipLost();
    if (role.name !== "leader") this.#voterChanges.onLeadershipLost();
    if (role.name === "leader") {
      this.#replication.lead(role.state);
      const { voterIds: voters, log } = this.#quorum;
      const first: MetadataRecord = { type: "LeaderChange", leaderId: options.id, voters };
      const isFirst = options.config["kraft.version"] > 0 && log.voters.offset < 0;
      this.#writeNow([first, ...(isFirst ? votersFromFormatting(log.voters.latest) : [])]);
    } else if (role.name !== "resigned") {
      this.#listener.leaderChanged(leaderId, epoch);
      if (role.name === "follower") this.#stopped?.();
    }
  }

  #deliver(): void {
    const { epoch } = this.#quorum;
    const snapshot = this.#replication.snapshotFrom(this.#delivered);
    if (snapshot !== null) {
      this.#delivered = snapshot.endOffset;
      this.#listener.loaded(this.#quorum.options.decisions.snapshotToLoad(snapshot));
    }
    const batches = this.#replication.committedFrom(this.#delivered);
    const last = batches[batches.length - 1];
    if (last !== undefined) {
      assertMayDeliver(this.#quorum, batches, this.#delivered, this.#replication.highWatermark);
      this.#delivered = endOfBatch(last);
      this.#listener.committed(batches);
    }
    if (this.#announced === epoch || !this.#mayBecomeActive) return;
    this.#announced = epoch;
    this.#listener.elected(epoch);
  }

  /** This node leads and its controller has replayed all earlier commits [QCT-10]. */
  get #mayBecomeActive(): boolean {
    const { role, options } = this.#quorum;
    const isInformed = role.name === "leader" && this.#delivered > role.state.epochStart;
    return options.decisions.mayBecomeActive(role.name, isInformed);
  }

  /** Rearms the timer only for an earlier deadline. Later ones are picked up when it fires. */
  #sleep(wait: number): void {
    if (wait === Number.POSITIVE_INFINITY) return;
    const delay = wait * MILLISECOND;
    const at = this.#quorum.options.context.now() + delay;
    if (this.#wake.armed && this.#wakeAt <= at) return;
    this.#wakeAt = at;
    this.#wake.set(delay);
  }
}

/** The first leader writes the initial voter set to the log [KRA-27]. */
function votersFromFormatting(voters: readonly VoterKey[]): MetadataRecord[] {
  return [
    { type: "KRaftVersion", kRaftVersion: 1 },
    { type: "Voters", voters },
  ];
}
