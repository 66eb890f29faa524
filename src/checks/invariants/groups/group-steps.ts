/**
 * GroupSteps: the generations stored in `__consumer_offsets` only increase. Generations fence
 * former members, so a new coordinator must continue from the last stored one [GRP-60].
 */
import type { GroupAssigned } from "../../../model/kafka/coordinator/observations.ts";
import type { AssignmentStored } from "../../../model/kafka/coordinator/steps.ts";
import type { Micros } from "../../../sim/index.ts";
import { OFFSETS_TOPIC } from "../internal-topics.ts";
import type { CheckContext, Invariants } from "../invariant.ts";

export const GROUP_STEPS = {
  guarantees: {
    GroupSteps: {
      description:
        "Each assignment that is stored for a group has a higher generation than the last.",
      source: "[GRP-40], [GRP-60]",
      promisedWhen: "the log of __consumer_offsets keeps what was committed",
      clauses: ["C-51"],
      modelOnly:
        "for assignments that no earlier member receives, and that no generation is stored twice",
    },
  },
  watch: watchGroupSteps,
} satisfies Invariants;

function watchGroupSteps({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("GroupSteps");
  const stored = new Map<string, GroupAssigned>();
  const checkOrder = (
    o: GroupAssigned | AssignmentStored,
    last: AssignmentStored["previous"],
    at: Micros,
  ): void => {
    check.evaluated++;
    if (last === undefined || o.generation > last.generation) return;
    const observed =
      `b${o.broker} stored generation ${o.generation} of ${o.group}, ` +
      `after b${last.broker} had stored generation ${last.generation}`;
    const partition = kafka.partition(OFFSETS_TOPIC, o.home);
    check.fail(at, observed, { partition, brokers: [o.broker] });
  };
  observers.on("GenerationBegan", ({ group, members, groupProtocol }) => {
    // An empty group may expire or be deleted, and a new group with its name starts at generation
    // 0. MemberEpochsFenced covers consumer groups (KIP-848).
    if (members.length === 0 || groupProtocol !== undefined) stored.delete(group);
  });
  /** By group: when a consumer group last lost a member, which may downgrade it. */
  const removedAt = new Map<string, Micros>();
  const downgrades = new Set<GroupAssigned>();
  observers.on("MemberRemoved", ({ group, groupProtocol }, _node, at) => {
    if (groupProtocol !== undefined) removedAt.set(group, at);
  });
  observers.on("GroupAssigned", (o, _node, at) => {
    if (o.groupProtocol !== undefined) return;
    const last = stored.get(o.group);
    // A deposed coordinator may learn late that its record was committed.
    if (last !== undefined && o.coordinatorEpoch < last.coordinatorEpoch) return;
    stored.set(o.group, o);
    if (removedAt.get(o.group) === at) downgrades.add(o);
    // A downgrade takes effect before it is replicated, so the next coordinator may lack it [CRT-1].
    if (last && downgrades.has(last) && o.coordinatorEpoch > last.coordinatorEpoch) return;
    checkOrder(o, last, at);
  });
  observers.onStep("AssignmentStored", (step, _node, at) => checkOrder(step, step.previous, at));
}
