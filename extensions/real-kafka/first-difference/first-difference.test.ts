import { expect, test } from "vitest";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { MessageDecoder } from "../../real-kafka/network/message-decoder.ts";
import { DifferenceGroups } from "./difference-groups.ts";
import { firstDifference } from "./first-difference.ts";

const event = (at: number, name: string, value = {}) => ({ at, name, node: "b1", value });
const isr = (at: number, ...members: number[]) => event(at, "Isr", { isr: members });

test.each([
  [
    "content outranks a delay in the same instant",
    [event(1, "A"), isr(1, 1, 2)],
    [isr(1, 1), event(5, "A")],
    { kind: "content", fields: [{ path: "isr", unpatched: [1, 2], patched: [1] }] },
  ],
  [
    "content outranks an earlier delay that kept the order",
    [event(1, "A"), isr(7, 1, 2)],
    [event(2, "A"), isr(8, 1)],
    { kind: "content", name: "Isr", shiftedAt: 1 },
  ],
  [
    "content is noise once the order has changed",
    [event(1, "A"), event(2, "B"), isr(7, 1, 2)],
    [event(2, "B"), event(3, "A"), isr(7, 1)],
    { kind: "timing", name: "A", patched: { at: 3 } },
  ],
  [
    "a timestamp that moves with its event is timing",
    [event(1, "A", { timestamp: 1 })],
    [event(2, "A", { timestamp: 2 })],
    { kind: "timing" },
  ],
  [
    "a timestamp that changes by itself is content",
    [event(1, "A", { timestamp: 1 })],
    [event(1, "A", { timestamp: -1 })],
    { kind: "content" },
  ],
  [
    "an added event is not paired with a later one",
    [isr(9, 1, 2)],
    [isr(1, 1), isr(9, 1, 2)],
    { kind: "added", at: 1, unpatched: null },
  ],
  ["a run that ends early misses an event", [isr(1, 1)], [], { kind: "missing", patched: null }],
])("%s", (_name, unpatched, patched, expected) => {
  expect(firstDifference(unpatched, patched)).toMatchObject(expected);
  expect(firstDifference(patched, structuredClone(patched))).toBeNull();
});

test("a response between brokers is decoded, or else compared as bytes", () => {
  const { Fetch } = WIRE_APIS;
  const traceOf = (bytes: Uint8Array) => {
    const decoder = new MessageDecoder();
    const header = { version: 12, correlationId: 1, clientId: "" };
    decoder.add(2, 1, { type: "Fetch.request", bytes: writeRequest(Fetch, header, {}) });
    const value = { type: "Fetch.response", bytes };
    return [{ ...event(1, value.type, value), decode: decoder.add(1, 2, value) }];
  };
  const response = (highWatermark: number) =>
    traceOf(writeResponse(Fetch, 12, 1, { responses: [{ partitions: [{ highWatermark }] }] }));
  expect(firstDifference(response(4), response(5))?.fields).toEqual([
    { path: "responses[0].partitions[0].highWatermark", unpatched: 4, patched: 5 },
  ]);
  expect(
    firstDifference(traceOf(Uint8Array.of(0, 1)), traceOf(Uint8Array.of(0, 2)))?.fields,
  ).toEqual([{ path: "bytes[1]", unpatched: "0x01", patched: "0x02" }]);
});

test("a campaign lists content before timing, each with its lowest seed", () => {
  const groups = new DifferenceGroups();
  for (const [i, patched] of [isr(2, 1), isr(3, 1), isr(4, 1), isr(1, 2), isr(1, 3)].entries()) {
    groups.add({
      scenario: "s",
      seed: `${12 - i}`,
      firstDifference: firstDifference([isr(1, 1)], [patched]),
    });
  }
  expect(groups.ranked()).toMatchObject([
    { trials: 2, seed: "8", difference: { kind: "content" } },
    { trials: 3, seed: "10", difference: { kind: "timing" } },
  ]);
});
