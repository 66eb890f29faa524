/** Corners of the log that are easily lost. */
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
/** One record in a new segment, and all is replicated. */
const ROLL: LogStep[] = [
  { kind: "wait", ms: 11_000 },
  produce("z", -1, { producer: -1, epoch: -1, transactional: false }),
  { kind: "highWatermark", offset: 100 },
];
const CLEAN: LogStep = { kind: "cleanUp" };

it("compacts what a producer commits after an abort that was cleaned before [LOG-53]", () => {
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

it("keeps what a producer commits after an abort that was deleted [LOG-53]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), marker(false), ...ROLL, { kind: "deleteRecords", offset: 2 }, CLEAN);
  ask(produce("a", 1), marker(true), ...ROLL, CLEAN);
  expect(ask({ kind: "read", offset: 3 })).toBe("records=3,4,5 aborted=");
});

it("does not know of aborts below the log start when it compacts [LOG-53]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), marker(false), produce("a", 1), marker(true), ...ROLL);
  ask({ kind: "deleteRecords", offset: 2 }, CLEAN);
  expect(ask({ kind: "read", offset: 0 })).toBe("records=0,1,2,3,4 aborted=");
});

it("searches one segment for a time, even if its records are deleted [LOG-60]", () => {
  const ask = logOf("3.9");
  ask(produce("x", 0), ...ROLL, { kind: "deleteRecords", offset: 1 });
  expect(ask({ kind: "offsetForTime", time: 0 })).toBe("none");
  expect(ask(CLEAN, { kind: "offsetForTime", time: 0 })).toMatch(/^1 at/);
});

it("tells a producer that was fenced during its verification of its epoch [PID-2]", () => {
  expect(logOf("3.9")(verify(0), marker(false, 1), produce("a", 0))).toBe("INVALID_PRODUCER_EPOCH");
});

it("refuses a fenced producer unasked in 4.4, also by the old rules [TV2-23]", () => {
  expect(logOf("3.9")(marker(false, 1), verify(0))).toBe("ok");
  expect(logOf("4.4")(marker(false, 1), verify(0))).toBe("INVALID_PRODUCER_EPOCH");
});

it("keeps the verification of the next transaction when the marker of the last one comes [TV2-20]", () => {
  const steps = [produce("a", 0), verify(1), marker(true, 1), produce("a", 0, { epoch: 1 })];
  expect(logOf("4.4", 2)(...steps)).toBe("2..2");
});
