/** What a voter's response and new state must be, given only its epoch and the request [KRA-12], [KRA-15]. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type { QuorumResponse, VoteRequest } from "../../protocol/quorum-messages.ts";
import type { QuorumState } from "./quorum-state.ts";

export type ElectionRequest =
  | { readonly leaderEpoch: number; readonly leaderId: number }
  | VoteRequest;

/** `before` is the voter's epoch when the request arrived. A Vote request names no leader. */
export function assertElectionAnswered(
  { options: { context }, epoch, leaderId }: QuorumState,
  before: number,
  request: ElectionRequest,
  { errorCode, leaderEpoch }: QuorumResponse,
): void {
  if (!context.alive || errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) return;
  // A voter that lost an election, followed the winner and then restarted stands in that epoch again.
  if (
    "preVote" in request &&
    !request.preVote &&
    request.lastOffsetEpoch >= request.candidateEpoch
  ) {
    context.assert(
      errorCode === ErrorCode.INVALID_REQUEST,
      "a voter rejects a candidate whose epoch already has records",
    );
    return;
  }
  const requested = "leaderEpoch" in request ? request.leaderEpoch : request.candidateEpoch;
  context.assert(
    (errorCode === ErrorCode.FENCED_LEADER_EPOCH) === requested < before,
    "a voter fences exactly the requests of earlier epochs",
  );
  context.assert(epoch === Math.max(before, requested), "a voter adopts a request's later epoch");
  context.assert(leaderEpoch === epoch, "a voter responds with its epoch");
  context.assert(
    !("leaderId" in request) || requested < before || leaderId === request.leaderId,
    "a voter learns the leader that begins or ends its epoch",
  );
}
