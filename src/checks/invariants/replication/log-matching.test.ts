/** LogMatching must still find differences above an earlier one that may be waived. */
import { describe, expect, it } from "vitest";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { Stream } from "../../testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 } as const;

/** Gives a follower a record that differs from its leader's. */
function other(stream: Stream, broker: number, offset: number, epoch = 0): Stream {
  const record = { timestamp: 0, key: null, value: "other", headers: [] };
  return stream.append(broker, stampBatch(newBatch({ records: [record] }), offset, epoch), false);
}

/** A leader appends several records at once. */
function writeOne(stream: Stream, broker: number, ...values: string[]): Stream {
  const records = values.map((value) => ({ timestamp: 0, key: null, value, headers: [] }));
  const { end, epoch } = stream.replica(broker);
  return stream.append(broker, stampBatch(newBatch({ records }), end, epoch), true);
}

/** Offsets at which LogMatching reported a finding, each with the clause that waives it. */
function reported(stream: Stream): [number | undefined, string | null][] {
  return stream.findings
    .filter(({ check }) => check === "LogMatching")
    .map((finding) => [finding.offset, stream.clauseOf(finding)]);
}

describe("a log that started over and lacks earlier records [C-45, REP-88]", () => {
  /** Broker 3 has deleted its whole log and starts over at offset 2. */
  const restartedLog = () => {
    const stream = new Stream().committed("a", "b", "c");
    const start = { kind: "LogStartMoved", broker: 3, ...PLACE } as const;
    stream.state({ ...start, logStartOffset: 3, reason: "retention" }).truncate(3, 2, "reset");
    return stream.state({ ...start, logStartOffset: 2, reason: "truncation" });
  };

  it("is reported once if it matches the others afterwards", () => {
    const stream = restartedLog().fetch(3, 1).write(1, "d").write(1, "e").fetch(3, 1);
    expect(reported(stream)).toEqual([[0, "C-45"]]);
  });

  it("must match the other logs from there on", () => {
    expect(reported(other(restartedLog(), 3, 2))).toEqual([
      [0, "C-45"],
      [2, null],
    ]);
    const stream = restartedLog().fetch(3, 1).write(1, "d").write(1, "e").write(1, "f");
    expect(reported(other(stream, 3, 3).fetch(3, 1))).toEqual([
      [0, "C-45"],
      [3, null],
    ]);
  });

  it("must not keep what its next leader does not have", () => {
    const stream = restartedLog().fetch(3, 1).write(1, "tail").write(1, "tail").fetch(3, 1);
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).write(2, "x").write(2, "y").write(2, "z");
    expect(reported(stream.follow(3, 2, 1).fetch(3, 2))).toEqual([
      [0, "C-45"],
      [3, null],
    ]);
  });

  it("must not skip records", () => {
    const stream = restartedLog().fetch(3, 1).write(1, "d").write(1, "e");
    stream.replica(3).end = 4;
    expect(reported(stream.fetch(3, 1))).toEqual([
      [0, "C-45"],
      [3, null],
    ]);
  });
});

describe("a log with a hole caused by a failure [C-1, LOG-30]", () => {
  it("is not used for comparison once no replica has it", () => {
    const stream = new Stream().committed("a", "b", "c").powerOff(3);
    stream
      .load(3, 3, [{ from: 1, to: 2 }])
      .isr(3, 1, [3])
      .lead(3, 1, [3])
      .write(3, "d");
    // Broker 2 copies the record onto a log without a hole, and broker 3 loses it.
    stream.follow(2, 3, 1).fetch(2, 3).powerOff(3).load(3, 3).isr(2, 2, [2]).lead(2, 2, [2]);
    expect(reported(stream.follow(1, 2, 2).fetch(1, 2))).toEqual([[1, "C-1"]]);
  });

  it("must match the other logs after the hole", () => {
    const holed = () => {
      const stream = new Stream().committed("a", "b", "c").powerOff(3);
      stream.load(3, 3, [{ from: 1, to: 2 }]).follow(3, 1, 0);
      return stream.write(1, "d").fetch(3, 1);
    };
    expect(reported(holed().write(1, "e").write(1, "f").fetch(3, 1))).toEqual([[1, "C-1"]]);
    expect(reported(other(holed().write(1, "e").write(1, "f"), 3, 4).fetch(3, 1))).toEqual([
      [1, "C-1"],
      [4, null],
    ]);
  });
});

describe("a leader that loses records and continues in the same epoch [C-1d, C-22]", () => {
  /** Broker 1 has silently lost everything from offset `end`. Broker 2 has deleted everything. */
  const shorter = (end: number) => {
    const stream = new Stream().committed("a", "b", "c").kill(3).powerOff(1).expire(1);
    stream.restart(1, end).register(1).elect(2, 2);
    const start = { kind: "LogStartMoved", broker: 2, ...PLACE } as const;
    return stream.state({ ...start, logStartOffset: 3, reason: "retention" }).lead(1, 0);
  };

  it("is reported once for a batch that spans another replica's log start", () => {
    expect(reported(writeOne(shorter(0), 1, "x", "y", "z", "beyond"))).toEqual([[0, "C-1d"]]);
  });

  it("differs starting at the first record of such a batch", () => {
    const stream = shorter(1).write(1, "x");
    expect(reported(writeOne(stream, 1, "y", "beyond"))).toEqual([
      [1, "C-1d"],
      [2, "C-1d"],
    ]);
  });
});
