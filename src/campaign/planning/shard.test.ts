/** Tests that shards cover a campaign without overlapping. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { Schedule } from "./schedule.ts";
import { countInShard, isInShard, parseShard } from "./shard.ts";

test("every position belongs to exactly one shard, which counts it", () => {
  const parts = fc.tuple(fc.integer({ min: 1, max: 9 }), fc.nat(40), fc.nat(60));
  fc.assert(
    fc.property(parts, ([of, first, count]) => {
      const places = Array.from({ length: count }, (_, i) => first + i);
      const shards = Array.from({ length: of }, (_, i) => parseShard(`${i + 1}/${of}`));
      const found = shards.map((shard) => places.filter((place) => isInShard(shard, place)));
      expect(found.flat().sort((a, b) => a - b)).toEqual(places);
      for (const [i, shard] of shards.entries()) {
        expect(countInShard(shard, first, count)).toBe(found[i]?.length);
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each(["0/3", "4/3", "3", "a/b"])("%s is not a valid shard", (text) => {
  expect(() => parseShard(text)).toThrow("such as 3/10");
});

test("machines with different known failures still run every seed once", () => {
  const stores = [["2", "5", "a"], ["5"], []];
  const seeds = stores.flatMap((knownSeeds, i) => {
    const source = { argument: "x", file: "x", text: "" };
    const scenario = { name: "x", source, weight: 1, knownSeeds };
    const shard = parseShard(`${i + 1}/${stores.length}`);
    const schedule = new Schedule([scenario], { from: 1, to: 20 }, null, { shard });
    const own: string[] = [];
    for (let batch = schedule.next(); batch !== null; batch = schedule.next()) {
      own.push(...batch.seeds.map(({ seed }) => seed));
    }
    expect(schedule.total).toBe(own.length);
    return own;
  });
  const numbers = seeds.filter((seed) => seed !== "a").map(Number);
  expect(numbers.sort((a, b) => a - b)).toEqual(Array.from({ length: 20 }, (_, i) => i + 1));
});
