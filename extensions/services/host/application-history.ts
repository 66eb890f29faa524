/**
 * Derives history ops from the Kafka traffic of an application, or of a served cluster's clients, so that
 * they need no instrumentation.
 *
 * A retry of a failed request counts as the same send. Its op stays open until it is acknowledged
 * or can no longer be retried. A transaction's sends complete when the transaction does.
 */

import type { Exchange } from "../../../src/cluster/wire/index.ts";
import type { ExchangeListener } from "../../../src/cluster/wire/wire-session.ts";
import { CommittedReads } from "../../../src/model/clients/consumer/committed-reads.ts";
import { textOf } from "../../../src/model/clients/serializers.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode, errorName } from "../../../src/protocol/errors.ts";
import type {
  FetchPartitionResponse,
  FetchRequest,
  FetchResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../../src/protocol/messages/data.ts";
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../src/protocol/messages/groups.ts";
import type { EndTxnRequest, EndTxnResponse } from "../../../src/protocol/messages/transactions.ts";
import {
  identityOf,
  type Record,
  type RecordBatch,
  recordAt,
} from "../../../src/protocol/records.ts";
import { type Micros, type ProcessContext, SECOND } from "../../../src/sim/index.ts";
import type {
  ApplicationAllowedUnclean,
  ApplicationRecordObservation,
} from "../../../src/trial/applications/observations.ts";
import { type HistoryRecorder, partitionName } from "../../../src/workloads/history-recorder.ts";
import { recordOffsetCommit } from "../../../src/workloads/offset-commits.ts";
import type {
  ApplicationTransactions,
  TransactionResult,
  TransactionTimes,
} from "./application-transactions.ts";
import type { RecordIdentities } from "./record-identities.ts";
import { uncleanTopicsOf } from "./unclean-requests.ts";

type RecordFields = Pick<ApplicationRecordObservation, "topic" | "partition" | "value" | "alias">;

/** What the records of one batch have in common. */
interface Origin {
  readonly topic: string;
  readonly partition: number;
  /** The partition's name. */
  readonly key: string;
  readonly acks: number;
  /** Kafka orders the records of one producer. An application's instance counts as a single one. */
  readonly producer: string;
}

interface Send {
  readonly origin: Origin;
  /** The record of the last attempt. */
  record: Record;
  /** The producer ID and sequence number, or null without idempotence. */
  readonly number: string | null;
  /** A transaction's send is `written` as soon as the leader has acknowledged it. */
  state: "open" | "written" | "failed";
  attempt: number;
  /** The attempts that have not failed. */
  requests: number;
  /** The number of EndTxn requests that preceded the last attempt. */
  endRequests: number;
  readonly process: number;
  readonly sent: number;
  /** True if some attempt may have been written. */
  maybe: boolean;
}

/**
 * Errors that prove that nothing was written. NOT_LEADER_OR_FOLLOWER and UNKNOWN_TOPIC_OR_PARTITION
 * are not among them, because a leader that is deposed or loses its replica can return them after
 * appending.
 */
const REFUSED: ReadonlySet<number> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_REQUIRED_ACKS,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
]);

/** The errors of the sends in a transaction that is not known to be committed. */
const ERRORS = { aborted: "ABORTED", unknown: "GIVEN_UP", crashed: "CLIENT_CRASHED" };

/** A client that retries a send is assumed to do so within this time. */
const SENT_AGAIN_WITHIN = 45 * SECOND;

export type HistoryContext = Pick<ProcessContext, "kernel" | "observe" | "after">;
export type ConnectionHistory = ExchangeListener & { lost(): void };

/** Describes the application, and receives notifications of its activity. */
interface ActivityListener {
  /** Without it, equal values are told apart by their offsets at the end of the trial. */
  readonly identities?: RecordIdentities | null;
  /** Set if the connections belong to any number of unrelated clients. */
  readonly isOutside?: true;
  /** Called when it produces or consumes. Returns the current time. */
  now(): Micros;
  /** Called with the offset after the last record that a fetch returned. */
  fetched(partition: string, next: number, records: number): void;
  requested(api: ApiName, request: RequestBody[ApiName]): void;
  responded(api: ApiName, request: RequestBody[ApiName], response: ResponseBody[ApiName]): void;
}

