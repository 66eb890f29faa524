/**
 * The histories from Jepsen's unit tests in which polls or sends skip or move backward. See
 * golden.test.ts.
 */

import { describe, expect, it } from "vitest";
import { anomalyNames, found } from "./testing/found.ts";

describe("poll-skip", () => {
  /**
   * Process 0 polls offsets 1 and 2, then 4, then 7. Offsets 3 and 6 are known to exist, while 5
   * may be a gap.
   */
  const skips = (early: string, late: string) => `
    0 ok poll: poll x a@1 b@2
    1 ok poll: poll x c@3
    ${early}
    0 ok poll: poll x d@4
    ${late}
    2 ok send: send x f@6
    0 ok poll: poll x g@7
    3 info send: send x a, send x b, send x c, send x d, send x g
  `;
  const expected = (ops: readonly number[]) => [
    {
      key: "x",
      ops: [ops[0], ops[1]],
      offsets: [2, 4],
      values: ["b", "d"],
      delta: 2,
      skipped: ["c"],
    },
    {
      key: "x",
      ops: [ops[1], ops[2]],
      offsets: [4, 7],
      values: ["d", "g"],
      delta: 2,
      skipped: ["f"],
    },
  ];

  it("is a jump over known records", () => {
    expect(found("poll-skip", skips("", ""))).toEqual(expected([1, 5, 9]));
  });

  it("is allowed if the key was unassigned in between", () => {
    const history = skips("0 ok subscribe: y", "0 info assign: y");
    expect(found("poll-skip", history)).toEqual([]);
  });

  it("is not allowed if the key stayed assigned", () => {
    const history = skips("0 ok subscribe: x y", "0 ok assign: x y");
    expect(found("poll-skip", history)).toEqual(expected([1, 7, 13]));
  });

  it("is not reported for a consumer that rewinds after each uncommitted transaction", () => {
    const history = `
      0 ok send: send x 0@0, send x 1@1, send x 2@2
      1 ok txn: poll x 0@0
      1 fail txn: poll x 1@1 2@2
      1 info txn: poll x 1@1 2@2
      1 ok txn: poll x 1@1 2@2
    `;
    expect(anomalyNames(history)).toEqual([]);
  });

  const notRewound = (type: string) => `
    0 ok send: send x 0@0, send x 1@1, send x 2@2, send x 3@3, send x 4@4, send x 5@5
    1 ok txn: poll x 0@0
    1 fail txn: poll x 1@1 2@2
    1 ${type} txn: poll x 3@3 4@4
  `;
  const firstSkip = {
    key: "x",
    ops: [3, 7],
    offsets: [0, 3],
    values: ["0", "3"],
    delta: 3,
    skipped: ["1", "2"],
  };

  it("is reported for a consumer that does not rewind after an abort", () => {
    const history = `${notRewound("fail")}1 ok txn: poll x 5@5`;
    const second = {
      key: "x",
      ops: [3, 9],
      offsets: [0, 5],
      values: ["0", "5"],
      delta: 5,
      skipped: ["1", "2", "3", "4"],
    };
    expect(found("poll-skip", history)).toEqual([firstSkip, second]);
  });

  it("counts in an op of unknown outcome too", () => {
    expect(found("poll-skip", notRewound("info"))).toEqual([firstSkip]);
  });
});

describe("nonmonotonic-poll", () => {
  const back = (between: string) => `
    0 ok send: send x a, send x b, send x c, send x d
    0 ok poll: poll x a@1 b@2 c@3
    ${between}
    0 ok poll: poll x b@2 c@3 d@4
  `;
  const expected = (second: number) => [
    { key: "x", ops: [3, second], offsets: [3, 2], values: ["c", "b"], delta: -1 },
  ];

  it("is an op that starts at or before the previous op's last offset", () => {
    expect(found("nonmonotonic-poll", back(""))).toEqual(expected(5));
  });

  it.each(["subscribe", "assign"])("is allowed after %s without the key", (f) => {
    expect(found("nonmonotonic-poll", back(`0 ok ${f}: y`))).toEqual([]);
  });

  it.each(["subscribe", "assign"])("is not allowed after %s with the key", (f) => {
    expect(found("nonmonotonic-poll", back(`0 ok ${f}: x y`))).toEqual(expected(7));
  });
});

describe("nonmonotonic-send", () => {
  const back = (between: string) => `
    0 ok send: send x c@3, send x d@4
    ${between}
    0 ok send: send x a@1, send x b@2
  `;
  const expected = (second: number) => [
    { key: "x", ops: [1, second], offsets: [4, 1], values: ["d", "a"], delta: -3 },
  ];

  it("is an op whose values are stored before those of an earlier op", () => {
    expect(found("nonmonotonic-send", back(""))).toEqual(expected(3));
  });

  it.each(["0 ok subscribe: x y", "0 ok assign: x y"])("is not allowed after %s", (line) => {
    expect(found("nonmonotonic-send", back(line))).toEqual(expected(5));
  });

  // Jepsen expects no finding here. We differ, because assignments do not affect producers.
  it.each(["0 ok subscribe: y", "0 info assign: y"])("is not allowed after %s", (line) => {
    expect(found("nonmonotonic-send", back(line))).toEqual(expected(5));
  });
});

describe("order within one op", () => {
  it("int-poll-skip: one poll, or two of the same op, leave out a known record", () => {
    const history = `
      1 info send: send x a, send x b, send x d
      0 ok poll: poll x a@1 d@4
      0 ok poll: poll x a@1, poll x d@4
      0 ok poll: poll x b@2
    `;
    const skip = { key: "x", offsets: [1, 4], values: ["a", "d"], delta: 2, skipped: ["b"] };
    expect(found("int-poll-skip", history)).toEqual([
      { ...skip, ops: [3] },
      { ...skip, ops: [5] },
    ]);
  });

  it("int-send-skip: another record between two sends, one of them located by a poll", () => {
    const history = `
      0 ok send: send x a@1, send x c
      1 info send: send x b
      2 ok poll: poll x b@2 c@3
    `;
    expect(found("int-send-skip", history)).toEqual([
      { key: "x", ops: [1], offsets: [1, 3], values: ["a", "c"], delta: 2, skipped: ["b"] },
    ]);
  });

  it("int-nonmonotonic-poll: moving backward, or the same record twice", () => {
    const history = `
      0 info send: send x a, send x b, send x c
      0 ok poll: poll x c@3 a@1
      0 ok poll: poll x b@2 c@3, poll x c@3
    `;
    expect(found("int-nonmonotonic-poll", history)).toEqual([
      { key: "x", ops: [3], offsets: [3, 1], values: ["c", "a"], delta: -2 },
      { key: "x", ops: [5], offsets: [3, 3], values: ["c", "c"], delta: 0 },
    ]);
  });

  it("int-nonmonotonic-send: known from the send's own offsets, or from a poll", () => {
    const history = `
      0 ok send: send x c@3, send x a@1
      0 info send: send y d, send y b
      1 info send: send y c
      0 ok poll: poll y b@2 c@3 d@4
    `;
    expect(found("int-nonmonotonic-send", history)).toEqual([
      { key: "x", ops: [1], offsets: [3, 1], values: ["c", "a"], delta: -1 },
      { key: "y", ops: [3], offsets: [4, 2], values: ["d", "b"], delta: -2 },
    ]);
  });
});
