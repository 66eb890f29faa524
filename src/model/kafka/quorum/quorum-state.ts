/**
 * One node's role, epoch and vote, and the transitions between roles [KRA-9].
 *
 * Election state is persisted before it takes effect [KRA-2]. An observer is only ever a follower
 * or unattached.
 */

import type { EpochEndOffset } from "../../../protocol/messages/data.ts";
import type { Cell, ProcessContext } from "../../../sim/index.ts";
import { reportBacklog, SyncingThread } from "../../../sim/index.ts";
import type { QuorumResponse } from "../../protocol/quorum-messages.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { BrokerConfig } from "../config.ts";
import { assertBecame, assertMayGrant, assertRestored } from "./assertions.ts";
import type { QuorumDecisions } from "./decisions.ts";
import { formatted } from "./formatting.ts";
import { LeaderState } from "./leader-state.ts";
import { MetadataLog } from "./metadata-log.ts";
import type { QuorumObservation } from "./observations.ts";
import type { Transport, Voter } from "./peers.ts";
import type { ElectionStateLoaded, ElectionWon, QuorumRequestAccepted } from "./steps.ts";
import { firstRole, hear, NO_VOTE } from "./transitions.ts";
import { Ballot, type LogEnd, type Voting } from "./voting.ts";
import { WallTimer } from "./wall-timer.ts";

const DIRECTORY = "metadata/__cluster_metadata-0/";

export interface QuorumOptions {
  readonly context: ProcessContext;
  /** The controller id, or -1 for a broker. */
  readonly id: number;
  /** All controllers and their addresses. */
  readonly voters: readonly Voter[];
  /** The initial voters of a dynamic quorum. Defaults to all controllers. */
  readonly firstVoters?: readonly number[];
  /** True for a broker that joins a running cluster. */
  readonly isNew?: boolean;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly decisions: QuorumDecisions;
  /** Defaults to the simulated network. */
  readonly transport?: Transport;
}

export type Role =
  | { readonly name: "unattached"; readonly election: WallTimer | null }
  | Candidacy
  | {
      readonly name: "follower";
      readonly leader: number;
      readonly fetch: WallTimer;
      /** The leader has responded to a fetch. */
      hasFetched: boolean;
      /** The snapshot to fetch before continuing with the log, or null [KRA-25]. */
      snapshot: EpochEndOffset | null;
      /** It has restarted with this leader's ID, and without a voter set that has the leader's address. */
      lacksAddress?: boolean;
    }
  | { readonly name: "leader"; readonly state: LeaderState }
  | {
      readonly name: "resigned";
      readonly election: WallTimer;
      readonly successors: readonly number[];
      /** The voters that acknowledged EndQuorumEpoch. */
      readonly reported: Set<number>;
    };

/** A node that is requesting votes or pre-votes (KIP-996). */
export interface Candidacy {
  readonly name: "prospective" | "candidate";
  readonly ballot: Ballot;
  readonly election: WallTimer;
  /** The number of consecutive elections. */
  readonly attempt: number;
  /** The backoff after a lost election. Null while the election is open. */
  pause: WallTimer | null;
  /** The leader that a prospective candidate followed, or -1. */
  readonly former: number;
}

interface Stored {
  readonly epoch: number;
  readonly leaderId: number;
  readonly votedFor: number;
  readonly isNewDisk?: boolean;
}

/** Identifies a replica in requests. */
interface ReplicaKey {
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
}

export class QuorumState {
  readonly options: QuorumOptions;
  readonly log: MetadataLog;
  readonly isController: boolean;
  /** Empty with static voters. */
  readonly directoryId: string;
  readonly self: ReplicaKey;
  readonly #stored: Cell<Stored>;
  /** The Raft thread, which sends nothing until a new state is on the disk. */
  readonly thread: SyncingThread;
  /**
   * A simulated cluster stands for one that has run for months, whose brokers have the voters in a snapshot.
   * This is true for a broker that has begun its metadata log during the trial.
   */
  readonly isNewDisk: boolean;
  epoch = 0;
  role: Role = { name: "unattached", election: null };
  /** The vote in this epoch, or -1. */
  votedFor = -1;
  /** Called after each role change. The listener is not notified of `resigned` [QCT-13]. */
  onChange: () => void = () => {};

