import { describe, expect, it } from "vitest";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

describe("a correct cluster", () => {
  it("reports nothing for a failover that truncates an uncommitted tail [REP-86]", () => {
    const stream = new Stream().committed("a", "b");
    stream.write(1, "tail").kill(1);
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).follow(3, 2, 1);
    stream.write(2, "c").fetch(3, 2).commit(2, 3).answer(2, 2).commit(3, 3, false);
    stream.restart(1, 3).follow(1, 2, 1).truncate(1, 2).fetch(1, 2);
    stream.isr(2, 1, [2, 3, 1]).write(2, "d").fetch(1, 2).fetch(3, 2).commit(2, 4);
    expect(stream.finish().caught).toEqual([]);
  });

  it("reports nothing when all brokers crash at once, because the page cache survives [C-1]", () => {
    const stream = new Stream().committed("a", "b").kill(1).kill(2).kill(3);
    stream.restart(2, 2).restart(1, 2).restart(3, 2);
    stream.isr(2, 1, [2]).lead(2, 1, [2]).follow(1, 2, 1).follow(3, 2, 1);
    expect(stream.finish().caught).toEqual([]);
  });
});

describe("NoCommittedRecordLost and NoAcknowledgedWriteLost", () => {
  it("catch a leader without committed records [I-8] [C-6]", () => {
    const stream = new Stream().committed("a", "b");
    stream.follow(2, 1, 0).truncate(2, 1, "highWatermark");
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    expect(stream.caught).toContain("NoCommittedRecordLost");
    expect(stream.caught).toContain("NoAcknowledgedWriteLost");
    const finding = stream.findings.find(({ check }) => check === "NoCommittedRecordLost");
    expect(finding).toMatchObject({ offset: 1, record: "b", brokers: [2] });
    expect(finding?.observed).toMatch(/^offset 1 was committed; broker 2 leads .* without it$/);
  });

  it("report a loss once and then follow the new leader [I-7]", () => {
    const stream = new Stream().committed("a", "b");
    stream.truncate(2, 1, "highWatermark").isr(2, 1, [2]).lead(2, 1, [2]);
    stream.write(2, "c").commit(2, 2).isr(2, 2, [2]).lead(2, 2, [2]);
    const losses = stream.findings.filter(({ check }) => check === "NoCommittedRecordLost");
    expect(losses.length).toBe(1);
  });

  it("catch an acks=all acknowledgment of a record that an ISR member lacks [I-8]", () => {
    const stream = new Stream().committed("a");
    stream.write(1, "b").fetch(2, 1).answer(1, 1);
    expect(stream.caught).toEqual(["NoAcknowledgedWriteLost", "WritesNeedLeaderAndIsr"]);
    expect(stream.findings[0]).toMatchObject({ offset: 1, record: "b", brokers: [3, 1] });
  });

  it("require ISR members to have only the acknowledged range [I-8]", () => {
    const stream = new Stream().committed("a").truncate(2, 0).write(2, "other", { epoch: 0 });
    const reported = stream.findings.length;
    stream.write(1, "b").fetch(2, 1).fetch(3, 1).answer(1, 1);
    // The leader has not raised its high watermark, which is all that is wrong with this response.
    const checks = stream.findings.slice(reported).map(({ check }) => check);
    expect(checks).toEqual(["WritesNeedLeaderAndIsr"]);
  });

  it("do not take the high watermark of a deleted topic for the recreated one's", () => {
    const stream = new Stream().committed("a", "b").recreated();
    stream.write(1, "c").fetch(2, 1).fetch(3, 1).answer(1, 0);
    expect(stream.caught).toEqual(["WritesNeedLeaderAndIsr"]);
  });

  it.each([
    [[1], 2, false],
    [[1, 2], 3, false],
    [[1], 3, true],
    [[], 2, true],
  ])("judge a replica that compacted %j away, and lacks 1 to %i on load", (offsets, to, isLost) => {
    const stream = new Stream();
    const batches = [];
    stream.observers.on("LogAppended", (o) => o.broker === 3 && batches.push(o.batch));
    stream.committed("a", "b", "c", "d");
    const removed = offsets.map((at) => ({ batch: batches[at], positions: [0], whole: true }));
    stream.state({ kind: "LogCleaned", broker: 3, ...PLACE, removed });
    stream.kill(3).load(3, 4, [{ from: 1, to }]);
    expect(stream.finish().caught.includes("NoAcknowledgedWriteLost")).toBe(isLost);
  });

  it("accept an acks=1 acknowledgment before replication [REP-36]", () => {
    const stream = new Stream().committed("a");
    expect(stream.write(1, "b").answer(1, 1, 1).caught).toEqual([]);
  });

  it("catch an ISR member that lacks records at the end [I-7]", () => {
    const stream = new Stream().committed("a", "b").powerOff(3).restart(3, 0);
    expect(stream.caught).toEqual([]);
    expect(stream.finish().caught).toEqual(["NoAcknowledgedWriteLost"]);
  });
});

