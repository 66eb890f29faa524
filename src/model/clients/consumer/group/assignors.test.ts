/** Small worked examples of the assignors. `properties/` compares them with reference models. */
import { describe, expect, test } from "vitest";
import type { GroupPartition } from "../../../protocol/consumer-protocol.ts";
import type { Assign, GroupMember } from "./assignors.ts";
import { encodeHeld } from "./sticky-assignor.ts";
import { STRATEGIES } from "./strategies.ts";

/** `t-0 u-1`. */
function partitions(text: string): GroupPartition[] {
  return text
    .split(" ")
    .filter((one) => one !== "")
    .map((one) => ({ topic: one[0] as string, partition: Number(one.slice(2)) }));
}

function member(
  memberId: string,
  topics: string,
  owned = "",
  generationId = owned === "" ? -1 : 1,
  groupInstanceId: string | null = null,
): GroupMember {
  const ownedPartitions = partitions(owned);
  const userData = encodeHeld({ partitions: ownedPartitions, generation: generationId });
  return {
    memberId,
    groupInstanceId,
    subscription: { topics: [...topics], ownedPartitions, generationId, rackId: null, userData },
  };
}

/** `a: t-0 t-1 | b: t-2`, sorted. */
function dealt(assign: Assign, counts: object, members: readonly GroupMember[]): string {
  const assignment = assign(new Map(Object.entries(counts)), members);
  return [...assignment]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([id, own]) => {
      const names = own.map(({ topic, partition }) => `${topic}-${partition}`).sort();
      return `${id}: ${names.join(" ")}`.trim();
    })
    .join(" | ");
}

describe("range [GRP-70]", () => {
  const { assign } = STRATEGIES.range;
  test("assigns consecutive partitions of each topic, and the first members get one more", () => {
    const members = [member("b", "tu"), member("a", "tu")];
    expect(dealt(assign, { t: 3, u: 3 }, members)).toBe("a: t-0 t-1 u-0 u-1 | b: t-2 u-2");
  });
  test("orders static members first, by instance id", () => {
    const members = [
      member("a", "t"),
      member("z", "t", "", -1, "i2"),
      member("y", "t", "", -1, "i3"),
    ];
    expect(dealt(assign, { t: 4 }, members)).toBe("a: t-3 | y: t-2 | z: t-0 t-1");
  });
  test("handles more members than partitions, and a topic with one subscriber", () => {
    const members = [member("a", "t"), member("b", "t"), member("c", "tu")];
    expect(dealt(assign, { t: 2, u: 2 }, members)).toBe("a: t-0 | b: t-1 | c: u-0 u-1");
  });
});

describe("round robin [GRP-71]", () => {
  const { assign } = STRATEGIES.roundrobin;
  test("rotates across all topics", () => {
    const members = [member("a", "tu"), member("b", "tu")];
    expect(dealt(assign, { u: 3, t: 3 }, members)).toBe("a: t-0 t-2 u-1 | b: t-1 u-0 u-2");
  });
  test("skips members that are not subscribed to the topic", () => {
    const members = [member("a", "t"), member("b", "tu"), member("c", "tuv")];
    expect(dealt(assign, { t: 1, u: 2, v: 3 }, members)).toBe(
      "a: t-0 | b: u-0 | c: u-1 v-0 v-1 v-2",
    );
  });
});

describe("sticky [GRP-72]", () => {
  const { assign } = STRATEGIES.sticky;
  test("starts balanced and moves as few partitions as possible", () => {
    const fresh = [member("a", "t"), member("b", "t"), member("c", "t")];
    expect(dealt(assign, { t: 6 }, fresh)).toBe("a: t-0 t-3 | b: t-1 t-4 | c: t-2 t-5");
    const without = [member("a", "t", "t-0 t-3"), member("b", "t", "t-1 t-4")];
    expect(dealt(assign, { t: 6 }, without)).toBe("a: t-0 t-2 t-3 | b: t-1 t-4 t-5");
    const joined = [...without, member("d", "t")];
    expect(dealt(assign, { t: 4 }, joined)).toBe("a: t-0 t-3 | b: t-1 | d: t-2");
  });
  test("the claim from the newer generation wins, and equal claims are both dropped", () => {
    const newer = [member("a", "t", "t-0 t-1", 1), member("b", "t", "t-1 t-2", 2)];
    expect(dealt(assign, { t: 4 }, newer)).toBe("a: t-0 t-3 | b: t-1 t-2");
    const equal = [member("a", "t", "t-0 t-1", 2), member("b", "t", "t-1 t-2", 2)];
    expect(dealt(assign, { t: 4 }, equal)).toBe("a: t-0 t-1 | b: t-2 t-3");
  });
  test("fails if members own partitions that a recreated topic no longer has [GRP-75]", () => {
    const members = [member("a", "tu", "t-0 t-2 u-0"), member("b", "tu", "t-1 t-3 u-1")];
    expect(() => dealt(assign, { t: 1, u: 2 }, members)).toThrow("no member may get more");
  });
  test("different subscriptions: balanced as far as they allow", () => {
    const members = [member("a", "t", "t-0 t-1 t-2 t-3"), member("b", "tu")];
    expect(dealt(assign, { t: 4, u: 2 }, members)).toBe("a: t-1 t-2 t-3 | b: t-0 u-0 u-1");
  });
});

test("cooperative sticky [GRP-73]: a partition that is still owned is not reassigned in this round", () => {
  const { assign } = STRATEGIES["cooperative-sticky"];
  const first = [member("a", "t", "t-0 t-1 t-2 t-3"), member("b", "t")];
  expect(dealt(assign, { t: 4 }, first)).toBe("a: t-0 t-1 | b:");
  const second = [member("a", "t", "t-0 t-1", 2), member("b", "t")];
  expect(dealt(assign, { t: 4 }, second)).toBe("a: t-0 t-1 | b: t-2 t-3");
});
