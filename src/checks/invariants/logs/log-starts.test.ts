import { describe, expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 } as const;

/** Broker 3 was down and has a different record below the log start of the new leader, broker 2. */
function otherRecordBelow(logStartOffset: number): Stream {
  const stream = new Stream().committed("a");
  stream.write(1, "tail").fetch(3, 1).kill(3).kill(1);
  stream.isr(2, 1, [2]).lead(2, 1, [2]).write(2, "b").write(2, "c").commit(2, 3);
  const reason = "retention";
  stream.state({ kind: "LogStartMoved", broker: 2, ...PLACE, logStartOffset, reason });
  return stream.restart(3, 2).follow(3, 2, 1);
}

describe("records below the leader's log start", () => {
  it("need not be on the members of the ISR [I-7, LOG-41]", () => {
    const stream = otherRecordBelow(2).fetch(3, 2);
    expect(stream.isr(2, 1, [2, 3]).caught).toEqual([]);
    // Without the deletion, the same state is a violation.
    expect(otherRecordBelow(1).fetch(3, 2).isr(2, 1, [2, 3]).caught).toContain(
      "HighWatermarkBelowIsr",
    );
  });

  it("may have a permanent hole, and the first missing record after them is reported [I-7, C-1]", () => {
    const stream = new Stream().committed("a", "b", "c", "d");
    const start = { kind: "LogStartMoved", broker: 1, ...PLACE, logStartOffset: 2 } as const;
    stream.state({ ...start, reason: "retention" }).powerOff(2);
    stream.restart(2, 4).load(2, 4, [{ from: 1, to: 2 }]);
    stream.kill(1).isr(2, 1, [2]).lead(2, 1, [2]);
    stream.powerOff(3).restart(3, 3).isr(2, 1, [2, 3]);
    const lacks = stream.findings.filter(({ check }) => check === "HighWatermarkBelowIsr");
    expect(lacks.map(({ offset, record }) => [offset, record])).toEqual([[3, "d"]]);
  });

  it("are ignored once the follower's log start passes them, and later records are compared [EPO-4]", () => {
    const stream = otherRecordBelow(2);
    const reason = "leader";
    stream.state({ kind: "LogStartMoved", broker: 3, ...PLACE, logStartOffset: 2, reason });
    expect(stream.fetch(3, 2).isr(2, 1, [2, 3]).caught).toEqual([]);
  });

  it("may be deleted by a follower's own retention [C-45]", () => {
    const follows = (logStartOffset: number) => {
      const reason = "retention";
      const stream = otherRecordBelow(0);
      stream.state({ kind: "LogStartMoved", broker: 3, ...PLACE, logStartOffset, reason });
      return stream.fetch(3, 2).caught;
    };
    expect(follows(2)).not.toContain("LogMatching");
    expect(follows(0)).toContain("LogMatching");
  });

  it("may be served by a restarted leader to a follower with different earlier records [LOG-32]", () => {
    const offered = (logStartOffset: number) => {
      const stream = new Stream().committed("a").write(1, "tail").fetch(3, 1).kill(3).kill(1);
      stream.isr(2, 1, [2]).lead(2, 1, [2]).write(2, "b").write(2, "c").write(2, "d").commit(2, 4);
      const reason = "retention";
      stream.state({ kind: "LogStartMoved", broker: 2, ...PLACE, logStartOffset, reason });
      return stream.restart(3, 2).follow(3, 2, 1).fetch(3, 2).write(2, "e").fetch(3, 2).caught;
    };
    expect(offered(4)).toEqual([]);
    expect(offered(0)).toContain("LogMatching");
  });

  it("are determined by the log start of a leader that reuses their offsets [C-42]", () => {
    const moved = { kind: "LogStartMoved", ...PLACE, reason: "retention" } as const;
    const stream = new Stream().committed("a", "b", "c");
    stream
      .state({ ...moved, broker: 1, logStartOffset: 3 })
      .powerOff(1)
      .powerOff(2)
      .powerOff(3);
    stream.restart(2, 0).restart(3, 1).isr(2, 1, [2]).lead(2, 1, [2]).write(2, "x").write(2, "y");
    const before = stream.caught.length;
    stream
      .state({ ...moved, broker: 2, logStartOffset: 1 })
      .follow(3, 2, 1)
      .fetch(3, 2);
    stream.write(2, "z").fetch(3, 2);
    expect(stream.caught.slice(before)).toEqual([]);
  });

  it("are replaced when a new leader's log ends below them [C-42]", () => {
    const stream = new Stream({ topic: { minInsyncReplicas: 1 } }).committed("a", "b");
    const reason = "retention";
    stream.state({ kind: "LogStartMoved", broker: 1, ...PLACE, logStartOffset: 2, reason });
    stream.powerOff(2).restart(2, 0).isr(2, 1, [2]).lead(2, 1, [2]);
    expect(stream.caught).not.toContain("NoCommittedRecordLost");
    stream.write(2, "x").commit(2, 1).answer(2, 0);
    stream.powerOff(3).restart(3, 0).isr(3, 2, [3]).lead(3, 2, [3]);
    expect(stream.caught).toContain("NoCommittedRecordLost");
  });

  it("may be uncommitted if the high watermark came from an old checkpoint [REP-101]", () => {
    const stream = new Stream().committed("a", "b", "c");
    for (const broker of [1, 2, 3]) stream.powerOff(broker);
    stream.restart(2, 1).isr(2, 1, [2]).lead(2, 1, [2]).write(2, "x").write(2, "y").kill(2);
    stream.replica(2).highWatermark = 3;
    stream.restart(2, 3).restart(3, 0).isr(2, 2, [2, 3]).lead(2, 2, [2, 3]).follow(3, 2, 2);
    stream.fetch(3, 2);
    const moved = { kind: "LogStartMoved", ...PLACE, logStartOffset: 3 } as const;
    stream.state({ ...moved, broker: 2, reason: "retention" });
    stream.state({ ...moved, broker: 3, reason: "leader" });
    stream.write(2, "z").fetch(3, 2).commit(2, 4);
    const { committed } = stream.invariants.shadow.partition("orders", 0);
    expect([0, 1, 2, 3].map((offset) => committed.log.valueAt(offset))).toEqual([..."axyz"]);
  });
});