describe("OffsetImmutability", () => {
  it("catches a different record at a committed offset on the next leader [C-42]", () => {
    const stream = new Stream().committed("a", "b");
    stream.truncate(2, 1).write(2, "other", { epoch: 0 });
    stream.isr(2, 1, [2]).lead(2, 1, [2]);
    expect(stream.caught).toContain("OffsetImmutability");
  });

  it("catches an append at an offset that is in use (KAFKA-7866)", () => {
    const stream = new Stream().committed("a", "b");
    expect(stream.write(1, "again", { at: 1 }).caught).toContain("OffsetImmutability");
  });

  it("allows a different record at an offset that was truncated before it was committed", () => {
    const stream = new Stream().committed("a");
    stream.write(1, "lost").truncate(1, 1).write(1, "other");
    expect(stream.caught.includes("OffsetImmutability")).toBe(false);
  });
});

describe("LogMatching and EpochCache", () => {
  it("catch an append after records that other replicas lack [I-9]", () => {
    const stream = new Stream().committed("a").write(1, "zombie");
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).write(2, "b").write(2, "c");
    stream.follow(1, 2, 1).fetch(1, 2);
    expect(stream.caught).toEqual(["LogMatching"]);
    expect(stream.findings[0]).toMatchObject({ offset: 1, brokers: [1, 2] });
  });

  it("compare with a log that has the batch, not with a leader that lost more [I-9]", () => {
    const stream = new Stream().committed("a", "b").powerOff(1).restart(1, 1).lead(1, 0);
    stream.powerOff(2).restart(2, 0).isr(2, 1, [2]).lead(2, 1, [2]).write(2, "x");
    const reported = (last: Stream) =>
      last.findings.findLast(({ check }) => check === "LogMatching");
    expect(reported(stream.write(1, "other"))).toMatchObject({ offset: 1, brokers: [1, 3] });
    stream.truncate(1, 1).truncate(3, 0).write(1, "another");
    expect(reported(stream)).toMatchObject({ offset: 1, brokers: [1] });
  });

  it("catch an epoch that decreases along a log [I-10]", () => {
    const stream = new Stream().committed("a").isr(1, 2, [1, 2, 3]).lead(1, 2).write(1, "b");
    const older = stream.write(1, "c", { epoch: 1 });
    expect(older.caught).toEqual(["EpochCache"]);
  });

  it("do not compare epochs with deleted batches [EPO-4]", () => {
    const stream = new Stream().committed("a").isr(1, 2, [1, 2, 3]).lead(1, 2).write(1, "b");
    const start = { broker: 1, topic: "orders", partition: 0, logStartOffset: 2 } as const;
    stream
      .state({ kind: "LogStartMoved", ...start, reason: "retention" })
      .write(1, "c", { epoch: 1 });
    expect(
      stream.findings.filter(({ observed }) => observed.includes("after one of epoch")),
    ).toEqual([]);
  });
});

describe("the high watermark", () => {
  it("must not decrease within a leader's epoch [I-6]", () => {
    const stream = new Stream().committed("a", "b").commit(1, 1);
    expect(stream.caught).toEqual(["MonotonicHighWatermark"]);
  });

  it("may decrease on a follower and start lower on a new leader [C-21] [REP-82]", () => {
    const stream = new Stream().committed("a", "b").commit(2, 2, false).commit(2, 1, false);
    stream.isr(3, 1, [3, 2]).lead(3, 1, [3, 2]).commit(3, 2);
    expect(stream.caught).toEqual([]);
  });

  it("must lie within the log [I-4]", () => {
    const stream = new Stream().committed("a");
    expect(stream.commit(2, 5, false).caught).toContain("HighWatermarkInLog");
  });

  it("may lie in an empty segment after a hole [LOG-31]", () => {
    const stream = new Stream().committed("a", "b", "c").kill(1);
    stream
      .load(1, 3, [{ from: 1, to: 3 }])
      .lead(1, 1)
      .commit(1, 3);
    expect(stream.caught).not.toContain("HighWatermarkInLog");
  });

  it("is reported once when it passes a member of the committed ISR [I-7]", () => {
    const stream = new Stream().committed("a");
    stream.write(1, "b").fetch(2, 1).commit(1, 2).write(1, "c").fetch(2, 1).commit(1, 3);
    expect(stream.caught).toEqual(["HighWatermarkBelowIsr"]);
    expect(stream.findings.length).toBe(1);
    expect(stream.findings[0]).toMatchObject({ brokers: [3, 1], offset: 1 });
  });

  it("need not wait for a replica that left the ISR [REP-41]", () => {
    const stream = new Stream().committed("a").isr(1, 0, [1, 2]);
    expect(stream.write(1, "b").fetch(2, 1).commit(1, 2).finish().caught).toEqual([]);
  });

  it("is caught when a member joins without the records below it (KAFKA-7128)", () => {
    const stream = new Stream().committed("a").isr(1, 0, [1, 2]);
    stream.write(1, "b").fetch(2, 1).commit(1, 2).isr(1, 0, [1, 2, 3]);
    expect(stream.caught).toEqual(["HighWatermarkBelowIsr"]);
  });

  it("is caught when an ISR member truncates below it [I-7] [C-16]", () => {
    const stream = new Stream().committed("a", "b").truncate(3, 1, "highWatermark");
    expect(stream.caught).toEqual(["HighWatermarkBelowIsr"]);
  });

  it("bounds what consumers get [I-11]", () => {
    const stream = new Stream().committed("a").write(1, "b");
    expect(stream.serve(1, 0).caught).toEqual([]);
    expect(stream.serve(1, 1).caught).toEqual(["ReadBelowHighWatermark"]);
    expect(stream.findings[0]?.offset).toBe(1);
  });
});

