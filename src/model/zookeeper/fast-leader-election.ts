/**
 * Fast leader election on one server [FLE-1] to [FLE-6].
 *
 * A state machine driven by notifications and a timer. It ends when this server sees a quorum vote
 * for one leader. Discovery then confirms whether that server really leads [FLE-8].
 */
import { MILLISECOND, type ProcessContext, type Timer } from "../../sim/index.ts";
import { assertMajorityVoted } from "./assertions.ts";
import type { ZooKeeperConfig } from "./config.ts";
import type { Notification, PeerState, Vote } from "./election-messages.ts";
import { ElectionPeers, type EnsembleMember } from "./election-peers.ts";
import type { ZkNotified } from "./steps.ts";

/** A vote received from a server. */
interface ReceivedVote extends Vote {
  readonly electionEpoch: number;
  readonly state: PeerState;
}

export interface ElectionOptions {
  readonly ensemble: readonly EnsembleMember[];
  readonly self: number;
  readonly config: ZooKeeperConfig;
  /** True when `a` beats `b` [FLE-1]. */
  readonly betterVote: (a: Vote, b: Vote) => boolean;
  readonly joinsRunningEnsemble: () => boolean;
  /** Called with the winner when the election ends. */
  readonly elected: (leader: number) => void;
  /** Called each time this server sends its vote to the others. */
  readonly voted: (vote: Vote, round: number) => void;
}

/** True if two votes count as equal. Outside an election, only the leader and epoch are compared. */
function agree(a: ReceivedVote, b: ReceivedVote): boolean {
  if (a.leader !== b.leader || a.peerEpoch !== b.peerEpoch) return false;
  if (a.state !== "LOOKING" && b.state !== "LOOKING") return true;
  return a.zxid === b.zxid && a.electionEpoch === b.electionEpoch;
}

export class FastLeaderElection {
  readonly #context: ProcessContext;
  readonly #options: ElectionOptions;
  readonly #peers: ElectionPeers;
  readonly #timer: Timer;
  readonly #finalizeTimer: Timer;
  #state: PeerState = "LOOKING";
  /** `logicalclock`: incremented on each entry to LOOKING and not persisted [FLE-2]. */
  #round = 0;
  /** The current proposal while LOOKING, and the final vote afterwards. */
  #vote: Vote;
  #initial: Vote;
  /** Votes of this round. */
  readonly #received = new Map<number, ReceivedVote>();
  /** Votes of servers that follow or lead [FLE-5]. */
  readonly #outOfElection = new Map<number, ReceivedVote>();
  #timeoutMs = 0;
  #looking = false;

  constructor(context: ProcessContext, options: ElectionOptions) {
    this.#context = context;
    this.#options = options;
    this.#vote = { leader: options.self, zxid: 0, peerEpoch: 0 };
    this.#initial = this.#vote;
    this.#timer = context.timer(() => this.#timedOut());
    this.#finalizeTimer = context.timer(() => this.#finish(this.#vote.leader));
    const receive = (from: number, notification: Notification) => this.#receive(from, notification);
    const { ensemble, self, config } = options;
    this.#peers = new ElectionPeers(context, ensemble, self, config, receive);
  }

  get round(): number {
    return this.#round;
  }

  get vote(): Vote {
    return this.#vote;
  }

  /** Enters LOOKING and proposes this server first [FLE-3]. */
  look(zxid: number, peerEpoch: number): void {
    this.#state = "LOOKING";
    this.#looking = true;
    this.#round++;
    this.#initial = { leader: this.#options.self, zxid, peerEpoch };
    this.#vote = this.#initial;
    this.#received.clear();
    this.#outOfElection.clear();
    this.#timeoutMs = this.#options.config.electionNotificationTimeoutMs;
    this.#broadcast();
    this.#timer.set(this.#timeoutMs * MILLISECOND);
    this.#decideIfQuorum();
  }

  /** The leader is established: later notifications carry its epoch. */
  established(epoch: number): void {
    this.#vote = { ...this.#vote, peerEpoch: epoch };
  }

  #notification(): Notification {
    return { vote: this.#vote, state: this.#state, electionEpoch: this.#round };
  }

