/**
 * MemberEpochsFenced, and OneOwnerPerPartition for consumer groups (KIP-848). Both follow the state
 * that each coordinator reports, so they hold even if its log has lost records.
 */
import type {
  ConsumerGroupUpdated,
  MemberEpochAccepted,
  MemberEpochAssigned,
  MemberState,
} from "../../../model/kafka/coordinator/steps.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import type { Excuse } from "../../excuse.ts";
import { failure, type Problem, prefixed } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";

type Reported = ConsumerGroupUpdated["members"][number];

type Members = ReadonlyMap<string, MemberState>;

export const MEMBER_EPOCHS = {
  guarantees: {
    MemberEpochsFenced: {
      description:
        "In a consumer group, epochs only increase, a member enters one only after it has released what it loses, and an old epoch can neither rejoin nor commit a partition that the member has lost.",
      source: "KIP-848, KIP-1251, [CGP-11], [CGP-30]",
      promisedWhen: ALWAYS,
      clauses: ["C-48"],
      modelOnly: "for the group's own epochs, removed members and future member epochs",
    },
  },
  watch: watchMemberEpochs,
} satisfies Invariants;

function follow(old: MemberState | undefined, now: Reported, isNew: boolean): MemberState {
  // A static member's new process takes over partitions without having received them.
  const received = isNew || (old === undefined && now.groupInstanceId !== null) ? 0 : now.epoch;
  const since = now.partitions.map(({ key }) => [key, old?.since.get(key) ?? received] as const);
  const before = old === undefined ? null : old.epoch === now.epoch ? old.before : old.epoch;
  return { ...now, before, since: new Map(now.epoch < 0 ? since.map(([key]) => [key, 0]) : since) };
}

function transitionProblem(
  member: string,
  { from, to, revoking }: Pick<MemberEpochAssigned, "from" | "to" | "revoking">,
): Problem | null {
  if (from <= 0 || to === from) return null;
  if (to < from)
    return failure("member-epoch-fell", `moved ${member} from epoch ${from} back to ${to}`);
  if (revoking.length === 0) return null;
  const text = `moved ${member} to epoch ${to} before it had released partition ${revoking[0]}`;
  return failure("not-released", text);
}

function epochProblem(now: ConsumerGroupUpdated, last: ConsumerGroupUpdated | undefined) {
  if (now.assignmentEpoch > now.epoch) {
    const text = `has a target for epoch ${now.assignmentEpoch} in group epoch ${now.epoch}`;
    return failure("target-ahead", text);
  }
  if (last !== undefined && now.epoch < last.epoch) {
    return failure("group-epoch-fell", `went from group epoch ${last.epoch} back to ${now.epoch}`);
  }
  for (const { memberId, clientId, epoch, partitions } of now.members) {
    if (epoch > now.assignmentEpoch)
      return failure("no-target", `put ${clientId} in epoch ${epoch}, which has no target`);
    // A static member that has left for a while has a negative epoch.
    if (epoch <= 0) continue;
    const from = last?.members.find((one) => one.memberId === memberId)?.epoch ?? 0;
    const revoking = partitions.filter(({ isRevoking }) => isRevoking).map(({ key }) => key);
    const problem = transitionProblem(clientId, { from, to: epoch, revoking });
    if (problem !== null) return problem;
  }
  return null;
}

function requestProblem(
  { epoch, committed }: MemberEpochAccepted,
  member: MemberState | undefined,
) {
  if (committed === null && epoch === 0) return null;
  if (member === undefined) return failure("not-member", "which is not a member");
  if (epoch === member.epoch) return null;
  const stale = `although ${member.clientId} is in epoch ${member.epoch}`;
  if (epoch > member.epoch) return failure("future-epoch", stale);
  if (committed === null)
    return member.before === null || member.before === epoch
      ? null
      : failure("stale-heartbeat", stale);
  const isOwn = committed.every((key) => (member.since.get(key) ?? Infinity) <= epoch);
  return isOwn
    ? null
    : failure("stale-commit", `${stale} and has not had these partitions since then`);
}