/** Records one instance of an application across all its incarnations. */
export class ApplicationHistory {
  readonly #recorder: HistoryRecorder;
  readonly #activity: ActivityListener;
  readonly #now: () => Micros;
  readonly #commitProcess: number;
  #nextProcess: number;
  /** Logical processes without an open op, by producer. */
  readonly #free = new Map<string, number[]>();
  #connections = 0;
  /** The batches of idempotent producers, by partition, producer and sequence number. */
  readonly #numbered = new Map<string, readonly Send[]>();
  /** Unresolved sends that are not in any in-flight request, by `retryName`. */
  readonly #again = new Map<string, Send[]>();
  readonly #inFlight = new Set<Send>();
  readonly #transactions: ApplicationTransactions;

  /** The current incarnation's context. */
  #context: HistoryContext | null = null;

  constructor(
    recorder: HistoryRecorder,
    firstProcess: number,
    transactions: ApplicationTransactions,
    activity: ActivityListener,
  ) {
    this.#transactions = transactions;
    this.#recorder = recorder;
    this.#commitProcess = firstProcess;
    this.#nextProcess = firstProcess + 1;
    this.#activity = activity;
    this.#now = activity.now;
  }

  /** Returns the listener for a new connection. */
  listen(context: HistoryContext): ConnectionHistory {
    const connection = `connection ${this.#connections++}`;
    const unconfirmed: Send[] = [];
    this.#context = context;
    const requests = new Map<Exchange, RequestBody[ApiName]>();
    const sends = new Map<Exchange, Map<string, Send[]>>();
    const reader = new Reader(this.#recorder, () => this.#nextProcess++, this.#activity);
    return {
      asked: (exchange, request) => {
        if (exchange.answered) requests.set(exchange, request);
        if (exchange.api === null) return;
        this.#activity.requested(exchange.api, request);
        this.#transactions.requested(exchange.api, request);
        for (const topic of uncleanTopicsOf(exchange.api, request)) {
          const allowed: ApplicationAllowedUnclean = { kind: "ApplicationAllowedUnclean", topic };
          context.observe(allowed);
        }
        if (exchange.api !== "Produce") return;
        const begun = this.#begin(request as ProduceRequest, connection);
        if (exchange.answered) sends.set(exchange, begun);
        else {
          for (const send of [...begun.values()].flat()) {
            this.#acknowledge(send, -1);
            unconfirmed.push(send);
          }
        }
      },
      answered: (exchange, responses) => {
        const request = requests.get(exchange);
        const [response] = responses;
        requests.delete(exchange);
        if (request === undefined || response === undefined) return;
        if (exchange.api !== null) this.#activity.responded(exchange.api, request, response);
        if (exchange.api === "Produce") {
          const begun = sends.get(exchange) ?? new Map<string, Send[]>();
          sends.delete(exchange);
          this.#produced(request as ProduceRequest, response as ProduceResponse, begun);
        } else if (exchange.api === "Fetch") {
          reader.fetched(request as FetchRequest, response as FetchResponse);
        } else if (exchange.api === "EndTxn") {
          if ((response as EndTxnResponse).errorCode === ErrorCode.NONE)
            this.#transactions.ended(request as EndTxnRequest);
        } else if (exchange.api === "OffsetCommit") {
          this.#committed(request as OffsetCommitRequest, response as OffsetCommitResponse);
        }
      },
      refused: (request) => {
        for (const send of [...this.#begin(request, connection).values()].flat())
          this.#open(send, false);
      },
      lost: () => {
        for (const begun of sends.values()) {
          for (const list of begun.values()) for (const send of list) this.#open(send, true);
        }
        sends.clear();
        for (const send of unconfirmed.splice(0)) {
          if (this.#activity.identities?.unwritten.has(send.record))
            this.#state({ kind: "ApplicationDisconnected", ...fieldsOf(send) });
        }
      },
    };
  }

  /** Completes all open sends after the process has ended. */
  abandon(): void {
    for (const send of [...this.#again.values()].flat()) {
      this.#end(send, send.maybe ? "info" : "fail", "CLIENT_CRASHED");
    }
    this.#transactions.abandon();
    for (const send of this.#inFlight) this.#end(send, "info", "CLIENT_CRASHED");
    this.#again.clear();
    this.#inFlight.clear();
  }

  #begin(request: ProduceRequest, connection: string): Map<string, Send[]> {
    const { acks, topicData, transactionalId: id } = request;
    const endRequests = id === null ? 0 : this.#transactions.endRequests(id);
    const begun = new Map<string, Send[]>();
    for (const { name: topic, partitionData } of topicData) {
      for (const { index: partition, records: batch } of partitionData) {
        const key = partitionName(topic, partition);
        const { producerId, producerEpoch, baseSequence } = batch;
        const idempotent = producerId >= 0;
        const sender = idempotent ? `producer ${producerId} ${producerEpoch}` : connection;
        const origin = {
          topic,
          partition,
          key,
          acks,
          producer: this.#activity.isOutside ? sender : "",
        };
        const slot = `${key} ${sender} ${baseSequence}`;
        const earlier = this.#numbered.get(slot);
        const sends = batch.records.map((record, i) => {
          const send = this.#sendOf(origin, record, numberOf(batch, i), earlier?.[i]);
          if (send.record.alias !== undefined) record.alias = send.record.alias;
          if (acks === 0) this.#activity.identities?.unwritten.add(record);
          if (send.state === "open") this.#inFlight.add(send);
          send.record = record;
          send.endRequests = endRequests;
          send.requests++;
          this.#state({
            kind: "ApplicationSent",
            ...fieldsOf(send),
            attempt: ++send.attempt,
            idempotent,
          });
          return send;
        });
        if (idempotent) this.#numbered.set(slot, sends);
        begun.set(key, sends);
      }
    }
    return begun;
  }

  /**
   * Returns the send that a record retries, or else a new one. `numbered` had the same sequence number. A client
   * that times out retries it even if its response is on the way.
   */
  #sendOf(origin: Origin, record: Record, number: string | null, numbered: Send | undefined): Send {
    const again =
      this.#again.size === 0 ? undefined : this.#taken(retryName({ origin, record, number }));
    if (again !== undefined) {
      if (number === null) this.#recorder.assumedRetries++;
      return again;
    }
    const earlier = numbered?.record.value === record.value ? numbered : undefined;
    if (earlier !== undefined && earlier.state !== "failed") return earlier;
    // The leader may keep the earlier copy and drop this one.
    const alias = earlier?.maybe
      ? earlier.record.alias
      : this.#activity.identities?.aliasFor(origin.key, record.value);
    if (alias !== undefined) record.alias = alias;
    return this.#invoke(origin, record, number);
  }

  #taken(name: string): Send | undefined {
    const waiting = this.#again.get(name);
    if (waiting?.length === 1) this.#again.delete(name);
    return waiting?.shift();
  }

  #state(fact: ApplicationRecordObservation): void {
    this.#context?.observe(fact);
  }

