/**
 * At-least-once delivery. Results are sent immediately, and the input offsets are committed once
 * all of them are acknowledged. A failure in between produces the results again.
 */
import {
  type Consumer,
  KafkaClientError,
  type OffsetAndMetadata,
  type RecordMetadata,
  type TopicPartition,
} from "../../model/clients/api.ts";
import type { Completion, Flow, Micros } from "../../sim/index.ts";
import { type HistoryRecorder, partitionName } from "../history-recorder.ts";
import { PolledRecords } from "../polled-records.ts";
import { type InFlightSend, OpenSends } from "../produce.ts";
import type { Delivery, DeliveryParts, Result } from "./delivery.ts";
import type { Input } from "./tasks.ts";

const ACKS_ALL = -1;

/** A member's sends in flight, and the partitions to which one has failed. It outlives the member's clients. */
export class ResultSends {
  readonly #open: OpenSends;
  readonly #partitions = new Map<InFlightSend, string>();
  readonly #failed = new Set<string>();

  constructor(recorder: HistoryRecorder) {
    this.#open = new OpenSends(recorder);
  }

  get size(): number {
    return this.#partitions.size;
  }

  retried(): readonly string[] {
    return [...this.#partitions.values()].filter((name) => this.#failed.has(name));
  }

  add(send: InFlightSend, partition: string): void {
    this.#open.add(send);
    this.#partitions.set(send, partition);
  }

  remove(send: InFlightSend, hasFailed: boolean): void {
    const partition = this.#partitions.get(send);
    if (partition !== undefined) this.#failed[hasFailed ? "add" : "delete"](partition);
    this.#open.remove(send);
    this.#partitions.delete(send);
  }

  abandon(at: Micros): void {
    this.#open.abandon(at);
    this.#partitions.clear();
  }
}

export interface Lanes {
  readonly open: ResultSends;
  /** The first logical process number for this incarnation. Each in-flight send uses one. */
  readonly first: number;
}

export class AtLeastOnce implements Delivery {
  readonly #parts: DeliveryParts;
  readonly #lanes: Lanes;
  readonly #polled: PolledRecords;
  /** The idle lanes. */
  readonly #free: number[] = [];
  #used = 0;
  #failure: KafkaClientError | null = null;

  constructor(parts: DeliveryParts, lanes: Lanes) {
    this.#parts = parts;
    this.#lanes = lanes;
    this.#polled = new PolledRecords(parts.recorder, parts.process, false);
    // A member that starts over after an error has a new consumer, which keeps none of the old positions.
    this.assigned([]);
  }

  *begin(): Flow<void> {}

  assigned(partitions: readonly TopicPartition[]): void {
    const { recorder, process, context } = this.#parts;
    const keys = partitions.map(({ topic, partition }) => partitionName(topic, partition));
    const { now } = context.kernel;
    recorder.record(process, "invoke", "subscribe", now, [], { keys });
    recorder.record(process, "ok", "subscribe", now, [], { keys });
  }

  read(records: readonly Input[]): void {
    const { now } = this.#parts.context.kernel;
    this.#polled.record(records, now, now);
  }

  send(result: Result): void {
    const { recorder, producer, context } = this.#parts;
    const { open, first } = this.#lanes;
    const lane = this.#free.pop() ?? this.#used++;
    const process = first + lane;
    const key = partitionName(result.topic, result.partition);
    const sent = recorder.invokeSend(process, context.kernel.now, key, result.value, ACKS_ALL);
    const send: InFlightSend = { process, acks: ACKS_ALL, sent };
    open.add(send, key);
    const completion = producer.send(result);
    completion.onSettled(() => {
      this.#free.push(lane);
      open.remove(send, completion.value === undefined);
      this.#settled(send, completion);
    });
  }

  #settled({ process, sent }: InFlightSend, completion: Completion<RecordMetadata>): void {
    const { recorder, context } = this.#parts;
    const { now } = context.kernel;
    const { value: metadata, error } = completion;
    if (metadata !== undefined) {
      recorder.acknowledgeSend(process, now, sent, metadata.offset, ACKS_ALL);
      return;
    }
    if (!(error instanceof KafkaClientError)) throw error;
    this.#failure ??= error;
    const details = { acks: ACKS_ALL, error: error.code };
    recorder.endSend(process, error.definite ? "fail" : "info", now, sent, details);
  }

  *commit(
    offsets: readonly OffsetAndMetadata[],
    consumer: Consumer<string | null, string | null>,
  ): Flow<void> {
    yield* this.#parts.producer.flush();
    if (this.#failure !== null) throw this.#failure;
    yield* consumer.commitSync(offsets);
  }

  close(): void {
    this.#parts.producer.close();
  }
}
