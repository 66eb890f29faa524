/** A known bug is blamed only for harm that was observed, and that it caused. */
import { describe, expect, test } from "vitest";
import { withDecision } from "../../analysis/summary/decided-summary.ts";
import { formatSummary, summarize } from "../../analysis/summary/summary.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { sized } from "../../util/testing/samples.ts";
import { runTrial } from "../trial.ts";
import { decideTrial } from "./question.ts";

const optionsOf = (text) => ({
  scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1"),
  seed: "1",
});

test("a trial that is cut short at any event has lost no records that it did not read", () => {
  // The only replica returns with its disk, but a bug keeps the partition offline.
  const options = optionsOf(`kafka: 4.4
timeouts: fast
duration: 8s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: events, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
admin: [{ at: 2s, reassign: events-0, to: [2] }]
faults: [{ kill: b2, at: 5s, for: 1s }]`);
  const whole = runTrial(options);
  expect(decideTrial({}, whole)).toMatchObject({
    exitCode: 1,
    failed: [{ reason: expect.stringMatching(/ left \d+ records unreadable$/) }],
  });
  const cuts = sized(8, 100);
  const results = Array.from({ length: cuts }, (_, i) => {
    const maxEvents = Math.floor((whole.events * (i + 1)) / cuts) - 1;
    return runTrial({ ...options, limits: { maxEvents } });
  });
  const isBlamed = ({ cause }) => cause?.status === "known-bug";
  expect(results.some(({ harmedRecords }) => harmedRecords.some(isBlamed))).toBe(true);
  for (const result of results) {
    for (const failOn of [[], ["loss"], ["events:loss"]])
      expect(decideTrial({ failOn }, result)).toMatchObject({ exitCode: 2, failed: [] });
  }
});

test.each([
  ["{ kill: brokers, at: 13s, for: 5s }", "unavailable>3s"],
  ["{ pause: b2, at: 13s, for: 5s }", "p99>200ms"],
])("a harmless bug is not named as the cause of what %s does", (fault, condition) => {
  const result = runTrial(
    optionsOf(`timeouts: fast
duration: 20s
cluster: { zookeeper: 1, brokers: 4 }
topics: [{ name: orders, replicas: [[2, 1, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
faults:
  - { new-address: b4, at: 1s, for: 11s, down: 1s, old: reused, stale: brokers }
  - ${fault}
admin:
  - { at: 10s, reassign: orders-0, to: [2, 1, 3, 4] }
  - { at: 11s, cancel-reassignment: orders-0 }`),
  );
  const screenOf = (question) =>
    formatSummary(withDecision(summarize(result, false, question), decideTrial(question, result)));
  const screen = screenOf({ failOn: [condition], allowKnownBugs: true });
  expect(screen).toMatch(/^FAILED .*Waived +misrouted-stop/s);
  expect(screen).not.toMatch(/\(known bug\)|Cause/);
  expect(screenOf({ failOn: ["known-bug"] })).toMatch(/Cause +misrouted-stop/);
});

test.each([
  ["{ kill: brokers, at: 1s, for: 5s }", 1],
  ["{ partition: p1, at: 1s, for: 5s }", 1],
  ["{ pause: b3, at: 1s, for: 100ms }", 0],
])("a bug's stall excuses only the outages that overlap it: %s", (earlier, exitCode) => {
  const result = runTrial(
    optionsOf(`kafka: 4.4
timeouts: fast
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: events, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
admin: [{ at: 14s, reassign: events-0, to: [2] }]
faults: [${earlier}, { kill: b2, at: 17s, for: 1s }]`),
  );
  const failOn = ["unavailable>4s"];
  expect(decideTrial({ failOn }, result).failed).toContainEqual(
    expect.objectContaining({ kind: "condition" }),
  );
  expect(decideTrial({ failOn, allowKnownBugs: true }, result).exitCode).toBe(exitCode);
});

describe("with a bug that stalls events-0", () => {
  const trialWith = (faults) =>
    runTrial(
      optionsOf(`kafka: 4.4
timeouts: fast
converge: 10s
cluster: { controllers: 1 }
topics:
  - { name: events, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }
  - { name: orders, replicas: [[3]] }
producers: [{ topics: [events], rate: 5 }, { topics: [orders], rate: 5 }]
consumers: [{ topics: [events] }]
admin: [{ at: 2s, reassign: events-0, to: [2] }]
faults: [{ kill: b2, at: 5s, for: 1s }, ${faults}]`),
    );
  const exitCodes = (result, conditions) =>
    Object.fromEntries(
      Object.keys(conditions).map((condition) => [
        condition,
        decideTrial({ failOn: [condition], allowKnownBugs: true }, result).exitCode,
      ]),
    );

  test("a figure that cannot be divided is untested, and never passes", () => {
    const expected = {
      "unavailable>4s": 0,
      "p99>1s": 2,
      "offline>4s": 2,
      "orders:p99>1s": 0,
      "orders:offline>4s": 0,
    };
    expect(exitCodes(trialWith(""), expected)).toEqual(expected);
  });

  test("sends that may have failed because of the bug are not held against the user", () => {
    const expected = { "failed-send": 2, "events:failed-send": 2, "orders:failed-send": 0 };
    expect(exitCodes(trialWith(""), expected)).toEqual(expected);
  });

  test("the harm in another topic fails at the same time", () => {
    const expected = {
      "unavailable>4s": 1,
      "events:unavailable>4s": 0,
      "p99>1s": 1,
      "events:p99>1s": 2,
      "offline>2s": 1,
    };
    const result = trialWith("{ kill: b3, at: 10s, for: 6s }");
    expect(exitCodes(result, expected)).toEqual(expected);
    const { failed } = decideTrial({ failOn: ["unavailable>4s"], allowKnownBugs: true }, result);
    expect(failed).toMatchObject([{ reason: expect.stringContaining("orders-0") }]);
  });
});

test("a bug whose only harm is an outage is named and excused, and another outage is not", () => {
  const trialWith = (fault) =>
    runTrial(
      optionsOf(`timeouts: fast
cluster: { brokers: 3, zookeeper: 1 }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2 }]
consumers: [{ config: { metadata.max.age.ms: 40000 } }]
admin: [{ at: 3s, reassign: orders-0, to: [2, 3] }]
faults: [{ session-expiry: b1, at: 500ms, for: 5s }, ${fault}]`),
    );
  const codesOf = (result) =>
    [{ failOn: ["known-bug"] }, { failOn: ["unavailable>8s"], allowKnownBugs: true }].map(
      (question) => decideTrial(question, result).exitCode,
    );
  expect(codesOf(trialWith(""))).toEqual([1, 0]);
  expect(codesOf(trialWith("{ partition: p1, at: 12s, for: 10s }"))).toEqual([1, 1]);
});
