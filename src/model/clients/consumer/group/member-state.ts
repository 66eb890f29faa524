/** A member's view of its own membership, shared by the group client's components [GRP-80..86]. */
import { NO_GENERATION, NO_MEMBER_ID } from "../../../../protocol/constants.ts";
import { ErrorCode } from "../../../../protocol/errors.ts";
import { KafkaClientError } from "../../api.ts";
import { ClientErrorCode } from "../../errors.ts";

/** The member's identity in the group. Immutable. */
export interface Generation {
  readonly id: number;
  readonly memberId: string;
  /** The assignor that the group uses. */
  readonly protocol: string | null;
}

export const NO_MEMBERSHIP: Generation = {
  id: NO_GENERATION,
  memberId: NO_MEMBER_ID,
  protocol: null,
};

/** What commits need to know about a member, whichever its protocol. */
export interface Membership {
  readonly generation: Generation;
  /** Returns the error if the member cannot commit now. */
  commitError(): KafkaClientError | null;
  /**
   * Returns the application's error if the coordinator has fenced a commit. `unchanged` is true if
   * the member is still in the generation of the request [CON-7].
   */
  commitRejected(errorCode: number, unchanged: boolean): KafkaClientError | null;
}

/** The member has lost its generation, so its partitions may belong to another member. */
export function commitFailed(): KafkaClientError {
  const message = "the member is no longer part of an active group";
  return new KafkaClientError(ClientErrorCode.COMMIT_FAILED, message, true);
}

/** The next poll completes the rebalance; then the commit may be tried again. */
function rebalancing(): KafkaClientError {
  const message = "the group is rebalancing: poll, then commit what is still assigned";
  return new KafkaClientError(ClientErrorCode.REBALANCE_IN_PROGRESS, message, true);
}

/** A member on the classic protocol. */
export class MemberState implements Membership {
  /** `preparing` while JoinGroup is in flight, and `completing` while SyncGroup is. */
  phase: "unjoined" | "preparing" | "completing" | "stable" = "unjoined";
  generation: Generation = NO_MEMBERSHIP;
  /** The next poll joins again. */
  rejoinNeeded = true;
  /** The revocation step has run since the last assignment. */
  prepared = false;
  /** The last id that was forgotten. */
  formerId: string = NO_MEMBER_ID;

  /** Called when the coordinator rejects the generation or the member id [GRP-86]. */
  reset(forgetMemberId: boolean): void {
    const { memberId } = this.generation;
    if (forgetMemberId && memberId !== NO_MEMBER_ID) this.formerId = memberId;
    this.phase = "unjoined";
    this.generation = forgetMemberId ? NO_MEMBERSHIP : { ...NO_MEMBERSHIP, memberId };
    this.rejoinNeeded = true;
    // The partitions are lost and must be dropped before the next JoinGroup [GRP-81].
    this.prepared = false;
  }

  commitError(): KafkaClientError | null {
    if (this.phase === "stable") return null;
    return this.phase === "unjoined" ? commitFailed() : rebalancing();
  }

  commitRejected(errorCode: number, unchanged: boolean): KafkaClientError | null {
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) {
      this.rejoinNeeded = true;
      return rebalancing();
    }
    const isUnknown = errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
    if (!isUnknown && errorCode !== ErrorCode.ILLEGAL_GENERATION) return null;
    if (!unchanged && this.phase === "preparing") return rebalancing();
    if (unchanged) this.reset(isUnknown);
    return commitFailed();
  }

  /** The identity fields of a request. */
  identity(groupId: string, groupInstanceId: string | null) {
    const { id: generationId, memberId } = this.generation;
    return { groupId, generationId, memberId, groupInstanceId };
  }
}
