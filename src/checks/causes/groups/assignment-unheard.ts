/**
 * A coordinator sends a member's assignment only when it changes, or in response to a full heartbeat
 * [CGP-10]. If a heartbeat that the member has given up on makes that change, the member never hears of it.
 */
import type { Micros, PartitionShadow, Subject, Waiver, Watch } from "../cause.ts";
import { defineCause, time } from "../cause.ts";
import { watchWrittenAssignments } from "../shared/written-assignments.ts";

type Place = { readonly topic: string; readonly partition: number };

interface Unheard {
  readonly group: string;
  readonly clientId: string;
  readonly partition: PartitionShadow;
  readonly waiver: Waiver;
}

export const ASSIGNMENT_UNHEARD = defineCause({
  name: "assignment-unheard",
  clause: "C-52",
  reason: "a member's assignment went to a heartbeat that it had given up on",
  fact: "a consumer group assigned a partition in response to a heartbeat that a newer one had overtaken",
  reach:
    "that group's reads of that partition, until a member takes it or the coordinator takes it back",
  waives: ["Convergence"],
  bug: {
    summary:
      "A consumer group sends a member's new partitions in response to a delayed heartbeat, and never sends them again.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/assignment-unheard.yaml",
    evidence: "real",
    command: "trial run assignment-unheard --seed 2 --real",
  },
  watch(context) {
    const { observers, shadow, waive } = context;
    const open = new Set<Unheard>();
    const shadowsOf = (places: readonly Place[]): PartitionShadow[] =>
      places.map(({ topic, partition }) => shadow.partition(topic, partition));
    const close = (group: string, at: Micros, isOver: (unheard: Unheard) => boolean): void => {
      for (const unheard of open) {
        if (unheard.group !== group || !isOver(unheard)) continue;
        unheard.waiver.close(at);
        open.delete(unheard);
      }
    };
    watchLateAssignments(context, (group, clientId, partition, at) => {
      const owners = [...shadow.view.groups.members.ownedIn(group)];
      if (owners.some(([, own]) => own.has(partition.name))) return;
      const because =
        `group ${group} assigned ${partition.name} to ${clientId} at ${time(at)}, in response to a ` +
        "heartbeat that a newer one had overtaken";
      const isReached = (_: unknown, finding?: Subject): boolean => finding?.group === group;
      const waiver = waive({ at, because, partition, checks: ["unformed-group"], isReached });
      open.add({ group, clientId, partition, waiver });
    });
    observers.on("AssignmentChanged", ({ group, change, partitions }, _node, at) => {
      if (open.size === 0 || change !== "assigned") return;
      close(group, at, ({ partition }) => shadowsOf(partitions).includes(partition));
    });
    observers.on("MemberReconciled", ({ group, member, assigned }, _node, at) => {
      const isTakenBack = ({ clientId, partition }: Unheard): boolean =>
        clientId === member.clientId && !shadowsOf(assigned).includes(partition);
      close(group, at, isTakenBack);
    });
    observers.on("MemberRemoved", ({ group, member }, _node, at) => {
      close(group, at, ({ clientId }) => clientId === member.clientId);
    });
  },
});

/** Reports each partition in an assignment that a coordinator writes while a member's last heartbeat is a late one. */
function watchLateAssignments(
  context: Watch,
  listener: (group: string, clientId: string, partition: PartitionShadow, at: Micros) => void,
): void {
  /** The highest correlation ID, by member ID. */
  const newest = new Map<string, number>();
  /** The client IDs of those members, by member ID. */
  const late = new Map<string, string>();
  context.observers.onStep("ConsumerHeartbeatArrived", ({ memberId, clientId, correlationId }) => {
    if (correlationId < (newest.get(memberId) ?? -1)) late.set(memberId, clientId);
    else {
      newest.set(memberId, correlationId);
      late.delete(memberId);
    }
  });
  watchWrittenAssignments(context, late, ({ group, memberId, partitions }, at) => {
    for (const partition of partitions)
      listener(group, late.get(memberId) as string, partition, at);
  });
}
