/** Tests window boundaries, the grace period and restoring from a changelog. */
import { expect, it } from "vitest";
import { CountStore } from "./count-store.ts";

const count = (store: CountStore, key: string, timestamp: number) => {
  const counted = store.count(key, timestamp, `@${timestamp}`);
  return counted === null ? "late" : `${counted.name} ${counted.value}`;
};

it("counts each key separately and restarts in each window", () => {
  const store = new CountStore({ size: 10, grace: 0 });
  expect([3, 9, 10].map((at) => count(store, "a", at))).toEqual([
    "a@0 1 (@3)",
    "a@0 2 (@9)",
    "a@10 1 (@10)",
  ]);
  expect(count(store, "b", 12)).toBe("b@10 1 (@12)");
  expect(store.size).toBe(3);
});

it("accepts late records until the grace period ends", () => {
  const store = new CountStore({ size: 10, grace: 5 });
  count(store, "a", 14);
  expect(count(store, "a", 9)).toBe("a@0 1 (@9)");
  count(store, "b", 15);
  expect(count(store, "a", 9)).toBe("late");
  expect(count(store, "a", 10)).toBe("a@10 2 (@10)");
});

it("resumes counts from the changelog but not the stream time", () => {
  const store = new CountStore({ size: 10, grace: 0 });
  store.restore("a@0", "3 (x)");
  store.restore("a@0", "7 (y)");
  const counted = store.count("a", 5, "z");
  expect(counted).toMatchObject({ value: "8 (z)", number: 8, before: "7 (y)" });
});
