/**
 * Transaction administration: lists and describes transactions, describes a partition's producers,
 * and aborts hanging transactions [TXN-40].
 */

import { TRANSACTION_COORDINATOR } from "../../../protocol/constants.ts";
import { ErrorCode, errorName, isRetriable } from "../../../protocol/errors.ts";
import type { Flow } from "../../../sim/index.ts";
import {
  type ActiveProducer,
  KafkaClientError,
  type TopicPartition,
  type TransactionAdmin,
  type TransactionDescription,
  type TransactionListing,
} from "../api.ts";
import { type AdminTransport, only } from "./admin-transport.ts";

export class KafkaTransactionAdmin implements TransactionAdmin {
  readonly #transport: AdminTransport;

  constructor(transport: AdminTransport) {
    this.#transport = transport;
  }

  *list(): Flow<readonly TransactionListing[]> {
    const listed: TransactionListing[] = [];
    const body = { stateFilters: [], producerIdFilters: [], durationFilter: -1 };
    for (const brokerId of yield* this.#transport.brokers()) {
      const { transactionStates } = yield* this.#transport.perform(
        brokerId,
        "ListTransactions",
        body,
        (response) => response,
      );
      for (const { transactionalId, producerId, transactionState: state } of transactionStates) {
        listed.push({ transactionalId, producerId, state });
      }
    }
    return listed;
  }

  *describe(transactionalId: string): Flow<TransactionDescription> {
    const transport = this.#transport;
    const deadline = transport.deadline();
    const key = { key: transactionalId, keyType: TRANSACTION_COORDINATOR };
    for (let attempt = 0; ; attempt++) {
      const found = yield* transport.call("any", "FindCoordinator", key, deadline, false);
      let errorCode = found?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
      if (found !== null && errorCode === ErrorCode.NONE) {
        const body = { transactionalIds: [transactionalId] };
        const to = found.nodeId;
        const response = yield* transport.call(to, "DescribeTransactions", body, deadline, false);
        const described = response?.transactionStates[0];
        errorCode = described?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
        if (described !== undefined && errorCode === ErrorCode.NONE) {
          return {
            transactionalId,
            coordinator: to,
            state: described.transactionState,
            producerId: described.producerId,
            producerEpoch: described.producerEpoch,
            timeoutMs: described.transactionTimeoutMs,
            startedAt: described.transactionStartTimeMs,
            partitions: described.topics.flatMap(({ topic, partitions }) =>
              partitions.map((partition) => ({ topic, partition })),
            ),
          };
        }
      }
      if (!isRetriable(errorCode)) throw rejection(transactionalId, errorCode);
      yield* transport.pause(attempt, deadline, false);
    }
  }

  *producers({ topic, partition }: TopicPartition): Flow<readonly ActiveProducer[]> {
    const leader = yield* this.#leader({ topic, partition });
    const { topics } = yield* this.#transport.perform(
      leader,
      "DescribeProducers",
      { topics: [{ name: topic, partitionIndexes: [partition] }] },
      (response) => only(response.topics[0]?.partitions),
    );
    return topics[0]?.partitions[0]?.activeProducers ?? [];
  }

  /** Writes the abort marker directly, without involving the coordinator. */
  *abort({ topic, partition }: TopicPartition, producer: ActiveProducer): Flow<void> {
    const leader = yield* this.#leader({ topic, partition });
    const { producerId, producerEpoch, coordinatorEpoch } = producer;
    const marker = {
      producerId,
      producerEpoch,
      transactionResult: false,
      // The coordinator epoch is unknown if this producer never had a marker here.
      coordinatorEpoch: Math.max(coordinatorEpoch, 0),
      transactionVersion: 0,
      topics: [{ name: topic, partitionIndexes: [partition] }],
    };
    yield* this.#transport.perform(
      leader,
      "WriteTxnMarkers",
      { markers: [marker] },
      ({ markers }) => only(markers[0]?.topics[0]?.partitions),
    );
  }

  *#leader({ topic, partition }: TopicPartition): Flow<number> {
    const { topics } = yield* this.#transport.perform(
      "any",
      "Metadata",
      { topics: [{ name: topic }], allowAutoTopicCreation: false },
      (response) => only(response.topics),
    );
    const of = topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
    if (of !== undefined && of.leaderId >= 0) return of.leaderId;
    const { LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
    const code = of === undefined ? UNKNOWN_TOPIC_OR_PARTITION : LEADER_NOT_AVAILABLE;
    throw rejection(`${topic}-${partition}`, code);
  }
}

function rejection(what: string, errorCode: number): KafkaClientError {
  const code = errorName(errorCode);
  return new KafkaClientError(code, `${what}: ${code}`, true);
}
