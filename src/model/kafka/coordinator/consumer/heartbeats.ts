/** ConsumerGroupHeartbeat, with which a member joins, reports and leaves [CGP-10..15, CGP-50, CGP-51]. */
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from "../../../../protocol/constants.ts";
import { ErrorCode } from "../../../../protocol/errors.ts";
import type {
  ConsumerGroupHeartbeatRequest as Request,
  ConsumerGroupHeartbeatResponse as Response,
} from "../../../../protocol/messages/groups.ts";
import { byTopicId, partitionKeys } from "../../../protocol/partition-keys.ts";
import { newUuid } from "../../../protocol/random-ids.ts";
import type { BrokerConfig } from "../../config.ts";
import type { Group } from "../group.ts";
import type { Caller } from "../group-member.ts";
import type { CoordinatorParts, GroupTable } from "../group-table.ts";
import { groupKey } from "../offset-records.ts";
import type { Rebalances } from "../rebalances.ts";
import { assignorNames } from "./assignors.ts";
import {
  assignmentRecord,
  type ConsumerGroup,
  type ConsumerMember,
  type Held,
  NEW_GROUP,
  NOTHING,
  staticMember,
} from "./consumer-group.ts";
import type { ConsumerGroups } from "./consumer-groups.ts";
import { acceptsHeartbeat, identify } from "./fencing.ts";
import { type Cause, GroupChange, preferredAssignor } from "./group-change.ts";
import { mayUpgrade, upgrade } from "./migration.ts";
import { compilePattern } from "./patterns.ts";

type Respond = (response: Response) => void;

