/**
 * Delays responses to group members. Since Kafka 4.0, each member request counts as a write: it
 * waits until all earlier records of the group's partition are replicated, and fails on timeout
 * [CRT-1, CRT-4].
 *
 * Each method returns the response, or null if it is sent later through `respond`.
 */
import type { ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../../protocol/messages/groups.ts";
import type { Caller, JoinCallback, SyncCallback } from "./group-member.ts";
import type { CoordinatorParts, GroupTable } from "./group-table.ts";
import { failedSync, type Membership } from "./membership.ts";
import { failedJoin } from "./rebalances.ts";

type HeartbeatResponse = ResponseBody["Heartbeat"];
type Respond<Response> = (response: Response) => void;

export class MemberResponses {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #membership: Membership;

  constructor(parts: CoordinatorParts, table: GroupTable, membership: Membership) {
    this.#parts = parts;
    this.#table = table;
    this.#membership = membership;
  }

  /**
   * The response is not delayed, but a waiting join can fail on a replication timeout. The member
   * still counts as joined.
   */
  join(request: JoinGroupRequest, caller: Caller, respond: JoinCallback): JoinGroupResponse | null {
    const first = once(respond);
    const response = this.#membership.join(request, caller, first);
    if (response !== null || !this.#waits(request)) return response;
    return this.#afterwards(request, (errorCode) => {
      if (errorCode !== ErrorCode.NONE) first(failedJoin("", errorCode));
    });
  }

  /** Works like `join`. */
  sync(request: SyncGroupRequest, respond: SyncCallback): SyncGroupResponse | null {
    const first = once(respond);
    const response = this.#membership.sync(request, first);
    if (response !== null || !this.#waits(request)) return response;
    return this.#afterwards(request, (errorCode) => {
      if (errorCode !== ErrorCode.NONE) first(failedSync(errorCode));
    });
  }

  heartbeat(
    request: HeartbeatRequest,
    respond: Respond<HeartbeatResponse>,
  ): HeartbeatResponse | null {
    const errorCode = this.#membership.heartbeat(request);
    const beginsSession =
      errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
    if (!beginsSession || !this.#waits(request)) return { errorCode };
    return this.#afterwards(request, (code) =>
      respond({ errorCode: code === ErrorCode.NONE ? errorCode : code }),
    );
  }

  leave(
    request: LeaveGroupRequest,
    respond: Respond<LeaveGroupResponse>,
  ): LeaveGroupResponse | null {
    const response = this.#membership.leave(request);
    if (response.errorCode !== ErrorCode.NONE || !this.#waits(request)) return response;
    return this.#afterwards(request, (errorCode) =>
      respond(errorCode === ErrorCode.NONE ? response : { errorCode, members: [] }),
    );
  }

  #waits({ groupId }: { readonly groupId: string }): boolean {
    const { decisions, topic } = this.#parts;
    if (!decisions.respondsWhenReplicated() || this.#table.get(groupId) === undefined) return false;
    const home = topic.partitionOf(groupId);
    return topic.replicatedEnd(home) < topic.writtenEnd(home);
  }

  #afterwards({ groupId }: { readonly groupId: string }, done: Respond<number>): null {
    const { decisions, topic } = this.#parts;
    topic.whenReplicated(topic.partitionOf(groupId), (code) =>
      done(decisions.errorOfAssignment(code)),
    );
    return null;
  }
}

function once<Response>(respond: Respond<Response>): Respond<Response> {
  let hasResponded = false;
  return (response) => {
    if (hasResponded) return;
    hasResponded = true;
    respond(response);
  };
}
