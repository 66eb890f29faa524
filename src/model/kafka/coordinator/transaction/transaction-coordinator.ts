/**
 * A broker's transaction coordinator: wires up its components and dispatches transaction requests
 * to them.
 */
import type { ResponseBody } from "../../../../protocol/apis.ts";
import { ErrorCode } from "../../../../protocol/errors.ts";
import type {
  DescribedTransaction,
  InitProducerIdRequest,
  InitProducerIdResponse,
  ListTransactionsRequest,
  ListTransactionsResponse,
} from "../../../../protocol/messages/transactions.ts";
import type { RequestFrame } from "../../../protocol/frame.ts";
import { TRANSACTIONS_TOPIC } from "../../../protocol/internal-topics.ts";
import { MarkerSender } from "./marker-sender.ts";
import { ProducerEpochs } from "./producer-epochs.ts";
import { TransactionEnding } from "./transaction-ending.ts";
import { TransactionExpiry } from "./transaction-expiry.ts";
import { TransactionLoader } from "./transaction-loader.ts";
import { TransactionLog } from "./transaction-log.ts";
import { TransactionPartitions } from "./transaction-partitions.ts";
import { STATES, type TransactionState } from "./transaction-state.ts";
import { type TransactionParts, TransactionTable } from "./transaction-table.ts";

/** The requests that the transaction coordinator handles. */
export type CoordinatedApi =
  | "AddPartitionsToTxn"
  | "AddOffsetsToTxn"
  | "EndTxn"
  | "ListTransactions"
  | "DescribeTransactions";

export class TransactionCoordinator {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #markers: MarkerSender;
  readonly #epochs: ProducerEpochs;
  readonly #partitions: TransactionPartitions;
  readonly #ending: TransactionEnding;
  readonly #expiry: TransactionExpiry;
  readonly #loader: TransactionLoader;

  constructor(parts: TransactionParts) {
    this.#parts = parts;
    this.#table = new TransactionTable(parts.config);
    const log = new TransactionLog(parts, this.#table);
    this.#markers = new MarkerSender(parts, this.#table, log);
    this.#ending = new TransactionEnding(parts, this.#table, log, this.#markers);
    this.#epochs = new ProducerEpochs(parts, this.#table, log, this.#ending);
    this.#partitions = new TransactionPartitions(parts, this.#table, log);
    this.#expiry = new TransactionExpiry(parts, this.#table, log, this.#ending);
    this.#loader = new TransactionLoader(parts, this.#table, log, this.#ending);
  }

  // --- notifications from the broker -------------------------------------------------------------

  /** A local replica became leader. */
  elected(topic: string, partition: number, leaderEpoch: number): void {
    if (topic !== TRANSACTIONS_TOPIC) return;
    this.#expiry.start();
    this.#markers.forget(partition);
    this.#loader.load(partition, leaderEpoch);
  }

  /** A local replica became a follower in a new epoch, or was removed. */
  resigned(topic: string, partition: number, leaderEpoch: number): void {
    if (topic !== TRANSACTIONS_TOPIC) return;
    this.#markers.forget(partition);
    this.#loader.unload(partition, leaderEpoch);
  }

  metadataUpdated(): void {
    this.#markers.metadataUpdated();
  }

  shutdown(): void {
    this.#expiry.stop();
    this.#markers.close();
  }

  // --- requests -------------------------------------------------------------------------------------

  /** The id's partition of `__transaction_state`, whose leader is its coordinator [TXN-1]. */
  partitionOf(transactionalId: string): number {
    return this.#table.partitionOf(transactionalId);
  }

  initProducerId(
    request: InitProducerIdRequest,
    respond: (response: InitProducerIdResponse) => void,
  ): void {
    this.#epochs.init(request, respond);
  }

  handle(
    frame: RequestFrame<CoordinatedApi>,
    respond: (response: ResponseBody[CoordinatedApi]) => void,
  ): void {
    const reported = (errorCode: number) => respond({ errorCode });
    switch (frame.api) {
      case "AddPartitionsToTxn":
        this.#partitions.add(frame.body, respond);
        return;
      case "AddOffsetsToTxn":
        this.#partitions.addOffsets(frame.body, reported);
        return;
      case "EndTxn":
        this.#ending.end(frame.body, respond);
        return;
      case "ListTransactions":
        respond(this.#list(frame.body));
        return;
      default:
        respond({ transactionStates: frame.body.transactionalIds.map((id) => this.#describe(id)) });
    }
  }

  /** Lists this broker's transactions and reports unknown state filters. */
  #list(request: ListTransactionsRequest): ListTransactionsResponse {
    const { stateFilters, producerIdFilters, durationFilter } = request;
    const unknownStateFilters = stateFilters.filter(
      (name) => !STATES.includes(name as TransactionState),
    );
    if (this.#table.loading.size > 0) {
      const errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return { errorCode, unknownStateFilters: [], transactionStates: [] };
    }
    const now = this.#parts.context.wallMillis();
    const transactionStates = [];
    for (const { transaction } of this.#table.all) {
      const { state, producerId, startTimestamp } = transaction.current;
      if (stateFilters.length > 0 && !stateFilters.includes(state)) continue;
      if (producerIdFilters.length > 0 && !producerIdFilters.includes(producerId)) continue;
      const isYoung = startTimestamp < 0 || now - startTimestamp < durationFilter;
      if (durationFilter >= 0 && isYoung) continue;
      const transactionalId = transaction.id;
      transactionStates.push({ transactionalId, producerId, transactionState: state });
    }
    return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
  }

  #describe(transactionalId: string): DescribedTransaction {
    const home = this.#table.home(transactionalId);
    const known = typeof home === "number" ? undefined : home.transactions.get(transactionalId);
    const missing = typeof home === "number" ? home : ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
    const { current } = known ?? { current: null };
    return {
      errorCode: known === undefined ? missing : ErrorCode.NONE,
      transactionalId,
      transactionState: current?.state ?? "",
      transactionTimeoutMs: current?.timeoutMs ?? 0,
      transactionStartTimeMs: current?.startTimestamp ?? 0,
      producerId: current?.producerId ?? 0,
      producerEpoch: current?.producerEpoch ?? 0,
      topics: (current?.topics ?? []).map(({ name, partitions }) => ({ topic: name, partitions })),
    };
  }
}
