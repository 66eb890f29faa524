/** The facts of the waivers for groups that stall or fence a member. */
import type { Evidence } from "./evidence.ts";
import { either, type Slots, saw, single, type Test, type WaiverFacts } from "./statement.ts";

const OFFSETS = "__consumer_offsets";

/** The types of the records in __consumer_offsets. */
const RECORD = { classicGroup: 2, consumerGroup: 3, member: 5, targetAssignment: 6 } as const;

/** When a coordinator wrote a record of this type for the group, or a tombstone for it. */
function writes(
  type: keyof typeof RECORD,
  isTombstone: boolean,
  { group = "", broker }: Partial<Slots>,
  t: Evidence,
): number[] {
  return t
    .all("LogAppended", { topic: OFFSETS, asLeader: true, broker })
    .filter(({ batch }) =>
      batch.records.some(
        ({ key, value }) =>
          key?.charCodeAt(1) === RECORD[type] &&
          key.startsWith(group, 4) &&
          (value === null) === isTombstone,
      ),
    )
    .map(({ at }) => at);
}

const removed =
  (type: keyof typeof RECORD): Test =>
  ({ group, since }, t) =>
    writes(type, true, { group }, t).some((at) => at === (since ?? at));
const added: Test = saw("State", (e) => e.before === null);
const assignedNothingAfter = (at: number, s: Slots, t: Evidence): boolean =>
  writes("targetAssignment", false, s, t).every((time) => time <= at);

/** True if no member was given the partition after that time. */
function staysUnassigned(at: number, { group, log }: Slots, t: Evidence): boolean {
  return !t.has(
    "AssignmentChanged",
    { group, change: "assigned" },
    (e) =>
      e.at > at && e.partitions.some(({ topic, partition }) => `${topic}-${partition}` === log),
  );
}

/** True if a heartbeat of that client had arrived after a newer one by then. */
function wasOvertaken({ clientId, at = Infinity }: Partial<Slots>, t: Evidence): boolean {
  return t.has(
    "Heartbeat",
    { clientId },
    (late) =>
      late.at <= at &&
      t.has(
        "Heartbeat",
        { clientId: late.clientId },
        (e) => e.order < late.order && e.id > late.id,
      ),
  );
}

