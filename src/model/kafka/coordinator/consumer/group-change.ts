/**
 * The records that one request or timeout writes for a consumer group, and the state that they lead
 * to [CGP-11..16]. Nothing takes effect until `ConsumerGroups` appends the change.
 */

import { javaBucket } from "../../../protocol/internal-topics.ts";
import { type PartitionKey, sameItems, topicIdIn } from "../../../protocol/partition-keys.ts";
import { assertMembersRemoved, assertReconciled } from "../assertions.ts";
import type { CoordinatorParts } from "../group-table.ts";
import type { MemberRemoved, RebalanceReason } from "../observations.ts";
import { targetStep } from "./assignment-steps.ts";
import { ASSIGNORS, assignorNames } from "./assignors.ts";
import {
  assignmentRecord,
  type ConsumerGroup,
  type ConsumerMember,
  isHomogeneous,
  isTaken,
  type MemberMetadata,
  memberTombstones,
  NEW_GROUP,
  newMember,
  replay,
  subscribedPatterns,
  subscribedTopics,
  targetRecord,
  topicsOf,
} from "./consumer-group.ts";
import { reconcile } from "./reconciliation.ts";
import { type Entry, encodeRecord, type GroupRecord } from "./records.ts";
import { TopicDirectory } from "./topic-directory.ts";

export interface Cause {
  readonly reason: RebalanceReason;
  /** The client ID of the member that caused the change, or null. */
  readonly client: string | null;
}

/** How a request changed a member's subscription. */
export interface Resubscription {
  readonly hasChanged: boolean;
  /** False if only a pattern changed that is not resolved yet. */
  readonly isKnown: boolean;
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * The assignor that most members ask for, or the broker's default [CGP-20]. A tie goes to `uniform`,
 * except while Kafka handles a request from the only member that asks for `range`. Each of that
 * member's heartbeats therefore increments the group epoch (known weakness).
 */
export function preferredAssignor(
  group: ConsumerGroup,
  { config }: Pick<CoordinatorParts, "config">,
  sender = "",
): string {
  const wishes = [...group.members.values()].map(({ metadata }) => metadata.serverAssignor);
  const votes = (name: string) => wishes.filter((wish) => wish === name).length;
  const names = [...ASSIGNORS.keys()].filter((name) => votes(name) > 0);
  const own = group.members.get(sender)?.metadata.serverAssignor ?? null;
  if (own !== null && votes(own) === 1) names.unshift(own);
  const [preferred] = names.sort((a, b) => votes(b) - votes(a));
  return preferred ?? assignorNames(config["group.consumer.assignors"])[0] ?? "uniform";
}

export class GroupChange {
  readonly groupId: string;
  readonly topics: TopicDirectory;
  readonly entries: Entry[] = [];
  readonly removed: { member: ConsumerMember; reason: MemberRemoved["reason"] }[] = [];
  /** The state that the change starts from. */
  readonly before: ConsumerGroup;
  group: ConsumerGroup;
  /** Why the group epoch was incremented, or null if it was not. */
  cause: Cause | null = null;
  /** The assignor that computed a new target, or null. */
  assignor: string | null = null;
  /** True once the subscribed topics have been compared with the current metadata. */
  hasCheckedTopics = false;
  readonly #parts: CoordinatorParts;

  constructor(parts: CoordinatorParts, groupId: string, before: ConsumerGroup) {
    this.#parts = parts;
    this.groupId = groupId;
    this.topics = new TopicDirectory(parts.metadata);
    this.before = before;
    this.group = before;
  }

  write(...records: readonly GroupRecord[]): void {
    for (const record of records) {
      this.entries.push(encodeRecord(this.groupId, record));
      this.group = replay(this.group, record) ?? NEW_GROUP;
    }
  }

  /** Returns a blank member if the ID is not in the group yet. */
  member(memberId: string): ConsumerMember {
    return this.group.members.get(memberId) ?? newMember(memberId);
  }

  /** A static member's new process takes over its place and its partitions [CGP-50]. */
  replace(old: ConsumerMember, memberId: string): void {
    const target = this.group.targets.get(old.memberId) ?? [];
    this.write(
      ...memberTombstones(old.memberId),
      { kind: "member", name: memberId, value: old.metadata },
      targetRecord(memberId, target),
      assignmentRecord(memberId, { ...old, epoch: 0, previousEpoch: 0 }),
    );
    if (old.memberId !== memberId) this.removed.push({ member: old, reason: "replaced" });
  }

