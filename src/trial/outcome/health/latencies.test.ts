import fc from "fast-check";
import { expect, test } from "vitest";
import { Latencies } from "./latencies.ts";

test("percentiles are accurate to 4 %, and merged histograms match the whole", () => {
  const duration = fc.integer({ min: 0, max: 2 ** 31 - 1 });
  fc.assert(
    fc.property(fc.array(duration, { minLength: 1 }), fc.array(duration), (first, second) => {
      const whole = new Latencies();
      const parts = [first, second].map((part) => {
        const latencies = new Latencies();
        for (const one of part) {
          latencies.add(one);
          whole.add(one);
        }
        return latencies.summary();
      });
      const merged = new Latencies();
      for (const part of parts) merged.merge(part);
      expect(merged.summary()).toEqual(whole.summary());
      const sorted = [...first, ...second].sort((a, b) => a - b);
      const { p50, p99, max } = whole.summary();
      for (const [share, seen] of [
        [0.5, p50],
        [0.99, p99],
      ] as const) {
        const right = sorted[Math.ceil(sorted.length * share) - 1] as number;
        expect(seen).toBeLessThanOrEqual(right);
        expect(seen).toBeGreaterThanOrEqual(right * 0.96);
      }
      expect(max).toBe(sorted.at(-1));
    }),
  );
});
