import { expect, test } from "vitest";
import { parseFailOn } from "../../trial/failure/conditions.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const resolved = (text, overrides = []) =>
  resolveScenario(
    parseScenarioFile(`topics: [{ name: orders }]\n${text}`, "a.yaml"),
    "1",
    overrides,
  ).scenario;

const RATES = [
  (rate) => resolved(`capacity: { b1: { out: ${rate} } }`).capacity.b1.out,
  (rate) => resolved("", [{ key: "capacity.brokers.in", value: String(rate) }]).capacity.brokers.in,
  (rate) =>
    resolved(`faults: [{ capacity: b1, at: 1s, bytesPerSecond: ${rate} }]`).faults[0]
      .bytesPerSecond,
  (rate) =>
    resolved(`faults: [{ bandwidth: b1, at: 1s, bytesPerSecond: ${rate} }]`).faults[0]
      .bytesPerSecond,
  (rate) =>
    resolved(`admin: [{ at: 1s, reassign: orders-0, to: [1, 2], throttle: ${rate} }]`).admin[0]
      .throttle,
];
const padding = (size) => resolved(`producers: [{ padding: ${size} }]`).producers[0].padding;

test.each([
  [5000, 5000],
  ["25MB/s", 25_000_000],
  ["10MiB/s", 10_485_760],
  ["1Gbit/s", 125_000_000],
  ["100 Mbps", 12_500_000],
  ["1.5kB/s", 1500],
])("every field for a rate reads %s as %i bytes per second", (written, bytes) => {
  expect(RATES.map((read) => read(written))).toEqual(RATES.map(() => bytes));
});

test.each([
  ["10M", "10MB/s or 10MiB/s or 10Mbit/s"],
  ["10mb/s", "is ambiguous"],
  ["10MB", "write 10MB/s"],
  ["0MB/s", "expected a"],
  ["fast", "such as 25000000"],
])("every field for a rate rejects %s", (written, message) => {
  for (const read of RATES) expect(() => read(written)).toThrow(message);
});

test("a size takes units too, which do not apply to Kafka's settings", () => {
  expect(["20KB", "2KiB", "7B", 0].map(padding)).toEqual([20_000, 2048, 7, 0]);
  expect(() => padding("10M")).toThrow('"10M" is ambiguous: write 10MB or 10MiB.');
  expect(() => padding("1MB/s")).toThrow("expected a size");
  expect(() => padding("1GB")).toThrow("at most 536000000");
  expect(() => resolved("producers: [{ config: { batch.size: 16KiB } }]")).toThrow("batch.size");
  const throttle = "cluster: { config: { leader.replication.throttled.rate: 1MB/s } }";
  expect(() => resolved(throttle)).toThrow("throttled.rate");
});

test.each([
  ["500Gi", 536_870_912_000],
  ["1.5Ti", 1_649_267_441_664],
  ["5PB", 5e15],
  ["2 PiB", 2 ** 51],
])("a disk of %s has %i bytes", (size, bytes) => {
  const { capacity } = resolved(`capacity: { brokers: { disk: { size: ${size} } } }`);
  expect(capacity.brokers.disk.size).toBe(bytes);
});

test.each(["disk>85 %", "p99 > 500 ms", "orders:unavailable>30 s"])(
  "%s may have a space before its unit",
  (condition) => {
    expect(parseFailOn(condition)).not.toBeNull();
    expect(parseFailOn(condition)).toEqual(parseFailOn(condition.replaceAll(" ", "")));
  },
);

test("says is answered with its new name", () => {
  expect(() => resolved("says: Hello")).toThrow(/says: this field is now named "description"/);
});
