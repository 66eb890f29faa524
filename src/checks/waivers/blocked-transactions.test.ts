import { expect, it } from "vitest";
import { newBatch, stampBatch } from "../../protocol/records.ts";
import {
  ISR_WRITE_UNANSWERED,
  watchBlockedTransactions,
} from "../causes/zookeeper/isr-write-unanswered.ts";
import { Stream } from "../testing/stream.ts";
import { WaiverRegistry } from "./registry.ts";
import { emit } from "./testing/premises.ts";

/** A transaction is open from offset 1 of orders-0, and `__transaction_state-0` stalls. */
function isWaived({ isr = [1], home = 0, producerId = 7, offset = 1, isOver = false }): boolean {
  const stream = new Stream().committed("a");
  const { shadow } = stream.invariants;
  const registry = new WaiverRegistry(shadow, { features: { kraft: false } }, []);
  const waive = (extent) => registry.open(ISR_WRITE_UNANSWERED, extent);
  const extend = watchBlockedTransactions({ observers: stream.observers, shadow, waive });
  const records = [{ timestamp: 0, key: null, value: "b", headers: [] }];
  const batch = newBatch({ records, producerId: 7, producerEpoch: 0, isTransactional: true });
  stream.append(1, stampBatch(batch, 1, 0), true);
  const log = { broker: 1, topic: "__transaction_state", partition: 0 };
  stream.observers.emitStep({ kind: "WriteAdmitted", ...log, minInsyncReplicas: 2 }, 0, stream.at);
  const topics = [{ name: "orders", partitions: [0] }];
  const transactions = [{ transactionalId: "t1", state: "Ongoing", producerId, topics }];
  const { at } = emit(stream, "TransactionsLoaded", {
    broker: 1,
    partition: home,
    leaderEpoch: 0,
    transactions,
  });
  const partition = shadow.partition(log.topic, 0);
  const stall = waive({ at, because: "", partition });
  extend(stall, { ...log, isr });
  if (isOver) stall.close(at);
  return registry.find({ check: "unseen", at, topic: "orders", partition: 0, offset }) !== null;
}

it("waives unread records behind a transaction whose coordinator cannot write", () => {
  expect(isWaived({})).toBe(true);
});

it.each([{ isr: [1, 2] }, { home: 1 }, { producerId: 8 }, { offset: 0 }, { isOver: true }])(
  "does not waive them with %o",
  (difference) => expect(isWaived(difference)).toBe(false),
);
