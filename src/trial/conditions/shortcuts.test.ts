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
const CRASH = { faults: [{ kill: "b1", at: "1s", for: "1s" }] };
const heavyWith = (config) => ({ producers: [{ throughput: "100KB/s", config }] });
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
  [
    { ...STORED, ...RESTART, consumers: [{ group: "g", commit: "never" }] },
    "reprocessed lag unavailable",
  ],
  [
    {
      ...STORED,
      consumers: [SLOW],
      faults: [{ stop: "c1", at: "1s", for: "2s" }],
      admin: [{ "reset-offsets": "g", ago: "720h", at: "2s" }],
    },
    "skip reprocessed lag unavailable",
  ],
])("%j leaves untested: %s", (fields, expected) => {
  const result = run(fields);
  const untested = CONDITIONS.filter(
    (one) => decideTrial({ failOn: [one] }, result).exitCode !== 0,
  );
  expect(untested.map((one) => one.replace(/>.*/, "")).join(" ")).toBe(expected);
});

test.each([
  [{ ...heavyWith({ acks: 1 }), ...CRASH }, "loss duplicate reorder"],
  [{ ...heavyWith({ "enable.idempotence": false }), ...CRASH }, "duplicate reorder"],
  [{ ...heavyWith({ acks: 1 }), ...RESTART }, ""],
  [{ ...HEAVY, ...CRASH }, ""],
])("with few records in flight, %j earns no pass for: %s", (fields, expected) => {
  const result = run(fields);
  const open = ["loss", "duplicate", "reorder"].filter(
    (one) => decideTrial({ failOn: [one] }, result).exitCode !== 0,
  );
  expect(open.join(" ")).toBe(expected);
});

test.each([
  [[[1], [3]], "all", [2, 0]],
  [
    [
      [1, 2],
      [2, 3],
    ],
    "all",
    [2, 0],
  ],
  [
    [
      [1, 2],
      [2, 3],
    ],
    "1",
    [0, 0],
  ],
])("a partition of %j without a send, and acks=%s", (replicas, acks, codes) => {
  const sends = Array.from({ length: 30 }, (_, i) => ({ at: `${200 * i}ms`, to: "orders-0" }));
  const result = run({
    topics: [{ name: "orders", replicas, config: { "min.insync.replicas": replicas[0].length } }],
    producers: [{ sends, config: { acks } }],
    faults: [{ stop: "b3", at: "1s", for: "3s" }],
  });
  const codeOf = (one) => decideTrial({ failOn: [one] }, result).exitCode;
  expect(["unavailable>2s", "unavailable>5s"].map(codeOf)).toEqual(codes);
});

function run(fields) {
  const base = { timeouts: "fast", duration: "6s", topics: [{ name: "orders" }] };
  const text = JSON.stringify({ ...base, producers: [{ rate: 5 }], consumers: [{}], ...fields });
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "a.yaml"), "1"), seed: "1" });
}
