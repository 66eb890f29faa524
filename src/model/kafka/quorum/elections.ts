/** Handles Vote, BeginQuorumEpoch and EndQuorumEpoch, on both the sending and the receiving side. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  QuorumResponse,
  VoteRequest,
  VoteResponse,
} from "../../protocol/quorum-messages.ts";
import { assertVoteCounted } from "./assertions.ts";
import type { Peers, ResponseOutcome } from "./peers.ts";
import type { Candidacy, QuorumState, Role } from "./quorum-state.ts";
import type { VoteCast } from "./steps.ts";
import { WallTimer } from "./wall-timer.ts";

type As<N extends Role["name"]> = Extract<Role, { readonly name: N }>;

export class Elections {
  readonly #quorum: QuorumState;
  readonly #peers: Peers;

  constructor(quorum: QuorumState, peers: Peers) {
    this.#quorum = quorum;
    this.#peers = peers;
  }

  // --- polling: each method returns the milliseconds until it is due again -----------------------

  unattached({ election }: As<"unattached">, now: number): number {
    if (election === null) return Number.POSITIVE_INFINITY;
    const left = election.remaining(now);
    if (left === 0) this.#quorum.standForElection();
    return left;
  }

  standing(role: Candidacy, now: number): number {
    const { config, context, decisions } = this.#quorum.options;
    if (role.pause !== null) {
      const left = role.pause.remaining(now);
      if (left === 0) this.#quorum.standForElection();
      return left;
    }
    const isExpired = role.election.isExpired(now);
    if (role.ballot.isLost || isExpired) {
      if (role.name === "prospective") {
        this.#quorum.giveUpStanding(role);
        return 0;
      }
      const longest = config["controller.quorum.election.backoff.max.ms"];
      const pause = decisions.pauseAfterLoss(role.attempt, longest, context.random);
      if (pause !== null) role.pause = new WallTimer(now, pause);
      else if (isExpired) this.#quorum.standForElection();
      return (role.pause ?? role.election).remaining(now);
    }
    const { lastEpoch, endOffset } = this.#quorum.log;
    const requestTo = (voter: number) => ({
      clusterId: this.#quorum.options.clusterId,
      candidateId: this.#quorum.options.id,
      candidateEpoch: this.#quorum.epoch,
      lastOffsetEpoch: lastEpoch,
      lastOffset: endOffset,
      voterId: voter,
      ...this.#quorum.directoryOf(voter),
      preVote: role.name === "prospective",
    });
    const open = (voter: number) => !role.ballot.hasResponded(voter);
    const left = this.#each(open, now, (voter) =>
      this.#peers.ask(voter, "Vote", requestTo(voter), (response) => this.#voted(voter, response)),
    );
    return Math.min(left, role.election.remaining(now));
  }

  /** Resends BeginQuorumEpoch periodically, for voters that missed it [KRA-15]. */
  announce({ state }: As<"leader">, now: number): number {
    const left = state.announcement.remaining(now);
    if (left > 0) return left;
    const { config, decisions, id: leaderId } = this.#quorum.options;
    const { epoch: leaderEpoch } = this.#quorum;
    const period = Math.floor(config["controller.quorum.fetch.timeout.ms"] / 2);
    state.announcement.reset(now, period);
    const isFetching = (voter: number) => {
      const { lastFetchTimestamp } = state.contactOf(voter, now);
      return lastFetchTimestamp >= 0 && now - lastFetchTimestamp < period;
    };
    this.#each(
      (voter) => decisions.announcesTo(isFetching(voter)),
      now,
      (voterId) => {
        const directory = this.#quorum.directoryOf(voterId);
        const request = { leaderId, leaderEpoch, voterId, ...directory };
        this.#peers.ask(voterId, "BeginQuorumEpoch", request, (response) =>
          this.#received(response),
        );
      },
    );
    return period;
  }

  resigned({ election, successors, reported }: As<"resigned">, now: number): number {
    const left = election.remaining(now);
    if (left === 0) {
      const { isVoter, options } = this.#quorum;
      if (options.decisions.standsAfterResigning(isVoter)) this.#quorum.standForElection();
      else this.#quorum.unattach(this.#quorum.epoch + 1);
      return 0;
    }
    const { id: leaderId } = this.#quorum.options;
    const request = {
      leaderId,
      leaderEpoch: this.#quorum.epoch,
      preferredSuccessors: successors,
    };
    const requested = this.#each(
      (voter) => !reported.has(voter),
      now,
      (voter) =>
        this.#peers.ask(voter, "EndQuorumEpoch", request, (response) => {
          const outcome = this.#received(response);
          if (response.errorCode === ErrorCode.NONE) reported.add(voter);
          return outcome;
        }),
    );
    return Math.min(left, requested);
  }

  /** Sends to each selected voter that is ready. Returns the time until the next one is ready. */
  #each(
    isMeant: (voter: number) => boolean,
    now: number,
    request: (voter: number) => void,
  ): number {
    let next = Number.POSITIVE_INFINITY;
    for (const voter of this.#quorum.voterIds) {
      if (voter === this.#quorum.options.id || !isMeant(voter)) continue;
      const left = this.#peers.freeIn(voter, now);
      if (left === 0) request(voter);
      else next = Math.min(next, left);
    }
    return next;
  }

  // --- responses ---------------------------------------------------------------------------------

  /**
   * Handles the epoch and leader in any response. Returns null if the caller should process the
   * rest [KRA-13].
   */
  takeIn({ errorCode, leaderId, leaderEpoch }: QuorumResponse): ResponseOutcome | null {
    const { epoch, leaderId: known } = this.#quorum;
    if (leaderEpoch < epoch || errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) return "nothing new";
    const fenced =
      errorCode === ErrorCode.FENCED_LEADER_EPOCH || errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (leaderEpoch > epoch || fenced) {
      this.#quorum.learn(leaderEpoch, leaderId);
      return "nothing new";
    }
    if (leaderId >= 0 && known < 0 && leaderId !== this.#quorum.options.id) {
      this.#quorum.learn(leaderEpoch, leaderId);
      return errorCode === ErrorCode.NONE ? null : "nothing new";
    }
    if (errorCode === ErrorCode.BROKER_NOT_AVAILABLE) return "failed";
    if (errorCode === ErrorCode.INVALID_REQUEST) this.#quorum.halt("it sent an invalid request");
    return null;
  }

  #received(response: QuorumResponse): ResponseOutcome {
    return this.takeIn(response) ?? "served";
  }

  /** A late vote still counts, even if the election seemed lost or the ballot was restarted. */
  #voted(voter: number, response: VoteResponse): ResponseOutcome {
    const known = this.takeIn(response);
    if (known !== null) return known;
    const { role } = this.#quorum;
    if (!("ballot" in role)) return "served";
    if (response.errorCode === ErrorCode.NONE) {
      role.ballot.record(voter, response.voteGranted);
      if (role.ballot.isWon) this.#quorum.win();
    }
    assertVoteCounted(this.#quorum, role.ballot, voter, response);
    return "served";
  }

  // --- requests -------------------------------------------------------------------------------------

  /**
   * A higher epoch is adopted even if the vote is denied, which deposes a healthy leader (known
   * weakness) [KRA-12].
   */
  vote(request: VoteRequest): VoteResponse {
    const quorum = this.#quorum;
    const reject = (errorCode: number) => ({
      ...quorum.responseWith(errorCode),
      voteGranted: false,
    });
    const { candidateId, candidateEpoch, lastOffsetEpoch, lastOffset, preVote } = request;
    if (request.clusterId !== quorum.options.clusterId) {
      return reject(ErrorCode.INCONSISTENT_CLUSTER_ID);
    }
    if (!preVote && lastOffsetEpoch >= candidateEpoch) return reject(ErrorCode.INVALID_REQUEST);
    if (candidateEpoch < quorum.epoch) return reject(ErrorCode.FENCED_LEADER_EPOCH);
    if (candidateEpoch > quorum.epoch) quorum.unattach(candidateEpoch);
    if (!quorum.isMeant(request)) return reject(ErrorCode.INVALID_VOTER_KEY);
    const end = { epoch: lastOffsetEpoch, offset: lastOffset };
    const { voting } = quorum;
    const { decisions } = quorum.options;
    if (preVote) {
      const voteGranted = decisions.grantsPreVote(voting, end);
      if (voteGranted) this.#reportVote(request);
      return { ...quorum.responseWith(ErrorCode.NONE), voteGranted };
    }
    const voteGranted = decisions.grantsVote(voting, candidateId, end);
    if (voteGranted) {
      // A voter repeats its vote even if its log has grown since.
      if (voting.votedFor !== candidateId) this.#reportVote(request);
      quorum.reportAccepted("Vote", candidateEpoch);
      const { epoch } = quorum;
      quorum.grant(candidateId);
      const { id: controller } = quorum.options;
      quorum.observe({ kind: "QuorumVoteGranted", controller, epoch, candidate: candidateId });
    }
    return { ...quorum.responseWith(ErrorCode.NONE), voteGranted };
  }

  #reportVote({ candidateId, lastOffsetEpoch, lastOffset }: VoteRequest): void {
    const { options, log } = this.#quorum;
    options.context.observeStep<VoteCast>({
      kind: "VoteCast",
      controller: options.id,
      candidate: candidateId,
      candidateLog: { epoch: lastOffsetEpoch, offset: lastOffset },
      ownLog: { epoch: log.lastEpoch, offset: log.endOffset },
    });
  }

  begin(request: BeginQuorumEpochRequest): QuorumResponse {
    const { leaderId, leaderEpoch } = request;
    const quorum = this.#quorum;
    if (leaderEpoch < quorum.epoch) return quorum.responseWith(ErrorCode.FENCED_LEADER_EPOCH);
    quorum.learn(leaderEpoch, leaderId);
    return quorum.responseWith(
      quorum.isMeant(request) ? ErrorCode.NONE : ErrorCode.INVALID_VOTER_KEY,
    );
  }

  /**
   * The most caught-up successor starts an election immediately, and the others follow in order
   * [KRA-17].
   */
  end({ leaderId, leaderEpoch, preferredSuccessors }: EndQuorumEpochRequest): QuorumResponse {
    const quorum = this.#quorum;
    if (leaderEpoch < quorum.epoch) return quorum.responseWith(ErrorCode.FENCED_LEADER_EPOCH);
    quorum.learn(leaderEpoch, leaderId);
    const { role } = quorum;
    if (role.name === "follower" && role.leader === leaderId) {
      const longest = quorum.options.config["controller.quorum.election.backoff.max.ms"];
      const delay = successionDelay(preferredSuccessors, quorum.options.id, longest);
      role.fetch.reset(quorum.now, delay);
    }
    return quorum.responseWith(ErrorCode.NONE);
  }
}

/** Milliseconds until a successor stands for election. */
export function successionDelay(
  successors: readonly number[],
  id: number,
  longest: number,
): number {
  const place = successors.indexOf(id);
  if (successors.length === 0 || place === 0) return 0;
  if (place < 0) return longest;
  return Math.min(longest, (longest >> (successors.length - 1)) << (place - 1));
}
