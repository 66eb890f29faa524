import { expect, test } from "vitest";
import { Observers, SECOND } from "../../../src/sim/index.ts";
import { TimedOutJoins } from "./timed-out-joins.ts";

const PLACE = { broker: 1, topic: "__consumer_offsets", partition: 0 };
const JOIN = {
  api: "JoinGroup",
  clientId: "c1",
  body: { groupId: "billing", memberId: "c1-id", groupInstanceId: null },
};

/** A member joins at time 0, and a record with this key is replicated after `seconds`. */
function joined(seconds, key = "\x00\x05billing c1-id") {
  const observers = new Observers();
  const lacks = [];
  const joins = new TimedOutJoins({ observers, now: 0 }, 5 * SECOND, (step) => {
    lacks.push(step.lacksSession);
  });
  joins.requested(1, JOIN);
  const batch = { baseOffset: 3, records: [{ key, value: "c1-id" }] };
  observers.emit({ kind: "LogAppended", ...PLACE, asLeader: true, batch }, 1, 0);
  observers.emit({ kind: "HighWatermarkMoved", ...PLACE, to: 4 }, 1, seconds * SECOND);
  return { observers, joins, lacks };
}

test("a member lacks a session only if it was added to a consumer group after the timeout", () => {
  expect(joined(6).lacks).toEqual([true]);
  expect(joined(4).lacks).toEqual([]);
  expect(joined(6, "\x00\x02billing").lacks).toEqual([]);
});

test("it gets a session when it joins again, or when its group is loaded", () => {
  const again = joined(6);
  again.joins.responded(1, JOIN, { errorCode: 0, memberId: "c1-id" });
  expect(again.lacks).toEqual([true, false]);
  const loaded = joined(6);
  loaded.observers.emit({ kind: "BecameLeader", ...PLACE, broker: 2 }, 2, 7 * SECOND);
  expect(loaded.lacks).toEqual([true, false]);
});
