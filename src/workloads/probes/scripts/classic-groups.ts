/**
 * Scripts for the classic rebalance protocol and for committed offsets (KIP-62, KIP-345, KIP-394,
 * KIP-496).
 */
import type { JoinGroupRequest } from "../../../protocol/messages/groups.ts";
import type { Flow } from "../../../sim/index.ts";
import { supports } from "../../older-releases.ts";
import type { ErrorName } from "../prober.ts";
import { committed, Group, type Member, NONMEMBER, STRANGER } from "./group.ts";
import { select } from "./script.ts";
import type { Topic } from "./topic.ts";

export function* classicGroups(topic: Topic): Flow<void> {
  const parts = { unknown, offsets, rebalance, staticMembers, lateMembers, otherProtocol };
  for (const [name, part] of Object.entries(parts)) yield* part(yield* Group.find(topic, name));
}

/** Expects the same error for each request that a member sends between its joins. */
export function* expectFenced(
  group: Group,
  who: string,
  member: Member,
  error: ErrorName,
): Flow<void> {
  yield* group.script.fails(`Heartbeat ${who}`, group.heartbeat(member), error);
  yield* group.script.fails(`SyncGroup ${who}`, group.sync(member), error);
  yield* group.script.returns(`OffsetCommit ${who}`, group.commit(member), error);
}

function* unknown(group: Group): Flow<void> {
  const { script, topic } = group;
  const { config } = script;
  const joins: [string, Partial<JoinGroupRequest>, ErrorName][] = [
    ["no group ID", { groupId: "" }, "INVALID_GROUP_ID"],
    ["a member of an unknown group", { memberId: "stranger" }, "UNKNOWN_MEMBER_ID"],
    [
      "too short a session",
      { sessionTimeoutMs: config["group.min.session.timeout.ms"] - 1 },
      "INVALID_SESSION_TIMEOUT",
    ],
    [
      "too long a session",
      { sessionTimeoutMs: config["group.max.session.timeout.ms"] + 1 },
      "INVALID_SESSION_TIMEOUT",
    ],
  ];
  for (const [what, fields, error] of joins)
    yield* script.fails(`JoinGroup with ${what}`, group.join(NONMEMBER, fields), error);
  yield* script.fails("SyncGroup in an unknown group", group.sync(STRANGER), "UNKNOWN_MEMBER_ID");
  yield* script.fails(
    "Heartbeat in an unknown group",
    group.heartbeat(STRANGER),
    "UNKNOWN_MEMBER_ID",
  );
  yield* script.fails("LeaveGroup in an unknown group", group.leave(STRANGER), "UNKNOWN_MEMBER_ID");
  const missing = config["group.version"] > 0 ? "GROUP_ID_NOT_FOUND" : "ILLEGAL_GENERATION";
  yield* script.returns("OffsetCommit in an unknown group", group.commit(STRANGER), missing);
  yield* group.reaches("only rejected requests", "Dead", 0);
  for (const fields of [{ protocols: [] }, { protocolType: "" }])
    yield* script.fails(
      "JoinGroup without a protocol",
      group.join(NONMEMBER, fields),
      "INCONSISTENT_GROUP_PROTOCOL",
    );

  const elsewhere = new Group(
    topic,
    group.id,
    topic.replicas.find((id) => id !== group.coordinator) as number,
  );
  yield* expectFenced(elsewhere, "at another broker", STRANGER, "NOT_COORDINATOR");
  yield* script.fails("JoinGroup at another broker", elsewhere.join(NONMEMBER), "NOT_COORDINATOR");
  yield* script.fails("LeaveGroup at another broker", elsewhere.leave(STRANGER), "NOT_COORDINATOR");
  yield* script.fails("DeleteGroups at another broker", elsewhere.delete(), "NOT_COORDINATOR");
  yield* script.returns("OffsetFetch at another broker", elsewhere.offset(), "NOT_COORDINATOR");
}

