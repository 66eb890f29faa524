/** A member's view of its own membership, shared by the group client's components [GRP-80..86]. */
import { NO_GENERATION, NO_MEMBER_ID } from "../../../../protocol/constants.ts";

/** The member's identity in the group. Immutable. */
export interface Generation {
  readonly id: number;
  readonly memberId: string;
  /** The assignor that the group uses. */
  readonly protocol: string | null;
}

export const NOBODY: Generation = { id: NO_GENERATION, memberId: NO_MEMBER_ID, protocol: null };

export class MemberState {
  /** `preparing` while JoinGroup is in flight, and `completing` while SyncGroup is. */
  phase: "unjoined" | "preparing" | "completing" | "stable" = "unjoined";
  generation: Generation = NOBODY;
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
    this.generation = forgetMemberId ? NOBODY : { ...NOBODY, memberId };
    this.rejoinNeeded = true;
    // The partitions are lost and must be dropped before the next JoinGroup [GRP-81].
    this.prepared = false;
  }

  /** The identity fields of a request. */
  identity(groupId: string, groupInstanceId: string | null) {
    const { id: generationId, memberId } = this.generation;
    return { groupId, generationId, memberId, groupInstanceId };
  }
}
