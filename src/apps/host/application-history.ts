/**
 * What an application sends and reads, as ops of the history: the bytes on its sockets tell, so it needs no
 * line for this.
 *
 * A request that failed may be sent again, and then it is the same send: its op stays open until it is
 * acknowledged, or nobody is left who could send it. Of a transaction the sends end with it.
 */

import type { Exchange } from "../../cluster/wire/index.ts";
import type { ExchangeListener } from "../../cluster/wire/wire-session.ts";
import { CommittedReads } from "../../model/clients/consumer/committed-reads.ts";
import { textOf } from "../../model/clients/serializers.ts";
import type { ApiName, RequestBody } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { MetadataRequest } from "../../protocol/messages/cluster.ts";
import type {
  FetchPartitionResponse,
  FetchRequest,
  FetchResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../protocol/messages/data.ts";
import type { OffsetCommitResponse, SyncGroupResponse } from "../../protocol/messages/groups.ts";
import type { EndTxnRequest, EndTxnResponse } from "../../protocol/messages/transactions.ts";
import { recordAt } from "../../protocol/records.ts";
import { type Micros, type ProcessContext, SECOND } from "../../sim/index.ts";
import { type HistoryRecorder, partitionName } from "../../workloads/history-recorder.ts";

/** As of the model's clients: for biographies of records. Invariants know nothing of applications. */
export type ApplicationRecordObservation = {
  readonly topic: string;
  readonly partition: number;
  readonly value: string | null;
} & (
  | {
      readonly kind: "ApplicationSent";
      readonly attempt: number;
      /** Brokers know a retry of it. */
      readonly idempotent: boolean;
    }
  | { readonly kind: "ApplicationAcknowledged"; readonly acks: number; readonly offset: number }
);

type Told = Pick<ApplicationRecordObservation, "topic" | "partition" | "value">;

interface Send {
  readonly record: Told;
  /** Producer id and sequence; null without idempotence. */
  readonly number: string | null;
  attempt: number;
  readonly process: number;
  readonly sent: number;
  readonly acks: number;
  /** Some attempt may have been written. */
  maybe: boolean;
  offset: number;
}

/**
 * With these nothing was written. A leader that is deposed, or loses its replica, answers so after it has
 * written, too: NOT_LEADER_OR_FOLLOWER and UNKNOWN_TOPIC_OR_PARTITION say nothing of what is in the log.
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

/** A client that wants to send something again does so within this time. */
const SENT_AGAIN_WITHIN = 45 * SECOND;

/** Who wants to know what the application is at. */
interface Hearer {
  /** It sends or reads something; the time is asked for. */
  now(): Micros;
  /** It asks a broker about topics. */
  asked(topics: readonly string[]): void;
  /** It has become a member of a group. */
  joined(): void;
}

/** One instance of an application, over all its lives. */
export class ApplicationHistory {
  readonly #recorder: HistoryRecorder;
  readonly #hearer: Hearer;
  readonly #now: () => Micros;
  #nextProcess: number;
  /** Logical processes without an open op. */
  #free: number[] = [];
  /** Sends without an outcome that no request under way holds, by partition and value. */
  readonly #again = new Map<string, Send[]>();
  readonly #underWay = new Set<Send>();
  /** Written, but not committed, by transactional id. */
  readonly #transactions = new Map<string, Send[]>();

  /** Of the present life. */
  #context: ProcessContext | null = null;

  constructor(recorder: HistoryRecorder, firstProcess: number, hearer: Hearer) {
    this.#recorder = recorder;
    this.#nextProcess = firstProcess;
    this.#hearer = hearer;
    this.#now = hearer.now;
  }

  /** Another connection. */
  listen(context: ProcessContext): ExchangeListener & { lost(): void } {
    this.#context = context;
    const requests = new Map<Exchange, RequestBody[ApiName]>();
    const sends = new Map<Exchange, Map<string, Send[]>>();
    const reader = new Reader(this.#recorder, () => this.#nextProcess++, this.#now);
    return {
      asked: (exchange, request) => {
        if (exchange.answered) requests.set(exchange, request);
        if (exchange.api === "Metadata") {
          const { topics } = request as MetadataRequest;
          this.#hearer.asked((topics ?? []).map(({ name }) => name));
        }
        if (exchange.api !== "Produce") return;
        const begun = this.#begin(request as ProduceRequest);
        if (exchange.answered) sends.set(exchange, begun);
        else for (const send of [...begun.values()].flat()) this.#acknowledge(send, -1);
      },
      answered: (exchange, responses) => {
        const request = requests.get(exchange);
        const [response] = responses;
        requests.delete(exchange);
        if (request === undefined || response === undefined) return;
        if (exchange.api === "Produce") {
          const begun = sends.get(exchange) ?? new Map<string, Send[]>();
          sends.delete(exchange);
          this.#produced(request as ProduceRequest, response as ProduceResponse, begun);
        } else if (exchange.api === "Fetch") {
          reader.fetched(request as FetchRequest, response as FetchResponse);
        } else if (exchange.api === "EndTxn") {
          this.#ended(request as EndTxnRequest, response as EndTxnResponse);
        } else if (exchange.api === "SyncGroup") {
          const { errorCode } = response as SyncGroupResponse;
          if (errorCode === ErrorCode.NONE) this.#hearer.joined();
        } else if (exchange.api === "OffsetCommit") {
          const { topics } = response as OffsetCommitResponse;
          const isDone = topics.every((one) =>
            one.partitions.every(({ errorCode }) => errorCode === ErrorCode.NONE),
          );
          if (isDone) this.#context?.observe({ kind: "ApplicationCommitted" });
        }
      },
      lost: () => {
        for (const begun of sends.values()) {
          for (const [key, list] of begun) for (const send of list) this.#open(key, send, true);
        }
        sends.clear();
      },
    };
  }

  /** The process is gone: nobody sends any of it again. */
  abandon(): void {
    const left = [...this.#again.values(), ...this.#transactions.values(), [...this.#underWay]];
    for (const send of left.flat()) {
      const type = send.maybe || this.#underWay.has(send) ? "info" : "fail";
      this.#end(send, type, "CLIENT_CRASHED");
    }
    this.#again.clear();
    this.#transactions.clear();
    this.#underWay.clear();
  }

  #begin({ acks, topicData }: ProduceRequest): Map<string, Send[]> {
    const begun = new Map<string, Send[]>();
    for (const { name, partitionData } of topicData) {
      for (const { index, records } of partitionData) {
        const key = partitionName(name, index);
        const { producerId, baseSequence } = records;
        const idempotent = producerId >= 0;
        const sends = records.records.map(({ value }, i) => {
          const text = value === null ? "" : textOf(value);
          const record = { topic: name, partition: index, value };
          const number = idempotent ? `${producerId} ${baseSequence + i}` : null;
          const again = this.#again.size === 0 ? undefined : this.#taken(`${key} ${text}`, number);
          const send = again ?? this.#invoke(key, text, acks, { record, number });
          this.#underWay.add(send);
          const attempt = ++send.attempt;
          this.#state({ kind: "ApplicationSent", ...record, attempt, idempotent });
          return send;
        });
        begun.set(key, sends);
      }
    }
    return begun;
  }

  /** A send that is tried again. Under another number it is another record, as the application wants it. */
  #taken(name: string, number: string | null): Send | undefined {
    const waiting = this.#again.get(name) ?? [];
    const place = waiting.findIndex((send) => send.number === number);
    const [send] = place < 0 ? [] : waiting.splice(place, 1);
    if (waiting.length === 0) this.#again.delete(name);
    return send;
  }

  #state(fact: ApplicationRecordObservation): void {
    this.#context?.observe(fact);
  }

  #invoke(key: string, text: string, acks: number, of: Pick<Send, "record" | "number">): Send {
    const process = this.#free.pop() ?? this.#nextProcess++;
    const sent = this.#recorder.invokeSend(process, this.#now(), key, text, acks);
    return { ...of, attempt: 0, process, sent, acks, maybe: false, offset: -1 };
  }

  #produced(
    { transactionalId }: ProduceRequest,
    { responses }: ProduceResponse,
    begun: ReadonlyMap<string, Send[]>,
  ): void {
    for (const { name, partitionResponses } of responses) {
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        const key = partitionName(name, index);
        const isThere =
          errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
        (begun.get(key) ?? []).forEach((send, i) => {
          const offset = baseOffset < 0 ? -1 : baseOffset + i;
          if (!isThere) this.#open(key, send, !REFUSED.has(errorCode));
          else if (transactionalId === null) this.#acknowledge(send, offset);
          else this.#written(transactionalId, send, offset);
        });
      }
    }
  }

  #written(transactionalId: string, send: Send, offset: number): void {
    this.#underWay.delete(send);
    const written = this.#transactions.get(transactionalId) ?? [];
    written.push({ ...send, maybe: true, offset });
    this.#transactions.set(transactionalId, written);
  }

  #ended({ transactionalId, committed }: EndTxnRequest, { errorCode }: EndTxnResponse): void {
    if (errorCode !== ErrorCode.NONE) return;
    for (const send of this.#transactions.get(transactionalId) ?? []) {
      if (committed) this.#acknowledge(send, send.offset);
      else this.#end(send, "fail", "ABORTED");
    }
    this.#transactions.delete(transactionalId);
  }

  #acknowledge(send: Send, offset: number): void {
    this.#underWay.delete(send);
    const { process, sent, acks, record } = send;
    this.#recorder.acknowledgeSend(process, this.#now(), sent, offset, acks);
    this.#state({ kind: "ApplicationAcknowledged", ...record, acks, offset });
    this.#free.push(process);
  }

  /** Without an outcome: the client may send it again. */
  #open(key: string, send: Send, maybe: boolean): void {
    this.#underWay.delete(send);
    send.maybe ||= maybe;
    const name = `${key} ${this.#recorder.ops.values.textOf(send.sent)}`;
    const waiting = this.#again.get(name);
    if (waiting === undefined) this.#again.set(name, [send]);
    else waiting.push(send);
    this.#context?.after(SENT_AGAIN_WITHIN, () => this.#giveUp(name, send));
  }

  /** The application has got its error by now. */
  #giveUp(name: string, send: Send): void {
    const waiting = this.#again.get(name) ?? [];
    const place = waiting.indexOf(send);
    if (place < 0) return;
    waiting.splice(place, 1);
    if (waiting.length === 0) this.#again.delete(name);
    this.#end(send, send.maybe ? "info" : "fail", "GIVEN_UP");
  }

  #end({ process, sent, acks }: Send, type: "fail" | "info", error: string): void {
    this.#recorder.endSend(process, type, this.#now(), sent, { acks, error });
  }
}