function failed(errorCode: number): Response {
  return { errorCode, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}

/** Returns NONE or the error for a request that is invalid whatever the group's state [CGP-10]. */
function requestError(request: Request, config: BrokerConfig): number {
  const { memberEpoch, memberId, instanceId, serverAssignor } = request;
  const isBlank = (text: string | null) => text?.trim() === "";
  const subscribes = request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null;
  const canJoin =
    subscribes && request.rebalanceTimeoutMs !== -1 && request.topicPartitions?.length === 0;
  const isInvalid =
    [request.groupId, instanceId, request.rackId].some(isBlank) ||
    (memberEpoch === 0 ? !canJoin : isBlank(memberId)) ||
    (memberEpoch === STATIC_LEAVE_EPOCH && instanceId === null) ||
    memberEpoch < STATIC_LEAVE_EPOCH;
  if (isInvalid) return ErrorCode.INVALID_REQUEST;
  const offered = assignorNames(config["group.consumer.assignors"]);
  const isOffered = serverAssignor === null || offered.includes(serverAssignor);
  return isOffered ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_ASSIGNOR;
}

/** True if `group.consumer.max.size` keeps the member out. */
export function isFull(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
  config: BrokerConfig,
): boolean {
  if (group.members.has(memberId) || staticMember(group, instanceId) !== undefined) return false;
  return group.members.size >= config["group.consumer.max.size"];
}

/** Why a member's request increments the group epoch. */
export function causeOf({ before }: GroupChange, memberId: string, client: string): Cause {
  const reason = before.members.has(memberId) ? "subscription changed" : "member joined";
  return { reason, client };
}

function sameHeld(a: Held, b: Held): boolean {
  return a.size === b.size && [...a].every(([key, epoch]) => b.get(key) === epoch);
}

export class ConsumerHeartbeats {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #groups: ConsumerGroups;
  readonly #rebalances: Rebalances;

  constructor(
    parts: CoordinatorParts,
    table: GroupTable,
    groups: ConsumerGroups,
    rebalances: Rebalances,
  ) {
    this.#parts = parts;
    this.#table = table;
    this.#groups = groups;
    this.#rebalances = rebalances;
  }

  /** Returns an error response, or null if the response is sent through `respond`. */
  handle(request: Request, caller: Caller, reply: Respond): Response | null {
    const { config } = this.#parts;
    if (config["group.version"] < 1) return failed(ErrorCode.UNSUPPORTED_VERSION);
    const converted: Group[] = [];
    const errorCode =
      requestError(request, config) ||
      this.#table.admit(request.groupId) ||
      (request.memberEpoch < 0
        ? this.#leave(request, reply)
        : this.#heartbeat(request, caller, reply, converted));
    // A response admits the next request of its connection, which must not find a half-converted group.
    for (const classic of converted) this.#rebalances.interrupt(classic);
    return errorCode === ErrorCode.NONE ? null : failed(errorCode);
  }

  /** Starts a change, which for a joining member may create the group, or convert it and add it to `converted`. */
  #open({ groupId, memberEpoch }: Request, converted: Group[]): GroupChange | number {
    const existing = this.#groups.change(groupId);
    if (existing !== null) return existing;
    if (memberEpoch !== 0) return ErrorCode.GROUP_ID_NOT_FOUND;
    const change = new GroupChange(this.#parts, groupId, NEW_GROUP);
    const classic = this.#table.get(groupId);
    if (classic === undefined) return change;
    change.entries.push({ key: groupKey(groupId), value: null });
    if (classic.is("Empty")) return change;
    if (!mayUpgrade(classic, this.#parts.config)) return ErrorCode.GROUP_ID_NOT_FOUND;
    converted.push(classic);
    return this.#upgrade(classic, change);
  }

  #upgrade(classic: Group, conversion: GroupChange): GroupChange | number {
    const errorCode = upgrade(classic, conversion);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    for (const { memberId, sessionTimeoutMs } of classic.members.values()) {
      this.#groups.renewSession(classic.id, memberId, sessionTimeoutMs);
    }
    const change = new GroupChange(this.#parts, classic.id, conversion.group);
    change.entries.push(...conversion.entries);
    return change;
  }

  /** Returns NONE or the error that rejects the sender. It may replace a static member. */
  #admit(change: GroupChange, request: Request, memberId: string): number {
    const { memberEpoch, instanceId, topicPartitions } = request;
    const { config, decisions } = this.#parts;
    const { group } = change;
    if (isFull(group, memberId, instanceId, config)) return ErrorCode.GROUP_MAX_SIZE_REACHED;
    if (memberEpoch === 0 && instanceId !== null) {
      const old = staticMember(group, instanceId);
      if (old === undefined) return ErrorCode.NONE;
      // Unlike in a classic group, the old process wins until its session expires [CGP-51].
      const isReleased = old.epoch === STATIC_LEAVE_EPOCH || old.metadata.classic !== null;
      if (!isReleased) return ErrorCode.UNRELEASED_INSTANCE_ID;
      change.replace(old, memberId);
      return ErrorCode.NONE;
    }
    const rejoins = decisions.rejoinsWithEpochZero() || !group.members.has(memberId);
    if (memberEpoch === 0 && rejoins) return ErrorCode.NONE;
    const member = identify(group, memberId, instanceId);
    if (typeof member === "number") return member;
    const owned = topicPartitions === null ? null : partitionKeys(topicPartitions);
    const isCurrent = acceptsHeartbeat(member, memberEpoch, owned);
    return isCurrent ? ErrorCode.NONE : ErrorCode.FENCED_MEMBER_EPOCH;
  }

  #heartbeat(request: Request, caller: Caller, reply: Respond, converted: Group[]): number {
    const { groupId, topicPartitions, subscribedTopicRegex: pattern } = request;
    const change = this.#open(request, converted);
    if (typeof change === "number") return change;
    // Only version 0 leaves the ID to the coordinator.
    const memberId = request.memberId || newUuid(this.#parts.context.random);
    const rejected = this.#admit(change, request, memberId);
    if (rejected !== ErrorCode.NONE) return rejected;
    if (pattern && compilePattern(pattern) === null) return ErrorCode.INVALID_REGULAR_EXPRESSION;
    const before = change.member(memberId);
    const hasChanged = this.#subscribe(change, before, request, caller);
    change.assign(memberId);
    const owned = topicPartitions === null ? null : partitionKeys(topicPartitions);
    const hasMoved = change.reconcile(memberId, owned, hasChanged);
    const member = change.member(memberId);
    const isFullRequest =
      request.rebalanceTimeoutMs !== -1 &&
      (request.subscribedTopicNames !== null || pattern !== null) &&
      owned !== null;
    const sendsLeave = isFullRequest || !sameHeld(before.assigned, member.assigned);
    const response: Response = {
      errorCode: ErrorCode.NONE,
      memberId,
      memberEpoch: member.epoch,
      heartbeatIntervalMs: this.#parts.config["group.consumer.heartbeat.interval.ms"],
      assignment: sendsLeave ? { topicPartitions: byTopicId(member.assigned.keys()) } : null,
    };
    const written = () => {
      if (hasMoved) this.#groups.awaitRevocation(groupId, member);
      this.#groups.renewSession(groupId, memberId);
      this.#groups.refreshPatterns(change);
    };
    this.#table.reportEpochAccepted(groupId, memberId, request.memberEpoch, null);
    this.#groups.append(change, written, respond(reply, response));
    return ErrorCode.NONE;
  }

  /** Applies the fields that the request carries. Returns true if the subscription changed. */
  #subscribe(change: GroupChange, member: ConsumerMember, request: Request, by: Caller): boolean {
    const { memberId, metadata: old } = member;
    const { rebalanceTimeoutMs } = request;
    const { hasChanged, isKnown } = change.subscribe(memberId, {
      instanceId: request.instanceId ?? old.instanceId,
      rackId: request.rackId ?? old.rackId,
      clientId: by.clientId,
      clientHost: by.clientHost,
      subscribedTopicNames: request.subscribedTopicNames ?? old.subscribedTopicNames,
      subscribedTopicRegex: request.subscribedTopicRegex ?? old.subscribedTopicRegex,
      rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? old.rebalanceTimeoutMs : rebalanceTimeoutMs,
      serverAssignor: request.serverAssignor ?? old.serverAssignor,
      classic: null,
    });
    const hasNewAssignor =
      preferredAssignor(change.before, this.#parts) !==
      preferredAssignor(change.group, this.#parts, memberId);
    const cause = isKnown || hasNewAssignor ? causeOf(change, memberId, by.clientId) : null;
    this.#groups.checkTopics(change, cause);
    return hasChanged;
  }

  #leave({ groupId, memberId, memberEpoch, instanceId }: Request, reply: Respond): number {
    const change = this.#groups.change(groupId);
    if (change === null) return ErrorCode.GROUP_ID_NOT_FOUND;
    const member = identify(change.group, memberId, instanceId);
    if (typeof member === "number") return member;
    const done = respond(reply, { ...failed(ErrorCode.NONE), memberId, memberEpoch });
    if (memberEpoch === LEAVE_EPOCH) this.#groups.remove(change, [member], "left", done);
    else {
      // The member keeps its partitions for its next process, and its session runs on [CGP-50].
      const assigned = new Map([...member.assigned.keys()].map((key) => [key, 0]));
      const away = { ...member, epoch: STATIC_LEAVE_EPOCH, assigned, revoking: NOTHING };
      change.write(assignmentRecord(memberId, away));
      this.#groups.append(change, () => {}, done);
    }
    return ErrorCode.NONE;
  }
}

function respond(reply: Respond, response: Response): (errorCode: number) => void {
  return (errorCode) => reply(errorCode === ErrorCode.NONE ? response : failed(errorCode));
}
