import { describe, expect, it } from "vitest";
import { traced } from "../../../model/protocol/traced.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import type { Observation } from "../../../sim/index.ts";
import { Stream } from "../../testing/stream.ts";

/** Two commits are acknowledged, and a member is served the first. */
function isCaught(first: number, second: number, read = {}, highWatermark = 2): boolean {
  const stream = new Stream();
  const emit = (fact: object) =>
    stream.observers.emit(fact as Observation, 11, (stream.at += 1000));
  const home = { broker: 1, topic: "__consumer_offsets", partition: 0, leaderEpoch: 0 };
  const records = ["a", "b"].map((value) => ({ timestamp: 0, key: "k", value, headers: [] }));
  const batch = traced(stampBatch(newBatch({ records }), 0, 0));
  emit({
    kind: "LogAppended",
    ...home,
    batch,
    asLeader: false,
    prefixHashBefore: 0,
    prefixHash: 1,
  });
  emit({ kind: "HighWatermarkMoved", ...home, from: 0, to: 2, isLeader: false, logEndOffset: 2 });
  const of = { broker: 1, group: "g", client: "c1", topic: "orders", partition: 0, home: 0 };
  const tell = (kind: string, offset: number, appendedAt: number) => {
    const fact = { kind, ...of, coordinatorEpoch: 0, errorCode: 0, offset, appendedAt };
    emit({ ...fact, memberGeneration: -1, ...read });
  };
  tell("OffsetCommitAnswered", first, 0);
  tell("OffsetCommitAnswered", second, 1);
  emit({
    kind: "HighWatermarkMoved",
    ...home,
    from: 2,
    to: highWatermark,
    isLeader: false,
    logEndOffset: 2,
  });
  tell("OffsetsServed", first, 0);
  return stream.caught.includes("CommittedOffsetsKept");
}

it("a read without requireStable may lack only commits above the high watermark [CRT-2]", () => {
  expect(isCaught(5, 7, { readsReplicated: true }, 1)).toBe(false);
  expect(isCaught(5, 7, { readsReplicated: true }, 2)).toBe(true);
  expect(isCaught(5, 7, {}, 1)).toBe(true);
});

it("an older commit may be served only if its offset equals the newest", () => {
  expect(isCaught(5, 7)).toBe(true);
  expect(isCaught(7, 7)).toBe(false);
});

it("a consumer that was reset starts at a served offset only in a new assignment", () => {
  const place = { consumer: "c1", client: "c1", group: "g", topic: "orders", partition: 0 };
  const fails = (...between: object[]) => {
    const stream = new Stream();
    for (const fact of [
      { kind: "ConsumerReset", strategy: "earliest", from: 9, to: 0 },
      ...between,
      { kind: "OffsetsServed", broker: 1, home: 0, offset: 9 },
      { kind: "RecordsPolled", firstOffset: 0, lastOffset: 0, offsets: [], records: [] },
    ])
      stream.observers.emit({ ...place, ...fact }, 11, ++stream.at);
    return stream.caught.includes("CommitsFollowReading");
  };
  expect(fails()).toBe(false);
  expect(fails({ kind: "AssignmentChanged", change: "assigned", partitions: [place] })).toBe(true);
});

describe("a consumer that gets several responses to OffsetFetch", () => {
  const place = { consumer: "c1", client: "c1", group: "g", topic: "orders", partition: 0 };
  const served = (offset) => ({ kind: "OffsetsServed", broker: 1, home: 0, offset });
  const polled = (offset) => ({
    kind: "RecordsPolled",
    firstOffset: offset,
    lastOffset: offset,
    offsets: [],
    records: [],
  });
  const assigned = { kind: "AssignmentChanged", change: "assigned", partitions: [place] };

  it.each([
    ["keeps its position", [served(4), polled(4), served(8), polled(5)], false],
    ["may start at the first one", [served(4), served(8), polled(4)], false],
    ["keeps a position that it got without one", [polled(0), served(8), polled(1)], false],
    ["must not start below all of them", [served(4), served(8), polled(3)], true],
    [
      "must follow the one of a new assignment",
      [served(4), polled(4), assigned, served(8), polled(5)],
      true,
    ],
  ])("%s", (_, facts, isViolation) => {
    const stream = new Stream();
    for (const fact of facts) stream.observers.emit({ ...place, ...fact }, 11, ++stream.at);
    expect(stream.caught.includes("CommitsFollowReading")).toBe(isViolation);
  });

  it.each([
    ["it was served no offset", [polled(0), polled(1), polled(2)], 0],
    ["it had a position before the response", [polled(0), served(8), polled(1)], 0],
    ["it was served the offset 0", [served(0), polled(0), polled(1)], 2],
  ])("counts only polls that had an offset to follow, if %s", (_, facts, evaluated) => {
    const stream = new Stream();
    for (const fact of facts) stream.observers.emit({ ...place, ...fact }, 11, ++stream.at);
    const stats = stream.invariants.stats.find(({ name }) => name === "CommitsFollowReading");
    expect(stats.evaluated).toBe(evaluated);
  });
});
