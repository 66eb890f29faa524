/** When duplicates and reordering are waived for idempotent producers [C-38]. */
import { describe, expect, it } from "vitest";
import { historyFinding, Stream } from "../testing/stream.ts";
import { configured, emitStep } from "./testing/premises.ts";

const producers = [{ name: "p1", acks: -1, idempotent: true, maxInFlight: 5 }] as const;

/** The leader rejects a batch as out of sequence, and the producer bumps its epoch. */
function refuse(stream: Stream): Stream {
  return raise(stream.answer(1, -1, -1, 45));
}

function raise(stream: Stream): Stream {
  const raised = { producer: "p1", producerId: 7, producerEpoch: 1 };
  return stream.state({ kind: "ProducerIdAssigned", ...raised });
}

function clause(stream: Stream, check: string, record: string, ...others: string[]) {
  const finding = historyFinding(check, stream.at, { record });
  return stream.clauseOf(others.length === 0 ? finding : { ...finding, others });
}

describe("a leader that remembers one batch instead of five [PID-11] [PRD-13]", () => {
  const renumbered = (stream: Stream) => {
    refuse(stream).sent("p1", "a", 2, 1).write(1, "a", { sequence: 0, producerEpoch: 1 });
    return clause(stream, "duplicate", "a");
  };
  const stored = () => new Stream({ producers }).committed().write(1, "a", { sequence: 0 });

  it("waives a duplicate that was renumbered afterward [C-38]", () => {
    expect(renumbered(stored().kill(1).restart(1, 1))).toBe("C-38");
    expect(renumbered(stored())).toBe(null);
  });

  it("waives the duplicate even if the log is reloaded later [C-38]", () => {
    const stream = refuse(stored().kill(1).restart(1, 1)).sent("p1", "a", 2, 1);
    stream.write(1, "a", { sequence: 0, producerEpoch: 1 }).kill(1).restart(1, 2);
    expect(clause(stream, "duplicate", "a")).toBe("C-38");
  });

  it("waives a duplicate after a non-retriable error, too [PRD-12] [C-38]", () => {
    const refused = (error: number) => {
      const stream = configured(stored(), { "segment.bytes": "200" });
      emitStep(stream, "BatchRejected", { batch: { sizeInBytes: 201, records: [] } });
      raise(stream.answer(1, -1, -1, error)).sent("p1", "a", 2, 1);
      return clause(stream.write(1, "a", { sequence: 0, producerEpoch: 1 }), "duplicate", "a");
    };
    expect(refused(18)).toBe("C-38");
    expect(refused(6)).toBe(null);
  });

  const onItsWay = (secondEpoch: number) => {
    const stream = new Stream({ producers }).committed();
    stream.write(1, "a", { sequence: 0 }).write(1, "b", { sequence: 1 });
    stream.sent("p1", "a").sent("p1", "b").kill(1).restart(1, 2);
    if (secondEpoch > 0) refuse(stream);
    return stream
      .sent("p1", "a", 2, secondEpoch)
      .write(1, "a", { sequence: 0, producerEpoch: secondEpoch });
  };

  it("waives records that were in flight when the producer bumped its epoch [C-38]", () => {
    expect(clause(onItsWay(1), "duplicate", "a")).toBe("C-38");
    expect(clause(onItsWay(0), "duplicate", "a")).toBe(null);
  });

  it("waives the second copy coming after a later record [C-38]", () => {
    expect(clause(onItsWay(1), "OrderPerKey", "b", "a")).toBe("C-38");
    expect(clause(onItsWay(0), "OrderPerKey", "b", "a")).toBe(null);
  });
});

