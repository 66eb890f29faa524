/**
 * The role of one node in the quorum, its epoch and its vote, and the ways from one role to another [KRA-9].
 *
 * What decides about later epochs is on the disk before anything follows from it [KRA-2]. Whoever is no voter
 * knows two roles only: it follows, or it looks for somebody to follow.
 */

import type { EpochEndOffset } from "../../../protocol/messages/data.ts";
import type { Cell, ProcessContext } from "../../../sim/index.ts";
import type { QuorumAnswer } from "../../protocol/quorum-messages.ts";
import type { BrokerConfig } from "../config.ts";
import type { QuorumDecisions } from "./decisions.ts";
import { formatted } from "./formatting.ts";
import { LeaderState } from "./leader-state.ts";
import { MetadataLog } from "./metadata-log.ts";
import type { QuorumObservation } from "./observations.ts";
import type { Transport, Voter } from "./peers.ts";
import type { ElectionWon } from "./steps.ts";
import { firstRole, hear, NO_VOTE } from "./transitions.ts";
import { Ballot, type LogEnd, type Voting } from "./voting.ts";
import { WallTimer } from "./wall-timer.ts";

const DIRECTORY = "metadata/__cluster_metadata-0/";

export interface QuorumOptions {
  readonly context: ProcessContext;
  /** Of a controller; -1 for a broker, which only follows. */
  readonly id: number;
  /** All controllers, and where they are. */
  readonly voters: readonly Voter[];
  /** Who votes at first, where that may change; absent: all. */
  readonly firstVoters?: readonly number[];
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly decisions: QuorumDecisions;
  /** Absent: the simulated network. */
  readonly transport?: Transport;
}

export type Role =
  | { readonly name: "unattached"; readonly election: WallTimer | null }
  | Candidacy
  | {
      readonly name: "follower";
      readonly leader: number;
      readonly fetch: WallTimer;
      /** Its leader has answered a fetch. */
      hasFetched: boolean;
      /** What it has to get before it can go on with the log; null: nothing [KRA-25]. */
      snapshot: EpochEndOffset | null;
    }
  | { readonly name: "leader"; readonly state: LeaderState }
  | {
      readonly name: "resigned";
      readonly election: WallTimer;
      readonly successors: readonly number[];
      /** Who has acknowledged the end of the epoch. */
      readonly reported: Set<number>;
    };

/** Asks for votes: for those that count, or before that (KIP-996) whether it would get them. */
export interface Candidacy {
  readonly name: "prospective" | "candidate";
  readonly ballot: Ballot;
  readonly election: WallTimer;
  /** How often in a row it has stood. */
  readonly attempt: number;
  /** After a lost election, until the next; null while it is open. */
  pause: WallTimer | null;
  /** Whom a prospective candidate followed; -1: nobody. */
  readonly former: number;
}

interface Stored {
  readonly epoch: number;
  readonly leaderId: number;
  readonly votedFor: number;
}

/** Names a replica of the log in requests. */
interface ReplicaKey {
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
}

export class QuorumState {
  readonly options: QuorumOptions;
  readonly log: MetadataLog;
  readonly isController: boolean;
  /** Empty where directories do not count. */
  readonly directoryId: string;
  readonly self: ReplicaKey;
  readonly #stored: Cell<Stored>;
  epoch = 0;
  role: Role = { name: "unattached", election: null };
  /** In this epoch; -1: nobody. */
  votedFor = -1;
  /** Called after each change of role but that to `resigned`, which nobody is told of [QCT-13]. */
  onChange: () => void = () => {};

  constructor(options: QuorumOptions) {
    this.options = options;
    const { context, id } = options;
    this.isController = id >= 0;
    const { directoryId, voters } = formatted(options);
    this.directoryId = directoryId;
    const directory = directoryId === "" ? {} : { replicaDirectoryId: directoryId };
    this.self = { replicaId: id, ...directory };
    this.log = new MetadataLog(context.disk, DIRECTORY, voters);
    this.#stored = context.disk.cell<Stored>(`${DIRECTORY}quorum-state`);
  }

