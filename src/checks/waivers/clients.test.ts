/** Waivers for producers with weak settings, and for consumers [C-4, C-5, C-24, C-37, C-46]. */
import { describe, expect, it } from "vitest";
import { historyFinding, Stream } from "../testing/stream.ts";

describe("weaker producers", () => {
  const producer = { name: "p1", acks: 1, idempotent: false, maxInFlight: 5 } as const;

  it("acks=1 waives the loss of a tail that was never committed [C-4]", () => {
    const stream = new Stream({ producers: [producer] }).committed("a").write(1, "x");
    stream.sent("p1", "x").acknowledged("p1", "x", 1, 1).kill(1);
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).restart(1, 2).follow(1, 2, 1).truncate(1, 1);
    const finding = historyFinding("lost-write", stream.at, { record: "x", offset: 1 });
    expect(stream.clauseOf(finding)).toBe("C-4");
    const order = historyFinding("nonmonotonic-send", 0, { record: "x", offset: 1 });
    expect(stream.clauseOf(order)).toBe("C-4");
    const reused = historyFinding("inconsistent-offsets", stream.at, { offset: 1 });
    expect(stream.clauseOf(reused)).toBe("C-4");
  });

  it("acks=1 waives records that the leader lost in a power failure [C-4]", () => {
    const back = (fail: "powerOff" | "kill") => {
      const stream = new Stream({ producers: [producer] }).committed("a").write(1, "x");
      stream.sent("p1", "x").acknowledged("p1", "x", 1, 1)[fail](1).restart(1, 1).lead(1, 0);
      const finding = historyFinding("unseen", 0, { record: "x", offset: 1 });
      return stream.clauseOf(finding);
    };
    expect(back("powerOff")).toBe("C-4");
    expect(back("kill")).toBe(null);
  });

  it("acks=1 does not waive a record that is still in the log [C-4]", () => {
    const stream = new Stream({ producers: [producer] }).committed("a").write(1, "x");
    stream.sent("p1", "x").acknowledged("p1", "x", 1, 1);
    const finding = historyFinding("unseen", stream.at, { record: "x", offset: 1 });
    expect(stream.clauseOf(finding)).toBe(null);
  });

  it("acks=1 waives the lost offset of a retried record that is also stored elsewhere [C-4]", () => {
    const careful = { ...producer, maxInFlight: 1 };
    const story = (newLeader: boolean) => {
      const stream = new Stream({ producers: [careful] }).committed("a", "x").sent("p1", "x");
      stream.sent("p1", "x", 2).write(1, "b").write(1, "x").acknowledged("p1", "x", 3, 1);
      if (newLeader) stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
      const about = (check: string) => historyFinding(check, 0, { record: "x" });
      return stream.clauseOf(about("nonmonotonic-send"));
    };
    expect(story(true)).toBe("C-4");
    expect(story(false)).toBe(null);
  });

  it("acks=1 waives a reused offset, even if the leader's log starts above it [C-42]", () => {
    const rewritten = (began: boolean) => {
      const stream = new Stream({ producers: [producer] }).committed("a").write(1, "x");
      stream.sent("p1", "x").acknowledged("p1", "x", 1, 1).isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
      stream.write(2, "other").fetch(3, 2).commit(2, 2);
      if (began) stream.truncate(3, 3, "reset");
      stream.isr(3, 2, [3]).lead(3, 2, [3]);
      return stream.clauseOf(historyFinding("inconsistent-offsets", 0, { offset: 1 }));
    };
    expect(rewritten(false)).toBe("C-4");
    expect(rewritten(true)).toBe("C-4");
  });

  it("acks=1 does not waive the loss of a committed record [C-6]", () => {
    const stream = new Stream({ producers: [producer] }).committed("a", "x");
    stream.sent("p1", "x").acknowledged("p1", "x", 1, 1).truncate(2, 1, "highWatermark");
    stream.isr(2, 1, [2]).lead(2, 1, [2]);
    const finding = historyFinding("lost-write", stream.at, { record: "x", offset: 1 });
    expect(stream.clauseOf(finding)).toBe(null);
  });

  it("acks=0 waives a loss near a leader change or a fault [C-5]", () => {
    const quiet = new Stream({ producers: [{ ...producer, acks: 0 }] }).committed("a");
    quiet.sent("p1", "x").acknowledged("p1", "x", -1, 0);
    const finding = () => historyFinding("lost-write", quiet.at, { record: "x" });
    expect(quiet.clauseOf(finding())).toBe(null);
    const paused = new Stream({ producers: [{ ...producer, acks: 0 }] }).committed("a");
    paused.sent("p1", "x").acknowledged("p1", "x", -1, 0).fault("pause", "zk1");
    expect(paused.clauseOf(finding())).toBe(null);
    paused.fault("kill", "b1");
    expect(paused.clauseOf(finding())).toBe("C-5");
    quiet.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    expect(quiet.clauseOf(finding())).toBe("C-5");
  });

  it("without idempotence, a retry waives duplicates and reordering [C-37] [C-24]", () => {
    const stream = new Stream({ producers: [producer] }).committed("b", "a");
    stream.sent("p1", "a").sent("p1", "b");
    const classify = (check: string) =>
      stream.clauseOf(historyFinding(check, stream.at, { record: "a" }));
    expect(classify("duplicate")).toBe(null);
    expect(classify("nonmonotonic-send")).toBe(null);
    stream.sent("p1", "c").sent("p1", "c", 2);
    expect(classify("nonmonotonic-send")).toBe(null);
    stream.sent("p1", "a", 2);
    expect(classify("duplicate")).toBe("C-37");
    expect(classify("nonmonotonic-send")).toBe("C-24");
    stream.acknowledged("p1", "a", 1).acknowledged("p1", "b", 0);
    expect(classify("OrderPerKey")).toBe("C-24");
  });

  it("a leader change may reorder requests in flight without any retry [C-23]", () => {
    const order = (stream: Stream) =>
      stream.clauseOf(historyFinding("OrderPerKey", stream.at, { record: "a" }));
    const story = () => new Stream({ producers: [producer] }).committed("b").sent("p1", "a");
    expect(order(story())).toBe(null);
    expect(order(story().isr(2, 1, [2, 3]))).toBe("C-23");
  });

  it("one request in flight keeps the order [C-23]", () => {
    const stream = new Stream({ producers: [{ ...producer, maxInFlight: 1 }] }).committed();
    stream.sent("p1", "a").sent("p1", "a", 2);
    const finding = historyFinding("nonmonotonic-send", stream.at, { record: "a" });
    expect(stream.clauseOf(finding)).toBe(null);
  });
});

