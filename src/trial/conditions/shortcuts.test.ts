/** A condition that large records or existing data could make pass is untested, and the others still hold. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { decideTrial } from "../gate/question.ts";
import { runTrial } from "../trial.ts";

const HEAVY = { producers: [{ throughput: "100KB/s" }] };
const STORED = { topics: [{ name: "orders", size: "1MB" }] };
const SLOW = { group: "g", processing: "1ms" };
const RESTART = { faults: [{ kill: "c1", at: "1s", for: "300ms" }] };
const delayed = (by) => ({ faults: [{ latency: "brokers", by, at: "1s", for: "1s" }] });
const CONDITIONS = [
  "loss",
  "skip",
  "reprocessed>900",
  "lag>900",
  "unavailable>9s",
  "p99>9s",
  "failed-send",
];

test.each([
  [{ ...HEAVY, consumers: [SLOW] }, "skip reprocessed lag unavailable"],
  [
    { ...HEAVY, cluster: { config: { "log.flush.interval.messages": 9 } } },
    "lag unavailable p99 failed-send",
  ],
  [{ ...HEAVY, ...delayed("300ms") }, "lag unavailable p99 failed-send"],
  [{ ...HEAVY, ...delayed("5ms") }, "lag"],
  [{ ...STORED, consumers: [{ behind: "1MB" }] }, "lag"],
  [{ ...STORED, consumers: [{ ...SLOW, behind: "1MB" }] }, "skip lag unavailable"],
  [{ ...STORED, ...RESTART }, "lag unavailable"],
  [{ ...STORED, ...RESTART, consumers: [SLOW] }, ""],
])("%j leaves untested: %s", (fields, expected) => {
  const base = { timeouts: "fast", duration: "6s", topics: [{ name: "orders" }] };
  const text = JSON.stringify({ ...base, producers: [{ rate: 5 }], consumers: [{}], ...fields });
  const result = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "a.yaml"), "1"),
    seed: "1",
  });
  const untested = CONDITIONS.filter(
    (one) => decideTrial({ failOn: [one] }, result).exitCode !== 0,
  );
  expect(untested.map((one) => one.replace(/>.*/, "")).join(" ")).toBe(expected);
});
