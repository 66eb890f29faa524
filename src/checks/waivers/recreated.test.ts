/** Waivers of a deleted topic do not carry over to a recreated topic of the same name. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../sim/index.ts";
import type { TopicLife } from "../finding.ts";
import { PLACE } from "../testing/cluster-stream.ts";
import { historyFinding, Stream } from "../testing/stream.ts";

const CALL = { transactionalId: "c1", producerId: 5, call: "commit" } as const;
const UNCLEAN = { topic: { uncleanLeaderElection: true } };

/** Broker 3 is elected from outside the ISR, and lacks "b". */
function uncleanly(stream: Stream, epoch: number): Stream {
  stream.isr(1, epoch, [1]).lead(1, epoch, [1]).write(1, "b").commit(1, 2);
  return stream.isr(3, epoch + 1, [3]).lead(3, epoch + 1, [3]);
}

describe("a recreated topic [C-28]", () => {
  it("has its own unclean elections waived, even if the deleted topic reached later epochs [C-8]", () => {
    const stream = uncleanly(new Stream(UNCLEAN).committed("a"), 5).recreated();
    const before = stream.findings.length;
    stream.write(1, "a").fetch(2, 1).fetch(3, 1).commit(1, 1);
    uncleanly(stream, 1);
    const found = stream.findings.slice(before);
    expect(found.map(({ check }) => check)).toContain("NoCommittedRecordLost");
    const clauses = found.map((finding) => stream.clauseOf(finding));
    expect(new Set(clauses)).toEqual(new Set(["C-8"]));
  });

  it("is not covered by an unclean election in the deleted topic", () => {
    const stream = uncleanly(new Stream(UNCLEAN).committed("a"), 5).recreated();
    const before = stream.findings.length;
    stream.write(1, "a").fetch(2, 1).commit(1, 1).isr(3, 6, [1, 2, 3]).lead(3, 6);
    // Broker 1 does not know that it has been replaced.
    stream.write(1, "b").commit(1, 2).answer(1, 1);
    const found = stream.findings.slice(before);
    expect(found.map(({ check }) => check)).toContain("NoAcknowledgedWriteLost");
    for (const finding of found) expect(stream.clauseOf(finding)).toBe(null);
  });
});

describe("a waiver of a deleted topic [C-28]", () => {
  /** Broker 1 deletes "a" and loses "b" as the last member of the ISR. Then the topic is recreated. */
  const story = () => {
    const stream = new Stream().committed("a", "b").isr(1, 1, [1]).lead(1, 1, [1]).powerOff(1);
    stream.restart(1, 1).isr(-1, 2, [1]).isr(1, 3, [1]).lead(1, 3, [1]);
    const start = { broker: 1, ...PLACE, logStartOffset: 1, reason: "retention" } as const;
    stream.state({ kind: "LogStartMoved", ...start });
    const reset = { consumer: "c1", ...PLACE, strategy: "earliest", from: 0, to: 1 } as const;
    stream.state({ kind: "ConsumerReset", ...reset });
    const until = stream.at;
    stream.recreated().write(1, "x").write(1, "y").fetch(2, 1).fetch(3, 1).commit(1, 2);
    const clause = (check: string, offset: number, life?: TopicLife) => {
      const finding = { ...historyFinding(check, stream.at, { offset }), ...(life && { life }) };
      return stream.clauseOf(finding);
    };
    const deleted: TopicLife = { from: 0, until };
    return { clause, deleted, present: { from: stream.at, until: null } };
  };

  it("does not cover findings in the recreated topic", () => {
    const { clause, present } = story();
    for (const life of [undefined, present]) {
      expect(clause("nonmonotonic-poll", 1, life)).toBe(null);
      expect(clause("poll-skip", 0, life)).toBe(null);
      expect(clause("inconsistent-offsets", 1, life)).toBe(null);
      expect(clause("duplicate", 1, life)).toBe(null);
    }
  });

  it("still covers findings about the deleted topic at the end of the trial [C-9]", () => {
    const { clause, deleted } = story();
    expect(clause("inconsistent-offsets", 1, deleted)).toBe("C-9");
    // Only a record that was itself lost can be stored twice.
    expect(clause("duplicate", 1, deleted)).toBe(null);
  });
});

