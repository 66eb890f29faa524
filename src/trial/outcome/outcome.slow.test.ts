/** Tests the outcomes of short trials whose correct result is known in advance. */

import { describe, expect, test } from "vitest";
import { groupedOutages, groupLines } from "../../analysis/summary/format-outages.ts";
import { formatCause } from "../../analysis/summary/format-outcome.ts";
import { headlineOf } from "../../analysis/summary/headline.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { lossesOf } from "../judge/losses.ts";
import type { TrialResult } from "../result.ts";
import { runTrial } from "../trial.ts";
import { causesOf } from "./outages/outages.ts";

function trial(text: string, seed = "1"): TrialResult {
  const whole = `name: case\ndescription: A case.\ntimeouts: fast\n${text}`;
  return runTrial({ scenario: resolveScenario(parseScenarioFile(whole, "case"), seed), seed });
}

function outages(result: TrialResult): string[] {
  return groupedOutages(result.outcome).map((group) => groupLines(group).join(" "));
}

describe("records", () => {
  test("an unclean election loses the records that only the old leader had", () => {
    const result = trial(`duration: 16s
cluster: { config: { feature.alterPartition: false } }
topics: [{ name: orders, config: { unclean.leader.election.enable: true } }]
producers: [{ rate: 20 }]
faults:
  - { partition: leader(orders-0), at: 2s, for: 8s, peers: brokers }
  - { kill: leader(orders-0), at: 9s, for: 6s }`);
    const { lost, partitions } = result.outcome;
    const stored = new Set(
      result.history.flatMap(({ final, type, value }) =>
        final === true && type === "ok"
          ? value.flatMap((op) => (op.f === "poll" ? op.records.map((one) => one.value) : []))
          : [],
      ),
    );
    const sent = result.history.flatMap(({ type, value }) =>
      type === "ok" ? value.flatMap((op) => (op.f === "send" ? [op.value] : [])) : [],
    );
    expect(lost).toBeGreaterThan(50);
    expect(lost).toBe(sent.filter((value) => !stored.has(value)).length);
    expect(partitions).toMatchObject([{ partition: "orders-0", lost }]);
    expect(headlineOf(result)).toContain(
      `${lost} of ${sent.length} acknowledged records were lost; no writes for `,
    );
    expect(result.status).toBe("expected");
    expect(lossesOf(result)).toMatchObject([{ cause: "unclean-election", records: lost }]);
  });

  test("records that retention deletes do not count as lost", () => {
    const { outcome } = trial(`duration: 10s
cluster: { config: { log.initial.task.delay.ms: 500, log.retention.check.interval.ms: 1000 } }
topics: [{ name: orders, config: { segment.bytes: 1000, retention.bytes: 2000 } }]
producers: [{ rate: 50 }, { rate: 10, config: { acks: 0 } }]`);
    expect(outcome.deleted).toBeGreaterThan(100);
    expect(outcome.lost).toBe(0);
  });
});

describe("outages", () => {
  test("writes wait for dead ISR members, and are rejected once the ISR is too small", () => {
    const result = trial(`duration: 20s
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]
faults:
  - { kill: "b2, b3", at: 2s, for: 14s }`);
    const [first] = outages(result);
    expect(first).toMatch(
      /^p1 could not write orders-0 for 1\d\.\ds .*waits for b2 and b3, each of which is down.*the ISR lacks b2 and b3/,
    );
    expect(causesOf(result.outcome.outages[0]).slice(0, 3).map(formatCause)).toEqual([
      "b2, b3 were down, so the producer waited for the leader b1, which waited for b2, b3 in the ISR",
      // The leader holds the request that it had accepted, and rejects its retries.
      "b2, b3 were down, so the producer waited for the leader b1, which had 1 replica in sync, 2 required",
      "b2, b3 were down, so the producer waited for the leader b1, which had 1 replica in sync, 2 required (NOT_ENOUGH_REPLICAS)",
    ]);
    const { available, longestOutage } = result.outcome;
    expect(available.writes).toBeCloseTo(1 - longestOutage / 20e6, 1);
  });

  test("a consumer cannot read without a position, or if it only knows dead brokers", () => {
    const none = trial(`duration: 5s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ config: { auto.offset.reset: none } }]`);
    expect(outages(none)).toEqual([
      expect.stringMatching(/^c1 could not read orders-0 .*\(NO_OFFSET_FOR_PARTITION\)/),
    ]);
    expect(none.outcome.available).toMatchObject({ writes: 1 });
    const dead = trial(`duration: 60s
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 10 }]
consumers: [{}]
faults:
  - { kill: "b2, b3", at: 2s, for: 10s }
  - { kill: b1, at: 25s, for: 30s }`);
    expect(outages(dead)[0]).toMatch(
      /^c1 could not read orders-0 .*c1 knows only b1, which is down/,
    );
  });

  test("a client that is down does not count as an outage", () => {
    const { outcome } = trial(`duration: 10s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{}]
faults:
  - { kill: "p1, c1", at: 2s, for: 4s }
  - { pause: "p1, c1", at: 7s, for: 2s }`);
    expect(outcome.outages).toEqual([]);
    expect(outcome.available).toEqual({ writes: 1, reads: 1 });
  });

  test("a group cannot read a partition while its owner is paused", () => {
    const result = trial(`duration: 25s
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 10 }]
consumers: [{ count: 2, group: billing, processing: 20ms }]
faults: [{ pause: c1, at: 5s, for: 15s }]`);
    const [first, ...others] = outages(result);
    expect(first).toMatch(
      /^billing could not read orders-\d for \d\.\ds .*waits for the session of c1/,
    );
    expect(others).toEqual([]);
    expect(result.outcome.available.reads).toBeLessThan(0.95);
    expect(result.outcome.skipped).toBe(0);
  });

  test("slow processing does not count as an outage", () => {
    const { outcome } = trial(`duration: 15s
topics: [{ name: orders }]
producers: [{ rate: 40 }]
consumers: [{ count: 2, group: billing, commit: before, processing: 50ms }]
faults: [{ kill: c2, at: 6s, for: 100ms }]`);
    expect(outcome.outages).toEqual([]);
    expect(outcome.available.reads).toBe(1);
  });
});