  /** Notifies all voters, including this server. */
  #broadcast(): void {
    this.#options.voted(this.#vote, this.#round);
    this.#peers.broadcast(this.#notification());
    this.#store(this.#options.self, this.#vote, this.#round, "LOOKING");
  }

  #store(from: number, vote: Vote, electionEpoch: number, state: PeerState): void {
    this.#received.set(from, { ...vote, electionEpoch, state });
  }

  #better(a: Vote, b: Vote): boolean {
    return this.#options.betterVote(a, b);
  }

  #timedOut(): void {
    if (this.#peers.haveDelivered()) this.#broadcast();
    else this.#peers.connectAll();
    const { electionNotificationTimeoutMaxMs } = this.#options.config;
    this.#timeoutMs = Math.min(this.#timeoutMs * 2, electionNotificationTimeoutMaxMs);
    this.#timer.set(this.#timeoutMs * MILLISECOND);
  }

  #receive(from: number, notification: Notification): void {
    if (!this.#looking) {
      // A server that has a leader replies to servers that are LOOKING [FLE-6].
      if (notification.state === "LOOKING") this.#peers.send(from, this.#notification());
      return;
    }
    if (notification.state === "LOOKING" && notification.electionEpoch < this.#round) {
      this.#peers.send(from, this.#notification());
    }
    if (this.#finalizeTimer.armed) {
      // During the finalize wait only a better vote matters; any other extends the wait [FLE-4].
      if (!this.#better(notification.vote, this.#vote)) {
        this.#armFinalize();
        return;
      }
      this.#finalizeTimer.cancel();
    }
    this.#timer.set(this.#timeoutMs * MILLISECOND);
    const { self: server, ensemble } = this.#options;
    const step = { server, ensembleSize: ensemble.length, from, notification };
    this.#context.observeStep<ZkNotified>({ kind: "ZkNotified", ...step });
    if (notification.state === "LOOKING") this.#receiveLooking(from, notification);
    else if (this.#options.joinsRunningEnsemble()) this.#receiveSettled(from, notification);
  }

  #receiveLooking(from: number, { vote, electionEpoch }: Notification): void {
    if (electionEpoch < this.#round) return;
    if (electionEpoch > this.#round) {
      this.#round = electionEpoch;
      this.#received.clear();
      this.#vote = this.#better(vote, this.#initial) ? vote : this.#initial;
      this.#broadcast();
    } else if (this.#better(vote, this.#vote)) {
      this.#vote = vote;
      this.#broadcast();
    }
    this.#store(from, vote, electionEpoch, "LOOKING");
    this.#decideIfQuorum();
  }

  #decideIfQuorum(): void {
    const own: ReceivedVote = { ...this.#vote, electionEpoch: this.#round, state: "LOOKING" };
    if (!this.#isQuorum(this.#received, own)) return;
    this.#timer.cancel();
    this.#armFinalize();
  }

  #armFinalize(): void {
    this.#finalizeTimer.set(this.#options.config.electionFinalizeWaitMs * MILLISECOND);
  }

  /** Handles a notification from a FOLLOWING or LEADING server [FLE-5]. */
  #receiveSettled(from: number, { vote, electionEpoch, state }: Notification): void {
    const stated: ReceivedVote = { ...vote, electionEpoch, state };
    if (electionEpoch === this.#round) {
      this.#received.set(from, stated);
      if (
        this.#isQuorum(this.#received, stated) &&
        this.#isVerified(this.#received, vote.leader, electionEpoch)
      ) {
        this.#vote = vote;
        this.#finish(vote.leader);
        return;
      }
    }
    this.#outOfElection.set(from, stated);
    if (
      this.#isQuorum(this.#outOfElection, stated) &&
      this.#isVerified(this.#outOfElection, vote.leader, electionEpoch)
    ) {
      this.#round = electionEpoch;
      this.#vote = vote;
      this.#finish(vote.leader);
    }
  }

  #isQuorum(votes: ReadonlyMap<number, ReceivedVote>, vote: ReceivedVote): boolean {
    let count = 0;
    for (const other of votes.values()) if (agree(other, vote)) count++;
    return 2 * count > this.#options.ensemble.length;
  }

  #isVerified(
    votes: ReadonlyMap<number, ReceivedVote>,
    leader: number,
    electionEpoch: number,
  ): boolean {
    if (leader === this.#options.self) return this.#round === electionEpoch;
    return votes.get(leader)?.state === "LEADING";
  }

  #finish(leader: number): void {
    assertMajorityVoted(this.#context, this.#options.ensemble.length, leader, [
      this.#received,
      this.#outOfElection,
    ]);
    this.#timer.cancel();
    this.#finalizeTimer.cancel();
    this.#looking = false;
    this.#state = leader === this.#options.self ? "LEADING" : "FOLLOWING";
    this.#options.elected(leader);
  }
}