  get voterIds(): readonly number[] {
    return this.log.voters.ids;
  }

  get isVoter(): boolean {
    return this.isController && this.log.voters.has(this.options.id, this.directoryId);
  }

  /** For a request to a voter: the disk that is meant, where that counts. */
  directoryOf(voter: number): { readonly voterDirectoryId?: string } {
    const known = this.log.voters.latest.find(({ voterId }) => voterId === voter);
    if (known === undefined || known.voterDirectoryId === "") return {};
    return { voterDirectoryId: known.voterDirectoryId };
  }

  /** Whether a request is for this node, and the disk that it has now. */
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

  answer(errorCode: number): QuorumAnswer {
    return { errorCode, leaderId: this.leaderId, leaderEpoch: this.epoch };
  }

  observe(fact: QuorumObservation): void {
    this.options.context.observe(fact);
  }

  /** The first role, from what the disk has [KRA-6]. */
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
  }

  /** Something names an epoch, and perhaps its leader [KRA-9, KRA-10]. */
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

  /** Of a higher epoch, or after a prospective candidacy without a former leader. */
  unattach(epoch: number): void {
    const votedFor = epoch === this.epoch ? this.votedFor : -1;
    this.#become(this.#unattached(), { epoch, leaderId: -1, votedFor });
  }

  /** Who waits for an election already goes on waiting, and does not begin anew [KRA-7]. */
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

  /** Gives its vote of this epoch; what is under way goes on [KRA-13]. */
  grant(candidate: number): void {
    const { epoch } = this;
    if (this.votedFor === candidate) return;
    const { context } = this.options;
    context.assert(this.votedFor < 0, "a voter has one vote in an epoch");
    context.assert(this.leaderId < 0, "whoever has a leader gives no vote");
    this.votedFor = candidate;
    this.#stored.write({ epoch, leaderId: -1, votedFor: candidate });
    const election = new WallTimer(this.now, this.#electionTimeout());
    const { role } = this;
    // One that asks whether it would win begins anew, and goes on asking.
    if (role.name === "prospective") this.role = { ...role, ballot: this.#ballot(), election };
    else this.role = { name: "unattached", election };
  }

  /** The time to wait for a leader is over. With pre-votes it asks first. */
  standForElection(): void {
    const { role } = this;
    const attempt = role.name === "candidate" || role.name === "prospective" ? role.attempt + 1 : 1;
    const asksFirst = this.options.decisions.asksBeforeStanding(this.voterIds.length);
    if (asksFirst && role.name !== "prospective") this.#stand("prospective", this.epoch, attempt);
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

  /** Back to whom it followed, or to nobody, in the same epoch (KIP-996). */
  giveUpStanding({ former }: Candidacy): void {
    if (former >= 0) this.follow(this.epoch, former);
    else this.unattach(this.epoch);
  }

  win(): void {
    if (this.role.name === "prospective") this.standForElection();
    else this.#lead(this.epoch);
  }

  /** Nothing of older epochs is committed before something of this one is [KRA-14]. */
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

  /** It leads no more, and waits for another leader; nothing is written [KRA-2]. */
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
    context.assert(epoch >= this.epoch, "the epoch of the quorum never falls");
    context.assert(
      epoch > this.epoch || leaderId < 0 || this.leaderId < 0 || leaderId === this.leaderId,
      "an epoch of the quorum has one leader",
    );
    this.#stored.write(stored);
    this.role = role;
    this.epoch = stored.epoch;
    this.votedFor = stored.votedFor;
    this.#state();
    this.onChange();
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

  /** The real process ends where its state contradicts what it hears [KRA-5, KRA-10]. */
  halt(reason: string): void {
    const { context } = this.options;
    if (!context.alive) return;
    this.observe({ kind: "QuorumNodeHalted", name: context.name, reason });
    context.exit();
  }
}
