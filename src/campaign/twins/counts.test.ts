import { expect, test } from "vitest";
import { RandomStream } from "../../sim/index.ts";
import { chanceOfDifference } from "../results/odds.ts";
import { compareArms } from "./counts.ts";

test("Fisher's test gives the figures of the tea-tasting experiment", () => {
  expect(chanceOfDifference([4, 4], [0, 4])).toBeCloseTo(1 / 70, 9);
  expect(chanceOfDifference([3, 4], [1, 4])).toBeCloseTo(17 / 70, 9);
  expect(chanceOfDifference([4, 4], [0, 0])).toBe(1);
});

async function shareThatDiffers(first, second) {
  const run = async (twins) =>
    twins.map((twin) => ({
      isHarmed: new RandomStream(JSON.stringify(twin), "1").chance(twin.percent, 100),
    }));
  let count = 0;
  for (let from = 0; from < 400; from++) {
    const arms = [first, second].map((percent, seed) => ({ twin: { percent, seed }, from }));
    if ((await compareArms({ run }, ...arms)).differs) count++;
  }
  return count / 400;
}

test.each([20, 50, 80])("luck is seldom taken for a cause at a rate of %i%%", async (percent) => {
  expect(await shareThatDiffers(percent, percent)).toBeLessThan(0.04);
});

test("a cause that works in most timings is found", async () => {
  expect(await shareThatDiffers(70, 0)).toBeGreaterThan(0.95);
});
