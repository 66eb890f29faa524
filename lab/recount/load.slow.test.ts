/** Recounts the load's rates and percentiles from the history and the scenario, under outages and limited networks. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { runTrial } from "../../src/trial/trial.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { resolved } from "./scenarios.ts";

const SECONDS = 6;
const one = fc.constantFrom;

const trials = fc.record({
  kafka: one("3.9", "4.4"),
  rate: one(10, 40, 100),
  count: one(1, 2),
  config: one(
    {},
    { acks: 1 },
    { "delivery.timeout.ms": 1500, "request.timeout.ms": 1000 },
    { "buffer.memory": 20_000, "batch.size": 2000, "max.block.ms": 200 },
  ),
  fault: one(
    { kill: "leader(orders-0)" },
    { kill: "brokers" },
    { partition: "p1" },
    { pause: "leader(orders-0)" },
    { capacity: "p1", bytesPerSecond: "5KB/s" },
    { capacity: "leader(orders-0)", bytesPerSecond: "20KB/s" },
  ),
  seed: fc.nat().map(String),
});

/** Pairs each invocation of a send with its completion, if it has one. */
function sendsIn(history) {
  const [sends, open] = [[], new Map()];
  for (const { f, type, process, time } of history) {
    if (f !== "send") continue;
    if (type === "invoke") {
      expect(open.has(process), "a process has one send in flight").toBe(false);
      open.set(process, sends[sends.push({ from: time, type: "open" }) - 1]);
    } else {
      Object.assign(open.get(process), { to: time, type });
      open.delete(process);
    }
  }
  return sends;
}

test("every record that was due is acknowledged, failed or open, and the figures are the history's", () => {
  const property = fc.property(trials, ({ kafka, rate, count, config, fault, seed }) => {
    const text = JSON.stringify({
      kafka,
      duration: `${SECONDS}s`,
      timeouts: "fast",
      topics: [{ name: "orders", partitions: 2 }],
      producers: [{ count, rate, config, padding: 500 }],
      faults: [{ ...fault, at: "1s", for: "4s" }],
    });
    const { history, outcome, phases } = runTrial({ scenario: resolved({ text, seed }), seed });
    const sends = sendsIn(history);
    const ofType = (...types) => sends.filter(({ type }) => types.includes(type));
    const end = phases.find(({ name }) => name === "chaos").to;
    const seconds = (end - sends[0].from) / 1e6;
    const latencies = sends
      .map(({ from, to, type }) => (type === "ok" ? to - from : Infinity))
      .sort((a, b) => a - b || 0);
    const within = (share) => {
      const latency = latencies.find((_, i) => (i + 1) * 100 >= share * latencies.length);
      return latency === Infinity ? null : latency;
    };
    expect(outcome.load).toEqual({
      due: count * rate * SECONDS,
      acknowledged: ofType("ok").length,
      failed: ofType("fail", "info").length,
      open: ofType("open").length,
      offered: expect.closeTo(sends.length / seconds),
      achieved: expect.closeTo(ofType("ok").filter(({ to }) => to <= end).length / seconds),
      p50: within(50),
      p99: within(99),
    });
    expect(sends).toHaveLength(count * rate * SECONDS);
  });
  fc.assert(property, { numRuns: sized(12, 500) });
});
