/**
 * The coordinator's way to `__consumer_offsets`: which partition a group lives in, appends through the
 * replica manager like everybody's, and the reading of a whole partition.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProduceResponse } from "../../../protocol/messages/data.ts";
import {
  type Bytes,
  newBatch,
  type Record,
  type RecordBatch,
  recordAt,
} from "../../../protocol/records.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import { javaHash, OFFSETS_TOPIC } from "../../protocol/internal-topics.ts";
import type { BrokerConfig } from "../config.ts";
import type { Appender } from "../log/appender.ts";
import type { Log } from "../log/log.ts";
import type { ReplicaManager } from "../replica/replica-manager.ts";
import { reportStep } from "../replica/replica-steps.ts";
import type { GroupDecisions } from "./decisions.ts";

const ALL = -1;
const LEADER = 1;
const READ_BYTES = 5_242_880;

export interface StoredAt {
  readonly record: Record;
  readonly offset: number;
  /** Tells transactions and their markers. */
  readonly batch: RecordBatch;
}

/** Whose transaction a commit belongs to. */
export interface TransactionalAppend {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly appender: Appender;
}

/** What becomes of an append. */
export interface Appending {
  /** It is in the log; not called when it was refused. */
  readonly written?: (baseOffset: number) => void;
  /** It is replicated, or there is an error; `baseOffset` is -1 when it is not in the log. */
  readonly appended: (errorCode: number, baseOffset: number) => void;
}

export class OffsetsTopic {
  readonly #context: ProcessContext;
  readonly #config: BrokerConfig;
  readonly #replicas: ReplicaManager;
  readonly #decisions: GroupDecisions;

  constructor(
    context: ProcessContext,
    config: BrokerConfig,
    replicas: ReplicaManager,
    decisions: GroupDecisions,
  ) {
    this.#context = context;
    this.#config = config;
    this.#replicas = replicas;
    this.#decisions = decisions;
  }

  partitionOf(group: string): number {
    return javaHash(group) % this.#config["offsets.topic.num.partitions"];
  }

  /** Waits for all in-sync replicas [GRP-4]. */
  append(
    partition: number,
    entries: readonly { readonly key: Bytes; readonly value: Bytes }[],
    appending: Appending,
  ): void {
    this.#write(partition, entries, this.#decisions.acksOfCommit(), appending);
  }

  /** Up to here all is replicated. */
  replicatedEnd(partition: number): number {
    return this.#logOf(partition)?.highWatermark ?? 0;
  }

  writtenEnd(partition: number): number {
    return this.#logOf(partition)?.logEndOffset ?? 0;
  }

  /** Calls back when all that is written by now is replicated, or with an error [CRT-2]. */
  whenReplicated(partition: number, done: (errorCode: number) => void): void {
    const timeoutMs = this.#config["offsets.commit.timeout.ms"];
    this.#replicas.whenReplicated(OFFSETS_TOPIC, partition, timeoutMs, done);
  }

