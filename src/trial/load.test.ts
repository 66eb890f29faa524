/** A producer sends its whole load, and the result says what became of it. */
import { describe, expect, it } from "vitest";
import { summarize } from "../analysis/summary/summary.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { parseFailOn } from "./failure/conditions.ts";
import { exceededLatency } from "./failure/latency.ts";
import { unmetDemands } from "./failure/requirements.ts";
import { untestedConditions } from "./gate/conditions.ts";
import { runTrial } from "./trial.ts";

const CLUSTER = `cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, replicas: [[1], [2]] }]
`;

function run(text) {
  const scenario = resolveScenario(parseScenarioFile(CLUSTER + text, "load.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

const rowOf = (result, label, failOn = []) =>
  summarize(result, false, { failOn })
    .rows.find((row) => row.label === label)
    ?.lines.join("\n");
const unmet = (result, ...failOn) =>
  unmetDemands({ failOn }, result).map(({ observed }) => observed);

const OUTAGE = "duration: 12s\nfaults: [{ kill: b1, at: 1s, for: 10s }]\n";

it.each([
  [3000, "1.5s", 4500],
  [70_000, "50ms", 3500],
  [99_999, "20ms", 2000],
])("a rate of %i, whose period is no whole number, is not rounded", (rate, duration, due) => {
  const { load } = run(`duration: ${duration}\nproducers: [{ rate: ${rate} }]`).outcome;
  expect(Math.abs(load.due - due)).toBeLessThanOrEqual(1);
});

it("the sends to a deleted topic do not hold up the end of a trial for days", () => {
  const text = `duration: 6s
cluster: { zookeeper: 1, brokers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 500 }]
admin: [{ at: 1s, delete-topic: orders }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "load.yaml"), "1");
  const { outcome, status, events } = runTrial({ scenario, seed: "1" });
  expect(events).toBeLessThan(100_000);
  expect(status).toBe("inconclusive");
  expect(outcome.load.acknowledged + outcome.load.failed).toBe(3000);
});

describe("during an outage of one partition", () => {
  const whole = run(`${OUTAGE}producers: [{ rate: 50, keys: 0 }]`);

  it("every record is sent, and the other partition does not starve", () => {
    expect(whole.outcome).toMatchObject({ unsent: 0, acknowledged: 600 });
    expect(whole.outcome.load).toMatchObject({ due: 600, acknowledged: 600, failed: 0, open: 0 });
    // More than half of the records went to the healthy partition, or came before the fault.
    expect(whole.outcome.load.p50).toBeLessThan(100_000);
    expect(whole.outcome.load.p99).toBeGreaterThan(9_000_000);
  });

  it("a condition on a percentile fails exactly above its limit", () => {
    const { p99 } = whole.outcome.load;
    expect(unmet(whole, "p50>100ms", `p99>${p99}us`)).toEqual([]);
    expect(unmet(whole, `p99>${p99 - 1}us`)).toEqual([
      expect.stringContaining("the p99 latency is"),
    ]);
  });

  it("maxOpen still skips records, and a condition on latency is untested", () => {
    const limited = run(
      `${OUTAGE.replace("12s", "40s")}producers: [{ rate: 50, keys: 0, maxOpen: 20 }]`,
    );
    expect(limited.outcome.unsent).toBeGreaterThan(400);
    expect(untestedConditions(["loss,p99>1m"], limited)).toMatchObject([
      { name: "--fail-on p99>1m", remedy: "Remove maxOpen" },
    ]);
  });

  it("a failed send is slower than any limit", () => {
    const config = "{ delivery.timeout.ms: 2000, request.timeout.ms: 1000 }";
    const failing = run(`${OUTAGE}producers: [{ rate: 20, keys: 0, config: ${config} }]`);
    expect(failing.outcome.latency.max).toBeLessThan(2_100_000);
    expect(unmet(failing, "p99>1h")).toEqual([expect.stringContaining("got no acknowledgment")]);
    expect(rowOf(failing, "Load")).toMatch(
      /^20 records\/s offered, 1\d achieved; .* never \(p99\)$/,
    );
  });

  it("the wait for a full buffer counts, although the history has the send later", () => {
    const config = "{ buffer.memory: 2000, batch.size: 1000 }";
    const blocked = run(
      `${OUTAGE}producers: [{ rate: 50, partitioner: default, config: ${config} }]`,
    );
    expect(blocked.outcome.latency.p50).toBeLessThan(1_000_000);
    expect(blocked.outcome.load.p50).toBeGreaterThan(3_000_000);
  });
});

it.each([
  { isShipped: true, maxOpen: 100, isShown: false },
  { isShipped: true, maxOpen: 90, isShown: true },
  { isShipped: false, maxOpen: 100, isShown: true },
])(
  "only a search's own limit skips records without a row: %j",
  ({ isShipped, maxOpen, isShown }) => {
    const text = `timeouts: fast
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicas: [[1]] }]
duration: 2s
faults: [{ pause: b1, at: 500ms, for: 1s }]
producers: [{ rate: { pick: [200, 201] }, maxOpen: ${maxOpen} }]`;
    const scenario = resolveScenario({ ...parseScenarioFile(text, "search.yaml"), isShipped }, "1");
    const result = runTrial({ scenario, seed: "1" });
    expect(result.outcome.unsent).toBeGreaterThan(0);
    expect(rowOf(result, "Load").includes("never sent")).toBe(isShown);
    expect(untestedConditions(["p99>1m"], result).length > 0).toBe(isShown);
  },
);

it("names a saturated network and the achieved rate, although no fault was injected", () => {
  const overloaded = run(`duration: 6s
producers: [{ rate: 20, keys: 0, padding: 10KB }]
capacity: { p1: { out: 100KB/s } }`);
  expect(rowOf(overloaded, "Saturated")).toMatch(/^p1's outbound network for 1[12]\.\ds$/);
  expect(rowOf(overloaded, "Load")).toMatch(/^20 records\/s offered, (9\.\d|10) achieved/);
});

it("a condition on latency needs a limit and a load", () => {
  expect(["p99", "p99>", "p99>500", "p95>1s"].map(parseFailOn)).toEqual([null, null, null, null]);
  const idle = run("duration: 1s\nconsumers: [{}]");
  expect(untestedConditions(["p99>1s"], idle)).toHaveLength(1);
});

it.each([
  [69_593_637, "69.6s"],
  [790_967, "791ms"],
  [500_001, "500001us"],
])("a p99 of %i microseconds is shown as %s beside a limit of 500ms", (p99, shown) => {
  expect(exceededLatency({ p99 }, "p99", 500_000)).toBe(`the p99 latency is ${shown}, above 500ms`);
});

it.each(["3.9", "4.4"])(
  "on Kafka %s, the creation of topics adds nothing to the latency",
  (kafka) => {
    const text = `kafka: "${kafka}"
duration: 1s
topics: [{ name: orders, partitions: 4 }, { name: audit, partitions: 2 }]
producers: [{ rate: 40 }]`;
    for (const seed of ["1", "2", "3", "4"]) {
      const scenario = resolveScenario(parseScenarioFile(text, "load.yaml"), seed);
      const { outcome } = runTrial({ scenario, seed });
      expect(outcome.load.p99, `seed ${seed}`).toBeLessThan(300_000);
    }
  },
);
