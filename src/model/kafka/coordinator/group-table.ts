/**
 * The groups that a broker coordinates and the `__consumer_offsets` partitions it has loaded
 * [GRP-20].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { MetadataView } from "../contracts.ts";
import type { GroupDecisions } from "./decisions.ts";
import { Group } from "./group.ts";
import type { Member } from "./group-member.ts";

import type { GroupMemberInfo, GroupObservation } from "./observations.ts";
import type { OffsetsTopic } from "./offsets-topic.ts";
import type {
  MemberEpochAccepted,
  MemberRequestAccepted,
  OffsetInEffect,
  StableOffsetStep,
} from "./steps.ts";

/** Dependencies shared by the coordinator's components. */
export interface CoordinatorParts {
  readonly context: ProcessContext;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly decisions: GroupDecisions;
  readonly metadata: MetadataView;
  readonly topic: OffsetsTopic;
}

type OfGroup = { readonly group: string };
type GroupFact = Extract<GroupObservation, OfGroup>;
/** An observation without the fields that all group observations share. */
type Stated<F> = F extends GroupFact
  ? Omit<F, "broker" | "home" | "coordinatorEpoch" | "group" | "generation">
  : never;

export class GroupTable {
  readonly #parts: CoordinatorParts;
  readonly #groups = new Map<string, Group>();
  /** Groups that are changing their protocol, with the end of the log when they were removed. */
  readonly #detached = new Map<string, { readonly group: Group; readonly end: number }>();
  /** The leader epoch of each loaded partition. */
  readonly owned = new Map<number, number>();
  readonly loading = new Set<number>();
  #active = true;

  constructor(parts: CoordinatorParts) {
    this.#parts = parts;
  }

  /**
   * Returns NONE or the error that rejects the request. `nameless` allows an empty group id
   * [GRP-20].
   */
  admit(groupId: string, nameless = false): number {
    if (groupId === "" && !nameless) return ErrorCode.INVALID_GROUP_ID;
    if (!this.#active) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const partition = this.#parts.topic.partitionOf(groupId);
    if (this.loading.has(partition)) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return this.owned.has(partition) ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR;
  }

  /** Called when the broker shuts down. */
  deactivate(): void {
    this.#active = false;
  }

  get all(): readonly Group[] {
    return [...this.#groups.values()];
  }

  get(groupId: string): Group | undefined {
    return this.#groups.get(groupId);
  }

  getOrCreate(groupId: string): Group {
    let group = this.#groups.get(groupId);
    if (group === undefined) {
      group = new Group(
        groupId,
        this.#parts.context.random,
        this.#detached.get(groupId)?.group.offsets,
      );
      this.#detached.delete(groupId);
      this.#groups.set(groupId, group);
    }
    return group;
  }

  /** Returns false if the group was already removed. */
  remove(group: Group): boolean {
    if (this.#groups.get(group.id) !== group) return false;
    return this.#groups.delete(group.id);
  }

  /** Removes a group and keeps its offsets for the next group with its ID. */
  detach(group: Group): void {
    const { topic } = this.#parts;
    const end = topic.writtenEnd(topic.partitionOf(group.id));
    if (this.remove(group)) this.#detached.set(group.id, { group, end });
  }

  /** Like `get`, for a read of the replicated state, which shows a detached group a little longer. */
  getReplicated(groupId: string, replicatedEnd: number): Group | undefined {
    const detached = this.#detached.get(groupId);
    return detached !== undefined && replicatedEnd <= detached.end
      ? detached.group
      : this.get(groupId);
  }

  replace(group: Group): void {
    this.#groups.set(group.id, group);
  }

  /** Forgets a partition whose groups have been removed. */
  unload(partition: number): void {
    this.owned.delete(partition);
    this.loading.delete(partition);
    for (const id of this.#detached.keys()) {
      if (this.#parts.topic.partitionOf(id) === partition) this.#detached.delete(id);
    }
  }

  inPartition(partition: number): Group[] {
    return this.all.filter(({ id }) => this.#parts.topic.partitionOf(id) === partition);
  }

  #epochOf(partition: number): number {
    return this.owned.get(partition) ?? -1;
  }

  state(group: Group, fact: Stated<GroupFact>): void {
    const { brokerId: broker, context, topic } = this.#parts;
    const { id, generation, consumer } = group;
    const home = topic.partitionOf(id);
    const coordinatorEpoch = this.#epochOf(home);
    context.observe({
      ...fact,
      broker,
      home,
      coordinatorEpoch,
      group: id,
      generation,
      ...(consumer && { generation: consumer.assignmentEpoch, groupProtocol: "consumer" }),
    } as GroupFact);
  }

  reportOffset({ id: group, offsets }: Group, topic: string, partition: number): void {
    const entry = offsets.get(topic, partition);
    if (entry === null) return;
    const { brokerId: broker, context } = this.#parts;
    const home = this.#parts.topic.partitionOf(group);
    context.observeStep<OffsetInEffect>({
      kind: "OffsetInEffect",
      broker,
      home,
      coordinatorEpoch: this.#epochOf(home),
      group,
      topic,
      partition,
      offset: entry.committed.offset,
      appendedAt: entry.appendedAt,
    });
  }

  reportStability(
    { id: group }: Group,
    topic: string,
    partition: number,
    pendingAt: number | null,
  ): void {
    const { brokerId: broker, context } = this.#parts;
    const home = this.#parts.topic.partitionOf(group);
    const coordinator = { broker, home, coordinatorEpoch: this.#epochOf(home) };
    const offset = { group, topic, partition, pendingAt };
    context.observeStep<StableOffsetStep>({ kind: "StableOffsetStep", ...coordinator, ...offset });
  }

  reportEpochAccepted(
    group: string,
    memberId: string,
    epoch: number,
    committed: readonly string[] | null,
  ): void {
    const { brokerId: broker, context } = this.#parts;
    const step = { broker, group, memberId, epoch, committed };
    context.observeStep<MemberEpochAccepted>({ kind: "MemberEpochAccepted", ...step });
  }

  reportAccepted(
    { id: group, consumer }: Group,
    api: MemberRequestAccepted["api"],
    memberId: string,
    generation: number,
  ): void {
    if (consumer !== null) return;
    const { brokerId: broker, context, topic } = this.#parts;
    context.observeStep<MemberRequestAccepted>({
      kind: "MemberRequestAccepted",
      broker,
      home: topic.partitionOf(group),
      group,
      api,
      memberId,
      generation,
    });
  }
}

export function memberInfo({ memberId, groupInstanceId, clientId }: Member): GroupMemberInfo {
  return { memberId, groupInstanceId, clientId };
}
