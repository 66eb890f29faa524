/**
 * The clients of the small partition, and what they have been promised.
 *
 * After a first record, two more are written in one of two ways. Either two producers write one each and do
 * not retry, which lets logs have different records at one offset. Or one producer has both in flight.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import { byOffset, type PartitionSnapshot } from "../../../trial/steps/checks/snapshot.ts";
import { nameOfRecord } from "../../../trial/steps/pictures.ts";
import type { Claim } from "./claim.ts";
import { type Batch, NONE, type ProduceResponse, type Report } from "./messages.ts";
import { type Pipeline, PipelineRules } from "./pipeline.ts";
import { SenderRules } from "./sender.ts";
import {
  applyTimeoutInput,
  newTimeouts,
  type TimeoutInput,
  type Timeouts,
} from "./timeout-rules.ts";

/** The records of a path, including the first. */
export const RECORDS = 3;

export interface Clients {
  written: number;
  /** By offset, the record that was acknowledged or that a consumer could read, or NONE. */
  promised: readonly number[];
  /** The number of offsets that a consumer could read. */
  read: number;
  /** One bit for each offset that was acknowledged to a producer. */
  acknowledged: number;
  /** True once two records have been promised at one offset. */
  isContradicted: boolean;
  /** True if the records after the setup have the same producer and key, so that their order counts. */
  areOrdered: boolean;
  /** Null unless those two records are on their way. */
  pipeline: Pipeline | null;
  losesResponse: boolean;
  /** In the search with timeouts, this producer writes all records. Otherwise it is null. */
  timeouts: Timeouts | null;
  /** One bit for each record that counted as acknowledged with `acks=0`, and never reached a broker. */
  dropped: number;
  /** Every acknowledgment and read, including those that conflict. It is null unless a property reads it. */
  told: Pick<PartitionSnapshot, "acknowledged" | "read"> | null;
}

export type ClientInput =
  | { readonly kind: "write" | "next-batch" }
  | { readonly kind: "write-two" | "broker-crashed"; readonly broker: number }
  /** A producer moves on only to a broker that `isLeader` in the controller's current epoch. */
  | { readonly kind: "retry"; readonly broker: number; readonly isLeader: boolean }
  | { readonly kind: "lose-response" }
  | { readonly kind: "timeouts"; readonly input: TimeoutInput }
  | { readonly kind: "report"; readonly report: Report };

export interface Requested {
  /** The batch that reaches the broker. */
  readonly batch: Batch | null;
  /** The broker whose connection has just been closed, or NONE. */
  readonly left: number;
}

const NOTHING: Requested = { batch: null, left: NONE };

export function newClients({ hasTimeouts }: Claim, keepsTold: boolean = false): Clients {
  return {
    written: 0,
    promised: [],
    read: 0,
    acknowledged: 0,
    isContradicted: false,
    areOrdered: hasTimeouts,
    pipeline: null,
    losesResponse: false,
    timeouts: hasTimeouts ? newTimeouts() : null,
    dropped: 0,
    told: keepsTold ? { acknowledged: [], read: [] } : null,
  };
}

export function copyClients(clients: Clients): Clients {
  const { pipeline, timeouts } = clients;
  return {
    ...clients,
    pipeline: pipeline && { ...pipeline },
    timeouts: timeouts && { ...timeouts },
  };
}

/** The first offset at which a log lacks the promised record, or NONE. */
export function missingOffset(promised: readonly number[], records: readonly number[]): number {
  return promised.findIndex((record, offset) => record !== NONE && records[offset] !== record);
}

export class ClientRules {
  readonly #isIdempotent: boolean;
  readonly #getsResponses: boolean;
  readonly #hasOneRetry: boolean;
  readonly #pipeline: PipelineRules;
  readonly #sender: SenderRules;

  constructor({ producer }: Claim) {
    this.#hasOneRetry = producer.retries === 1;
    this.#isIdempotent = producer["enable.idempotence"];
    this.#getsResponses = producer.acks !== "0";
    this.#pipeline = new PipelineRules(producer);
    this.#sender = new SenderRules(producer);
  }

  /** Returns null if the input cannot happen. */
  react(clients: Clients, input: ClientInput): Requested | null {
    const requested = this.#apply(clients, input);
    if (clients.pipeline?.isConnected === false) clients.losesResponse = false;
    if (clients.pipeline?.pending.length === 0) {
      clients.pipeline = null;
      clients.losesResponse = false;
    }
    return requested;
  }

