/** Clock faults. */
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import { effect, unlessZero } from "../effect.ts";
import type { StruckNode } from "../node-effects.ts";
import { integer, SHIFT } from "./fields.ts";
import { INSTANT, nodeFault, UNTIL_HEAL } from "./kind.ts";

/** Clocks keep moving forward, however many drifts add up. */
const SLOWEST_PPM = -900_000;

export const CLOCK_OFFSET = nodeFault({
  kind: "clock-offset",
  description: "The wall clock is off by a fixed amount until the fault ends",
  duration: UNTIL_HEAL,
  fields: { by: SHIFT },
  usual: true,
  effects: { clock: { shift: ({ by }) => by } },
  forms: [{ by: "+30s" }],
  sample(sampler) {
    const { sign, ...defect } = sampler.defect();
    return { ...defect, by: sign * sampler.random.between(1, 60_000) * MILLISECOND };
  },
  strike({ by }, { node: { clock } }) {
    clock.jump(by);
    return unlessZero(
      "by",
      by,
      effect(() => clock.jump(-by)),
    );
  },
});

export const CLOCK_DRIFT = nodeFault({
  kind: "clock-drift",
  description: "The wall clock and the monotonic clock run fast or slow",
  duration: UNTIL_HEAL,
  fields: {
    ppm: integer(
      "Parts per million: 200 gains 0.2 ms per second, and a negative value loses time",
      {
        least: -500_000,
        most: 10_000_000,
      },
    ),
  },
  usual: true,
  effects: { clock: { driftPpm: ({ ppm }) => ppm } },
  forms: [{ ppm: 100_000 }],
  sample(sampler) {
    const { sign, ...defect } = sampler.defect();
    return { ...defect, ppm: sign * sampler.random.pick([200, 5_000, 50_000]) };
  },
  strike({ ppm }, struck) {
    drift(struck, ppm);
    return unlessZero(
      "ppm",
      ppm,
      effect(() => drift(struck, -ppm)),
    );
  },
});

function drift(struck: StruckNode, ppm: number): void {
  const sum = struck.ownDriftPpm + struck.add("driftPpm", ppm);
  struck.node.clock.setDrift(struck.world.now, Math.max(sum, SLOWEST_PPM));
}

export const CLOCK_JUMP = nodeFault({
  kind: "clock-jump",
  description: "The wall clock jumps and stays off until the heal phase",
  duration: INSTANT,
  fields: { by: SHIFT },
  usual: true,
  effects: { clock: { shift: ({ by }) => by, staysOff: true } },
  forms: [{ by: "-30s" }],
  sample(sampler) {
    const { target, sign } = sampler.defect();
    return { duration: 0, target, by: sign * sampler.random.between(1, 600) * SECOND };
  },
  strike({ by }, struck) {
    struck.node.clock.jump(by);
    struck.add("jumped", by);
    return unlessZero("by", by, effect());
  },
});
