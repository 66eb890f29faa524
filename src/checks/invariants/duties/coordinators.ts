/** The duties of coordinators: to go where their partition's leader is, and to expel silent members. */

import type { MemberKept } from "../../../model/kafka/coordinator/steps.ts";
import type {
  OFFSETS_TOPIC as OffsetsTopic,
  TRANSACTIONS_TOPIC as TransactionsTopic,
} from "../../../model/protocol/internal-topics.ts";
import { groupOf } from "../../../observe/state/group-records.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import { mapIn } from "../../../util/maps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { isOffsetKey } from "../steps/coordinator-logs.ts";
import { METADATA_KEPT, trackMetadata } from "../steps/partition-states.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

const OFFSETS_TOPIC: typeof OffsetsTopic = "__consumer_offsets";
const TRANSACTIONS_TOPIC: typeof TransactionsTopic = "__transaction_state";

export const COORDINATOR_DUTIES = {
  guarantees: {
    CoordinatorsFollowLeaders: stepRule(
      "A broker loads each partition of a coordinator's log that it comes to lead, and unloads each one that it loses.",
      "[GRP-60], [GRP-61], [TXN-32]",
      `${UNHINDERED}, its log directories are healthy, and ${METADATA_KEPT}`,
    ),
    RemovalsLogged: stepRule(
      "A coordinator that removes a group's offsets writes a tombstone for each, so that its successor does not load them again.",
      "[GRP-54], [GRP-55]",
      `${UNHINDERED}, and it still leads the group's partition`,
    ),
    SilentMembersRemoved: {
      ...stepRule(
        "A group coordinator removes a member that has sent nothing for its session timeout since its last heartbeat.",
        "[GRP-46], [GRP-47], [CGP-14]",
        UNHINDERED,
      ),
      modelOnly: "for consumer groups, and during a rebalance",
    },
  },
  watch(context) {
    watchLoading(context);
    watchRemovals(context);
    watchSessions(context);
    watchConsumerSessions(context);
  },
} satisfies Invariants;

/** Upper bounds in microseconds. A broker loads one partition after another. */
const LOADING = { perPartition: 20 * MILLISECOND, perRecord: 20 };

function watchLoading(context: CheckContext): void {
  const { observers, kafka } = context;
  const deadlines = new Deadlines<PartitionShadow>(context, "CoordinatorsFollowLeaders");
  const isMetadataKept = trackMetadata(context);
  const brokers = trackBrokers(context, deadlines, ({ broker: id }) => ({
    id,
    led: new Set<PartitionShadow>(),
    everLed: new Set<PartitionShadow>(),
    loaded: new Set<PartitionShadow>(),
  }));

  function set(
    fact: "led" | "loaded",
    isSo: boolean,
    partition: PartitionShadow,
    node: number,
    since: Micros,
  ): void {
    const broker = brokers.get(node);
    if (broker === undefined) return;
    if (isSo) broker[fact].add(partition);
    else broker[fact].delete(partition);
    const leads = broker.led.has(partition);
    if (leads) broker.everLed.add(partition);
    // A KRaft broker loads what its previous incarnation led before it reports any leadership [BRK-1].
    const isEarly = fact === "loaded" && !broker.everLed.has(partition);
    if (leads === broker.loaded.has(partition) || isEarly || !isMetadataKept()) {
      deadlines.end(node, partition, since);
      return;
    }
    let within = 0;
    for (const one of kafka.partitionsOf(partition.topic)) {
      within += LOADING.perPartition + LOADING.perRecord * one.replica(broker.id).log.end;
    }
    const what = leads ? "loaded" : "unloaded";
    const omission = () =>
      `broker ${broker.id} has not ${what} ${partition.name}, which it has ${leads ? "" : "not "}led`;
    deadlines.begin(node, partition, {
      since,
      within,
      omission,
      subject: { partition, brokers: [broker.id] },
    });
  }

  for (const kind of ["BecameLeader", "BecameFollower", "ReplicaStopped"] as const) {
    observers.on(kind, (o, node, at) => {
      if (o.topic !== OFFSETS_TOPIC && o.topic !== TRANSACTIONS_TOPIC) return;
      if (o.kind === "ReplicaStopped" && !o.deleted) return;
      set("led", kind === "BecameLeader", kafka.partition(o.topic, o.partition), node, at);
    });
  }
  for (const [kind, topic, isLoaded] of [
    ["CoordinatorLoaded", OFFSETS_TOPIC, true],
    ["CoordinatorUnloaded", OFFSETS_TOPIC, false],
    ["TransactionsLoaded", TRANSACTIONS_TOPIC, true],
    ["TransactionsUnloaded", TRANSACTIONS_TOPIC, false],
  ] as const) {
    observers.on(kind, ({ partition }, node, at) => {
      set("loaded", isLoaded, kafka.partition(topic, partition), node, at);
    });
  }
}

