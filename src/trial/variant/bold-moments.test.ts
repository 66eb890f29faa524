import { describe, expect, it } from "vitest";
import { riskOf, strikesAt } from "./bold-moments.ts";

const LOAD = { from: 1_000_000, to: 9_000_000 };

/** Each follower is given as its log end offset and its lag. The leader is b1, with 10 records. */
function leader(followers, more = {}) {
  const replicas = [[10, 0], ...followers].map(([logEndOffset, lagMs], index) => ({
    broker: index + 1,
    logEndOffset,
    lagMs,
  }));
  return { topic: "orders", replicas, isr: [1, 2, 3], proposedIsr: null, maxLagMs: 2_000, ...more };
}

const commit = (at, input, node = "b1") => ({
  at,
  node,
  risk: riskOf("highWatermark", input, 10, 4),
});

describe("a bold decision", () => {
  const input = leader(
    [
      [4, 300],
      [10, 0],
    ],
    { requiredOffset: 10 },
  );

  it.each([
    ["highWatermark", 10, 4, true],
    ["highWatermark", 4, 10, false],
    ["acknowledge", "acknowledge", "wait", true],
    ["acknowledge", "acknowledge", "reject", true],
    ["acknowledge", "wait", "acknowledge", false],
    ["zabCommit", true, false, true],
    ["zabCommit", false, true, false],
    ["kraftCommit", 7, -1, true],
    ["truncate", 10, 4, false],
  ])("%s with %s in place of %s: %s", (decision, result, ofKafka, isBold) => {
    expect(riskOf(decision, input, result, ofKafka) !== null).toBe(isBold);
  });
});

describe("a strike", () => {
  const second = (lagMs, more) =>
    leader(
      [
        [4, lagMs],
        [10, 0],
      ],
      more,
    );
  const third = (lagMs) =>
    leader([
      [10, 0],
      [4, lagMs],
    ]);

  it("comes when the next leader lacks the record, and has lagged for a while", () => {
    const moments = [
      commit(2_000_000, third(1_000)),
      commit(3_000_000, second(5)),
      commit(4_000_000, second(1_200)),
      commit(5_000_000, second(1_900)),
      commit(6_000_000, second(2_500, { proposedIsr: [1, 3] })),
    ];
    expect(strikesAt(moments, LOAD)).toMatchObject([{ leader: "b1", at: 3_010_000 }]);
  });

  it("stays within the load, and hits the leader of each topic", () => {
    const moments = [
      commit(500_000, second(1_000)),
      commit(2_000_000, second(100)),
      commit(3_000_000, second(900, { topic: "__consumer_offsets" }), "b3"),
      commit(9_500_000, second(1_000)),
    ];
    expect(strikesAt(moments, LOAD).map(({ leader }) => leader)).toEqual(["b3", "b1"]);
  });
});
