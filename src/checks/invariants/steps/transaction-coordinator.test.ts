import { expect, test } from "vitest";
import { Stream } from "../../testing/stream.ts";

const PRODUCER = { broker: 1, transactionalId: "t1", producerId: 5 };
const topics = [{ name: "orders", partitions: [0] }];

test.each([
  [false, 1, 0],
  [false, 2, 1],
  [true, 1, 1],
  [true, 2, 0],
])(
  "epoch 1 is logged, fenced in memory: %s; accepting epoch %i gives %i findings [TXN-12]",
  (isFenced, producerEpoch, count) => {
    const stream = new Stream().committed();
    const change = { from: "Empty", to: "Ongoing", topics, startTimestamp: 0, producerEpoch: 1 };
    stream.state({
      kind: "TransactionChanged",
      home: 0,
      coordinatorEpoch: 0,
      ...PRODUCER,
      ...change,
    });
    const request = { kind: "TransactionRequestStep", ...PRODUCER };
    if (isFenced)
      stream.observers.emitStep({ ...request, step: "fenced", producerEpoch: 2 }, 0, stream.at);
    stream.observers.emitStep({ ...request, step: "added", topics, producerEpoch }, 0, stream.at);
    expect(stream.findings.filter(({ check }) => check === "TransactionsFenced")).toHaveLength(
      count,
    );
  },
);
