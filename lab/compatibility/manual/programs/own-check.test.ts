import type { LogTruncated, OwnCheck } from "kafka-trial";
import { expectTrial } from "kafka-trial/testing";
import { expect, test } from "vitest";

// A custom check: no replica truncates more than `most` records at once.
const smallTruncations = (most: number): OwnCheck => ({
  name: "SmallTruncations",
  description: `No replica truncates more than ${most} records at once`,
  attach(observers, fail) {
    observers.on<LogTruncated>("LogTruncated", ({ broker, topic, partition, from, to }) => {
      if (from - to <= most) return;
      const observed = `broker ${broker} truncated ${topic}-${partition} from ${from} to ${to}`;
      fail(observed, { topic, partition, offset: to, brokers: [broker] });
    });
    return undefined;
  },
});

test("an unclean election throws records away", () => {
  const checks = [smallTruncations(0)];
  const { violations } = expectTrial("jepsen-2013", { seeds: 5, checks }).toViolate(
    "SmallTruncations",
  );
  expect(violations[0]?.observed).toMatch(/broker \d truncated orders-0/);
}, 60_000);
