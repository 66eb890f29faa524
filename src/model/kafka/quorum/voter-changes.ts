/**
 * Adds and removes voters on the quorum leader, one change at a time (KIP-853) [KRA-28].
 *
 * A written change is never rolled back, so after REQUEST_TIMED_OUT it may still take effect.
 */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import { MILLISECOND, type Timer } from "../../../sim/index.ts";
import type { VoterApi } from "../../protocol/controller-service.ts";
import type { MetadataRecord, VoterKey } from "../../protocol/metadata-records.ts";
import { assertVoterChange } from "./assertions.ts";
import type { LeaderState } from "./leader-state.ts";
import type { Peers } from "./peers.ts";
import type { QuorumState } from "./quorum-state.ts";

export type RespondAboutVoters = (response: ResponseBody[VoterApi]) => void;

/** An observer that has not fetched for this many milliseconds cannot be added. */
const HOUR = 3_600_000;

interface Asked {
  readonly respond: RespondAboutVoters;
  readonly timer: Timer;
  /** The end offset of the voters record, or null if it is not written yet. */
  end: number | null;
}

interface Parts {
  readonly quorum: QuorumState;
  readonly peers: Peers;
  readonly highWatermark: () => number;
  /** Appends immediately and returns the end offset, or null if not the leader. */
  readonly write: (records: readonly MetadataRecord[]) => number | null;
  readonly enter: (work: () => void) => void;
}

export class VoterChanges {
  readonly #parts: Parts;
  #requests: Asked | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  // --- requests ---------------------------------------------------------------------------------------

