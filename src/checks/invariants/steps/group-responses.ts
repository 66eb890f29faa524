/**
 * Derives from a group's state whether a member's request must be fenced, and with which error. A client
 * reacts to each error differently: it retries, rejoins, drops its partitions or shuts down.
 */
import type {
  ConsumerGroup,
  ConsumerMember,
} from "../../../model/kafka/coordinator/consumer/consumer-group.ts";
import type {
  GroupRequestAnswered,
  GroupSnapshot,
} from "../../../model/kafka/coordinator/request-steps.ts";
import { STATIC_LEAVE_EPOCH } from "../../../protocol/constants.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import { failure, type Problem } from "../../problem.ts";

const { NONE, UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS } = ErrorCode;

/** Only the group's state can cause these errors. A failed write causes others. */
const VERDICTS: ReadonlySet<number> = new Set([
  NONE,
  UNKNOWN_MEMBER_ID,
  ILLEGAL_GENERATION,
  REBALANCE_IN_PROGRESS,
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNRELEASED_INSTANCE_ID,
  ErrorCode.GROUP_MAX_SIZE_REACHED,
]);

/** An error code, or null if the state at the request's arrival does not determine the response. */
type Expected = number | null;

export function keysOf(
  topics: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
): string[] {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((one) => `${topicId}/${one}`));
}

/** The partitions of a member's target that another member still has. */
export function awaitedBy(group: ConsumerGroup, { memberId, assigned }: ConsumerMember): string[] {
  const others = [...group.members.values()].filter((one) => one.memberId !== memberId);
  return (group.targets.get(memberId) ?? []).filter(
    (key) =>
      !assigned.has(key) && others.some((one) => one.assigned.has(key) || one.revoking.has(key)),
  );
}

export function hasMember({ consumer, members }: GroupSnapshot, memberId: string): boolean {
  return consumer?.members.has(memberId) ?? members.some((one) => one.memberId === memberId);
}

export function holderOf(group: GroupSnapshot, instanceId: string | null): string | undefined {
  if (instanceId === null) return undefined;
  for (const { memberId, metadata } of group.consumer?.members.values() ?? []) {
    if (metadata.instanceId === instanceId) return memberId;
  }
  return group.members.find((one) => one.instanceId === instanceId)?.memberId;
}

/** [GRP-34], KIP-345 */
function ofIdentity(group: GroupSnapshot, memberId: string, instanceId: string | null): number {
  if (instanceId === null) return hasMember(group, memberId) ? NONE : UNKNOWN_MEMBER_ID;
  const holder = holderOf(group, instanceId);
  if (holder === undefined) return UNKNOWN_MEMBER_ID;
  return holder === memberId ? NONE : ErrorCode.FENCED_INSTANCE_ID;
}

/** [GRP-40], [GRP-45], [CGP-61] */
function ofClassic({
  api,
  body,
  before,
  config,
}: GroupRequestAnswered<"Heartbeat" | "SyncGroup">): Expected {
  const fenced = ofIdentity(before, body.memberId, body.groupInstanceId);
  if (fenced !== NONE) return fenced;
  const { consumer, state } = before;
  const member = consumer?.members.get(body.memberId);
  if (member?.metadata.classic === null) return UNKNOWN_MEMBER_ID;
  if (body.generationId !== (member?.epoch ?? before.generation)) return ILLEGAL_GENERATION;
  if (consumer === null || member === undefined) {
    if (state === "PreparingRebalance") return REBALANCE_IN_PROGRESS;
    return api === "Heartbeat" || state === "Stable" ? NONE : null;
  }
  // A member learns from SyncGroup what to revoke, and confirms it by joining again.
  if (member.state === "UnrevokedPartitions")
    return api === "SyncGroup" ? NONE : REBALANCE_IN_PROGRESS;
  const due = config["feature.assignmentEpochs"] ? consumer.assignmentEpoch : consumer.epoch;
  if (member.epoch < due) return REBALANCE_IN_PROGRESS;
  if (api === "SyncGroup" || member.state === "Stable") return NONE;
  return awaitedBy(consumer, member).length > 0 ? NONE : REBALANCE_IN_PROGRESS;
}

function staleError({ metadata }: ConsumerMember): number {
  return metadata.classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ILLEGAL_GENERATION;
}

/** [GRP-50], [TXN-67], [CGP-30], KIP-1251 */
function ofCommit(step: GroupRequestAnswered<"OffsetCommit" | "TxnOffsetCommit">): Expected {
  const { before, body, config } = step;
  const { consumer, state } = before;
  const isPlain = step.api === "OffsetCommit";
  const epoch = isPlain ? step.body.generationIdOrMemberEpoch : step.body.generationId;
  if (epoch < 0) {
    if (consumer === null ? state === "Empty" : consumer.members.size === 0) return NONE;
    if (!isPlain && body.memberId === "" && body.groupInstanceId === null) return NONE;
  }
  if (consumer === null) {
    const fenced = ofIdentity(before, body.memberId, body.groupInstanceId);
    if (fenced !== NONE) return fenced;
    if (epoch !== before.generation) return ILLEGAL_GENERATION;
    return isPlain && state === "CompletingRebalance" ? REBALANCE_IN_PROGRESS : NONE;
  }
  const member = consumer.members.get(body.memberId);
  if (member === undefined) return UNKNOWN_MEMBER_ID;
  if (epoch === member.epoch) return NONE;
  const keys = body.topics.flatMap(({ name, partitions }) => {
    const { id: topicId = "", count = 0 } = step.topics.get(name) ?? {};
    const known = partitions.map((one) => one.partitionIndex).filter((one) => one < count);
    return keysOf([{ topicId, partitions: known }]);
  });
  const isKept = (key: string): boolean =>
    (member.assigned.get(key) ?? member.revoking.get(key) ?? Infinity) <= epoch;
  if (config["feature.assignmentEpochs"] && epoch < member.epoch && keys.every(isKept)) return NONE;
  return isPlain ? staleError(member) : ILLEGAL_GENERATION;
}

