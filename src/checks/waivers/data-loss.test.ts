/** Which losses disk and power failures waive, and which they do not [C-1]. */
import { describe, expect, it } from "vitest";
import { newBatch, stampBatch } from "../../protocol/records.ts";
import type { Finding } from "../finding.ts";
import { PLACE } from "../testing/cluster-stream.ts";
import { historyFinding, Stream } from "../testing/stream.ts";

const LOST = "NoCommittedRecordLost";

describe("data-losing failures [C-1]", () => {
  /**
   * The ISR is [1], although brokers 2 and 3 have the records. Broker 1 restarts with fewer and
   * leads.
   */
  const lastStanding = (fail: (stream: Stream) => Stream) => {
    const stream = new Stream().committed("a", "b").isr(1, 1, [1]).lead(1, 1, [1]);
    fail(stream).expire(1).isr(-1, 2, [1]).restart(1, 1).register(1);
    return stream.isr(1, 3, [1]).lead(1, 3, [1]);
  };

  it("waive a loss on the last replica standing [C-9]", () => {
    expect(lastStanding((stream) => stream.powerOff(1)).clause(LOST)).toBe("C-9");
  });

  it("waive a member of the ISR that lost records and has not registered again by the end [C-32]", () => {
    const ended = (fail: (stream: Stream) => Stream) => {
      const stream = new Stream().committed().write(1, "a").fetch(2, 1).fetch(3, 1).commit(1, 1);
      return fail(stream).restart(3, 0).finish().clause(LOST);
    };
    expect(ended((stream) => stream.powerOff(3))).toBe("C-32");
    expect(ended((stream) => stream.kill(3))).toBe(null);
  });

  it("waive a record that a paused leader commits after its only follower lost it [C-9]", () => {
    const paused = (copied: boolean) => {
      const stream = new Stream().committed("a").kill(3).expire(3).isr(1, 0, [1, 2]).write(1, "b");
      if (copied) stream.fetch(2, 1);
      stream.powerOff(2).isr(2, 1, [2]).expire(2).isr(-1, 2, [2]).restart(2, 1);
      return stream.commit(1, 2).register(2).isr(2, 3, [2]).lead(2, 3, [2]).clause(LOST);
    };
    expect(paused(true)).toBe("C-9");
    expect(paused(false)).toBe(null);
  });

  it("waive a stale leader counting a copy that its successor lost [C-9] [REP-121]", () => {
    const late = (fail: (stream: Stream) => Stream) => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 2]).write(1, "b").fetch(2, 1);
      stream.commit(1, 2).isr(2, 1, [2, 1]).isr(1, 2, [1]).lead(1, 2, [1]);
      fail(stream).expire(1).isr(-1, 3, [1]).restart(1, 1).register(1).isr(1, 4, [1]);
      stream.lead(1, 4, [1]).isr(1, 4, [1, 3]).lead(2, 1, [2, 1]).commit(2, 2);
      const ofDeposed = ({ brokers }: Finding) => brokers?.[0] === 3 && brokers[1] === 2;
      const found = stream.findings.find(ofDeposed) as Finding;
      return stream.clauseOf(found);
    };
    expect(late((stream) => stream.powerOff(1))).toBe("C-9");
    expect(late((stream) => stream.kill(1))).toBe(null);
  });

  it("waive a record that the leader lost and its predecessor acknowledges later [C-9]", () => {
    const late = (fail: (stream: Stream) => Stream) => {
      const stream = new Stream().committed("a", "b").isr(2, 1, [2]).lead(2, 1, [2]);
      fail(stream).restart(2, 1).answer(1, 1);
      const lost = historyFinding("lost-write", stream.at, { record: "b" });
      return stream.clauseOf(lost);
    };
    expect(late((stream) => stream.powerOff(2))).toBe("C-9");
    expect(late((stream) => stream.kill(2))).toBe(null);
  });

  it("waive a record that only the stale leader commits, if other replicas had copies [C-9]", () => {
    const late = (copies: readonly number[]) => {
      const stream = new Stream().committed("a").write(1, "b");
      for (const broker of copies) stream.fetch(broker, 1);
      stream.isr(2, 1, [2]).lead(2, 1, [2]).powerOff(2).restart(2, 1).commit(1, 2);
      const lost = historyFinding("lost-write", stream.at, { record: "b" });
      return stream.clauseOf(lost);
    };
    expect(late([2, 3])).toBe("C-9");
    expect(late([])).toBe(null);
  });

  it("waive records that a leader committed before it learned of its reelection [C-9]", () => {
    const again = (fail: (stream: Stream) => Stream) => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 2]).write(1, "b").fetch(2, 1);
      stream.isr(2, 1, [1, 2]).lead(2, 1, [1, 2]).powerOff(2).restart(2, 1);
      stream.isr(-1, 2, [1]).isr(1, 3, [1]).commit(1, 2).answer(1, 1);
      expect(stream.findings).toEqual([]);
      return fail(stream).restart(1, 1).isr(1, 4, [1]).lead(1, 4, [1]).clause(LOST);
    };
    expect(again((stream) => stream.powerOff(1))).toBe("C-9");
    expect(again((stream) => stream.kill(1))).toBe(null);
  });

  it("waive a record once the ISR has shrunk to the replica that lost it [C-9]", () => {
    const late = (left: readonly number[]) => {
      const stream = new Stream().committed("a").write(1, "b").fetch(2, 1).fetch(3, 1).powerOff(2);
      stream.isr(2, 1, [2, 3]).restart(2, 1).lead(2, 1, [2, 3]).commit(1, 2).isr(2, 2, left);
      const lost = historyFinding("lost-write", stream.at, { record: "b" });
      return stream.clauseOf(lost);
    };
    expect(late([2])).toBe("C-9");
    expect(late([2, 3])).toBe(null);
  });

  it("waive a replica that has since joined the ISR of the leader that lost the record [C-9] [REP-121]", () => {
    const late = (fail: "powerOff" | "kill", left: readonly number[]) => {
      const stream = new Stream().committed("a").write(1, "b").fetch(2, 1).isr(1, 1, [1, 2]);
      stream[fail](2).isr(-1, 2, left).restart(2, 1).isr(2, 3, left).lead(2, 3, left);
      stream
        .follow(3, 2, 3)
        .isr(2, 3, [...left, 3])
        .lead(1, 1, [1, 2])
        .commit(1, 2);
      const ofJoined = ({ brokers }: Finding) => brokers?.[0] === 3 && brokers[1] === 1;
      const member = stream.findings.find(ofJoined) as Finding;
      const lost = historyFinding("lost-write", stream.at, { record: "b" });
      return [member, lost].map((found) => stream.clauseOf(found));
    };
    expect(late("powerOff", [2])).toEqual(["C-9", "C-9"]);
    expect(late("kill", [2])).toEqual([null, null]);
    // Broker 1 was in the ISR and still had the record.
    expect(late("powerOff", [1, 2])).toEqual([null, null]);
  });

  it("waive a stale leader's late acknowledgment only if the other copies are lost to a failure too [C-9]", () => {
    const late = (fail: (stream: Stream) => Stream) => {
      const stream = new Stream().committed("a").write(1, "b").fetch(2, 1).fetch(3, 1);
      stream
        .isr(2, 1, [2, 3])
        .lead(2, 1, [2, 3])
        .commit(2, 2)
        .powerOff(2)
        .restart(2, 1)
        .answer(1, 1);
      fail(stream.isr(3, 2, [3]).lead(3, 2, [3]))
        .restart(3, 1)
        .isr(3, 3, [3])
        .lead(3, 3, [3]);
      const lost = historyFinding("lost-write", stream.at, { record: "b" });
      return stream.clauseOf(lost);
    };
    expect(late((stream) => stream.powerOff(3))).toBe("C-9");
    expect(late((stream) => stream.kill(3))).toBe(null);
  });

  it("waive a replica that was added to the ISR while it was down [C-1c, ISR-10]", () => {
    const joins = (when: "dead" | "alive") => {
      const stream = new Stream().committed("a", "b").register(2).isr(1, 0, [1, 3]).powerOff(2);
      if (when === "dead") stream.expire(2);
      stream.isr(1, 0, [1, 3, 2]);
      if (when === "alive") stream.expire(2);
      return stream.restart(2, 1).register(2).isr(2, 1, [3, 2]).lead(2, 1, [3, 2]).clause(LOST);
    };
    expect(joins("dead")).toBe("C-1c");
    expect(joins("alive")).not.toBe("C-1c");
  });

  it("do not include a process crash, which keeps the page cache [MOD-2]", () => {
    expect(lastStanding((stream) => stream.kill(1)).clause(LOST)).toBe(null);
  });

  it("do not include a power failure before the log was loaded last", () => {
    const stream = new Stream().committed("a", "b").powerOff(1).restart(1, 2).isr(1, 1, [1]);
    stream.lead(1, 1, [1]).kill(1).isr(-1, 2, [1]).restart(1, 1).isr(1, 3, [1]).lead(1, 3, [1]);
    expect(stream.clause(LOST)).toBe(null);
  });

  it("waive the loss of a single copy that min.insync.replicas=1 allowed [C-2]", () => {
    const alone = (minInsyncReplicas: number) => {
      const stream = new Stream({ topic: { minInsyncReplicas } }).committed().isr(1, 1, [1]);
      stream.lead(1, 1, [1]).write(1, "x").commit(1, 1).powerOff(1).isr(-1, 2, [1]);
      return stream.restart(1, 0).isr(1, 3, [1]).lead(1, 3, [1]).clause(LOST);
    };
    expect(alone(1)).toBe("C-2");
    expect(alone(2)).toBe(null);
  });

  it("waive a loss on all members of the ISR [C-1a]", () => {
    const both = (second: "powerOff" | "kill") => {
      const stream = new Stream().committed("a", "b").isr(1, 1, [1, 2]).lead(1, 1, [1, 2]);
      stream.powerOff(1)[second](2).expire(1).isr(-1, 2, [2]).expire(2);
      stream.restart(2, 1).register(2).isr(2, 3, [2]).lead(2, 3, [2]);
      return stream.restart(1, 1).clause(LOST);
    };
    expect(both("powerOff")).not.toBe(null);
    expect(both("kill")).toBe(null);
    const stream = new Stream().committed("a", "b").isr(1, 1, [1, 2]).lead(1, 1, [1, 2]);
    stream.powerOff(1).powerOff(2).restart(1, 1).restart(2, 1).isr(-1, 2, [2]);
    expect(stream.isr(2, 3, [2]).lead(2, 3, [2]).clause(LOST)).toBe("C-1a");
  });

  it("on one broker do not waive a loss while another member of the ISR has the record", () => {
    const stream = new Stream().committed("a", "b").powerOff(2).restart(2, 1).register(2);
    // The controller saw the restart and elected the broker anyway.
    stream.isr(2, 1, [2, 1, 3]).lead(2, 1, [2, 1, 3]);
    expect(stream.clause(LOST)).toBe(null);
  });

  it("waive a restart that no controller could notice [C-1d]", () => {
    const restart = (controller: (stream: Stream) => Stream) => {
      const stream = new Stream().committed("a", "b").powerOff(1);
      controller(stream).expire(1).restart(1, 1).register(1);
      return stream.isr(1, 1, [1, 2, 3]).lead(1, 1).clause(LOST);
    };
    expect(restart((stream) => stream.kill(3))).toBe("C-1d");
    expect(restart((stream) => stream)).toBe(null);
  });

  it("waive two records with the same offset and epoch after an unnoticed restart [C-22]", () => {
    const stream = new Stream().committed("a", "b").kill(3).powerOff(1).expire(1);
    stream.restart(1, 1).register(1).elect(2, 2).lead(1, 0).write(1, "other");
    expect(stream.clause("LogMatching")).toBe("C-1d");
    // This holds even when all replicas are in sync again, because the epoch has not changed.
    const whole = new Stream().committed("a", "b").kill(3).powerOff(1).expire(1).restart(1, 1);
    whole.register(1).elect(2, 2).lead(1, 0).follow(2, 1, 0).fetch(2, 1).follow(3, 1, 0);
    whole.fetch(3, 1).isr(1, 0, [1, 2, 3]).write(1, "other");
    expect(whole.clause("LogMatching")).toBe("C-1d");
  });

  it("waive an ISR expansion proposed for a previous incarnation (KIP-903) [C-1c]", () => {
    const join = (when: "before" | "session lives" | "unregistered" | "registered") => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 2]).write(1, "b").fetch(2, 1);
      stream.fetch(3, 1).commit(1, 2);
      const propose = () =>
        stream.state({
          kind: "IsrProposed",
          broker: 1,
          topic: "orders",
          partition: 0,
          isr: [1, 2],
          proposed: [1, 2, 3],
          leaderEpoch: 0,
          partitionEpoch: 1,
        });
      if (when === "before") propose();
      stream.powerOff(3);
      if (when !== "session lives") stream.expire(3);
      stream.restart(3, 0);
      // A fetch from the previous incarnation was still in flight.
      if (when === "unregistered" || when === "session lives") propose();
      if (when !== "session lives") stream.register(3);
      if (when === "registered") propose();
      stream.isr(1, 0, [1, 2, 3]).isr(3, 1, [3]).lead(3, 1, [3]);
      return stream.clause(LOST);
    };
    expect(join("before")).toBe("C-1c");
    expect(join("unregistered")).toBe("C-1c");
    expect(join("session lives")).toBe("C-1c");
    expect(join("registered")).toBe(null);
  });

  it("waive a member of the ISR that restarted with fewer records, until it rejoins [C-32]", () => {
    const stream = new Stream().committed("a", "b").powerOff(3).restart(3, 0);
    stream.write(1, "c").fetch(2, 1).commit(1, 3);
    expect(stream.clause("HighWatermarkBelowIsr")).toBe("C-32");
    const joined = new Stream().committed("a", "b").powerOff(3).restart(3, 0);
    joined.isr(1, 1, [1, 2]).isr(1, 1, [1, 2, 3]);
    expect(joined.clause("HighWatermarkBelowIsr")).toBe(null);
  });

  it("waive a restart that the controller had not handled yet when it was replaced [C-1d]", () => {
    const restart = (what: "cut off" | "busy" | "told it") => {
      const stream = new Stream().committed("a", "b").powerOff(1).expire(1);
      stream.restart(1, 1).register(1);
      // The controller handles one event at a time, and was busy with an election [CTL-1].
      if (what !== "cut off") stream.isr(2, 1, [1, 2, 3]);
      if (what === "told it") stream.follow(1, 2, 1);
      stream.elect(2, 2);
      stream.controllerEpoch = 2;
      return stream.isr(1, 2, [1, 2, 3]).lead(1, 2).clause(LOST);
    };
    expect(restart("cut off")).toBe("C-1d");
    expect(restart("busy")).toBe("C-1d");
    expect(restart("told it")).toBe(null);
  });

  it("waive a restart during a failover, whatever that controller did later [C-1d]", () => {
    const restart = (order: "listed, back" | "back, listed") => {
      const controller = { broker: 2, controllerEpoch: 2 };
      const stream = new Stream().committed("a", "b");
      const listed = () => stream.state({ kind: "ControllerTookOver", ...controller }, 12);
      stream
        .state({ kind: "ControllerElected", ...controller }, 12)
        .powerOff(1)
        .expire(1);
      if (order === "listed, back") listed();
      stream.restart(1, 1).register(1);
      if (order === "back, listed") listed();
      stream.controllerEpoch = 2;
      stream.isr(2, 1, [1, 2, 3]).follow(1, 2, 1).elect(3, 3);
      stream.controllerEpoch = 3;
      return stream.isr(1, 2, [1, 2, 3]).lead(1, 2).clause(LOST);
    };
    expect(restart("back, listed")).toBe("C-1d");
    expect(restart("listed, back")).toBe(null);
  });

  it("waive a hole in a log, which Kafka does not detect [LOG-30]", () => {
    const hole = (fail: (stream: Stream) => Stream) => {
      const stream = fail(new Stream().committed("a", "b", "c"));
      stream
        .load(2, 3, [{ from: 1, to: 2 }])
        .isr(1, 1, [1, 3])
        .isr(1, 1, [1, 3, 2]);
      return stream.isr(2, 2, [2, 3]).lead(2, 2, [2, 3]);
    };
    const broken = hole((stream) => stream.powerOff(2));
    expect(broken.clause(LOST)).toBe("C-1");
    expect(broken.findings.find(({ check }) => check === LOST)?.record).toBe("b");
    expect(broken.clause("HighWatermarkBelowIsr")).toBe("C-1");
    const skip = { ...historyFinding("poll-skip", broken.at, { offset: 0 }), wentOnAt: 2 };
    expect(broken.clauseOf(skip)).toBe("C-1");
    expect(hole((stream) => stream.kill(2)).clause(LOST)).toBe(null);
  });

  it("waive what recovery truncates at a batch that an earlier failure tore [LOG-26, LOG-30]", () => {
    const cut = (failure: "powerOff" | "kill") => {
      const stream = new Stream().committed("a", "b", "c")[failure](2);
      stream.load(2, 3, [{ from: 1, to: 2, torn: true }]).kill(2);
      const log = { logStartOffset: 0, logEndOffset: 1, highWatermark: 1, prefixHash: 0 };
      stream.state({ kind: "LogLoaded", broker: 2, ...PLACE, ...log, droppedBatches: 2 }, 12);
      return stream.isr(2, 2, [2]).lead(2, 2, [2]).clause(LOST);
    };
    expect(cut("powerOff")).toBe("C-9");
    expect(cut("kill")).toBe(null);
  });

  it("waive a torn batch that survives recovery only if the disk ignored fsync [LOG-25]", () => {
    const torn = (lying: boolean) => {
      const stream = new Stream().committed("a", "b", "c");
      if (lying) stream.fault("lying-fsync", "b2");
      // A disk that lies while its machine is off changes nothing.
      stream.powerOff(2).wait().fault("lying-fsync", "b2");
      stream.load(2, 3, [{ from: 1, to: 2, torn: true }]);
      return stream.clause("TornBatchesCut");
    };
    expect(torn(true)).toBe("C-1");
    expect(torn(false)).toBe(null);
  });

  it("waive a loss with flush.messages=1 only if the disk ignored fsync [C-11]", () => {
    const flushed = (lying: boolean) => {
      const stream = new Stream({ topic: { flushMessages: 1 } }).committed("a", "b");
      if (lying) stream.fault("lying-fsync", "b1");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).powerOff(1).isr(-1, 2, [1]).restart(1, 1);
      return stream.isr(1, 3, [1]).lead(1, 3, [1]).clause(LOST);
    };
    expect(flushed(true)).toBe("C-9");
    expect(flushed(false)).toBe(null);
  });
});

