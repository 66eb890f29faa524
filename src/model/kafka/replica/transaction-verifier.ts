/**
 * Verifies with transaction coordinators that a partition belongs to a transaction (KIP-890, part
 * 1), or adds it (part 2) [TXN-53]. Each coordinator gets one batched request at a time.
 */

import type { ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { AddedPartitions, AddedResults } from "../../../protocol/messages/transactions.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import { javaHash, TRANSACTIONS_TOPIC } from "../../protocol/internal-topics.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerChannel, MetadataView } from "../contracts.ts";

export type ErrorOf = (topic: string, partition: number) => number;

interface Question {
  readonly requested: AddedPartitions;
  readonly onResponse: (errorOf: ErrorOf) => void;
}

interface Coordinator {
  readonly channel: BrokerChannel;
  /** Not sent yet, by transactional id. */
  readonly waiting: Map<string, Question>;
  inFlight: boolean;
}

export interface VerifierParts {
  readonly context: ProcessContext;
  readonly config: BrokerConfig;
  readonly metadata: MetadataView;
  readonly channelTo: (brokerId: number) => BrokerChannel;
}

export class TransactionVerifier {
  readonly #parts: VerifierParts;
  readonly #coordinators = new Map<number, Coordinator>();

  constructor(parts: VerifierParts) {
    this.#parts = parts;
  }

  /**
   * Verifies or adds the partitions [TV2-20]. `onResponse` is called exactly once, possibly
   * synchronously.
   */
  ask(requested: AddedPartitions, onResponse: (errorOf: ErrorOf) => void): void {
    const { metadata, config } = this.#parts;
    const { transactionalId, producerEpoch } = requested;
    const partition = javaHash(transactionalId) % config["transaction.state.log.num.partitions"];
    const leader = metadata.leaderOf(TRANSACTIONS_TOPIC, partition);
    if (leader === null || !metadata.isAlive(leader.leaderId)) {
      onResponse(() => ErrorCode.COORDINATOR_NOT_AVAILABLE);
      return;
    }
    const coordinator = this.#coordinator(leader.leaderId);
    const question = { requested, onResponse };
    const earlier = coordinator.waiting.get(transactionalId);
    if (earlier !== undefined && earlier.requested.producerEpoch > producerEpoch) {
      onResponse(() => ErrorCode.INVALID_PRODUCER_EPOCH);
      return;
    }
    coordinator.waiting.set(transactionalId, question);
    if (earlier !== undefined) {
      // Two requests of one producer make each other retry (known weakness).
      const same = earlier.requested.producerEpoch === producerEpoch;
      const errorCode = same ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.INVALID_PRODUCER_EPOCH;
      earlier.onResponse(() => errorCode);
    }
    this.#send(coordinator);
  }

  #coordinator(broker: number): Coordinator {
    let coordinator = this.#coordinators.get(broker);
    if (coordinator === undefined) {
      const channel = this.#parts.channelTo(broker);
      coordinator = { channel, waiting: new Map(), inFlight: false };
      this.#coordinators.set(broker, coordinator);
    }
    return coordinator;
  }

  #send(coordinator: Coordinator): void {
    if (coordinator.inFlight || coordinator.waiting.size === 0) return;
    const questions = [...coordinator.waiting.values()];
    coordinator.waiting.clear();
    coordinator.inFlight = true;
    const body = { transactions: questions.map(({ requested }) => requested) };
    const timeoutMs = this.#parts.config["request.timeout.ms"];
    coordinator.channel.send("AddPartitionsToTxn", body, timeoutMs, (response) => {
      coordinator.inFlight = false;
      for (const { requested, onResponse } of questions) onResponse(errorsIn(response, requested));
      this.#send(coordinator);
    });
  }

  close(): void {
    for (const { channel } of this.#coordinators.values()) channel.close();
  }
}

function errorsIn(
  response: ResponseBody["AddPartitionsToTxn"] | null,
  { transactionalId }: AddedPartitions,
): ErrorOf {
  if (response === null) return () => ErrorCode.NETWORK_EXCEPTION;
  const results = response.resultsByTransaction.find(
    (one) => one.transactionalId === transactionalId,
  );
  return (topic, partition) => errorIn(results, topic, partition);
}

function errorIn(results: AddedResults | undefined, topic: string, partition: number): number {
  const of = results?.topicResults.find(({ name }) => name === topic);
  const found = of?.resultsByPartition.find(({ partitionIndex }) => partitionIndex === partition);
  return found?.partitionErrorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}
