import { expect, test } from "vitest";
import type { PartitionShadow } from "../../../src/checks/invariants/shadow/partition-shadow.ts";
import { Stream } from "../../../src/checks/testing/stream.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { SECOND, World } from "../../../src/sim/index.ts";
import { awaitOpenTransactions } from "./open-transactions.ts";

/** Returns how many seconds pass if the marker is written after `markedAfter` seconds. */
function waited(markedAfter: number): number {
  const world = new World({ seed: "1" });
  const record = { producerId: 7, baseOffset: 0, isTransactional: true, isControl: false };
  const batches = [record];
  for (let tenth = 1; tenth < 2000; tenth++) world.at((tenth * SECOND) / 10, () => {});
  world.at(markedAfter * SECOND, () => {
    batches.push({ ...record, baseOffset: 1, isControl: true }, { ...record, baseOffset: 2 });
  });
  const partition = { deleting: false, assigned: [1], newestLeader: { log: { batches } } };
  const overdue = awaitOpenTransactions(world, [partition as unknown as PartitionShadow]);
  expect(overdue.map(({ firstOffset }) => firstOffset)).toEqual(markedAfter > 90 ? [0] : []);
  return world.now / SECOND;
}

test("waits for a late marker, but not for the next transaction or a hanging one", () => {
  expect(waited(3)).toBeGreaterThanOrEqual(3);
  expect(waited(3)).toBeLessThan(6);
  expect(waited(150)).toBeLessThanOrEqual(90);
});

function ended(overdue, disturb = (stream) => stream) {
  const place = { topic: "orders", partition: 0 };
  const record = { timestamp: 0, key: null, value: "a", headers: [] };
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  const stream = new Stream().committed();
  stream.append(1, stampBatch(newBatch({ records: [record], ...producer }), 0, 0), true);
  const topics = [{ name: "orders", partitions: [0] }];
  const transactions = [{ transactionalId: "t", producerId: 7, state: "PrepareCommit", topics }];
  stream.state({
    kind: "TransactionsLoaded",
    broker: 1,
    partition: 0,
    leaderEpoch: 0,
    transactions,
  });
  const step = { kind: "TransactionOverdue", ...place, firstOffset: 0, waited: 90 * SECOND };
  disturb(stream);
  if (overdue) stream.observers.emitStep(step, -1, stream.at);
  return stream.finish();
}

test("an overdue transaction is hanging even if its coordinator knows it", () => {
  expect(ended(false).caught).not.toContain("NoHangingTransactions");
  expect(ended(true).caught).toContain("NoHangingTransactions");
});

test.each([
  ["b1", [1], "C-1"],
  ["b1", [1, 2], null],
  ["b2", [1], null],
])("bit rot on %s with the ISR %j excuses a missing marker under %s", (broker, isr, clause) => {
  const stream = ended(true, (stream) => stream.fault("bit-rot", broker).isr(1, 0, isr));
  expect(stream.clause("NoHangingTransactions")).toBe(clause);
});
