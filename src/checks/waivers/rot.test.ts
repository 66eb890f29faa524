import { describe, expect, it } from "vitest";
import { historyFinding, Stream } from "../testing/stream.ts";

describe("bit rot on a running broker [LOG-16]", () => {
  /** The clause for a record that is never read. */
  const unseen = (stream: Stream) => stream.clauseOf(historyFinding("unseen", stream.at));

  it("waives records that the leader can no longer serve, while it leads", () => {
    const stream = new Stream().committed("a", "b").fault("bit-rot", "b1");
    expect(unseen(stream)).toBe("C-1");
    expect(stream.clauseOf(historyFinding("Convergence", stream.at))).toBe("C-1");
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    expect(unseen(stream)).toBeNull();
  });

  it("waives nothing for a damaged follower", () => {
    expect(unseen(new Stream().committed("a").fault("bit-rot", "b2"))).toBeNull();
  });

  it("explains why a broker restarts with fewer records [C-32]", () => {
    const stream = new Stream().committed("a", "b").fault("bit-rot", "b2").kill(2);
    stream.state({ kind: "BrokerStarting", broker: 2, clean: false }, 12);
    const place = { broker: 2, topic: "orders", partition: 0, prefixHash: 0 };
    const log = { logStartOffset: 0, logEndOffset: 1, highWatermark: 1, droppedBatches: 1 };
    stream
      .state({ kind: "LogLoaded", ...place, ...log }, 12)
      .write(1, "c")
      .commit(1, 3);
    expect(stream.clause("HighWatermarkBelowIsr")).toBe("C-32");
  });
});
