/** Tests edge cases of individual checkers that the golden and minimal histories do not cover. */

import { describe, expect, it } from "vitest";
import { analysis } from "./analysis.ts";
import { INFO, indexHistory, OK } from "./indexed-history.ts";
import { anomalyNames, found } from "./testing/found.ts";
import { story } from "./testing/story.ts";
import { checkHistory } from "./verdict.ts";

describe("lost-write", () => {
  it("includes a value at the last offset that was read", () => {
    const history = `
      0 ok send: send x a@0
      1 ok send: send x b@0
      2 ok poll: poll x b@0
    `;
    expect(found("lost-write", history).map(({ values }) => values[0])).toEqual(["a"]);
  });

  it("ignores a value that also appears beyond the last read", () => {
    const history = `
      0 ok send: send x a@0, send x b@1
      1 ok poll: poll x b@1
      2 fail poll: poll x a@5
    `;
    expect(found("lost-write", history)).toEqual([]);
  });

  it("ignores an indeterminate send that only an aborted op polled", () => {
    const history = `
      0 info send: send x a
      0 ok send: send x b@1
      1 fail poll: poll x a@0
      2 ok poll: poll x b@1
    `;
    expect(anomalyNames(history)).toEqual([]);
  });
});

describe("transactions of unknown outcome", () => {
  const torn = `
    0 info txn: send x a, send y b
    1 ok poll: poll x a@0
  `;

  it("are committed as a whole when one of their records was polled", () => {
    expect(found("unseen", torn).map(({ key, values }) => [key, ...values])).toEqual([["y", "b"]]);
    expect(found("unseen", torn, { atomicOps: false })).toEqual([]);
  });

  it("may be aborted as a whole", () => {
    expect(anomalyNames("0 info txn: send x a, send y b\n1 ok poll: poll")).toEqual([]);
  });
});

describe("G1b", () => {
  const open = (poll: string, end: string) => `
    0 invoke txn: send x a, send y b
    ${poll}
    2 ok send: send y c@0
    0 ${end}
  `;
  const ends = "ok txn: send x a@0, send y b@1";

  it("names the reader, the polled value and the value stored later", () => {
    expect(found("G1b", open("1 ok poll: poll x a@0", ends))).toEqual([
      { key: "y", ops: [2, 5, 4], offsets: [1, 0], values: ["b", "c", "a"] },
    ]);
  });

  it("is found although the poll itself was part of an aborted transaction", () => {
    expect(found("G1b", open("1 fail txn: poll x a@0", ends)).length).toBe(1);
  });

  it("is not inferred from a poll that ends in the middle of a transaction", () => {
    const history = `
      0 ok txn: send x a@0, send x b@1
      1 ok poll: poll x a@0
      2 ok send: send x c@2
    `;
    expect(found("G1b", history)).toEqual([]);
  });

  it("is not inferred if the other op may have started earlier", () => {
    const history = `2 invoke send: send y c\n${open("1 ok poll: poll x a@0", ends)}`;
    expect(found("G1b", history)).toEqual([]);
  });

  it("is not checked if ops are not atomic", () => {
    expect(found("G1b", open("1 ok poll: poll x a@0", ends), { atomicOps: false })).toEqual([]);
  });
});

describe("real-time cycles", () => {
  it("name the op that completed too early", () => {
    const history = story("0 ok poll: poll x a@0\n1 ok send: send x a@0");
    expect(analysis(history).findings.get("G1c-realtime")!.kept[0]!.observed).toBe(
      'op 3 sent "a" to x, which op 1 polled; op 1 completed before op 3 started',
    );
  });

  it("require the writer's start time", () => {
    const [pollBegins, pollEnds, , sent] = story("0 ok poll: poll x a@0\n1 ok send: send x a@0");
    expect(anomalyNames([pollBegins!, pollEnds!, sent!])).toEqual([]);
  });

  it("are not inferred from a send that was still in flight", () => {
    const history = `
      1 info send: send x b
      2 ok send: send x a@0
      3 ok poll: poll x a@0 b@1
    `;
    expect(found("G0-realtime", history, { writeDependencies: true })).toEqual([]);
  });
});