  #apply(clients: Clients, input: ClientInput): Requested | null {
    const { pipeline } = clients;
    // With acks=0, the records come only from the two separate producers.
    const mayPipeline = clients.written === 1 && this.#getsResponses;
    switch (input.kind) {
      case "write": {
        if (clients.written === RECORDS || clients.losesResponse) return null;
        const record = clients.written++;
        const isLast = clients.written === RECORDS;
        return {
          batch: isLast ? this.#batch(record, 2, 0) : this.#batch(record, 1, record),
          left: NONE,
        };
      }
      case "write-two": {
        if (!mayPipeline) return null;
        const batches = [1, 2].map((record) => this.#batch(record, 1, record));
        clients.written = RECORDS;
        clients.areOrdered = true;
        clients.pipeline = this.#pipeline.start(input.broker, batches);
        return this.#arrive(clients.pipeline, NONE);
      }
      case "next-batch":
        if (pipeline === null) return null;
        // A response after a lost one is lost too, and that counts as another fault.
        if (pipeline.unanswered.length > 0 && !clients.losesResponse) return null;
        return this.#arrive(pipeline, NONE);
      case "retry":
        return pipeline && this.#retry(clients, pipeline, input.broker, input.isLeader);
      case "lose-response":
        if (clients.losesResponse || !(mayPipeline || pipeline?.inFlight.length)) return null;
        clients.losesResponse = true;
        return NOTHING;
      case "broker-crashed":
        if (pipeline?.broker === input.broker) this.#pipeline.disconnect(pipeline);
        return NOTHING;
      case "timeouts":
        return clients.timeouts && this.#applyTimeoutInput(clients, clients.timeouts, input.input);
      case "report":
        for (const response of input.report.responses) this.#receive(clients, response);
        for (const [offset, record] of input.report.visible.entries())
          promise(clients, offset, record, "read");
        clients.read = Math.max(clients.read, input.report.visible.length);
        return NOTHING;
    }
  }

  #applyTimeoutInput(clients: Clients, own: Timeouts, input: TimeoutInput): Requested | null {
    if (input.kind === "send" && !this.#maySend(clients, own)) return null;
    const before = [...own.requests, ...own.late];
    const result = applyTimeoutInput(this.#sender, own, input, clients.written);
    if (result === false) return null;
    if (input.kind === "send") clients.written++;
    if (result !== true) return { batch: result, left: NONE };
    const gone = before.filter((request) => ![...own.requests, ...own.late].includes(request));
    if (!this.#getsResponses) for (const { batch } of gone) clients.dropped |= 1 << batch.record;
    return { batch: null, left: gone.find(({ hasArrived }) => hasArrived)?.broker ?? NONE };
  }

  /**
   * When the second batch has expired, the rejection of the third makes the producer renumber. With a single
   * retry, the third has none left by then, so it takes a fourth batch behind it to show the effect.
   */
  #maySend({ written, acknowledged }: Clients, { pending }: Timeouts): boolean {
    if (written !== RECORDS) return written < RECORDS;
    return this.#isIdempotent && this.#hasOneRetry && acknowledged !== 0 && pending.length === 2;
  }

  #retry(
    clients: Clients,
    pipeline: Pipeline,
    broker: number,
    isLeader: boolean,
  ): Requested | null {
    const hasFailed = !pipeline.isConnected || pipeline.unanswered.length > 0;
    if (broker === pipeline.broker ? !hasFailed : !isLeader) return null;
    const left = pipeline.isWaiting ? pipeline.broker : NONE;
    clients.losesResponse = false;
    this.#pipeline.connect(pipeline, broker);
    return this.#arrive(pipeline, left);
  }

  #arrive(pipeline: Pipeline, left: number): Requested | null {
    const batch = this.#pipeline.arrive(pipeline);
    return batch && { batch, left };
  }

  #receive(clients: Clients, response: ProduceResponse): void {
    const { pipeline } = clients;
    if (pipeline !== null && clients.losesResponse) {
      clients.losesResponse = false;
      this.#pipeline.loseResponse(pipeline, response);
      return;
    }
    if (pipeline !== null) this.#pipeline.receive(pipeline, response);
    if (clients.timeouts !== null) this.#sender.receive(clients.timeouts, response);
    if (response.errorCode !== ErrorCode.NONE) return;
    promise(clients, response.offset, response.record, "acknowledged");
    clients.acknowledged |= 1 << response.offset;
  }

  #batch(record: number, producerId: number, sequence: number): Batch {
    return this.#isIdempotent
      ? { record, producerId, producerEpoch: 0, sequence }
      : { record, producerId: NONE, producerEpoch: NONE, sequence: NONE };
  }
}

function promise(
  clients: Clients,
  offset: number,
  record: number,
  how: "acknowledged" | "read",
): void {
  const { told } = clients;
  clients.told = told && {
    ...told,
    [how]: byOffset([...told[how], { record: nameOfRecord(record), offset }]),
  };
  const promised = [...clients.promised];
  while (promised.length <= offset) promised.push(NONE);
  if (promised[offset] === NONE) promised[offset] = record;
  if (promised[offset] !== record) clients.isContradicted = true;
  clients.promised = promised;
}
