import { expect, it } from "vitest";
import { newBatch, type RecordBatch, stampBatch } from "../../../protocol/records.ts";
import { ReplicaLog } from "../shadow/replica-log.ts";
import { CommittedLog } from "./committed-log.ts";

function batch(offset: number, ...values: string[]): RecordBatch {
  const records = values.map((value) => ({ timestamp: 0, key: null, value, headers: [] }));
  return stampBatch(newBatch({ records }), offset, 0);
}

it("follows a leader whose log ends at an offset where the committed log no longer has a batch", () => {
  const committed = new CommittedLog();
  const log = new ReplicaLog();
  log.append(batch(0, "a"));
  log.append(batch(1, "b", "c"));
  committed.extend(log, 3, 3);
  // Truncation drops the whole batch but leaves the log end at the requested offset [REP-87].
  committed.log.truncate(2);
  log.truncate(1);
  const who = { at: 1, broker: 1, leaderEpoch: 1, deletedBelow: 0, logStartOffset: 0 };
  expect(committed.follow(log, who)).toEqual([]);
  expect(committed.end).toBe(1);
});

it("reports the reuse of a deleted batch's offsets if the leader's log ends within that batch", () => {
  const committed = new CommittedLog();
  const former = new ReplicaLog();
  former.append(batch(0, "a"));
  former.append(batch(1, "b", "c"));
  committed.extend(former, 3, 1);
  const leader = new ReplicaLog();
  leader.reset(2, 7);
  const who = { at: 1, broker: 1, leaderEpoch: 1, deletedBelow: 3, logStartOffset: 2 };
  expect(committed.follow(leader, who)).toMatchObject([{ deleted: true, from: 1, to: 3 }]);
});

it.each([
  ["leaves out the deleted records of its first batch", { deletedBelow: 1, start: 1, from: 1 }],
  ["includes deleted records whose offsets are reused", { deletedBelow: 2, start: 1, from: 1 }],
  ["includes the whole batch if the leader's log is new", { deletedBelow: 2, start: 0, from: 0 }],
  ["includes skipped records that were not deleted", { deletedBelow: 0, start: 2, from: 0 }],
])("the reported range of a loss %s", (_, { deletedBelow, start, from }) => {
  const committed = new CommittedLog();
  const log = new ReplicaLog();
  log.append(batch(0, "a", "b", "c"));
  committed.extend(log, 3, 3);
  committed.highWatermark = 3;
  committed.acknowledge(0, 2);
  log.truncate(start);
  const who = { at: 1, broker: 1, leaderEpoch: 1, deletedBelow, logStartOffset: start };
  expect(committed.follow(log, who)).toMatchObject([
    {
      deleted: false,
      from: 0,
      to: 3,
      retainedFrom: from,
      committedFrom: from,
      acknowledgedFrom: from,
    },
  ]);
});
