/** A log whose records were all deleted, and that restarts at its leader's log end offset. */
import { describe, expect, it } from "vitest";
import { historyFinding, Stream } from "../testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 };

describe("a replica that had deleted its whole log, past its new leader's log end offset", () => {
  const story = (deletedUpTo: number, offset: number, check = "LogMatching") => {
    const stream = new Stream().committed("a", "b", "c");
    const start = { kind: "LogStartMoved", broker: 3, ...PLACE } as const;
    stream.state({ ...start, logStartOffset: deletedUpTo, reason: "retention" });
    stream.truncate(3, 2, "reset").state({ ...start, logStartOffset: 2, reason: "truncation" });
    const said = { description: "it has the records", observed: "broker 3 lacks them" };
    const finding = { check, at: stream.at, ...said, ...PLACE, offset };
    const of = (...brokers: number[]) => stream.clauseOf({ ...finding, brokers });
    return [of(3), of(2), of(2, 3)];
  };

  it("may lack records below its new start, but other replicas may not [C-45, REP-88]", () => {
    expect(story(3, 1).slice(0, 2)).toEqual(["C-45", null]);
  });

  it("may differ from other replicas there, whichever of them appends [C-45, REP-88]", () => {
    expect(story(3, 1)[2]).toBe("C-45");
    expect(story(3, 2)[2]).toBe(null);
    // Records that another replica lacks are unrelated.
    expect(story(3, 1, "HighWatermarkBelowIsr")).toEqual(["C-45", null, null]);
  });

  it("may become leader, which loses the records below its start on every replica [C-45]", () => {
    const stream = new Stream().committed("a", "b", "c").isr(1, 1, [1]).lead(1, 1, [1]).kill(1);
    stream.expire(1).isr(-1, 2, [1]).restart(1, 1).register(1).isr(1, 3, [1]).lead(1, 3, [1]);
    stream.write(1, "x").commit(1, 2).truncate(3, 2, "reset");
    const start = { kind: "LogStartMoved", broker: 3, ...PLACE, logStartOffset: 2 } as const;
    stream
      .state({ ...start, reason: "truncation" })
      .isr(1, 3, [1, 3])
      .isr(3, 4, [3]);
    stream.lead(3, 4, [3]).write(3, "y").commit(3, 3);
    const clause = (record: string) => {
      const lost = historyFinding("lost-write", stream.at, { record });
      return stream.clauseOf(lost);
    };
    expect(clause("x")).toBe("C-45");
  });

  it("must have every record above its new start", () => {
    expect(story(3, 3)).toEqual([null, null, null]);
    expect(story(3, 2)).toEqual([null, null, null]);
  });

  it("is not waived if it had not deleted that far", () => {
    expect(story(1, 1)).toEqual([null, null, null]);
  });
});

describe("a replica that had deleted its whole log, where its new leader has different records", () => {
  /** Broker 1 comes back as the last of the ISR with "a" only, and broker 3 with an empty log. */
  const story = (how: {
    deletedUpTo: number;
    reason?: "retention" | "truncation";
    hears?: "before its leader";
  }) => {
    const stream = new Stream().committed("a", "b", "c").kill(3).expire(3);
    stream.isr(1, 1, [1, 2]).lead(1, 1, [1, 2]).kill(2).expire(2).isr(1, 2, [1]).lead(1, 2, [1]);
    const log = { broker: 3, ...PLACE, logStartOffset: how.deletedUpTo };
    stream.state({ kind: "LogStartMoved", ...log, reason: how.reason ?? "retention" });
    stream.kill(1).expire(1).isr(-1, 3, [1]).restart(1, 1).register(1);
    stream.isr(1, 4, [1]);
    if (how.hears !== undefined) stream.follow(3, 1, 4);
    stream.lead(1, 4, [1]).write(1, "x").write(1, "y").commit(1, 3);
    return how.hears === undefined ? stream.follow(3, 1, 4) : stream;
  };
  const clause = (stream: Stream, offset: number) => {
    const said = { description: "it has the records", observed: "broker 3 lacks them" };
    const finding = { check: "HighWatermarkBelowIsr", at: stream.at, ...said, ...PLACE, offset };
    return stream.clauseOf({ ...finding, brokers: [3] });
  };

  it("continues there without the earlier records [C-45, REP-90]", () => {
    const stream = story({ deletedUpTo: 3 });
    expect([1, 2, 3].map((offset) => clause(stream, offset))).toEqual(["C-45", "C-45", null]);
  });

  it("does so even if it had restarted its log at an earlier leader's log start offset [C-45, REP-88]", () => {
    expect(clause(story({ deletedUpTo: 3, reason: "truncation" }), 1)).toBe("C-45");
  });

  it("does so even if it learns of the election before the new leader does [C-45]", () => {
    expect(clause(story({ deletedUpTo: 3, hears: "before its leader" }), 1)).toBe("C-45");
  });

  it("is not waived if its log had an epoch to compare", () => {
    expect(clause(story({ deletedUpTo: 2 }), 1)).toBe(null);
  });

  it("does so after truncating all its remaining records [C-45, REP-86]", () => {
    const story = (to: number) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: true } }).committed("a");
      stream.kill(2).expire(2).isr(1, 1, [1, 3]).lead(1, 1, [1, 3]).write(1, "b").write(1, "c");
      stream.fetch(3, 1).commit(1, 3).write(1, "d").fetch(3, 1);
      const log = { broker: 3, ...PLACE, logStartOffset: 3, reason: "retention" } as const;
      stream
        .state({ kind: "LogStartMoved", ...log })
        .register(2)
        .kill(1)
        .expire(1);
      stream.isr(2, 2, [2]).lead(2, 2, [2]).follow(3, 2, 2).truncate(3, to);
      return clause(stream, 1);
    };
    expect(story(3)).toBe("C-45");
    expect(story(4)).not.toBe("C-45");
  });
});

describe("the log start offset of a deleted replica", () => {
  const deleted = () => {
    const start = { kind: "LogStartMoved", broker: 3, ...PLACE, logStartOffset: 3 } as const;
    return new Stream()
      .committed("a", "b", "c")
      .state({ ...start, reason: "retention" })
      .wait();
  };
  const clause = (stream: Stream, check: string) => {
    const said = { description: "it has the records", observed: "broker 3 lacks them" };
    return stream.clauseOf({ check, at: stream.at, ...said, ...PLACE, offset: 1, brokers: [3] });
  };

  it("does not excuse a follower of the recreated topic", () => {
    const stream = deleted().recreated().write(1, "d").fetch(3, 1).follow(3, 1, 0);
    stream.write(1, "e").fetch(3, 1).follow(3, 1, 0);
    expect(clause(stream, "LogMatching")).toBe(null);
  });

  it("has not moved back when the broker creates the replica again", () => {
    expect(clause(deleted().delete(3).load(3, 0), "ReplicaFilesIntact")).toBe(null);
  });
});
