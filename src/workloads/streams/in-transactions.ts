/**
 * Exactly-once delivery. Results and input offsets are committed in one transaction [TXN-63]. The
 * history records each transaction as one op with its polls and sends.
 */

import {
  type Consumer,
  KafkaClientError,
  type OffsetAndMetadata,
  type RecordMetadata,
} from "../../model/clients/api.ts";
import { ClientErrorCode } from "../../model/clients/errors.ts";
import type { MicroOp, NextOffset, PolledRecord } from "../../observe/history/history.ts";
import type { OpDetails } from "../../observe/history/table.ts";
import type { Completion, Flow, Micros } from "../../sim/index.ts";
import { type HistoryRecorder, partitionName } from "../history-recorder.ts";
import { nextOffsets } from "../offset-commits.ts";
import type { Delivery, DeliveryParts, Result } from "./delivery.ts";
import type { Input } from "./tasks.ts";

/**
 * A member's open transaction. It is tracked outside the process, so that it can be completed after
 * a crash.
 */
export class OpenRound {
  readonly #recorder: HistoryRecorder;
  readonly #positionProcess: number;
  #round: Round | null = null;

  /** The member's positions have their own process number, because they overlap its transactions. */
  constructor(recorder: HistoryRecorder, positionProcess: number) {
    this.#recorder = recorder;
    this.#positionProcess = positionProcess;
  }

  get open(): boolean {
    return this.#round !== null;
  }

  begin(process: number, at: Micros): void {
    this.#round = { process, polled: [], sent: [], moved: [] };
    this.#recorder.record(process, "invoke", "txn", at, [{ f: "poll", records: [] }]);
  }

  /**
   * A partition that is not in `known` is logged as rebalanced, because its position may have
   * jumped.
   */
  read(records: readonly Input[], known: Set<string>, at: Micros): void {
    const moved: string[] = [];
    const next = new Map<string, number>();
    for (const { topic, partition, offset, value } of records) {
      const key = partitionName(topic, partition);
      if (!known.has(key)) moved.push(key);
      known.add(key);
      next.set(key, offset + 1);
      this.#round?.polled.push({ key, offset, value: value ?? "" });
    }
    if (moved.length > 0) this.#round?.moved.push(moved);
    const offsets = [...next].map(([key, offset]) => ({ key, offset }));
    this.#recorder.instant(this.#positionProcess, "ok", "position", at, { offsets });
  }

  sent({ topic, partition, value }: Result, completion: Completion<RecordMetadata>): void {
    this.#round?.sent.push({ key: partitionName(topic, partition), value, completion });
  }

  end(
    type: "ok" | "fail" | "info",
    at: Micros,
    error?: string,
    offsets?: readonly NextOffset[],
  ): void {
    if (this.#round === null) return;
    const { process, polled, sent, moved } = this.#round;
    this.#round = null;
    const value: MicroOp[] = [{ f: "poll", records: polled }];
    for (const { key, value: text, completion } of sent) {
      const offset = completion.value?.offset ?? -1;
      value.push({ f: "send", key, value: text, offset: offset < 0 ? null : offset });
    }
    const details: OpDetails = {
      ...(moved.length === 0 ? {} : { rebalanceLog: moved }),
      ...(error === undefined ? {} : { error }),
      ...(offsets === undefined ? {} : { offsets }),
    };
    this.#recorder.record(process, type, "txn", at, value, details);
  }
}

interface Round {
  readonly process: number;
  readonly polled: PolledRecord[];
  readonly sent: { key: string; value: string; completion: Completion<RecordMetadata> }[];
  readonly moved: string[][];
}

export class InTransactions implements Delivery {
  readonly #parts: DeliveryParts;
  readonly #round: OpenRound;
  /** The group generation of the last read, or null for new clients. */
  #generation: number | null = null;
  /** The partitions read in that generation. */
  readonly #known = new Set<string>();

  constructor(parts: DeliveryParts, round: OpenRound) {
    this.#parts = parts;
    this.#round = round;
  }

  get #now(): Micros {
    return this.#parts.context.kernel.now;
  }

  begin(): Flow<void> {
    return this.#parts.producer.initTransactions();
  }

  assigned(): void {}

  read(records: readonly Input[], generation: number): void {
    if (!this.#round.open) {
      this.#parts.producer.beginTransaction();
      this.#round.begin(this.#parts.process, this.#now);
    }
    if (generation !== this.#generation) this.#known.clear();
    this.#generation = generation;
    this.#round.read(records, this.#known, this.#now);
  }

  send(result: Result): void {
    this.#round.sent(result, this.#parts.producer.send(result));
  }

  *commit(
    offsets: readonly OffsetAndMetadata[],
    consumer: Consumer<string | null, string | null>,
  ): Flow<void> {
    const { producer } = this.#parts;
    let committing = false;
    try {
      // Flush first, so that pending offsets imply to the next owner that their changelog records
      // are written.
      yield* producer.flush();
      yield* producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata);
      committing = true;
      yield* producer.commitTransaction();
      this.#round.end("ok", this.#now, undefined, nextOffsets(offsets));
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.#round.end(committing ? "info" : "fail", this.#now, error.code);
      throw error;
    }
  }

  close(): void {
    // No commit was requested, so the transaction definitely fails.
    this.#round.end("fail", this.#now, ClientErrorCode.TRANSACTION_ABORTED);
    this.#parts.producer.close();
  }
}
