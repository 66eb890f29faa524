/** Set SHOW_ERRORS to print how far each trial is from its prediction. */
import { expect, it } from "vitest";
import { SECOND } from "../../src/sim/index.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { copying, filling, recovering } from "./disk-arithmetic.ts";
import { runFields } from "./scenarios.ts";

function expectNear(what, micros, seconds) {
  const error = micros / SECOND / seconds - 1;
  if (process.env.SHOW_ERRORS) console.log(`${what}: ${(100 * error).toFixed(1)}%`);
  expect(Math.abs(error)).toBeLessThan(0.1);
}

it.each(seeds(3, 20))("a disk fills when its load has written its size (seed %i)", (seed) => {
  const { fields, seconds } = filling(seed);
  const { status, outcome, phases, outside } = runFields(fields, `${seed}`);
  expect([status, outside[0].waiver]).toEqual(["expected", "full-disk"]);
  const [{ node, bytes, size, at }] = outcome.disks;
  expect([node, bytes]).toEqual(["b1", size]);
  expectNear("filling", at - phases[0].to, seconds);
});

it.each(seeds(2, 20))("a copy takes the time that the slowest disk needs (seed %i)", (seed) => {
  const { fields, seconds } = copying(seed);
  const { status, actions, outcome } = runFields(fields, `${seed}`);
  expect(status).toBe("passed");
  expect(outcome.saturatedDisks.map(({ node }) => node)).toEqual([seed % 2 === 0 ? "b1" : "b4"]);
  expectNear("copying", actions[0].to - actions[0].from, seconds);
});

it.each(seeds([1, 2, 3], 20))(
  "a recovery reads the active segments at the disks' rate (seed %i)",
  (seed) => {
    const { fields, seconds } = recovering(seed);
    const { status, outcome } = runFields(fields, `${seed}`);
    expect(status).toBe("passed");
    expectNear("recovering", outcome.resync.recovery, seconds);
    expect(outcome.resync.time).toBeGreaterThan(outcome.resync.recovery);
  },
);
