/** Bridges for transaction requests from producers and admin clients. */
import { ErrorCode } from "../../protocol/errors.ts";
import { transactionVersionOf } from "../../protocol/transaction-version.ts";
import { abortableSince, direct, fencedSince } from "./bridge.ts";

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

export const TxnOffsetCommit = direct("TxnOffsetCommit", ({ topics, ...request }, version) => [
  {
    ...request,
    transactionVersion: transactionVersionOf("TxnOffsetCommit", version),
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ committedMetadata, ...partition }) => ({
        ...partition,
        committedMetadata: committedMetadata ?? "",
      })),
    })),
  },
  (response) => ({
    topics: response.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, errorCode }) => ({
        partitionIndex,
        errorCode: abortableSince(4, version, errorCode),
      })),
    })),
  }),
]);
