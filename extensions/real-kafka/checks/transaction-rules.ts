/** Derives the steps of one real transaction coordinator from its memory and the built-in clients' requests. */

import { TASK_MARGIN } from "../../../src/checks/invariants/duties/deadlines.ts";
import type {
  TransactionRequestStep,
  TransactionTimeoutChecked,
} from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import type { CoordinatorState, Transaction } from "../decode/probe-reports.ts";

export interface TransactionSources {
  /** `transaction.abort.timed.out.transaction.cleanup.interval.ms` */
  readonly checkIntervalMs: number;
  /**
   * Returns the log end offset of a partition of `__transaction_state`. Returns null unless the broker
   * leads it in this epoch, may append to it, and has no write in flight.
   */
  idleEndOf(home: number, epoch: number): number | null;
  /** True if the checks have seen this id's current state. They do not while the broker is unregistered. */
  isObserved(transactionalId: string): boolean;
  observe(step: TransactionRequestStep | TransactionTimeoutChecked): void;
}

/** An open transaction. `idle` is the start of the period in which its coordinator has written nothing. */
interface Open extends Pick<CoordinatorState, "home" | "coordinatorEpoch"> {
  readonly transaction: Transaction;
  idle: { readonly end: number; readonly since: Micros; readonly wallMillis: number } | null;
}

type EndRequest = Extract<RequestFrame, { api: "EndTxn" }>;

export class TransactionRules {
  readonly #broker: number;
  readonly #sources: TransactionSources;
  readonly #open = new Map<string, Open>();
  /** The EndTxn requests that have no response yet. */
  readonly #ending = new Set<EndRequest>();

  constructor(broker: number, sources: TransactionSources) {
    this.#broker = broker;
    this.#sources = sources;
  }

  /** Call this before the checks see the changes. A request may have waited through earlier ones. */
  reported({ home, coordinatorEpoch, transactions }: CoordinatorState): void {
    for (const { body } of this.#ending) this.#step({ ...body, step: "end requested" });
    for (const transaction of transactions) {
      const id = transaction.transactionalId;
      if (transaction.state !== "Ongoing") this.#open.delete(id);
      else this.#open.set(id, { home, coordinatorEpoch, transaction, idle: null });
    }
  }

  requested(request: RequestFrame): void {
    if (request.api !== "EndTxn") return;
    this.#ending.add(request);
    this.#step({ ...request.body, step: "end requested" });
  }

  responded(request: RequestFrame, response: ResponseBody[ApiName]): void {
    if (request.api === "EndTxn") {
      this.#ending.delete(request);
      const { errorCode } = response as ResponseBody["EndTxn"];
      if (errorCode === ErrorCode.NONE) this.#step({ ...request.body, step: "ended" });
    } else if (request.api === "InitProducerId") {
      const { transactionalId } = request.body;
      const { errorCode, producerId, producerEpoch } = response as ResponseBody["InitProducerId"];
      if (transactionalId === null || errorCode !== ErrorCode.NONE) return;
      const isNewProducer = request.body.producerId < 0;
      this.#step({
        transactionalId,
        producerId,
        producerEpoch,
        step: "initialized",
        isNewProducer,
      });
    } else if (request.api === "AddPartitionsToTxn") {
      const [own] = request.body.transactions;
      const [result] = (response as ResponseBody["AddPartitionsToTxn"]).resultsByTransaction;
      const results =
        result?.topicResults.flatMap(({ resultsByPartition }) => resultsByPartition) ?? [];
      const isAdded = results.every(
        ({ partitionErrorCode }) => partitionErrorCode === ErrorCode.NONE,
      );
      if (own !== undefined && results.length > 0 && isAdded) this.#step({ ...own, step: "added" });
    }
  }

  /** If a coordinator has written nothing for a whole period, its check has kept every open transaction. */
  review(workingTime: Micros, wallMillis: number): void {
    const period = this.#sources.checkIntervalMs * MILLISECOND + TASK_MARGIN;
    for (const open of this.#open.values()) {
      const end = this.#sources.idleEndOf(open.home, open.coordinatorEpoch);
      const { idle } = open;
      if (end === idle?.end && workingTime - idle.since <= period) continue;
      open.idle = end === null ? null : { end, since: workingTime, wallMillis };
      if (end !== idle?.end) continue;
      const { transactionalId, startTimestamp, timeoutMs } = open.transaction;
      const ageMs = idle.wallMillis - (startTimestamp ?? idle.wallMillis);
      const check = { broker: this.#broker, transactionalId, ageMs, timeoutMs, isAborted: false };
      this.#sources.observe({ kind: "TransactionTimeoutChecked", ...check });
    }
  }

  #step(step: StepFields<TransactionRequestStep>): void {
    if (step.step !== "end requested" && !this.#sources.isObserved(step.transactionalId)) return;
    this.#sources.observe({ ...step, kind: "TransactionRequestStep", broker: this.#broker });
  }
}

type StepFields<Step> = Step extends unknown ? Omit<Step, "kind" | "broker"> : never;