describe("a record that was not readable yet", () => {
  it("does not count as skipped by a consumer of a log that has since been replaced [C-8]", () => {
    const passed = (unclean: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b").write(1, "beyond").commit(1, 3).kill(1);
      stream.isr(2, 2, [2]).lead(2, 2, [2]).write(2, "new").commit(2, 2);
      const finding = historyFinding("lost-write", stream.at, { record: "new", offset: 1 });
      const seen = { ...finding, others: ["beyond"] };
      return stream.clauseOf(seen);
    };
    expect(passed(true)).toBe("C-8");
    expect(passed(false)).toBe(null);
  });
});

describe("consumers", () => {
  const moved = (stream: Stream) => {
    const place = { consumer: "c1", topic: "orders", partition: 0 };
    stream.state({ kind: "ConsumerReset", ...place, strategy: "earliest", from: 1, to: 2 });
    const polledUpTo = (offset: number) =>
      stream.clauseOf(historyFinding("poll-skip", stream.at, { offset }));
    // A skip from the offset that the consumer was reset to is a different skip.
    expect(polledUpTo(2)).toBe(null);
    return polledUpTo(0);
  };

  it("may be overtaken by retention [C-45]", () => {
    expect(moved(new Stream().committed("a"))).toBe(null);
    const stream = new Stream().committed("a");
    const place = { broker: 1, topic: "orders", partition: 0 };
    const start = { kind: "LogStartMoved", ...place, reason: "retention" } as const;
    expect(moved(stream.state({ ...start, logStartOffset: 0 }))).toBe(null);
    expect(moved(stream.state({ ...start, logStartOffset: 2 }))).toBe("C-45");
  });

  it("miss records that retention removed before they were read [C-45]", () => {
    const unseen = (stream: Stream) =>
      stream.clauseOf(historyFinding("unseen", stream.at, { offset: 0, record: "a" }));
    const place = { broker: 1, topic: "orders", partition: 0, reason: "retention" } as const;
    const stream = new Stream().committed("a", "b");
    expect(unseen(stream)).toBe(null);
    stream.state({ kind: "LogStartMoved", ...place, logStartOffset: 1 });
    expect(unseen(stream)).toBe("C-45");
  });

  it("go back when records that they skipped are lost, even if those they read remain [C-46]", () => {
    const back = (end: number) => {
      const place = { consumer: "c1", topic: "orders", partition: 0 };
      const records = [{ timestamp: 0, key: null, value: "a", headers: [] }];
      const read = { firstOffset: 0, lastOffset: 0, offsets: [0], records };
      const stream = new Stream().committed("a", "marker");
      stream
        .state({ kind: "RecordsPolled", ...place, ...read })
        .powerOff(1)
        .restart(1, end);
      stream.state({ kind: "ConsumerReset", ...place, strategy: "earliest", from: 2, to: 0 });
      return stream.clauseOf(historyFinding("nonmonotonic-poll", stream.at, { offset: 0 }));
    };
    expect(back(1)).toBe("C-46");
    expect(back(2)).toBe(null);
  });

  it("go back when a leader lacked what they had read, though the next one has it again [C-46]", () => {
    const back = (end: number) => {
      const place = { consumer: "c1", topic: "orders", partition: 0 };
      const records = [{ timestamp: 0, key: null, value: "b", headers: [] }];
      const read = { firstOffset: 1, lastOffset: 1, offsets: [1], records };
      const stream = new Stream()
        .committed("a", "b")
        .state({ kind: "RecordsPolled", ...place, ...read });
      stream.powerOff(1).restart(1, end).isr(1, 1, [1, 2]).lead(1, 1).powerOff(1).restart(1, end);
      stream.isr(2, 2, [2]).lead(2, 2);
      stream.state({ kind: "ConsumerReset", ...place, strategy: "earliest", from: 2, to: 0 });
      return stream.clauseOf(historyFinding("nonmonotonic-poll", stream.at, { offset: 1 }));
    };
    expect(back(1)).toBe("C-46");
    expect(back(2)).toBe(null);
  });
});
