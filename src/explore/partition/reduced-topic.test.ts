import { expect, test } from "vitest";
import { MAX_REPLICAS } from "../../scenario/steps/steps.ts";
import { reducedMinimum } from "./reduced-topic.ts";

test("a reduced topic keeps each margin up to two, and gains none", () => {
  for (let replicas = MAX_REPLICAS + 1; replicas <= 12; replicas++) {
    for (let minIsr = 1; minIsr <= replicas + 1; minIsr++) {
      const reduced = reducedMinimum(minIsr, replicas);
      for (const [before, after] of [
        [minIsr - 1, reduced - 1],
        [replicas - minIsr, MAX_REPLICAS - reduced],
      ]) {
        expect(after).toBeLessThanOrEqual(before);
        expect(after).toBeGreaterThanOrEqual(Math.min(before, 2));
      }
    }
  }
});