describe("a leader that does not know that it was deposed [REP-121] [PRD-12] [PRD-13]", () => {
  /**
   * "a" is stored but its response is lost. "b" reaches the new leader, and the stale leader
   * rejects "c", so everything in flight is renumbered.
   */
  const story = (is: { elected?: boolean; refused?: boolean }) => {
    const stream = new Stream({ producers }).committed().write(1, "a", { sequence: 0 });
    stream.fetch(2, 1).sent("p1", "a").sent("p1", "b");
    if (is.elected !== false) stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    const taker = is.elected === false ? 1 : 2;
    stream.write(taker, "b", { sequence: 1 });
    if (is.refused !== false) stream.answer(1, -1, -1, 45);
    raise(stream).sent("p1", "a", 2, 1).write(taker, "a", { sequence: 0, producerEpoch: 1 });
    return [clause(stream, "duplicate", "a"), clause(stream, "OrderPerKey", "b", "a")];
  };

  it("rejects the batch after its successor's, so the retry is stored twice [C-38]", () => {
    expect(story({})).toEqual(["C-38", "C-38"]);
  });

  it("waives nothing without both a leader change and a rejection", () => {
    const none = [null, null];
    expect(story({ elected: false })).toEqual(none);
    expect(story({ refused: false })).toEqual(none);
  });
});

describe("a leader that has accepted too many batches to remember one that its predecessor stored [PID-2.6]", () => {
  /**
   * Broker 1 stores "a" but its response is lost. Its successor accepts the following batches, and
   * then gets the retry.
   */
  const story = (is: { later: number; successor?: boolean; refused?: boolean }) => {
    const stream = new Stream({ producers }).committed().write(1, "a", { sequence: 0 });
    stream.write(1, "b", { sequence: 1 }).fetch(2, 1).sent("p1", "a").sent("p1", "b");
    if (is.successor !== false) stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    const taker = is.successor === false ? 1 : 2;
    for (let i = 0; i < is.later; i++) stream.write(taker, `later ${i}`, { sequence: 2 + i });
    stream.sent("p1", "a", 2);
    if (is.refused !== false) stream.answer(taker, -1, -1, 45);
    raise(stream).sent("p1", "b", 2, 1).write(taker, "b", { sequence: 0, producerEpoch: 1 });
    return clause(stream, "duplicate", "b");
  };

  it("rejects the retry, so the batches after it are stored twice [C-38] [PRD-13]", () => {
    expect(story({ later: 4 })).toBe("C-38");
  });

  it("waives nothing without both a leader change and a rejection", () => {
    expect(story({ later: 4, successor: false })).toBe(null);
    expect(story({ later: 4, refused: false })).toBe(null);
  });
});

describe("a leader without any state of the producer [PID-2.5]", () => {
  /**
   * Broker 2 becomes leader, optionally after restarting its log at the old leader's log end
   * offset.
   */
  const led = (reason: "reset" | null) => {
    const stream = new Stream({ producers }).committed().write(1, "a", { sequence: 0 });
    stream.write(1, "b", { sequence: 1 }).fetch(2, 1).commit(1, 2);
    if (reason !== null) stream.truncate(2, 2, reason);
    return stream.isr(2, 1, [2]).lead(2, 1, [2]);
  };

  it("stores a retried batch a second time [C-38] [PID-13]", () => {
    const retried = (stream: Stream, sequence: number) => {
      stream.sent("p1", "b", 2).write(2, "b", { sequence });
      return clause(stream, "duplicate", "b");
    };
    expect(retried(led("reset"), 1)).toBe("C-38");
    expect(retried(led(null), 2)).toBe(null);
  });

  it("stores the following batches a second time as well [C-38]", () => {
    const stream = led("reset").sent("p1", "a", 2).write(2, "a", { sequence: 0 });
    stream.sent("p1", "b", 2).write(2, "b", { sequence: 1 });
    expect(clause(stream, "duplicate", "a")).toBe("C-38");
    expect(clause(stream, "duplicate", "b")).toBe("C-38");
    expect(clause(stream, "nonmonotonic-send", "b", "a")).toBe("C-38");
  });

  it("must not duplicate a record that was never retried", () => {
    const stream = led("reset").sent("p1", "b").write(2, "b", { sequence: 1 });
    expect(clause(stream, "duplicate", "b")).toBe(null);
  });

  it("accepts a later batch before an earlier one, which is then renumbered [C-38] [PRD-12]", () => {
    const story = (first: number) => {
      const stream = new Stream({ producers }).committed().sent("p1", "late").sent("p1", "early");
      stream.write(1, "early", { sequence: first });
      raise(stream).sent("p1", "late", 2, 1).write(1, "late", { sequence: 0, producerEpoch: 1 });
      return clause(stream, "OrderPerKey", "early", "late");
    };
    expect(story(1)).toBe("C-38");
    expect(story(0)).toBe(null);
  });
});
