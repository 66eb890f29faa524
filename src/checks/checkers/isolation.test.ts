/**
 * Tests that `read_uncommitted` exempts only what such readers polled. Each read anomaly is tested
 * once with a read_uncommitted reader and once with a read_committed one.
 */
import { describe, expect, it } from "vitest";
import type { AnomalyName } from "./anomaly.ts";
import { READS_UNCOMMITTED } from "./findings.ts";
import { found } from "./testing/found.ts";
import { story } from "./testing/story.ts";
import { checkHistory } from "./verdict.ts";

/** `READER` is replaced by `[uncommitted]` or by nothing. */
const HISTORIES: Partial<Record<AnomalyName, string>> = {
  G1a: `
    0 fail txn: send x a, send x b
    1 ok poll: poll x a@0 READER`,
  G1b: `
    0 invoke txn: send x a, send y b
    1 ok poll: poll x a@0 READER
    2 ok send: send y c@0
    0 ok txn: send x a@0, send y b@1`,
  G1c: `
    0 invoke txn: send x a, poll READER
    1 ok txn: send y b@0, poll x a@0 READER
    0 ok txn: send x a@0, poll y b@0`,
  "G1c-process": `
    0 ok poll: poll x a@0 READER
    0 ok send: send x a@0`,
  "G1c-realtime": `
    0 ok poll: poll x a@0 READER
    1 ok send: send x a@0`,
  "precommitted-read": `
    0 ok txn: send x a@0, poll x a@0 READER`,
};

const judged = (history: string) =>
  checkHistory(story(history), { subVia: ["assign"], finalPhase: false });

describe.each(Object.entries(HISTORIES))("%s", (name, history) => {
  it("is exempt if only read_uncommitted readers saw it", () => {
    const { valid, anomalies } = judged(history.replaceAll("READER", "[uncommitted]"));
    const reported = anomalies.find((anomaly) => anomaly.name === name);
    expect([valid, reported?.allowed]).toEqual([true, READS_UNCOMMITTED]);
  });

  it("is a violation if a read_committed reader saw it", () => {
    const { valid, anomalies } = judged(history.replaceAll("READER", ""));
    const reported = anomalies.find((anomaly) => anomaly.name === name);
    expect([valid, reported?.allowed]).toEqual([false, null]);
  });
});

it("one reader's isolation level does not exempt another reader", () => {
  const history = `
    0 fail txn: send x a, send x b
    1 ok poll: poll x a@0 b@1 [uncommitted]
    2 ok poll: poll x b@1
  `;
  const [aborted] = judged(history).anomalies;
  expect(aborted).toMatchObject({ name: "G1a", allowed: null, count: 2, outsideCount: 1 });
  expect(aborted?.observed).toContain('"b"');
});

describe("a read_committed reader", () => {
  const log = `
    0 ok txn: send x a@0, send x b@1
    0 fail txn: send x c, send x d
    0 ok txn: send x e@5, send x f@6
    1 ok poll: poll x a@0 b@1 c@2 d@3 e@5 f@6 [uncommitted]
  `;

  it("may pass over aborted records", () => {
    expect(judged(`${log}\n2 ok poll: poll x a@0 b@1 e@5 f@6`).valid).toBe(true);
    const twice = "2 ok poll: poll x a@0 b@1\n2 ok poll: poll x e@5 f@6";
    expect(judged(`${log}\n${twice}`).valid).toBe(true);
  });

  it("may not skip committed records, and only those are reported", () => {
    expect(found("int-poll-skip", `${log}\n2 ok poll: poll x b@1 f@6`)).toMatchObject([
      { delta: 2, skipped: ["e"] },
    ]);
    expect(
      found("poll-skip", `${log}\n2 ok poll: poll x b@1\n2 ok poll: poll x f@6`),
    ).toMatchObject([{ delta: 2, skipped: ["e"] }]);
  });

  it("is the only proof that an indeterminate transaction committed", () => {
    const unknown = (mark: string) => `
      0 info txn: send x a, send y b
      1 ok poll: poll x a@0 ${mark}
    `;
    expect(found("unseen", unknown("[uncommitted]"))).toEqual([]);
    expect(found("unseen", unknown(""))).toMatchObject([{ key: "y", values: ["b"] }]);
  });
});

it("a read_uncommitted reader may not skip any record", () => {
  const history = `
    0 fail txn: send x a, send x b
    1 ok poll: poll x a@0 b@1 [uncommitted]
    0 ok send: send x c@3
    2 ok poll: poll x a@0 c@3 [uncommitted]
  `;
  expect(found("int-poll-skip", history)).toMatchObject([{ delta: 2, skipped: ["b"] }]);
});
