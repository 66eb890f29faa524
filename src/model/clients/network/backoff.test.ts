import { describe, expect, test } from "vitest";
import { RandomStreams } from "../../../sim/index.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig, withDefaults } from "../config.ts";
import { ExponentialBackoff } from "./backoff.ts";

describe("back-off", () => {
  const waits = (initialMs: number, maximumMs: number) => {
    const backoff = new ExponentialBackoff(
      initialMs,
      maximumMs,
      new RandomStreams("1").stream("back-off"),
    );
    return [0, 1, 2, 9].map((failures) => backoff.delay(failures) / 1000);
  };

  test("doubles up to the maximum, with 20% jitter [CLI-3]", () => {
    const [first = 0, second = 0, third = 0, tenth = 0] = waits(100, 1000);
    expect(first).toBeGreaterThanOrEqual(80);
    expect(first).toBeLessThanOrEqual(120);
    expect(second).toBeGreaterThanOrEqual(160);
    expect(third).toBeGreaterThanOrEqual(320);
    expect(tenth).toBeLessThanOrEqual(1000);
  });

  test("stays at the maximum if the initial value is above it [CLI-3]", () => {
    expect(waits(20_000, 1000)).toEqual([1000, 1000, 1000, 1000]);
  });

  test("is constant if only reconnect.backoff.ms is set [CLI-2]", () => {
    const most = (given: Partial<ProducerConfig>) =>
      withDefaults(PRODUCER_DEFAULTS as ProducerConfig, given)["reconnect.backoff.max.ms"];
    expect(most({})).toBe(1000);
    expect(most({ "reconnect.backoff.ms": 3000 })).toBe(3000);
    expect(most({ "reconnect.backoff.ms": 3000, "reconnect.backoff.max.ms": 5000 })).toBe(5000);
  });
});