  constructor(options: QuorumOptions) {
    this.options = options;
    const { context, id } = options;
    this.isController = id >= 0;
    this.thread = new SyncingThread(context);
    const { directoryId, voters } = formatted(options);
    this.directoryId = directoryId;
    const directory = directoryId === "" ? {} : { replicaDirectoryId: directoryId };
    this.self = { replicaId: id, ...directory };
    this.log = new MetadataLog(context.disk, DIRECTORY, voters);
    this.#stored = context.disk.cell<Stored>(`${DIRECTORY}quorum-state`);
    const before = this.#stored.read();
    const isBlank = before === null && (context.incarnation > 1 || options.isNew === true);
    this.isNewDisk = !this.isController && (isBlank || before?.isNewDisk === true);
  }

  get voterIds(): readonly number[] {
    return this.log.voters.ids;
  }

  get isVoter(): boolean {
    return this.isController && this.log.voters.has(this.options.id, this.directoryId);
  }

  /** The directory id to put in a request to a voter. Omitted with static voters. */
  directoryOf(voter: number): { readonly voterDirectoryId?: string } {
    const known = this.log.voters.latest.find(({ voterId }) => voterId === voter);
    if (known === undefined || known.voterDirectoryId === "") return {};
    return { voterDirectoryId: known.voterDirectoryId };
  }

  /** True if a request is addressed to this node and its current directory. */
  isMeant({
    voterId,
    voterDirectoryId = this.directoryId,
  }: {
    readonly voterId: number;
    readonly voterDirectoryId?: string;
  }): boolean {
    return voterId === this.options.id && voterDirectoryId === this.directoryId;
  }

  get now(): number {
    return this.options.context.wallMillis();
  }

  get leaderId(): number {
    const { role } = this;
    if (role.name === "follower") return role.leader;
    if (role.name === "prospective") return role.former;
    return role.name === "leader" || role.name === "resigned" ? this.options.id : -1;
  }

  get logEnd(): LogEnd {
    return { epoch: this.log.lastEpoch, offset: this.log.endOffset };
  }

  get voting(): Voting {
    const { role, votedFor, leaderId, logEnd } = this;
    const hasFetched = role.name === "follower" && role.hasFetched;
    return { role: role.name, votedFor, leaderId, hasFetched, logEnd };
  }

  responseWith(errorCode: number): QuorumResponse {
    return { errorCode, leaderId: this.leaderId, leaderEpoch: this.epoch };
  }

  reportAccepted(api: QuorumRequestAccepted["api"], requestEpoch: number): void {
    const { id: controller, context } = this.options;
    const step = { api, controller, epoch: this.epoch, requestEpoch };
    context.observeStep<QuorumRequestAccepted>({ kind: "QuorumRequestAccepted", ...step });
  }

  observe(fact: QuorumObservation): void {
    this.options.context.observe(fact);
  }

