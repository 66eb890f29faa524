import { expect, test } from "vitest";
import { readReport } from "../decode/probe-reports.ts";
import { SkippedMarkers } from "./skipped-markers.ts";

/** A coordinator drops orders-0 from a prepared transaction. Returns the partitions reported as skipped. */
function drop({ leaders, applied = 5, batches = [], isNew = false, announced = null }) {
  const partition = {
    topic: "orders",
    partition: 0,
    view: { topicId: "AAECAwQFBgcICQoLDA0ODw" },
    replicas: [{ log: { batches }, highWatermark: 9 }],
  };
  const listeners = [];
  const shadow = {
    partition: () => partition,
    onStateWritten: (listener) => listeners.push(listener),
    view: {
      quorum: { endOffset: announced ? 0 : 10 },
      topics: new Map([["orders", [partition.view]]]),
    },
  };
  const skipped = [];
  const markers = new SkippedMarkers(shadow, ({ topic }) => skipped.push(topic));
  for (const leader of leaders)
    listeners[0](partition, { state: { leader, version: isNew ? 0 : 1 }, undoes: null });
  if (announced)
    markers.served(1, { type: "UpdateMetadata.response" }, { bytes: Uint8Array.from(announced) });
  for (const line of [
    `applied ${applied} 1`,
    "transactions 0 4 false\tOngoing 7 2 100 100 60000 orders-0, t1",
    "transactions 0 4 false\tPrepareCommit 7 3 100 200 60000  t1",
  ]) {
    markers.reported(1, readReport(line));
  }
  return skipped;
}

test("a marker is skipped if the coordinator's metadata shows no leader", () => {
  expect(drop({ leaders: [1, -1] })).toEqual(["orders"]);
  expect(drop({ leaders: [-1, 1] })).toEqual(["orders"]);
});

test("a marker is skipped if the coordinator has not learned of the topic", () => {
  expect(drop({ leaders: [1], isNew: true })).toEqual(["orders"]);
  expect(drop({ leaders: [1], isNew: true, applied: 12 })).toEqual([]);
  const id = Array.from({ length: 16 }, (_, i) => i);
  expect(drop({ leaders: [1], announced: [9, 9] })).toEqual(["orders"]);
  expect(drop({ leaders: [1], announced: [9, ...id] })).toEqual([]);
});

test("nothing is excused if it knows a leader, or if the marker was written", () => {
  expect(drop({ leaders: [1] })).toEqual([]);
  expect(drop({ leaders: [-1, 1], applied: 12 })).toEqual([]);
  const marker = { producerId: 7, producerEpoch: 3, isControl: true, baseOffset: 4 };
  const at = (maxTimestamp) => [{ ...marker, maxTimestamp }];
  expect(drop({ leaders: [-1], batches: at(201) })).toEqual([]);
  expect(drop({ leaders: [-1], batches: at(99) })).toEqual(["orders"]);
});
