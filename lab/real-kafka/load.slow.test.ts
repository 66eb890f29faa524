/** The rates and the latency of the model are those of real Kafka, under overload and across a failover. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { timedCommand } from "../bench/real/timed-command.ts";

const cwd = mkdtempSync(join(tmpdir(), "real-load-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const lacksTool =
  spawnSync("sh", ["-c", "command -v javac && command -v mvn && command -v cc"]).status !== 0;

const SHRINKING_ISR = `duration: 20s
cluster: { config: { replica.lag.time.max.ms: 10000 } }
topics: [{ name: logs, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ count: 4, rate: 5, padding: 10KB }]
faults: [{ capacity: b3, direction: in, bytesPerSecond: 800, at: 1s, for: 18s }]`;

const SATURATED_LEADER = `duration: 20s
topics: [{ name: logs }]
producers: [{ rate: 20, padding: 10KB }]
capacity: { brokers: { out: 200KB/s } }`;

const SATURATED_PRODUCER = `duration: 20s
topics: [{ name: logs, partitions: 3 }]
producers: [{ rate: 100, padding: 2KB, config: { delivery.timeout.ms: 8000, request.timeout.ms: 5000 } }]
capacity: { p1: { out: 100KB/s } }`;

const HANDOVER = `duration: 5s
topics: [{ name: logs }]
producers: [{ rate: 50 }]
faults: [{ stop: leader(logs-0), at: 2s, for: 2s }]`;

const NO_FAULT = `duration: 5s
topics: [{ name: logs }]
producers: [{ rate: 200 }]`;

/** Runs the scenario on the model and on real Kafka. */
function runBoth(text) {
  writeFileSync(join(cwd, "load.yaml"), text);
  const words = ["run", "load.yaml", "--seed", "1", "--kafka", "4.4", "--json"];
  return [words, [...words, "--real", "--kafka", "4.4"]].map((all) =>
    JSON.parse(timedCommand(all, cwd).stdout),
  );
}

test
  .skipIf(lacksTool)
  .each([
    ["an ISR that shrinks", SHRINKING_ISR, 1],
    ["a leader's graceful shutdown", HANDOVER, 1],
    ...soakOnly(
      ["a saturated leader", SATURATED_LEADER, 0],
      ["a saturated producer", SATURATED_PRODUCER, 0],
    ),
  ])(
  "with %s, the rate and the p99 agree within a quarter",
  { timeout: 900_000 },
  (_, text, shrinks) => {
    const [model, real] = runBoth(text);
    expect(real.status).toBe(model.status);
    expect([model, real].map(({ outcome }) => outcome.health.isrShrinks)).toEqual([
      shrinks,
      shrinks,
    ]);
    for (const figure of [({ load }) => load.achieved, ({ latency }) => latency.p99]) {
      expect(Math.abs(figure(real.outcome) / figure(model.outcome) - 1)).toBeLessThan(0.25);
    }
  },
);

test.skipIf(lacksTool)(
  "the backoff of a new topic's followers is not in the latency",
  { timeout: 900_000 },
  () => {
    for (const { outcome } of runBoth(NO_FAULT)) expect(outcome.latency.max).toBeLessThan(300_000);
  },
);
