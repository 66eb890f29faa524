import { describe, expect, it } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { LoadMeter } from "../../../workloads/load-meter.ts";
import { chartsOf } from "./charts.ts";
import { recordTrial } from "./recorder.ts";

const sum = (counts) => counts.flat().reduce((a, b) => a + b, 0);

function record(text: string) {
  const file = parseScenarioFile(`timeouts: fast\ncluster: { zookeeper: 1 }\n${text}`, "t.yaml");
  return recordTrial({
    trial: { scenario: resolveScenario(file, "1"), seed: "1" },
    tool: { version: "0", build: "0" },
    overrides: [],
    commands: [],
    focus: { at: 0, description: "" },
  });
}

describe("the charts agree with the outcome", () => {
  it("when sends fail, a limit skips records, and a reader falls behind", () => {
    const { charts, trial } = record(`duration: 6s
topics: [{ name: orders, partitions: 2, replicationFactor: 1 }]
producers:
  - { rate: 30, keys: 0, config: { delivery.timeout.ms: 1500, request.timeout.ms: 1000 } }
  - { rate: 10, keys: 0, maxOpen: 2 }
consumers: [{ group: billing, processing: 100ms }]
faults: [{ kill: leader(orders-0), at: 2s, for: 3s }]`);
    const { load, unsent, backlogs } = trial.outcome;
    expect(Math.min(load.failed, unsent)).toBeGreaterThan(0);
    expect(charts.series).toEqual(["orders-0", "orders-1"]);
    expect(sum(charts.load.due)).toBe(load.due);
    expect(sum(charts.load.acknowledged)).toBe(load.acknowledged);
    expect(sum(charts.load.failed)).toBe(load.failed);
    const isNever = (latency) => latency?.p99 === null;
    expect(charts.load.latencyBySeries.map((own) => own.some(isNever))).toEqual([true, false]);
    expect(charts.lags).toMatchObject([{ client: "billing", peak: backlogs[0].records }]);
    const [first, second] = charts.lags[0].records;
    expect(Math.max(...first.map((lag, i) => lag + second[i]))).toBe(backlogs[0].records);
  });

  it("when a stream application crashes with open sends, which are not part of the load", () => {
    const { charts, trial } = record(`duration: 6s
topics: [{ name: in, replicas: [[1]] }, { name: out, replicas: [[2]] }]
producers: [{ rate: 20, topics: [in] }]
streams: { from: in, to: out, config: { processing.guarantee: at_least_once } }
faults: [{ pause: leader(out-0), at: 5s, for: 800ms }, { kill: s1, at: 5.5s, for: 100ms }]`);
    expect(trial.outcome.indeterminate).toBeGreaterThan(0);
    expect(trial.outcome.load).toMatchObject({ due: 120, acknowledged: 120, failed: 0, open: 0 });
    expect(sum(charts.load.failed)).toBe(0);
  });
});

/** One record in each partition, all due at time 0. */
function meterOf(latencies: Record<string, number | null>): LoadMeter {
  const meter = new LoadMeter();
  for (const [partition, latency] of Object.entries(latencies)) {
    const index = meter.due(0, partition);
    if (latency !== null) meter.ended(index, "acknowledged", latency);
  }
  return meter;
}

it("latency stands where a record was due, and throughput where it was acknowledged", () => {
  const { step, load } = chartsOf(meterOf({ "a-0": 700_000, "a-1": null }), [], 1_000_000);
  expect(load.latency[0]).toEqual({ p50: 700_000, p99: null });
  expect(load.latency.slice(1).every((latency) => latency === null)).toBe(true);
  expect(load.acknowledged[0].indexOf(1) * step).toBe(700_000);
});

it("many partitions fold into their topics, and the quickest of many topics into one series", () => {
  const seriesOf = (entries) => chartsOf(meterOf(Object.fromEntries(entries)), [], 100).series;
  const nine = [0, 1, 2, 3, 4, 5, 6, 7, 8];
  expect(seriesOf([10, 9].map((i) => [`a-${i}`, 1]))).toEqual(["a-9", "a-10"]);
  expect(seriesOf(nine.map((i) => [`${i % 2 ? "b-eu" : "a"}-${i}`, 1]))).toEqual(["a", "b-eu"]);
  expect(seriesOf(nine.map((i) => [`t${i}-0`, i === 0 ? null : i])).join()).toBe(
    "t0,t8,t7,t6,t5,4 other topics",
  );
});

it("a trial without records has no charts", () => {
  expect(chartsOf(new LoadMeter(), [], 1_000_000)).toBeNull();
});