  #logOf(partition: number): Log | undefined {
    return this.#replicas.partition(OFFSETS_TOPIC, partition)?.log;
  }

  /** The same for a transaction: as good as not there before its marker [TXN-62]. */
  appendInTransaction(
    partition: number,
    entries: readonly { readonly key: Bytes; readonly value: Bytes }[],
    { producerId, producerEpoch, appender }: TransactionalAppend,
    appending: Appending,
  ): void {
    const timestamp = this.#context.wallMillis();
    const records = newBatch({
      records: entries.map(({ key, value }) => ({ timestamp, key, value, headers: [] })),
      producerId,
      producerEpoch,
      baseSequence: 0,
      isTransactional: true,
    });
    const topicData = [{ name: OFFSETS_TOPIC, partitionData: [{ index: partition, records }] }];
    const timeoutMs = this.#config["offsets.commit.timeout.ms"];
    const request = {
      transactionalId: null,
      timeoutMs,
      transactionVersion: 0,
      topicData,
    };
    this.#followed(partition, ALL, appending, (acks, answered) =>
      this.#replicas.produceAs(appender, { ...request, acks }, answered),
    );
  }

  /** Tombstones: unwaited, errors are only logged, also below the minimum of replicas [GRP-4]. */
  remove(partition: number, keys: readonly Bytes[]): void {
    if (keys.length === 0) return;
    const entries = keys.map((key) => ({ key, value: null }));
    this.#write(partition, entries, 0, { appended: () => {} });
  }

  #write(
    partition: number,
    entries: readonly { readonly key: Bytes; readonly value: Bytes | null }[],
    acks: number,
    appending: Appending,
  ): void {
    const timestamp = this.#context.wallMillis();
    const records = newBatch({
      records: entries.map(({ key, value }) => ({ timestamp, key, value, headers: [] })),
    });
    const request = {
      transactionalId: null,
      timeoutMs: this.#config["offsets.commit.timeout.ms"],
      transactionVersion: 0,
      topicData: [{ name: OFFSETS_TOPIC, partitionData: [{ index: partition, records }] }],
    };
    const refused = () => appending.appended(ErrorCode.UNKNOWN_SERVER_ERROR, -1);
    this.#followed(partition, acks, appending, (asked, answered) =>
      this.#replicas.produce({ ...request, acks: asked }, answered, refused),
    );
  }

  /** An append is done at once, and answered then or later. */
  #followed(
    partition: number,
    acks: number,
    { written, appended }: Appending,
    produce: (acks: number, answered: (response: ProduceResponse | null) => void) => void,
  ): void {
    const log = this.#logOf(partition);
    const baseOffset = log?.logEndOffset ?? -1;
    let isWritten = false;
    const look = () => {
      if (isWritten || log === undefined || log.logEndOffset <= baseOffset) return;
      isWritten = true;
      written?.(baseOffset);
    };
    const finish = (errorCode: number, offset: number) => {
      if (errorCode === ErrorCode.NONE && acks !== 0 && log !== undefined)
        reportStep(log, { kind: "CoordinatorWriteCompleted", offset });
      appended(errorCode, offset);
    };
    const waitsItself = acks === ALL && this.#decisions.writesBelowMinIsr();
    produce(waitsItself ? LEADER : acks, (response) => {
      look();
      const errorCode = response?.responses[0]?.partitionResponses[0]?.errorCode;
      if (waitsItself && errorCode === ErrorCode.NONE) {
        this.whenReplicated(partition, (code) => finish(code, baseOffset));
      } else finish(errorCode ?? ErrorCode.NONE, isWritten ? baseOffset : -1);
    });
    look();
  }

  /**
   * Everything from the log start to the log end, also what is not replicated yet [GRP-60]. What lies
   * behind a damaged batch is not read (known weakness) [GRP-63].
   */
  *read(partition: number): Generator<StoredAt> {
    const log = this.#replicas.partition(OFFSETS_TOPIC, partition)?.log;
    if (log === undefined) return;
    const end = this.#decisions.endToLoad(log);
    for (let at = log.logStartOffset; at < end; ) {
      const batches = log.read(at, end, READ_BYTES, true);
      if (batches === null || batches.length === 0) return;
      for (const batch of batches) {
        at = batch.baseOffset + batch.lastOffsetDelta + 1;
        for (let i = 0; i < batch.records.length; i++) {
          const record = recordAt(batch, i);
          if (record !== null) yield { record, offset: batch.baseOffset + i, batch };
        }
      }
    }
    reportStep(log, { kind: "CoordinatorLogRead", endOffset: end });
  }

  reportLoaded(partition: number, offsets: ReadonlyMap<Bytes, number>): void {
    const log = this.#logOf(partition);
    if (log !== undefined) reportStep(log, { kind: "OffsetsLoaded", offsets });
  }
}
