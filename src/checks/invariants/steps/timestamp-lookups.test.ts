/** Lookups in a log whose timestamps are 10, 30, 20 and 40, of which the last is not committed. */
import { expect, it } from "vitest";
import { MAX_TIMESTAMP } from "../../../protocol/constants.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

function isAccepted(timestamp, offset) {
  const stream = new Stream().committed();
  for (const [at, time] of [10, 30, 20, 40].entries()) {
    const records = [{ timestamp: time, key: null, value: `${at}`, headers: [] }];
    stream.append(1, stampBatch(newBatch({ records }), at, 0), true);
  }
  stream.fetch(2, 1).fetch(3, 1).commit(1, 3);
  const request = { currentLeaderEpoch: -1, reader: "uncommitted", wanted: "timestamp", timestamp };
  stream.observers.emitStep(
    { kind: "OffsetListed", ...PLACE, broker: 1, ...request, offset },
    0,
    0,
  );
  return !stream.caught.includes("ServedOffsetsMatchLog");
}

it.each([
  [10, 0],
  [20, 1],
  [31, -1],
  [99, -1],
  [MAX_TIMESTAMP, -1],
])("accepts for timestamp %i only offset %i", (timestamp, expected) => {
  expect([-1, 0, 1, 2, 3].filter((offset) => isAccepted(timestamp, offset))).toEqual([expected]);
});
