/** Bridges for transaction requests from producers and admin clients. */

import { compilePattern } from "../../model/kafka/coordinator/consumer/patterns.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { transactionVersionOf } from "../../protocol/transaction-version.ts";
import { abortableSince, bridge, direct, fencedSince } from "./bridge.ts";
import { commitsOf } from "./commits.ts";

export const InitProducerId = direct("InitProducerId", (request, version) => [
  request,
  (response) => ({ ...response, errorCode: fencedSince(4, version, response.errorCode) }),
]);

export const AddOffsetsToTxn = direct("AddOffsetsToTxn", (request, version) => [
  request,
  (response) => ({ ...response, errorCode: fencedSince(2, version, response.errorCode) }),
]);

export const EndTxn = direct("EndTxn", (request, version) => [
  { ...request, transactionVersion: transactionVersionOf("EndTxn", version) },
  (response) => ({ ...response, errorCode: fencedSince(2, version, response.errorCode) }),
]);

export const AddPartitionsToTxn = direct("AddPartitionsToTxn", (request, version) => {
  // Up to version 3 the single transaction has its own fields.
  const own = {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    transactionVersion: 0,
    topics: request.v3AndBelowTopics,
  };
  return [
    { transactions: version < 4 ? [own] : request.transactions },
    ({ resultsByTransaction }) =>
      version < 4
        ? {
            resultsByTopicV3AndBelow: (resultsByTransaction[0]?.topicResults ?? []).map(
              ({ name, resultsByPartition }) => ({
                name,
                resultsByPartition: resultsByPartition.map((one) => ({
                  ...one,
                  partitionErrorCode: fencedSince(2, version, one.partitionErrorCode),
                })),
              }),
            ),
          }
        : { errorCode: ErrorCode.NONE, resultsByTransaction },
  ];
});

export const TxnOffsetCommit = direct(
  "TxnOffsetCommit",
  ({ topics, ...request }, version, cluster) => {
    const commits = commitsOf(cluster.topics.resolve(topics, version >= 6));
    const transactionVersion = transactionVersionOf("TxnOffsetCommit", version);
    return [
      { ...request, transactionVersion, topics: commits.topics },
      (response) => ({
        topics: commits.results(response.topics, (errorCode) =>
          abortableSince(4, version, errorCode),
        ),
      }),
    ];
  },
);

export const ListTransactions = bridge(
  "ListTransactions",
  ({ transactionalIdPattern, ...request }) => {
    const pattern = compilePattern(transactionalIdPattern || ".*");
    return {
      requests: pattern === null ? [] : [request],
      answer: ([response]) =>
        response === undefined
          ? { errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION }
          : {
              ...response,
              transactionStates: response.transactionStates.filter(({ transactionalId }) =>
                pattern?.test(transactionalId),
              ),
            },
    };
  },
);
