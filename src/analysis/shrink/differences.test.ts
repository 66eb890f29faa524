/** The differences are complete: applying them to the original gives the result. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { differencesBetween, formatDifferences } from "./differences.ts";

const between = (before, after) =>
  differencesBetween(
    ...[before, after].map((fields) => ({ seed: "1", scenario: { faults: [], ...fields } })),
  );

test("applying the differences to any original gives the result", () => {
  const config = fc.dictionary(
    fc.constantFrom("a.b", "c"),
    fc.constantFrom(0, 1, false, null, [1], [1, 2]),
  );
  const entries = fc.array(fc.record({ count: fc.nat(2), config }), { maxLength: 4 });
  const fields = fc.record(
    { cluster: config, producers: entries, later: config },
    { requiredKeys: ["producers"] },
  );
  const keyOf = ({ count, config }) => JSON.stringify([count, Object.entries(config).sort()]);
  const normal = (scenario) => ({
    ...scenario,
    producers: scenario.producers.flat().map(keyOf).sort(),
  });
  fc.assert(
    fc.property(fields, fields, (original, shrunk) => {
      const patched = structuredClone(original);
      for (const { path, before, after } of between(original, shrunk)) {
        const owner = path.slice(0, -1).reduce((value, key) => value[key], patched);
        expect(owner[path.at(-1)]).toEqual(before);
        if (after === undefined) delete owner[path.at(-1)];
        else owner[path.at(-1)] = after;
      }
      expect(normal(patched)).toEqual(normal(shrunk));
      expect(between(shrunk, shrunk)).toEqual([]);
    }),
  );
});

test("an entry that moves up is not reported as changed", () => {
  const producers = [{ config: { acks: 1 } }, { config: { acks: "all" } }];
  const topics = [{ name: "audit" }, { name: "pay", partitions: 4, config: { "segment.ms": 5 } }];
  const shrunk = {
    producers: producers.slice(1),
    topics: [{ name: "pay", partitions: 1, config: {} }],
  };
  expect(formatDifferences(between({ producers, topics }, shrunk))).toEqual([
    "producers: removed [0]",
    "topics: removed audit",
    "topics[1]: partitions 4 -> 1",
    "topics[1].config: segment.ms 5 -> unset",
  ]);
});