/** [CGP-31] */
function ofFetch({ body, before: { consumer } }: GroupRequestAnswered<"OffsetFetch">): Expected {
  const { memberId = null, memberEpoch = -1 } = body;
  if (consumer === null || (memberId === null && memberEpoch < 0)) return NONE;
  // Kafka validates other reads against the replicated state.
  if (!body.requireStable) return null;
  const member = consumer.members.get(memberId ?? "");
  if (member === undefined) return UNKNOWN_MEMBER_ID;
  return member.epoch === memberEpoch ? NONE : staleError(member);
}

/** [CGP-11], [CGP-51] */
function ofHeartbeat({
  body,
  before,
  config,
}: GroupRequestAnswered<"ConsumerGroupHeartbeat">): Expected {
  if (before.consumer === null) return null;
  const { memberId, memberEpoch, instanceId, topicPartitions } = body;
  const { members } = before.consumer;
  const fenced = ofIdentity(before, memberId, instanceId);
  if (memberEpoch < 0) return fenced;
  const member = members.get(memberId);
  const holder = members.get(holderOf(before, instanceId) ?? "");
  if ((member ?? holder) === undefined && members.size >= config["group.consumer.max.size"]) {
    return ErrorCode.GROUP_MAX_SIZE_REACHED;
  }
  if (memberEpoch === 0) {
    const isHeld = holder?.metadata.classic === null && holder.epoch !== STATIC_LEAVE_EPOCH;
    if (instanceId !== null) return isHeld ? ErrorCode.UNRELEASED_INSTANCE_ID : NONE;
    if (member === undefined || config["feature.rejoinWithEpochZero"]) return NONE;
  }
  if (fenced !== NONE || member === undefined || memberEpoch === member.epoch) return fenced;
  const missedResponse =
    memberEpoch < member.epoch &&
    memberEpoch === member.previousEpoch &&
    topicPartitions !== null &&
    keysOf(topicPartitions).every((key) => member.assigned.has(key));
  return missedResponse ? NONE : ErrorCode.FENCED_MEMBER_EPOCH;
}

/** A valid join may still fail while it waits [GRP-30], [GRP-34]. */
function ofJoin({ body, before, response, config }: GroupRequestAnswered<"JoinGroup">): Expected {
  const { memberId, groupInstanceId } = body;
  const { consumer, members, pending, state } = before;
  if (consumer?.members.size === 0) return null;
  const limit = config[consumer === null ? "group.max.size" : "group.consumer.max.size"];
  if ((consumer?.members.size ?? members.length) >= limit) {
    // During a rebalance, the places go to the members that join first.
    if (state === "PreparingRebalance") return null;
    const takesOver = consumer !== null && holderOf(before, groupInstanceId) !== undefined;
    if (!takesOver && !hasMember(before, memberId)) return ErrorCode.GROUP_MAX_SIZE_REACHED;
  }
  const mayBeNew = consumer === null ? pending.includes(memberId) : groupInstanceId === null;
  const fenced = memberId === "" || mayBeNew ? NONE : ofIdentity(before, memberId, groupInstanceId);
  const isImmediate = consumer !== null || response.errorCode === ErrorCode.GROUP_MAX_SIZE_REACHED;
  return fenced !== NONE || isImmediate ? fenced : null;
}

/** An operator's request may name several members, or only their instance IDs [GRP-47]. */
function ofLeave({ body, before }: GroupRequestAnswered<"LeaveGroup">): Expected {
  const [first] = body.members;
  if (first === undefined || before.pending.includes(first.memberId)) return NONE;
  const { memberId, groupInstanceId } = first;
  return ofIdentity(before, memberId || (holderOf(before, groupInstanceId) ?? ""), groupInstanceId);
}

function compare(step: GroupRequestAnswered, expected: Expected, actual = -1): Problem | null {
  if (expected === null || actual === expected || !VERDICTS.has(actual)) return null;
  const [got, due] = [actual, expected].map(errorName);
  const text = `answered ${step.api} with ${got}, although the group's state calls for ${due}`;
  return failure(`${step.api}:${got}:${due}`, text);
}

export function responseProblem(step: GroupRequestAnswered): Problem | null {
  if (step.before.state === "Dead") return null;
  switch (step.api) {
    case "Heartbeat":
    case "SyncGroup":
      return compare(step, ofClassic(step), step.response.errorCode);
    case "OffsetCommit":
    case "TxnOffsetCommit":
      return compare(step, ofCommit(step), step.response.topics[0]?.partitions[0]?.errorCode);
    case "OffsetFetch":
      return compare(step, ofFetch(step), step.response.errorCode);
    case "ConsumerGroupHeartbeat":
      return compare(step, ofHeartbeat(step), step.response.errorCode);
    case "JoinGroup":
      return compare(step, ofJoin(step), step.response.errorCode);
    case "LeaveGroup":
      return compare(step, ofLeave(step), step.response.members[0]?.errorCode);
    default:
      return null;
  }
}
