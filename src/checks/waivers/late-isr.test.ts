/** ISR updates from the leader of a deleted topic that are written to the recreated topic. */
import { describe, expect, it } from "vitest";
import { PLACE } from "../testing/cluster-stream.ts";
import { historyFinding, Stream } from "../testing/stream.ts";

/**
 * Broker 1 proposes [1, 2, 3] in the old topic. It is written as version 2 of the new topic, which
 * is on [1, 2, 4].
 */
function story(how: { asks: boolean; isr?: readonly number[]; version?: number }): Stream {
  const stream = new Stream().committed("a").isr(1, 0, [1, 2]);
  const isr = { isr: [1, 2], proposed: [1, 2, 3], leaderEpoch: 0, partitionEpoch: 1 };
  if (how.asks) stream.state({ kind: "IsrProposed", broker: 1, ...PLACE, ...isr });
  stream.state({ kind: "TopicDeletionStarted", broker: 3, topic: "orders" });
  for (const broker of [1, 2, 3]) stream.delete(broker).load(broker, 0);
  stream.unassign();
  stream.assign(1, 2, 4).isr(1, 0, [1, 2, 4], { version: 0 }).lead(1, 0, [1, 2, 4]);
  stream.write(1, "x").fetch(2, 1).fetch(4, 1).commit(1, 1).isr(1, 0, [1, 2]);
  return stream.isr(1, 0, how.isr ?? [1, 2, 3], { version: how.version ?? 2 });
}

describe("an ISR change of a deleted topic that reaches the new one [C-28, ISR-10, ZK-31]", () => {
  it("leaves brokers in the ISR that are not replicas", () => {
    expect(story({ asks: true }).clause("IsrWithinReplicas")).toBe("C-28");
    expect(story({ asks: true }).isr(1, 1, [1, 2, 3]).clause("IsrWithinReplicas")).toBe("C-28");
  });

  it("leaves members that lack committed records and lose them when they are elected", () => {
    const elected = (asks: boolean) => {
      const stream = story({ asks });
      stream.kill(1).isr(3, 1, [2, 3]).lead(3, 1, [2, 3]);
      return [stream.clause("HighWatermarkBelowIsr"), stream.clause("NoCommittedRecordLost")];
    };
    expect(elected(true)).toEqual(["C-28", "C-28"]);
    expect(elected(false)).toEqual([null, null]);
  });

  it("leaves the leader with a stale version until the next LeaderAndIsr", () => {
    const convergence = (stream: Stream) =>
      stream.clauseOf(historyFinding("Convergence", stream.at + 1));
    expect(convergence(story({ asks: true }))).toBe("C-28");
    expect(convergence(story({ asks: false }))).toBe(null);
    expect(convergence(story({ asks: true }).isr(1, 1, [1, 2]).lead(1, 1, [1, 2]))).toBe(null);
  });

  it("is waived only if it matches the old leader's proposal", () => {
    expect(story({ asks: false }).clause("IsrWithinReplicas")).toBe(null);
    expect(story({ asks: true, isr: [1, 3] }).clause("IsrWithinReplicas")).toBe(null);
    expect(story({ asks: true, version: 3 }).clause("IsrWithinReplicas")).toBe(null);
  });
});
