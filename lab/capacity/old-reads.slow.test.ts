/** A read that misses the page cache holds up the other connections of its network thread. */
import { expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../src/sim/index.ts";
import { runFields } from "./scenarios.ts";

const FETCH = 1_048_576;
const WINDOW = 131_072;

/** b2 copies an archive from b1's disk, while a producer writes another topic to b1's page cache. */
const besideCopy = (rate, threads, b2 = {}) =>
  runFields({
    duration: "20s",
    converge: "120s",
    cluster: { config: { "num.network.threads": threads } },
    capacity: { b1: { disk: { rate } }, b2 },
    topics: [
      { name: "archive", replicas: [[1]], size: 20 * Math.min(rate, b2.in ?? rate) },
      { name: "orders", replicas: [[1]] },
    ],
    producers: [{ topics: ["orders"], rate: 3 }],
    consumers: [],
    admin: [{ at: "1s", reassign: "archive-0", to: [1, 2] }],
  });
const medianOf = ({ outcome }) => outcome.latency.p50;

it.each([2_000_000, 8_000_000])(
  "a write waits for the rest of a fetch from a disk of %i B/s",
  (rate) => {
    const fetchTime = (FETCH / rate) * SECOND;
    const median = medianOf(besideCopy(rate, 1));
    expect(median).toBeGreaterThan(0.3 * fetchTime);
    expect(median).toBeLessThan(fetchTime);
  },
);

it("a connection on another thread does not wait", () => {
  expect(medianOf(besideCopy(2_000_000, 100))).toBeLessThan(20 * MILLISECOND);
});

it("a connection that is slower than the disk keeps the thread only until its buffer is full", () => {
  const burst = (WINDOW / (500_000 - 200_000)) * SECOND;
  const { outcome } = besideCopy(500_000, 1, { in: 200_000 });
  expect(outcome.latency.max).toBeGreaterThan(0.5 * burst);
  expect(outcome.latency.max).toBeLessThan(1.1 * burst);
});

it("an outage behind such a read names the disk", () => {
  const { outcome } = besideCopy(200_000, 1);
  expect(outcome.outages.length).toBeGreaterThan(0);
  for (const outage of outcome.outages)
    expect(JSON.stringify(outage)).toContain("b1's disk was saturated");
});

it.each([
  [125e6, 125e6],
  [20e6, 60e6],
  [60e6, 20e6],
])("a disk of %i B/s and a network of %i B/s work at the same time", (rate, out) => {
  const { actions } = runFields({
    duration: "15s",
    capacity: { b1: { out, disk: { rate } } },
    topics: [{ name: "archive", replicas: [[1]], size: 10 * Math.min(rate, out) }],
    producers: [{ rate: 1 }],
    consumers: [],
    admin: [{ at: "1s", reassign: "archive-0", to: [1, 2] }],
  });
  const seconds = (actions[0].to - actions[0].from) / SECOND;
  expect(seconds).toBeGreaterThan(10);
  expect(seconds).toBeLessThan(12.5);
});