describe("a batch of which only the first record was committed", () => {
  it("is lost as a whole [C-1d]", () => {
    const stream = new Stream().committed("a", "b").isr(1, 1, [1, 2, 3]).lead(1, 1);
    stream.powerOff(1).expire(1).restart(1, 1).register(1).elect(2, 2).lead(1, 1);
    const records = ["x", "y"].map((value) => ({ timestamp: 0, key: null, value, headers: [] }));
    stream.append(1, stampBatch(newBatch({ records }), 1, 1), true).commit(1, 2);
    stream.kill(1).isr(2, 2, [2]).lead(2, 2, [2]);
    const clause = (record: string) =>
      stream.clauseOf(historyFinding("lost-write", stream.at, { record }));
    expect([clause("x"), clause("y")]).toEqual(["C-1d", "C-1d"]);
  });
});

describe("a high watermark from the checkpoint of a longer log [REP-101]", () => {
  it("waives records that are acknowledged because of it [C-1]", () => {
    const story = (restored: boolean) => {
      const stream = new Stream().committed("a").write(1, "old").truncate(1, 1).write(1, "b");
      stream.kill(1).load(1, 2, [], restored ? 2 : 1);
      return stream.answer(1, 1).clause("NoAcknowledgedWriteLost");
    };
    expect(story(true)).toBe("C-1");
    expect(story(false)).toBe(null);
  });
});

describe("a leader that is deposed and elected again [C-1h]", () => {
  const story = (hears: boolean) => {
    const stream = new Stream().committed("a").write(1, "b").fetch(2, 1);
    stream.isr(3, 1, [1, 2, 3]).lead(3, 1);
    if (hears) stream.follow(1, 3, 1);
    stream.follow(2, 3, 1).truncate(2, 1).isr(1, 2, [1, 2]).lead(1, 2, [1, 2]).commit(1, 2);
    return stream.kill(1).isr(2, 3, [2]).lead(2, 3, [2]);
  };

  it("waives records that it commits by counting a copy that has been truncated [REP-20]", () => {
    expect(story(false).clause("HighWatermarkBelowIsr")).toBe("C-1h");
    expect(story(false).clause(LOST)).toBe("C-1h");
  });

  it("waives nothing if it learned of its successor", () => {
    expect(story(true).clause("HighWatermarkBelowIsr")).toBe(null);
    expect(story(true).clause(LOST)).toBe(null);
  });
});
