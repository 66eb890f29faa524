/** The step rules for assignments, fencing and pending offsets, on steps written from the KIPs. */
import { expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import { Stream } from "../../testing/stream.ts";

function caught(...steps: { kind: string }[]): readonly string[] {
  const stream = new Stream();
  for (const step of steps) stream.observers.emitStep(step, 0, stream.at);
  return stream.caught;
}

/** Each string lists the partitions of two members, of a topic that has four. */
it.each([
  ["uniform", "0123|", "01|23", true],
  ["uniform", "|", "01|2", false],
  ["uniform", "01|23", "02|13", false],
  ["range", "01|23", "23|01", true],
  ["range", "|", "012|3", false],
  ["roundrobin", "|", "012|23", false],
  ["cooperative-sticky", "0123|", "01|", true],
  ["cooperative-sticky", "0123|", "01|23", false],
  ["sticky", "04|", "01|2", true],
])("%s from %s to %s passes: %s", (assignor, from, to, passes) => {
  const of = (text: string, i: number) =>
    [...text.split("|")[i]].map((digit) => ({ topic: "t", partition: Number(digit) }));
  const members = [0, 1].map((i) => {
    return { memberId: `m${i}`, topics: ["t"], previous: of(from, i), assigned: of(to, i) };
  });
  const input = { assignor, counts: new Map([["t", 4]]), mayBeHomogeneous: true, members };
  expect(caught({ kind: "AssignmentComputed", ...input })).toEqual(
    passes ? [] : ["AssignmentsValid"],
  );
});

const MEMBERS = [{ memberId: "new", instanceId: "i" }];
const GROUP = { state: "Stable", generation: 5, consumer: null, members: MEMBERS };

function commit(memberId: string, groupInstanceId: string, generationId: number, error: string) {
  const body = { memberId, groupInstanceId, generationId, producerId: 7 };
  const topics = [{ name: "t", partitions: [{ partitionIndex: 0, errorCode: ErrorCode[error] }] }];
  const exchange = { api: "TxnOffsetCommit", body, response: { topics } };
  return { kind: "GroupRequestAnswered", ...exchange, before: GROUP, after: GROUP };
}

it.each([
  ["new", "i", 5, "NONE", "ILLEGAL_GENERATION"],
  ["new", "i", 4, "ILLEGAL_GENERATION", "NONE"],
  ["old", "i", 5, "FENCED_INSTANCE_ID", "UNKNOWN_MEMBER_ID"],
  ["old", "j", 5, "UNKNOWN_MEMBER_ID", "FENCED_INSTANCE_ID"],
])(
  "member %s of instance %s in generation %i gets %s, not %s",
  (id, instance, generation, due, wrong) => {
    expect(caught(commit(id, instance, generation, due))).toEqual([]);
    expect(caught(commit(id, instance, generation, wrong))).toEqual(["GroupRequestsFenced"]);
  },
);

it("an acknowledged offset is not dropped by a commit marker", () => {
  const dropped = (error: string, committed: boolean) => {
    const answered = commit("new", "i", 5, error);
    const pending = { kind: "PendingOffsetsStep", home: 0 };
    const marker = { producerId: 7, committed };
    return caught({ ...pending, request: answered.body }, answered, { ...pending, marker });
  };
  expect(dropped("NONE", true)).toEqual(["OffsetsWaitForCommitMarker"]);
  expect([dropped("NONE", false), dropped("REQUEST_TIMED_OUT", true)]).toEqual([[], []]);
});

it.each([
  ["during onPartitionsAssigned is allowed", false, "other", []],
  ["after onPartitionsAssigned is not allowed", true, "other", ["OneOwnerPerPartition"]],
  ["of a deleted topic is allowed", true, "orders", []],
])("taking back a partition %s", (_, hasReturned, topic, due) => {
  const stream = new Stream();
  const name = { topic: "orders", partition: 0 };
  const own = { consumer: "c1", group: "g", partitions: [name] };
  stream.observers.emit({ kind: "AssignmentChanged", change: "assigned", ...own }, 11, 1);
  stream.observers.emitStep({ kind: "AssignedCallbackStep", hasReturned, ...own }, 11, 1);
  stream.observers.emitStep({ kind: "MemberHeartbeatTried", ...own }, 11, 1);
  stream.observers.emit({ kind: "TopicDeleted", broker: 1, topic }, 0, 2);
  for (const partitions of [[{ key: "id/0", name }], []]) {
    const members = [{ memberId: "m", clientId: "c1", epoch: 2, partitions }];
    stream.observers.emitStep({ kind: "ConsumerGroupUpdated", broker: 1, members }, 0, 2);
  }
  expect(stream.caught).toEqual(due);
});