/** What one connection reads: a consumer asks each broker over one of its own. */
class Reader {
  readonly #recorder: HistoryRecorder;
  readonly #newProcess: () => number;
  readonly #now: () => Micros;
  /** Next offset by partition. */
  readonly #next = new Map<string, number>();
  /** Offset asked for, by partition. Within a fetch session a request names only those that have changed. */
  readonly #asked = new Map<string, number>();
  #process = -1;

  constructor(recorder: HistoryRecorder, newProcess: () => number, now: () => Micros) {
    this.#recorder = recorder;
    this.#newProcess = newProcess;
    this.#now = now;
  }

  fetched(request: FetchRequest, { responses }: FetchResponse): void {
    const { topics, forgottenTopicsData, sessionEpoch, isolationLevel } = request;
    const asked = this.#asked;
    if (sessionEpoch <= 0) asked.clear();
    for (const { topic, partitions } of forgottenTopicsData) {
      for (const partition of partitions) asked.delete(partitionName(topic, partition));
    }
    for (const { topic, partitions } of topics) {
      for (const one of partitions) asked.set(partitionName(topic, one.partition), one.fetchOffset);
    }
    const read = responses.flatMap(({ topic, partitions }) =>
      partitions.flatMap((one) => {
        const key = partitionName(topic, one.partitionIndex);
        const from = asked.get(key);
        const records = from === undefined ? [] : recordsOf(one, from);
        return records.length === 0 ? [] : [{ key, from: from as number, records }];
      }),
    );
    if (read.length === 0) return;
    if (this.#process < 0) this.#process = this.#newProcess();
    // Where it goes on otherwise, the application wanted to, or its group did: it is as if it came anew.
    const moved = read.filter(({ key, from }) => this.#next.get(key) !== from);
    if (moved.length > 0) {
      const all = [...asked.keys()];
      const kept = all.filter((key) => !moved.some((one) => one.key === key));
      this.#assign(kept, isolationLevel === 0);
      this.#assign(all, isolationLevel === 0);
    }
    const records = read.flatMap(({ key, records: some }) =>
      some.map(({ offset, value }) => ({ key, offset, value })),
    );
    const now = this.#now();
    this.#recorder.record(this.#process, "invoke", "poll", now, [{ f: "poll", records: [] }]);
    this.#recorder.record(this.#process, "ok", "poll", now, [{ f: "poll", records }]);
    for (const { key, records: some } of read) {
      this.#next.set(key, (some.at(-1) as { offset: number }).offset + 1);
    }
  }

  #assign(keys: readonly string[], uncommitted: boolean): void {
    const details = { keys, ...(uncommitted ? { isolation: "read_uncommitted" as const } : {}) };
    const now = this.#now();
    this.#recorder.record(this.#process, "invoke", "assign", now, [], details);
    this.#recorder.record(this.#process, "ok", "assign", now, [], details);
  }
}

/** As a consumer sees them: from the offset on that it asked for, without markers and what was aborted. */
function recordsOf(
  { records: batches, abortedTransactions }: FetchPartitionResponse,
  from: number,
): { readonly offset: number; readonly value: string }[] {
  const reads = new CommittedReads(abortedTransactions ?? []);
  const found: { offset: number; value: string }[] = [];
  for (const batch of batches) {
    if (reads.skips(batch)) continue;
    for (let i = Math.max(0, from - batch.baseOffset); i <= batch.lastOffsetDelta; i++) {
      const record = recordAt(batch, i);
      if (record === null) continue;
      const value = record.value === null ? "" : textOf(record.value);
      found.push({ offset: batch.baseOffset + i, value });
    }
  }
  return found;
}
