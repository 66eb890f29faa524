/** A producer of a real client library. Each call is a request to its driver. */
import {
  KafkaClientError,
  type ProducerRecord,
  type RecordMetadata,
} from "../../../../src/model/clients/api.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig } from "../../../../src/model/clients/config.ts";
import { ClientErrorCode, FatalClientError } from "../../../../src/model/clients/errors.ts";
import { observe } from "../../../../src/model/clients/observe.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { isIdempotent } from "../../../../src/scenario/facts.ts";
import { Completion, type Flow } from "../../../../src/sim/index.ts";
import type { WorkloadProducer } from "../../../../src/workloads/client-factory.ts";
import type { DriverError, Reply } from "./messages.ts";
import { clientErrorOf, type DriverSession } from "./session.ts";

type TextRecord = ProducerRecord<string, string>;

export class RemoteProducer implements WorkloadProducer {
  readonly knownBrokers: readonly number[] = [];
  readonly #session: DriverSession;
  readonly #acks: number;
  readonly #transactionalId: string;
  /** The reply to the start of the open transaction, or null if none is open. */
  #begun: Completion<Reply> | null = null;

  constructor(session: DriverSession, given: Partial<ProducerConfig>) {
    const config = { ...PRODUCER_DEFAULTS, ...given };
    this.#session = session;
    this.#acks = config.acks === "all" ? -1 : Number(config.acks);
    this.#transactionalId = config["transactional.id"];
    // The checks rely on these two, so they are never left to the library's defaults.
    const promised = { acks: config.acks, "enable.idempotence": isIdempotent(config) };
    session.open("producer", { ...given, ...promised });
  }

  partitionsKnown(topic: string): number | undefined {
    return this.#session.traffic.partitionCounts.get(topic) || undefined;
  }

  send(record: TextRecord): Completion<RecordMetadata> {
    const result = new Completion<RecordMetadata>();
    const begun = this.#begun;
    if (begun === null) this.#send(record, result);
    else {
      begun.onSettled(() => {
        const error = begun.value?.error;
        if (error == null) this.#send(record, result);
        else result.reject(clientErrorOf({ ...error, definite: true }));
      });
    }
    return result;
  }

  #send(record: TextRecord, result: Completion<RecordMetadata>): void {
    const { context, link, library } = this.#session;
    const { topic, partition = 0, key, value } = record;
    const headers = (record.headers ?? []).map(
      ([name, bytes]) => [name, decodeUtf8(bytes)] as const,
    );
    const reply = link.request({ op: "send", topic, partition, key, value, headers });
    reply.onSettled(() => {
      const { error, offset: reported } = reply.value as Reply;
      const bytes = { key: key && encodeUtf8(key), value: value && encodeUtf8(value) };
      const sent = { producer: context.name, topic, partition, ...bytes };
      if (error != null) {
        const definite = error.definite === true;
        // librdkafka has one code for its own rejection and a broker's, and only its own is definite.
        const isOwn = library === "librdkafka" && definite && error.code === "MESSAGE_TOO_LARGE";
        const code = isOwn ? "RECORD_TOO_LARGE" : error.code;
        observe(context, { kind: "RecordFailed", ...sent, code, definite });
        result.reject(clientErrorOf({ ...error, code }));
        return;
      }
      // Without a response, some libraries report an offset that they have counted themselves.
      const offset = this.#acks === 0 ? -1 : Math.max(-1, reported ?? -1);
      observe(context, { kind: "RecordAcknowledged", ...sent, acks: this.#acks, offset });
      result.resolve({ topic, partition, offset, timestamp: -1 });
    });
  }

  *flush(): Flow<void> {
    yield* this.#awaitBegin();
    const { error } = yield* this.#session.link.request({ op: "flush" }).wait();
    if (error != null) throw clientErrorOf(error);
  }

  *initTransactions(): Flow<void> {
    const { error } = yield* this.#session.link.request({ op: "init-transactions" }).wait();
    if (error != null) throw clientErrorOf(error);
  }

  beginTransaction(): void {
    this.#begun = this.#call("begin");
  }

  /** A failed commit is definite only once the abort that the library asks for has succeeded. */
  *commitTransaction(): Flow<void> {
    yield* this.#awaitBegin();
    const { error } = yield* this.#call("commit").wait();
    if (error?.recovery === "retry") throw unanswered(error);
    if (error == null) {
      this.#begun = null;
      return;
    }
    const isAborted =
      error.recovery === "abort" && (yield* this.#call("abort").wait()).error == null;
    if (!isAborted) throw new FatalClientError(error.code, error.message ?? error.code, false);
    this.#begun = null;
    throw clientErrorOf({ ...error, definite: true });
  }

  *abortTransaction(): Flow<void> {
    if (this.#begun === null) return;
    yield* this.#awaitBegin();
    const { error } = yield* this.#call("abort").wait();
    if (error != null) throw error.recovery === "retry" ? unanswered(error) : clientErrorOf(error);
    this.#begun = null;
  }

  close(): void {
    this.#session.link.request({ op: "close" });
  }

  *#awaitBegin(): Flow<void> {
    const error = this.#begun === null ? null : (yield* this.#begun.wait()).error;
    if (error != null) throw new KafkaClientError(error.code, error.message ?? error.code, true);
  }

  #call(call: "begin" | "commit" | "abort"): Completion<Reply> {
    const { context, link, traffic } = this.#session;
    const names = { producer: context.name, transactionalId: this.#transactionalId };
    observe(context, { kind: "TransactionCalled", ...names, producerId: traffic.producerId, call });
    return link.request({ op: `${call}-transaction` });
  }
}

/** The workloads repeat a transactional call after this error, as they do with Java's client. */
function unanswered({ code, message }: DriverError): KafkaClientError {
  return new KafkaClientError(ClientErrorCode.TIMEOUT, message ?? code, false);
}
