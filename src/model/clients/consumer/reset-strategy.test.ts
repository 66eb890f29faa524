import { expect, test } from "vitest";
import { type ResetStrategy, resetPolicy, timestampOf } from "./reset-strategy.ts";

const NOW = 1_000_000_000;

test.each([
  ["PT1H", 3_600_000],
  ["P2DT3M", 172_980_000],
  ["pt1.5s", 1_500],
  ["P100D", NOW],
])("[CL4-5] by_duration:%s goes back %d ms", (duration, millis) => {
  const strategy = resetPolicy(`by_duration:${duration}`) as ResetStrategy;
  expect(timestampOf(strategy, NOW)).toBe(NOW - millis);
});

test.each(["by_duration", "by_duration:P", "by_duration:PT", "by_duration:1h", "by_duration:P1W"])(
  "%s is rejected, as in Java",
  (value) => expect(() => resetPolicy(value)).toThrow("such as by_duration:PT1H"),
);
