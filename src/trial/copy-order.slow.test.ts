import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial, Trial } from "./trial.ts";

const RESPONSE = 10 * 1_048_576;

test.each([
  ["4.4", 100, 125_000_000],
  ["3.9", 60, 60_000_000],
])(
  "on Kafka %s, a quiet topic does not wait for %i lagging partitions that share its fetcher",
  (kafka, partitions, rate) => {
    const all = Array.from({ length: partitions }, (_, partition) => partition);
    const text = JSON.stringify({
      kafka,
      duration: "12s",
      cluster: { brokers: 2, config: { "replica.socket.receive.buffer.bytes": 8_000_000 } },
      capacity: { b2: { in: rate } },
      topics: [
        { name: "quiet", replicas: [[1, 2]] },
        { name: "bulk", replicas: all.map(() => [1]), size: rate * 10 },
      ],
      // A record is due after all the other partitions have had their turn.
      producers: [{ topics: ["quiet"], rate: 0.5 }],
      consumers: [],
      admin: all.map((partition) => ({ at: "1s", reassign: `bulk-${partition}`, to: [1, 2] })),
    });
    const scenario = resolveScenario(parseScenarioFile(text, "copy.yaml"), "1");
    const { status, outcome } = runTrial({ scenario, seed: "1" });
    expect(status).toBe("passed");
    // The record waits for the response in flight, and is in the next one.
    const responses = outcome.load.p99 / 1_000_000 / (RESPONSE / rate);
    expect(responses).toBeGreaterThan(1);
    expect(responses).toBeLessThan(2.5);
  },
);

test.each([
  ["4.4", 30],
  ["3.9", 45],
])("on Kafka %s, a throttled follower copies %i partitions in turn", (kafka, partitions) => {
  const all = Array.from({ length: partitions }, (_, partition) => partition);
  const config = { "follower.replication.throttled.replicas": "*" };
  const text = JSON.stringify({
    kafka,
    cluster: { brokers: 2, config: { "follower.replication.throttled.rate": 6_000_000 } },
    topics: [{ name: "bulk", replicas: all.map(() => [1]), size: 300_000_000, config }],
    producers: [{ rate: 0.2 }],
    consumers: [],
    admin: all.map((partition) => ({ at: "1s", reassign: `bulk-${partition}`, to: [1, 2] })),
  });
  const scenario = resolveScenario(parseScenarioFile(text, "copy.yaml"), "1");
  const trial = new Trial({ scenario, seed: "1" });
  const inSyncAt = [];
  trial.view.onState(({ state }, before, { at }) => {
    if (state?.isr.includes(2) && !before?.isr.includes(2)) inSyncAt.push(at);
  });
  const { from } = trial.run().phases[1];
  expect(inSyncAt).toHaveLength(partitions);
  expect((inSyncAt[0] - from) / (inSyncAt.at(-1) - from)).toBeGreaterThan(0.7);
});