  #invoke(origin: Origin, record: Record, number: string | null): Send {
    const { key, acks, producer } = origin;
    const process = this.#free.get(producer)?.pop() ?? this.#nextProcess++;
    if (this.#activity.isOutside) this.#recorder.outsideProducers.set(process, producer);
    const { wireSends } = this.#recorder;
    if (!wireSends.has(process)) wireSends.set(process, []);
    wireSends.get(process)?.push(record);
    const text = textOf(identityOf(record) ?? "");
    const recordKey = record.key === null ? undefined : textOf(record.key);
    const sent = this.#recorder.invokeSend(process, this.#now(), key, text, acks, recordKey);
    return {
      origin,
      record,
      number,
      process,
      sent,
      state: "open",
      attempt: 0,
      requests: 0,
      endRequests: 0,
      maybe: false,
    };
  }

  #produced(
    { transactionalId, topicData }: ProduceRequest,
    { responses }: ProduceResponse,
    begun: ReadonlyMap<string, Send[]>,
  ): void {
    const producer = topicData[0]?.partitionData[0]?.records;
    for (const { name, partitionResponses } of responses) {
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        const key = partitionName(name, index);
        const isThere =
          errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
        (begun.get(key) ?? []).forEach((send, i) => {
          const offset = baseOffset < 0 ? -1 : baseOffset + i;
          if (send.state !== "open") return;
          if (!isThere) this.#open(send, !REFUSED.has(errorCode));
          else if (transactionalId === null || !producer) this.#acknowledge(send, offset);
          else if (send.endRequests < this.#transactions.endRequests(transactionalId)) {
            // The client did not wait for this response, so the record may be in either transaction.
            this.#inFlight.delete(send);
            this.#end(send, "info", ERRORS.unknown);
          } else {
            send.state = "written";
            this.#inFlight.delete(send);
            this.#transactions.written(transactionalId, producer, (result, times) =>
              this.#settle(send, offset, result, times),
            );
          }
        });
      }
    }
  }

  #committed(
    { groupId: group, topics }: OffsetCommitRequest,
    response: OffsetCommitResponse,
  ): void {
    const offsets = topics
      .flatMap(({ name, partitions }) =>
        partitions.map((one) => ({
          key: partitionName(name, one.partitionIndex),
          offset: one.committedOffset,
        })),
      )
      .filter(({ offset }) => offset >= 0);
    const failed = response.topics
      .flatMap(({ partitions }) => partitions)
      .find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    const error = failed === undefined ? null : errorName(failed.errorCode);
    recordOffsetCommit(this.#recorder, this.#commitProcess, this.#context?.kernel.now ?? 0, {
      group,
      offsets,
      error,
    });
    if (error === null) this.#context?.observe({ kind: "ApplicationCommitted" });
  }

  /** Completes a send whose transaction has ended. */
  #settle(send: Send, offset: number, result: TransactionResult, times: TransactionTimes): void {
    if (result === "committed") this.#acknowledge(send, offset, times);
    else this.#end(send, result === "aborted" ? "fail" : "info", ERRORS[result], times);
  }

  #acknowledge(send: Send, offset: number, times?: TransactionTimes): void {
    this.#inFlight.delete(send);
    send.state = "written";
    const { process, sent } = send;
    const { acks, producer } = send.origin;
    this.#recorder.acknowledgeSend(process, this.#now(), sent, offset, acks);
    if (times !== undefined) this.#recorder.ops.describeLast({ acks, ...times });
    this.#state({ kind: "ApplicationAcknowledged", ...fieldsOf(send), acks, offset });
    const free = this.#free.get(producer);
    if (free === undefined) this.#free.set(producer, [process]);
    else free.push(process);
  }

  /** Keeps an unresolved send, in case the client retries it. */
  #open(send: Send, maybe: boolean): void {
    send.maybe ||= maybe;
    if (--send.requests > 0 || send.state !== "open") return;
    this.#inFlight.delete(send);
    const name = retryName(send);
    const waiting = this.#again.get(name);
    if (waiting === undefined) this.#again.set(name, [send]);
    else waiting.push(send);
    this.#context?.after(SENT_AGAIN_WITHIN, () => this.#giveUp(name, send));
  }

  /**
   * Completes a send that was not retried in time. The application must have received its error by
   * now.
   */
  #giveUp(name: string, send: Send): void {
    const waiting = this.#again.get(name) ?? [];
    const place = waiting.indexOf(send);
    if (place < 0) return;
    waiting.splice(place, 1);
    if (waiting.length === 0) this.#again.delete(name);
    this.#end(send, send.maybe ? "info" : "fail", "GIVEN_UP");
  }

  #end(send: Send, type: "fail" | "info", error: string, times?: TransactionTimes): void {
    const { process, sent, origin } = send;
    send.state = "failed";
    this.#recorder.endSend(process, type, this.#now(), sent, {
      acks: origin.acks,
      error,
      ...times,
    });
  }
}

