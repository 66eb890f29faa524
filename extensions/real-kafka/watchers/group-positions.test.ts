import { expect, test } from "vitest";
import { positionStepsOf } from "./group-positions.ts";

const topics = (...partitions) => [{ name: "orders", partitions }];

test("reports the accepted offsets of a commit, and those that a fetch returns", () => {
  const sent = topics(
    { partitionIndex: 0, committedOffset: 7 },
    { partitionIndex: 1, committedOffset: 9 },
  );
  const results = topics({ partitionIndex: 0, errorCode: 0 }, { partitionIndex: 1, errorCode: 3 });
  const commit = { api: "OffsetCommit", clientId: "c1", body: { groupId: "g", topics: sent } };
  expect(positionStepsOf(commit, { topics: results })).toMatchObject([
    { isCommit: true, client: "c1", group: "g", partition: 0, offset: 7 },
  ]);
  const fetch = { api: "OffsetFetch", clientId: "c2", body: { groupId: "g" } };
  const returned = topics({ partitionIndex: 0, committedOffset: 7, errorCode: 0 });
  expect(positionStepsOf(fetch, { topics: returned })).toMatchObject([
    { isCommit: false, client: "c2", partition: 0, offset: 7 },
  ]);
});
