/** Compares the assignors and the group coordinator with simple reference models. */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { GroupMember } from "../../src/model/clients/consumer/group/assignors.ts";
import { encodeHeld } from "../../src/model/clients/consumer/group/sticky-assignor.ts";
import { STRATEGIES, STRATEGY_NAMES } from "../../src/model/clients/consumer/group/strategies.ts";
import {
  formGroup,
  GroupCluster,
} from "../../src/model/kafka/coordinator/testing/group-cluster.ts";
import type { GroupPartition } from "../../src/model/protocol/consumer-protocol.ts";

const SEED = { seed: 20_261_218 };
const TOPICS = ["t", "u", "v"];
type Shares = ReadonlyMap<string, readonly GroupPartition[]>;

const nameOf = ({ topic, partition }: GroupPartition) => `${topic}-${partition}`;

function memberOf(
  index: number,
  topics: readonly string[],
  ownedPartitions: readonly GroupPartition[] = [],
  generationId = -1,
): GroupMember {
  const userData = encodeHeld({ partitions: ownedPartitions, generation: generationId });
  const subscription = { topics, ownedPartitions, generationId, rackId: null, userData };
  return { memberId: `m${index}`, groupInstanceId: null, subscription };
}

const counts = fc
  .tuple(fc.nat(7), fc.nat(7), fc.nat(7))
  .map((numbers) => new Map(TOPICS.map((topic, i) => [topic, numbers[i] as number])));
const subscriptions = fc.array(fc.subarray(TOPICS, { minLength: 1 }), {
  minLength: 1,
  maxLength: 6,
});

/** True if the assignments differ in size by at most one. */
function balanced(shares: Shares): boolean {
  const sizes = [...shares.values()].map(({ length }) => length);
  return Math.max(...sizes) - Math.min(...sizes) <= 1;
}

it.each(STRATEGY_NAMES)(
  "%s assigns each subscribed partition to one of its subscribers",
  (name) => {
    fc.assert(
      fc.property(counts, subscriptions, (partitions, topics) => {
        const members = topics.map((own, i) => memberOf(i, own));
        const shares = STRATEGIES[name].assign(partitions, members);
        const given = [...shares].flatMap(([memberId, own]) => {
          const reader = members.find((member) => member.memberId === memberId) as GroupMember;
          for (const { topic } of own) expect(reader.subscription.topics).toContain(topic);
          return own.map(nameOf);
        });
        const read = TOPICS.filter((topic) => topics.some((own) => own.includes(topic)));
        const all = read.flatMap((topic) =>
          Array.from({ length: partitions.get(topic) as number }, (_, i) => `${topic}-${i}`),
        );
        expect(given.sort()).toEqual(all.sort());
      }),
      SEED,
    );
  },
);

it("sticky stays balanced and moves as few partitions as possible when members change", () => {
  const changes = fc.array(fc.integer({ min: 1, max: 6 }), { minLength: 2, maxLength: 5 });
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 20 }), changes, (partitions, sizes) => {
      let held: Shares = new Map();
      for (const [generation, size] of sizes.entries()) {
        const members = Array.from({ length: size }, (_, i) =>
          memberOf(i, ["t"], held.get(`m${i}`) ?? [], generation),
        );
        const shares = STRATEGIES.sticky.assign(new Map([["t", partitions]]), members);
        expect(balanced(shares)).toBe(true);
        // The optimum gives the largest assignments to the members that had the most.
        const had = members.map(({ subscription }) => subscription.ownedPartitions.length);
        const least = Math.floor(partitions / size);
        let larger = partitions % size;
        let best = 0;
        for (const count of had.sort((a, b) => b - a)) {
          const more = count > least && larger-- > 0;
          best += Math.min(count, more ? least + 1 : least);
        }
        let kept = 0;
        for (const [memberId, own] of shares) {
          const before = new Set(held.get(memberId)?.map(nameOf));
          kept += own.filter((one) => before.has(nameOf(one))).length;
        }
        expect(kept).toBe(best);
        held = shares;
      }
    }),
    SEED,
  );
});

it("cooperative sticky never assigns an owned partition, and settles in two rounds", () => {
  const sizes = fc.tuple(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 1, max: 6 }));
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 20 }), sizes, (partitions, [before, after]) => {
      const { assign } = STRATEGIES["cooperative-sticky"];
      const all = new Map([["t", partitions]]);
      const round = (held: Shares, size: number, generation: number) => {
        const members = Array.from({ length: size }, (_, i) =>
          memberOf(i, ["t"], held.get(`m${i}`) ?? [], generation),
        );
        return assign(all, members);
      };
      const first = round(new Map(), before, 0);
      const second = round(first, after, 1);
      for (const [memberId, own] of second) {
        for (const [other, had] of first) {
          // A member that has left owns nothing.
          if (other === memberId || !second.has(other)) continue;
          const names = had.map(nameOf);
          expect(own.map(nameOf).filter((name) => names.includes(name))).toEqual([]);
        }
      }
      const third = round(second, after, 2);
      expect(balanced(third)).toBe(true);
      expect([...third.values()].flat()).toHaveLength(partitions);
    }),
    SEED,
  );
});

it("committed offsets survive coordinator failovers", () => {
  const commit = fc.record({ partition: fc.nat(3), offset: fc.nat(1000), old: fc.boolean() });
  const step = fc.oneof({ weight: 6, arbitrary: commit }, fc.constant("fail over" as const));
  fc.assert(
    fc.property(fc.array(step, { minLength: 3, maxLength: 10 }), (steps) => {
      const cluster = new GroupCluster({ config: { "auto.leader.rebalance.enable": false } });
      const member = cluster.member("a", { sessionTimeoutMs: 600_000 });
      formGroup(cluster, [member]);
      const table = new Map<number, number>();
      for (const one of steps) {
        if (one === "fail over") {
          cluster.failOver();
          cluster.run(40);
          continue;
        }
        const generation = one.old ? member.generation - 1 : member.generation;
        const accepted =
          member.committed(member.commit(one.offset, generation, one.partition)) === 0;
        expect(accepted).toBe(!one.old);
        if (accepted) table.set(one.partition, one.offset);
      }
      for (let partition = 0; partition < 4; partition++) {
        expect(member.fetch(true, partition)).toBe(table.get(partition) ?? -1);
      }
    }),
    { ...SEED, numRuns: 5 },
  );
});