describe("SequenceContinuity", () => {
  it("accepts ordered sequences, truncation and a new epoch [I-12]", () => {
    const stream = new Stream().committed();
    stream.write(1, "a", { sequence: 0 }).write(1, "b", { sequence: 1 });
    stream.truncate(1, 1).write(1, "b", { sequence: 1 });
    stream.write(1, "c", { sequence: 0, producerEpoch: 1 });
    expect(stream.caught).toEqual([]);
  });

  it("catches a repetition and a gap [PID-2]", () => {
    const twice = new Stream().committed();
    twice.write(1, "a", { sequence: 0 }).write(1, "a", { sequence: 0 });
    expect(twice.caught).toEqual(["SequenceContinuity"]);
    const gap = new Stream().committed();
    gap.write(1, "a", { sequence: 0 }).write(1, "c", { sequence: 2 });
    expect(gap.caught).toEqual(["SequenceContinuity"]);
  });

  it("forgets producers when a log starts over or is loaded without its start [REP-88] [PID-11]", () => {
    const reset = new Stream().committed().write(1, "a", { sequence: 0 }).write(1, "b");
    reset.truncate(1, 1, "reset").write(1, "x", { sequence: 9 });
    expect(reset.caught).not.toContain("SequenceContinuity");
    const kept = new Stream().committed().write(1, "a", { sequence: 0 }).write(1, "b");
    kept.truncate(1, 1).write(1, "x", { sequence: 9 });
    expect(kept.caught).toContain("SequenceContinuity");
  });

  it("accepts any first sequence of an unknown producer (known weakness) [PID-2]", () => {
    expect(new Stream().committed().write(1, "x", { sequence: 9 }).caught).toEqual([]);
  });
});

describe("OrderPerKey", () => {
  it("accepts responses out of order if the offsets are in order [C-23]", () => {
    const stream = new Stream().committed("a", "b", "c");
    stream.sent("p1", "a").sent("p1", "b").sent("p1", "c");
    stream.acknowledged("p1", "b", 1).acknowledged("p1", "c", 2).acknowledged("p1", "a", 0);
    expect(stream.finish().caught).toEqual([]);
  });

  it("catches records stored in a different order than they were sent (KAFKA-8483)", () => {
    const stream = new Stream().committed("b", "a");
    stream.sent("p1", "a").sent("p1", "b").sent("p1", "a", 2);
    stream.acknowledged("p1", "a", 1).acknowledged("p1", "b", 0);
    expect(stream.caught).toEqual(["OrderPerKey"]);
    expect(stream.findings[0]).toMatchObject({ record: "b", offset: 0 });
  });

  it("works with more pending sends than it searches linearly [C-23]", () => {
    const values = Array.from({ length: 40 }, (_, i) => `v${i}`);
    const stored = [...values.slice(0, 38), "v39", "v38"];
    const stream = new Stream().committed(...stored);
    for (const value of values) stream.sent("p1", value);
    for (const value of values.toReversed()) {
      stream.acknowledged("p1", value, stored.indexOf(value));
    }
    expect(stream.caught).toEqual(["OrderPerKey"]);
    expect(stream.findings[0]).toMatchObject({ record: "v39", offset: 38 });
  });

  it("does not mistake a lost record for a reordered one [C-4]", () => {
    const stream = new Stream().committed("a").sent("p1", "x").sent("p1", "y");
    stream.write(1, "pad").write(1, "x").acknowledged("p1", "x", 2, 1);
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).write(2, "y").acknowledged("p1", "y", 1, 1);
    expect(stream.caught).toEqual([]);
  });
});
