/** Deleting a workload's output on purpose does not change what took effect. */
import { describe, expect, test } from "vitest";
import { runTrial } from "../../entries/trials.ts";
import { resolved } from "../../lab/recount/scenarios.ts";
import { formatStreamAccount } from "../../src/analysis/summary/format-streams.ts";
import type { TrialResult } from "../../src/trial/trial.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

function run(fields: object): TrialResult {
  const config = {
    "log.retention.check.interval.ms": 500,
    "log.cleaner.backoff.ms": 500,
    "log.initial.task.delay.ms": 0,
  };
  const base = { name: "x", description: "x", timeouts: "fast", duration: "8s" };
  const text = JSON.stringify({ ...base, cluster: { config }, ...fields });
  return runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1" });
}

/** 40 records. */
const producers = [{ rate: 5, keys: 3, topics: ["in"] }];
const STREAMS = { count: 1, from: "in", to: "out" };

describe.each([
  ["retention", { "retention.ms": 1000, "segment.ms": 500 }, []],
  ["compaction", { "cleanup.policy": "compact", "segment.ms": 500 }, []],
  ["DeleteRecords", {}, [{ at: "6s", "delete-records": "out-0" }]],
])("after %s", (_, config, admin) => {
  const out = { name: "out", partitions: 2, config };

  test.each([
    ["exactly_once_v2", "2s"],
    ["at_least_once", undefined],
    ...soakOnly(["exactly_once_v2", undefined], ["at_least_once", "2s"]),
  ])("every input of a stream application counts (%s, window %s)", (guarantee, window) => {
    const streams = { ...STREAMS, window, config: { "processing.guarantee": guarantee } };
    const result = run({ topics: [{ name: "in" }, out], admin, producers, streams });
    expect(result.violations).toEqual([]);
    expect(result.streams).toMatchObject({ records: 40, missed: 0, twice: 0, wrongCount: 0 });
    if (window === undefined) expect(result.streams?.deletedResults).toBeGreaterThan(0);
  });

  test("only the aborted transfers have no effect", () => {
    const { transfers, violations } = run({
      topics: [out],
      admin,
      transfers: { count: 1, rate: 5, aborts: 20 },
    });
    expect(violations).toEqual([]);
    expect(transfers).toMatchObject({ half: 0, twice: 0, sum: 0, never: transfers?.givenUp });
  });
});

test("a stream application without results is not said to have kept its guarantee", () => {
  const topics = [{ name: "in" }, { name: "out", config: { "max.message.bytes": 20 } }];
  const { streams } = run({ topics, producers, streams: STREAMS });
  expect(streams && formatStreamAccount(streams)).toContain("not checked for 40 records");
});
