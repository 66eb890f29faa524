/**
 * Handles produce requests: admission, append and response [REP-30..36].
 *
 * Requests carry no leader epoch, so a leader that does not know it is deposed accepts them
 * [REP-11]. A request with several partitions is not atomic [LOG-12]. If `flush.messages` requires
 * a flush, everything after the append waits for the disk [C-11].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  ProducePartitionResponse,
  ProduceRequest,
  ProduceTopicResponse,
} from "../../../protocol/messages/data.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { beginDiskWait, DiskError } from "../../../sim/index.ts";
import { isInternal } from "../../protocol/internal-topics.ts";
import { CLIENT } from "../log/appender.ts";
import type { ProduceAnswered } from "../observations.ts";
import type { ReplicaDecisions } from "./decisions.ts";
import {
  DelayedProduce,
  type ProduceCompletion,
  type ProduceRespond,
  type ProduceStatus,
  settleStatuses,
} from "./delayed-produce.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { Partition } from "./partition.ts";
import type { PartitionTable } from "./partition-table.ts";
import { reportStep } from "./replica-steps.ts";
import {
  type Appenders,
  producerError,
  type TransactionalProduce,
} from "./transactional-produce.ts";
import type { WaiterQueue } from "./waiters.ts";

export class ProduceHandler implements ProduceCompletion {
  readonly #options: ReplicaManagerOptions;
  readonly #table: PartitionTable;
  readonly #queue: WaiterQueue;
  readonly #transactions: TransactionalProduce;
  /** A pool of unused operations, with their timers. */
  readonly #idle: DelayedProduce[] = [];

  constructor(
    options: ReplicaManagerOptions,
    table: PartitionTable,
    queue: WaiterQueue,
    transactions: TransactionalProduce,
  ) {
    this.#options = options;
    this.#table = table;
    this.#queue = queue;
    this.#transactions = transactions;
  }

  get decisions(): ReplicaDecisions {
    return this.#options.decisions;
  }

  missing(topic: string, index: number): number {
    return this.#table.missing(topic, index);
  }

  /** `appenders` is set for coordinator writes and for verified transactions [TXN-50]. */
  produce(
    request: ProduceRequest,
    respond: ProduceRespond,
    disconnect: () => void,
    appenders: Appenders | null = null,
  ): void {
    const { topicData, transactionalId } = request;
    if (transactionalId !== null && appenders === null) {
      this.#lookInto(request, respond, disconnect);
      return;
    }
    let count = 0;
    for (let t = 0; t < topicData.length; t++) {
      count += (topicData[t] as (typeof topicData)[number]).partitionData.length;
    }
    const statuses = new Array<ProduceStatus>(count);
    let next = 0;
    let unflushed: ProduceStatus[] | null = null;
    for (let t = 0; t < topicData.length; t++) {
      const { name, partitionData } = topicData[t] as (typeof topicData)[number];
      for (let p = 0; p < partitionData.length; p++) {
        const { index, records } = partitionData[p] as (typeof partitionData)[number];
        const status = this.#append(name, index, records, request, appenders);
        statuses[next++] = status;
        if (status.partition?.log.flusher.delaysWrites === true) {
          unflushed ??= [];
          unflushed.push(status);
        }
      }
    }
    if (unflushed === null) this.#appended(request, statuses, respond, disconnect);
    else this.#flushFirst(unflushed, request, statuses, respond, disconnect);
  }

  #lookInto(request: ProduceRequest, respond: ProduceRespond, disconnect: () => void): void {
    this.#transactions.admit(request, (appenders) =>
      this.produce(request, respond, disconnect, appenders),
    );
  }

  /**
   * A separate method, because a function that contains a closure allocates even when it does not
   * create it.
   */
  #flushFirst(
    unflushed: readonly ProduceStatus[],
    request: ProduceRequest,
    statuses: ProduceStatus[],
    respond: ProduceRespond,
    disconnect: () => void,
  ): void {
    let waiting = unflushed.length;
    const timesDeposed = statuses.map(({ partition }) => partition?.timesDeposed);
    for (const status of unflushed) {
      this.#flush(status, request.acks, () => {
        waiting--;
        if (waiting > 0) return;
        const held = statuses.filter(
          (one, i) =>
            one.partition?.timesDeposed !== timesDeposed[i] &&
            unflushed.some((other) => other !== one),
        );
        const reportAndRespond: ProduceRespond = (response) => {
          for (const one of held) reportIfAcknowledged(request, statuses.indexOf(one), one);
          respond(response);
        };
        this.#appended(request, statuses, reportAndRespond, disconnect);
      });
    }
  }

  /**
   * Flushes the log of one write, and then calls `done`.
   *
   * Kafka holds the read lock of `leaderIsrUpdateLock` during this flush. The broker therefore
   * becomes a follower only afterward, which fails a write that waits for the high watermark. The
   * model changes roles at once, so the broker may have truncated the write and lead again by the
   * end of the flush. The write must fail then too, because its offsets may hold other records.
   */
  #flush(status: ProduceStatus, acks: number, done: () => void): void {
    const partition = status.partition as Partition;
    const { log, timesDeposed } = partition;
    const { context } = this.#options;
    const endWait = log.flusher.isRolling ? beginDiskWait(context, "roll", partition) : null;
    log.flusher.finishAppend(() => {
      endWait?.();
      const isReelected = partition.isLeader && partition.timesDeposed !== timesDeposed;
      if (isReelected && status.waiting && this.decisions.awaitsCommit(acks)) {
        status.errorCode = this.decisions.errorOfDeposed();
        status.waiting = false;
      }
      done();
    });
  }

  #append(
    topic: string,
    index: number,
    batch: RecordBatch,
    { acks, transactionVersion }: ProduceRequest,
    appenders: Appenders | null,
  ): ProduceStatus {
    if (acks !== -1 && acks !== 0 && acks !== 1) return failed(ErrorCode.INVALID_REQUIRED_ACKS);
    const appender = appenders === null ? CLIENT : appenders(topic, index);
    if (typeof appender === "number") return failed(producerError(appender, transactionVersion));
    const partition = this.#table.get(topic, index);
    // Coordinators write to internal topics without consulting the metadata cache.
    if (partition === undefined || !(this.#table.isListed(partition) || topic.startsWith("__"))) {
      return failed(this.#table.missing(topic, index));
    }
    if (partition.offline) return failed(ErrorCode.KAFKA_STORAGE_ERROR);
    // Kafka elects a coordinator only after the takeover, so none ever sees this error from its own log.
    if (partition.isTakingOver && !appender.isCoordinator && !isInternal(topic))
      return failed(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    try {
      const outcome = partition.append(batch, acks, appender);
      if (typeof outcome === "number") return failed(outcome);
      const { errorCode, baseOffset, lastOffset, logAppendTimeMs } = outcome;
      const waiting = errorCode === ErrorCode.NONE;
      return { partition, errorCode, baseOffset, lastOffset, logAppendTimeMs, waiting };
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#options.logs.storageFailed(error);
      return failed(ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }

  #appended(
    request: ProduceRequest,
    statuses: ProduceStatus[],
    respond: ProduceRespond,
    disconnect: () => void,
  ): void {
    const now = this.#options.context.now();
    let failures = 0;
    for (let i = 0; i < statuses.length; i++) {
      const status = statuses[i] as ProduceStatus;
      if (status.waiting) status.partition?.advanceHighWatermark(now);
      else failures++;
    }
    if (request.acks === 0) {
      if (failures > 0) disconnect();
      else respond(null);
    } else if (this.decisions.awaitsCommit(request.acks) && !settleStatuses(statuses, this)) {
      const operation = this.#idle.pop() ?? new DelayedProduce(this.#options.context, this);
      operation.park(request, statuses, respond);
    } else {
      this.#respond(request, statuses, respond);
    }
    this.#queue.run();
  }

  /** Waits like an acks=all produce request, without appending records. */
  whenReplicated(
    topic: string,
    index: number,
    timeoutMs: number,
    done: (errorCode: number) => void,
  ): void {
    const partition = this.#table.get(topic, index);
    if (partition === undefined) {
      done(this.#table.missing(topic, index));
      return;
    }
    const lastOffset = partition.log.logEndOffset - 1;
    const errorCode = ErrorCode.NONE;
    const written = { baseOffset: lastOffset, lastOffset, logAppendTimeMs: -1 };
    const status: ProduceStatus = { partition, errorCode, ...written, waiting: true };
    const nothing = { acks: -1, timeoutMs, topicData: [], transactionalId: null };
    this.#appended(
      { ...nothing, transactionVersion: 0 },
      [status],
      () => done(status.errorCode),
      () => {},
    );
  }

  completed(operation: DelayedProduce): void {
    const { request, statuses, respond } = operation;
    operation.request = null;
    operation.respond = null;
    operation.statuses = [];
    this.#idle.push(operation);
    if (request !== null && respond !== null) this.#respond(request, statuses, respond);
  }

  #respond(
    request: ProduceRequest,
    statuses: readonly ProduceStatus[],
    respond: ProduceRespond,
  ): void {
    const { topicData } = request;
    const responses = new Array<ProduceTopicResponse>(topicData.length);
    let next = 0;
    for (let t = 0; t < topicData.length; t++) {
      const { name, partitionData } = topicData[t] as (typeof topicData)[number];
      const partitionResponses = new Array<ProducePartitionResponse>(partitionData.length);
      for (let p = 0; p < partitionData.length; p++) {
        const { index } = partitionData[p] as (typeof partitionData)[number];
        const status = statuses[next++] as ProduceStatus;
        partitionResponses[p] = this.#responseOf(name, index, status, request.acks);
      }
      responses[t] = { name, partitionResponses };
    }
    respond({ responses });
  }

  #responseOf(
    topic: string,
    index: number,
    status: ProduceStatus,
    acks: number,
  ): ProducePartitionResponse {
    const { partition, errorCode } = status;
    const ok = errorCode === ErrorCode.NONE;
    const fact: ProduceAnswered = {
      kind: "ProduceAnswered",
      broker: this.#options.brokerId,
      topic,
      partition: index,
      acks,
      errorCode,
      baseOffset: status.baseOffset,
      lastOffset: status.lastOffset,
      leaderEpoch: partition === null ? -1 : partition.leaderEpoch,
      highWatermark: partition === null ? -1 : partition.log.highWatermark,
    };
    this.#options.context.observe(fact);
    return {
      index,
      errorCode,
      baseOffset: ok ? status.baseOffset : -1,
      logAppendTimeMs: ok ? status.logAppendTimeMs : -1,
      logStartOffset: partition === null ? -1 : partition.log.logStartOffset,
      currentLeader:
        ok || !this.decisions.namesLeader()
          ? null
          : this.#table.leaderHint(topic, index, errorCode),
    };
  }
}

/** `position` counts the partitions of the request. */
function reportIfAcknowledged(
  { acks, topicData }: ProduceRequest,
  position: number,
  { partition, errorCode, baseOffset }: ProduceStatus,
): void {
  const batch = topicData.flatMap(({ partitionData }) => partitionData)[position]?.records;
  if (acks !== -1 || errorCode !== ErrorCode.NONE || partition === null || !batch) return;
  reportStep(partition.log, { kind: "HeldWriteAcknowledged", batch, baseOffset });
}

function failed(errorCode: number): ProduceStatus {
  return {
    partition: null,
    errorCode,
    baseOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    waiting: false,
  };
}