function watchMemberEpochs({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("MemberEpochsFenced");
  const report = (group: string, broker: number, at: Micros, problem: Problem | null): void => {
    if (problem) check.fail(at, prefixed(`${group}: b${broker}`, problem), { brokers: [broker] });
  };
  /** By broker and group. */
  const groups = new Map<string, Members>();
  observers.onStep("ConsumerGroupUpdated", (state, _node, at) => {
    const { broker, group, isNew } = state;
    const last = isNew ? undefined : groups.get(`${broker} ${group}`);
    const members = state.members.map(
      (one) => [one.memberId, follow(last?.get(one.memberId), one, isNew)] as const,
    );
    groups.set(`${broker} ${group}`, new Map(members));
    check.evaluated++;
    const problem = epochProblem(state, kafka.view.groups.coordinators.previous(broker, group));
    report(group, broker, at, problem);
  });
  observers.onStep("MemberEpochAssigned", (step, _node, at) => {
    const { broker, group, memberId } = step;
    check.evaluated++;
    const problem = transitionProblem(memberId, step);
    report(group, broker, at, problem);
  });
  observers.onStep("MemberEpochAccepted", (step, _node, at) => {
    const { broker, group, memberId, epoch, committed } = step;
    check.evaluated++;
    const member = step.member ?? groups.get(`${broker} ${group}`)?.get(memberId);
    const problem = requestProblem(step, member);
    if (problem === null) return;
    const request = committed === null ? "a heartbeat" : "a commit";
    const observed = `accepted ${request} with epoch ${epoch} from ${memberId},`;
    report(group, broker, at, prefixed(observed, problem));
  });
}

/** Returns the partitions that each member has taken over since it sent its last heartbeat, by client ID. */
function watchUnreported(observers: Observers): ReadonlyMap<string, ReadonlySet<string>> {
  const unreported = new Map<string, Set<string>>();
  observers.onStep("MemberHeartbeatTried", ({ consumer }) => void unreported.delete(consumer));
  // A classic member reports its partitions when it joins.
  observers.onStep("ClassicJoinAdmitted", ({ clientId }) => void unreported.delete(clientId));
  observers.onStep("AssignedCallbackStep", ({ consumer, partitions }) => {
    const own = unreported.get(consumer) ?? new Set<string>();
    unreported.set(consumer, own);
    for (const { topic, partition } of partitions) own.add(`${topic}-${partition}`);
  });
  return unreported;
}

/**
 * A coordinator gives a partition to one member at a time, and takes it back from a remaining
 * member only after that member has stopped reading it [CGP-3, CGP-13].
 */
export function watchConsumerGroupOwners({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("OneOwnerPerPartition");
  const { groups } = kafka.view;
  const unreported = watchUnreported(observers);
  const deletedAt = new Map<string, Micros>();
  observers.on("TopicDeleted", ({ topic }, _node, at) => void deletedAt.set(topic, at));
  observers.onStep("ConsumerGroupUpdated", (state, _node, at) => {
    const { broker, group, members } = state;
    const last = groups.coordinators.previous(broker, group);
    const fail = (
      { topic, partition }: { topic: string; partition: number },
      what: string,
      more: { excusedAs?: Excuse } = {},
    ) =>
      check.fail(at, `${group}: b${broker} ${what}`, {
        ...more,
        partition: kafka.partition(topic, partition),
        brokers: [broker],
      });
    check.evaluated++;
    const owners = new Map<string, string>();
    for (const { memberId, clientId, epoch, partitions } of members) {
      for (const { key, name } of partitions) {
        const other = owners.get(key);
        owners.set(key, clientId);
        if (other === undefined || name === null) continue;
        fail(name, `assigns ${name.topic}-${name.partition} to both ${other} and ${clientId}`);
      }
      // A static member that exceeded max.poll.interval.ms leaves while it is still processing.
      const had = epoch < 0 ? undefined : last?.members.find((m) => m.memberId === memberId);
      for (const { key, name } of had?.partitions ?? []) {
        if (name === null || partitions.some((one) => one.key === key)) continue;
        const place = `${name.topic}-${name.partition}`;
        const reader = groups.members.living.find(({ consumer }) => consumer === clientId);
        // A member can take a partition over while an older heartbeat of its own is in flight.
        const since = reader?.readsSince.get(place) ?? Infinity;
        if (since >= (last?.at ?? 0) || unreported.get(clientId)?.has(place)) continue;
        // A classic member reports its partitions by name, so those of a deleted topic count as released.
        if (since <= (deletedAt.get(name.topic) ?? -1)) continue;
        fail(name, `released ${place}, which ${clientId} still reads`, {
          excusedAs: releasedBy(memberId),
        });
      }
    }
  });
}

/** The `excusedAs` of a finding about a partition that the coordinator took from this member too early. */
export function releasedBy(memberId: string): Excuse {
  return { kind: "released-early", memberId };
}
