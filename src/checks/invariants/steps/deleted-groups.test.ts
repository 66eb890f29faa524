import { expect, it } from "vitest";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { Stream } from "../../testing/stream.ts";

const PLACE = { broker: 1, topic: "__consumer_offsets", partition: 0, leaderEpoch: 0 };
const OFFSET = "\0\x01\0\x01g\0\x01t\0\0\0\0";
const CLASSIC = "\0\x02\0\x01g";
const CONSUMER = "\0\x03\0\x01g";

it.each([
  ["a classic group's tombstone alone", true, { [CLASSIC]: null }, 1],
  ["a consumer group's tombstone alone", true, { [CONSUMER]: null }, 1],
  ["both tombstones", false, { [OFFSET]: null, [CLASSIC]: null }, 1],
  ["a change of the group's type", false, { [CLASSIC]: null, [CONSUMER]: "v" }, 1],
  ["another group's tombstone", false, { "\0\x02\0\x01h": null }, 1],
  ["a deletion that overtakes the commit", false, { [CLASSIC]: null }, 0],
])("after a commit, %s is a violation: %s", (_, isViolation, deletion, highWatermark) => {
  const stream = new Stream();
  const append = (offset, values) => {
    const records = Object.entries(values).map(([key, value]) => ({
      timestamp: 0,
      key,
      value,
      headers: [],
    }));
    const batch = stampBatch(newBatch({ records }), offset, 0);
    stream.state({ kind: "LogAppended", ...PLACE, batch, asLeader: true });
  };
  append(0, { [OFFSET]: "v" });
  stream.state({ kind: "HighWatermarkMoved", ...PLACE, from: 0, to: highWatermark });
  append(1, deletion);
  stream.at += 1;
  stream.state({ kind: "HighWatermarkMoved", ...PLACE, from: highWatermark, to: 2 });
  expect(stream.caught.includes("GroupRequestsApplied")).toBe(isViolation);
});
