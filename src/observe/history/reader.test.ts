/** Tests transactions that are recorded as one line per step. */
import { describe, expect, it } from "vitest";
import { checkHistory } from "../../checks/checkers/index.ts";
import type { MicroOp } from "./history.ts";
import { readHistory } from "./reader.ts";

interface Line {
  readonly process?: number;
  readonly type?: string;
  readonly f: string;
  readonly transaction?: string | number;
  readonly value?: readonly MicroOp[];
  readonly isolation?: string;
}

/** Builds numbered lines, which default to an `ok` from process 0. */
function lines(...all: readonly Line[]): string {
  return all
    .map((line, index) => JSON.stringify({ index, process: 0, type: "ok", time: index, ...line }))
    .join("\n");
}

const send = (key: string, value: string, offset: number | null = null): MicroOp => ({
  f: "send",
  key,
  value,
  offset,
});
const poll = (key: string, value: string, offset: number): MicroOp => ({
  f: "poll",
  records: [{ key, value, offset }],
});

const sent = { f: "send", transaction: "t-1", value: [send("x", "a", 0)] };
const sentToo = { f: "send", transaction: "t-1", value: [send("y", "b", 0)] };

/** Returns the type and micro-op count of each resulting op. */
function ops(...all: readonly Line[]) {
  return readHistory(lines(...all)).map(({ type, value }) => [type, value.length]);
}

describe("one transaction in several lines", () => {
  it("becomes one op that spans from its first step to its last", () => {
    const begun = { ...sent, type: "invoke", value: [send("x", "a")] };
    const history = readHistory(
      lines(
        { f: "begin", type: "invoke", transaction: "t-1" },
        begun,
        sent,
        { process: 1, f: "poll", value: [] },
        sentToo,
        { f: "commit", type: "invoke", transaction: "t-1" },
        { f: "commit", transaction: "t-1" },
      ),
    );
    expect(history.map(({ index, f, type }) => `${index} ${type} ${f}`)).toEqual([
      "0 invoke txn",
      "3 ok poll",
      "6 ok txn",
    ]);
    expect(history[2]?.value).toEqual([send("x", "a", 0), send("y", "b", 0)]);
  });

  it("takes its outcome from its commit or abort", () => {
    const end = (f: string, type = "ok") => ({ f, type, transaction: "t-1" });
    expect(ops(sent, sentToo, end("commit"))).toEqual([["ok", 2]]);
    expect(ops(sent, sentToo, end("abort"))).toEqual([["fail", 2]]);
    expect(ops(sent, end("commit", "fail"))).toEqual([["fail", 1]]);
    expect(ops(sent, end("commit", "info"))).toEqual([["info", 1]]);
    expect(ops(sent, end("abort", "info"))).toEqual([["fail", 1]]);
    expect(ops(sent, end("commit", "info"), end("abort", "info"))).toEqual([["info", 1]]);
  });

  it("is indeterminate without an end, unless the history records no ends at all", () => {
    const other = { process: 1, f: "commit", transaction: "t-2" };
    expect(ops(sent, sentToo)).toEqual([["ok", 2]]);
    expect(ops(sent, sentToo, other)[0]).toEqual(["info", 2]);
    expect(ops(sent, { ...sentToo, type: "fail" })).toEqual([["fail", 2]]);
  });

  it("belongs to one process", () => {
    expect(() => ops(sent, { ...sentToo, process: 4 })).toThrow(
      "line 2, field process: expected 0, the process of transaction t-1, found 4",
    );
  });

  it("can also be recorded as a complete op", () => {
    expect(ops({ f: "txn", transaction: 7, value: [send("x", "a", 0)] })).toEqual([["ok", 1]]);
  });

  it("lists the valid functions when one is misspelled", () => {
    expect(() => ops({ f: "comit", transaction: "t-1" })).toThrow(/field f: .*commit, abort/);
  });
});

describe("transaction checks on merged steps", () => {
  const found = (...all: readonly Line[]) =>
    checkHistory(readHistory(lines(...all)), { subVia: ["assign"], finalPhase: false })
      .anomalies.filter(({ allowed }) => allowed === null)
      .map(({ name }) => name);
  const commit = { f: "commit", transaction: "t-1" };
  const reads = { process: 1, f: "poll", value: [poll("x", "a", 0)] };

  it("G1a: a record that was sent successfully and aborted later", () => {
    expect(found(sent, { ...commit, f: "abort" }, reads)).toEqual(["G1a"]);
    expect(found(sent, commit, reads)).toEqual([]);
  });

  it("G1b: a record that was polled between two sends", () => {
    const late = { ...sentToo, value: [send("y", "b", 1)] };
    const between = { process: 2, f: "send", value: [send("y", "c", 0)] };
    const begins = { ...between, type: "invoke", value: [send("y", "c")] };
    const begun = { ...sent, type: "invoke", value: [send("x", "a")] };
    expect(found(begun, sent, reads, begins, between, late, commit)).toEqual(["G1b"]);
    expect(found(begun, sent, begins, between, late, commit, reads)).toEqual([]);
  });

  it("G1c: two transactions that polled each other's records", () => {
    const other = { process: 1, transaction: "t-2" };
    const first = [
      { ...sent, type: "invoke", value: [send("x", "a")] },
      sent,
      { ...other, f: "send", type: "invoke", value: [send("y", "b")] },
      { ...other, f: "send", value: [send("y", "b", 0)] },
      { ...other, f: "poll", value: [poll("x", "a", 0)] },
    ];
    const pollsBack = { f: "poll", transaction: "t-1", value: [poll("y", "b", 0)] };
    const otherEnds = { ...other, f: "commit" };
    expect(found(...first, pollsBack, commit, otherEnds)).toEqual(["G1c"]);
    expect(found(...first, commit, otherEnds)).toEqual([]);
    const uncommitted = { isolation: "read_uncommitted" };
    expect(found(...first, { ...pollsBack, ...uncommitted }, commit, otherEnds)).toEqual([]);
  });
});
