/** Consumers silently skip offsets at which the log has no record. */
import { describe, expect, it } from "vitest";
import { newBatch, stampBatch } from "../../protocol/records.ts";
import type { Finding } from "../finding.ts";
import { PLACE } from "../testing/cluster-stream.ts";
import { historyFinding, Stream } from "../testing/stream.ts";

/** A consumer that polled "a" at offset 0 continues at `wentOnAt`. */
function skip(stream: Stream, wentOnAt: number, at = stream.at): string | null {
  const finding: Finding = { ...historyFinding("poll-skip", at, { offset: 0 }), wentOnAt };
  return stream.clauseOf(finding);
}

/** Only the leader has "b" to "e", and it restarts without "b" and "c". */
function holed(failure: "powerOff" | "kill", torn = false): Stream {
  const stream = new Stream().committed("a").isr(1, 1, [1]).lead(1, 1, [1]);
  stream.write(1, "b").write(1, "c").write(1, "d").write(1, "e")[failure](1);
  return stream.load(1, 5, [{ from: 1, to: 3, torn }]).wait();
}

function compact(stream: Stream, value: string, offset: number): Stream {
  const record = { timestamp: 0, key: "k", value, headers: [] };
  const batch = stampBatch(newBatch({ records: [record] }), offset, 0);
  const removed = [{ batch, positions: [0], whole: true }];
  return stream.state({ kind: "LogCleaned", broker: 1, ...PLACE, removed });
}

describe("a hole in a leader's log, of records that were never committed [C-1, LOG-30]", () => {
  const led = (stream: Stream) => stream.isr(1, 2, [1]).lead(1, 2, [1]).commit(1, 5);

  it("may be skipped by consumers if a failure caused it", () => {
    const stream = led(holed("powerOff"));
    expect(stream.caught).not.toContain("NoCommittedRecordLost");
    expect(skip(stream, 3)).toBe("C-1");
    expect(skip(led(holed("kill")), 3)).toBe(null);
  });

  it("hides its records from a stream application", () => {
    const missed = (stream: Stream, offset: number) =>
      stream.clauseOf(historyFinding("StreamedOnce", stream.at, { offset }));
    expect([0, 1, 2, 3].map((at) => missed(led(holed("powerOff")), at))).toEqual([
      null,
      "C-1",
      "C-1",
      null,
    ]);
    expect(missed(led(holed("kill")), 1)).toBe(null);
  });

  it("stays unread even when all replicas are in sync again", () => {
    const stream = holed("powerOff").register(1).isr(1, 2, [1, 2, 3]).lead(1, 2, [1, 2, 3]).wait();
    const unread = (offset: number) => {
      return stream.clauseOf(historyFinding("unseen", stream.at, { offset, record: "x" }));
    };
    expect([1, 2, 3].map(unread)).toEqual(["C-1", "C-1", null]);
  });

  it("keeps the uncommitted records before it from being read [REP-41]", () => {
    const stream = new Stream().committed("a").isr(1, 1, [1]).lead(1, 1, [1]);
    stream
      .write(1, "b")
      .write(1, "c")
      .write(1, "d")
      .powerOff(1)
      .load(1, 4, [{ from: 2, to: 3 }]);
    stream.isr(1, 2, [1]).lead(1, 2, [1]);
    const unread = (offset: number) =>
      stream.clauseOf(historyFinding("unseen", stream.at, { offset, record: "x" }));
    expect([0, 1].map(unread)).toEqual([null, "C-1"]);
    stream.commit(1, 4);
    expect(unread(1)).toBe(null);
  });

  it("does not waive records skipped beyond it", () => {
    expect(skip(led(holed("powerOff")), 4)).toBe(null);
  });

  it("may not be skipped if it starts with a torn batch", () => {
    expect(skip(led(holed("powerOff", true)), 3)).toBe(null);
  });

  it("may be next to what compaction removed [C-43]", () => {
    const stream = led(holed("powerOff"));
    expect(skip(compact(stream, "d", 3), 4)).toBe("C-1");
  });
});

describe("records that compaction removed", () => {
  it("may be missing from the output if a stream application had not processed them [C-44]", () => {
    const story = (done: number) => {
      const stream = new Stream().committed("a", "b", "c", "d");
      const what = { broker: 1, home: 0, coordinatorEpoch: 0, group: "s", generation: 1 };
      const commit = { kind: "OffsetsCommittedByTransaction", ...what, ...PLACE } as const;
      stream.state({ ...commit, offset: done, producerId: 1, appendedAt: 0 });
      compact(stream, "b", 1);
      const missed = { offset: 1, record: "s1.0/orders-0@1" };
      return stream.clauseOf(historyFinding("StreamedOnce", stream.at, missed));
    };
    expect(story(1)).toBe("C-44");
    expect(story(2)).toBe(null);
  });

  it("may be skipped if every skipped offset was removed [C-43]", () => {
    const stream = compact(new Stream().committed("a", "b", "c", "d"), "b", 1);
    expect(skip(stream, 2)).toBe("C-43");
    expect(skip(stream, 3)).toBe(null);
  });
});