function* offsets(group: Group): Flow<void> {
  const { script } = group;
  const note = "für 5 € 🚚";
  const longest = "x".repeat(script.config["offset.metadata.max.bytes"]);
  const mixed = [committed(0, 0, `${longest}x`), committed(7, 1, note), committed(0, 9)];
  const errors = "OFFSET_METADATA_TOO_LARGE,NONE,UNKNOWN_TOPIC_OR_PARTITION";
  yield* script.returns("a partly invalid OffsetCommit", group.commit(NONMEMBER, mixed), errors);
  const all = (): Flow<unknown> =>
    select(group.fetchOffsets({ topics: null }), ({ topics }) =>
      topics.flatMap(({ partitions }) =>
        partitions.map((one) => [one.partitionIndex, one.committedOffset, one.metadata]),
      ),
    );
  yield* script.returns("OffsetFetch for all topics", all(), [[1, 7, note]]);
  for (const offset of [committed(5, 0, longest), committed(3)]) {
    yield* script.returns(
      "OffsetCommit in an empty group",
      group.commit(NONMEMBER, [offset]),
      "NONE",
    );
    yield* script.returns(
      "OffsetFetch after a commit",
      group.offset({ requireStable: false }),
      offset.committedOffset,
    );
  }
  yield* script.succeeds("OffsetDelete in an empty group", group.deleteOffset());
  yield* script.returns("OffsetFetch after OffsetDelete", all(), [[1, 7, note]]);
  yield* script.succeeds("DeleteGroups for an empty group", group.delete());
  yield* script.returns("OffsetCommit in a deleted group", group.commit(NONMEMBER), "NONE");
  yield* script.returns("OffsetFetch in a recreated group", all(), [[0, 0, ""]]);
}

function* rebalance(group: Group): Flow<void> {
  const { script } = group;
  const both = { protocols: group.protocols(["roundrobin", "range"]) };
  const first = yield* group.enter(yield* group.enroll(), both);
  script.expect(
    "the first JoinGroup",
    [first.generationId, first.leader, first.protocolName],
    [1, first.memberId, "roundrobin"],
  );
  yield* script.returns(
    "OffsetCommit before SyncGroup",
    group.commit(first),
    "REBALANCE_IN_PROGRESS",
  );
  yield* script.succeeds("Heartbeat before SyncGroup", group.heartbeat(first));
  script.expect("a repeated JoinGroup", (yield* group.enter(first, both)).generationId, 1);
  for (const fields of [{ protocolType: "connect" }, { protocolName: "range" }])
    yield* script.fails(
      "SyncGroup with another protocol",
      group.sync(first, fields),
      "INCONSISTENT_GROUP_PROTOCOL",
    );
  yield* group.assign(first);
  yield* expectProtected(group, first);

  const joining = group.enter(yield* group.enroll());
  yield* group.reaches("a second member joined", "PreparingRebalance", 2);
  yield* script.fails(
    "Heartbeat during a rebalance",
    group.heartbeat(first),
    "REBALANCE_IN_PROGRESS",
  );
  yield* script.fails("SyncGroup during a rebalance", group.sync(first), "REBALANCE_IN_PROGRESS");
  yield* script.returns("OffsetCommit during a rebalance", group.commit(first), "NONE");
  const [leader, follower] = [yield* group.enter(first, both), yield* joining];
  const seen = [leader, follower].map((one) => [
    one.generationId,
    one.protocolName,
    one.members.length,
  ]);
  script.expect("joining a group of two", seen, [
    [2, "range", 2],
    [2, "range", 0],
  ]);
  const syncing = select(group.sync(follower), ({ assignment }) => [assignment]);
  yield* group.assign(leader, follower);
  yield* script.returns("a follower's SyncGroup", syncing, [group.assignment(1)]);
  yield* expectFenced(group, "in an old generation", first, "ILLEGAL_GENERATION");
  script.expect("a follower's unchanged JoinGroup", (yield* group.enter(follower)).generationId, 2);

  const changed = group.enter(follower, both);
  yield* group.reaches("a follower changed its assignors", "PreparingRebalance", 2);
  yield* script.succeeds("a leader's LeaveGroup", group.leave(leader));
  const last = yield* changed;
  script.expect(
    "JoinGroup after the leader left",
    [last.generationId, last.leader],
    [3, last.memberId],
  );
  yield* script.succeeds("a pending member's LeaveGroup", group.leave(yield* group.enroll()));
  yield* script.succeeds("the last LeaveGroup", group.leave(last));
  yield* group.reaches("all members left", "Empty", 0);
}

/** No invalid request disturbs a stable group. */
function* expectProtected(group: Group, member: Member): Flow<void> {
  const { script } = group;
  yield* expectFenced(group, "from an unknown member", STRANGER, "UNKNOWN_MEMBER_ID");
  yield* expectFenced(
    group,
    "in a future generation",
    { ...member, generationId: 9 },
    "ILLEGAL_GENERATION",
  );
  for (const fields of [{ protocolType: "connect" }, { protocols: group.protocols(["sticky"]) }])
    yield* script.fails(
      "JoinGroup with another protocol",
      group.join(NONMEMBER, fields),
      "INCONSISTENT_GROUP_PROTOCOL",
    );
  yield* script.fails(
    "JoinGroup from an unknown member",
    group.join(STRANGER),
    "UNKNOWN_MEMBER_ID",
  );
  yield* script.returns(
    "OffsetCommit from a nonmember",
    group.commit(NONMEMBER),
    "UNKNOWN_MEMBER_ID",
  );
  yield* script.fails(
    "OffsetDelete for a subscribed topic",
    group.deleteOffset(),
    "GROUP_SUBSCRIBED_TO_TOPIC",
  );
  yield* script.fails("DeleteGroups for a stable group", group.delete(), "NON_EMPTY_GROUP");
  yield* script.eventually(
    "listing a stable group as stable",
    () => group.isListedAs("Stable"),
    true,
  );
  yield* script.returns("listing a stable group as empty", group.isListedAs("Empty"), false);
  yield* script.returns("OffsetFetch after only rejected commits", group.offset(), -1);
}