  /** Restores the initial role from disk [KRA-6]. */
  start(): void {
    const { id, decisions } = this.options;
    const { isVoter, log } = this;
    const stored = decisions.voteAtStart(this.#stored.read()) ?? NO_VOTE;
    const node = { id, isVoter, voters: this.voterIds.length, lastEpoch: log.lastEpoch };
    const { role, epoch, leaderId, votedFor } = firstRole(stored, node);
    if (role === "candidate") this.#stand(role, epoch, 1);
    else if (role === "follower") this.follow(epoch, leaderId, stored.votedFor);
    else if (role === "unattached") this.#become(this.#unattached(), { epoch, leaderId, votedFor });
    else if (decisions.resignsAtStart()) {
      this.epoch = epoch;
      this.#resign([]);
    } else this.#lead(epoch);
    assertRestored(this, stored.epoch);
    if (this.role.name === "follower" && this.isNewDisk)
      this.role.lacksAddress = !this.voterIds.includes(leaderId);
    if (!this.isController) return;
    this.options.context.observeStep<ElectionStateLoaded>({
      kind: "ElectionStateLoaded",
      controller: id,
      epoch: this.epoch,
      leaderId: this.leaderId,
      votedFor: this.votedFor,
    });
  }

  /** Handles an epoch, and possibly its leader, seen in a message [KRA-9, KRA-10]. */
  learn(epoch: number, leaderId: number): void {
    const { leaderId: known, options } = this;
    const heard = hear({ id: options.id, epoch: this.epoch, leaderId: known }, epoch, leaderId);
    if (heard === "two leaders") {
      this.halt(`voters ${known} and ${leaderId} both lead epoch ${epoch}`);
    } else if (heard === "told to lead") this.halt(`it is told that it leads epoch ${epoch}`);
    else if (heard === "follow") this.follow(epoch, leaderId);
    else if (heard === "unattach") this.unattach(epoch);
  }

  follow(epoch: number, leader: number, vote = epoch === this.epoch ? this.votedFor : -1): void {
    const fetch = new WallTimer(
      this.now,
      this.options.config["controller.quorum.fetch.timeout.ms"],
    );
    const role: Role = { name: "follower", leader, fetch, hasFetched: false, snapshot: null };
    const votedFor = this.options.decisions.followerKeepsVote() ? vote : -1;
    this.#become(role, { epoch, leaderId: leader, votedFor });
  }

  /** Becomes unattached in a higher epoch, or after a failed pre-vote with no previous leader. */
  unattach(epoch: number): void {
    const votedFor = epoch === this.epoch ? this.votedFor : -1;
    this.#become(this.#unattached(), { epoch, leaderId: -1, votedFor });
  }

  /** A running election timer carries over instead of restarting [KRA-7]. */
  #unattached(): Role {
    if (!this.isVoter) return { name: "unattached", election: null };
    const { role, now } = this;
    const rest = this.#waits(role) ? role.election.remaining(now) : null;
    return { name: "unattached", election: new WallTimer(now, rest ?? this.#electionTimeout()) };
  }

  #waits(role: Role): role is Role & { readonly election: WallTimer } {
    switch (role.name) {
      case "unattached":
        return role.election !== null;
      case "candidate":
        return true;
      case "prospective":
        return !role.ballot.isLost;
      case "resigned":
        return !this.options.decisions.standsAfterResigning(this.isVoter);
      default:
        return false;
    }
  }

  /** Grants this epoch's vote. Requests in flight are unaffected [KRA-13]. */
  grant(candidate: number): void {
    const { epoch } = this;
    if (this.votedFor === candidate) return;
    const { context } = this.options;
    context.assert(this.votedFor < 0, "a voter has one vote in an epoch");
    context.assert(this.leaderId < 0, "a voter that knows a leader grants no vote");
    assertMayGrant(this);
    this.votedFor = candidate;
    this.#store({ epoch, leaderId: -1, votedFor: candidate });
    const election = new WallTimer(this.now, this.#electionTimeout());
    const { role } = this;
    // A prospective candidate restarts its pre-vote.
    if (role.name === "prospective") this.role = { ...role, ballot: this.#ballot(), election };
    else this.role = { name: "unattached", election };
  }

  /** Called on election timeout. Runs a pre-vote first if enabled. */
  standForElection(): void {
    const { role } = this;
    const attempt = role.name === "candidate" || role.name === "prospective" ? role.attempt + 1 : 1;
    const usesPreVote = this.options.decisions.usesPreVote(this.voterIds.length);
    if (usesPreVote && role.name !== "prospective") this.#stand("prospective", this.epoch, attempt);
    else this.#stand("candidate", this.epoch + 1, attempt);
  }

  #stand(name: Candidacy["name"], epoch: number, attempt: number): void {
    const { id } = this.options;
    const former = name === "prospective" ? this.leaderId : -1;
    const ballot = this.#ballot();
    const election = new WallTimer(this.now, this.#electionTimeout());
    const role: Role = { name, ballot, election, attempt, pause: null, former };
    const votedFor = name === "candidate" ? id : this.votedFor;
    this.#become(role, { epoch, leaderId: former, votedFor });
    if (ballot.isWon) this.win();
  }

  #ballot(): Ballot {
    return new Ballot(this.voterIds.length, this.options.id);
  }

  /** Returns to the previous leader, or to unattached, in the same epoch (KIP-996). */
  giveUpStanding({ former }: Candidacy): void {
    if (former >= 0) this.follow(this.epoch, former);
    else this.unattach(this.epoch);
  }

  win(): void {
    const { role, options } = this;
    options.context.assert("ballot" in role && role.ballot.isWon, "an election takes a majority");
    if (role.name === "prospective") this.standForElection();
    else this.#lead(this.epoch);
  }

  /** Records of older epochs commit only together with a record of this one [KRA-14]. */
  #lead(epoch: number): void {
    const { id, config, context } = this.options;
    context.assert(this.role.name === "candidate", "only a candidate becomes leader of the quorum");
    context.assert(epoch > this.log.lastEpoch, "an epoch of the quorum is led once");
    context.observeStep<ElectionWon>({
      kind: "ElectionWon",
      controller: id,
      epoch,
      voters: this.voterIds,
    });
    this.log.beginEpoch(epoch);
    const state = new LeaderState(id, this.voterIds, this.log.endOffset, { now: this.now, config });
    this.#become({ name: "leader", state }, { epoch, leaderId: id, votedFor: -1 });
  }

  /** Steps down and waits for a new leader. Nothing is persisted [KRA-2]. */
  resign(): void {
    if (this.role.name === "leader") this.#resign(this.role.state.successors());
  }

  #resign(successors: readonly number[]): void {
    const election = new WallTimer(this.now, this.#electionTimeout());
    this.role = { name: "resigned", election, successors, reported: new Set() };
    this.#state();
    this.onChange();
  }

  #become(role: Role, stored: Stored): void {
    const { context } = this.options;
    const { epoch, leaderId } = stored;
    context.assert(epoch >= this.epoch, "the quorum epoch never decreases");
    context.assert(
      epoch > this.epoch || leaderId < 0 || this.leaderId < 0 || leaderId === this.leaderId,
      "an epoch of the quorum has one leader",
    );
    const before = { epoch: this.epoch, role: this.role };
    this.#store(this.isNewDisk ? { ...stored, isNewDisk: true } : stored);
    this.role = role;
    this.epoch = stored.epoch;
    this.votedFor = stored.votedFor;
    assertBecame(this, before);
    this.#state();
    this.onChange();
  }

  #store(stored: Stored): void {
    this.#stored.write(stored);
    this.thread.sync(SYNCS_PER_CHECKPOINT);
    reportBacklog(this.options.context, this.thread, "election");
  }

  #state(): void {
    const { role, epoch, leaderId: leader, log } = this;
    if (!this.isController) return;
    const { endOffset: logEndOffset, lastEpoch, prefixHash } = log;
    const { id: controller } = this.options;
    const end = { logEndOffset, lastEpoch, prefixHash };
    this.observe({
      kind: "QuorumRoleChanged",
      controller,
      role: role.name,
      epoch,
      leader,
      ...end,
      ...(this.isVoter ? {} : { isObserver: true }),
    });
  }

  #electionTimeout(): number {
    const least = this.options.config["controller.quorum.election.timeout.ms"];
    return least + this.options.context.random.below(least);
  }

  /** Exits the process, as real Kafka does when a message contradicts its state [KRA-5, KRA-10]. */
  halt(reason: string): void {
    const { context } = this.options;
    if (!context.alive) return;
    this.observe({ kind: "QuorumNodeHalted", name: context.name, reason });
    context.exit();
  }
}