function fieldsOf({ origin: { topic, partition }, record: { value, alias } }: Send): RecordFields {
  return alias === undefined ? { topic, partition, value } : { topic, partition, value, alias };
}

/** An idempotent producer may retry under a new epoch, but a transactional one starts over. */
function numberOf(batch: RecordBatch, position: number): string | null {
  const { producerId, producerEpoch, baseSequence, isTransactional } = batch;
  return producerId < 0
    ? null
    : `${producerId} ${isTransactional ? producerEpoch : ""} ${baseSequence + position}`;
}

/** What a retry shares with its first attempt. A different sequence number means a deliberate new record. */
function retryName({ origin, record, number }: Pick<Send, "origin" | "record" | "number">): string {
  return JSON.stringify([origin.key, origin.acks, number, record.key, record.value]);
}

/** Records the reads on one connection. A consumer has a separate connection to each broker. */
class Reader {
  readonly #recorder: HistoryRecorder;
  readonly #newProcess: () => number;
  readonly #activity: ActivityListener;
  /** Next offset by partition. */
  readonly #next = new Map<string, number>();
  /**
   * The requested offset for each partition. Within a fetch session, a request lists only those
   * that changed.
   */
  readonly #requests = new Map<string, number>();
  #process = -1;
  #isolationLevel = -1;

