import fc from "fast-check";
import { expect, test } from "vitest";
import { RandomStream, SECOND } from "../sim/index.ts";
import { DENSE_KINDS, denseFaults, whyTooLong } from "./dense.ts";
import { MODEL_FAULT_KINDS } from "./plan.ts";
import { planFromJson, planToJson } from "./schema.ts";

const layer = {
  members: ["zk1", "zk2", "zk3"],
  neighbors: ["b1"],
  groups: ["zookeeper"],
  whole: "zookeeper",
  messageTypes: ["ack", "commit", "proposal", "ping"],
  timeouts: [5 * SECOND],
};
const generate = (seed, options = {}) =>
  denseFaults(new RandomStream("test", `${seed}`), {
    layer,
    kinds: DENSE_KINDS,
    start: SECOND,
    end: 15 * SECOND,
    scale: 1,
    ...options,
  });

test("a plan for four hours has faults throughout, and at most five at a time", () => {
  const end = 4 * 3_600 * SECOND;
  const faults = generate(1, { kinds: ["pause"], end });
  expect(faults.at(-1).at).toBeGreaterThan(end - 10 * SECOND);
  const overlapping = (fault, i) =>
    faults.slice(Math.max(0, i - 50), i).filter(({ at, duration }) => at + duration > fault.at);
  expect(Math.max(...faults.map((fault, i) => overlapping(fault, i).length))).toBeLessThan(5);
});

test("a longer load than the limit is rejected", () => {
  const hours = (count) => count * 3_600 * SECOND;
  expect([whyTooLong(hours(24), 1), whyTooLong(hours(96), 4)]).toEqual([null, null]);
  expect(whyTooLong(hours(25), 1)).toContain("at most 24h");
});

test("a plan of any kinds keeps to its limits, and can be stored", () => {
  const limits = fc.record({
    kinds: fc.subarray([...MODEL_FAULT_KINDS], { minLength: 1 }),
    end: fc.integer({ min: SECOND, max: 9 * SECOND }),
    maxFaults: fc.integer({ min: 1, max: 30 }),
    maxDuration: fc.integer({ min: 1, max: 9 * SECOND }),
  });
  fc.assert(
    fc.property(fc.nat(), limits, (seed, options) => {
      const faults = generate(seed, options);
      const isAllowed = ({ kind, at, duration }) =>
        options.kinds.includes(kind) &&
        at >= SECOND &&
        at <= options.end &&
        duration <= options.maxDuration;
      expect(faults.length).toBeGreaterThan(0);
      expect(faults.length).toBeLessThanOrEqual(options.maxFaults);
      expect(faults.filter((fault) => !isAllowed(fault))).toEqual([]);
      expect(planFromJson(planToJson({ faults }))).toEqual({ faults });
    }),
  );
});

test("faults are many, mostly hit the members, and last from a moment to just beyond a timeout", () => {
  const faults = Array.from({ length: 50 }, (_, seed) => generate(seed)).flat();
  const share = (matches) => faults.filter(matches).length / faults.length;
  const lasting = (least, most) => share(({ duration }) => duration > least && duration < most);
  expect(faults.length / 50).toBeGreaterThan(25);
  expect(share(({ target }) => layer.members.includes(target))).toBeGreaterThan(0.7);
  expect(lasting(0, SECOND / 100)).toBeGreaterThan(0.1);
  expect(lasting(4 * SECOND, 5 * SECOND)).toBeGreaterThan(0.05);
  expect(lasting(5 * SECOND, 6 * SECOND)).toBeGreaterThan(0.05);
});

test("crash points fall on every kind of step", () => {
  const faults = [1, 2, 3].flatMap((seed) => generate(seed, { kinds: ["crash-point"] }));
  expect(new Set(faults.map(({ step }) => step))).toEqual(
    new Set(["write", "sync", "delete", "truncate"]),
  );
});