function* staticMembers(group: Group): Flow<void> {
  const { script } = group;
  const [a, b] = [
    { ...NONMEMBER, groupInstanceId: "a" },
    { ...NONMEMBER, groupInstanceId: "b" },
  ];
  const former = yield* group.enter(a);
  yield* group.assign(former);
  const current = yield* group.enter(a);
  script.expect(
    "a static leader's return",
    [current.generationId, current.skipAssignment],
    [1, supports(script.release, "skipAssignment")],
  );
  const kept = select(group.sync(current), ({ assignment }) => [assignment]);
  yield* script.returns("a returned member's SyncGroup", kept, [group.assignment(0, 1)]);
  yield* expectFenced(group, "from a replaced member", former, "FENCED_INSTANCE_ID");
  yield* script.fails("JoinGroup from a replaced member", group.join(former), "FENCED_INSTANCE_ID");
  yield* script.fails(
    "LeaveGroup from a replaced member",
    group.leave(former),
    "FENCED_INSTANCE_ID",
  );
  if (supports(script.release, "unknown-instances"))
    yield* expectFenced(
      group,
      "from an unknown instance",
      { ...current, groupInstanceId: "b" },
      "UNKNOWN_MEMBER_ID",
    );
  for (const absent of [b, NONMEMBER])
    yield* script.fails("removing an unknown instance", group.leave(absent), "UNKNOWN_MEMBER_ID");

  const replaced = group.join(b);
  yield* group.reaches("a second instance joined", "PreparingRebalance", 2);
  const joining = group.enter(b);
  yield* script.fails("a replaced member's waiting JoinGroup", replaced, "FENCED_INSTANCE_ID");
  yield* group.assign(yield* group.enter(current));
  const omitted = yield* script.succeeds("a follower's SyncGroup", group.sync(yield* joining));
  script.expect(
    "the assignment size of a member that the leader omitted",
    omitted.assignment.length,
    0,
  );
  for (const instance of [a, b])
    yield* script.succeeds("removing an instance", group.leave(instance));
  yield* group.reaches("all instances were removed", "Empty", 0);
}

/** The rebalance timeout bounds both phases, long before a session expires. */
function* lateMembers(group: Group): Flow<void> {
  const { script } = group;
  const impatient = { rebalanceTimeoutMs: 700 };
  const silent = yield* group.enter(yield* group.enroll(), impatient);
  yield* group.assign(silent);
  const next = yield* group.enter(yield* group.enroll(), impatient);
  script.expect(
    "JoinGroup while the leader is silent",
    [next.leader, next.members.length],
    [next.memberId, 1],
  );
  yield* script.fails(
    "Heartbeat from a member that did not rejoin",
    group.heartbeat(silent),
    "UNKNOWN_MEMBER_ID",
  );
  const last = script.retry(() => group.heartbeat(next), "NONE");
  yield* script.fails("Heartbeat from a member that did not sync", last, "UNKNOWN_MEMBER_ID");
}

/** The coordinator cannot read the metadata of Connect's workers, and passes it on unchanged. */
function* otherProtocol(group: Group): Flow<void> {
  const { script } = group;
  const fields = {
    protocolType: "connect",
    protocols: [{ name: "sessioned", metadata: "worker" }],
  };
  const worker = yield* group.enter(yield* group.enroll(fields), fields);
  script.expect("a worker's JoinGroup", worker.members[0]?.metadata, "worker");
  const synced = group.sync(worker, {
    protocolType: "connect",
    assignments: [{ memberId: worker.memberId, assignment: "tasks" }],
  });
  script.expect("a worker's SyncGroup", (yield* synced).assignment, "tasks");
  yield* script.fails(
    "OffsetDelete in a group of workers",
    group.deleteOffset(),
    "NON_EMPTY_GROUP",
  );
  yield* script.succeeds("a worker's LeaveGroup", group.leave(worker));
}