describe("a consumer whose topic was deleted and created again [C-46, CON-5]", () => {
  /** Polls consecutive records, starting at `offset`. */
  const poll = (stream: Stream, consumer: string, offset: number, ...values: string[]) => {
    const records = values.map((value) => ({ timestamp: 0, key: null, value, headers: [] }));
    const offsets = values.map((_, i) => offset + i);
    const lastOffset = offset + values.length - 1;
    const at = { firstOffset: offset, lastOffset, offsets, records };
    return stream.state({ kind: "RecordsPolled", consumer, ...PLACE, ...at });
  };
  const reset = (stream: Stream, consumer: string, to: number) => {
    const strategy = to === 0 ? "earliest" : "latest";
    return stream.state({ kind: "ConsumerReset", consumer, ...PLACE, strategy, from: -1, to });
  };
  /** "c1" has read `until` records of the deleted topic. The recreated one has "v" to "z". */
  const begin = (until: number, how: { recreated?: false; written?: true } = {}) => {
    const old = ["a", "b", "c"];
    const stream = poll(new Stream().committed(...old), "c1", 0, ...old.slice(0, until));
    if (how.recreated !== false) stream.recreated();
    if (how.written) stream.isr(1, 0, [1, 2]).isr(1, 0, [1, 2, 3]);
    for (const value of "vwxyz") stream.write(1, value);
    return stream.fetch(2, 1).fetch(3, 1).commit(1, stream.replica(1).end);
  };
  const clause = (stream: Stream, record: string, offset = "vwxyz".indexOf(record)) => {
    const finding = historyFinding("lost-write", stream.at, { offset, record });
    return stream.clauseOf(finding);
  };

  it("continues at its old position and skips the records below it", () => {
    expect(clause(poll(begin(2), "c1", 2, "x"), "w")).toBe("C-46");
    expect(clause(poll(begin(2, { written: true }), "c1", 2, "x"), "w")).toBe("C-46");
    expect(clause(poll(reset(begin(2), "c1", 0), "c1", 2, "x"), "w")).toBe(null);
    for (const how of [{ recreated: false }, { recreated: false, written: true }] as const) {
      expect(clause(poll(begin(3, how), "c1", 4, "w"), "v", 3)).toBe(null);
    }
  });

  it("may continue at an offset that was committed for the deleted topic", () => {
    const of = { broker: 1, home: 0, coordinatorEpoch: 0, group: "g", generation: 1, ...PLACE };
    const commit = { ...of, offset: 2, appendedAt: 7 };
    const story = (client: string) => {
      const stream = begin(2).state({ kind: "TransactionCalled", ...CALL, producer: client });
      stream.state({ kind: "OffsetsCommittedByTransaction", ...commit, producerId: 5 });
      return poll(stream.state({ kind: "OffsetsServed", ...commit, client: "c2" }), "c2", 2, "x");
    };
    expect(["w", "x"].map((record) => clause(story("c1"), record))).toEqual(["C-46", null]);
    // This consumer has read nothing from the deleted topic.
    expect(clause(story("c3"), "w")).toBe(null);
  });

  it("may continue where its last leader epoch ends in the new log", () => {
    const found = { consumer: "c1", ...PLACE, position: 3, offsetEpoch: 0, divergentOffset: 1 };
    const stream = begin(3).state({ kind: "TruncationDetected", ...found });
    poll(stream, "c1", 1, "w");
    expect(["v", "x"].map((record) => clause(stream, record))).toEqual(["C-46", null]);
    // A broker that still has the deleted topic serves it from that offset.
    const life: TopicLife = { from: 0, until: SECOND / 1000 };
    const back = { ...historyFinding("nonmonotonic-poll", stream.at, { offset: 2 }), wentOnAt: 1 };
    expect(stream.clauseOf({ ...back, life })).toBe("C-46");
    expect(stream.clauseOf({ ...back, at: found.divergentOffset, life })).toBe(null);
  });
});

it("may be overtaken by retention at a broker that still has the deleted topic [C-45]", () => {
  const stream = new Stream().committed("a", "b", "c");
  const until = stream.at;
  // Broker 1 learns of neither the deletion nor the new topic.
  stream.delete(2).delete(3).unassign().load(2, 0).load(3, 0).assign(2, 3);
  stream.isr(2, 0, [2, 3], { version: 0 }).lead(2, 0, [2, 3]).write(2, "x").write(2, "y");
  const start = { broker: 1, ...PLACE, logStartOffset: 2, reason: "retention" } as const;
  stream.state({ kind: "LogStartMoved", ...start });
  const reset = { consumer: "c1", ...PLACE, strategy: "earliest", from: 1, to: 2 } as const;
  stream.state({ kind: "ConsumerReset", ...reset });
  const skipped = { ...historyFinding("poll-skip", stream.at, { offset: 0 }), wentOnAt: 2 };
  const clause = (life: TopicLife) => stream.clauseOf({ ...skipped, life });
  expect(clause({ from: 0, until })).toBe("C-45");
  expect(clause({ from: until + 1, until: null })).toBe(null);
});

describe("a topic whose deletion has begun", () => {
  /** Broker 1 fails as the last of the ISR, and leads again while the topic waits for its deletion. */
  const story = (fail: "kill" | "powerOff") => {
    const stream = new Stream().committed("a", "b").isr(1, 1, [1]).lead(1, 1, [1])[fail](1);
    stream.expire(1).isr(-1, 2, [1]).restart(1, 1).register(1).isr(1, 3, [1]);
    stream.state({ kind: "TopicDeletionStarted", broker: 2, topic: "orders" });
    return stream.lead(1, 3, [1]);
  };
  it("is not required to keep its records", () => {
    expect(story("powerOff").caught).not.toContain("NoCommittedRecordLost");
  });
});