  describe(): ResponseBody["DescribeQuorum"] {
    const { quorum } = this.#parts;
    const { role, epoch: leaderEpoch, leaderId, log, now } = quorum;
    const known = { leaderId, leaderEpoch, highWatermark: this.#parts.highWatermark() };
    if (role.name !== "leader") {
      const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
      return { errorCode, ...known, currentVoters: [], observers: [] };
    }
    const { state } = role;
    const { ends, observers } = state;
    const observed = [...observers].map(([directory, { id, end }]) => ({ id, directory, end }));
    if (!quorum.isVoter) {
      // The leader is not a voter.
      const { options, directoryId: directory } = quorum;
      observed.unshift({ id: options.id, directory, end: log.endOffset });
    }
    return {
      errorCode: ErrorCode.NONE,
      ...known,
      currentVoters: log.voters.latest.map(({ voterId, voterDirectoryId }) => ({
        replicaId: voterId,
        replicaDirectoryId: voterDirectoryId,
        logEndOffset: ends.get(voterId) ?? -1,
        ...state.contactOf(voterId, now),
      })),
      observers: observed.map(({ id, directory, end }) => ({
        replicaId: id,
        replicaDirectoryId: directory,
        logEndOffset: end,
        ...state.contactOf(id, now),
      })),
    };
  }

  /** Writes the larger set once the new voter responds and has caught up at least once. */
  add(voter: RequestBody["AddRaftVoter"], respond: RespondAboutVoters): void {
    const { quorum, peers } = this.#parts;
    const state = this.#mayChange(respond);
    if (state === null) return;
    if (quorum.voterIds.includes(voter.voterId)) {
      respond(rejection(ErrorCode.DUPLICATE_VOTER, `The voter id for ${nameOf(voter)} is taken.`));
      return;
    }
    // The request of an earlier attempt can still be in flight, or have just failed.
    if (peers.freeIn(voter.voterId, quorum.now) > 0) {
      respond(
        rejection(ErrorCode.REQUEST_TIMED_OUT, `${nameOf(voter)} is not ready for requests.`),
      );
      return;
    }
    const requested = this.#begin(respond);
    if (!quorum.options.voters.some(({ id }) => id === voter.voterId)) return;
    peers.ask(voter.voterId, "ApiVersions", {}, () => {
      if (this.#requests !== requested) return "served";
      const observer = state.observers.get(voter.voterDirectoryId);
      const isAlive = observer !== undefined && quorum.now - observer.fetchedAt < HOUR;
      if (isAlive && observer.wasCaughtUp) this.#write([...quorum.log.voters.latest, voter]);
      else this.#end(rejection(ErrorCode.REQUEST_TIMED_OUT, `${nameOf(voter)} is not caught up.`));
      return "served";
    });
  }

  /** The leader can remove itself. It keeps leading until the change commits [K-12]. */
  remove(voter: RequestBody["RemoveRaftVoter"], respond: RespondAboutVoters): void {
    if (this.#mayChange(respond) === null) return;
    const { latest } = this.#parts.quorum.log.voters;
    const { voterId, voterDirectoryId } = voter;
    const left = latest.filter(
      (one) => one.voterId !== voterId || one.voterDirectoryId !== voterDirectoryId,
    );
    if (left.length === latest.length || left.length === 0) {
      const why = left.length === 0 ? "is the only voter" : "is no voter";
      respond(rejection(ErrorCode.VOTER_NOT_FOUND, `${nameOf(voter)} ${why}.`));
      return;
    }
    this.#begin(respond);
    this.#write(left);
  }

  /** Returns null after responding with an error. */
  #mayChange(respond: RespondAboutVoters): LeaderState | null {
    const { quorum, highWatermark } = this.#parts;
    const { role, options, log } = quorum;
    if (role.name !== "leader") {
      respond(rejection(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This node does not lead the quorum."));
    } else if (options.config["kraft.version"] === 0) {
      const message = "The voters are those of the configuration: kraft.version is 0.";
      respond(rejection(ErrorCode.UNSUPPORTED_VERSION, message));
    } else if (this.#requests !== null || highWatermark() <= log.voters.offset) {
      respond(rejection(ErrorCode.REQUEST_TIMED_OUT, "Another voter change is in progress."));
    } else return role.state;
    return null;
  }

  #begin(respond: RespondAboutVoters): Asked {
    const { quorum, enter } = this.#parts;
    const { context, config } = quorum.options;
    const limit = config["controller.quorum.request.timeout.ms"] * MILLISECOND;
    const timer = context.after(limit, () =>
      enter(() => this.#end(rejection(ErrorCode.REQUEST_TIMED_OUT, "The voter change timed out."))),
    );
    const requested = { respond, timer, end: null };
    this.#requests = requested;
    return requested;
  }

  #write(voters: readonly VoterKey[]): void {
    assertVoterChange(this.#parts.quorum, voters.length);
    const end = this.#parts.write([{ type: "Voters", voters }]);
    if (this.#requests !== null) this.#requests.end = end;
  }

  #end(response: ResponseBody["AddRaftVoter"]): void {
    const requested = this.#requests;
    if (requested === null) return;
    this.#requests = null;
    requested.timer.cancel();
    requested.respond(response);
  }

  // --- completion --------------------------------------------------------------------------------

  /**
   * Called when the high watermark may have moved. A leader that removed itself resigns now. If the
   * request has already timed out, it keeps leading as a non-voter (known weakness) [KRA-28].
   */
  look(): void {
    const { quorum, highWatermark } = this.#parts;
    const end = this.#requests?.end ?? null;
    if (end === null || highWatermark() < end) return;
    this.#end({ errorCode: ErrorCode.NONE, errorMessage: null });
    if (!quorum.isVoter) quorum.resign();
  }

  onLeadershipLost(): void {
    this.#end(rejection(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This node is no longer the leader."));
  }
}

function rejection(errorCode: number, errorMessage: string): ResponseBody["AddRaftVoter"] {
  return { errorCode, errorMessage };
}

function nameOf({ voterId, voterDirectoryId }: VoterKey): string {
  return `controller ${voterId} with directory ${voterDirectoryId}`;
}