export const GROUP_FACTS = {
  "member-id-not-stored": {
    reason: saw("InstanceFenced"),
    because: {
      "{consumer} got its member ID from broker {broker}, which never stored generation {generation} of {group}":
        saw("InstanceFenced", ({ memberId }, s, t) => {
          const isMember = (e: { members: readonly { memberId: string }[] }): boolean =>
            e.members.some((member) => member.memberId === memberId);
          return t.has("GenerationBegan", s, isMember) && !t.has("GroupAssigned", s, isMember);
        }),
    },
  },
  "deposed-coordinator": {
    reason: saw("InstanceFenced"),
    because: {
      "broker {broker} has not learned that it is no longer the coordinator of {group}": saw(
        "InstanceFenced",
        (e, { broker, group }, t) => {
          const log = `${OFFSETS}-${t.last("RebalanceBegan", { group }, e)?.home}`;
          const led = t.last("BecameLeader", { broker, log }, e);
          return (
            led &&
            t.last("State", { log }, e)?.leader !== broker &&
            (t.last("BecameFollower", { broker, log }, e)?.order ?? 0) < led.order
          );
        },
      ),
    },
  },
  "added-unnoticed": {
    reason: either(
      saw("AssignmentSkipped"),
      saw("MemberRemoved", (e) => e.reason === "replaced"),
    ),
    because: {
      "{log} was not assigned in the last rebalance of group {group}; its static leader {name} rejoined at {at} without a rebalance and assumes that it is":
        (s, t) =>
          staysUnassigned(s.at, s, t) &&
          (t.has("AssignmentSkipped", s) ||
            t.has(
              "MemberRemoved",
              s,
              (e) => e.reason === "replaced" && e.member.groupInstanceId === s.name,
            )),
    },
  },
  "added-before-conversion": {
    reason: removed("classicGroup"),
    because: {
      "broker {broker} converted {group} to a consumer group at {at} without a rebalance, although no member had {log}":
        (s, t) => writes("classicGroup", true, s, t).includes(s.at) && staysUnassigned(s.at, s, t),
    },
  },
  "added-after-downgrade": single(
    "{group} became a classic group at {since} without a rebalance, so no member had been told that it leads when {log} was added at {at}",
    (s, t) => removed("consumerGroup")(s, t) && added(s, t) && staysUnassigned(s.at, s, t),
  ),
  "added-without-downgrade": {
    reason: (s, t) => writes("consumerGroup", false, s, t).length,
    because: {
      "the consumer group {group} had only classic members when {log} was added at {at}, and has computed no assignment since":
        (s, t) => added(s, t) && assignedNothingAfter(s.at, s, t),
    },
  },
  "assignors-forgotten": {
    reason: saw("CoordinatorLoaded", (e) => e.groups.length),
    because: {
      "broker {broker} loaded {group} at {at} with only the assignor {word}, which the member lacks":
        saw(
          "CoordinatorLoaded",
          (e, { group, word }, t) =>
            e.groups.includes(group) && t.last("GenerationBegan", { group, protocol: word }, e),
        ),
    },
  },
  "downgrade-rebalance-lost": single(
    "{group} was stored as a classic group at {since} with no owner for {log}, and broker {broker} became its coordinator at {at}, before it had rebalanced",
    (s, t) =>
      removed("consumerGroup")(s, t) &&
      t.has("BecameLeader", { topic: OFFSETS, broker: s.broker, at: s.at }) &&
      staysUnassigned(s.at, s, t),
  ),
  "classic-members-not-told": {
    reason: removed("member"),
    because: {
      "the consumer group {group} lost a member at {since}, has only classic members left, and has computed no assignment since":
        (s, t) => removed("member")(s, t) && assignedNothingAfter(s.since, s, t),
    },
  },
  "conversion-before-first-generation": single(
    "broker {broker} threw in ConsumerGroup.fromClassicGroup at {at}",
    saw("GroupConversionFailed"),
  ),
  "assignment-unheard": {
    reason: (_s, t) => wasOvertaken({}, t),
    because: {
      "group {group} assigned {log} to {clientId} at {at}, in response to a heartbeat that a newer one had overtaken":
        (s, t) =>
          wasOvertaken(s, t) &&
          t.has(
            "MemberReconciled",
            { group: s.group },
            ({ member, assigned, at }) =>
              member.clientId === s.clientId &&
              at <= s.at &&
              assigned.some(({ topic, partition }) => `${topic}-${partition}` === s.log),
          ),
    },
    premises: {
      "a newer heartbeat had overtaken it": { kind: "ConsumerHeartbeatArrived", correlationId: 0 },
      "the assignment was that member's": { kind: "ConsumerHeartbeatArrived", memberId: "other" },
    },
  },
  "late-join-unsynced": {
    reason: saw("MemberReconciled"),
    because: {
      "group {group} assigned {log} to a classic member at {since}, after its last JoinGroup request had ended, and a coordinator loaded the group at {at}":
        (s, t) =>
          t.has("BecameLeader", { at: s.at }) &&
          t.has("MemberReconciled", { group: s.group, at: s.since }, ({ assigned }) =>
            assigned.some(({ topic, partition }) => `${topic}-${partition}` === s.log),
          ),
    },
    premises: {
      "the member is a classic one": { kind: "JoinRequestEnded", memberId: "other" },
    },
  },
  "late-join-releases": {
    reason: either(saw("MemberRejoined"), saw("ClassicJoinAdmitted"), saw("Heartbeat")),
    because: {
      "a JoinGroup for which {clientId} no longer waited arrived at {at}, and counted toward generation {count}":
        saw("MemberRejoined", (e, s) => e.nextGeneration === s.count),
      "broker {broker} accepted a JoinGroup from generation {generation} of {clientId} at {at}, when that member was in epoch {epoch}":
        saw("ClassicJoinAdmitted", (e) => e.generation < e.epoch),
      "a heartbeat in which {clientId} listed its partitions in epoch {epoch} arrived at {at}, after a newer one":
        saw("Heartbeat", ({ clientId, id, order }, _s, t) =>
          t.has("Heartbeat", { clientId }, (e) => e.order < order && e.id > id),
        ),
    },
  },
  "sticky-group": {
    reason: (_s, t) => t.wasRecreated({}),
    because: {
      "group {group} rebalanced with the {word} assignor at {since}, when {consumer} claimed {log}, which that topic no longer has":
        (s, t) =>
          s.word.endsWith("sticky") &&
          t.has("GenerationBegan", { group: s.group, protocol: s.word }) &&
          !staysUnassigned(0, s, t) &&
          t.all("Assigned", s).findLast((e) => e.at <= s.since)?.replicas.length === 0,
    },
  },
  "member-without-session": {
    ...single(
      "broker {broker} added {clientId} to {group} but failed its join, so the member has no session that could expire",
      saw("ClassicJoinEnded", (e) => e.lacksSession),
    ),
    premises: {
      "the join left no session": { kind: "ClassicJoinEnded", lacksSession: false },
      "its coordinator had unreplicated records": { kind: "ClassicJoinEnded", broker: 9 },
      "the member is in the stalled group": { kind: "ClassicJoinEnded", group: "other" },
    },
  },
} satisfies Record<string, WaiverFacts>;