  constructor(recorder: HistoryRecorder, newProcess: () => number, activity: ActivityListener) {
    this.#recorder = recorder;
    this.#newProcess = newProcess;
    this.#activity = activity;
  }

  fetched(request: FetchRequest, { responses }: FetchResponse): void {
    const { topics, forgottenTopicsData, sessionEpoch, isolationLevel } = request;
    const requested = this.#requests;
    if (sessionEpoch <= 0) requested.clear();
    for (const { topic, partitions } of forgottenTopicsData) {
      for (const partition of partitions) requested.delete(partitionName(topic, partition));
    }
    for (const { topic, partitions } of topics) {
      for (const one of partitions)
        requested.set(partitionName(topic, one.partition), one.fetchOffset);
    }
    const read = responses.flatMap(({ topic, partitions }) =>
      partitions.flatMap((one) => {
        const key = partitionName(topic, one.partitionIndex);
        const from = requested.get(key);
        const records = from === undefined ? [] : recordsOf(one, from);
        return records.length === 0 ? [] : [{ key, from: from as number, records }];
      }),
    );
    if (read.length === 0) return;
    if (isolationLevel !== this.#isolationLevel) {
      this.#isolationLevel = isolationLevel;
      this.#process = this.#newProcess();
      this.#next.clear();
    }
    // A different fetch offset means a deliberate seek or a rebalance, so record it as a new
    // assignment.
    const moved = read.filter(({ key, from }) => this.#next.get(key) !== from);
    if (moved.length > 0) {
      const all = [...requested.keys()];
      const kept = all.filter((key) => !moved.some((one) => one.key === key));
      this.#assign(kept, isolationLevel === 0);
      this.#assign(all, isolationLevel === 0);
    }
    const records = read.flatMap(({ key, records: some }) =>
      some.map(({ offset, record }) => {
        this.#activity.identities?.delivered(key, offset, record);
        return { key, offset, value: textOf(record.value ?? "") };
      }),
    );
    const now = this.#activity.now();
    this.#recorder.record(this.#process, "invoke", "poll", now, [{ f: "poll", records: [] }]);
    this.#recorder.record(this.#process, "ok", "poll", now, [{ f: "poll", records }]);
    for (const { key, records: some } of read) {
      const next = (some.at(-1) as { offset: number }).offset + 1;
      this.#next.set(key, next);
      this.#activity.fetched(key, next, some.length);
    }
  }

  #assign(keys: readonly string[], uncommitted: boolean): void {
    const details = { keys, ...(uncommitted ? { isolation: "read_uncommitted" as const } : {}) };
    const now = this.#activity.now();
    this.#recorder.record(this.#process, "invoke", "assign", now, [], details);
    this.#recorder.record(this.#process, "ok", "assign", now, [], details);
  }
}

/**
 * Returns the records that a consumer would see: from the fetch offset on, without markers or
 * aborted records.
 */
function recordsOf(
  { records: batches, abortedTransactions }: FetchPartitionResponse,
  from: number,
): { readonly offset: number; readonly record: Record }[] {
  const reads = new CommittedReads(abortedTransactions ?? []);
  const found: { offset: number; record: Record }[] = [];
  for (const batch of batches) {
    if (reads.skips(batch)) continue;
    for (let i = Math.max(0, from - batch.baseOffset); i <= batch.lastOffsetDelta; i++) {
      const record = recordAt(batch, i);
      if (record !== null) found.push({ offset: batch.baseOffset + i, record });
    }
  }
  return found;
}
