import fc from "fast-check";
import { expect, test } from "vitest";
import { ProgressLine, progressLog } from "./progress-line.ts";

test("outside a terminal, progress takes a line every ten seconds at most", () => {
  const asLine = (io) => {
    const line = new ProgressLine(io);
    return (text) => line.show(() => text);
  };
  const pauses = fc.array(fc.integer({ min: 500, max: 12_000 }), { minLength: 50 });
  fc.assert(
    fc.property(fc.constantFrom(progressLog, asLine), pauses, (create, steps) => {
      let now = 0;
      const times = [];
      const show = create({ terminal: false, now: () => now, err: () => times.push(now) });
      for (const step of steps) {
        now += step;
        show("working");
      }
      expect(times.length).toBeGreaterThan(1);
      expect(times.filter((at, i) => at - times[i - 1] < 10_000)).toEqual([]);
    }),
  );
});