function watchRemovals(context: CheckContext): void {
  const { observers, kafka } = context;
  const deadlines = new Deadlines<string>(context, "RemovalsLogged");
  const brokers = trackBrokers(context, deadlines, () => ({ owed: new Map<string, number>() }));
  observers.on("OffsetsRemoved", ({ broker, home, group }, node, since) => {
    const owed = brokers.get(node)?.owed;
    const partition = kafka.partition(OFFSETS_TOPIC, home);
    if (owed === undefined || partition.replica(broker).role !== "leader") return;
    owed.set(group, (owed.get(group) ?? 0) + 1);
    const omission = () =>
      `broker ${broker} has written no tombstone for an offset of ${group}, which has been removed`;
    deadlines.begin(node, group, {
      since,
      within: 0,
      omission,
      subject: { partition, brokers: [broker] },
    });
  });
  observers.on("LogAppended", ({ topic, asLeader, batch }, node, at) => {
    const owed = asLeader && topic === OFFSETS_TOPIC ? brokers.get(node)?.owed : undefined;
    if (owed === undefined || owed.size === 0) return;
    for (const { key, value } of batch.records) {
      if (key === null || value !== null || !isOffsetKey(key)) continue;
      const group = groupOf(key);
      const left = (owed.get(group) ?? 0) - 1;
      if (left > 0) owed.set(group, left);
      else if (owed.delete(group)) deadlines.end(node, group, at);
    }
  });
}

/** Follows the members that wait for a coordinator's response. `groups` has the group of each member ID. */
function watchWaitingMembers(
  { observers }: CheckContext,
  groups: ReadonlyMap<string, string>,
): {
  readonly waiting: Map<number, Map<string, number>>;
  readonly count: (node: number, memberId: string, change: number) => void;
} {
  /** By group: its partition of `__consumer_offsets`. */
  const homes = new Map<string, number>();
  observers.on("GenerationBegan", ({ group, home }) => void homes.set(group, home));
  /** By node, then by member ID: how many of its JoinGroup and SyncGroup requests have no response yet. */
  const waiting = new Map<number, Map<string, number>>();
  const count = (node: number, memberId: string, change: number): void => {
    const own = mapIn(waiting, node);
    const left = (own.get(memberId) ?? 0) + change;
    if (left > 0) own.set(memberId, left);
    else own.delete(memberId);
  };
  observers.onStep("GroupRequestAnswered", (step, node) => {
    if (step.api === "JoinGroup" || step.api === "SyncGroup") count(node, step.body.memberId, -1);
  });
  // A coordinator that does not have the group yet rejects a request without reporting its response.
  observers.on("CoordinatorLoaded", ({ partition }, node) => {
    const own = mapIn(waiting, node);
    for (const memberId of own.keys())
      if (homes.get(groups.get(memberId) ?? "") === partition) own.delete(memberId);
  });
  return { waiting, count };
}

