/** JoinGroup, SyncGroup, Heartbeat and LeaveGroup at the coordinator [GRP-30..47]. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  LeavingMember,
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../../protocol/messages/groups.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { BrokerConfig } from "../config.ts";
import { assertMayAdd, assertMemberAccepted } from "./assertions.ts";
import type { Group } from "./group.ts";
import { type Caller, type JoinCallback, Member, type SyncCallback } from "./group-member.ts";
import { type CoordinatorParts, type GroupTable, memberInfo } from "./group-table.ts";
import { failedJoin, joined, type Rebalances, respondToJoin } from "./rebalances.ts";
import type { MemberRejoined, StaticMemberRestored } from "./steps.ts";

const UUID_CHARACTERS = "0123456789abcdef";

export class Membership {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #rebalances: Rebalances;

  constructor(parts: CoordinatorParts, table: GroupTable, rebalances: Rebalances) {
    this.#parts = parts;
    this.#table = table;
    this.#rebalances = rebalances;
  }

  // --- join -----------------------------------------------------------------------------------------

  /** Returns the response, or null if it is sent later through `respond`. */
  join(request: JoinGroupRequest, caller: Caller, respond: JoinCallback): JoinGroupResponse | null {
    const { groupId, memberId } = request;
    const reject = (errorCode: number) => failedJoin(memberId, errorCode);
    const rejected = this.#table.admit(groupId);
    if (rejected !== ErrorCode.NONE) return reject(rejected);
    if (!hasValidSession(request, this.#parts.config)) {
      return reject(ErrorCode.INVALID_SESSION_TIMEOUT);
    }
    const known = this.#table.get(groupId);
    if (known === undefined && memberId !== "") return reject(ErrorCode.UNKNOWN_MEMBER_ID);
    const group = known ?? this.#table.getOrCreate(groupId);
    const response = this.#join(group, request, caller, respond);
    const { storesNewGroups, completesAfterRefusal } = this.#parts.decisions;
    if (response === null || completesAfterRefusal()) this.#rebalances.tryComplete(group);
    if (known === undefined && storesNewGroups()) this.#rebalances.storeNew(group);
    return response;
  }

  #join(
    group: Group,
    request: JoinGroupRequest,
    caller: Caller,
    respond: JoinCallback,
  ): JoinGroupResponse | null {
    const { memberId } = request;
    const reject = (errorCode: number, id = memberId) => failedJoin(id, errorCode);
    if (!this.#hasRoom(group, memberId)) {
      group.remove(memberId);
      return reject(ErrorCode.GROUP_MAX_SIZE_REACHED, "");
    }
    if (group.is("Dead")) return reject(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    if (!group.supports(request.protocolType, request.protocols)) {
      return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    return memberId === ""
      ? this.#joinNew(group, request, caller, respond)
      : this.#joinKnown(group, request, caller, respond);
  }

  /** True if the member fits within `group.max.size` [GRP-30]. */
  #hasRoom(group: Group, memberId: string): boolean {
    const most = this.#parts.config["group.max.size"];
    if (group.is("Empty", "Dead")) return true;
    const member = group.members.get(memberId);
    if (!group.is("PreparingRebalance")) return member !== undefined || group.members.size < most;
    return (member !== undefined && member.respondToJoin !== null) || group.waitingInJoin < most;
  }

  #joinNew(
    group: Group,
    request: JoinGroupRequest,
    caller: Caller,
    respond: JoinCallback,
  ): JoinGroupResponse | null {
    const { groupInstanceId, sessionTimeoutMs } = request;
    const memberId = `${groupInstanceId ?? caller.clientId}-${this.#uuid()}`;
    if (groupInstanceId === null && request.requireKnownMemberId !== false) {
      this.#rebalances.expectMember(group, memberId, sessionTimeoutMs);
      return failedJoin(memberId, ErrorCode.MEMBER_ID_REQUIRED);
    }
    const former = group.staticMembers.get(groupInstanceId ?? "");
    if (former === undefined) this.#add(group, memberId, request, caller, respond);
    else this.#replace(group, group.member(former), memberId, request, respond);
    return null;
  }

  #uuid(): string {
    const { random } = this.#parts.context;
    let id = "";
    for (const length of [8, 4, 4, 4, 12]) {
      if (id !== "") id += "-";
      for (let i = 0; i < length; i++) id += UUID_CHARACTERS[random.below(16)];
    }
    return id;
  }

  /** Adds a new member, which gets a longer timeout for its first join [GRP-35]. */
  #add(
    group: Group,
    memberId: string,
    request: JoinGroupRequest,
    caller: Caller,
    respond: JoinCallback,
  ): void {
    assertMayAdd(this.#parts.context, group, memberId);
    const member = new Member(memberId, caller, request);
    member.isNew = true;
    member.respondToJoin = respond;
    group.add(member, request.protocolType);
    this.#rebalances.welcome(group, member);
    this.#rebalances.prepare(group, "member joined", member.clientId);
  }

  /** Handles a static member that rejoins without a member id [GRP-33]. */
  #replace(
    group: Group,
    member: Member,
    memberId: string,
    request: JoinGroupRequest,
    respond: JoinCallback,
  ): void {
    const { decisions } = this.#parts;
    const formerId = member.memberId;
    const before = {
      protocols: decisions.restoresProtocols() ? member.protocols : request.protocols,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      sessionTimeoutMs: member.sessionTimeoutMs,
    };
    this.#table.state(group, {
      kind: "MemberRemoved",
      member: memberInfo(member),
      reason: "replaced",
    });
    // This first session timeout still uses the previous instance's value.
    this.#rename(group, member, memberId);
    this.#update(member, request, respond);
    if (group.is("PreparingRebalance")) return;
    const { rebalancesOnStaticRejoin, storesReplaced } = decisions;
    const isBetween = group.is("CompletingRebalance") && rebalancesOnStaticRejoin();
    if (isBetween || group.selectProtocol() !== group.protocolName) {
      this.#rebalances.prepare(group, "static member came back", member.clientId);
      return;
    }
    const assignments = new Map<string, Bytes>();
    for (const { memberId, assignment } of group.members.values()) {
      assignments.set(memberId, assignment);
    }
    const stored = (errorCode: number) => {
      const isCurrent = group.members.get(memberId) === member;
      if (!isCurrent && !decisions.reusesReplacedMember()) {
        if (errorCode === ErrorCode.NONE) return;
        group.miscount(request.protocols, -1);
        group.miscount(before.protocols, 1);
        return;
      }
      if (errorCode === ErrorCode.NONE) {
        welcomeBack(group, member, memberId);
        return;
      }
      member.respondToJoin = null;
      Object.assign(member, before);
      if (!isCurrent) return;
      this.#rename(group, member, formerId);
      const { context, topic } = this.#parts;
      const step = { home: topic.partitionOf(group.id), group: group.id, memberId: formerId };
      context.observeStep<StaticMemberRestored>({ kind: "StaticMemberRestored", ...step });
      respond({ ...failedJoin("", errorCode), generationId: group.generation });
    };
    if (storesReplaced()) this.#rebalances.store(group, assignments, stored);
    else stored(ErrorCode.NONE);
  }

  /** Requests waiting under the old id are fenced. */
  #rename(group: Group, member: Member, memberId: string): void {
    // A response lets the previous instance's next request in, which must already be fenced.
    const formerId = member.memberId;
    group.rename(member, memberId);
    respondToJoin(member, failedJoin(formerId, ErrorCode.FENCED_INSTANCE_ID));
    const { respondToSync } = member;
    member.respondToSync = null;
    respondToSync?.(failedSync(ErrorCode.FENCED_INSTANCE_ID));
    member.isNew &&= this.#parts.decisions.reusesReplacedMember();
    this.#rebalances.renewSession(group, member);
  }

  #update(member: Member, request: JoinGroupRequest, respond: JoinCallback): void {
    member.protocols = request.protocols;
    member.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
    member.sessionTimeoutMs = request.sessionTimeoutMs;
    member.respondToJoin = respond;
  }

  /**
   * Handles a known member. A rebalance starts if it is the leader or its metadata changed
   * [GRP-34].
   */
  #joinKnown(
    group: Group,
    request: JoinGroupRequest,
    caller: Caller,
    respond: JoinCallback,
  ): JoinGroupResponse | null {
    const { memberId, groupInstanceId, protocols } = request;
    if (group.pendingMembers.has(memberId)) {
      this.#add(group, memberId, request, caller, respond);
      return null;
    }
    const invalid = memberError(group, memberId, groupInstanceId);
    if (invalid !== ErrorCode.NONE) return failedJoin(memberId, invalid);
    const member = group.member(memberId);
    const same = member.matches(protocols);
    const leads = group.leaderId === memberId;
    if (group.is("Empty")) return failedJoin(memberId, ErrorCode.UNKNOWN_MEMBER_ID);
    if (group.is("CompletingRebalance") && same) return joined(group, member);
    if (group.is("Stable") && same && !leads) return joined(group, member, false);
    this.#update(member, request, respond);
    const step = { clientId: member.clientId, nextGeneration: group.generation + 1, protocols };
    this.#parts.context.observeStep<MemberRejoined>({ kind: "MemberRejoined", ...step });
    this.#rebalances.prepare(group, "member joined again", member.clientId);
    return null;
  }

  // --- sync -----------------------------------------------------------------------------------------

  /** Returns the response, or null if it is sent later through `respond` [GRP-40]. */
  sync(request: SyncGroupRequest, respond: SyncCallback): SyncGroupResponse | null {
    const { groupId, memberId, generationId } = request;
    const rejected = this.#table.admit(groupId);
    if (rejected !== ErrorCode.NONE) {
      const loading = rejected === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return failedSync(loading ? ErrorCode.REBALANCE_IN_PROGRESS : rejected);
    }
    const group = this.#table.get(groupId);
    if (group === undefined) return failedSync(ErrorCode.UNKNOWN_MEMBER_ID);
    const invalid = this.#syncError(group, request);
    if (invalid !== ErrorCode.NONE) return failedSync(invalid);
    assertMemberAccepted(this.#parts.context, group, memberId, generationId);
    this.#table.reportAccepted(group, "SyncGroup", memberId, generationId);
    const member = group.member(memberId);
    group.pendingSync.delete(memberId);
    if (group.is("Stable")) {
      if (this.#parts.decisions.countsLateSyncAsHeartbeat())
        this.#rebalances.renewSession(group, member);
      const { protocolType, protocolName } = group;
      const { assignment } = member;
      return { errorCode: ErrorCode.NONE, protocolType, protocolName, assignment };
    }
    member.respondToSync = respond;
    if (group.leaderId !== memberId) return null;
    const assignments = new Map(request.assignments.map((one) => [one.memberId, one.assignment]));
    this.#rebalances.store(group, assignments, (errorCode) => {
      // Another member may have joined while the record was being replicated.
      if (!group.is("CompletingRebalance") || group.generation !== generationId) return;
      if (errorCode === ErrorCode.NONE) this.#assign(group, assignments);
      else {
        this.#rebalances.failSyncs(group, errorCode);
        this.#rebalances.prepare(group, "assignment not stored", null);
      }
    });
    return null;
  }

  #syncError(group: Group, request: SyncGroupRequest): number {
    const { memberId, groupInstanceId, generationId, protocolType, protocolName } = request;
    if (group.is("Dead")) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const invalid = memberError(group, memberId, groupInstanceId);
    if (invalid !== ErrorCode.NONE) return invalid;
    if (generationId !== group.generation) return ErrorCode.ILLEGAL_GENERATION;
    const otherType = protocolType !== null && protocolType !== group.protocolType;
    if (otherType || (protocolName !== null && protocolName !== group.protocolName)) {
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }
    if (group.is("Empty")) return ErrorCode.UNKNOWN_MEMBER_ID;
    return group.is("PreparingRebalance") ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  #assign(group: Group, assignments: ReadonlyMap<string, Bytes>): void {
    for (const member of group.members.values()) {
      member.assignment = assignments.get(member.memberId) ?? "";
    }
    group.transitionTo("Stable", this.#parts.context.wallMillis());
    this.#rebalances.reportAssigned(group);
    this.#rebalances.respondToSyncs(group, ErrorCode.NONE);
  }

  // --- heartbeat, leave -------------------------------------------------------------------------------

  /** Returns NONE or the error that makes the member rejoin [GRP-45]. */
  heartbeat({ groupId, generationId, memberId, groupInstanceId }: HeartbeatRequest): number {
    const rejected = this.#table.admit(groupId);
    // Heartbeats succeed while the partition is loading.
    if (rejected === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return ErrorCode.NONE;
    if (rejected !== ErrorCode.NONE) return rejected;
    const group = this.#table.get(groupId);
    if (group === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (group.is("Dead")) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const invalid = memberError(group, memberId, groupInstanceId);
    if (invalid !== ErrorCode.NONE) return invalid;
    if (generationId !== group.generation) return ErrorCode.ILLEGAL_GENERATION;
    if (group.is("Empty")) return ErrorCode.UNKNOWN_MEMBER_ID;
    assertMemberAccepted(this.#parts.context, group, memberId, generationId);
    this.#table.reportAccepted(group, "Heartbeat", memberId, generationId);
    this.#rebalances.renewSession(group, group.member(memberId));
    return group.is("PreparingRebalance") ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  /** Members leave, and the others rebalance [GRP-47]. */
  leave({ groupId, members }: LeaveGroupRequest): LeaveGroupResponse {
    const rejected = this.#table.admit(groupId);
    if (rejected !== ErrorCode.NONE) return { errorCode: rejected, members: [] };
    const group = this.#table.get(groupId);
    if (group?.is("Dead")) return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, members: [] };
    return {
      errorCode: ErrorCode.NONE,
      members: members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        errorCode:
          group === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : this.#leaveOne(group, member),
      })),
    };
  }

  #leaveOne(group: Group, { memberId, groupInstanceId }: LeavingMember): number {
    if (group.pendingMembers.has(memberId)) {
      this.#rebalances.pendingLeft(group, memberId);
      return ErrorCode.NONE;
    }
    // An admin client may specify only the instance id.
    const id = memberId === "" ? group.staticMembers.get(groupInstanceId ?? "") : memberId;
    if (id === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    const invalid = memberError(group, id, groupInstanceId);
    if (invalid !== ErrorCode.NONE) return invalid;
    this.#rebalances.removeMember(group, group.member(id), "left");
    return ErrorCode.NONE;
  }
}

/**
 * Responds to a static member once its new id is persisted. A leader gets no response during a
 * rebalance [GRP-33].
 */
function welcomeBack(group: Group, member: Member, memberId: string): void {
  const leads = group.leaderId === memberId;
  if (leads && group.is("PreparingRebalance")) return;
  respondToJoin(member, { ...joined(group, member, leads), memberId, skipAssignment: leads });
}

export function hasValidSession({ sessionTimeoutMs }: JoinGroupRequest, config: BrokerConfig) {
  const isLongEnough = sessionTimeoutMs >= config["group.min.session.timeout.ms"];
  return isLongEnough && sessionTimeoutMs <= config["group.max.session.timeout.ms"];
}

/** Checks that the member id is in the group and matches the instance id [GRP-34]. */
export function memberError(group: Group, memberId: string, instanceId: string | null): number {
  if (instanceId !== null) {
    const current = group.staticMembers.get(instanceId);
    if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return current === memberId ? ErrorCode.NONE : ErrorCode.FENCED_INSTANCE_ID;
  }
  return group.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
}

export function failedSync(errorCode: number): SyncGroupResponse {
  return { errorCode, protocolType: null, protocolName: null, assignment: "" };
}
