/** A few large records must give the outages of the many small ones that they stand for. */
import { expect, it } from "vitest";
import { SECOND } from "../../src/sim/index.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { compareLoads } from "./same-load.ts";

/** A broker is replaced in the first, and stopped in the second. */
const IN_GATE = [8, 10];

it.each(seeds(IN_GATE, 20))(
  "a throughput agrees with records of 1 KB within a quarter or two seconds (scenario %i)",
  (seed) => {
    const { large, small } = compareLoads(seed);
    for (const figure of ["noWrites", "underReplicated"]) {
      const tolerance = Math.max(2 * SECOND, small[figure] / 4);
      expect(Math.abs(large[figure] - small[figure]), figure).toBeLessThanOrEqual(tolerance);
      if (IN_GATE.includes(seed)) expect(small[figure], figure).toBeGreaterThan(4 * SECOND);
    }
  },
  600_000,
);
