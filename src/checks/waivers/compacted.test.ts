/** A log whose last records were compacted away, so that it ends earlier after a restart. */
import { describe, expect, it } from "vitest";
import { newBatch, stampBatch, type WholeBatch } from "../../protocol/records.ts";
import { Stream } from "../testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 };
const LOST = "NoCommittedRecordLost";

function batchOf(value: string, offset: number): WholeBatch {
  const record = { timestamp: 0, key: "k", value, headers: [] };
  return stampBatch(newBatch({ records: [record] }), offset, 0);
}

describe("a committed record that was compacted away, when the newer value is then truncated", () => {
  /** "c" supersedes "b". Broker 3 truncates "c", and then restarts as the last member of the ISR. */
  const story = (compacted: "here" | "where it came from" | "nowhere", cut = true) => {
    const b = batchOf("b", 1);
    const c = batchOf("c", 2);
    const stream = new Stream().committed("a").append(1, b, true).append(2, b, false);
    const copy = { kept: [0], deleteHorizonMs: -1, removedBefore: [b] };
    if (compacted === "where it came from") stream.append(3, { ...c, cleaned: copy }, false);
    else stream.append(3, b, false).append(3, c, false);
    stream.commit(1, 2);
    if (compacted === "here") {
      const removed = [{ batch: b, positions: [0], whole: true }];
      stream.state({ kind: "LogCleaned", broker: 3, ...PLACE, removed });
    }
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).follow(3, 2, 1);
    if (cut) stream.truncate(3, 2);
    stream.isr(3, 2, [3]).kill(3).restart(3, 1).isr(3, 3, [3]);
    return stream.lead(3, 3, [3]).clause(LOST);
  };

  it("is lost by the restart of the last member of the ISR [C-9, LOG-30]", () => {
    expect(story("here")).toBe("C-9");
    expect(story("where it came from")).toBe("C-9");
  });

  it("is not waived if it was on disk, or if a later record was", () => {
    expect(story("nowhere")).toBe(null);
    expect(story("here", false)).toBe(null);
  });
});
