import { expect, test } from "vitest";
import { traceCheaply, traceCurve } from "./inevitability.ts";

/** `isHarmed` gets the time from which a timing differs, and its number. */
async function trace(isHarmed: (from: number, timing: number) => boolean) {
  const reruns = new Set<string>();
  const run = async (twins) =>
    twins.map(({ timing: { from, number } }) => {
      reruns.add(`${from} ${number}`);
      return { isHarmed: isHarmed(from, number) };
    });
  const curve = { faults: "continue", points: [], jumps: [] };
  const course = { events: [{ at: 333 }], until: 1_000, healedAt: 900 };
  await traceCurve({ run }, { twin: {}, from: 0 }, course, curve);
  return {
    reruns: reruns.size,
    jumps: curve.jumps.map(({ before, after }) => [before.at, after.at]),
  };
}

test("a harm that one event decides is found with few reruns", async () => {
  const { reruns, jumps } = await trace((from) => from > 333);
  expect(jumps).toEqual([[333, 334]]);
  expect(reruns).toBeLessThanOrEqual(20);
});

test("a harm that is decided in two steps keeps both", async () => {
  const { jumps } = await trace((from, timing) => from > 700 || (from > 333 && timing % 2 === 1));
  expect(jumps).toEqual([
    [333, 334],
    [700, 720],
  ]);
});

test.each([
  [600, [600, 601]],
  [333, [333, 334]],
  [800, [800, 820]],
])(
  "with a part of the load, a harm that the whole has from %i on is dated by the whole",
  async (at, jump) => {
    const run = async (twins) =>
      twins.map(({ isPart, timing }) => ({ isHarmed: timing.from > (isPart ? 600 : at) }));
    const curve = { faults: "continue", points: [], jumps: [] };
    const course = { events: [{ at: 333 }, { at: 600 }], until: 1_000, healedAt: 900 };
    const [whole, part] = [{}, { isPart: true }].map((twin) => ({ twin, from: 0 }));
    await traceCheaply({ run }, whole, part, course, curve);
    expect(curve.jumps.map(({ before, after }) => [before.at, after.at])).toEqual([jump]);
  },
);
