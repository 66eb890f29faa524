/**
 * Emits the observations of a consumer group. It shares their kinds with classic groups: a new group
 * epoch starts a rebalance, a new target starts a generation, and the group is assigned once every
 * member has reached its target.
 */
import type { Group } from "../group.ts";
import type { CoordinatorParts, GroupTable } from "../group-table.ts";
import type { GroupMemberInfo } from "../observations.ts";
import type { ConsumerGroupUpdated, ConsumerGroupWritten } from "../steps.ts";
import { type ConsumerGroup, type ConsumerMember, stateOf } from "./consumer-group.ts";
import type { GroupChange } from "./group-change.ts";
import { TopicDirectory } from "./topic-directory.ts";

function infoOf({ memberId, metadata }: ConsumerMember): GroupMemberInfo {
  return { memberId, groupInstanceId: metadata.instanceId, clientId: metadata.clientId };
}

export class GroupReports {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #topics: TopicDirectory;

  constructor(parts: CoordinatorParts, table: GroupTable) {
    this.#parts = parts;
    this.#table = table;
    this.#topics = new TopicDirectory(parts.metadata);
  }

  removed(group: Group, { removed }: GroupChange): void {
    for (const { member, reason } of removed) {
      this.#table.state(group, { kind: "MemberRemoved", member: infoOf(member), reason });
    }
  }

  changed(group: Group, change: GroupChange, isNew: boolean): void {
    const { before, group: after, cause } = change;
    const members = [...after.members.values()];
    this.removed(group, change);
    if (cause !== null) this.#table.state(group, { kind: "RebalanceBegan", ...cause });
    const hasNewTarget = isNew || after.assignmentEpoch !== before.assignmentEpoch;
    if (hasNewTarget && after.assignmentEpoch === after.epoch) {
      const began = { protocol: change.assignor, leader: null, members: members.map(infoOf) };
      this.#table.state(group, { kind: "GenerationBegan", ...began });
    }
    for (const member of members) {
      if (member.assigned === before.members.get(member.memberId)?.assigned) continue;
      this.#table.state(group, {
        kind: "MemberReconciled",
        member: infoOf(member),
        memberEpoch: member.epoch,
        state: member.state,
        assigned: this.#topics.named(member.assigned.keys()),
        revoking: this.#topics.named(member.revoking.keys()),
      });
    }
    if (stateOf(after) === "Stable" && (hasNewTarget || stateOf(before) !== "Stable")) {
      const assigned = members.map((member) => ({
        ...infoOf(member),
        partitions: this.#topics.named(member.assigned.keys()),
      }));
      this.#table.state(group, { kind: "GroupAssigned", members: assigned });
    }
    this.updated(group, after, isNew);
    if (isNew) return;
    const { context, brokerId: broker } = this.#parts;
    const written = { broker, group: group.id, before, after };
    context.observeStep<ConsumerGroupWritten>({ kind: "ConsumerGroupWritten", ...written });
  }

  /** Reports the whole state to the invariants. */
  updated({ id }: Group, state: ConsumerGroup, isNew: boolean): void {
    const { context, brokerId: broker } = this.#parts;
    context.observeStep<ConsumerGroupUpdated>({
      kind: "ConsumerGroupUpdated",
      broker,
      group: id,
      isNew,
      epoch: state.epoch,
      assignmentEpoch: state.assignmentEpoch,
      members: [...state.members.values()].map((member) => ({
        ...infoOf(member),
        epoch: member.epoch,
        partitions: [...member.assigned.keys(), ...member.revoking.keys()].map((key) => ({
          key,
          isRevoking: member.revoking.has(key),
          name: this.#topics.named([key])[0] ?? null,
        })),
      })),
    });
  }
}