  subscribe(memberId: string, given: MemberMetadata): Resubscription {
    const { metadata: old } = this.member(memberId);
    const subscribedTopicNames = [...new Set(given.subscribedTopicNames)].sort();
    const value = { ...given, subscribedTopicNames };
    if (isSame(old, value)) return { hasChanged: false, isKnown: false };
    const pattern = value.subscribedTopicRegex;
    const hasNewNames = !isSame(old.subscribedTopicNames, subscribedTopicNames);
    const hasNewPattern =
      old.subscribedTopicRegex !== pattern &&
      (pattern !== "" || this.#parts.decisions.noticesDroppedPattern());
    const isResolved = pattern === "" || this.group.patterns.has(pattern);
    this.write({ kind: "member", name: memberId, value });
    this.#forgetUnusedPatterns();
    return {
      hasChanged: hasNewNames || hasNewPattern,
      isKnown: hasNewNames || (hasNewPattern && isResolved),
    };
  }

  #forgetUnusedPatterns(): void {
    const used = subscribedPatterns(this.group);
    for (const name of this.group.patterns.keys()) {
      if (!used.has(name)) this.write({ kind: "pattern", name, value: null });
    }
  }

  /** Increments the group epoch if there is a cause, or if the subscribed topics have changed. */
  checkTopics(cause: Cause | null): void {
    const metadataHash = this.topics.hash(subscribedTopics(this.group));
    this.hasCheckedTopics = true;
    if (cause === null && metadataHash === this.group.metadataHash) return;
    this.cause = cause ?? { reason: "topics changed", client: null };
    this.write({ kind: "epoch", name: "", value: { epoch: this.group.epoch + 1, metadataHash } });
  }

  /** Computes a new target if one is needed and the assignment interval has passed [CGP-12]. */
  assign(sender: string): void {
    const { group } = this;
    const { context, config } = this.#parts;
    if (group.assignmentEpoch >= group.epoch) return;
    const now = context.wallMillis();
    const interval = config["group.consumer.assignment.interval.ms"];
    const last = group.assignmentTimestamp;
    if (last !== 0 && interval !== 0 && now < last + interval) return;
    const subscribers = [...group.members.values()]
      .map((member) => ({
        memberId: member.memberId,
        instanceId: member.metadata.instanceId,
        topics: this.topics.counts(topicsOf(group, member)),
        target: group.targets.get(member.memberId) ?? [],
      }))
      .sort((a, b) => javaBucket(a.memberId) - javaBucket(b.memberId));
    // Kafka compares the subscriptions again only when it checks the topics.
    const homogeneous = this.hasCheckedTopics ? isHomogeneous(group) : this.before.wasHomogeneous;
    this.assignor = preferredAssignor(group, this.#parts, sender);
    const assignor = ASSIGNORS.get(this.assignor);
    for (const [memberId, target] of assignor?.(subscribers, homogeneous) ?? []) {
      const old = group.targets.get(memberId);
      if (old === undefined || !sameItems(old, target)) this.write(targetRecord(memberId, target));
    }
    // Kafka may still take the subscriptions for equal while a new pattern is unresolved.
    if (!homogeneous || isHomogeneous(group)) {
      context.observeStep(targetStep(this, this.assignor, subscribers, homogeneous));
    }
    const value = { assignmentEpoch: group.epoch, assignmentTimestamp: now };
    this.write({ kind: "targetEpoch", name: "", value });
  }

  /** Returns true if the member's epoch, state or partitions changed. */
  reconcile(memberId: string, owned: readonly PartitionKey[] | null, hasChanged: boolean): boolean {
    const { group } = this;
    const { decisions } = this.#parts;
    const member = this.member(memberId);
    if (!hasChanged && decisions.isReconciled(group, member)) return false;
    const subscribed = this.topics.counts(topicsOf(group, member));
    const step = {
      assignmentEpoch: group.assignmentEpoch,
      target: group.targets.get(memberId) ?? [],
      owned: decisions.ownedPartitions(owned),
      isSubscribed: (key: PartitionKey) => subscribed.has(topicIdIn(key)),
      isTaken: (key: PartitionKey) => isTaken(group, key),
    };
    const next = reconcile(member, step, hasChanged);
    const record = assignmentRecord(memberId, next);
    if (isSame(record, assignmentRecord(memberId, member))) return false;
    assertReconciled(this.#parts.context, group, step.target, member, next);
    this.write(record);
    return true;
  }

  /** Removes members, which frees their partitions at once [CGP-14, CGP-15]. */
  remove(members: readonly ConsumerMember[], reason: MemberRemoved["reason"], cause: Cause): void {
    const before = this.group;
    for (const member of members) {
      this.write(...memberTombstones(member.memberId));
      this.removed.push({ member, reason });
    }
    this.#forgetUnusedPatterns();
    this.checkTopics(cause);
    assertMembersRemoved(this.#parts.context, before, this.group, members);
    if (this.group.members.size > 0) return;
    const value = { assignmentEpoch: this.group.epoch, assignmentTimestamp: 0 };
    this.write({ kind: "targetEpoch", name: "", value });
  }
}