function watchSessions(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<string>(context, "SilentMembersRemoved");
  /** The longest session timeout that any member of each group has asked for. */
  const sessions = new Map<string, Micros>();
  /** By member ID. */
  const groups = new Map<string, string>();
  const { waiting, count } = watchWaitingMembers(context, groups);
  observers.onStep("RequestHandled", ({ frame, isDone }, node, at) => {
    if (isDone || (frame.api !== "JoinGroup" && frame.api !== "SyncGroup")) return;
    // A member that waits for a response cannot send heartbeats [GRP-38].
    deadlines.end(node, frame.body.memberId, at);
    groups.set(frame.body.memberId, frame.body.groupId);
    count(node, frame.body.memberId, 1);
    if (frame.api === "SyncGroup") return;
    const { groupId, sessionTimeoutMs } = frame.body;
    sessions.set(groupId, Math.max(sessions.get(groupId) ?? 0, sessionTimeoutMs * MILLISECOND));
  });
  const begin = (
    member: Pick<MemberKept, "broker" | "group" | "memberId">,
    node: number,
    since: Micros,
    within: Micros,
  ): void => {
    const omission = () =>
      `broker ${member.broker} has not removed ${member.memberId} from ${member.group}, which has been silent`;
    groups.set(member.memberId, member.group);
    deadlines.begin(node, member.memberId, { since, within, omission });
  };
  observers.onStep("MemberKept", (step, node) => {
    begin(step, node, step.since, step.sessionTimeoutMs * MILLISECOND);
    deadlines.end(node, step.memberId, step.until);
  });
  observers.onStep("MemberRequestAccepted", (step, node, since) => {
    const { api, group, memberId } = step;
    const within = sessions.get(group);
    // A delayed heartbeat can arrive while its member waits, and starts no session then.
    const starts = api === "Heartbeat" && waiting.get(node)?.has(memberId) !== true;
    const renews = starts || deadlines.has(node, memberId);
    if (within !== undefined && renews) begin(step, node, since, within);
  });
  observers.on("MemberRemoved", ({ member }, node, at) => deadlines.end(node, member.memberId, at));
  // A new generation renews all sessions, and a group that is unloaded or converted has none.
  const endGroup = ({ group }: { readonly group: string }, node: number, at: Micros): void => {
    const isMember = (memberId: string): boolean => groups.get(memberId) === group;
    deadlines.endAll(node, at, isMember);
    const own = mapIn(waiting, node);
    for (const memberId of own.keys()) if (isMember(memberId)) own.delete(memberId);
  };
  observers.on("GenerationBegan", endGroup);
  observers.on("GroupAssigned", endGroup);
  observers.onStep("ConsumerGroupUpdated", endGroup);
  observers.on("CoordinatorUnloaded", (_, node, at) => deadlines.endAll(node, at));
}

/** The same for members on the consumer protocol (KIP-848), whose timeout the broker sets. */
function watchConsumerSessions(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<string>(context, "SilentMembersRemoved");
  const brokers = trackBrokers(context, deadlines, (broker) => broker);
  /** The member whose heartbeat is being handled right now. */
  let sender: string | null = null;

  function renew(group: string, memberId: string, node: number, since: Micros): void {
    const state = brokers.get(node);
    if (state === undefined) return;
    const within = state.config["group.consumer.session.timeout.ms"] * MILLISECOND;
    const omission = () =>
      `broker ${state.broker} has not removed ${memberId} from ${group}, which has been silent`;
    deadlines.begin(node, memberId, { since, within, omission });
  }

  observers.onStep("RequestHandled", ({ frame, isDone }, node, at) => {
    if (isDone || frame.api !== "ConsumerGroupHeartbeat") return;
    sender = frame.body.memberId;
    if (deadlines.has(node, sender)) renew(frame.body.groupId, sender, node, at);
  });
  observers.on("MemberReconciled", ({ group, member: { memberId } }, node, at) => {
    if (memberId === sender && !deadlines.has(node, memberId)) renew(group, memberId, node, at);
  });
  observers.on("MemberRemoved", ({ member }, node, at) => deadlines.end(node, member.memberId, at));
  // Loading a group renews all its sessions [CRT-6].
  for (const kind of ["CoordinatorLoaded", "CoordinatorUnloaded"] as const) {
    observers.on(kind, (_, node, at) => deadlines.endAll(node, at));
  }
}
