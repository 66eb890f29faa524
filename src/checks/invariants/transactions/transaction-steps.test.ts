import { expect, it } from "vitest";
import type { TransactionChanged } from "../../../model/kafka/coordinator/transaction/observations.ts";
import { Stream } from "../../testing/stream.ts";

type State = TransactionChanged["to"];
const T1 = { transactionalId: "t1", producerId: 7, producerEpoch: 2, topics: [] };

/** One state is replicated, and then successive coordinators load the others. */
function caught(replicated: State, ...read: State[]): boolean {
  const stream = new Stream();
  const by = { broker: 1, home: 0, coordinatorEpoch: 0, startTimestamp: 0 };
  stream.state({ kind: "TransactionChanged", ...by, ...T1, from: "Empty", to: replicated });
  for (const [i, state] of read.entries()) {
    const term = { broker: 2, partition: 0, leaderEpoch: i + 1 };
    stream.state({ kind: "TransactionsLoaded", ...term, transactions: [{ ...T1, state }] });
  }
  return stream.caught.includes("TransactionSteps");
}

it("a state that one coordinator loaded may be missing for the next, unless it was replicated", () => {
  expect(caught("Empty", "Ongoing", "Empty")).toBe(false);
  expect(caught("Ongoing", "Ongoing", "Empty")).toBe(true);
});
