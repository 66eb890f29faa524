/** Responses of real brokers are translated for the built-in clients. */
import { expect, test } from "vitest";
import { modelResponse, wireRequest } from "./client-protocol.ts";

test("offsets in a response are put in the order of the request", () => {
  const ask = (partitionIndex: number) => ({
    partitionIndex,
    currentLeaderEpoch: 0,
    timestamp: -1,
  });
  const answer = (partitionIndex: number, offset: number) => {
    return { partitionIndex, offset, errorCode: 0, timestamp: 5, leaderEpoch: 0 };
  };
  const request = {
    replicaId: -1,
    isolationLevel: 0,
    topics: [
      { name: "a", partitions: [ask(2), ask(0)] },
      { name: "b", partitions: [ask(1)] },
    ],
  };
  const topics = [
    { name: "b", partitions: [answer(1, 30)] },
    { name: "a", partitions: [answer(0, 10), answer(2, 20)] },
  ];
  const response = modelResponse("ListOffsets", { throttleTimeMs: 0, topics }, request as never);
  const offsets = response.topics.map(({ partitions }) => partitions.map(({ offset }) => offset));
  expect(offsets).toEqual([[20, 10], [30]]);
  expect(response.topics[0]?.partitions[0]?.timestamp).toBe(5);
});

test("aborted transactions are sorted by first offset", () => {
  const abortedTransactions = [
    { producerId: 1, firstOffset: 9 },
    { producerId: 2, firstOffset: 4 },
  ];
  const unknown = { divergingEpoch: {}, currentLeader: {}, records: null };
  const partitions = [{ partitionIndex: 0, abortedTransactions, ...unknown }];
  const body = { throttleTimeMs: 0, responses: [{ topic: "a", partitions }] };
  const [answer] = modelResponse("Fetch", body, {} as never).responses[0]?.partitions ?? [];
  expect(answer?.abortedTransactions?.map(({ firstOffset }) => firstOffset)).toEqual([4, 9]);
});

test("a producer signals transaction version 2 through the version of its request", () => {
  const versions = (transactionVersion: number) =>
    (["Produce", "EndTxn", "TxnOffsetCommit", "InitProducerId"] as const).map(
      (api) => wireRequest(api, { transactionVersion, topicData: [] } as never)?.version,
    );
  expect(versions(1)).toEqual([11, 3, 3, 4]);
  expect(versions(2)).toEqual([12, 5, 5, 4]);
});