describe("delete-topic", () => {
  const deleted = (ops: string) => `
      0 ok send: send x a@0
      ${ops}
      1 ok poll: poll x b@1
    `;

  it("a deleted partition need not be read in full", () => {
    const history = deleted("2 ok send: send x b@1, send y c@0\n 3 invoke delete-topic: x");
    expect(found("unseen", history).map(({ key }) => key)).toEqual(["y"]);
    expect(found("lost-write", history)).toEqual([]);
    expect(found("lost-write", deleted("2 ok send: send x b@1")).length).toBe(1);
  });

  it("a send acknowledged during the deletion is indeterminate", () => {
    const ops = (then: string) => indexHistory(story(`0 invoke delete-topic: x\n ${then}`)).outcome;
    expect([...ops("1 ok send: send x a@0")].at(-1)).toBe(INFO);
    expect([...ops("1 ok send: send y a@0")].at(-1)).toBe(OK);
  });
});

describe("order", () => {
  it("a send without an offset has no position if its value appears twice", () => {
    const history = `
      0 ok send: send x b@1, send x a
      1 fail poll: poll x a@0
      1 fail poll: poll x a@2
    `;
    expect(found("int-nonmonotonic-send", history)).toEqual([]);
  });

  const again = (between: string, marks = "") => `
    0 ok send: send x a@0
    1 ok poll: poll x a@0
    ${between}
    1 ok poll: poll x a@0 ${marks}
  `;

  it("a failed assign changes nothing", () => {
    expect(found("nonmonotonic-poll", again("1 fail assign: y")).length).toBe(1);
  });

  it("a crash clears the consumer's position", () => {
    expect(found("nonmonotonic-poll", again("1 info crash"))).toEqual([]);
  });

  it("a key that was rebalanced during the op may be anywhere", () => {
    expect(found("nonmonotonic-poll", again("", "[rebalanced=x]"))).toEqual([]);
    expect(found("nonmonotonic-poll", again("", "[rebalanced=y]")).length).toBe(1);
  });
});

describe("cycles", () => {
  it("an indeterminate op takes part once its sends are proven", () => {
    const history = `
      0 info txn: send x a, poll y b@0
      1 ok txn: send y b@0, poll x a@0
    `;
    expect(found("G1c", history).map(({ ops }) => ops)).toEqual([[1, 3]]);
  });

  it("an op polling its own send does not count as a cycle edge", () => {
    const history = `
      0 ok txn: send x a@0, poll x a@0 y b@0
      1 ok txn: send y b@0, poll x a@0
    `;
    expect(found("G1c", history).map(({ ops }) => ops)).toEqual([[1, 3]]);
  });

  it("nothing is concluded from the order around an offset with two values", () => {
    const history = `
      0 ok send: send x a@0, send y a@1
      1 ok send: send x b@1, send y b@0
      2 fail poll: poll x z@0 y z@0
      3 info send: send x z, send y z
    `;
    expect(found("G0", history, { writeDependencies: true })).toEqual([]);
  });
});

it("garbage-read counts a value once, however often it is polled", () => {
  const history = story("0 ok poll: poll x a@0\n1 ok poll: poll x a@0\n2 fail poll: poll x a@0");
  expect(analysis(history).findings.get("garbage-read")!.count).toBe(1);
});

it("a weak acknowledgment does not exempt two strong ones at the same offset", () => {
  const history = story(`
    0 ok send: send x a@0 [acks=1]
    1 ok send: send x b@0 [acks=-1]
    2 ok send: send x c@0 [acks=-1]
  `);
  const { anomalies } = checkHistory(history, { subVia: ["assign"], finalPhase: false });
  expect(anomalies.map(({ name, allowed }) => [name, allowed])).toEqual([
    ["inconsistent-offsets", null],
    ["unseen", "the history has no final reads"],
  ]);
});
