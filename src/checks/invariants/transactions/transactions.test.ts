import { expect, it } from "vitest";
import { markerBatch } from "../../../model/protocol/transaction-marker.ts";
import { stampBatch } from "../../../protocol/records.ts";
import { Stream } from "../../testing/stream.ts";

const TRANSACTION = { transactionalId: "t1", producerId: 5, producerEpoch: 0 };
const topics = [{ name: "orders", partitions: [0] }];

/** Successive coordinators load the transaction in the given states. */
function read(stream: Stream, ...states: ("PrepareCommit" | "CompleteCommit")[]): Stream {
  for (const [i, state] of states.entries()) {
    const of = { broker: i + 1, partition: 3, leaderEpoch: i + 1 };
    const transactions = [
      { ...TRANSACTION, state, topics: state === "PrepareCommit" ? topics : [] },
    ];
    stream.state({ kind: "TransactionsLoaded", ...of, transactions });
  }
  return stream.wait(20).finish();
}

/** Broker 1 decides the transaction. */
function decide(stream: Stream, to: "PrepareCommit" | "PrepareAbort"): Stream {
  const of = { broker: 1, home: 3, coordinatorEpoch: 0, from: "Ongoing", to } as const;
  const change = { ...of, ...TRANSACTION, topics, startTimestamp: 0 };
  return stream.state({ kind: "TransactionChanged", ...change });
}

function mark(stream: Stream, broker: number, committed: boolean): Stream {
  const marker = markerBatch({ ...TRANSACTION, committed, coordinatorEpoch: 0 }, 0);
  return stream.append(broker, stampBatch(marker, stream.replica(broker).end, 0), true);
}

it("reports a marker that contradicts the decision, unless it is late and ends nothing", () => {
  const caught = ["DecisionsCarriedOut"];
  const stream = () => decide(new Stream().committed(), "PrepareAbort");
  expect(mark(stream(), 1, true).caught).toEqual(caught);
  expect(mark(mark(stream(), 1, false), 1, true).caught).toEqual([]);
  // Broker 1 does not know that broker 2 leads.
  expect(mark(stream().isr(2, 1, [1, 2, 3]).lead(2, 1), 1, true).caught).toEqual([]);
});

it("counts a deposed leader's marker if that broker is reelected and keeps it", () => {
  const complete = (again: number) => {
    const stream = decide(new Stream().committed(), "PrepareCommit")
      .isr(2, 1, [1, 2, 3])
      .lead(2, 1);
    mark(stream, 1, true).isr(again, 2, [1, 2, 3]).lead(again, 2);
    const end = {
      from: "PrepareCommit",
      to: "CompleteCommit",
      topics: [],
      startTimestamp: 0,
    } as const;
    const of = { broker: 1, home: 3, coordinatorEpoch: 0, ...TRANSACTION, ...end };
    return stream.state({ kind: "TransactionChanged", ...of }).caught;
  };
  expect(complete(1)).toEqual([]);
  expect(complete(2)).toEqual(["DecisionsCarriedOut"]);
});

it("reports a decision without markers, unless they were written before its coordinator loaded it [TXN-32]", () => {
  const decided = (isMarked: boolean) => {
    const stream = decide(new Stream().committed(), "PrepareCommit");
    return isMarked ? mark(stream, 1, true) : stream;
  };
  // The second coordinator's log lacks the completion record, but the third one's has it.
  expect(read(decided(true), "PrepareCommit", "CompleteCommit").caught).toEqual([]);
  expect(read(decided(true), "PrepareCommit").caught).toEqual(["DecisionsCarriedOut"]);
  expect(read(decided(false), "PrepareCommit", "CompleteCommit").caught).toEqual([
    "DecisionsCarriedOut",
  ]);
});

it("counts a decision from an unreplicated log until the next coordinator loads a different one", () => {
  const found = (stream: Stream, broker: number, state: "PrepareCommit" | "PrepareAbort") => {
    const of = { broker, partition: 3, leaderEpoch: broker };
    const transactions = [{ ...TRANSACTION, state, topics }];
    return stream.state({ kind: "TransactionsLoaded", ...of, transactions });
  };
  const stream = () => found(new Stream().committed(), 1, "PrepareCommit");
  expect(mark(found(stream(), 2, "PrepareAbort"), 1, false).caught).toEqual(["TransactionSteps"]);
  expect(mark(stream(), 1, false).caught).toEqual(["DecisionsCarriedOut"]);
});

it("a transactional id makes only valid transitions, and its epoch never decreases [TXN-3]", () => {
  type State = "Empty" | "Ongoing" | "PrepareCommit" | "CompleteCommit";
  const steps = (...all: (readonly [State, number])[]) => {
    const stream = new Stream().committed();
    for (const [to, producerEpoch] of all) {
      const of = { broker: 1, home: 3, coordinatorEpoch: 0, from: "Empty", to } as const;
      const change = { ...of, ...TRANSACTION, producerEpoch, topics, startTimestamp: 0 };
      stream.state({ kind: "TransactionChanged", ...change });
    }
    return stream.caught.filter((name) => name === "TransactionSteps");
  };
  expect(steps(["Empty", 0], ["Ongoing", 0], ["PrepareCommit", 0])).toEqual([]);
  expect(steps(["Ongoing", 0], ["CompleteCommit", 0])).toEqual(["TransactionSteps"]);
  expect(steps(["Empty", 1], ["Ongoing", 0])).toEqual(["TransactionSteps"]);
});
