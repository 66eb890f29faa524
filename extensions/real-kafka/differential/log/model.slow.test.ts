/** Tests edge cases of the log. */
import { expect, it } from "vitest";
import { modelOf } from "../testing.ts";
import type { LogStep, Produce } from "./requests.ts";
import { LOG } from "./subject.ts";

function logOf(kafka: string, version = 0) {
  const setup = { policy: "compact", version, segmentBytes: 1e6, retentionBytes: -1, lag: 0 };
  return modelOf(LOG, kafka, setup).ask;
}

const PRODUCER = { producer: 2, epoch: 0, fetched: false };
const produce = (keys: string, sequence: number, more: Partial<Produce> = {}): LogStep => ({
  kind: "produce",
  ...PRODUCER,
  sequence,
  keys,
  age: 0,
  transactional: true,
  ...more,
});
const marker = (commit: boolean, epoch = 0): LogStep => ({
  kind: "marker",
  ...PRODUCER,
  epoch,
  commit,
  coordinator: 0,
});
const verify = (epoch: number): LogStep => ({ kind: "verify", producer: 2, epoch, sequence: 0 });
/** Rolls a new segment with one record and replicates everything. */
const ROLL: LogStep[] = [
  { kind: "wait", ms: 11_000 },
  produce("z", -1, { producer: -1, epoch: -1, transactional: false }),
  { kind: "highWatermark", offset: 100 },
];
const CLEAN: LogStep = { kind: "cleanUp" };

it("compacts records committed after an abort that was already cleaned [LOG-53]", () => {
  const ask = logOf("3.9");
  ask(
    produce("x", 0),
    marker(false),
    ...ROLL,
    CLEAN,
    produce("aa", 1),
    marker(true),
    ...ROLL,
    CLEAN,
  );
  expect(ask({ kind: "read", offset: 3 })).toBe("records=4,5,6 aborted=");
});

it("keeps records committed after an abort that was deleted [LOG-53]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), marker(false), ...ROLL, { kind: "deleteRecords", offset: 2 }, CLEAN);
  ask(produce("a", 1), marker(true), ...ROLL, CLEAN);
  expect(ask({ kind: "read", offset: 3 })).toBe("records=3,4,5 aborted=");
});

it("ignores aborts below the log start offset when compacting [LOG-53]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), marker(false), produce("a", 1), marker(true), ...ROLL);
  ask({ kind: "deleteRecords", offset: 2 }, CLEAN);
  expect(ask({ kind: "read", offset: 0 })).toBe("records=0,1,2,3,4 aborted=");
});

it("searches one segment for a timestamp, even if its records are deleted [LOG-60]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), ...ROLL, { kind: "deleteRecords", offset: 1 });
  expect(ask({ kind: "offsetForTime", time: 0 })).toBe("none");
  expect(ask(CLEAN, { kind: "offsetForTime", time: 0 })).toMatch(/^1 at/);
});

it("returns an epoch error to a producer fenced during verification [PID-2]", () => {
  expect(logOf("3.9")(verify(0), marker(false, 1), produce("a", 0))).toBe("INVALID_PRODUCER_EPOCH");
});

it("in 4.4 rejects a fenced producer without verification, even under the old protocol [TV2-23]", () => {
  expect(logOf("3.9")(marker(false, 1), verify(0))).toBe("ok");
  expect(logOf("4.4")(marker(false, 1), verify(0))).toBe("INVALID_PRODUCER_EPOCH");
});

it("keeps the next transaction's verification when the previous one's marker arrives [TV2-20]", () => {
  const steps = [produce("a", 0), verify(1), marker(true, 1), produce("a", 0, { epoch: 1 })];
  expect(logOf("4.4", 2)(...steps)).toBe("2..2");
});
