import { expect, it } from "vitest";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

const C1 = { consumer: "c1", ...PLACE } as const;

it("a consumer may detect truncation only if a leader lacked what it had read", () => {
  const found = { ...C1, position: 2, offsetEpoch: 0, divergentOffset: 1 };
  const caught = (left: number) => {
    const stream = new Stream().committed("a", "b").powerOff(2).restart(2, left);
    stream
      .isr(2, 1, [2])
      .lead(2, 1, [2])
      .write(2, "x")
      .commit(2, left + 1);
    return stream.state({ kind: "TruncationDetected", ...found }).caught;
  };
  expect(caught(2)).toContain("TruncationIsReal");
  expect(caught(1)).not.toContain("TruncationIsReal");
});

it("a consumer resumes at the reset offset unless its application seeks", () => {
  const caught = (offset: number, seeks = false) => {
    const stream = new Stream().committed("a", "b", "c");
    stream.state({ kind: "ConsumerReset", ...C1, strategy: "earliest", from: -1, to: 1 });
    if (seeks) stream.state({ kind: "ConsumerSought", ...C1, to: offset });
    const read = { firstOffset: offset, lastOffset: offset, offsets: [offset], records: [] };
    return stream.state({ kind: "RecordsPolled", ...C1, ...read }).caught;
  };
  expect([caught(1), caught(2, true)]).toEqual([[], []]);
  expect([caught(0), caught(2)]).toEqual([["ReadsFromReset"], ["ReadsFromReset"]]);
});
