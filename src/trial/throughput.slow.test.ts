import { describe, expect, it } from "vitest";
import { formatSummary, summarize } from "../analysis/summary/summary.ts";
import { OutcomeSum } from "../campaign/results/outcome-sum.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { formatSize } from "../util/format-size.ts";
import { untestedConditions } from "./gate/conditions.ts";
import { runTrial } from "./trial.ts";

function run(text, options = {}) {
  const scenario = resolveScenario(parseScenarioFile(text, "load.yaml"), "1");
  return runTrial({ scenario, seed: "1", ...options });
}

describe("a throughput beside a rate", () => {
  const appended = new Map();
  const result = run(
    `timeouts: fast
duration: 4s
cluster: { zookeeper: 1 }
topics: [{ name: logs, replicas: [[2, 3, 1], [1, 2, 3], [3, 1, 2]] }, { name: orders, replicas: [[2, 3, 1]] }]
producers:
  - { topics: [logs], throughput: 3MB/s, config: { acks: 1 } }
  - { topics: [orders], rate: 10, config: { acks: 1 } }
consumers: [{}]
faults: [{ partition: b2, peers: "b1, b3", at: 500ms, for: 1500ms }, { kill: b2, at: 1500ms }]`,
    {
      onWorld: ({ world }) =>
        world.observers.on("LogAppended", ({ topic, batch }) => {
          if (topic === "logs") appended.set(batch.crc, batch.sizeInBytes);
        }),
    },
  );
  const valuesOf = (isOwn) =>
    new Set(
      result.history
        .filter((op) => op.type === "ok" && isOwn(op))
        .flatMap(({ value }) => value.flatMap((micro) => micro.records ?? micro))
        .map(({ value }) => value),
    );
  const acknowledged = [...valuesOf(({ f }) => f === "send")];
  const kept = valuesOf(({ final }) => final);
  const lost = acknowledged.filter((value) => !kept.has(value));
  const of = (producer, values) => values.filter((value) => value.startsWith(producer)).length;
  // Three leaders get five records a second each, and six such records fill a fetch.
  const size = 174_000;

  it("puts its bytes into the logs", () => {
    const bytes = [...appended.values()].reduce((sum, own) => sum + own);
    expect(bytes / (4 * 3e6)).toBeCloseTo(1, 1);
  });

  it("counts bytes for one and records for the other, as a recount of the history does", () => {
    expect(Math.min(of("p1", lost), of("p2", lost))).toBeGreaterThan(1);
    const megabytes = (values) => formatSize(of("p1", values) * size);
    const both = (values) => `${megabytes(values)} and ${of("p2", values)} records`;
    const screen = formatSummary(summarize(result, true));
    expect(screen).toContain(`${both(lost)} lost, of ${both(acknowledged)} acknowledged`);
    expect(screen).toMatch(new RegExp(`logs +${megabytes(acknowledged)} +${megabytes(lost)}`));
    expect(screen).toMatch(new RegExp(`orders +${of("p2", acknowledged)} +${of("p2", lost)} `));
    expect(screen).toContain(`${megabytes(lost)} in logs-0`);
    expect(screen).toMatch(/Load +3(\.\d+)? MB\/s and 10 records\/s/);
  });

  it("adds up the bytes of a campaign", () => {
    const sum = new OutcomeSum();
    for (let i = 0; i < 2; i++) sum.add(result.outcome);
    expect(sum.summary().volumes.lost.bytes).toBe(2 * of("p1", lost) * size);
  });

  it("passes no limit in records that large ones count toward", () => {
    const conditions = ["lag>1000", "logs:lag>1000", "orders:lag>1000"];
    expect(untestedConditions(conditions, result).map(({ name }) => name)).toEqual([
      "--fail-on lag>1000",
      "--fail-on logs:lag>1000",
    ]);
  });
});

it("reaches every partition within tight limits, and counts reprocessed bytes", () => {
  const { status, outcome, history } = run(`timeouts: fast
duration: 4s
cluster: { zookeeper: 1, config: { offsets.topic.num.partitions: 1 }, brokerConfig: { 2: { message.max.bytes: 30000 } } }
topics: [{ name: logs, partitions: 24 }]
producers: [{ throughput: 1MB/s }]
consumers: [{ group: billing, config: { auto.commit.interval.ms: 60000 } }]
admin: [{ at: 1s, configure: logs, set: { max.message.bytes: 20200 } }]
faults: [{ kill: c1, at: 2500ms, for: 100ms }]`);
  const sends = history.filter(({ f, type }) => f === "send" && type === "ok");
  expect(new Set(sends.map(({ value }) => value[0].key)).size).toBe(24);
  expect([status, outcome.refused, outcome.acknowledged]).toEqual(["expected", 0, 200]);
  expect(outcome.volumes.reprocessed.bytes).toBe(outcome.reprocessed * 20_000);
});

it("gives a trial with shared padding the fingerprint that it has with padded values", () => {
  const text = (limit) => `timeouts: fast
duration: 3s
cluster: { zookeeper: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 3 } }]
producers: [{ rate: 10, padding: 20000, config: { retries: 0, batch.size: 0, max.request.size: ${limit} } }]
faults: [{ stop: b2, at: 1s }]`;
  // A limit this close keeps the padding in the values, and rejects nothing.
  const [shared, padded] = [21_000, 20_999].map((limit) => run(text(limit)));
  const lengthIn = ({ history }) => history.find(({ f }) => f === "send").value[0].value.length;
  expect(lengthIn(padded) - lengthIn(shared)).toBe(20_000);
  expect(shared.outcome.refused).toBeGreaterThan(0);
  expect(shared.fingerprint).toBe(padded.fingerprint);
});
