/**
 * Derives from a real client's requests what its application cannot see: retries, producer epochs,
 * generations, automatic commits and resets. The history never depends on the records in this traffic.
 * Waivers need it to tell a documented cause from a bug.
 */
import type { Exchange } from "../../../../src/cluster/wire/index.ts";
import type { ExchangeListener } from "../../../../src/cluster/wire/wire-session.ts";
import type { TopicPartition } from "../../../../src/model/clients/api.ts";
import { observe } from "../../../../src/model/clients/observe.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../../src/protocol/apis.ts";
import { ErrorCode, errorName } from "../../../../src/protocol/errors.ts";
import type {
  FetchRequest,
  FetchResponse,
  ProduceRequest,
} from "../../../../src/protocol/messages/data.ts";
import type { ProcessContext } from "../../../../src/sim/index.ts";
import { type JoinResult, partitionName } from "../../../../src/workloads/history-recorder.ts";
import { KnownOffsets } from "./known-offsets.ts";

export type Offset = TopicPartition & { readonly offset: number };

export interface ConsumerTraffic {
  /** `wasRejected` is true if the partition's previous fetch offset was out of range. */
  fetches(from: Offset, wasRejected: boolean): void;
  committed(offsets: readonly Offset[], error: string | null): void;
  leaves(): void;
}

/** With the consumer protocol, a member leaves with a heartbeat that has a negative epoch. */
function isLeave(api: ApiName | null, request: RequestBody[ApiName]): boolean {
  if (api !== "ConsumerGroupHeartbeat") return api === "LeaveGroup";
  return (request as RequestBody["ConsumerGroupHeartbeat"]).memberEpoch < 0;
}

export class ClientTraffic {
  /** The generation of the latest SyncGroup request, or the latest member epoch (KIP-848), or -1. */
  generation = -1;
  producerId = -1;
  consumer: ConsumerTraffic | null = null;
  readonly offsets = new KnownOffsets();
  /** The most partitions that a Metadata response has had for each topic. */
  readonly partitionCounts = new Map<string, number>();
  readonly #context: ProcessContext;
  readonly #joins: JoinResult[];
  #producerEpoch = -1;
  /** How often each record has been sent, by partition and value. */
  readonly #attempts = new Map<string, number>();
  readonly #outOfRange = new Set<string>();

  constructor(context: ProcessContext, joins: JoinResult[]) {
    this.#context = context;
    this.#joins = joins;
  }

  /** Returns the listener for a new connection. */
  listen(): ExchangeListener & { lost(): void } {
    const requests = new Map<Exchange, RequestBody[ApiName]>();
    return {
      needsLookups: true,
      asked: (exchange, request) => {
        const { api } = exchange;
        if (api === "Produce") this.#produces(request as ProduceRequest);
        else if (api === "Fetch") this.#fetches(request as FetchRequest);
        else if (api === "OffsetCommit" || api === "ListOffsets") requests.set(exchange, request);
        else if (isLeave(api, request)) this.consumer?.leaves();
        else if (api === "SyncGroup")
          this.generation = (request as RequestBody["SyncGroup"]).generationId;
      },
      answered: (exchange, [response]) => {
        const { api } = exchange;
        const request = requests.get(exchange);
        requests.delete(exchange);
        if (response === undefined) return;
        if (api === "Fetch") this.#fetched(response as FetchResponse);
        else if (api === "Metadata") this.#described(response as ResponseBody[typeof api]);
        else if (api === "JoinGroup" || api === "ConsumerGroupHeartbeat")
          this.#joined(response as ResponseBody[typeof api]);
        else if (api === "OffsetFetch")
          this.offsets.committed(response as ResponseBody[typeof api]);
        else if (api === "OffsetForLeaderEpoch")
          this.offsets.validated(response as ResponseBody[typeof api]);
        else if (api === "ListOffsets")
          this.offsets.listed(
            request as RequestBody[typeof api],
            response as ResponseBody[typeof api],
          );
        else if (api === "OffsetCommit")
          this.#committed(request as RequestBody[typeof api], response as ResponseBody[typeof api]);
      },
      lost: () => {},
    };
  }

  #joined({ errorCode, memberEpoch = 0 }: { errorCode: number; memberEpoch?: number }): void {
    const { name: client, kernel } = this.#context;
    const error = errorCode === ErrorCode.NONE ? null : errorName(errorCode);
    if (error !== null || memberEpoch >= 0) this.#joins.push({ client, error, at: kernel.now });
  }

  #produces({ topicData }: ProduceRequest): void {
    const context = this.#context;
    const producer = context.name;
    for (const { name: topic, partitionData } of topicData) {
      for (const { index: partition, records: batch } of partitionData) {
        const { producerId, producerEpoch, baseSequence } = batch;
        this.#identifies(producerId, producerEpoch);
        for (const [i, { key, value }] of batch.records.entries()) {
          const name = `${partitionName(topic, partition)} ${value}`;
          const attempt = (this.#attempts.get(name) ?? 0) + 1;
          this.#attempts.set(name, attempt);
          const sequence = producerId < 0 ? -1 : baseSequence + i;
          const record = { producer, topic, partition, key, value, attempt };
          observe(context, { kind: "RecordSent", ...record, producerId, producerEpoch, sequence });
        }
      }
    }
  }

  #identifies(producerId: number, producerEpoch: number): void {
    const isKnown = producerId === this.producerId && producerEpoch <= this.#producerEpoch;
    if (producerId < 0 || isKnown) return;
    this.producerId = producerId;
    this.#producerEpoch = producerEpoch;
    const producer = this.#context.name;
    observe(this.#context, { kind: "ProducerIdAssigned", producer, producerId, producerEpoch });
  }

  #fetches({ topics }: FetchRequest): void {
    for (const { topic, partitions } of topics) {
      for (const { partition, fetchOffset: offset } of partitions) {
        const wasRejected = this.#outOfRange.delete(partitionName(topic, partition));
        this.consumer?.fetches({ topic, partition, offset }, wasRejected);
      }
    }
  }

  #described({ topics }: ResponseBody["Metadata"]): void {
    for (const { name, partitions } of topics) this.partitionCounts.set(name, partitions.length);
  }

  #fetched(response: FetchResponse): void {
    this.offsets.fetched(response);
    for (const { topic, partitions } of response.responses) {
      for (const { partitionIndex, errorCode } of partitions) {
        if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
          this.#outOfRange.add(partitionName(topic, partitionIndex));
      }
    }
  }

  #committed(
    { topics }: RequestBody["OffsetCommit"],
    response: ResponseBody["OffsetCommit"],
  ): void {
    const offsets = topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((one) => ({
        topic,
        partition: one.partitionIndex,
        offset: one.committedOffset,
      })),
    );
    const failed = response.topics
      .flatMap(({ partitions }) => partitions)
      .find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    this.consumer?.committed(offsets, failed === undefined ? null : errorName(failed.errorCode));
  }
}
